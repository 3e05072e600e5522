//! From any lost Secret to health, by typing the first command of `status` again and again.

use std::collections::BTreeSet;
use std::sync::Arc;

use age::secrecy::ExposeSecret as _;
use kubectl_zk::testing::Capture;
use kubectl_zk::testing::Exit;
use regex::Regex;
use rustls::RootCertStore;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier as _;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::UnixTime;
use rustls::pki_types::pem::PemObject as _;
use tempfile::TempDir;

use crate::apply::applied;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::sample::sample;
use crate::security::created;
use crate::security::secrets;
use crate::security::value;

pub(super) const SECURE: &str = "--tls=only --require-auth sasl";
const MOUNTED: [&str; 3] = ["zk-identity", "zk-quorum-tls", "zk-client-tls"];

/// An ensemble with the user `app`, and an encrypted backup of it.
pub(super) struct Site {
    pub(super) world: World,
    pub(super) folder: TempDir,
}

impl Site {
    pub(super) async fn new(flags: &str) -> Self {
        let world = created(flags).await;
        world.zk("user create zk app --path /own").await.succeeded();
        if flags.contains("--tls") {
            world.zk("tls client zk app --secret").await.succeeded();
        }
        Self::on(world).await
    }

    pub(super) async fn on(world: World) -> Self {
        let (key, folder) = (age::pq::Identity::generate(), tempfile::tempdir().unwrap());
        std::fs::write(folder.path().join("key"), key.to_string().expose_secret()).unwrap();
        let (path, public) = (folder.path().display(), key.to_public());
        let line = format!("backup zk -o {path}/zk.age --encrypt-to {public}");
        world.zk(&line).await.succeeded();
        Self { world, folder }
    }

    pub(super) fn backup_flags(&self) -> String {
        let path = self.folder.path().display();
        format!("--from {path}/zk.age --decrypt-with {path}/key")
    }

    /// Deletes the Secrets whose name contains this text.
    pub(super) fn delete(&self, part: &str) {
        let world = &self.world;
        for name in secrets(world).keys().filter(|it| it.contains(part)) {
            world.api.store(|it| it.remove("secrets", name));
            if name.starts_with("zk-user-") {
                world.servers.tls(|it| drop(it.secrets.remove(name)));
            }
        }
    }

    /// The new pod waits if it lacks a Secret that it must mount.
    pub(super) fn delete_pod(&self, id: u8) {
        let (set, can_start) = (format!("zk-server-{id}"), self.can_mount());
        self.world.api.store(|store| {
            if !can_start {
                let waits = PodOutcome::Waits("ContainerCreating", "");
                store.controllers.set_outcome(&set, waits);
            }
            store.remove_pod(&("pods".into(), "default".into(), format!("{set}-0")));
            store.controllers.set_outcome(&set, PodOutcome::Runs);
        });
    }

    fn can_mount(&self) -> bool {
        let exists = |it: &&str| self.world.api.object("secrets", it).is_some();
        MOUNTED.iter().all(exists)
    }

    /// Starts the waiting pods that can start. The superuser has its old password until server 1,
    /// which restarts last, has a new pod.
    async fn run_kubelets(&self) {
        let World { api, servers, .. } = &self.world;
        let pod = |id: u8| api.object("pods", &format!("zk-server-{id}-0")).unwrap();
        let first = pod(1)["metadata"]["uid"].clone();
        loop {
            for id in 1..=3 {
                if pod(id)["status"]["phase"] == "Pending" && self.can_mount() {
                    self.delete_pod(id);
                }
            }
            if pod(1)["metadata"]["uid"] != first {
                servers.tree(|it| it.password = None);
            }
            api.await_requests(api.count() + 1).await;
        }
    }

    /// Types one printed command, and agrees to its questions.
    async fn paste(&self, command: &str) -> Option<Outcome> {
        let backup = self.backup_flags();
        let command = command.replace(
            "FILE --decrypt-with KEY",
            backup.trim_start_matches("--from "),
        );
        let words: Vec<&str> = command.split_whitespace().collect();
        match words[1..] {
            ["zk", ..] => {}
            ["get", "secret", ..] => return None,
            ["delete", "secret", name, ..] => {
                self.delete(name);
                return None;
            }
            _ => panic!("unexpected advice: {command}"),
        }
        let person = |capture: &Capture| {
            capture.pretend_terminal(1000);
            capture.answer("y");
        };
        let words = [&words[2..], &["--color", "never"]].concat();
        Some(Box::pin(self.world.run_words(&words, person)).await)
    }

    /// Follows `status` to health, and returns all that was typed and printed.
    pub(super) async fn recover(&self, has_backup: bool) -> Result<String, String> {
        tokio::select! {
            biased;
            () = self.run_kubelets() => unreachable!(),
            result = Box::pin(self.follow_status(has_backup)) => result,
        }
    }

    async fn follow_status(&self, mut has_backup: bool) -> Result<String, String> {
        let (mut log, mut visited) = (Vec::new(), BTreeSet::new());
        let failure = 'rounds: loop {
            let status = self.world.zk("status zk").await.stdout;
            log.push(status.clone());
            if status.starts_with("healthy") {
                return Ok(log.join("\n"));
            }
            if !visited.insert((status.clone(), has_backup)) || 6 < visited.len() {
                break "a repeated state, or more than six rounds";
            }
            let Some(line) = status.lines().map(str::trim).find(|it| {
                it.starts_with("kubectl ") && (has_backup || !it.contains("--from FILE"))
            }) else {
                break "no command";
            };
            if ["--yes", "--force", "--confirm"]
                .iter()
                .any(|it| line.contains(it))
            {
                break "the command does not ask";
            }
            for command in line.split(" && ") {
                let Some(ran) = self.paste(command).await else {
                    continue;
                };
                log.push(format!("$ {command}\n{}", ran.stderr));
                // Only trying a backup shows that it is too old.
                if ran.exit != Exit::Success && ran.stderr.contains("replaced after the backup") {
                    has_backup = false;
                } else if ran.exit != Exit::Success {
                    break 'rounds "a printed command failed";
                }
            }
        };
        Err(format!("{failure}\n{}", log.join("\n")))
    }

    /// Whether a client with this `ca.crt` and the servers trust each other.
    pub(super) fn admits(&self, ca: &str) -> bool {
        let parse = |it: &str| {
            CertificateDer::pem_slice_iter(it.as_bytes())
                .flatten()
                .collect::<Vec<_>>()
        };
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(parse(ca));
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let verifier = WebPkiServerVerifier::builder_with_provider(roots.into(), provider);
        let chain = parse(&value(&self.world, "zk-client-tls", "tls.crt"));
        let (verifier, name) = (verifier.build().unwrap(), "zk-client".try_into().unwrap());
        let result =
            verifier.verify_server_cert(&chain[0], &chain[1..], &name, &[], UnixTime::now());
        result.is_ok() && value(&self.world, "zk-client-tls", "ca.crt").contains(ca)
    }
}

/// A command, and the request at which it fails.
type Unfinished = Option<(&'static str, &'static str)>;

const ROTATIONS: [Unfinished; 5] = [
    None,
    Some(("tls rotate zk", "patch secrets/zk-client-tls")),
    Some(("tls rotate zk --ca", "patch secrets/zk-quorum-tls")),
    Some(("tls rotate zk --ca", "patch secrets/zk-tls-app")),
    Some((
        "user passwd zk app --yes",
        "create pods/zk-server-1-0/eviction",
    )),
];

#[derive(Clone, Copy, Debug)]
struct Incident {
    rotation: Unfinished,
    deleted: &'static str,
    loses_pod: bool,
    has_file: bool,
    has_backup: bool,
}

impl Incident {
    async fn run(self) -> Result<(), String> {
        let site = if self.has_file {
            let spec = "tls: only, sasl: true, requireAuth: sasl, \
                        users: [{name: app, paths: [/own]}], clientCertificates: [{name: app}]";
            Site::on(applied(spec).await).await
        } else {
            Site::new(SECURE).await
        };
        let (world, ca) = (&site.world, value(&site.world, "zk-client-tls", "ca.crt"));
        if let Some((line, request)) = self.rotation {
            world
                .api
                .fault(Trigger::Always(request), ApiFault::Forbidden);
            world.zk(line).await;
            assert!(world.api.log().contains(request), "{line}");
            world.api.reset();
        }
        let password = value(world, "zk-user-app", "password");
        let superuser = value(world, "zk-identity", "password");
        world.servers.tree(|it| it.password = Some(superuser));
        site.delete(self.deleted);
        if self.loses_pod {
            site.delete_pod(2);
        }
        let log = site.recover(self.has_backup).await?;
        let may_lock_out = |subject: &str| {
            (self.rotation.is_some() || !self.has_backup)
                && log
                    .lines()
                    .any(|it| it.contains("(y/N)") && it.contains(subject))
        };
        if !site.admits(&ca) && !may_lock_out("client CA")
            || value(world, "zk-user-app", "password") != password && !may_lock_out("app")
        {
            return Err(format!("a client is locked out\n{log}"));
        }
        Ok(())
    }
}

async fn assert_cured(incidents: impl IntoIterator<Item = Incident>) {
    let mut failures = Vec::new();
    for incident in incidents {
        let result = Box::pin(incident.run()).await;
        failures.extend(result.err().map(|why| format!("{incident:?}: {why}")));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[tokio::test(start_paused = true)]
async fn the_loss_of_all_secrets_is_cured() {
    assert_cured([true, false].map(|has_backup| Incident {
        rotation: None,
        deleted: "zk",
        loses_pod: false,
        has_file: false,
        has_backup,
    }))
    .await;
}

/// `INCIDENT` selects cases by a regular expression.
#[tokio::test(start_paused = true)]
async fn every_loss_is_cured_during_every_rotation() {
    let losses = "zk identity quorum-ca quorum-tls client-ca client-tls user-app user-kubectl-zk \
                  tls-app user";
    let mut all = Vec::new();
    for rotation in ROTATIONS {
        for deleted in losses.split(' ') {
            all.extend((0..8).map(|bits| Incident {
                rotation,
                deleted,
                loses_pod: bits & 1 != 0,
                has_file: bits & 2 != 0,
                has_backup: bits & 4 != 0,
            }));
        }
    }
    if let Ok(filter) = std::env::var("INCIDENT") {
        let pattern = Regex::new(&filter).unwrap();
        all.retain(|it| pattern.is_match(&format!("{it:?}")));
    }
    assert_cured(sample(3, all)).await;
}
