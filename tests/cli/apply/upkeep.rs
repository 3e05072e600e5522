//! `apply` keeps the certificates, the backup schedule and the monitoring objects.

use kubectl_zk::testing::Exit;
use serde_json::Value;
use serde_json::json;

use crate::apply::applied;
use crate::apply::apply;
use crate::apply::document;
use crate::apply::empty;
use crate::apply::put;
use crate::apply::with_claim;
use crate::apply::with_file;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::http::listen;
use crate::subprocess;

const TLS: &str = "tls: both";
const CLIENT: &str = "tls: both, clientCertificates: [{name: app}]";
const SCHEDULE: &str = "backup zk --schedule @daily --to pvc/backups --image plugin:1";
const JOBS: &str = "cronjobs";
const RULES: &str = "prometheusrules";
const MONITORS: &str = "podmonitors";

fn backup(more: &str) -> String {
    format!("backup: {{schedule: '@daily', to: pvc/backups, {more}}}")
}

fn certificate(world: &World, secret: &str) -> Value {
    world.api.object("secrets", secret).unwrap()["data"]["tls.crt"].clone()
}

fn text(world: &World, resource: &str, name: &str) -> String {
    world.api.object(resource, name).unwrap().to_string()
}

#[track_caller]
fn says(outcome: &Outcome, text: &str) {
    assert!(outcome.to_string().contains(text), "{outcome}");
}

/// Asserts that the file causes no write, not even as a dry run.
async fn unchanged(world: &World, spec: &str) -> Outcome {
    world.api.reset();
    let outcome = apply(world, spec, "").await;
    outcome.succeeded();
    assert_eq!(world.api.changes(), "", "{outcome}");
    outcome
}

async fn converge(world: &World, spec: &str, flags: &str) -> Outcome {
    world.api.reset();
    let outcome = apply(world, spec, flags).await;
    outcome.succeeded();
    unchanged(world, spec).await;
    outcome
}

/// A file with other text but the same meaning is only recorded, and the ConfigMap of a schedule
/// from `backup --schedule` is protected against pruning.
#[track_caller]
fn assert_only_recorded(world: &World) {
    let log = world.api.changes();
    assert!(
        log.lines().all(|it| it.starts_with("patch configmaps/zk")),
        "{log}"
    );
}

async fn exported_unchanged(world: &World) -> Outcome {
    let exported = world.zk("export zk").await;
    with_file(world, "diff", &exported.stdout).await.succeeded();
    world.api.reset();
    with_file(world, "apply", &exported.succeeded().stdout)
        .await
        .succeeded();
    assert_only_recorded(world);
    exported
}

/// An ensemble that was created this many days ago. The fake servers verify by the real clock, so
/// the certificates of the client ports must be younger than a year.
async fn aged(spec: &str, days: i64) -> World {
    let world = World::default();
    world.api.set_clock_ahead(-days * 24);
    apply(&world, spec, "--yes").await.succeeded();
    world.api.set_clock_ahead(0);
    world.api.reset();
    world
}

#[tokio::test(start_paused = true)]
async fn due_certificates_are_renewed_without_a_restart_and_the_alert_follows() {
    let spec = &format!("{CLIENT}, monitoring: true");
    let world = aged(spec, 243).await;
    world.api.set_clock_ahead(-2 * 24);
    unchanged(&world, spec).await;
    world.api.set_clock_ahead(0);
    apply(&world, spec, "--scheduled").await.succeeded();
    let log = world.api.changes();
    let mut writes: Vec<&str> = log
        .lines()
        .filter_map(|it| it.split([' ', '?']).nth(1))
        .collect();
    writes.retain(|it| *it != "configmaps/zk");
    assert_eq!(
        writes,
        [
            "secrets/zk-client-tls",
            "secrets/zk-tls-app",
            &format!("{RULES}/zk-alerts")
        ],
        "{log}"
    );
    unchanged(&world, spec).await;
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_renewal_continues() {
    let world = aged(CLIENT, 300).await;
    let both = || ["zk-client-tls", "zk-tls-app"].map(|it| certificate(&world, it));
    let before = both();
    world.api.fault(
        Trigger::Always("patch secrets/zk-tls-app"),
        ApiFault::Forbidden,
    );
    apply(&world, CLIENT, "").await.failed();
    let [servers, _] = both();
    assert_ne!(servers, before[0]);
    converge(&world, CLIENT, "").await;
    assert_eq!(both()[0], servers);
    assert_ne!(both()[1], before[1]);
}

#[tokio::test(start_paused = true)]
async fn each_lifetime_is_issued_once() {
    let world = aged(CLIENT, 10).await;
    let spec = |days| format!("{TLS}, clientCertificates: [{{name: app, days: {days}}}]");
    for days in [3650, 30, 1, 2] {
        let before = certificate(&world, "zk-tls-app");
        converge(&world, &spec(days), "").await;
        assert_ne!(certificate(&world, "zk-tls-app"), before);
    }
    let before = certificate(&world, "zk-tls-app");
    world.api.set_clock_ahead(23);
    converge(&world, &spec(2), "").await;
    assert_ne!(certificate(&world, "zk-tls-app"), before);
    says(&exported_unchanged(&world).await, "days: 2\n");
}

#[tokio::test(start_paused = true)]
async fn only_declared_client_secrets_are_deleted() {
    let world = applied(CLIENT).await;
    world
        .zk("tls client zk other --secret --days 9")
        .await
        .succeeded();
    let before = certificate(&world, "zk-tls-other");
    world.api.fault(
        Trigger::Always("delete secrets/zk-tls-app"),
        ApiFault::Forbidden,
    );
    apply(&world, TLS, "--yes").await.failed();
    world.api.set_clock_ahead(7 * 24);
    converge(&world, TLS, "--yes").await;
    assert!(world.api.object("secrets", "zk-tls-app").is_none());
    assert!(!text(&world, "secrets", "zk-identity").contains("zk-tls-app"));
    assert_ne!(certificate(&world, "zk-tls-other"), before);
}

#[tokio::test(start_paused = true)]
async fn a_ca_near_its_end_is_left_to_the_commands_that_are_named() {
    let world = aged(TLS, 3550).await;
    let before = certificate(&world, "zk-client-ca");
    for line in ["tls rotate zk --ca", "tls rotate zk --drop-old-ca"] {
        says(&converge(&world, TLS, "").await, line);
        assert_eq!(
            certificate(&world, "zk-client-ca") == before,
            line.ends_with("--ca")
        );
        world.zk(&format!("{line} --yes")).await.succeeded();
    }
    assert!(!unchanged(&world, TLS).await.stderr.contains("tls rotate"));
}

#[tokio::test(start_paused = true)]
async fn a_renewal_does_not_replace_a_lost_ca() {
    let world = aged(TLS, 300).await;
    let before = certificate(&world, "zk-client-tls");
    world.api.store(|it| it.remove("secrets", "zk-quorum-ca"));
    says(&converge(&world, TLS, "").await, "kubectl zk tls rotate zk");
    assert!(world.api.object("secrets", "zk-quorum-ca").is_none());
    assert_ne!(certificate(&world, "zk-client-tls"), before);
    world.zk("tls rotate zk").await.succeeded();
    assert!(
        !converge(&world, TLS, "")
            .await
            .stderr
            .contains("tls rotate")
    );
}

#[tokio::test(start_paused = true)]
async fn conflicts_and_invalid_specs_are_refused_before_any_write() {
    let world = applied("").await;
    put(&world, "secrets", "zk-tls-app");
    put(&world, "configmaps", "zk-dashboard");
    for (spec, message) in [
        (CLIENT, "Secret zk-tls-app exists, and does not belong"),
        (
            "monitoring: true",
            "configmap/zk-dashboard exists, and does not belong",
        ),
        (&backup(""), "set spec.backup.image"),
        (&backup("image: plugin"), "\"backups\" not found"),
        (
            &backup("image: plugin, encryptTo: [AGE-SECRET-KEY-1HIDDEN]"),
            "private key",
        ),
    ] {
        let outcome = apply(&world, &format!("memory: 3Gi, {spec}"), "--yes").await;
        assert_ne!(outcome.exit, Exit::Success);
        says(&outcome, message);
        assert!(!outcome.to_string().contains("HIDDEN"));
        assert_eq!(world.api.applied_changes(), "");
    }
}

#[tokio::test(start_paused = true)]
async fn a_schedule_is_created_changed_repaired_and_removed() {
    let world = with_claim("").await;
    let before = world.api.names();
    converge(&world, &backup("image: plugin"), "").await;
    let spec = &backup("keep: 9");
    says(
        &apply(&world, spec, "--dry-run").await,
        "--keep=7 -> --keep=9",
    );
    converge(&world, spec, "").await;
    assert!(text(&world, JOBS, "zk-backup").contains("--keep=9"));
    world
        .api
        .store(|it| it.remove("serviceaccounts", "zk-backup"));
    converge(&world, spec, "").await;
    assert_eq!(world.api.names().len(), before.len() + 5);
    world
        .api
        .fault(Trigger::Always("delete cronjobs"), ApiFault::Forbidden);
    apply(&world, "replicas: 3", "--yes").await.failed();
    converge(&world, "replicas: 3", "--yes").await;
    assert_eq!(world.api.names(), before);
}

#[tokio::test(start_paused = true)]
async fn the_jobs_follow_the_ensembles_settings() {
    let world = with_claim("").await;
    world.zk(SCHEDULE).await.succeeded();
    for labels in ["podLabels: {team: blue}", ""] {
        let outcome = converge(&world, &format!("{}, {labels}", backup("")), "--yes").await;
        assert!(!outcome.stderr.contains("keep the earlier"), "{outcome}");
        assert_eq!(
            text(&world, JOBS, "zk-backup").contains("blue"),
            !labels.is_empty()
        );
    }
}

#[tokio::test(start_paused = true)]
async fn dropping_the_encryption_of_backups_needs_a_flag() {
    let world = with_claim("").await;
    let key = age::pq::Identity::generate().to_public();
    converge(
        &world,
        &backup(&format!("image: plugin, encryptTo: [{key}]")),
        "",
    )
    .await;
    says(
        apply(&world, &backup(""), "--yes").await.failed(),
        "--weaken-security",
    );
    assert_eq!(world.api.changes(), "");
    converge(&world, &backup(""), "--yes --weaken-security").await;
    assert!(!text(&world, JOBS, "zk-backup").contains("--encrypt-to"));
}

#[tokio::test(start_paused = true)]
async fn an_exported_schedule_is_equal() {
    let world = with_claim("").await;
    let key = age::pq::Identity::generate().to_public();
    let flags = format!("--keep-days 3 --compression zstd --timeout 1h --encrypt-to {key}");
    world.zk(&format!("{SCHEDULE} {flags}")).await.succeeded();
    says(&exported_unchanged(&world).await, "keepDays: 3");
    world
        .zk(&format!("{SCHEDULE} --ephemeral-storage 1Gi --unset timeout --unset keep-days --unset compression --unset encrypt-to --yes"))
        .await
        .succeeded();
    // Earlier schedules have neither a record nor a --timeout.
    world.api.store(|store| {
        store.change("configmaps", "zk-backup", |it| it["data"] = json!({}));
        store.change(JOBS, "zk-backup", |it| {
            let command =
                it.pointer_mut("/spec/jobTemplate/spec/template/spec/containers/0/command");
            assert_eq!(
                command.unwrap().as_array_mut().unwrap().pop().unwrap(),
                "--timeout=600s"
            );
        });
    });
    exported_unchanged(&world).await;
    apply(
        &world,
        &backup("ephemeralStorage: 1024Mi, timeout: 10m"),
        "",
    )
    .await
    .succeeded();
    assert_only_recorded(&world);
}

#[tokio::test(start_paused = true)]
async fn the_environment_gives_the_default_image() {
    let world = with_claim("").await;
    world.zk(SCHEDULE).await.succeeded();
    let (server, file) = (listen(&world.api), tempfile::NamedTempFile::new().unwrap());
    for (field, image) in [("", "chart:2"), ("image: own", "own")] {
        std::fs::write(&file, document(&backup(field))).unwrap();
        let mut command = subprocess::zk(&["diff", "-s", &server, "-f"]);
        let output = command
            .arg(file.path())
            .env("KUBECTL_ZK_IMAGE", "chart:2")
            .output()
            .unwrap();
        let expected = format!("--image=plugin:1 -> --image={image}");
        assert!(
            String::from_utf8_lossy(&output.stdout).contains(&expected),
            "{output:?}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn monitoring_objects_are_written_repaired_and_removed() {
    let world = applied("").await;
    let before = world.api.names();
    converge(&world, "monitoring: {labels: {team: blue}}", "").await;
    assert_eq!(
        world.api.object(MONITORS, "zk-metrics").unwrap()["metadata"]["labels"]["team"],
        "blue"
    );
    says(&exported_unchanged(&world).await, "team: blue");
    converge(&world, "monitoring: true", "").await;
    assert!(!text(&world, MONITORS, "zk-metrics").contains("blue"));
    world.api.store(|store| {
        store.change(MONITORS, "zk-metrics", |it| {
            it["spec"]["podMetricsEndpoints"][0]["scheme"] = json!("http");
        });
    });
    unchanged(&world, "monitoring: true").await;
    world
        .api
        .store(|store| store.change(RULES, "zk-alerts", |it| it["spec"]["groups"] = json!([])));
    converge(&world, "monitoring: true", "").await;
    let printed = world
        .zk("monitoring zk --for prometheus-rules -o json")
        .await;
    assert_eq!(
        world.api.object(RULES, "zk-alerts").unwrap()["spec"],
        serde_json::from_str::<Value>(&printed.stdout).unwrap()
    );
    converge(&world, "", "--yes").await;
    assert_eq!(world.api.names(), before);
}

#[tokio::test(start_paused = true)]
async fn edited_alerts_differ_although_the_first_run_failed_at_its_end() {
    let world = empty(3);
    world.zk("create zk").await.succeeded();
    world.zk("user create zk app").await.succeeded();
    world.servers.tree(|tree| tree.add(["/app"]));
    let spec = "monitoring: true, users: [{name: app, paths: [/app]}]";
    says(
        apply(&world, spec, "--yes").await.failed(),
        "the rest of the file is applied",
    );
    world
        .api
        .store(|store| store.change(RULES, "zk-alerts", |it| it["spec"]["groups"] = json!([])));
    let diff = with_file(&world, "diff", document(spec)).await;
    assert!(diff.failed().stdout.contains("zk-alerts"), "{diff}");
}

#[tokio::test(start_paused = true)]
async fn missing_crds_cause_only_a_warning() {
    let world = applied("").await;
    for is_first in [true, false] {
        world.api.reset();
        for request in ["list podmonitors", "list prometheusrules"] {
            world.api.fault(
                Trigger::Always(request),
                ApiFault::Message(404, "page not found"),
            );
        }
        says(
            apply(&world, "monitoring: true", "").await.succeeded(),
            "lacks the CRDs",
        );
        assert_eq!(world.api.changes().is_empty(), !is_first);
    }
    assert!(world.api.object(RULES, "zk-alerts").is_none());
    converge(&world, "monitoring: true", "").await;
    assert!(world.api.object(RULES, "zk-alerts").is_some());
}

#[tokio::test(start_paused = true)]
async fn a_denial_is_an_error_only_if_the_crds_exist() {
    let world = applied("").await;
    world
        .api
        .fault(Trigger::Always("list podmonitors"), ApiFault::Forbidden);
    says(
        apply(&world, "monitoring: true", "").await.succeeded(),
        "lacks the CRDs",
    );
    world
        .api
        .store(|it| it.groups.push("monitoring.coreos.com"));
    says(
        apply(&world, "monitoring: true", "").await.failed(),
        "podmonitors",
    );
}

#[tokio::test(start_paused = true)]
async fn delete_names_the_alerts_that_stay() {
    let world = applied("monitoring: true").await;
    says(
        &world.zk("delete zk --dry-run").await,
        "will fire; to remove them: kubectl delete podmonitor,prometheusrule,configmap -l",
    );
    for request in ["list podmonitors", "list prometheusrules"] {
        let unknown_kind = ApiFault::Message(404, "page not found");
        world.api.fault(Trigger::Always(request), unknown_kind);
    }
    says(
        &world.zk("delete zk --yes").await,
        "objects stay; to remove them: kubectl delete configmap -l kubectl-zk/monitors=zk",
    );
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_refuses_to_drop_the_retention_of_a_manual_schedule() {
    let world = with_claim("").await;
    world.zk(&format!("{SCHEDULE} --keep 30")).await.succeeded();
    let key = age::pq::Identity::generate().to_public();
    let outcome = apply(
        &world,
        &backup(&format!("image: 'plugin:1', encryptTo: [{key}]")),
        "--dry-run",
    )
    .await;
    says(outcome.failed(), "has no backup.keep or keepDays");
}

#[tokio::test(start_paused = true)]
async fn a_client_secret_of_an_earlier_release_is_named_until_it_is_declared() {
    let world = applied(TLS).await;
    world.zk("tls client zk app --secret").await.succeeded();
    world.api.store(|store| {
        store.change("secrets", "zk-tls-app", |it| {
            it["metadata"]["annotations"]["kubectl-zk/client-without-user"] = json!("false");
        });
    });
    let advice = "add app to spec.clientCertificates";
    says(&apply(&world, TLS, "").await, advice);
    says(&world.zk("export zk").await, advice);
    assert!(!converge(&world, CLIENT, "").await.stderr.contains(advice));
    says(&exported_unchanged(&world).await, "name: app");
}

#[tokio::test(start_paused = true)]
async fn an_expiring_certificate_without_its_ca_fails_the_run() {
    let world = aged(TLS, 340).await;
    world.api.store(|it| it.remove("secrets", "zk-client-ca"));
    says(
        apply(&world, TLS, "--scheduled").await.failed(),
        "zk-client-ca has no usable CA",
    );
    assert!(world.api.object("secrets", "zk-client-ca").is_none());
    for line in ["tls rotate zk", "tls rotate zk --drop-old-ca"] {
        says(&apply(&world, TLS, "").await, line);
        // The certificate cannot be renewed while clients may trust only the lost CA.
        let outcome = world.zk(&format!("{line} --yes")).await;
        assert_eq!(
            outcome.exit == Exit::Success,
            line.ends_with("-ca"),
            "{outcome}"
        );
    }
    assert!(
        !converge(&world, TLS, "")
            .await
            .stderr
            .contains("tls rotate")
    );
}
