//! The output of `connection-string` (in `connection`), `exec -o json`, `monitoring` and `top`.

pub(crate) mod connection;
pub(crate) mod exec_json;
pub(crate) mod monitoring;
pub(crate) mod top;
