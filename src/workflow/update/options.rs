//! The options of an update other than its desired state, and the wording that depends on them.

use crate::engine::refusal_hints::RUN_AGAIN;
use crate::engine::rolling_flags::RollingFlags;
use crate::ensemble::EnsembleName;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::plan::unattended::WaitLimits;
use crate::text::Text;
use crate::text::text;
use crate::workflow::admission::restarted_pods::MissingRights;
use crate::workflow::guard::verdict::Route;

#[derive(Clone)]
pub(crate) struct UpdateOptions {
    pub(crate) name: EnsembleName,
    pub(crate) undo: bool,
    /// Whether the update also closes the ACLs that a new ensemble has closed.
    pub(crate) upgrades: bool,
    /// Whether the update returns to earlier settings, by whatever means. `undo::resolve` sets it.
    pub(crate) goes_back: bool,
    pub(crate) force_conflicts: bool,
    /// Whether to continue although clients are cut off, or the data may not fit.
    pub(crate) force: bool,
    /// Whether disks that cannot be changed in place may be deleted.
    pub(crate) replace_disks: bool,
    /// Whether `--storage` was given.
    pub(crate) sets_disk_size: bool,
    /// Whether the command may have changed something before this update.
    pub(crate) follows_changes: bool,
    pub(crate) missing_rights: MissingRights,
    /// The change of the calling verb, which holds the lease and releases it.
    pub(crate) held: Option<Announcement>,
    pub(crate) limits: WaitLimits,
    pub(crate) how: RollingFlags,
}

impl UpdateOptions {
    /// Returns the options of an update that is one part of another verb's work.
    pub(crate) fn of_other_verb(name: EnsembleName, how: RollingFlags) -> Self {
        Self {
            name,
            undo: false,
            upgrades: false,
            goes_back: false,
            force_conflicts: false,
            force: false,
            replace_disks: false,
            sets_disk_size: false,
            follows_changes: true,
            missing_rights: MissingRights::Expected,
            held: None,
            limits: WaitLimits::default(),
            how,
        }
    }

    pub(super) fn route(&self) -> Route {
        if self.follows_changes {
            Route::Pending
        } else {
            Route::Update {
                force: self.force,
                undo: self.goes_back,
            }
        }
    }

    /// Returns the command line without any settings.
    pub(super) fn command(&self) -> Suggestion {
        command!("kubectl zk update {}", self.name).arg_if(self.replace_disks, "--replace-disks")
    }
}

/// Returns the hint for resuming. Running `--undo` again would revert the undo.
pub(super) fn resume_hint(options: &UpdateOptions) -> Text {
    if options.undo {
        continue_hint(options)
    } else {
        RUN_AGAIN.into()
    }
}

pub(super) fn continue_hint(options: &UpdateOptions) -> Text {
    text!("to continue: {}", resume_command(options))
}

/// The command that continues any update.
pub(super) fn resume_command(options: &UpdateOptions) -> Text {
    options.command().into()
}

/// Completes "ensemble/zk WHAT".
pub(super) fn result_word(options: &UpdateOptions) -> &'static str {
    if options.undo {
        "rolled back"
    } else {
        "updated"
    }
}
