//! TLS and logins: flags, objects, migrations, and the verbs `tls` and `user`.

mod certificates;
mod client_checks;
mod client_destinations;
mod client_secrets;
mod external_secret;
mod incidents;
mod lost_secrets;
mod migration;
mod objects;
mod own_jaas;
mod real_clients;
mod refusals;
mod request_counts;
mod users;

use std::collections::BTreeMap;

use base64::prelude::*;
use serde_json::Value;
use serde_json::json;

use crate::apply::pod_starts;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::members::Members;
use crate::fake::tls::decoded;

/// A cluster on which `create zk FLAGS` was run.
pub(crate) async fn created(flags: &str) -> World {
    let world = World::default();
    let mut members = Members::new(3, 0, 1);
    if flags.contains("--tls=only") {
        members.listed_on_loopback = [1, 2, 3].into();
    }
    world.servers.set_members(members);
    world.zk(&format!("create zk -q {flags}")).await.succeeded();
    world.api.reset();
    world
}

/// Gives the intent ConfigMap the defaults of 0.1.2.
pub(crate) fn remove_protections(intent: &mut Value) {
    let text = &mut intent["data"]["ensemble.json"];
    let mut settings: Value = text.as_str().unwrap().parse().unwrap();
    settings["security"]
        .as_object_mut()
        .unwrap()
        .remove("quorumTls");
    let defaults = settings["defaults"]["config"].as_object_mut().unwrap();
    defaults.retain(|key, _| !key.starts_with("4lw.") && !key.starts_with("admin."));
    if settings["networkPolicyMode"] == "namespace" {
        settings["networkPolicyMode"] = "open".into();
    }
    *text = settings.to_string().into();
    remove_safeguards(intent);
}

pub(crate) fn remove_safeguards(intent: &mut Value) {
    let text = &mut intent["data"]["ensemble.json"];
    let mut settings: Value = text.as_str().unwrap().parse().unwrap();
    settings["defaults"]
        .as_object_mut()
        .unwrap()
        .remove("safeguards");
    *text = settings.to_string().into();
}

/// Like [`created`], but without the protections, as 0.1.2 created it. The flags must not need TLS.
pub(crate) async fn created_unprotected(flags: &str) -> World {
    let mut intent = created(flags).await.api.object("configmaps", "zk").unwrap();
    remove_protections(&mut intent);
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world
        .api
        .store(|it| it.put("configmaps", "default", intent));
    world.zk("create zk -q").await.succeeded();
    world.api.reset();
    world
}

/// The data of all Secrets, by name.
fn secrets(world: &World) -> BTreeMap<String, Value> {
    let names = world.api.names();
    let names = names.iter().filter_map(|it| it.strip_prefix("secrets/"));
    names
        .map(|it| {
            (
                it.to_owned(),
                world.api.object("secrets", it).unwrap()["data"].take(),
            )
        })
        .collect()
}

fn value(world: &World, secret: &str, key: &str) -> String {
    decoded(&world.api.object("secrets", secret).unwrap(), key)
}

/// Stores a Secret that the plugin did not create.
pub(crate) fn put_secret(world: &World, name: &str, values: &[(&str, &str)]) {
    let data: BTreeMap<&str, String> = values
        .iter()
        .map(|(key, text)| (*key, BASE64_STANDARD.encode(text)))
        .collect();
    let secret =
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "data": data});
    world
        .api
        .store(|store| store.put("secrets", "default", secret));
}

/// The number of pods that were started after the first three.
pub(crate) fn restarts(world: &World) -> usize {
    pod_starts(world) - 3
}

/// Asserts that a command fails without changing anything, and returns its exit code and message.
pub(crate) async fn refusal(world: &World, line: &str) -> String {
    world.api.reset();
    let outcome = world.zk(line).await;
    assert_ne!(outcome.exit.code(), 0, "{line}: {outcome}");
    assert_eq!(world.api.applied_changes(), "", "{line}");
    format!(
        "$ {line} (exit {})\n{}",
        outcome.exit.code(),
        outcome.stderr
    )
}

/// Asserts that a command prints a text, wherever its lines break.
async fn says(world: &World, line: &str, text: &str) -> Outcome {
    let outcome = world.zk(line).await;
    let output = format!("{} {}", outcome.stdout, outcome.stderr);
    let words: Vec<&str> = output.split_whitespace().collect();
    assert!(words.join(" ").contains(text), "{line}: {outcome}");
    outcome
}

/// The ids of the findings that a command reports.
pub(crate) async fn findings(world: &World, line: &str) -> Vec<String> {
    let view: Value =
        serde_json::from_str(&world.zk(&format!("{line} -o json")).await.stdout).unwrap();
    let findings = view["findings"].as_array().unwrap().iter();
    findings
        .map(|it| it["id"].as_str().unwrap().to_owned())
        .collect()
}
