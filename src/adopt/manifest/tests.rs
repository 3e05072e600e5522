//! Tests for the objects and patches of an adoption.

mod helm_release;
mod inherited_names;
mod servers;
mod source_patches;
