//! What is seen of an ensemble's Secret. Must not know its password.

/// The Secret `NAME-identity`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Identity {
    /// When it was created, or somebody else last changed its data, in seconds since 1970.
    pub since: i64,
    /// Who else wrote its data last, and the UUID that it has now; none if only the plugin did.
    pub edited: Option<(String, String)>,
    /// The keys that somebody removed.
    pub lacks: Vec<&'static str>,
}
