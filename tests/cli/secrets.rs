//! The superuser's password stays in the Secret: no verb prints it or its digest.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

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
