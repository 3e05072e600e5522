//! Groups the modules that keep an ensemble's certificates and Secrets valid during any change.
//! `certificate_issuer` generates keys, `certificate_rotation` renews them, and `required_secrets`
//! creates Secrets. `acl_rewrite` and `user_paths` work on ACLs.

pub(crate) mod acl_rewrite;
pub(crate) mod certificate_checks;
pub(crate) mod certificate_issuer;
pub(crate) mod certificate_rotation;
pub(crate) mod required_secrets;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod user_paths;
