//! The configuration that `monitoring` prints for Prometheus and Grafana.
//! `alerts` has the alerts, `rules` their file, `scrape` the scrape settings, `dashboard` the
//! panels, and `objects` the Kubernetes objects around them.

pub(crate) mod alerts;
pub(crate) mod dashboard;
pub(crate) mod objects;
pub(crate) mod rules;
pub(crate) mod scrape;
