//! Prints a one-line summary of the applied objects.

use crate::cluster::change::apply::options::AppliedObject;
use crate::cluster::change::apply::options::ApplyResult;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::flags::dry_run::DryRun;

/// `ensemble/zk: 1 object created, 13 unchanged`
pub(super) fn print_apply_summary(
    context: &Context<'_>,
    name: &EnsembleName,
    made: &[AppliedObject],
    dry_run: DryRun,
) {
    let count = |change| made.iter().filter(|made| made.change == change).count();
    let counts = [
        (count(ApplyResult::Created), "created"),
        (count(ApplyResult::Configured), "configured"),
        (count(ApplyResult::Unchanged), "unchanged"),
    ];
    let some = counts.iter().filter(|(count, _)| 0 < *count);
    let part = |(count, word): &(usize, &str)| match (count, *word) {
        (count, "unchanged") => format!("{count} unchanged"),
        (1, word) => format!("1 object {word}"),
        (count, word) => format!("{count} objects {word}"),
    };
    let parts: Vec<String> = some.map(part).collect();
    let untouched = counts[0].0 + counts[1].0 == 0;
    let text = if untouched {
        " unchanged".to_owned()
    } else {
        format!(": {}", parts.join(", "))
    };
    let text = format!("ensemble/{name}{text}{}", dry_run.suffix());
    context.ui.status(&text);
}
