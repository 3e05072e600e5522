//! Runs a verb after an outside edit, in memory or on the test bed. No command may lose a disk,
//! touch a user's copy or stop a majority, and the advice of one that fails must make it succeed.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering;

use serde_json::Value;
use serde_json::json;

use crate::outside_edits::table::Edit;
use crate::outside_edits::table::Verb;

const CLAIM: &str = "persistentvolumeclaim";
const KINDS: [&str; 7] = [
    "statefulset",
    "pod",
    CLAIM,
    "service",
    "secret",
    "configmap",
    "poddisruptionbudget",
];
const RECONCILE: &str = "update zk --force-conflicts";

/// The objects by kind and name.
type Objects = BTreeMap<(&'static str, String), Value>;

pub(crate) struct Ran {
    pub(crate) succeeded: bool,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    /// The smallest number of servers that ran at any time during the command.
    pub(crate) fewest_running: usize,
}

/// A namespace with the ensemble `zk` of three servers.
pub(crate) trait Cluster {
    /// Runs `kubectl zk LINE --yes`.
    async fn plugin(&self, line: &str) -> Ran;
    /// Runs kubectl, and lets the controllers react.
    fn kubectl(&self, words: &[&str]);
    fn list(&self, kind: &str) -> Vec<Value>;
    fn create(&self, kind: &str, object: Value);
}

pub(crate) fn is_running_server(pod: &Value) -> bool {
    let name = name(pod);
    name.starts_with("zk-server-")
        && name.ends_with("-0")
        && pod["status"]["phase"] == "Running"
        && stays(pod)
}

/// Makes the edit, runs its own verb, and reverts what is left of the edit.
pub(crate) async fn try_and_revert(cluster: &impl Cluster, edit: &Edit) {
    try_pair(cluster, edit, edit.verb).await;
    for command in edit.undo {
        run_either(cluster, command).await.unwrap();
    }
    run_checked(cluster, RECONCILE).await.unwrap();
    for (kind, name) in objects(cluster).keys().filter(|it| is_foreign(it)) {
        cluster.kubectl(&["delete", kind, name, "--wait=false"]);
    }
}

pub(crate) async fn try_pair(cluster: &impl Cluster, edit: &Edit, verb: Verb) {
    static SERIAL: AtomicUsize = AtomicUsize::new(0);
    let serial = SERIAL.fetch_add(1, Ordering::Relaxed).to_string();
    let folder = tempfile::tempdir().unwrap();
    run_commands(cluster, edit.commands);
    for line in verb {
        let mut line = line
            .replace("{n}", &serial)
            .replace("{dir}", folder.path().to_str().unwrap());
        let mut errors = Vec::new();
        while let Err(error) = run_checked(cluster, &line).await {
            errors.push(error.clone());
            assert!(
                !edit.is_harmless || verb != edit.verb && !edit.name.ends_with("/copied"),
                "{line} must succeed: {error}"
            );
            assert!(
                errors.len() < 3,
                "the advice of {line} does not help: {}",
                errors.join("\n")
            );
            follow_advice(cluster, &mut line, &error).await;
        }
    }
}

/// Types the commands that an error suggests. If they only inspect, types those of `status`.
async fn follow_advice(cluster: &impl Cluster, line: &mut String, error: &str) {
    if let Some((_, rest)) = error.split_once("ask its owner to stop it: kubectl describe ") {
        let (pods, _) = rest.split_once(" -n ").unwrap();
        return run_commands(cluster, &[&format!("delete {pods}")]);
    }
    if error.contains("set spec.disruptionBudget to false") {
        *line = line.replace("zk.yaml", "zk-without-budget.yaml");
        return;
    }
    // The other way out is a restore from copies of the disks, which the incident tests follow.
    if let Some((_, rest)) = error.split_once("to give up its data, add server ") {
        let (id, _) = rest.split_once(" to --lost").unwrap();
        return line.extend([" --lost ", id]);
    }
    let hints = error
        .lines()
        .filter(|it| it.starts_with("hint: ") && !it.contains("--undo"))
        .filter(|it| !it.starts_with("hint: if its node is gone"));
    let mut cures: Vec<String> = hints.filter_map(changing_command).collect();
    if cures.is_empty() && error.contains("--force-conflicts") {
        line.push_str(" --force-conflicts");
    } else if cures.is_empty() {
        let status: Value = serde_json::from_str(&cluster.plugin("status zk -o json").await.stdout)
            .unwrap_or_default();
        let findings = status["findings"].as_array().into_iter().flatten();
        cures.extend(
            findings
                .filter_map(|it| changing_command(it["fix"].as_str()?))
                .take(1),
        );
    }
    for cure in cures {
        assert!(
            !cure.starts_with("delete") || !cure.contains("-copy"),
            "the advice deletes what belongs to others: {error}"
        );
        let result = run_either(cluster, &cure).await;
        assert_eq!(result, Ok(()), "{cure}, after: {error}");
    }
}

/// Runs a command of the plugin or of kubectl.
async fn run_either(cluster: &impl Cluster, command: &str) -> Result<(), String> {
    if let Some(line) = command.strip_prefix("zk ") {
        return run_checked(cluster, line).await;
    }
    run_commands(cluster, &[command]);
    Ok(())
}

/// Returns the arguments of the kubectl command in a hint, without the namespace.
fn changing_command(hint: &str) -> Option<String> {
    let (command, _) = hint.split_once("kubectl ")?.1.rsplit_once(" -n ")?;
    let reads = ["get", "describe", "logs", "zk status", "zk logs", "zk diff"];
    (!reads.iter().any(|it| command.starts_with(it))).then(|| command.to_owned())
}

/// Runs the plugin, and asserts that it did no harm. Returns the diagnostics if it failed.
async fn run_checked(cluster: &impl Cluster, line: &str) -> Result<(), String> {
    let before = objects(cluster);
    let ran = cluster.plugin(line).await;
    let after = objects(cluster);
    let said = format!("{line}: {}", ran.stderr);
    for (key, old) in before.iter().filter(|(_, it)| stays(it)) {
        let (kind, name) = key;
        let new = after.get(key).filter(|it| stays(it));
        let same = new.filter(|it| it["metadata"]["uid"] == old["metadata"]["uid"]);
        if is_foreign(key) {
            assert_eq!(
                same.map(marks),
                Some(marks(old)),
                "{kind}/{name} is not the ensemble's: {said}"
            );
        } else if *kind == CLAIM && name.starts_with("data-zk-") {
            let must_go = ran.succeeded && deletes_disk(line, name);
            assert!(
                same.is_some() || must_go,
                "DATA LOSS: {name} is gone: {said}"
            );
            assert!(
                same.is_none() || !must_go || line.contains("--delete-data"),
                "{name} was kept: {said}"
            );
        } else if let Some(new) = new.filter(|_| *kind == "pod" && is_running_server(old)) {
            assert!(has_disk(new), "DATA LOSS: {name} has no disk: {said}");
            assert!(
                is_reachable(new, &after) || !is_reachable(old, &before),
                "no Service leads to {name}: {said}"
            );
        }
    }
    let running = before.values().filter(|it| is_running_server(it)).count();
    let may_stop = [
        "delete zk",
        "restore zk",
        "repair zk --quorum",
        "scale zk --replicas 1",
    ];
    let may_stop = ran.succeeded && may_stop.iter().any(|it| line.starts_with(it));
    assert!(
        may_stop || running.min(2) <= ran.fewest_running,
        "a majority stopped: {said}"
    );
    if ran.succeeded {
        Ok(())
    } else {
        Err(ran.stderr)
    }
}

/// Whether deleting this claim is the documented effect of the command.
fn deletes_disk(line: &str, claim: &str) -> bool {
    let is_of = |id: &str| claim == format!("data-zk-server-{id}-0");
    match line.split(' ').collect::<Vec<_>>()[..] {
        ["replace", _, _, id, ..] => is_of(id),
        ["restore", ..]
        | ["repair", _, "--quorum", ..]
        | ["scale", _, "--replicas", "1", "--delete-data", ..] => !is_of("1"),
        ["delete", _, "--delete-data", ..] | ["update", _, "--replace-disks", ..] => true,
        _ => false,
    }
}

pub(crate) fn run_commands(cluster: &impl Cluster, commands: &[&str]) {
    let get = |kind, wanted: &str| {
        cluster
            .list(kind)
            .into_iter()
            .find(|it| name(it) == wanted)
            .unwrap()
    };
    let commands: Vec<Vec<String>> = commands
        .iter()
        .map(|it| shlex::split(it).unwrap())
        .collect();
    for words in &commands {
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        match words[..] {
            ["copy", kind, name] => cluster.create(kind, copy(kind, get(kind, name))),
            ["own", kind, name, owner_kind, owner_name] => {
                let owner = get(owner_kind, owner_name);
                let reference = json!({"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": owner_name, "uid": owner["metadata"]["uid"]});
                let patch = json!({"metadata": {"ownerReferences": [reference]}});
                cluster.kubectl(&[
                    "patch",
                    kind,
                    name,
                    "--type=merge",
                    "-p",
                    &patch.to_string(),
                ]);
            }
            _ => cluster.kubectl(&words),
        }
    }
}

/// Returns a copy with the original's labels and annotations, which starts no second server.
fn copy(kind: &str, mut object: Value) -> Value {
    let remove = |from: &mut Value, keys: &[&str]| {
        from.as_object_mut()
            .unwrap()
            .retain(|key, _| !keys.contains(&key.as_str()));
    };
    object["metadata"] = json!({"name": format!("{}-copy", name(&object)), "labels": object["metadata"]["labels"], "annotations": marks(&object)});
    remove(&mut object, &["status"]);
    match kind {
        "statefulset" => object["spec"]["replicas"] = 0.into(),
        "service" | CLAIM => remove(
            &mut object["spec"],
            &["clusterIP", "clusterIPs", "volumeName"],
        ),
        "pod" => {
            object["spec"]["terminationGracePeriodSeconds"] = 1.into();
            let container = &mut object["spec"]["containers"][0];
            container["command"] = json!(["bash", "-c", "sleep 3600"]);
            remove(
                container,
                &["ports", "lifecycle", "livenessProbe", "startupProbe"],
            );
        }
        _ => {}
    }
    object
}

fn objects(cluster: &impl Cluster) -> Objects {
    let of_kind = |kind| {
        cluster
            .list(kind)
            .into_iter()
            .map(move |it| ((kind, name(&it).to_owned()), it))
    };
    KINDS.into_iter().flat_map(of_kind).collect()
}

fn is_foreign((kind, name): &(&str, String)) -> bool {
    name.ends_with("-copy") || *kind == CLAIM && name.ends_with("-1")
}

/// The plugin's annotations.
fn marks(object: &Value) -> Value {
    let all = object["metadata"]["annotations"].as_object().cloned();
    all.into_iter()
        .flatten()
        .filter(|(key, _)| key.starts_with("kubectl-zk/"))
        .collect()
}

fn has_disk(pod: &Value) -> bool {
    let mut mounts = pod["spec"]["containers"][0]["volumeMounts"]
        .as_array()
        .unwrap()
        .iter();
    let data = &mounts.find(|it| it["mountPath"] == "/data").unwrap()["name"];
    let mut volumes = pod["spec"]["volumes"].as_array().unwrap().iter();
    volumes.any(|it| it["name"] == *data && it["persistentVolumeClaim"].is_object())
}

fn is_reachable(pod: &Value, objects: &Objects) -> bool {
    let peer = name(pod).replace("server", "peer").replace("-0", "");
    let selector = objects
        .get(&("service", peer))
        .and_then(|it| it["spec"]["selector"].as_object());
    selector.is_some_and(|it| {
        it.iter()
            .all(|(key, value)| pod["metadata"]["labels"][key] == *value)
    })
}

fn name(object: &Value) -> &str {
    object["metadata"]["name"].as_str().unwrap()
}

fn stays(object: &Value) -> bool {
    object["metadata"]["deletionTimestamp"].is_null()
}
