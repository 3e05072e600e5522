//! The configuration that `monitoring` prints for Prometheus and Grafana.

pub(crate) mod alerts;
pub(crate) mod dashboard;
pub(crate) mod objects;
pub(crate) mod rules;
pub(crate) mod scrape;
