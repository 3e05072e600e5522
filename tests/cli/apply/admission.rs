//! Admission policies that refuse or rewrite the objects of an ensemble.

use std::collections::BTreeSet;

use super::*;
use crate::fake::admission::Admission;

const SCHEDULE: &str = "backup zk --schedule @daily --to pvc/backups --image zk:1";
const JOB_POD: &str = "/spec/jobTemplate/spec/template";

fn enforce(world: &World, resource: &'static str, policy: Admission) {
    world.api.store(|it| {
        it.admission.insert(resource, policy);
    });
}

fn common_rules(pod: &mut Value) -> Option<&'static str> {
    let container = &pod["spec"]["containers"][0];
    [
        &pod["metadata"]["labels"]["app.kubernetes.io/name"],
        &pod["metadata"]["labels"]["team"],
        &container["resources"]["limits"]["cpu"],
        &container["livenessProbe"],
        &container["readinessProbe"],
    ]
    .iter()
    .any(|it| it.is_null())
    .then_some("a policy denied request: a common rule")
}

fn only_servers(pod: &mut Value) -> Option<&'static str> {
    pod["metadata"]["labels"]["server"]
        .is_null()
        .then_some("a policy denied request: servers only")
}

fn rewrite(object: &mut Value) -> Option<&'static str> {
    let path = if object["kind"] == "CronJob" {
        JOB_POD
    } else {
        "/spec/template"
    };
    let pod = &mut object.pointer_mut(path).unwrap()["spec"];
    pod["tolerations"] = json!([{"key": "arch", "operator": "Exists"}]);
    let container = &mut pod["containers"][0];
    container["image"] = format!("mirror.example/{}", container["image"].as_str().unwrap()).into();
    container["resources"]["requests"]["cpu"] = "500m".into();
    container["resources"]["limits"]["ephemeral-storage"] = "1Gi".into();
    None
}

/// Returns the result and the message of each row about helper pods.
async fn checked(world: &World, line: &str) -> Vec<String> {
    let report: Value =
        serde_json::from_str(&world.zk(&format!("{line} -o json")).await.stdout).unwrap();
    let rows = report["checks"].as_array().unwrap().iter();
    rows.filter(|it| it["id"] == "refused-helper")
        .map(|it| format!("{} {}", it["result"], it["message"]).replace('"', ""))
        .collect()
}

#[tokio::test(start_paused = true)]
async fn helper_pods_meet_the_rules_that_the_servers_meet() {
    let spec = format!("podLabels: {{team: a}}, {BACKUP}");
    let world = with_claim(&format!("cpuLimit: 50m, {spec}")).await;
    enforce(&world, "pods", common_rules);
    let resources = || {
        let job = world.api.object("cronjobs", "zk-backup").unwrap();
        let all = &job.pointer(JOB_POD).unwrap()["spec"]["containers"][0]["resources"];
        json!([all["requests"]["cpu"], all["limits"]["cpu"]])
    };
    assert_eq!(resources(), json!(["50m", "50m"]));
    assert!(checked(&world, "check zk").await[0].starts_with("ok"));
    let next = format!("cpuLimit: 2, image: 'zookeeper:3.9.5', storageClass: fast, {spec}");
    let outcome = apply(&world, &next, "--yes --replace-disks").await;
    assert!(
        !outcome.succeeded().stderr.contains("a common rule"),
        "{outcome}"
    );
    assert_eq!(resources(), json!(["100m", "2"]));
}

#[tokio::test(start_paused = true)]
async fn refused_helper_pods_are_reported_before_they_are_needed() {
    let world = with_claim(BACKUP).await;
    enforce(&world, "pods", only_servers);
    for (line, of_backup) in [("check zk", "warning"), ("check other --pre", "info")] {
        let rows = checked(&world, line).await;
        assert_eq!(rows.len(), 2, "{rows:?}");
        for (row, (result, purpose)) in rows
            .iter()
            .zip([("warning", "restore"), (of_backup, "backup")])
        {
            assert!(
                row.starts_with(result) && row.contains(purpose) && row.contains("servers only"),
                "{row}"
            );
        }
    }
    assert_says(world.zk(SCHEDULE).await.failed(), "servers only");
    assert_eq!(world.api.applied_changes(), "");
    assert_refused(&world, &BACKUP.replace("30", "40"), "", "servers only").await;
    assert_refused(&world, &BACKUP.replace("zk:1", "zk:2"), "", "servers only").await;
    // A cure goes ahead, and leaves the schedule alone.
    let job = world.api.object("cronjobs", "zk-backup");
    assert_says(
        apply(&world, &format!("cpuLimit: 2, {BACKUP}"), "")
            .await
            .succeeded(),
        "stays as it is",
    );
    assert_eq!(world.api.object("cronjobs", "zk-backup"), job);
    let again = apply(&world, &format!("cpuLimit: 2, {BACKUP}"), "").await;
    assert_eq!(again.stdout, "ensemble/zk unchanged\n");
}

#[tokio::test(start_paused = true)]
async fn a_refusal_of_the_user_says_nothing_about_the_pods_of_a_job() {
    let world = with_claim(BACKUP).await;
    enforce(&world, "pods", |_| {
        Some("a policy denied request: people create no pods")
    });
    assert_says(world.zk(SCHEDULE).await.succeeded(), "is skipped");
    world
        .api
        .fault(Trigger::Always("create pods"), ApiFault::Forbidden);
    let row = checked(&world, "check zk").await.concat();
    assert!(
        row.starts_with("unknown") && row.contains("create pods"),
        "{row}"
    );
    world.zk(SCHEDULE).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn no_two_services_have_the_same_selector() {
    let world = applied("").await;
    let selector = |it: &String| {
        Some(
            world
                .api
                .object("services", it.strip_prefix("services/")?)?["spec"]["selector"]
                .to_string(),
        )
    };
    let selectors: BTreeSet<String> = world.api.names().iter().filter_map(selector).collect();
    assert_eq!(selectors.len(), 7);
}

#[tokio::test(start_paused = true)]
async fn a_rule_that_misjudges_the_budget_gets_its_exemption_named() {
    let world = empty(3);
    enforce(&world, "statefulsets", |_| {
        Some("a webhook denied the request: 1 replica is too few for the PodDisruptionBudget")
    });
    assert_says(
        world.zk("create zk").await.failed(),
        "app.kubernetes.io/managed-by=kubectl-zk",
    );
}

#[tokio::test(start_paused = true)]
async fn rewritten_objects_converge_and_edited_ones_do_not() {
    let world = empty(3);
    put(&world, "persistentvolumeclaims", "backups");
    for resource in ["statefulsets", "cronjobs"] {
        enforce(&world, resource, rewrite);
    }
    apply(&world, BACKUP, "").await.succeeded();
    assert_eq!(
        apply(&world, BACKUP, "").await.stdout,
        "ensemble/zk unchanged\n"
    );
    assert_eq!(findings(&world, "status zk").await, ["late-backup"]);
    apply(&world, BACKUP, NIGHT).await.succeeded();
    assert!(!world.zk("export zk").await.stdout.contains("mirror"));
    world
        .api
        .fault(Trigger::Always("patch"), ApiFault::Forbidden);
    world.zk("diff zk").await.succeeded();
    world.api.reset();
    world.api.store(|it| {
        it.change("cronjobs", "zk-backup", |job| {
            job.pointer_mut(JOB_POD).unwrap()["spec"]["containers"][0]["image"] = "zk:2".into();
            let path = [
                "f:spec",
                "f:jobTemplate",
                "f:spec",
                "f:template",
                "f:spec",
                "f:containers",
                r#"k:{"name":"backup"}"#,
                "f:image",
            ];
            let fields = path
                .iter()
                .rfold(json!({}), |inner, key| json!({*key: inner}));
            job["metadata"]["managedFields"] =
                json!([{"manager": "kubectl-edit", "fieldsV1": fields}]);
        });
    });
    let plan = apply(&world, BACKUP, "--dry-run").await.to_string();
    assert!(plan.contains("--image=zk:2 -> --image=zk:1"), "{plan}");
}

#[tokio::test(start_paused = true)]
async fn a_schedule_of_an_earlier_release_gets_the_cpu_limit_with_the_next_file() {
    let spec = format!("cpuLimit: 2, {BACKUP}");
    let world = with_claim(&spec).await;
    world.api.store(|it| {
        it.change("cronjobs", "zk-backup", |job| {
            job["metadata"]["annotations"]
                .as_object_mut()
                .unwrap()
                .remove("kubectl-zk/declared")
                .unwrap();
            job.pointer_mut(JOB_POD).unwrap()["spec"]["containers"][0]["resources"]["limits"] =
                json!({"memory": "1Gi"});
        });
    });
    with_file(&world, "diff", &document(&spec))
        .await
        .succeeded();
    assert_says(
        apply(&world, &format!("cpuLimit: 3, {BACKUP}"), "")
            .await
            .succeeded(),
        "backups are scheduled",
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_port_that_is_taken_creates_nothing() {
    let world = empty(3);
    enforce(&world, "services", |it| {
        (it["spec"]["ports"][0]["nodePort"] == 30181).then_some("port is already allocated")
    });
    let flags = "--service-type NodePort --network-policy=open --node-port client=30181";
    assert_says(
        world.zk(&format!("create zk {flags}")).await.failed(),
        "already allocated",
    );
    assert_eq!(world.api.applied_changes(), "");
    assert!(
        world
            .zk(&format!("check zk --pre {flags}"))
            .await
            .stdout
            .contains("already allocated")
    );
}

#[tokio::test(start_paused = true)]
async fn the_preflight_notices_that_the_servers_leave_no_quota_for_a_backup() {
    let world = empty(3);
    let status = json!({"hard": {"limits.cpu": "3"}, "used": {"limits.cpu": "0"}});
    let quota = json!({"metadata": {"name": "q"}, "spec": {}, "status": status});
    world
        .api
        .store(|it| it.put("resourcequotas", "default", quota));
    for (limit, result) in [("1", "info"), ("750m", "ok")] {
        let row = checked(&world, &format!("check zk --pre --cpu-limit {limit}"))
            .await
            .concat();
        assert!(row.starts_with(result), "{row}");
    }
}
