//! One server with the Java client beside it, and helpers that run `znode` on it.

use std::process::Command;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;
use tempfile::TempDir;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::schemas::assert_valid;
use crate::znode::java_client::JavaClient;

/// By default, a server looks for expired container and TTL znodes only once a minute.
const JVM_FLAGS: &str = "--jvm-flags=-XX:TieredStopAtLevel=1 -Dznode.container.checkIntervalMs=300";

pub(super) struct Fixture<'a> {
    pub(super) zk: Ensemble<'a>,
    /// It is logged in as the superuser.
    pub(super) java: JavaClient,
    files: TempDir,
}

impl<'a> Fixture<'a> {
    pub(super) fn new(namespace: &'a Namespace, flags: &[&str]) -> Self {
        let create = [
            "create",
            "zk",
            "--replicas=1",
            "--memory=384Mi",
            "--storage=1Gi",
            JVM_FLAGS,
        ];
        namespace.zk(&[&create, flags].concat()).ok();
        let zk = namespace.ensemble("zk");
        let java = JavaClient::start(namespace, &zk.address(1));
        let test = Self {
            zk,
            java,
            files: tempfile::tempdir().unwrap(),
        };
        test.log_in();
        test
    }

    fn log_in(&self) {
        self.java
            .ok(&["login", &format!("super:{}", self.password("zk-identity"))]);
    }

    pub(super) fn password(&self, secret: &str) -> String {
        let encoded = self.zk.namespace.field("secret", secret, ".data.password");
        String::from_utf8(STANDARD.decode(encoded).unwrap()).unwrap()
    }

    /// Runs a hint that restarts the server. The Java client's session may not survive that.
    pub(super) fn restart_with(&self, hint: &str) {
        run_hint(&format!("{hint} --yes"));
        self.log_in();
    }

    /// A path in the test's temporary directory.
    pub(super) fn file(&self, name: &str) -> String {
        self.files.path().join(name).display().to_string()
    }

    /// Builds `kubectl zk znode LINE ARGS`. Only `line` is split at spaces.
    pub(super) fn command(&self, line: &str, args: &[&str]) -> Command {
        let words: Vec<&str> = line.split_whitespace().collect();
        let mut command = self.zk.namespace.zk_command(
            testbed::kubeconfig(),
            &[&["znode"], &words[..], args].concat(),
        );
        command.env("TMPDIR", self.files.path());
        command
    }

    pub(super) fn run(&self, line: &str) -> Run {
        self.run_with(line, &[])
    }

    pub(super) fn run_with(&self, line: &str, args: &[&str]) -> Run {
        run(self.command(line, args), None)
    }

    /// Runs a command that must fail with this text.
    #[track_caller]
    pub(super) fn fails(&self, line: &str, text: &str) -> Run {
        self.run(line).exits_with(1).stderr_contains(text)
    }

    #[track_caller]
    pub(super) fn lines(&self, line: &str) -> Vec<String> {
        self.run(line).ok().lines().map(str::to_owned).collect()
    }

    /// Returns the output of `-o json`, which must match the schema.
    #[track_caller]
    pub(super) fn json(&self, schema: &str, line: &str) -> Value {
        assert_valid(schema, &self.run_with(line, &["-o=json"]).ok())
    }

    /// Returns the bytes that `get` writes into a pipe.
    #[track_caller]
    pub(super) fn get(&self, path: &str) -> Vec<u8> {
        let output = self.command("get zk", &[path]).output().unwrap();
        assert!(
            output.status.success(),
            "{}",
            String::from_utf8_lossy(&output.stderr)
        );
        output.stdout
    }
}

/// Sorts paths as a walk visits them: parents first, and siblings by name.
pub(super) fn in_walk_order<'a>(paths: impl IntoIterator<Item = &'a String>) -> Vec<String> {
    let mut paths: Vec<String> = paths.into_iter().cloned().collect();
    paths.sort_by(|a, b| a.split('/').cmp(b.split('/')));
    paths
}

/// Whether `path` is `root` or one of its descendants.
pub(super) fn is_within(path: &str, root: &str) -> bool {
    path.strip_prefix(root)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}
