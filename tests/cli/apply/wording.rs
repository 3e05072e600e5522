//! How plans, differences and hints name settings, and what they keep secret.

use serde_json::Value;

use crate::apply::applied;
use crate::apply::apply;
use crate::apply::document;
use crate::apply::empty;
use crate::apply::with_file;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::http::listen;
use crate::subprocess;

const CONFIDENTIAL: &str = "jvmFlags: -Dssl.trustStorePassword=hunter2 -Xss1m, \
    podAnnotations: {token: hunter2}, \
    podTemplate: {spec: {containers: [{name: zookeeper, env: [{name: API, value: hunter2}]}]}}";

#[tokio::test(start_paused = true)]
async fn no_plan_prints_a_password() {
    let world = applied(CONFIDENTIAL).await;
    let file = document(&CONFIDENTIAL.replace("hunter2", "hunter3"));
    let mut outcomes = vec![world.zk("create zk --memory 2Gi").await];
    for format in ["", "-o json"] {
        for verb in ["diff", "apply --dry-run"] {
            outcomes.push(with_file(&world, &format!("{verb} {format}"), &file).await);
        }
        for verb in ["diff zk", "update zk --dry-run"] {
            let line = format!("{verb} --unset jvm-flags --unset pod-template {format}");
            outcomes.push(world.zk(&line).await);
        }
    }
    outcomes.push(with_file(&world, "apply --yes", &file).await);
    for outcome in outcomes {
        let output = outcome.stdout + &outcome.stderr;
        assert!(!output.contains("hunter"), "{output}");
        assert!(output.contains("Password=(left out) -Xss1m"), "{output}");
    }
}

#[tokio::test(start_paused = true)]
async fn text_has_the_names_of_the_file_and_json_has_the_stored_paths() {
    let world = applied("metrics: true").await;
    let spec = "sasl: true, users: [{name: app}], metrics: false, heap: 500Mi, tolerations: [a]";
    let plan = apply(&world, spec, "--dry-run").await.stdout;
    let diff = with_file(&world, "diff", document(spec)).await.stdout;
    for line in [
        "sasl: false -> true",
        "metrics: true -> false",
        "users.app: <none>",
        r#"tolerations: <none> -> ["a"]"#,
    ] {
        assert!(plan.contains(line) && diff.contains(line), "{plan}{diff}");
    }
    assert!(
        diff.contains("containers[zookeeper-server-1].env[ZK_SERVER_HEAP].value"),
        "{diff}"
    );

    let json = with_file(&world, "diff -o json", document(spec))
        .await
        .stdout;
    let view: Value = serde_json::from_str(&json).unwrap();
    let fields = view["intent"].as_array().unwrap().iter();
    assert_eq!(
        fields.map(|it| &it["field"]).collect::<Vec<_>>()[..3],
        ["heap", "metricsDisabled", "placement.tolerations"]
    );
    assert!(json.contains("containers[0].env["), "{json}");
    for plan in [
        apply(&world, spec, "--dry-run -o json").await,
        world
            .zk("update zk --metrics=false --dry-run -o json")
            .await,
    ] {
        assert!(plan.stdout.contains("metricsDisabled: <none> -> true"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_suggested_setting_is_a_field_where_a_file_manages_the_ensemble() {
    let world = applied("metrics: false").await;
    for (line, field) in [
        ("tls status zk", "set spec.tls to both in"),
        ("connection-string zk --external", "set spec.serviceType"),
        ("connection-string zk --tls-dir /tls", "set spec.tls"),
        (
            "connection-string zk --for jaas --login app",
            "set spec.sasl",
        ),
        ("monitoring zk", "set spec.metrics"),
    ] {
        let said = world.zk(line).await.stderr;
        assert!(
            said.contains(field) && !said.contains("zk update"),
            "{said}"
        );
    }
    world.api.deny("get configmaps");
    world
        .api
        .fault(Trigger::Always("list configmaps"), ApiFault::Forbidden);
    let said = world.zk("connection-string zk --external").await.stderr;
    assert!(
        said.contains("set spec.") && said.contains("zk update"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn the_chart_is_told_its_own_values() {
    let world = applied("networkPolicy: isolated").await;
    let (server, file) = (listen(&world.api), tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&file, document("networkPolicy: false")).unwrap();
    let mut command = subprocess::zk(&["apply", "-s", &server, "-f"]);
    let output = command.arg(file.path()).env("KUBECTL_ZK_CHART", "true");
    let stderr = String::from_utf8(output.output().unwrap().stderr).unwrap();
    assert!(
        stderr.contains("add the chart value `weakenSecurity: true`"),
        "{stderr}"
    );
    let commit = "with these lines:\nweakenSecurity: [\"networkPolicy\"]\n";
    assert!(stderr.contains(commit), "{stderr}");
}

#[tokio::test(start_paused = true)]
async fn no_complaint_about_a_value_prints_its_password() {
    let world = applied("").await;
    for spec in [
        "jvmFlags: Dpassword=hunter2",
        "config: {my.token: '\"hunter2\"'}",
    ] {
        let stderr = apply(&world, spec, "--dry-run").await.stderr;
        assert!(
            stderr.contains("(left out)") && !stderr.contains("hunter"),
            "{stderr}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_pod_of_the_chart_stops_when_it_is_replaced_and_records_an_invalid_file() {
    let world = applied("").await;
    let map = serde_json::json!({"metadata": {"name": "zk-apply"}, "data": {"release": "2-b"}});
    world.api.store(|it| it.put("configmaps", "default", map));
    let (server, file) = (listen(&world.api), tempfile::NamedTempFile::new().unwrap());
    let run = |release, spec| {
        std::fs::write(&file, document(spec)).unwrap();
        let mut command = subprocess::zk(&["apply", "-s", &server, "-f"]);
        command
            .arg(file.path())
            .env("KUBECTL_ZK_CHART", "zk")
            .env("KUBECTL_ZK_RELEASE", release);
        String::from_utf8(command.output().unwrap().stderr).unwrap()
    };
    let stderr = run("1-a", "memory: 2Gi");
    assert!(stderr.contains("has replaced release 1-a"), "{stderr}");
    assert_eq!(world.api.changes(), "");
    run("2-b", "memory: much");
    let status = world.zk("status zk").await.stdout;
    assert!(
        status.contains("release 2-b failed") && status.contains("much"),
        "{status}"
    );
}

#[tokio::test(start_paused = true)]
async fn only_a_creation_ends_with_the_address_of_the_clients() {
    let (world, spec) = (empty(3), "tls: both");
    let address = "clients connect to zk-client.default.svc:2182 over TLS\n";
    for (flags, is_creation) in [("--dry-run", false), ("", true), ("", false)] {
        let said = apply(&world, spec, flags).await;
        let has_address = said.succeeded().stderr.ends_with(address);
        assert_eq!(has_address, is_creation, "{said}");
    }
}
