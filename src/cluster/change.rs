//! Groups the writes to an ensemble. `apply` creates its objects, `update` changes them, `delete`
//! removes them, `compare` finds drift, and `reconfigure` changes the member list.

pub(crate) mod admission_dry_run;
pub(crate) mod apply;
pub(crate) mod backup_schedule;
pub(crate) mod compare;
mod concurrent_writes;
mod custom_metadata;
pub(crate) mod delete;
pub(crate) mod disk_annotations;
pub(crate) mod disk_move;
pub(crate) mod external_edit_reversal;
pub(crate) mod history;
pub(crate) mod lease_and_fencing;
pub(crate) mod pod_and_claim_deletion;
pub(crate) mod reconfigure;
pub(crate) mod reset_backoff;
pub(crate) mod restore_disk;
pub(crate) mod seal_copy;
pub(crate) mod secret_writes;
pub(crate) mod server_creation_and_removal;
pub(crate) mod service_ip_config_map;
pub(crate) mod suspend;
pub(crate) mod trials;
pub(crate) mod update;
pub(crate) mod write_desired_state;
