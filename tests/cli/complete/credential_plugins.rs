//! At a terminal, a credential plugin may prompt, except during shell completion.

use std::fs;
use std::path::Path;
use std::process::Command;

/// A kubeconfig whose credential plugin records how it was called.
fn kubeconfig(dir: &Path, mode: &str) -> String {
    let info = dir.join("info").display().to_string();
    let exec = serde_json::json!({
        "apiVersion": "client.authentication.k8s.io/v1",
        "command": "sh",
        "args": ["-c", format!("echo \"$KUBERNETES_EXEC_INFO\" >{info}; cat >>{info}; echo please >&2; exit 1")],
        "interactiveMode": mode,
    });
    let named = |name: &str, value| serde_json::json!([{"name": "it", name: value}]);
    let text = serde_json::json!({
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "it",
        "clusters": named("cluster", serde_json::json!({"server": "https://127.0.0.1:1"})),
        "contexts": named("context", serde_json::json!({"cluster": "it", "user": "it"})),
        "users": named("user", serde_json::json!({"exec": exec})),
    });
    let path = dir.join("config");
    fs::write(&path, text.to_string()).unwrap();
    path.display().to_string()
}

/// Returns the terminal output, and the credential plugin's record if it ran.
fn pressed(mode: &str) -> (String, Option<String>) {
    at_terminal(mode, "__complete status ''")
}

fn at_terminal(mode: &str, arguments: &str) -> (String, Option<String>) {
    let dir = tempfile::tempdir().unwrap();
    let kubeconfig = kubeconfig(dir.path(), mode);
    let ask = &format!("{} {arguments}", env!("CARGO_BIN_EXE_kubectl-zk"));
    let mut terminal = Command::new("script");
    terminal
        .args(["--quiet", "--return", "--command", ask, "/dev/null"])
        .env("KUBECONFIG", kubeconfig)
        .env("HOME", dir.path())
        .env("SHELL", "/bin/sh");
    let said = terminal.output().unwrap();
    let screen = String::from_utf8(said.stdout).unwrap();
    (screen, fs::read_to_string(dir.path().join("info")).ok())
}

#[test]
fn a_plugin_that_must_ask_is_not_run() {
    let (screen, info) = pressed("Always");
    assert_eq!((screen.as_str(), info), (":4\r\n", None));
}

#[test]
fn optional_interaction_is_disabled() {
    for mode in ["IfAvailable", "Never"] {
        let (screen, info) = pressed(mode);
        assert_eq!(screen, ":4\r\n");
        assert!(info.unwrap().contains(r#""interactive":false"#), "{mode}");
    }
}

#[test]
fn the_prompt_of_a_login_reaches_the_terminal() {
    let (screen, _) = at_terminal("IfAvailable", "version");
    assert!(screen.starts_with("please\r\n"), "{screen}");
}
