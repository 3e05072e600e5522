//! The faults: how each begins, and what the cluster's administrator can do about it.

use kubectl_zk::testing::PodPart;
use kubectl_zk::testing::controlled_parts;
use serde_json::Value;

use crate::search::incidents::edits::Edit;
use crate::search::incidents::kubectl;
use crate::search::model_sync::one;
use crate::search::model_sync::uid;
use crate::search::platform::CLAIMS;
use crate::search::platform::Defect;
use crate::search::platform::heap;
use crate::search::platform::key;
use crate::search::platform::names;
use crate::search::platform::nodes;
use crate::search::platform::pod_state::PodState;
use crate::search::platform::pod_state::minutes_ago;
use crate::search::platform::quota;
use crate::search::platform::volumes;
use crate::search::world::World;

const NO_SPACE: &str = "\
2026-01-01 00:00:00,000 [myid:] - WARN  [QuorumPeer] - Exception when following the leader
java.io.IOException: No space left on device
\tat java.base/java.io.FileOutputStream.writeBytes(Native Method)
";

const NO_SPACE_TO_START: &str = "cannot write /data/conf/spare: is the disk full?";

const READ_ONLY: &str = "cannot write /data: is the disk full or read-only?";

const BAD_CHECKSUM: &str = "\
java.lang.RuntimeException: Unable to run quorum server
\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1204)
Caused by: java.io.IOException: CRC check failed
";

const NO_HEAP: &str = "\
# java.lang.OutOfMemoryError: Java heap space
#   Executing /bin/sh -c \"kill -9 71\"...
/zk/start: line 326:    71 Killed";

/// A part of a fault.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// Someone runs this command, in which `ID` and `NODE` stand for the server and its node.
    Kubectl(&'static str),
    /// The node is not ready, and never returns.
    DeadNode,
    /// The node is not ready until the administrator starts it.
    StoppedNode,
    /// The node takes no pod until it is uncordoned.
    Cordon,
    /// The node takes no pod until the administrator makes room.
    FullNode,
    /// Anti-affinity is required, and every node is taken until the administrator adds some.
    NoSpareNode,
    /// The server cannot join until its disk is expanded, replaced or cleaned.
    FullDisk,
    /// The same, but the start script already fails.
    FullDiskAtStart,
    /// The start script fails until the disk is replaced or repaired.
    ReadOnlyDisk,
    /// The server is silent until its pod is deleted.
    Hang,
    /// No StorageClass allows expansion.
    NoExpansion,
    /// The last write is unreadable, and the server exits until it has other data.
    Damage,
    /// Every server exits until it has a larger heap.
    FullHeap,
    /// There is room for one pod fewer until the administrator raises the quota.
    Quota,
    /// Someone edits or removes a field.
    Edit(Edit),
    /// The cluster no longer offers what this part asks for. The administrator helps only if `status`
    /// has no `update`.
    Withdrawal(PodPart),
}

const POD: Cause = Cause::Kubectl("delete pod zk-server-ID-0");
const CLAIM: Cause = Cause::Kubectl("delete pvc data-zk-server-ID-0");
const ALL_CLAIMS: Cause = Cause::Kubectl("delete pvc --all");

pub(super) type Row = (&'static str, &'static [Cause]);

/// The faults of nodes, disks and servers, and the deletions of objects.
#[rustfmt::skip]
pub(super) const FAULTS: [Row; 29] = [
    ("node-dead",             &[Cause::DeadNode]),
    ("node-dead-evicted",     &[Cause::DeadNode, POD]),
    ("node-deleted",          &[Cause::DeadNode, Cause::Kubectl("delete node NODE")]),
    ("node-stopped",          &[Cause::StoppedNode]),
    ("node-drained",          &[Cause::Cordon, POD]),
    ("node-full",             &[Cause::FullNode, POD]),
    ("disk-full",             &[Cause::FullDisk]),
    ("disk-full-fixed",       &[Cause::FullDisk, Cause::NoExpansion]),
    ("disk-full-at-start",    &[Cause::FullDiskAtStart]),
    ("disk-read-only",        &[Cause::ReadOnlyDisk]),
    ("disk-damaged",          &[Cause::Damage]),
    ("claim-terminating",     &[CLAIM]),
    ("claims-terminating",    &[ALL_CLAIMS]),
    ("claims-no-spare-node",  &[Cause::NoSpareNode, ALL_CLAIMS]),
    ("server-hung",           &[Cause::Hang]),
    ("heap-full",             &[Cause::FullHeap]),
    ("quota-full",            &[Cause::Quota, POD]),
    ("scaled-to-zero",        &[Cause::Kubectl("scale statefulset --all --replicas 0")]),
    ("deleted-claim",         &[CLAIM, POD]),
    ("deleted-pods",          &[Cause::Kubectl("delete pod --all")]),
    ("deleted-statefulset",   &[Cause::Kubectl("delete statefulset zk-server-ID")]),
    ("deleted-peer-service",  &[Cause::Kubectl("delete service zk-peer-ID")]),
    ("deleted-services",      &[Cause::Kubectl("delete service --all")]),
    ("deleted-intent",        &[Cause::Kubectl("delete configmap zk")]),
    ("deleted-configmaps",    &[Cause::Kubectl("delete configmap --all")]),
    ("deleted-config-and-pod", &[Cause::Kubectl("delete configmap --all"), POD]),
    ("deleted-budget",        &[Cause::Kubectl("delete pdb zk")]),
    ("deleted-policy",        &[Cause::Kubectl("delete networkpolicy zk")]),
    ("deleted-all",           &[Cause::Kubectl("delete pod,service,statefulset --all")]),
];

/// A new pod shows the effect of an edit.
pub(super) fn of_edit(edit: Edit) -> Row {
    let restart = (edit.resource != "pods").then_some(POD);
    let causes = [Cause::Edit(edit)].into_iter().chain(restart);
    (edit.name().leak(), causes.collect::<Vec<_>>().leak())
}

/// Returns a fault for each part that a setting decides, with the event that makes it matter.
pub(super) fn withdrawals() -> Vec<Row> {
    let row = |part| -> Row {
        let event: &[Cause] = match part {
            PodPart::ClaimClass | PodPart::ClaimSize | PodPart::AntiAffinity => {
                &[Cause::DeadNode, Cause::Kubectl("delete node NODE")]
            }
            _ => &[POD],
        };
        let causes = [&[Cause::Withdrawal(part)], event].concat();
        (format!("withdrawn:{part:?}").leak(), causes.leak())
    };
    controlled_parts().into_iter().map(row).collect()
}

/// A cause, and the objects that it has struck.
pub(super) struct Fault {
    pub(super) cause: Cause,
    pub(super) node: String,
    id: u8,
    claim: Value,
}

impl Fault {
    /// Returns `None` if the server has no volume.
    pub(super) fn aim(world: &World, cause: Cause, id: u8) -> Option<Self> {
        let claim = one(&world.store, CLAIMS, &format!("data-zk-server-{id}-0"))?.clone();
        let node = volumes::node_of(&world.store, &claim)?.to_owned();
        let exists = world.store.objects.contains_key(&key("nodes", &node));
        exists.then_some(Self {
            cause,
            node,
            id,
            claim,
        })
    }

    fn volume(&self) -> Value {
        self.claim["spec"]["volumeName"].clone()
    }

    /// Returns `None` if what it would strike does not exist.
    pub(super) fn begin(&self, world: &mut World) -> Option<()> {
        let (store, platform) = (&mut world.store, world.platform.as_mut()?);
        let old: Vec<String> = store.of(CLAIMS).map(uid).collect();
        let full = Defect::Full(self.volume(), self.claim["status"]["capacity"].clone());
        let exits = |code, message: &str| PodState::Crashing(code, message.to_owned());
        match self.cause {
            Cause::Kubectl(line) => {
                let line = line
                    .replace("ID", &self.id.to_string())
                    .replace("NODE", &self.node);
                let result = kubectl::run(store, &line.split(' ').collect::<Vec<_>>());
                // A restore has stopped the pod already.
                (result.is_ok() || self.cause == POD).then_some(())?;
            }
            Cause::DeadNode | Cause::StoppedNode => nodes::set_ready(store, &self.node, false),
            Cause::Cordon => kubectl::run(store, &["cordon", &self.node]).ok()?,
            Cause::FullNode => nodes::fill(store, &self.node),
            Cause::NoSpareNode | Cause::Withdrawal(PodPart::AntiAffinity) => {
                for node in names(store, "nodes") {
                    if !store
                        .of(CLAIMS)
                        .any(|it| volumes::node_of(store, it) == Some(node.as_str()))
                    {
                        store.objects.remove(&key("nodes", &node));
                    }
                }
            }
            Cause::FullDisk => platform
                .defects
                .push((full, PodState::CannotJoin(NO_SPACE))),
            Cause::FullDiskAtStart => platform.defects.push((full, exits(78, NO_SPACE_TO_START))),
            Cause::ReadOnlyDisk => platform
                .defects
                .push((Defect::ReadOnly(self.volume()), exits(78, READ_ONLY))),
            Cause::Hang => {
                let pod = uid(one(store, "pods", &format!("zk-server-{}-0", self.id))?);
                world.disks.servers.get(&pod).filter(|it| it.synced)?;
                platform.defects.push((Defect::Pod(pod), PodState::Hung));
            }
            Cause::NoExpansion => volumes::allow_expansion(store, false),
            Cause::Damage => {
                let disk = world.disks.claims.get_mut(&uid(&self.claim))?;
                disk.last = disk.last.checked_sub(1)?;
                let defect = Defect::Damaged(self.volume(), disk.generation);
                platform.defects.push((defect, exits(1, BAD_CHECKSUM)));
            }
            Cause::FullHeap => {
                let defect = Defect::Heap(store.of("pods").find_map(heap)?);
                platform.defects.push((defect, exits(137, NO_HEAP)));
            }
            Cause::Quota => quota::limit(store, platform.pods.len().checked_sub(1)?),
            Cause::Edit(edit) => edit.make(store, self.id)?,
            Cause::Withdrawal(part) => platform.withdrawn.set(store, part, true),
        }
        world.prepare(|_| ());
        // The fake gives all objects the same age.
        for (key, claim) in &mut world.store.objects {
            if key.0 == CLAIMS && !old.contains(&uid(claim)) {
                claim["metadata"]["creationTimestamp"] = minutes_ago(60);
            }
        }
        Some(())
    }

    /// Ends the fault if a request to the administrator names what it needs. Returns whether it did.
    pub(super) fn end_on_request(&self, world: &mut World, request: &str) -> bool {
        let store = &mut world.store;
        let has_node =
            mentions(request, &self.node) && store.objects.contains_key(&key("nodes", &self.node));
        let has_disk = [
            &self.claim["metadata"]["name"],
            &self.claim["spec"]["volumeName"],
        ]
        .iter()
        .any(|it| mentions(request, it.as_str().unwrap()));
        match self.cause {
            Cause::StoppedNode if has_node => nodes::set_ready(store, &self.node, true),
            Cause::Cordon if has_node => kubectl::run(store, &["uncordon", &self.node]).unwrap(),
            Cause::FullNode if has_node => nodes::make_room(store, &self.node),
            Cause::NoSpareNode if mentions(request, "add") && request.contains("node") => {
                nodes::add(store, 11..=19);
            }
            Cause::FullDisk | Cause::FullDiskAtStart | Cause::ReadOnlyDisk if has_disk => {
                let defects = &mut world.platform.as_mut().unwrap().defects;
                defects.retain(
                    |(it, _)| !matches!(it, Defect::Full(of, _) | Defect::ReadOnly(of) if *of == self.volume()),
                );
            }
            Cause::Quota if mentions(request, quota::NAME) => quota::limit(store, 100),
            Cause::Withdrawal(PodPart::AntiAffinity) => nodes::add(store, 11..=19),
            Cause::Withdrawal(part) => {
                let platform = world.platform.as_mut().unwrap();
                platform.withdrawn.set(store, part, false);
            }
            _ => return false,
        }
        true
    }
}

fn mentions(text: &str, name: &str) -> bool {
    text.split(|it: char| !it.is_alphanumeric() && it != '-')
        .any(|it| it == name)
}
