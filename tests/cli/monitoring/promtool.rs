//! Runs `promtool`, which `hack/packages` installs.

use std::process::Command;

/// Runs it in a folder with these files, asserts that it succeeds, and returns its output.
#[track_caller]
pub(super) fn promtool(arguments: &str, files: &[(&str, &str)]) -> String {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text).unwrap();
    }
    let mut command = Command::new("timeout");
    command.args(["300", "promtool"]).args(arguments.split(' '));
    let output = command.current_dir(folder.path()).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_ne!(
        output.status.code(),
        Some(127),
        "promtool is missing: run hack/packages"
    );
    assert!(output.status.success(), "{text}");
    text
}
