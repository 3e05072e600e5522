//! Edits of one file.
