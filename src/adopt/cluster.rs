//! The requests that only an adoption makes.

pub(crate) mod names;
pub(crate) mod objects;
pub(crate) mod source;
pub(crate) mod surroundings;
pub(crate) mod trials;
