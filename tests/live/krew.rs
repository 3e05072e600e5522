//! The krew lifecycle: the plugin is packed like a release, served from a loopback index, installed
//! by the real krew, completed in real shells, used, upgraded, and removed without a trace.

use std::fs;
use std::path::Path;
use std::path::PathBuf;
use std::process::Command;

use crate::completion::pressed;
use crate::harness::krew_index::KrewIndex;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::run;
use crate::harness::terminal::Shell;
use crate::harness::testbed;

#[live_test(tier = full, area = install, minutes = 1)]
fn packed_twice_it_is_the_same_and_krews_own_rules_are_kept() {
    let krew = KrewIndex::open();
    let one = krew.pack("v0.1.0", "one");
    let other = krew.pack("v0.1.0", "served/v0.1.0");
    assert!(fs::read(&one).unwrap() == fs::read(&other).unwrap());
    let manifest = krew.path("zk.yaml").display().to_string();
    krew.user("validate-krew-manifest", &["-manifest", &manifest])
        .ok();
    let text = fs::read_to_string(manifest).unwrap();
    assert!(
        !text.contains("{{") && text.contains("arch: amd64"),
        "{text}"
    );
    let listed = run(command_listing(&one), None).ok();
    for file in [
        "kubectl-zk",
        "LICENSE",
        "THIRD-PARTY-LICENSES",
        "completions/kubectl-zk.bash",
        "k9s/kubectl-zk.yaml",
        "man/kubectl-zk.1",
    ] {
        assert!(
            listed.lines().any(|line| line == file),
            "{file} in {listed}"
        );
    }
}

fn command_listing(archive: &Path) -> Command {
    let mut tar = testbed::admin("tar");
    tar.args(["--list", "--file"]).arg(archive);
    tar
}

#[live_test(tier = gate, area = install, minutes = 2)]
fn installed_used_upgraded_and_gone() {
    let krew = KrewIndex::open();
    krew.publish("v0.1.0");
    let namespace = Namespace::new("krew");
    krew.kubectl(&["krew", "update"]).ok();
    krew.kubectl(&["krew", "install", "zk"]).exits_with(0);
    // A warning would make it exit with 1.
    let plugins = krew.kubectl(&["plugin", "list"]).ok();
    assert!(plugins.contains("krew/bin/kubectl-zk"), "{plugins}");
    let version = krew.kubectl(&["zk", "version", "--client"]).ok();
    assert!(version.starts_with(concat!("Client Version: v", env!("CARGO_PKG_VERSION"))));
    krew.kubectl(&["zk", "completion", "install"]).ok();
    assert_eq!(fs::read_link(link(&krew)).unwrap(), Path::new("kubectl-zk"));
    used(&krew, &namespace);
    upgraded(&krew);
    krew.kubectl(&["zk", "completion", "uninstall"]).ok();
    krew.kubectl(&["krew", "uninstall", "zk"]).exits_with(0);
    assert_eq!(krew.left(), Vec::<PathBuf>::new());
    assert_eq!(namespace.objects(), Vec::<String>::new());
}

fn link(krew: &KrewIndex) -> PathBuf {
    krew.bin().join("kubectl_complete-zk")
}

/// Takes an ensemble through its lifecycle, and completes its name in each shell.
fn used(krew: &KrewIndex, namespace: &Namespace) {
    let zk = |words: &[&str]| {
        let words = [&["zk"], words, &["-n", &namespace.name]].concat();
        krew.kubectl(&words).ok()
    };
    zk(&["create", "zk-in-shells", "--replicas", "1"]);
    for shell in Shell::ALL {
        pressed(shell, &krew.bin().display().to_string(), &namespace.name);
    }
    let status = zk(&["status", "zk-in-shells"]);
    assert!(status.starts_with("healthy"), "{status}");
    zk(&["delete", "zk-in-shells", "--delete-data", "--yes"]);
}

/// The link outlives the version that made it.
fn upgraded(krew: &KrewIndex) {
    let before = fs::canonicalize(link(krew)).unwrap();
    krew.publish("v0.2.0");
    krew.kubectl(&["krew", "upgrade"]).exits_with(0);
    let after = fs::canonicalize(link(krew)).unwrap();
    assert!(
        after != before && after.ends_with("v0.2.0/kubectl-zk"),
        "{}",
        after.display()
    );
    let offered = krew.kubectl(&["__complete", "zk", "stat"]).ok();
    assert_eq!(offered, "status\tShow the health of ensembles\n:4\n");
    let again = krew.kubectl(&["zk", "completion", "install"]).ok();
    assert!(again.ends_with("unchanged\n"), "{again}");
}
