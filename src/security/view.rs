//! The output of `tls` and `user`.

pub(crate) mod tls_status;
pub(crate) mod users;
