//! The objects of an adoption, as a function of its record.

pub(crate) mod helm_release;
pub(crate) mod inherited_names;
pub(crate) mod network_policies;
pub(crate) mod restored_service;
pub(crate) mod servers;
pub(crate) mod source_patches;
pub(crate) mod trials;

#[cfg(test)]
mod tests;
