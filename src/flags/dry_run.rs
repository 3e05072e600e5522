//! The `--dry-run` flag.

/// How objects are changed, if at all (kubectl's `--dry-run`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum DryRun {
    /// Everything is changed.
    #[default]
    None,
    /// Nothing is sent to be changed.
    Client,
    /// The server checks everything and keeps nothing.
    Server,
}

impl DryRun {
    /// Returns the suffix that kubectl prints after an object in this mode.
    pub fn suffix(self) -> &'static str {
        match self {
            Self::None => "",
            Self::Client => " (dry run)",
            Self::Server => " (server dry run)",
        }
    }
}
