//! Groups the procedures of this feature: `user` changes users, `superuser_rotation` changes the
//! superuser's password, and `client_files` issues client certificates.

pub(crate) mod client_files;
pub(crate) mod superuser_rotation;
pub(crate) mod user;
