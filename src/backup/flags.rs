//! The flags of a backup schedule.

pub(crate) mod backup_schedule;
pub(crate) mod cron;
