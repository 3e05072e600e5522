//! An ensemble beside its model, and the commands that change both.

use std::fs;
use std::time::Duration;

use age::secrecy::ExposeSecret as _;
use tempfile::TempDir;

use crate::harness::ensemble::Ensemble;
use crate::harness::random::Rng;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::poll_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::model::expected::Model;
use crate::model::expected::Proof;
use crate::model::expected::SUPERUSER;
use crate::model::expected::Tree;
use crate::model::verify::Verifier;
use crate::security::fixture;

pub(super) struct Trial<'a> {
    pub(super) zk: Ensemble<'a>,
    pub(super) model: Model,
    pub(super) random: Rng,
    /// The flags that read each backup, and the tree that it has.
    pub(super) backups: Vec<(String, Tree)>,
    /// The age recipient, whose key is the file `key`.
    pub(super) recipient: String,
    pub(super) company_ca: String,
    pub(super) logins: usize,
    /// The working directory of all commands.
    directory: TempDir,
    serial: usize,
}

impl<'a> Trial<'a> {
    pub(super) fn new(zk: Ensemble<'a>, random: Rng) -> Self {
        let key = age::pq::Identity::generate();
        let mut trial = Self {
            zk,
            model: Model::default(),
            random,
            backups: Vec::new(),
            recipient: key.to_public().to_string(),
            company_ca: String::new(),
            logins: 0,
            directory: tempfile::tempdir().unwrap(),
            serial: 0,
        };
        trial.write_file("key", key.to_string().expose_secret().as_bytes());
        trial.company_ca = trial.shell("openssl req -x509 -newkey rsa:2048 -nodes -days 900 -subj /CN=company -keyout ca.key | tee ca.crt");
        trial
    }

    /// Returns a name that the run has not used.
    pub(super) fn fresh(&mut self, prefix: &str) -> String {
        self.serial += 1;
        format!("{prefix}{}", self.serial)
    }

    pub(super) fn write_file(&self, name: &str, content: &[u8]) {
        fs::write(self.directory.path().join(name), content).unwrap();
    }

    #[track_caller]
    pub(super) fn shell(&self, script: &str) -> String {
        let mut shell = testbed::shell(&format!("set -eo pipefail\n{script}"));
        shell.current_dir(self.directory.path());
        run(shell, None).ok()
    }

    /// Runs `kubectl zk LINE --yes`.
    pub(super) fn run(&self, line: &str) -> Run {
        self.start(line).end()
    }

    /// Runs a command that must succeed. One in four is interrupted, and is then run again.
    #[track_caller]
    pub(super) fn change(&mut self, line: &str) {
        let (is_interrupted, delay) = (
            self.random.below(4) == 0,
            self.random.moment(Duration::from_secs(15)),
        );
        let mut running = self.start(line);
        if is_interrupted && !poll_until(delay, || running.is_over()) {
            running.signal("-TERM");
            if running.end().code == Some(0) {
                return;
            }
            println!("  interrupted after {delay:?}");
            running = self.start(line);
        }
        running.end().ok();
    }

    fn start(&self, line: &str) -> Running {
        println!("  {line:.120}");
        let args: Vec<&str> = line.split(' ').chain(["--yes"]).collect();
        let mut command = killed_after(
            "900",
            &self.zk.namespace.zk_command(testbed::kubeconfig(), &args),
        );
        command.current_dir(self.directory.path());
        Running::start(command)
    }

    pub(super) fn verifier(&self) -> Verifier<'_> {
        Verifier::new(&self.zk, &self.model, &self.company_ca)
    }

    /// Gives the clients what the Secrets now have, in addition to what they hold.
    pub(super) fn read_secrets(&mut self) {
        let password = fixture::secret(&self.zk, "zk-identity", "password");
        self.model.hand_out(SUPERUSER, Proof::Password(password));
        for user in &self.model.users.clone() {
            let [pem, trust] = ["tls-combined.pem", "ca.crt"]
                .map(|key| fixture::secret(&self.zk, &format!("zk-tls-{user}"), key));
            self.model.hand_out(user, Proof::Certificate { pem, trust });
            self.model
                .hand_out(user, Proof::Password(fixture::password(&self.zk, user)));
        }
    }

    /// Checks the invariants. Valid credentials may fail only if `status` reports a problem.
    pub(super) fn verify(&mut self, is_healthy: bool) {
        self.read_secrets();
        self.serial += 1;
        let verifier = self.verifier();
        verifier.assert_trees();
        self.logins += verifier.assert_credentials(is_healthy, self.serial);
    }
}
