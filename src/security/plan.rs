//! Groups the planners of this feature. `user` plans the changes to a user.

pub(crate) mod user;
