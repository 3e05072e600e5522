//! Maps the klog levels of `-v` to tracing filters.

/// Returns the tracing filter for a klog level. Requests are logged from level 6. Bodies are never
/// logged, because they may contain a Secret.
pub fn traced(level: u8) -> Option<&'static str> {
    match level {
        0..6 => None,
        6..8 => Some("kubectl_zk=debug,kube_client=off"),
        _ => Some("kubectl_zk=trace,kube_client=off,hyper_util=debug"),
    }
}

/// Installs a subscriber that logs to stderr.
pub(crate) fn init_logging(level: u8, color: bool) {
    let Some(filter) = traced(level) else {
        return;
    };
    let subscriber = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_writer(std::io::stderr)
        .with_ansi(color)
        .finish();
    // This fails only if a subscriber is already installed.
    let _ = tracing::subscriber::set_global_default(subscriber);
}
