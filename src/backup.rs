//! Backup schedules and restores.
//!
//! The core's `archive` copies, writes and reads the data itself, and its `plan::restore` decides the steps
//! of a restore, which `status` consults too.

pub(crate) mod cluster;
pub(crate) mod flags;
pub(crate) mod plan;
pub(crate) mod view;
pub(crate) mod workflow;

pub(crate) use crate::backup::cluster::known_users::known_users;
pub(crate) use crate::backup::flags::backup_schedule::COMPRESSIONS;
pub(crate) use crate::backup::flags::backup_schedule::ScheduleFlags;
pub(crate) use crate::backup::flags::backup_schedule::account_annotation;
pub(crate) use crate::backup::flags::backup_schedule::parse_schedule;
pub(crate) use crate::backup::flags::backup_schedule::store as parse_store;
pub(crate) use crate::backup::flags::cron::schedule as parse_cron;
pub(crate) use crate::backup::workflow::restore::safety_backup::take_safety_backup;
pub(crate) use crate::backup::workflow::restore::settings_for_data::require_references;
pub(crate) use crate::backup::workflow::restore::subtree::WITHOUT_COUNTERS;
pub(crate) use crate::backup::workflow::restore::subtree::skip_large_sequence_gaps;
pub(crate) use crate::backup::workflow::schedule::job_image::JobImage;
pub(crate) use crate::backup::workflow::schedule::objects::BACKUP_NEEDS;
pub(crate) use crate::backup::workflow::schedule::objects::schedule_documents;
pub(crate) use crate::backup::workflow::schedule::preflight::require_dependencies;
pub(crate) use crate::backup::workflow::schedule::preflight::schedule_objects;
