//! Keeps the certificates and Secrets of an ensemble valid during any change.

pub(crate) mod acl_rewrite;
pub(crate) mod certificate_checks;
pub(crate) mod certificate_issuer;
pub(crate) mod certificate_rotation;
pub(crate) mod required_secrets;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod user_paths;
