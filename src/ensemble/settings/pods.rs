//! The names of the settings of the pods, and the default of `--shutdown-delay`.

use crate::ensemble::notation::Name;

pub(crate) const ANTI_AFFINITY: Name = Name::of("anti-affinity");
pub(crate) const TOPOLOGY_KEYS: Name = Name::plural("topology-key");
pub(crate) const DISRUPTION_BUDGET: Name = Name::with_equals("disruption-budget");
pub(crate) const RUN_AS_USER: Name = Name::of("run-as-user");
pub(crate) const SHUTDOWN_DELAY: Name = Name::of("shutdown-delay");
pub(crate) const POD_TEMPLATE: Name = Name::of("pod-template");

/// The shutdown delay of new ensembles, in seconds.
pub(crate) const DEFAULT_SHUTDOWN_DELAY: u32 = 5;
