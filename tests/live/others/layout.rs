//! What a tool makes, as data.

/// What a tool makes: three servers.
#[derive(Clone, Copy)]
pub(crate) struct Layout {
    pub(crate) manifest: &'static str,
    /// What its pods' names begin with.
    pub(crate) name: &'static str,
    /// The id of the first server.
    pub(crate) first: u8,
    pub(crate) made_by: &'static str,
    /// The Service of its clients, and the port.
    pub(crate) service: (&'static str, u16),
    pub(crate) container: &'static str,
    /// Where a server takes plain text inside its pod.
    pub(crate) port: u16,
    /// Whether that port is known to the test alone, and the plugin needs a certificate.
    pub(crate) only_tls: bool,
    /// How many servers serve if only the first is up.
    pub(crate) alone: usize,
    /// Whether its leader takes followers from everywhere, without TLS.
    pub(crate) backs_up: bool,
    /// What `check` finds in how it was made; with `?`, what it cannot know.
    pub(crate) found: &'static [&'static str],
}

/// What most have in common.
pub(crate) const USUAL: Layout = Layout {
    manifest: "",
    name: "zookeeper",
    first: 1,
    made_by: "hand",
    service: ("zookeeper", 2181),
    container: "zookeeper",
    port: 2181,
    only_tls: false,
    alone: 0,
    backs_up: false,
    found: &["unsafe-rollout", "exposed-admin"],
};
