//! `monitoring`: its output, checked with Prometheus's own `promtool`, and its advice.

mod alerts;
mod documentation;
mod output;
mod promtool;
mod scenario;
mod selectors;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rcgen::CertificateParams;
use rcgen::KeyPair;
use serde_json::Value;

use crate::fake::World;

/// A cluster on which `create zk FLAGS` was run.
async fn created(flags: &str) -> World {
    let world = World::default();
    world
        .zk(&format!("create zk -q --no-wait --metrics {flags}"))
        .await
        .succeeded();
    world.api.reset();
    world
}

/// Returns the output of `monitoring zk --for KIND`.
async fn printed(world: &World, kind: &str) -> String {
    let outcome = world.zk(&format!("monitoring zk --for {kind}")).await;
    outcome.succeeded().stdout.clone()
}

fn parsed(text: &str) -> Value {
    serde_saphyr::from_str(text).unwrap()
}

fn rules(file: &str) -> Vec<Value> {
    parsed(file)["groups"][0]["rules"]
        .as_array()
        .unwrap()
        .clone()
}

/// Replaces a Secret's certificate with one that expires at this Unix time.
fn set_expiry(world: &World, secret: &str, seconds: u64) {
    let mut params = CertificateParams::default();
    params.not_before = rcgen::date_time_ymd(1970, 1, 1);
    params.not_after = params.not_before + std::time::Duration::from_secs(seconds);
    let certificate = params.self_signed(&KeyPair::generate().unwrap()).unwrap();
    let encoded = BASE64_STANDARD.encode(certificate.pem());
    world.api.store(|store| {
        store.change("secrets", secret, |it| {
            it["data"]["tls.crt"] = encoded.into();
        });
    });
}
