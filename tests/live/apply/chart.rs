//! The Helm chart: as a dependency, as rendered YAML, its daily run, and the recipe in `docs/git.md`.

use std::fs;
use std::path::Path;
use std::time::Instant;

use serde_json::Value;
use serde_json::json;
use tempfile::TempDir;

use crate::harness::admission::Policies;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::previous_plugin;
use crate::harness::s3::KEYS;
use crate::harness::s3::S3;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::fixture::password;
use crate::security::fixture::secret;
use crate::transcripts::code_blocks;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// A user's directory, in which commands run with the functions of `chart.sh`.
struct Checkout {
    namespace: Namespace,
    directory: TempDir,
    helm: String,
}

impl Checkout {
    fn new(test: &str, helm: &str) -> Self {
        testbed::load_plugin();
        let checkout = Self {
            namespace: Namespace::new(test),
            directory: tempfile::tempdir().unwrap(),
            helm: testbed::helm_of(helm),
        };
        checkout.run("check_out").ok();
        checkout
    }

    fn run(&self, commands: &str) -> Run {
        eprintln!("{}: {commands}", self.namespace.name);
        let script = format!("source \"$ROOT/tests/live/apply/chart.sh\"\n{commands}");
        let mut shell = killed_after("900", &testbed::shell(&script));
        shell
            .current_dir(&self.directory)
            .env("HOME", self.directory.path())
            .env("ROOT", ROOT)
            .env("HELM", &self.helm)
            .env("NAMESPACE", &self.namespace.name);
        run(shell, None)
    }

    fn write(&self, file: &str, content: impl AsRef<[u8]>) {
        fs::write(self.directory.path().join(file), content).unwrap();
    }
}

#[live_test(tier = full, area = apply, minutes = 5)]
fn dependency_with_helm_3() {
    dependency("3");
}

#[live_test(tier = full, area = apply, minutes = 5)]
fn dependency_with_helm_4() {
    dependency("4");
}

fn dependency(helm: &str) {
    let user = Checkout::new(&format!("chart-helm{helm}"), helm);
    let zk = user.namespace.ensemble("shop-zk");
    user.run("release install spec.replicas=3").ok();
    let (identity, written) = (zk.identity(), zk.write(50));

    user.run("release upgrade spec.replicas=5").ok();
    assert_eq!((zk.intent(), zk.ids().len()), ((5, 0), 5));

    let pods = zk.uids();
    let weaken = "release upgrade spec.replicas=5 spec.networkPolicy=false";
    user.run(weaken).exits_with(1);
    let messages = user.run("termination_messages").ok();
    assert!(messages.contains("weakenSecurity: true"), "{messages}");
    assert_eq!(zk.uids(), pods);

    user.run("helm rollback shop 1 --wait --timeout 10m && await_release")
        .ok();
    assert_eq!((zk.intent(), zk.ids().len()), ((3, 0), 3));

    let pods = zk.uids();
    user.run("helm uninstall shop --wait").ok();
    user.run("release install spec.replicas=3 bootstrap=false")
        .ok();
    assert_eq!((zk.identity(), zk.uids()), (identity, pods));
    let _check = DataCheck;
    zk.verify(&written);
}

#[live_test(tier = soak, area = releases, minutes = 15)]
fn an_installation_of_the_previous_version_is_upgraded() {
    let previous = Path::new(previous_plugin::path());
    testbed::load_plugin_as("localhost/kubectl-zk:previous", previous);
    let user = Checkout::new("chart-previous", "4");
    let zk = user.namespace.ensemble("shop-zk");
    let values = "spec.replicas=3 spec.memory=384Mi spec.users[0].name=app";
    let commit = previous_plugin::COMMIT;
    user.run(&format!(
        "use_chart_of {commit}; release install {values} image.tag=previous"
    ))
    .ok();
    let (identity, pods, login) = (zk.identity(), zk.uids(), password(&zk, "app"));
    let writers = zk.start_writers(1..=3);

    let update = "command kubectl zk update shop-zk --probe-timeout 10s -n $NAMESPACE";
    user.run(update)
        .exits_with(1)
        .stderr_contains("helm upgrade shop");
    user.run(&format!("use_current_chart; release upgrade {values}"))
        .ok();
    assert_eq!(zk.uids(), pods);
    writers.lap("the new chart and plugin");

    user.run(update).ok();
    assert!(zk.uids().iter().all(|(id, uid)| pods[id] != *uid));
    writers.lap("the protections");

    // The daily run keeps them, and the earlier chart fails without touching them.
    let (pods, intent) = (zk.uids(), || {
        user.namespace.get("configmap", "shop-zk")["data"].take()
    });
    let upgraded = intent();
    user.run("kubectl create job night --from=cronjob/shop-zk-apply && await_job job/night")
        .ok();
    user.run("helm rollback shop 1 && await_failure").ok();
    user.run(&format!("release upgrade {values}")).ok();
    assert_eq!((zk.uids(), intent()), (pods, upgraded));
    zk.await_healthy();
    assert_eq!((zk.identity(), password(&zk, "app")), (identity, login));
    writers.stop("an upgrade from the previous version");
}

#[live_test(tier = full, area = apply, minutes = 3)]
fn rendered_yaml_is_applied_and_pruned_repeatedly() {
    let user = Checkout::new("chart-rendered", "4");
    let zk = user.namespace.ensemble("shop-zk");
    let first = user.run("sync_rendered").ok();
    let (pods, written) = (zk.uids(), zk.write(50));
    assert_eq!(user.run("sync_rendered").ok(), first);

    let team = || {
        user.namespace.get("service", "shop-zk-client")["metadata"]["annotations"]["team"].take()
    };
    let changed = user
        .run("sync_rendered spec.serviceAnnotations.team=a")
        .ok();
    assert!(
        changed != first && changed.lines().count() == 1,
        "{changed}"
    );
    assert_eq!(team(), "a");
    assert_eq!(user.run("sync_rendered").ok(), first);
    assert!(team().is_null());

    assert_eq!(user.run("prunable_by_label").ok(), "");
    assert_eq!(zk.uids(), pods);
    let _check = DataCheck;
    zk.verify(&written);
}

#[live_test(tier = full, area = apply, minutes = 3)]
fn the_cron_job_renews_a_certificate_under_a_connected_client() {
    let user = Checkout::new("chart-renewal", "4");
    let zk = user.namespace.ensemble("shop-zk");
    user.run("release install spec.tls=both").ok();
    let pods = zk.uids();
    user.run("serve_due_certificate").ok();
    user.run("run_cron_job_under_client").ok();
    user.run("served_certificate_lasts 300").ok();
    assert_eq!((zk.uids(), zk.restarts(1).as_str()), (pods, "0"));
}

/// Returns the recipe's code blocks in this language.
fn recipe(language: &str) -> Vec<String> {
    let blocks = code_blocks("docs/git.md", language).into_iter();
    blocks.map(|it| it.replace(" -n demo", "")).collect()
}

#[live_test(tier = full, area = apply, minutes = 5)]
fn the_recipe_recovers_a_lost_namespace() {
    let (user, s3) = (Checkout::new("chart-recipe", "3"), S3::new());
    let zk = user.namespace.ensemble("shop-zk");
    let [install, back_up, logs, recover]: [String; 4] = recipe("sh").try_into().unwrap();
    user.write("values.yaml", &recipe("yaml")[0]);
    user.write(
        "s3.env",
        KEYS.map(|(key, it)| format!("{key}={it}\n")).concat(),
    );
    user.run(&format!("adapt_recipe {}", s3.plain)).ok();
    user.run(&install).ok();
    let credentials = || {
        (
            password(&zk, "app"),
            secret(&zk, "shop-zk-client-ca", "tls.crt"),
        )
    };
    let (before, written) = (credentials(), zk.write(50));
    user.run(&back_up).ok();

    user.run("lose_namespace").ok();
    let (create_secret, recover) = recover.trim().split_once('\n').unwrap();
    user.run(create_secret).ok();
    let upgrade = install.lines().last().unwrap();
    for (value, text) in [("true", "--from s3://"), ("false", "--from FILE")] {
        let refused = user
            .run(&format!("{upgrade} --set bootstrap={value}"))
            .exits_with(1);
        for message in [refused.stdout + &refused.stderr, user.run(&logs).ok()] {
            assert!(message.contains(text), "{message}");
        }
    }
    assert_eq!(user.run("kubectl get statefulsets,pvc -o name").ok(), "");

    let archive = s3.path(&format!("zk/{}", s3.names("zk")[0]));
    user.write("zk.tgz.age", fs::read(archive).unwrap());
    user.run(recover).ok();
    assert_eq!(credentials(), before);
    user.run("kubectl get cronjob shop-zk-backup").ok();
    assert_eq!(user.run("prunable_by_label").ok(), "");
    let _check = DataCheck;
    zk.verify(&written);
}

#[live_test(tier = full, area = apply, minutes = 12)]
fn bad_releases_with_helm_3() {
    bad_releases("3");
}

#[live_test(tier = full, area = apply, minutes = 12)]
fn bad_releases_with_helm_4() {
    bad_releases("4");
}

fn bad_releases(helm: &str) {
    let user = Checkout::new(&format!("chart-atomic{helm}"), helm);
    let (zk, good) = (
        user.namespace.ensemble("shop-zk"),
        "spec.replicas=3 spec.storageClass=expandable",
    );
    user.run(&format!("release install {good}")).ok();
    let writers = zk.start_writers(1..=3);
    for (mistake, why, restarted) in [
        ("spec.image=zookeeper:3.9.77", "cannot be pulled", 0),
        ("spec.memory=640Gi", "cannot be scheduled", 1),
        ("spec.storageClass=absent replaceDisks=true", "absent", 0),
        (
            "spec.storage=2Gi spec.image=zookeeper:3.9.77",
            "cannot be pulled",
            0,
        ),
        // No check foresees this, so the disks grow.
        ("spec.storage=2Gi spec.jvmFlags=-Xnonsense", "-Xnonsense", 1),
    ] {
        let (pods, began) = (zk.uids(), Instant::now());
        user.run(&format!("atomic_upgrade {good} {mistake}"))
            .exits_with(1);
        eprintln!(
            "Helm {helm}, {mistake}: rolled back after {:.0?}",
            began.elapsed()
        );
        user.run("await_release").ok();
        zk.await_healthy();
        let findings = zk.status()["findings"].to_string();
        assert!(findings.contains(why), "{findings}");
        user.run(&format!("atomic_upgrade {good} || fail_with_logs"))
            .ok();
        let replaced = zk.uids().into_iter().filter(|(id, uid)| pods[id] != *uid);
        assert_eq!(replaced.count(), restarted, "{mistake}");
        writers.lap(mistake);
    }
    writers.stop("after five bad releases");
}

#[live_test(tier = full, area = apply, minutes = 9)]
fn bad_releases_with_a_second_lost_pod() {
    let user = Checkout::new("chart-second-pod", "3");
    let zk = user.namespace.ensemble("shop-zk");
    user.run("release install spec.replicas=3").ok();
    let writers = zk.start_writers(1..=3);
    for (mistake, way_back) in [
        // No check can foresee that Java does not find this agent.
        ("spec.jvmFlags=-javaagent:/absent.jar", "await_failure"),
        ("spec.memory=640Gi", "helm rollback shop 1 && await_release"),
        ("spec.nodeSelector.pool=absent", "await_failure"),
    ] {
        let (before, began) = (user.run("revisions").ok(), Instant::now());
        user.run(&format!(
            "lose_second_pod_in_release spec.replicas=3 {mistake}"
        ))
        .ok();
        let during = user.run("revisions").ok();
        let reached = during.lines().filter(|it| !before.contains(it));
        assert_eq!(reached.count(), 1, "{mistake}");
        user.run(way_back).ok();
        zk.await_healthy();
        assert_eq!(user.run("revisions").ok(), before, "{mistake}");
        eprintln!("{mistake}: healthy after {:.0?}", began.elapsed());
        writers.lap(mistake);
    }
    writers.stop("after three bad releases");
}

#[live_test(tier = full, area = apply, minutes = 3)]
fn the_jobs_are_admitted_where_the_servers_are() {
    let user = Checkout::new("chart-strict", "3");
    let _policies = Policies::strict(&user.namespace);
    user.run("rm -r parent/templates; release install commonLabels.team=db commonLabels.name=a spec.cpuLimit=2")
        .ok();
    user.run("kubectl create job night --from=cronjob/shop-zk-apply && await_job job/night")
        .ok();
    assert_eq!(
        user.run("kubectl get pods,sts,svc,jobs,cronjobs,roles -l '!team' -o name")
            .ok(),
        ""
    );
}

#[live_test(tier = full, area = apply, minutes = 1)]
fn global_values_change_the_ensemble_only_if_the_release_opts_in() {
    for helm in ["3", "4"] {
        let user = Checkout::new("chart-global", helm);
        let spec = json!({"image": "docker.io/library/zookeeper:3.9.7", "cpuLimit": "50m",
            "podTemplate": {"metadata": {"labels": {"team": "db"}}},
            "tolerations": ["a=b:NoSchedule", {"key": "c", "value": true}]});
        let values = json!({
            "global": {"imageRegistry": "mirror.example", "imagePullSecrets": ["a", {"name": "b"}]},
            "image": {"repository": "example.com/zk", "tag": "1"},
            "job": {"timeout": "1m\n          - --force"},
            "spec": spec,
        });
        user.write("values.json", values.to_string());
        let render = |uses_global: bool| {
            let [mut job, map] = ["job", "configmap"].map(|it| {
                let line = format!(
                    "helm template shop $CHART -f values.json --set image.useGlobal={uses_global} \
                     -s templates/{it}.yaml | kubectl create --dry-run=server -o json -f -"
                );
                serde_json::from_str::<Value>(&user.run(&line).ok()).unwrap()
            });
            assert_eq!(job["spec"]["template"]["metadata"]["labels"]["team"], "db");
            let mut file: Value =
                serde_saphyr::from_str(map["data"]["ensemble.yaml"].as_str().unwrap()).unwrap();
            (job["spec"]["template"]["spec"].take(), file["spec"].take())
        };
        let (pod, file) = render(false);
        let container = &pod["containers"][0];
        assert_eq!(file, spec);
        assert_eq!(container["image"], "example.com/zk:1");
        assert_eq!(container["resources"]["limits"]["cpu"], "100m");
        assert!(
            !container["command"]
                .as_array()
                .unwrap()
                .contains(&json!("--force"))
        );
        assert_eq!(
            pod["imagePullSecrets"],
            json!([{"name": "a"}, {"name": "b"}])
        );
        assert_eq!(
            pod["tolerations"],
            json!([{"key": "a", "operator": "Equal", "value": "b", "effect": "NoSchedule"}, {"key": "c", "value": "true"}])
        );
        let (pod, file) = render(true);
        assert_eq!(pod["containers"][0]["image"], "mirror.example/zk:1");
        assert_eq!(file["image"], "mirror.example/library/zookeeper:3.9.7");
        assert_eq!(file["imagePullSecrets"], json!(["a", "b"]));
    }
}
