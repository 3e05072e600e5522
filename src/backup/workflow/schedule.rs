//! Creates and changes a backup schedule.

pub(crate) mod copied_job;
pub(crate) mod job_image;
pub(crate) mod objects;
pub(crate) mod preflight;
