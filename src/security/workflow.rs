//! The procedures that change users and the superuser's password, and issue client certificates.

pub(crate) mod client_files;
pub(crate) mod superuser_rotation;
pub(crate) mod user;
