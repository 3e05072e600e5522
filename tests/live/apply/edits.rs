//! Changes an ensemble by edits of one file, under writers and with the Role of `rbac apply`.

use serde_json::Value;
use tempfile::NamedTempFile;

use crate::harness::namespace::Namespace;
use crate::harness::random::Rng;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::user::User;

const USERS: &str = "users: [{name: app, paths: [/app]}, {name: solr, paths: [/solr]}]";

struct ManagedFile<'a> {
    namespace: &'a Namespace,
    user: User<'a>,
    file: NamedTempFile,
}

impl<'a> ManagedFile<'a> {
    fn new(namespace: &'a Namespace) -> Self {
        let user = namespace.user_for("git", &["apply"]);
        Self {
            namespace,
            user,
            file: NamedTempFile::new().unwrap(),
        }
    }

    fn edit(&self, spec: &str) {
        let small = "cpu: 0, memory: 384Mi, storage: 1Gi, shutdownDelay: 1s, jvmFlags: '-XX:TieredStopAtLevel=1'";
        let text = format!(
            "apiVersion: kubectl-zk/v1\nkind: Ensemble\nmetadata: {{name: zk}}\nspec: {{{small}, {spec}}}\n"
        );
        std::fs::write(&self.file, text).unwrap();
    }

    /// Runs a command on the file, and kills it after so many seconds.
    fn run_for(&self, seconds: u64, line: &str) -> Run {
        let mut words: Vec<&str> = line.split(' ').collect();
        words.extend(["-f", self.file.path().to_str().unwrap()]);
        let command = self.namespace.zk_command(self.user.kubeconfig(), &words);
        let ran = run(killed_after(&seconds.to_string(), &command), None);
        println!(
            "$ {line} (exit {:?})\n{}{}",
            ran.code, ran.stderr, ran.stdout
        );
        ran
    }

    fn run(&self, line: &str) -> Run {
        self.run_for(900, line)
    }

    /// Kills ever longer runs, lets the last one finish, and returns the number of kills.
    fn apply_despite_kills(&self, random: &mut Rng) -> u64 {
        let mut kills = 0;
        loop {
            let seconds = if kills < 12 {
                random.between(1, 3 + 4 * kills)
            } else {
                900
            };
            let ran = self.run_for(seconds, "apply --yes");
            if kills == 12 || !matches!(ran.code, None | Some(137)) {
                ran.ok();
                self.assert_applied();
                return kills;
            }
            self.expire_lease();
            kills += 1;
        }
    }

    /// Ages a killed run's lease. Otherwise, most kills would hit a run that only waits for it.
    fn expire_lease(&self) {
        let path = "jsonpath={.metadata.annotations.kubectl-zk/change}";
        let stored = self
            .namespace
            .kubectl(&["get", "configmap", "zk", "-o", path]);
        if let Ok(mut change) = serde_json::from_str::<Value>(&stored.stdout) {
            change["seen"] = (change["seen"].as_i64().unwrap() - 60).into();
            let aged = format!("kubectl-zk/change={change}");
            self.namespace
                .kubectl(&["annotate", "configmap", "zk", "--overwrite", &aged])
                .ok();
        }
    }

    fn assert_applied(&self) {
        let kinds = "configmaps,secrets,services,networkpolicies";
        let versions = || {
            self.namespace
                .kubectl(&[
                    "get",
                    kinds,
                    "-o",
                    "jsonpath={.items[*].metadata.resourceVersion}",
                ])
                .ok()
        };
        let before = versions();
        assert_eq!(self.run("apply").ok(), "ensemble/zk unchanged\n");
        self.run("diff").ok();
        assert_eq!(versions(), before);
    }

    fn assert_users_are_apart(&self) {
        let list = |path, user| {
            self.namespace
                .zk(&["znode", "ls", "zk", path, "--login", user])
        };
        list("/app", "app").ok();
        list("/solr", "solr").ok();
        list("/app", "solr").exits_with(1);
    }
}

#[live_test(tier = gate, area = apply, minutes = 2)]
fn a_secure_ensemble_is_created_changed_and_exported() {
    let namespace = Namespace::new("apply");
    let file = ManagedFile::new(&namespace);
    let secure = "replicas: 1, tls: both, sasl: true, monitoring: true";
    file.edit(&format!(
        "{secure}, {USERS}, clientCertificates: [{{name: web}}]"
    ));
    file.run("apply --bootstrap=false").exits_with(1);
    file.run("diff").exits_with(1);
    file.run("apply").ok();
    file.assert_applied();
    file.assert_users_are_apart();
    assert_eq!(namespace.field("secret", "zk-tls-web", ".kind"), "Secret");

    file.edit(&format!("{secure}, users: [{{name: app, paths: [/app]}}]"));
    file.run("apply --yes")
        .exits_with(1)
        .stderr_contains("--delete-users");
    namespace
        .kubectl(&["delete", "service/zk-client", "pdb/zk"])
        .ok();
    file.run("apply --yes --delete-users").ok();
    file.assert_applied();
    let users = namespace.zk(&["user", "list", "zk", "-o", "jsonpath={.items[*].name}"]);
    assert_eq!(users.ok().trim(), "app");

    std::fs::write(&file.file, namespace.zk(&["export", "zk"]).ok()).unwrap();
    assert_eq!(file.run("apply").ok(), "ensemble/zk unchanged\n");
}

#[live_test(tier = full, area = apply, minutes = 9)]
fn from_one_plain_server_to_five_secure_ones_and_back_to_three_killed_at_random() {
    let namespace = Namespace::new("apply-kills");
    let (file, mut random) = (ManagedFile::new(&namespace), Rng::new());
    file.edit("replicas: 1");
    let mut kills = file.apply_despite_kills(&mut random);
    let zk = namespace.ensemble("zk");
    let writers = zk.start_writers([1]);
    for replicas in [5, 3] {
        file.edit(&format!(
            "replicas: {replicas}, tls: both, sasl: true, {USERS}"
        ));
        kills += file.apply_despite_kills(&mut random);
        writers.lap(&format!("to {replicas} servers"));
        zk.await_healthy();
        assert_eq!(zk.ids().len(), replicas);
        file.assert_users_are_apart();
        let ports = namespace.field("service", "zk-client", ".spec.ports[*].port");
        assert!(ports.contains("2182"), "{ports}");
    }
    assert_ne!(kills, 0);
    writers.stop(&format!("after {kills} kills"));
}
