//! Recognises third-party ensembles in the summaries of pods, StatefulSets and Services.
//!
//! The member list shows which StatefulSets belong together. It comes from `conf`, from
//! `/zookeeper/config` if `conf` is not allowed, or from the AdminServer if sessions require SASL.
//! An observer that is not running, and that only the leader lists, may appear only with
//! `-o wide`, `-o json` or `check`.

pub(crate) mod grouping;
pub(crate) mod inferred_leader_member_list;
pub(crate) mod managed_by;
pub(crate) mod member_list_normalization;
pub(crate) mod object_summary;
pub(crate) mod server_ids;
pub(crate) mod service_routing_check;
