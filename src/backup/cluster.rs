//! The requests that only schedules and restores make.

pub(crate) mod in_place_objects;
pub(crate) mod known_users;
