//! Tests that need the binary as a real subprocess.

use std::io::Write as _;
use std::process::Command;
use std::process::Output;
use std::process::Stdio;

/// A command for the plugin with a cleared environment.
pub(crate) fn zk(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_kubectl-zk"));
    command
        .env_clear()
        .env("AWS_EC2_METADATA_DISABLED", "true")
        .env("HOME", "/nonexistent")
        .args(arguments);
    command
}

fn said(output: &Output) -> String {
    format!(
        "exit {}\n--- stdout\n{}--- stderr\n{}",
        output.status.code().unwrap(),
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    )
}

pub(crate) fn run(arguments: &[&str]) -> String {
    said(&zk(arguments).output().unwrap())
}

#[test]
fn version() {
    let expected = format!(
        "exit 0\n--- stdout\nkubectl-zk {}\n--- stderr\n",
        env!("CARGO_PKG_VERSION")
    );
    assert_eq!(run(&["--version"]), expected);
}

#[test]
fn nonsense() {
    insta::assert_snapshot!(run(&["status", "--oputput", "json"]), @r"
    exit 2
    --- stdout
    --- stderr
    error: unknown flag: --oputput
    hint: did you mean --output?
    ");
    insta::assert_snapshot!(run(&["stauts"]), @r#"
    exit 2
    --- stdout
    --- stderr
    error: unknown command "stauts" for "kubectl zk"

    Did you mean this?
    	status
    "#);
}

#[test]
fn a_closed_stdout_exits_with_zero() {
    let mut child = zk(&["create", "zk", "--dry-run=client"])
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    drop(child.stdout.take());
    assert_eq!(child.wait().unwrap().code(), Some(0));
}

/// Runs the plugin with this text on stdin, and returns its output.
fn told(arguments: &[&str], text: &str) -> String {
    let mut child = zk(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(text.as_bytes()).unwrap();
    drop(stdin);
    said(&child.wait_with_output().unwrap())
}

/// `--config-file -`, with a byte order mark.
#[test]
fn settings_from_standard_input() {
    let line = ["create", "zk", "--dry-run=client", "--config-file", "-"];
    let said = told(&line, "\u{feff}tickTime=1234\n");
    assert!(
        said.starts_with("exit 0") && said.contains("tickTime=1234"),
        "{said}"
    );
}

/// `--pod-template -`: additions are merged into the pods, and changes to protected fields are
/// refused.
#[test]
fn additions_to_the_pods() {
    let path = "-o=jsonpath={range .items[*].spec.template.spec.containers[*]}{.name} {.image} {.env[-1:].name} {.volumeMounts[-1:].mountPath}{'\\n'}{end}";
    let line = [
        "create",
        "zk",
        "--replicas=1",
        "--dry-run=client",
        "--pod-template=-",
        path,
    ];
    let template = "
spec:
  volumes:
  - name: certs
    secret: {secretName: certs}
  containers:
  - name: zookeeper
    env: [{name: TZ, value: UTC}]
    volumeMounts: [{name: certs, mountPath: /certs}]
  - name: exporter
    image: exporter:1
    resources: {limits: {cpu: 1}}
";
    insta::assert_snapshot!(told(&line, template), @"
    exit 0
    --- stdout
    zookeeper-server-1 docker.io/library/zookeeper:3.9.7 TZ /certs
    exporter exporter:1  
    --- stderr
    hint: no NetworkPolicy is printed; to admit only some clients, add --network-policy=isolated if other policies select the pods, and --network-policy=namespace otherwise
    hint: each pod requests 250m of CPU; if a LimitRange or quota forbids that, add --cpu 0
    hint: the Secrets that the servers need are not printed: --with-identity prints fresh ones, and `kubectl zk create zk` creates them
    ");
    insta::assert_snapshot!(told(&line, "spec: {hostNetwork: true}"), @r"
    exit 2
    --- stdout
    --- stderr
    error: standard input: spec.hostNetwork cannot be set in a pod template
    ");
    insta::assert_snapshot!(told(&line, "metadata: {labels: {server: 7}}"), @r"
    exit 2
    --- stdout
    --- stderr
    error: standard input: the label server is reserved for the plugin
    ");
    insta::assert_snapshot!(told(&line, "spec: {containers: [{name: a, imge: b}]}"), @r"
    exit 2
    --- stdout
    --- stderr
    error: standard input: a pod has no field spec.containers[0].imge
    ");
    insta::assert_snapshot!(told(&line, "spec: ["), @r"
    exit 2
    --- stdout
    --- stderr
    error: standard input: line 1 column 7: unclosed bracket '['
    ");
    let both = [&line[..], &["--config-file=-"]].concat();
    insta::assert_snapshot!(told(&both, ""), @r"
    exit 2
    --- stdout
    --- stderr
    error: only one of --config-file and --pod-template can read standard input
    ");
}

#[test]
fn no_cluster() {
    insta::assert_snapshot!(run(&["status"]), @r"
    exit 2
    --- stdout
    --- stderr
    error: no API server is configured: there is no kubeconfig, or its current-context is not set
    hint: choose with --kubeconfig or --context; to see what is configured: kubectl config view
    ");
    insta::assert_snapshot!(run(&["status", "--kubeconfig", "/nonexistent/config"]), @r"
    exit 2
    --- stdout
    --- stderr
    error: stat /nonexistent/config: no such file or directory
    ");
    insta::assert_snapshot!(run(&["status", "-s", "http://127.0.0.1:1"]), @r"
    exit 1
    --- stdout
    --- stderr
    The connection to the server 127.0.0.1:1 was refused - did you specify the right host or port?
    hint: see which server this is: kubectl config view --minify --server http://127.0.0.1:1
    ");
}

#[test]
fn colour_is_there_only_where_it_is_wanted() {
    let colored = |command: &mut Command| command.output().unwrap().stderr.contains(&0x1b);
    let status = || zk(&["status"]);
    assert!(!colored(&mut status()));
    assert!(colored(status().env("CLICOLOR_FORCE", "1")));
    assert!(!colored(
        status().env("CLICOLOR_FORCE", "1").env("NO_COLOR", "1")
    ));
    assert!(colored(
        zk(&["status", "--color", "always"]).env("NO_COLOR", "1")
    ));
}

#[test]
fn requests_are_shown_from_level_6_on() {
    let output = zk(&["status", "-s", "http://127.0.0.1:1", "-v", "8"])
        .output()
        .unwrap();
    assert!(output.stdout.is_empty());
    assert!(!output.stderr.contains(&0x1b), "{}", said(&output));
    let quiet = zk(&["status", "-s", "http://127.0.0.1:1"])
        .output()
        .unwrap();
    assert!(
        quiet.stderr.len() < output.stderr.len(),
        "{}",
        said(&output)
    );
}
