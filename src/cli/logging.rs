//! Maps the klog levels of `-v` to tracing filters.

use tracing::Level;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt as _;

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
    let Some(filter) = traced(level).and_then(|it| it.parse::<Targets>().ok()) else {
        return;
    };
    let subscriber = tracing_subscriber::fmt()
        .with_max_level(Level::TRACE)
        .with_writer(std::io::stderr)
        .with_ansi(color)
        .finish()
        .with(filter);
    // This fails only if a subscriber is already installed.
    let _ = tracing::subscriber::set_global_default(subscriber);
}
