//! The observed users: their Secrets, and which servers accept them. It never includes a password.
//! It also says why a password is unusable, and holds the maximum password length.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::ensemble::observed::known_or_hidden::Fact;

/// The longest password that the start script loads.
const MAX_PASSWORD_BYTES: usize = 16_384;

/// The password revision of each SASL user of a pod or a pod template.
pub(crate) type Revisions = BTreeMap<String, u32>;

/// Whether each server accepted a login, or why it could not be asked.
pub(crate) type LoginResults = BTreeMap<ServerId, Result<bool, String>>;

/// One user of an ensemble.
#[derive(Clone, Debug)]
pub(crate) struct UserLogin {
    pub(crate) secret: Fact<Option<UserSecret>>,
    /// The SASL logins that were tried.
    pub(crate) results: LoginResults,
    /// Whether a deletion has begun and not finished.
    pub(crate) is_deleting: bool,
    /// Unknown if the identity could not be read.
    pub(crate) lockout: Fact<Option<Lockout>>,
}

/// The effect of a password that was replaced without a change of the ACLs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Lockout {
    /// The ACL of this znode gives the earlier password a permission that the current one lacks.
    At(String),
    /// Not all ACLs could be read.
    Possible,
}

/// Which password the user's ACLs were last given, according to the identity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum AppliedPassword {
    #[default]
    Unrecorded,
    Current,
    Other,
}

/// The Secret of a user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct UserSecret {
    /// Whether the plugin created it.
    pub(crate) is_own: bool,
    pub(crate) problem: Option<PasswordProblem>,
    /// Whether the password contains `${`, which starts a property in a JAAS file.
    pub(crate) has_property: bool,
    pub(crate) revision: u32,
    pub(crate) rotation: PasswordRotation,
    /// The keys that mean nothing to the plugin.
    pub(crate) other_keys: Vec<String>,
}

/// The passwords that a Secret has beside the current one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct PasswordRotation {
    pub(crate) has_next: bool,
    pub(crate) has_previous: bool,
}

/// Why a password cannot be used. The text completes "Secret NAME …".
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum PasswordProblem {
    #[error("has no value for the key `password`")]
    Missing,
    #[error("has a password that is not UTF-8")]
    NotText,
    #[error("has a password with a NUL character")]
    Nul,
    #[error("has a password of more than {MAX_PASSWORD_BYTES} bytes")]
    TooLong,
}

impl PasswordProblem {
    /// With SASL, these are the passwords that the start script leaves out.
    pub(crate) fn of(password: &[u8], has_sasl: bool) -> Option<Self> {
        match str::from_utf8(password) {
            Ok("") => Some(Self::Missing),
            Err(_) => Some(Self::NotText),
            Ok(text) if has_sasl && text.contains('\0') => Some(Self::Nul),
            Ok(text) if has_sasl && MAX_PASSWORD_BYTES < text.len() => Some(Self::TooLong),
            Ok(_) => None,
        }
    }
}

/// Returns the servers that refused a login.
pub(crate) fn refusing(results: &LoginResults) -> BTreeSet<ServerId> {
    let refused = results.iter().filter(|(_, it)| **it == Ok(false));
    refused.map(|(id, _)| *id).collect()
}
