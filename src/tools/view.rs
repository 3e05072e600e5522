//! The output of these tools.

pub(crate) mod connection;
pub(crate) mod exec_json;
pub(crate) mod monitoring;
pub(crate) mod top;
