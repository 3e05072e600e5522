//! Volumes for the fake cluster, and a user who pastes the first command that `status` prints.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;

pub(super) const CLAIMS: &str = "persistentvolumeclaims";

fn merge(object: &mut Value, patch: &Value) {
    match patch.as_object() {
        Some(fields) => fields
            .iter()
            .for_each(|(key, it)| merge(&mut object[key], it)),
        None => *object = patch.clone(),
    }
}

/// Adds a volume that refers to a server's claim, with `more` merged into it.
pub(super) fn add_volume(world: &World, name: &str, id: u8, more: &Value) {
    let claim = format!("data-zk-server-{id}-0");
    let mut volume = json!({
        "metadata": {"name": name},
        "spec": {
            "capacity": {"storage": "2Gi"},
            "claimRef": {"namespace": "default", "name": claim, "uid": "old"},
            "persistentVolumeReclaimPolicy": "Retain",
            "storageClassName": "local",
        },
        "status": {"phase": "Released"},
    });
    merge(&mut volume, more);
    world
        .api
        .store(|it| it.put("persistentvolumes", "", volume));
}

/// Returns the command after `next:`, or nothing.
pub(super) async fn first_command(world: &World) -> String {
    let said = world.zk("status zk").await.to_string();
    let step = said.split_once("next: ").unwrap_or_default().1;
    let mut lines = step
        .lines()
        .take(2)
        .filter(|it| !it.contains("otherwise: "));
    let command = lines.find_map(|it| Some(&it[it.find("kubectl ")?..]));
    command.unwrap_or_default().replace(" -n default", "")
}

/// Runs the first command, agrees to its questions, and returns it.
pub(super) async fn paste(world: &World) -> String {
    let (line, folder) = (first_command(world).await, tempfile::tempdir().unwrap());
    assert!(!line.is_empty(), "{}", world.zk("status zk").await);
    let folder = folder.path().display();
    for command in line.split(" && ") {
        let command = command
            .replace("default-zk-", &format!("{folder}/"))
            .replace(" pvc ", " persistentvolumeclaim ");
        let words = shlex::split(&command).unwrap();
        let words: Vec<&str> = words.iter().skip(1).map(String::as_str).collect();
        match &words[..] {
            ["zk", rest @ ..] => {
                let more = match rest {
                    ["backup", _] => format!("-o {folder}"),
                    ["restore" | "repair", ..] => format!("--confirm zk --save-to {folder}"),
                    _ => "--yes".to_owned(),
                };
                let line = format!("{} {more}", rest.join(" "));
                world.zk(&line).await.succeeded();
            }
            ["patch", "pv", names @ .., "-p", patch] => world.api.store(|store| {
                for name in names {
                    let key = ["persistentvolumes", "", name].map(str::to_owned).into();
                    let volume = store.objects.get_mut(&key).unwrap();
                    merge(volume, &serde_json::from_str(patch).unwrap());
                }
            }),
            ["create", "namespace", name] => world
                .api
                .store(|it| it.put("namespaces", "", json!({"metadata": {"name": name}}))),
            words => world.api.store(|it| it.kubectl(words)),
        }
    }
    line
}
