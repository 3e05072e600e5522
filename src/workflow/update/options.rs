//! The options of an update other than its desired state, and the wording that depends on them.

use crate::engine::Context;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::engine::rolling_flags::RollingFlags;
use crate::ensemble::EnsembleName;

pub(crate) struct UpdateOptions {
    pub(crate) name: EnsembleName,
    pub(crate) undo: bool,
    pub(crate) force_conflicts: bool,
    /// Whether to continue although connected clients are cut off.
    pub(crate) force: bool,
    pub(crate) how: RollingFlags,
}

/// Returns the hint for resuming. Running `--undo` again would revert the undo.
pub(super) fn resume_hint(context: &Context<'_>, options: &UpdateOptions) -> String {
    if options.undo {
        continue_hint(context, options)
    } else {
        RUN_AGAIN.to_owned()
    }
}

pub(super) fn continue_hint(context: &Context<'_>, options: &UpdateOptions) -> String {
    format!("to continue: {}", resume_command(context, options))
}

/// The command that continues any update.
pub(super) fn resume_command(context: &Context<'_>, options: &UpdateOptions) -> String {
    context.in_namespace(&format!("kubectl zk update {}", options.name))
}

/// Completes "ensemble/zk WHAT".
pub(super) fn result_word(options: &UpdateOptions) -> &'static str {
    if options.undo {
        "rolled back"
    } else {
        "updated"
    }
}
