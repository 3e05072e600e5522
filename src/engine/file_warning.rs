//! Warns that `apply` will undo a change to an ensemble that a file manages.

use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::declaration::APPLIED;
use crate::ensemble::suggestion::command;
use crate::text::text;

pub(crate) fn warn_if_declared(context: &Context<'_>, seen: &Observed) {
    if seen.applied_record().is_some() {
        warn(context, &seen.name);
    }
}

/// Like `warn_if_declared`, for a verb that works without the ensemble or the right to read it.
pub(crate) async fn look_up_and_warn(context: &Context<'_>, name: &EnsembleName) {
    if context.is_declared(name).await == Some(true) {
        warn(context, name);
    }
}

/// Like `warn_if_declared`, for `delete`, which removes the annotation itself.
pub(crate) fn warn_of_recreation(context: &Context<'_>, seen: &Observed) {
    if seen.applied_record().is_some() {
        let name = &seen.name;
        context.ui.warning(&format!(
            "a file manages ensemble {name}, and the next `apply` may create it again"
        ));
        context
            .ui
            .hint("to prevent that, stop applying the file or uninstall its chart");
    }
}

fn warn(context: &Context<'_>, name: &EnsembleName) {
    let end = command!("kubectl annotate configmap {} {}-", name.intent(), APPLIED);
    context.ui.warning(&format!(
        "a file manages ensemble {name}: unless the file gets this change too, the next `apply` \
         will undo it or refuse to run"
    ));
    context.ui.hint(&text!(
        "to manage the ensemble by hand, stop applying the file or uninstall its chart, \
         and run: {}",
        end
    ));
}
