//! Reads ensemble files.
