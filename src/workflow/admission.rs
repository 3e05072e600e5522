//! Asks whether pods would run, before a change depends on them. A StatefulSet or a CronJob is accepted
//! even if its pods never will be.

pub(crate) mod helper_pods;
pub(super) mod new_servers;
pub(crate) mod next_pods;
pub(crate) mod restarted_pods;
