//! Groups the parts of creating or changing a backup schedule: its checks (`preflight`), its image
//! (`job_image`) and its `objects`. `copied_job` stops a Job that runs in another namespace.

pub(crate) mod copied_job;
pub(crate) mod job_image;
pub(crate) mod objects;
pub(crate) mod preflight;
