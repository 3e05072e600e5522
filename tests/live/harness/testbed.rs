//! Access to the test bed's cluster, networks and nodes. The user's own kubeconfig is never read.

use std::path::Path;
use std::path::PathBuf;
use std::process::Command;
use std::sync::LazyLock;

use tempfile::NamedTempFile;

use crate::harness::subprocess::Run;
use crate::harness::subprocess::command;
use crate::harness::subprocess::command_within;
use crate::harness::subprocess::run;

const TESTBED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/testbed/testbed");

pub(crate) const NODES: [&str; 3] = ["n1", "n2", "n3"];

static BED: LazyLock<Bed> = LazyLock::new(Bed::find);
static IMAGE: LazyLock<()> = LazyLock::new(make_image);
static CLIENTS: LazyLock<(PathBuf, String)> = LazyLock::new(load_clients);
static PLUGIN_IMAGE: LazyLock<&str> = LazyLock::new(make_plugin_image);
static WRITER: LazyLock<PathBuf> = LazyLock::new(build_writer);
static PLUGIN: LazyLock<NamedTempFile> = LazyLock::new(strip_plugin);

struct Bed {
    kubeconfig: String,
    path: String,
}

impl Bed {
    /// Reads `export NAME=value` lines.
    fn find() -> Self {
        let said = testbed(&["env"]);
        let value = |name: &str| {
            let prefix = format!("export {name}=");
            let line = said
                .stdout
                .lines()
                .find_map(|line| line.strip_prefix(&prefix));
            line.map(|value| value.replace(":$PATH", ""))
        };
        let found = value("KUBECONFIG").zip(value("PATH"));
        let up = found.filter(|(kubeconfig, _)| Path::new(kubeconfig).exists());
        let (kubeconfig, path) = up
            .unwrap_or_else(|| panic!("no cluster is up: run testbed/testbed up\n{}", said.stderr));
        Self {
            path: format!("{path}:{}", env!("PATH")),
            kubeconfig,
        }
    }
}

/// A command with the administrator's kubeconfig.
pub(crate) fn admin(program: &str) -> Command {
    user(program, &BED.kubeconfig)
}

/// A command with this kubeconfig.
pub(crate) fn user(program: &str, kubeconfig: &str) -> Command {
    let mut command = command(program);
    command
        .env("PATH", &BED.path)
        .env("HOME", "/nonexistent")
        // kubectl runs thousands of times, and a third of its start is garbage collection.
        .env("GOGC", "off")
        .env("KUBECONFIG", kubeconfig);
    command
}

/// A shell with the administrator's kubeconfig, in which `kubectl zk` is the built plugin.
pub(crate) fn shell(line: &str) -> Command {
    let mut shell = admin("bash");
    shell.args(["-c", line]).env("PATH", path_with_plugin());
    shell
}

/// A `PATH` in which kubectl finds the plugin.
pub(crate) fn path_with_plugin() -> String {
    let plugin = Path::new(env!("CARGO_BIN_EXE_kubectl-zk")).parent();
    format!("{}:{}", plugin.unwrap().display(), BED.path)
}

/// A `PATH` with the test bed's programs and the host's.
pub(crate) fn path() -> &'static str {
    &BED.path
}

/// The administrator's kubeconfig.
pub(crate) fn kubeconfig() -> &'static str {
    &BED.kubeconfig
}

/// The test client, in the cluster's network; it may write throughout a long test.
pub(crate) fn writer() -> Command {
    on_bed(command_within("3600", TESTBED), "in", &WRITER)
}

/// Runs a host program `in` the cluster's network, or `outside` it beside the nodes.
pub(crate) fn on_host(network: &str, program: &Path) -> Command {
    on_bed(command(TESTBED), network, program)
}

fn on_bed(mut testbed: Command, network: &str, program: &Path) -> Command {
    environment(&mut testbed).arg(network).arg(program);
    testbed
}

/// The folder of the real clients, and the image that has it as `/clients` and is on every node.
pub(crate) fn clients() -> &'static (PathBuf, String) {
    &CLIENTS
}

/// The path of the S3 server program.
pub(crate) fn s3() -> String {
    testbed(&["s3"]).ok().trim().to_owned()
}

/// The path of Helm. `ZK_TESTBED_HELM` chooses its version.
pub(crate) fn helm() -> String {
    download(&["helm"])
}

/// The path of this major version of Helm.
pub(crate) fn helm_of(version: &str) -> String {
    let mut testbed = command_within("1200", TESTBED);
    testbed.arg("helm").envs(std::env::vars_os());
    testbed.env("ZK_TESTBED_HELM", version);
    run(testbed, None).ok().trim().to_owned()
}

/// The path of a Prometheus that can discover pods.
pub(crate) fn prometheus() -> String {
    download(&["prometheus"])
}

/// The folder with the custom resource definitions of prometheus-operator.
pub(crate) fn monitoring_crds() -> String {
    download(&["monitoring-crds"])
}

/// The folder with the jars of a release of ZooKeeper 3.4.
pub(crate) fn jars(version: &str) -> PathBuf {
    download(&["jars", version]).into()
}

/// Returns the path of a cached part. It passes on the user's environment, which may name a proxy.
fn download(args: &[&str]) -> String {
    let mut testbed = command_within("1200", TESTBED);
    testbed.args(args).envs(std::env::vars_os());
    run(testbed, None).ok().trim().to_owned()
}

/// The path of one of the cluster's certificates or keys.
pub(crate) fn pki(name: &str) -> String {
    let path = Path::new(kubeconfig()).with_file_name("pki").join(name);
    path.display().to_string()
}

fn load_clients() -> (PathBuf, String) {
    let said = testbed(&["clients"]).ok();
    let (folder, image) = said.trim_end().split_once(' ').unwrap();
    (PathBuf::from(folder), image.to_owned())
}

/// An administrator's command in the cluster's network, where Services, load balancers and nodes
/// are reachable.
pub(crate) fn inside(program: &str) -> Command {
    let mut inside = command(TESTBED);
    environment(&mut inside)
        .env("KUBECONFIG", kubeconfig())
        .args(["in", program]);
    inside
}

/// An injected fault, which is reverted on drop.
pub(crate) struct Fault {
    mend: Vec<String>,
}

/// Injects `freeze`, `partition` or `crash` on a node, to be reverted by `thaw`, `heal` or `boot`.
pub(crate) fn fault(node: &str, fault: &str, mend: &str) -> Fault {
    broken(&["node", fault, node], &["node", mend, node])
}

/// Adds the node `n4`, with the label and taint `testbed/late=true`, until the result is dropped.
pub(crate) fn late_node() -> Fault {
    broken(&["node", "add", "n4"], &["node", "remove", "n4"])
}

/// Enforces NetworkPolicies until the result is dropped.
pub(crate) fn firewall() -> Fault {
    broken(&["firewall", "on"], &["firewall", "off"])
}

/// Limits the rate at which a node sends, such as `500mbit`, until the result is dropped.
pub(crate) fn slow_link(node: &str, rate: &str) -> Fault {
    let add = format!(
        "node exec {node} tc qdisc add dev eth0 root tbf rate {rate} burst 1mb latency 20ms"
    );
    let remove = format!("node exec {node} tc qdisc del dev eth0 root");
    broken(
        &add.split(' ').collect::<Vec<_>>(),
        &remove.split(' ').collect::<Vec<_>>(),
    )
}

/// Loses and delays a node's packets in each direction, until the result is dropped.
pub(crate) fn bad_link(node: &str, percent: &str, milliseconds: &str) -> Fault {
    broken(
        &["node", "degrade", node, percent, milliseconds],
        &["node", "mend", node],
    )
}

/// Between any two nodes, 1 % of the packets are lost, and the rest take 30 ± 10 ms each way.
pub(crate) fn bad_links() -> [Fault; 3] {
    NODES.map(|node| bad_link(node, "0.5", "15+5"))
}

/// Makes a node drop what the `others` send to it, until the result is dropped.
pub(crate) fn one_way_partition(node: &str, others: &[&str]) -> Fault {
    broken(
        &[&["node", "block", node], others].concat(),
        &["node", "unblock", node],
    )
}

/// Stalls the host's connections to the API server, and closes them when the result is dropped.
pub(crate) fn api_cut() -> Fault {
    broken(&["daemon", "freeze", "relay"], &["daemon", "kill", "relay"])
}

pub(crate) fn is_ipv6() -> bool {
    Path::new(kubeconfig()).with_file_name("ipv6").exists()
}

/// Freezes a node's `kubelet` or `containerd`.
pub(crate) fn frozen(node: &str, daemon: &str) -> Fault {
    broken(&["node", "freeze", node, daemon], &["node", "thaw", node])
}

/// Freezes a control plane daemon.
pub(crate) fn control_frozen(daemon: &str) -> Fault {
    broken(&["daemon", "freeze", daemon], &["daemon", "thaw", daemon])
}

/// Kills a control plane daemon, which restarts after a second.
pub(crate) fn control_killed(daemon: &str) {
    testbed(&["daemon", "kill", daemon]).ok();
}

fn broken(fault: &[&str], mend: &[&str]) -> Fault {
    testbed(fault).ok();
    Fault {
        mend: mend.iter().map(|&word| word.to_owned()).collect(),
    }
}

impl Drop for Fault {
    fn drop(&mut self) {
        let mend: Vec<&str> = self.mend.iter().map(String::as_str).collect();
        testbed(&mend);
    }
}

/// Runs a command directly on a node, such as `n1`.
pub(crate) fn on_node(node: &str, args: &[&str]) -> Run {
    testbed(&[&["node", "exec", node], args].concat())
}

/// Builds the image with the start script as its entry point, once, and loads it on every node.
pub(crate) fn load_image() {
    LazyLock::force(&IMAGE);
}

fn make_image() {
    let archive = testbed(&["image", "archive"]).ok();
    let made = tempfile::NamedTempFile::new().unwrap();
    let path = made.path().to_str().unwrap();
    let mut build = command(concat!(env!("CARGO_MANIFEST_DIR"), "/image/build"));
    build.env("PATH", env!("PATH")).args([archive.trim(), path]);
    run(build, None).ok();
    testbed(&["image", "load", path]).ok();
}

/// Builds an image of the plugin, once, loads it on every node, and returns its name.
pub(crate) fn load_plugin() -> &'static str {
    &PLUGIN_IMAGE
}

fn make_plugin_image() -> &'static str {
    const IMAGE: &str = "localhost/kubectl-zk:test";
    load_plugin_as(IMAGE, stripped_plugin());
    IMAGE
}

/// Builds an image of any build of the plugin, and loads it on every node.
pub(crate) fn load_plugin_as(image: &str, plugin: &Path) {
    let archive = testbed(&["image", "archive"]).ok();
    let made = NamedTempFile::new().unwrap();
    let mut build = command(concat!(env!("CARGO_MANIFEST_DIR"), "/image/plugin/build"));
    // The script asks cargo for the dependencies' licences.
    build.envs(std::env::vars_os());
    build.arg(plugin).arg(image);
    build.arg(made.path()).arg(archive.trim());
    run(build, None).ok();
    testbed(&["image", "load", made.path().to_str().unwrap()]).ok();
}

/// A stripped copy of the plugin under test. A release build would take minutes.
pub(crate) fn stripped_plugin() -> &'static Path {
    PLUGIN.path()
}

fn strip_plugin() -> NamedTempFile {
    let stripped = NamedTempFile::new().unwrap();
    let mut strip = admin("strip");
    strip.arg("-o").arg(stripped.path());
    strip.arg(env!("CARGO_BIN_EXE_kubectl-zk"));
    run(strip, None).ok();
    stripped
}

fn testbed(args: &[&str]) -> Run {
    let mut testbed = command(TESTBED);
    environment(&mut testbed).args(args);
    run(testbed, None)
}

/// Passes on the variables by which the test bed finds its state and cache.
fn environment(command: &mut Command) -> &mut Command {
    let kept = [
        "HOME",
        "ZK_TESTBED_STATE",
        "ZK_TESTBED_CACHE",
        "ZK_TESTBED_PORT",
    ];
    for name in kept {
        command.envs(std::env::var_os(name).map(|value| (name, value)));
    }
    command.env("PATH", env!("PATH"))
}

/// Builds the writer example, which Cargo does not build for a single test target. The variables
/// that Cargo and `build.rs` set for this test would make it rebuild ring and the plugin every time.
fn build_writer() -> PathBuf {
    let target = std::env::current_exe().unwrap();
    let profile = target.parent().and_then(Path::parent).unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--quiet", "--example", "writer"]);
    let told = |name: &str| {
        [
            "CARGO_PKG_",
            "CARGO_MANIFEST_",
            "OUT_DIR",
            "KUBECTL_ZK_COMMIT",
        ]
        .iter()
        .any(|it| name.starts_with(it))
    };
    for (name, _) in std::env::vars().filter(|(name, _)| told(name)) {
        cargo.env_remove(name);
    }
    if profile.ends_with("release") {
        cargo.arg("--release");
    }
    assert!(cargo.status().unwrap().success(), "the writer is not built");
    profile.join("examples/writer")
}
