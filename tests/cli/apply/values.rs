//! What the values files of other charts say.

use super::*;

#[tokio::test(start_paused = true)]
async fn the_account_of_the_backups_gets_a_cloud_identity() {
    let role = "eks.amazonaws.com/role-arn";
    let spec = BACKUP.replace(
        "keep",
        &format!("serviceAccountAnnotations: {{{role}: 'arn:a=b'}}, keep"),
    );
    let world = with_claim(&spec).await;
    let value = || {
        world.api.object("serviceaccounts", "zk-backup").unwrap()["metadata"]["annotations"][role]
            .take()
    };
    assert_eq!(value(), "arn:a=b");
    assert_eq!(
        apply(&world, &spec, "").await.stdout,
        "ensemble/zk unchanged\n"
    );
    assert!(world.zk("export zk").await.stdout.contains("arn:a=b"));
    world.api.store(|it| {
        it.change("serviceaccounts", "zk-backup", |it| {
            it["metadata"]["annotations"] = json!({});
        });
    });
    apply(&world, &spec, NIGHT).await.succeeded();
    assert_eq!(value(), "arn:a=b");
    let omits_it = "backup zk --schedule @daily --to pvc/backups --image zk:1";
    world.zk(omits_it).await.succeeded();
    assert_eq!(value(), "arn:a=b");

    let world = with_claim("").await;
    put(&world, "serviceaccounts", "zk-backup");
    assert_refused(&world, BACKUP, "", "serviceAccountAnnotations").await;
}

#[tokio::test(start_paused = true)]
async fn the_client_service_has_its_ports_and_policies() {
    let spec = "serviceType: NodePort, networkPolicy: open, tls: both, nodePorts: {client-tls: 30182}, \
        externalTrafficPolicy: Local, ipFamilyPolicy: PreferDualStack";
    let world = applied(spec).await;
    let service = &world.api.object("services", "zk-client").unwrap()["spec"];
    assert_eq!(
        json!([
            service["ports"][0]["nodePort"],
            service["ports"][1]["nodePort"],
            service["externalTrafficPolicy"],
            service["ipFamilyPolicy"]
        ]),
        json!([null, 30182, "Local", "PreferDualStack"])
    );
    assert!(world.zk("export zk").await.stdout.contains("30182"));
    world.api.reset();
    for flags in [
        "--service-type ClusterIP",
        "--node-port client=30182",
        "--node-port peer=30000",
        "--node-port client=0",
        "--ip-family-policy dual",
    ] {
        let outcome = world.zk(&format!("update zk {flags}")).await;
        assert_eq!(outcome.exit, Exit::Usage, "{outcome}");
    }
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn a_log_level_restarts_the_servers() {
    let world = applied("").await;
    apply(&world, "logLevel: WARN", "").await.succeeded();
    assert_eq!(pod_starts(&world), 6);
    assert!(
        world
            .zk("export zk")
            .await
            .stdout
            .contains("logLevel: warn")
    );
}

#[tokio::test(start_paused = true)]
async fn harmless_spellings_mean_the_same() {
    let labels = "labels: {app.kubernetes.io/part-of: shop, app.kubernetes.io/component: db}";
    let world = applied(&format!(
        "{labels}, tolerations: ['a=b:NoSchedule', c, 'd=', '*'], imagePullSecrets: [s]"
    ))
    .await;
    let before = intent(&world);
    let spec = format!(
        "{labels}, replicas: '3', ephemeral: 'false', tls: 'false', storageClass: '', \
        monitoring: 'false', nodePorts: {{client: ''}}, externalTrafficPolicy: Cluster, \
        imagePullSecrets: [{{name: s}}], ipFamilyPolicy: '', priorityClass: '', \
        config: {{forceSync: yes, standaloneEnabled: false, clientPort: 2181}}, \
        tolerations: [{{key: a, value: b, effect: NoSchedule}}, {{key: c, operator: Exists}}, \
        {{key: d}}, {{operator: Exists}}]"
    );
    apply(&world, &spec, "").await.succeeded();
    assert_eq!(intent(&world), before);
}

#[tokio::test(start_paused = true)]
async fn all_faults_of_a_file_are_reported_in_one_run() {
    let spec = "replica: 3, memory: much, heap: 4Gi, config: {forceSync: no, dataLogDir: /log}, \
        users: [{name: 'a b'}, {name: ok}, {name: c, paths: [x]}], backup: {schedule: 1, to: b}, \
        tolerations: [{key: a, tolerationSeconds: 5}]";
    let outcome = apply(&empty(3), spec, "").await;
    assert_eq!(outcome.exit, Exit::Usage);
    let field = |line: &str| Some(line.split_once(": spec.")?.1.split(':').next()?.to_owned());
    let mut fields: Vec<String> = outcome.stderr.lines().filter_map(field).collect();
    fields.sort();
    assert_eq!(
        fields,
        [
            "backup.schedule",
            "backup.to",
            "config.dataLogDir",
            "config.forceSync",
            "memory",
            "replica",
            "tolerations[0].tolerationSeconds",
            "users[0].name",
            "users[2].paths[0]"
        ],
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_field_that_slipped_under_config_is_refused() {
    let outcome = apply(&empty(3), "config: {tls: only}", "").await;
    assert_eq!(outcome.exit, Exit::Usage);
    assert_says(&outcome, "indentation");
}

#[tokio::test(start_paused = true)]
async fn a_directory_may_hold_the_files_of_other_tools() {
    let directory = tempfile::tempdir().unwrap();
    for (name, text) in [
        ("zk", &*document("")),
        ("rules", "groups: []"),
        ("kustomization", "resources: []"),
        ("scrape", "- job_name: zk"),
    ] {
        std::fs::write(directory.path().join(format!("{name}.yaml")), text).unwrap();
    }
    let line = format!("apply --dry-run -f {}", directory.path().display());
    empty(3).zk(&line).await.succeeded();
    std::fs::write(
        directory.path().join("headless.yaml"),
        "spec: {replicas: 3}",
    )
    .unwrap();
    assert_eq!(empty(3).zk(&line).await.exit, Exit::Usage);
}

#[tokio::test(start_paused = true)]
async fn values_without_the_expected_effect_get_a_warning() {
    let mut missed = Vec::new();
    for (flags, text) in [
        ("--image mirror.example/zk:1.2.3", ""),
        ("--log-level debug", "password"),
        (
            "--service-type NodePort --network-policy=open --node-port client=80",
            "30000 to 32767",
        ),
        ("--image zookeeper:3.9", "another release tomorrow"),
        ("--image zookeeper:3.9-jre-17", "another release tomorrow"),
        (
            "--image confluentinc/cp-zookeeper:7.9.2",
            "library/zookeeper:3.9.",
        ),
        (
            "--pod-annotation ad.datadoghq.com/zookeeper.logs=a",
            "zookeeper-server-1",
        ),
        (
            "--pod-annotation kubectl.kubernetes.io/default-container=zookeeper",
            "zookeeper-server-1",
        ),
        (
            "--service-type NodePort --network-policy=open --node-port client-tls=30182",
            "no port client-tls",
        ),
    ] {
        let outcome = empty(3).zk(&format!("create zk --dry-run {flags}")).await;
        if outcome.exit != Exit::Success || !outcome.stderr.contains(text) {
            missed.push(flags);
        }
    }
    assert_eq!(missed, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn the_dashboard_has_the_fields_that_grafanas_schema_requires() {
    let outcome = applied("metrics: true")
        .await
        .zk("monitoring zk --for grafana")
        .await;
    let model: Value = serde_json::from_str(&outcome.succeeded().stdout).unwrap();
    assert!(model["annotations"]["list"].is_array() && model["panels"][0]["panels"].is_array());
}

#[tokio::test(start_paused = true)]
async fn the_tag_of_a_release_line_fails_no_pipeline() {
    let world = applied("image: 'zookeeper:3.9'").await;
    world.zk("check zk --fail-on warning").await.succeeded();
}
