//! Checks an update from one ZooKeeper version to another.

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::Version;
use crate::error::Error;
use crate::flags::value_parsers::check_release;

/// Rejects a version that is too old. Warns about downgrades and versions with known data loss.
pub(crate) fn check(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<(), Error> {
    let changes = seen
        .ensemble()
        .is_some_and(|current| current.image != desired.image);
    let Some(to) = Version::of_image(&desired.image).filter(|_| changes) else {
        return Ok(());
    };
    check_release(&desired.image)?;
    if let Some(from) = newest(seen).filter(|from| to < *from) {
        context.ui.warning(&format!(
            "{from} -> {to} is a downgrade: between 3.8 and 3.9 it loses no data, but settings that {to} does not know must be removed first"
        ));
    }
    if to.has_data_loss_bugs() {
        context.ui.warning(&format!(
            "ZooKeeper {to} can lose committed transactions because of known defects (ZOOKEEPER-4785, 4394, 4643, 4646, 4712, 4925), which 3.9.4 and 3.8.5 fix"
        ));
    }
    Ok(())
}

/// The newest release that a server runs.
fn newest(seen: &Observed) -> Option<Version> {
    let versions = seen.serving().filter_map(|(_, answer)| answer.version);
    versions.max()
}
