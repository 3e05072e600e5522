//! Asks whether pods would run, before a change depends on them. A StatefulSet or a CronJob is
//! accepted even if its pods never will be.
//! `new_servers` checks quotas, `restarted_pods` the admission of a restart, `next_pods` the
//! kubelet and the scheduler, and `helper_pods` the pods of a backup and a restore.

pub(crate) mod helper_pods;
pub(super) mod new_servers;
pub(crate) mod next_pods;
pub(crate) mod restarted_pods;
