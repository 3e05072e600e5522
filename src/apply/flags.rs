//! The input of `apply`.

pub(crate) mod ensemble_file;
