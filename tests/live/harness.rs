//! Shared helpers of the live tests: the test bed, namespaces, ensembles, clients and proxies.

pub(crate) mod admission;
pub(crate) mod api_client;
pub(crate) mod api_proxy;
pub(crate) mod clients;
pub(crate) mod declaration;
pub(crate) mod ensemble;
pub(crate) mod failure_log;
pub(crate) mod holding_proxy;
pub(crate) mod krew_index;
pub(crate) mod library_writers;
pub(crate) mod namespace;
pub(crate) mod previous_plugin;
pub(crate) mod random;
pub(crate) mod rolling;
pub(crate) mod s3;
pub(crate) mod scaling;
pub(crate) mod stability;
pub(crate) mod subprocess;
pub(crate) mod terminal;
pub(crate) mod test_slots;
pub(crate) mod testbed;
pub(crate) mod user;
pub(crate) mod writers;
