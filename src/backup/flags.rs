//! Groups the flags of a backup schedule (`backup_schedule`) and the check of its syntax (`cron`).

pub(crate) mod backup_schedule;
pub(crate) mod cron;
