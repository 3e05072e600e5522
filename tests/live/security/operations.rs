//! Every verb works on an ensemble with TLS and a required login, and none reveals a key or password.

use std::fs;
use std::path::Path;

use serde_json::json;

use crate::backup::assert_exact;
use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::SMALL;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::certificate_faults;
use crate::security::client::Client;
use crate::security::client::LOGIN_REQUIRED;
use crate::security::fixture;
use crate::security::fixture::plugin;
use crate::security::leak_search::LeakSearch;

#[live_test(tier = full, area = tls, minutes = 9)]
fn with_tls_only_and_sasl() {
    every_verb("only", "sasl", "3.9.5");
}

#[live_test(tier = soak, area = tls, minutes = 6)]
fn with_tls_only_and_x509() {
    every_verb("only", "x509", "3.8.6");
}

#[live_test(tier = soak, area = tls, minutes = 9)]
fn with_tls_both_and_sasl() {
    every_verb("both", "sasl", "3.8.6");
}

#[live_test(tier = full, area = tls, minutes = 8)]
fn with_tls_both_and_x509() {
    every_verb("both", "x509", "3.9.5");
}

fn every_verb(mode: &str, scheme: &str, first_version: &str) {
    let namespace = Namespace::new("secure");
    let directory = tempfile::tempdir().unwrap();
    let test = Scenario {
        zk: &namespace.ensemble("zk"),
        mode,
        scheme,
        files: directory.path(),
        leaks: LeakSearch::new(&namespace),
    };
    test.run(&format!("create zk {} --replicas=1 --tls={mode} --require-auth={scheme} --image=zookeeper:{first_version}", SMALL.join(" ")));
    test.issue_credentials();
    test.inspect();
    test.read_and_change_znodes();
    test.restart_and_update();
    test.scale_up_and_replace();
    test.repair_addresses();
    certificate_faults::follower_restarts_with_a_wrong_certificate(test.zk);
    test.scale_down();
    test.back_up_and_restore();
    test.back_up_on_schedule();
    test.repair_quorum();
    test.clone_ensemble();
    test.delete_and_create_again();
    test.leaks.assert_no_leak();
}

struct Scenario<'a> {
    zk: &'a Ensemble<'a>,
    mode: &'a str,
    scheme: &'a str,
    /// The directory for the client's certificate, backups and the report.
    files: &'a Path,
    leaks: LeakSearch<'a>,
}

impl Scenario<'_> {
    /// Runs a command at log level 9. It must succeed.
    #[track_caller]
    fn run(&self, line: &str) -> Run {
        let run = plugin(self.zk, &format!("{line} --v=9")).exits_with(0);
        self.leaks.add_run(line, &run);
        run
    }

    /// Like `run`, with only the Role that `rbac` prints for these verbs.
    #[track_caller]
    fn run_with_role(&self, verbs: &[&str], lines: &[&str]) {
        let user = self.zk.namespace.user_for(verbs[0], verbs);
        for line in lines {
            let args: Vec<&str> = line.split(' ').chain(["--yes", "-v9"]).collect();
            self.leaks.add_run(line, &user.zk(&args).exits_with(0));
        }
    }

    fn file(&self, name: &str) -> String {
        self.files.join(name).display().to_string()
    }

    /// A client of the user `app` that logs in with the required scheme.
    fn client_of<'a>(&self, zk: &'a Ensemble<'a>, files: &Path) -> Client<'a> {
        if self.scheme == "sasl" {
            Client::new(zk)
                .tls(files)
                .sasl("app", &fixture::password(zk, "app"))
        } else {
            Client::new(zk).x509(files)
        }
    }

    fn client(&self) -> Client<'_> {
        self.client_of(self.zk, self.files)
    }

    /// Asserts that the ensemble has its data, and is as closed as it was created.
    #[track_caller]
    fn assert_intact(&self) {
        self.assert_serves(self.zk, self.files);
    }

    #[track_caller]
    fn assert_serves(&self, zk: &Ensemble<'_>, files: &Path) {
        zk.await_healthy();
        self.leaks.add_cluster(zk, &[1]);
        assert_eq!(
            self.client_of(zk, files).get("/app/data"),
            "value",
            "DATA LOSS"
        );
        assert_eq!(Client::new(zk).tls(files).get("/"), LOGIN_REQUIRED);
        let address = zk.namespace.field("pod", &zk.pod(1), ".status.podIP");
        let mut plaintext = testbed::inside("bash");
        plaintext.args(["-c", &format!(": </dev/tcp/{address}/2181")]);
        run(plaintext, None).exits_with(i32::from(self.mode == "only"));
    }

    fn issue_credentials(&self) {
        self.run_with_role(
            &["user"],
            &["user create zk app --path /app", "user list zk -o yaml"],
        );
        let to_files = format!("tls client zk app -o {}", self.file(""));
        self.run_with_role(
            &["tls"],
            &[&to_files, "tls client zk app --secret", "tls rotate zk"],
        );
        self.leaks.add_secret(
            "the client's key",
            &fs::read_to_string(self.file("tls.key")).unwrap(),
        );
        self.client().create("/app/data", "value");
        self.assert_intact();

        // The search finds the secret of each Secret where it is known to be.
        let secrets = self
            .zk
            .namespace
            .kubectl(&["get", "secrets", "-o=json"])
            .ok();
        assert_eq!(
            self.leaks.find_in(&secrets).len(),
            secrets.matches(r#""kind": "Secret""#).count()
        );
    }

    fn inspect(&self) {
        self.zk.await_no_findings();
        self.run_with_role(&["tls.status"], &["tls status zk -o yaml"]);
        self.run_with_role(&["status"], &["status zk"]);
        for line in [
            "status zk -o yaml",
            "check zk",
            "diff zk",
            "logs zk",
            "create zk -o yaml",
            "exec zk conf envi mntr",
            "connection-string zk --verify",
            "connection-string zk --for java --login app",
        ] {
            self.run(line);
        }
        let session = self.client().hold();
        let listed = self.run("exec zk cons").stdout;
        assert!(
            listed.contains(&session.id),
            "no {} in {listed}",
            session.id
        );
        let report = self.file("report.tgz");
        self.run(&format!("report zk -o {report}"));
        self.leaks.add_archive(&report, "zk-quorum-tls");
    }

    fn read_and_change_znodes(&self) {
        assert_eq!(self.run("znode ls zk /").stdout, "app\nzookeeper\n");
        let line = "znode get zk /app/data -v9";
        self.leaks.add_run(
            line,
            &plugin(self.zk, line)
                .exits_with(1)
                .stderr_contains("NoAuth"),
        );
        assert_eq!(
            self.run("znode get zk /app/data --login app").stdout,
            "value"
        );
        self.run_with_role(
            &["znode"],
            &[
                "znode create zk /app/new text --login app --acl auth::cdrwa",
                "znode acl audit zk --superuser",
                "znode du zk --source snapshot --superuser",
            ],
        );
        assert_eq!(self.client().get("/app/new"), "text");
        self.run("znode rm zk /app/new --superuser");
    }

    fn restart_and_update(&self) {
        let container = fixture::container(self.zk, 1);
        self.run("restart zk");
        assert_ne!(fixture::container(self.zk, 1), container);
        self.run("update zk --image zookeeper:3.9.7");
        self.zk.assert_version("3.9.7");
        self.assert_intact();
    }

    fn scale_up_and_replace(&self) {
        let zk = self.zk;
        self.run_with_role(&["scale", "tls"], &["scale zk --replicas 3"]);
        zk.assert_members(3, 0);
        fixture::await_verified(zk, self.files, &zk.address(3), "zk-peer-3");
        let disk = || {
            zk.namespace
                .field("pvc", "data-zk-server-1-0", ".metadata.uid")
        };
        let before = disk();
        self.run("replace zk --id 1");
        assert_ne!(disk(), before);
        zk.assert_members(3, 0);
    }

    fn repair_addresses(&self) {
        let (zk, id) = (self.zk, self.zk.follower());
        zk.move_service(id);
        let address = zk.address(id);
        self.run("repair zk --addresses");
        let members = self.run("exec zk conf --id 1").stdout;
        assert!(
            members.contains(&format!("server.{id}={address}:")),
            "{members}"
        );
        // The repair also adds the new address to the certificate.
        fixture::await_verified(zk, self.files, &address, &format!("zk-peer-{id}"));
        zk.await_no_findings();
    }

    fn scale_down(&self) {
        self.leaks.add_cluster(self.zk, &[2, 3]);
        self.run("scale zk --replicas 1 --delete-data");
        self.zk.assert_members(1, 0);
        self.assert_intact();
    }

    fn back_up_and_restore(&self) {
        let (backup, client) = (self.file("backup.tgz"), self.client());
        self.run_with_role(
            &["backup", "tls.status"],
            &[&format!("backup zk -o {backup}")],
        );
        assert_exact(Path::new(&backup), &["/app/data".to_owned()].into());
        self.leaks.add_archive(&backup, "/app/data");

        self.run(&format!(
            "restore zk --from {backup} --path /app --to /copy"
        ));
        assert_eq!(client.get("/copy/data"), "value", "DATA LOSS");
        self.run(&format!(
            "restore zk --from {backup} --confirm zk --save-to {}",
            self.file("")
        ));
        self.assert_intact();
        assert_eq!(client.get("/copy/data"), "NoNode");
    }

    fn back_up_on_schedule(&self) {
        let namespace = self.zk.namespace;
        namespace.apply(&json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"},
            "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}));
        let scheduled = self.run(&format!(
            "backup zk --schedule @yearly --to pvc/backups --image {}",
            testbed::load_plugin()
        ));
        let job = run_hint(&format!("{} -o name", scheduled.hinted()[0])).stdout;
        let waited = namespace.kubectl(&[
            "wait",
            "--for=condition=Complete",
            "--timeout=180s",
            job.trim(),
        ]);
        let log = namespace.kubectl(&["logs", job.trim()]).ok();
        self.leaks
            .add_text("the job's log", "wrote /backups/zk-backup-", log);
        waited.ok();
        self.leaks.add_cluster(self.zk, &[1]);
        self.run("backup zk --schedule none");
    }

    /// A transaction log that a crash cut short keeps the only server from starting.
    fn repair_quorum(&self) {
        let zk = self.zk;
        zk.in_pod(
            1,
            &[
                "sh",
                "-c",
                "printf ZKLG >/data/version-2/log.7fffffff00000001",
            ],
        )
        .ok();
        zk.delete_pods();
        await_until("status names the repair", || {
            zk.status()["findings"].to_string().contains("--quorum")
        });
        let line = format!(
            "repair zk --quorum --confirm zk --save-to {} -v9",
            self.file("")
        );
        // A crash-looping server cannot be probed for a moment after each start.
        let repaired = await_some("the server can be asked", || {
            Some(plugin(zk, &line)).filter(|it| !it.stderr.contains("could not be asked"))
        });
        self.leaks.add_run(&line, &repaired.exits_with(0));
        self.assert_intact();
    }

    /// The copy has the same settings and ACLs, and CAs of its own.
    fn clone_ensemble(&self) {
        self.run("clone zk copy");
        let copy = &self.zk.namespace.ensemble("copy");
        self.assert_serves(copy, fixture::client_files(copy).path());
        let [own, original] =
            ["copy-quorum-ca", "zk-quorum-ca"].map(|name| fixture::secret(copy, name, "tls.crt"));
        assert_ne!(own, original);
        self.run("delete copy --delete-data");
    }

    fn delete_and_create_again(&self) {
        let (zk, earlier_client) = (self.zk, self.client());
        self.run("delete zk");
        self.run("create zk");
        self.assert_intact();
        assert_eq!(earlier_client.get("/app/data"), "value");
        fixture::await_verified(zk, self.files, &fixture::client_address(zk), "zk-client");
        self.run_with_role(&["delete"], &["delete zk --delete-data"]);
        assert_eq!(
            zk.namespace.kubectl(&["get", "secrets", "-o=name"]).ok(),
            ""
        );
    }
}
