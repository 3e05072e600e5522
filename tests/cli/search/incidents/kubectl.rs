//! The plain kubectl commands that cause faults or that `status` may print.

use std::collections::BTreeMap;

use serde_json::Value;
use serde_json::json;

use crate::fake::api_request::ApiRequest;
use crate::fake::objects;
use crate::fake::objects::Store;
use crate::fake::objects::is_selected;
use crate::search::platform::CLAIMS;
use crate::search::platform::key;
use crate::search::platform::volumes::VOLUMES;

fn resource(kind: &str) -> String {
    match kind.split('.').next().unwrap_or_default() {
        "pv" => VOLUMES.to_owned(),
        "pvc" => CLAIMS.to_owned(),
        "sts" => "statefulsets".to_owned(),
        "pdb" => "poddisruptionbudgets".to_owned(),
        "networkpolicy" => "networkpolicies".to_owned(),
        kind => format!("{}s", kind.trim_end_matches('s')),
    }
}

/// Runs the words after `kubectl`.
pub(super) fn run(store: &mut Store, words: &[&str]) -> Result<(), String> {
    let (mut operands, mut flags) = (Vec::new(), BTreeMap::new());
    let mut rest = words[1..].iter().copied();
    while let Some(word) = rest.next() {
        if ["-n", "-p", "-l", "--type", "--replicas", "--context"].contains(&word) {
            flags.insert(word, rest.next().unwrap_or_default());
        } else if word.starts_with('-') {
            flags.extend([word.split_once('=').unwrap_or((word, ""))]);
        } else {
            operands.push(word);
        }
    }
    let value = |flag: &str| {
        serde_json::from_str::<Value>(flags.get(flag).unwrap_or(&""))
            .map_err(|it| format!("{flag}: {it}"))
    };
    let (verb, body) = match words[0] {
        "wait" if flags.get("--for") == Some(&"delete") && operands[0] == "pvc" => {
            let exists = store.objects.contains_key(&key(CLAIMS, operands[1]));
            return if exists {
                Err("timed out waiting for the condition".to_owned())
            } else {
                Ok(())
            };
        }
        "create" if operands[0] == "configmap" => {
            let (key, value) = flags["--from-literal"].split_once('=').unwrap();
            let map = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": operands[1]}, "data": {key: value}});
            store.put("configmaps", "default", map);
            return Ok(());
        }
        "create" if operands[0] == "secret" => {
            let secret = json!({"metadata": {"name": operands[2]}, "data": {"k": "dg=="}});
            store.put("secrets", "default", secret);
            return Ok(());
        }
        "get" | "describe" | "logs" | "exec" | "wait" => return Ok(()),
        "cordon" | "uncordon" => {
            operands.insert(0, "node");
            (
                "patch",
                json!({"spec": {"unschedulable": words[0] == "cordon"}}),
            )
        }
        "scale" => ("patch", json!({"spec": {"replicas": value("--replicas")?}})),
        "label" => {
            let labels = operands.extract_if(.., |it| it.contains('='));
            let labels: BTreeMap<_, _> = labels.filter_map(|it| it.split_once('=')).collect();
            ("patch", json!({"metadata": {"labels": labels}}))
        }
        "patch" => ("patch", value("-p")?),
        "delete" => ("delete", Value::Null),
        other => return Err(format!("the search does not know kubectl {other}")),
    };
    let mut request = ApiRequest {
        verb,
        body,
        group: String::new(),
        resource: String::new(),
        namespace: None,
        name: None,
        query: flags
            .get("-l")
            .map(|it| ("labelSelector".to_owned(), (*it).to_owned()))
            .into_iter()
            .collect(),
        apply: false,
    };
    let targets: Vec<_> = if flags.contains_key("--all") || flags.contains_key("-l") {
        let kinds: Vec<_> = operands[0].split(',').map(resource).collect();
        let selected = store.objects.iter().filter(|(key, it)| {
            kinds.contains(&key.0) && key.1 == "default" && is_selected(&request, it)
        });
        selected.map(|(key, _)| key.clone()).collect()
    } else {
        let named = operands
            .iter()
            .skip(usize::from(!operands[0].contains('/')));
        let named = named.map(|it| it.split_once('/').unwrap_or((operands[0], it)));
        named
            .map(|(kind, name)| key(&resource(kind), name))
            .collect()
    };
    if targets.is_empty() {
        return Err("no resources found".to_owned());
    }
    for (resource, namespace, name) in targets {
        (request.resource, request.namespace, request.name) =
            (resource, Some(namespace), Some(name));
        let key = objects::key(&request);
        let before = store.objects.get(&key).cloned();
        let (code, response) = store.answer(&request);
        if let Some(before) = before.filter(|_| words[0] == "label") {
            store.record_edit(&key, &before, true);
        }
        if code != 200 && !(code == 404 && flags.contains_key("--ignore-not-found")) {
            return Err(response["message"].to_string());
        }
    }
    Ok(())
}
