//! The helper pod of `restore` and `repair --quorum`: what `fill.sh`, `read.sh` and `swap.sh` do to a disk of the model.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;
use serde_json::json;

use crate::backup::disk_archives::packed;
use crate::fake::objects::Store;
use crate::search::data;
use crate::search::ensemble_model::Disk;
use crate::search::ensemble_model::EnsembleModel;
use crate::search::member_list::FIRST;
use crate::search::member_list::MemberList;
use crate::search::model_sync::HELPER;
use crate::search::model_sync::one;
use crate::search::model_sync::uid;
use crate::search::model_sync::variable;

const LOCKED: &str = "another process still uses this disk";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Script {
    Fill,
    FillBeside,
    Read,
    Swap,
}

/// A helper pod whose claim exists.
pub(crate) struct Helper {
    pub(crate) uid: String,
    /// The ensemble UUID that the script was given.
    pub(crate) uuid: String,
    script: Script,
    claim: String,
}

impl Helper {
    pub(crate) fn running(store: &Store) -> Option<Self> {
        Self::in_phase(store, "Running")
    }

    fn in_phase(store: &Store, phase: &str) -> Option<Self> {
        let pod = one(store, "pods", HELPER).filter(|it| it["status"]["phase"] == phase)?;
        if pod["status"]["conditions"][0]["reason"] == "Unschedulable" {
            return None;
        }
        let claim = pod["spec"]["volumes"][0]["persistentVolumeClaim"]["claimName"].as_str()?;
        let text = &pod["spec"]["containers"][0]["command"][2];
        let script = match variable(pod, "BESIDE") {
            Some("") => Script::Fill,
            Some(_) => Script::FillBeside,
            None if text == include_str!("../../../src/manifest/files/read.sh") => Script::Read,
            None => Script::Swap,
        };
        Some(Self {
            uid: uid(pod),
            uuid: variable(pod, "ENSEMBLE")?.to_owned(),
            script,
            claim: uid(one(store, "persistentvolumeclaims", claim)?),
        })
    }

    /// Starts a new helper pod. It stays pending while its claim is missing or being deleted.
    pub(crate) fn start(store: &mut Store, disks: &mut EnsembleModel) {
        if one(store, "pods", HELPER).is_some_and(|pod| pod["status"].is_null()) {
            set_status(store, "Pending", &json!({"waiting": {}}));
        }
        let pending = Self::in_phase(store, "Pending");
        let Some(helper) = pending.filter(|it| !disks.claims[&it.claim].going) else {
            return;
        };
        let disk = &disks.claims[&helper.claim];
        match helper.script {
            Script::Read | Script::Swap if helper.is_locked_out(disks) => exit(store, Err(LOCKED)),
            Script::Read if !disk.empty && disk.owner != Some(helper.owner()) => {
                exit(store, Err("the data belongs to another ensemble"));
            }
            Script::Swap => exit(store, helper.swap(disks)),
            _ => set_status(store, "Running", &json!({"running": {}})),
        }
    }

    /// What the pod sends on a new connection.
    pub(crate) fn greeting(&self, disks: &EnsembleModel) -> Vec<u8> {
        let disk = &disks.claims[&self.claim];
        let archive = match self.script {
            Script::Read if disk.empty => packed(&[]),
            Script::Read => data::archive(1 + 1000 * disk.generation, disk.last),
            _ => return b"ready".to_vec(),
        };
        [format!("ready{:020}", archive.len()).into_bytes(), archive].concat()
    }

    /// Writes an uploaded snapshot to the disk. Returns whether that succeeded.
    pub(crate) fn receive(
        &self,
        store: &mut Store,
        disks: &mut EnsembleModel,
        sent: &[u8],
    ) -> bool {
        let last = data::last_write(sent.strip_prefix(b"go\n").unwrap());
        let result = self.fill(disks, last);
        exit(store, result);
        result.is_ok()
    }

    fn fill(&self, disks: &mut EnsembleModel, last: u64) -> Result<(), &'static str> {
        if self.is_locked_out(disks) {
            return Err(LOCKED);
        }
        disks.claims.get_mut(&self.claim).unwrap().seed = Some((self.uuid.clone(), last));
        match self.script {
            Script::Fill => self.swap(disks),
            _ => Ok(()),
        }
    }

    fn swap(&self, disks: &mut EnsembleModel) -> Result<(), &'static str> {
        let disk = disks.claims.get_mut(&self.claim).unwrap();
        if let Some((_, last)) = disk.seed.take_if(|(uuid, _)| *uuid == self.uuid) {
            disks.swaps += 1;
            let list = MemberList {
                version: FIRST * u64::from(1 + 1000 * disks.swaps),
                ..MemberList::of(1..=1)
            };
            *disk = Disk {
                going: disk.going,
                last,
                list: Some(list),
                owner: Some(self.owner()),
                generation: disks.swaps,
                ..Disk::default()
            };
        }
        let is_there = disk.owner == Some(self.owner());
        is_there
            .then_some(())
            .ok_or("the new data is not on this disk")
    }

    fn is_locked_out(&self, disks: &EnsembleModel) -> bool {
        let mut servers = disks.servers.values();
        servers.any(|it| it.claim == self.claim && it.began && !it.refused)
    }

    /// The UUID as the Secret stores it.
    fn owner(&self) -> String {
        STANDARD.encode(&self.uuid)
    }
}

fn exit(store: &mut Store, result: Result<(), &str>) {
    let phase = result.map_or("Failed", |()| "Succeeded");
    let end = json!({"exitCode": i32::from(result.is_err()), "message": result.err()});
    set_status(store, phase, &json!({"terminated": end}));
}

fn set_status(store: &mut Store, phase: &str, state: &Value) {
    let version = store.version();
    store.change("pods", HELPER, |pod| {
        pod["metadata"]["resourceVersion"] = version;
        pod["status"] = json!({"phase": phase, "containerStatuses": [{
            "name": "restore", "image": "", "imageID": "", "ready": true, "restartCount": 0, "state": state,
        }]});
    });
}
