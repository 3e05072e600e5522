//! Builds observations from the Kubernetes objects and server responses that `cluster` fetches. It
//! performs no I/O and reads no clock.
//!
//! `object_facts` reads single objects, `object_summary` keeps what is needed of each, and
//! `assemble` joins the summaries and the probes of one ensemble.

pub(crate) mod assemble;
pub(crate) mod client_access;
pub(crate) mod copied_namespace;
pub(crate) mod drift;
pub(crate) mod group_by_ensemble;
pub(crate) mod inheritance;
pub(crate) mod live_objects;
pub(crate) mod manual_ensembles;
pub(crate) mod network_policies;
pub(crate) mod object_facts;
pub(crate) mod object_lists;
pub(crate) mod object_summary;
pub(crate) mod relabelled;
pub(crate) mod service_routes;
pub(crate) mod temporary_pod;
pub(crate) mod third_party;
