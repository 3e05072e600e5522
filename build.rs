//! Passes the commit of a Git checkout to `kubectl zk version`, unless `KUBECTL_ZK_COMMIT` is set,
//! and sets the size of the stack on Windows.

use std::env;
use std::path::Path;
use std::process::Command;

const VARIABLE: &str = "KUBECTL_ZK_COMMIT";
const SOURCES: [&str; 3] = ["src", "Cargo.toml", "Cargo.lock"];

fn main() {
    // Windows gives the main thread 1 MiB, which an unoptimised build overflows. Linux gives 8 MiB.
    if env::var("CARGO_CFG_TARGET_ENV").is_ok_and(|it| it == "msvc") {
        println!("cargo::rustc-link-arg-bins=/STACK:8388608");
    }
    println!("cargo::rerun-if-env-changed={VARIABLE}");
    // An unpacked crate may lie inside another project's repository.
    if env::var_os(VARIABLE).is_some() || !Path::new(".git").exists() {
        return;
    }
    // A development build keeps its commit until the sources change, so committing recompiles nothing.
    let is_release = env::var("PROFILE").is_ok_and(|profile| profile == "release");
    let reflog = git(&["rev-parse", "--git-path", "logs/HEAD"]).filter(|_| is_release);
    for path in SOURCES.into_iter().chain(reflog.as_deref()) {
        println!("cargo::rerun-if-changed={path}");
    }
    let changes = git(&[["status", "--porcelain", "--"], SOURCES].concat());
    if let Some((commit, changes)) = git(&["rev-parse", "HEAD"]).zip(changes) {
        let suffix = if changes.is_empty() { "" } else { "-dirty" };
        println!("cargo::rustc-env={VARIABLE}={commit}{suffix}");
    }
}

/// Returns the output of a Git command, or `None` if Git is missing or fails.
fn git(arguments: &[&str]) -> Option<String> {
    let mut git = Command::new("git");
    let output = git.arg("--no-optional-locks").args(arguments).output();
    let output = output.ok().filter(|output| output.status.success())?;
    Some(String::from_utf8(output.stdout).ok()?.trim().to_owned())
}
