//! Restores data to a new ensemble (`new_ensemble`), over an existing one (`in_place`), or in part
//! (`subtree`). `secrets_only` restores only the Secrets.

mod access_notes;
mod current_access;
pub(crate) mod discard_old_data;
mod earlier_uuid;
mod executor;
mod first_disk;
mod helper_pod;
pub(crate) mod in_place;
mod logged_changes;
mod missing_secrets;
mod new_credentials;
pub(crate) mod new_ensemble;
mod newest_disk_selection;
mod origin;
pub(crate) mod permissions;
pub(super) mod preflight;
pub(crate) mod prepared_snapshot;
mod prompt_znode_counts;
pub(crate) mod safety_backup;
mod secret_choice;
mod secret_evidence;
pub(crate) mod secrets_only;
pub(crate) mod settings_for_data;
pub(crate) mod step_report;
pub(crate) mod subtree;
mod subtree_access;
mod subtree_report;
mod volume_claim;
