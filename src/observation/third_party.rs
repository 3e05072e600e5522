//! Recognises third-party ensembles in the summaries of pods, StatefulSets and Services.

pub(crate) mod grouping;
pub(crate) mod inferred_leader_member_list;
pub(crate) mod managed_by;
pub(crate) mod member_list_normalization;
pub(crate) mod object_summary;
pub(crate) mod server_ids;
pub(crate) mod service_routing_check;
