//! The superuser's password stays in the Secret: no verb prints it or its digest. Nor does any
//! output show the value of a system property that is not known to be harmless.

use std::fs::File;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::read::GzDecoder;

use crate::apply::applied;
use crate::apply::apply;
use crate::apply::document;
use crate::apply::with_file;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::trace;

/// The password and its digest: plain, base64-encoded, and as a stray `{:?}` would print them.
fn secrets(world: &World) -> Vec<String> {
    let identity = world.api.object("secrets", "zk-identity").unwrap();
    let forms = |key: &str| {
        let encoded = identity["data"][key].as_str().unwrap().to_owned();
        let bytes = BASE64_STANDARD.decode(&encoded).unwrap();
        let bare = String::from_utf8(bytes.clone()).unwrap();
        let digest = bare.trim_start_matches("super:").to_owned();
        [encoded, digest, format!("{bytes:?}")]
    };
    [forms("password"), forms("superDigest")].concat()
}

#[tokio::test(start_paused = true)]
async fn no_verb_tells_the_password() {
    let world = World::default();
    let mut said = String::new();
    for how in [
        ApiFault::Message(422, "no"),
        ApiFault::DropResponse,
        ApiFault::Forbidden,
    ] {
        world.api.fault(Trigger::Once("create secrets"), how);
        said += &world.zk("create zk -v9").await.to_string();
    }
    for line in [
        "create zk -v9",
        "create zk -v9 -o yaml",
        "create zk --dry-run=client -o json -v9",
        "create zk --dry-run=server -o json -v9",
        "status -v9 -o wide",
        "status zk -v9 -o yaml",
        "status zk -v9 -o json",
        "exec zk conf envi mntr -v9",
        "exec zk srvr -o json -v9",
        "top zk -o json -v9",
        "update zk --metrics -v9",
        "monitoring zk -v9",
        "restart zk -v9",
        "update zk --memory 2Gi --storage 9Gi --dry-run -v9",
        "update zk --memory 2Gi --storage 9Gi -o json -v9",
        "update zk --undo -v9",
        "replace zk --id 3 --yes -o yaml -v9",
        "diff zk -o json -v9",
        "delete zk -v9 --dry-run",
        "delete zk -v9 --dry-run=server",
        "delete zk -v9 --yes",
        "create zk -v9",
    ] {
        said += &world.zk(line).await.succeeded().to_string();
    }
    let secrets = secrets(&world);
    let differs = "diff zk --image zookeeper:3.9.4 -o yaml -v9";
    said += &world.zk(differs).await.failed().to_string();
    said += &world
        .zk("delete zk --delete-data --yes -v9")
        .await
        .succeeded()
        .to_string();
    let trace = trace::captured();
    assert!(
        trace.contains("POST /api/v1/namespaces/default/secrets"),
        "{trace}"
    );
    for secret in secrets {
        assert!(!said.contains(&secret), "{secret} in {said}");
        assert!(!trace.contains(&secret), "{secret} in {trace}");
    }
}

/// `--with-identity` prints a fresh one, for users who seal secrets themselves.
#[tokio::test(start_paused = true)]
async fn with_identity_prints_the_secret() {
    let world = World::default();
    let outcome = world.zk("create zk --dry-run=client --with-identity").await;
    assert!(outcome.succeeded().stdout.contains("\n  superDigest: "));
}

/// Asserts that no output has the word `canary` of these settings, and that each plan has `shown`.
async fn assert_hidden(spec: &str, shown: &str) {
    let (world, folder) = (applied("").await, tempfile::tempdir().unwrap());
    let mut plans = Vec::new();
    for line in [
        "diff",
        "diff -o json",
        "apply --dry-run",
        "apply --dry-run -o json",
        "apply --yes",
    ] {
        plans.push(with_file(&world, line, document(spec)).await);
    }
    plans.push(world.zk("update zk --undo --dry-run").await);
    plans.push(apply(&world, "", "--dry-run").await);
    for plan in plans.iter().map(ToString::to_string) {
        assert!(!plan.contains("canary") && plan.contains(shown), "{plan}");
    }
    let mut said = String::new();
    for line in [
        "status zk -o json",
        "check zk",
        "backup zk -o FOLDER/zk.tgz",
        "backup show FOLDER/zk.tgz -o json",
        "report zk -o FOLDER/report.tgz",
    ] {
        let line = line.replace("FOLDER", folder.path().to_str().unwrap());
        said += &world.zk(&line).await.succeeded().to_string();
    }
    let report = GzDecoder::new(File::open(folder.path().join("report.tgz")).unwrap());
    said += &std::io::read_to_string(report).unwrap();
    assert_eq!(said.lines().find(|it| it.contains("canary")), None);
}

#[tokio::test(start_paused = true)]
async fn only_harmless_properties_in_the_jvm_flags_are_shown() {
    let shown =
        "-Djute.maxbuffer=4194304 -Dzookeeper.connection_throttle_tokens=9 -XX:MaxGCPauseMillis=50";
    let hidden = "-Dnewrelic.config.license_key=canary -Ddd.api-key=canary -Dzookeeper.mine=canary \
        -Dotel.exporter.otlp.headers=Authorization=canary\t-DhookPath=/canary -javaagent:/a.jar=canary \
        -Dlogback.configurationFile=https://canary@localhost/l.xml \
        -Djava.security.auth.login.config=https://me:canary@localhost/jaas -Xrunx:key=canary -XX:OnError=/canary";
    assert_hidden(&format!("jvmFlags: '{hidden} {shown}'"), shown).await;
}

#[tokio::test(start_paused = true)]
async fn properties_in_the_pod_template_are_hidden() {
    let spec = r#"podTemplate: {spec: {containers: [{name: agent, image: localhost/agent,
        args: ['-Dkey=a canary'],
        env: [{name: JAVA_OPTS, value: '-Da="b canary" "-Db=c canary" -Xss2m'}]}]}}"#;
    assert_hidden(spec, "-Xss2m").await;
}

#[tokio::test(start_paused = true)]
async fn only_known_keys_of_zoo_cfg_are_shown() {
    let spec =
        "config: {vendor.license: canary, metricsProvider.key: '\"canary\"', snapCount: 54321}";
    assert_hidden(spec, "54321").await;
    let pasted = apply(
        &World::default(),
        "config: {vendor.license: (left out)}",
        "",
    )
    .await;
    assert!(pasted.stderr.contains("placeholder"), "{pasted}");
}
