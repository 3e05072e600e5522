//! The procedures that these tools share with `apply`.

pub(crate) mod monitoring;
