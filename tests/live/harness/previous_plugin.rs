//! Provides the plugin of the previous release.

use std::sync::LazyLock;

use crate::harness::subprocess::command_within;
use crate::harness::subprocess::run;

pub(crate) const COMMIT: &str = "7c0efa9b";

static PATH: LazyLock<String> =
    LazyLock::new(|| std::env::var("PREVIOUS_PLUGIN").unwrap_or_else(|_| build(COMMIT)));

/// Returns the path in `PREVIOUS_PLUGIN`, or else builds the release from this repository.
pub(crate) fn path() -> &'static str {
    &PATH
}

pub(crate) fn build(commit: &str) -> String {
    let directory = format!("{}/release-{commit}", env!("CARGO_TARGET_TMPDIR"));
    let script = r#"mkdir -p "$1" && git archive "$2" | tar -xC "$1" && cd "$1" && cargo build --locked --target-dir target"#;
    let mut build = command_within("3600", "bash");
    build.args(["-c", script, "bash", &directory, commit]);
    // Cargo needs the user's `PATH` and `HOME`.
    build.envs(["PATH", "HOME"].map(|name| (name, std::env::var_os(name).unwrap())));
    run(build, None).ok();
    format!("{directory}/target/debug/kubectl-zk")
}
