//! Tests that break nodes, their daemons or the control plane. `hack/live` runs them one at a time,
//! on a separate cluster.

mod adoption;
mod adoption_advice;
mod backup;
mod bad_links;
mod busy_nodes;
mod control_plane;
mod incidents;
mod large_data;
mod late_node;
mod millions_of_znodes;
mod network_policy;
mod nodes;
mod rolling_nodes;
mod scale_nodes;
