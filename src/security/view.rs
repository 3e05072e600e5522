//! Groups the views of this feature: `tls_status` prints certificates, and `users` prints users.

pub(crate) mod tls_status;
pub(crate) mod users;
