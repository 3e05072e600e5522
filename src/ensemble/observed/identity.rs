//! The observed state of the identity Secret. It never includes the password.

/// The Secret `NAME-identity`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Identity {
    /// The time of creation or of the last external edit to the data, in Unix seconds.
    pub(crate) since: i64,
    /// The last external editor of the data and the current UUID, or `None` if only the plugin has
    /// written it.
    pub(crate) edited: Option<(String, String)>,
    /// The keys that have been removed.
    pub(crate) lacks: Vec<&'static str>,
}
