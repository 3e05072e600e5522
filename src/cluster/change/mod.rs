//! Creates, updates and deletes an ensemble's objects.

pub(crate) mod admission_dry_run;
pub mod announcement;
pub mod apply;
pub(crate) mod backup_schedule;
pub mod compare;
mod custom_metadata;
pub mod delete;
pub mod disk_annotations;
pub(crate) mod field_ownership;
pub mod intent;
pub(crate) mod pod_deletion;
pub mod reconfigure;
pub mod reset_backoff;
pub mod restore;
pub mod servers;
pub(crate) mod service_addresses;
pub mod update;

// Former public names, kept for compatibility.
#[doc(hidden)]
pub use self::announcement as announce;
#[doc(hidden)]
pub use self::delete as remove;
#[doc(hidden)]
pub use self::disk_annotations as disks;
#[doc(hidden)]
pub use self::reset_backoff as retry;
#[doc(hidden)]
pub use self::update as objects;
#[doc(hidden)]
pub use crate::cluster::change::apply::options as making;
