//! Interprets the objects that a finished adoption has left.

pub(crate) mod assessment;
pub(crate) mod record;
