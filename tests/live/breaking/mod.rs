//! What breaks nodes, their daemons or the control plane. `hack/live` runs these after all others.

mod backup;
mod control;
mod nodes;
mod rolling_nodes;
mod scale_nodes;
