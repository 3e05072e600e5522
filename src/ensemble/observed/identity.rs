//! The observed state of the identity Secret. It never includes the password.

/// The Secret `NAME-identity`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Identity {
    /// The time of creation or of the last external edit to the data, in Unix seconds.
    pub since: i64,
    /// The last external editor of the data and the current UUID, or `None` if only the plugin has
    /// written it.
    pub edited: Option<(String, String)>,
    /// The keys that have been removed.
    pub lacks: Vec<&'static str>,
}
