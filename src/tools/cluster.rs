//! The requests that only these tools make.

pub(crate) mod client_services;
pub(crate) mod monitoring_objects;
pub(crate) mod prometheus_selectors;
