//! Groups the Kubernetes requests that only this feature makes: `in_place_objects` has those for
//! the disks and the identity, and `known_users` reads the users' Secrets.

pub(crate) mod in_place_objects;
pub(crate) mod known_users;
