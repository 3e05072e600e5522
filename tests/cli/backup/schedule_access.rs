//! The verbs that add a Secret keep a schedule working, or end with the command that repairs it.

use serde_json::Value;
use serde_json::json;

use crate::backup::encryption::after;
use crate::backup::encryption::keys;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::security::created_unprotected;

/// These tests only store the CronJob, so nothing connects to the bucket.
const SCHEDULE: &str = "backup zk --schedule @daily --to=s3://b/zk/ --image=zk:1 --s3-secret=zk-identity --ephemeral-storage=4Gi --keep=30 --keep-days=9 --compression=zstd --s3-endpoint=https://s3.invalid/ --timeout=60s";
const SECURE: &str = "update zk --tls --require-auth sasl --yes --force";
const LOGIN: [&str; 3] = ["zk-client-tls", "zk-quorum-tls", "zk-user-kubectl-zk"];

/// Returns the Secrets that the jobs may read. Every rule for Secrets must have names.
fn granted(world: &World) -> Vec<Value> {
    let role = world.api.object("roles", "zk-backup").unwrap();
    let rules = role["rules"].as_array().unwrap().iter();
    let mut names: Vec<Value> = rules
        .filter(|it| it["resources"][0] == "secrets")
        .flat_map(|it| it["resourceNames"].as_array().unwrap().clone())
        .collect();
    names.sort_by_key(Value::to_string);
    names
}

async fn fix_of_check(world: &World) -> Option<String> {
    let view: Value = serde_json::from_str(&world.zk("check zk -o json").await.stdout).unwrap();
    let mut findings = view["checks"].as_array().unwrap().iter();
    let found = findings.find(|it| it["id"] == "backup-access" && it["result"] == "warning")?;
    Some(found["fix"].as_str().unwrap_or_default().to_owned())
}

fn deny(world: &World, requests: &[&'static str]) {
    for request in requests {
        world
            .api
            .fault(Trigger::Always(request), ApiFault::Forbidden);
    }
}

async fn unprotected_with_schedule(flags: &str) -> World {
    let world = created_unprotected(flags).await;
    world.zk(SCHEDULE).await.succeeded();
    world
}

/// Makes the schedule look like one of an earlier release.
fn remove_record(world: &World) {
    world
        .api
        .store(|store| store.change("configmaps", "zk-backup", |it| it["data"] = json!({})));
}

#[tokio::test(start_paused = true)]
async fn update_grants_access_before_the_first_restart() {
    let world = after(&["create zk", SCHEDULE, &format!("{SECURE} --dry-run")]).await;
    assert_eq!(granted(&world), ["zk-quorum-tls"]);
    let job = world.api.object("cronjobs", "zk-backup");
    world.api.reset();
    world.zk(SECURE).await.succeeded();
    let changes = world.api.applied_changes();
    assert!(changes.find("roles/zk-backup").unwrap() < changes.find("statefulsets/").unwrap());
    assert_eq!(granted(&world), LOGIN);
    assert_eq!(world.api.object("cronjobs", "zk-backup"), job);
    deny(&world, &["get roles"]);
    assert_eq!(fix_of_check(&world).await, None);
}

#[tokio::test(start_paused = true)]
async fn undo_and_create_grant_access() {
    for lines in [
        [
            "create zk --sasl",
            "update zk --sasl=false --yes --force",
            SCHEDULE,
            "update zk --undo --yes",
        ],
        [
            "create zk",
            SCHEDULE,
            "delete zk --yes --delete-data",
            "create zk --tls --require-auth x509",
        ],
        [
            "create zk",
            SCHEDULE,
            "delete zk --yes --delete-data",
            "create zk --from tests/cli/restore/zk.tgz --sasl",
        ],
    ] {
        assert_eq!(granted(&after(&lines).await), LOGIN, "{lines:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn without_the_rights_update_ends_with_the_command_and_check_repeats_it() {
    for (denied, has_record) in [
        (&["patch roles"][..], true),
        (&["get roles", "get cronjobs"], true),
        (&["get roles"], false),
    ] {
        let world = unprotected_with_schedule("").await;
        if !has_record {
            remove_record(&world);
        }
        deny(&world, denied);
        let (said, command) = (
            world.zk(SECURE).await,
            format!("kubectl zk {SCHEDULE} -n default"),
        );
        assert!(
            said.succeeded().stderr.trim_end().ends_with(&command),
            "{said}"
        );
        assert_eq!(fix_of_check(&world).await, Some(command), "{denied:?}");
        world.api.reset();
        world.zk(SCHEDULE).await.succeeded();
        assert_eq!(granted(&world), LOGIN);
        deny(&world, denied);
        assert_eq!(fix_of_check(&world).await, None);
    }
}

#[tokio::test(start_paused = true)]
async fn an_administrator_gets_the_flags_that_update_could_not_read() {
    let world = unprotected_with_schedule("").await;
    remove_record(&world);
    deny(&world, &["get roles", "get cronjobs"]);
    let said = world.zk(SECURE).await;
    assert!(
        said.succeeded()
            .stderr
            .ends_with("kubectl zk check zk -n default\n"),
        "{said}"
    );
    assert!(fix_of_check(&world).await.is_some());
    world.api.reset();
    assert!(fix_of_check(&world).await.unwrap().contains(SCHEDULE));
}

#[tokio::test(start_paused = true)]
async fn a_working_schedule_that_cannot_be_read_raises_no_alarm() {
    let world = unprotected_with_schedule("--sasl").await;
    remove_record(&world);
    deny(&world, &["get roles", "get cronjobs"]);
    let said = world.zk("update zk --memory 2Gi").await;
    assert!(!said.succeeded().stderr.contains("--schedule"), "{said}");
    assert_eq!(fix_of_check(&world).await, None);
    assert!(world.zk("check zk").await.stdout.contains("(get roles)"));
}

#[tokio::test(start_paused = true)]
async fn a_change_of_inherited_settings_ends_with_the_command() {
    let world = after(&["create zk", SCHEDULE]).await;
    let said = world.zk("update zk --toleration zk").await;
    assert!(
        said.succeeded()
            .stderr
            .ends_with(&format!("{SCHEDULE} -n default\n")),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn only_jobs_that_encrypt_may_read_later_users() {
    for flag in [String::new(), keys().1] {
        let schedule = format!("{SCHEDULE} {flag}");
        let world = after(&["create zk --tls", "user create zk early", &schedule]).await;
        for (line, secret) in [
            ("status zk", "zk-client-ca"),
            ("status zk", "zk-user-early"),
            ("user create zk app", "zk-user-app"),
            ("tls client zk app --secret", "zk-tls-app"),
        ] {
            world.zk(line).await.succeeded();
            assert_eq!(
                granted(&world).contains(&json!(secret)),
                !flag.is_empty(),
                "{secret}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_restore_grants_access_to_the_users_that_it_brings_back() {
    let (scratch, flag) = keys();
    let [file, key] = ["b.age", "key"].map(|it| scratch.path(it).display().to_string());
    after(&[
        "create zk",
        "user create zk app",
        &format!("backup zk -o {file} {flag}"),
    ])
    .await;
    let world = after(&[
        "create zk",
        &format!("{SCHEDULE} {flag}"),
        "delete zk --yes --delete-data",
        &format!("create zk --from {file} --decrypt-with {key}"),
    ])
    .await;
    assert!(granted(&world).contains(&json!("zk-user-app")));
}

#[tokio::test(start_paused = true)]
async fn encryption_ends_only_with_a_flag_and_a_confirmation() {
    let (_, flag) = keys();
    let world = after(&["create zk", &format!("{SCHEDULE} {flag}")]).await;
    assert!(world.zk(SCHEDULE).await.succeeded().stderr.contains(&flag));
    let line = format!("{SCHEDULE} --unset encrypt-to");
    assert!(
        world
            .zk(&line)
            .await
            .failed()
            .stderr
            .contains("unencrypted")
    );
    let said = world.zk(&format!("{line} --yes")).await;
    assert!(!said.succeeded().stderr.contains(&flag), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_denied_job_is_not_offered_every_secret() {
    let world = after(&["create zk --tls", SCHEDULE]).await;
    deny(&world, &["get secrets"]);
    let said = world.zk("backup zk -o - --record").await;
    assert!(
        said.failed().stderr.contains("backup --schedule") && !said.stderr.contains("zk rbac"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_job_that_does_not_encrypt_asks_for_no_right_to_read_the_identity() {
    let world = after(&["create zk --sasl", SCHEDULE]).await;
    deny(&world, &["get secrets/zk-identity"]);
    for (flag, names_right) in [("--record", false), ("", true)] {
        let outcome = world.zk(&format!("backup zk -o - {flag}")).await;
        let said = &outcome.succeeded().stderr;
        assert!(said.contains("has no passwords or keys"), "{said}");
        assert_eq!(said.contains("get secrets"), names_right, "{said}");
    }
}
