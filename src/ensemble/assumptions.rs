//! What each action on a server assumes about the live objects, which people and controllers may
//! have edited. Changing verbs check their own actions, and `status` checks those that may come.
//! The table of assumptions comes with the message and the advice for each violation.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::observed::live_objects::DataMount;
use crate::ensemble::observed::live_objects::LiveObjects;
use crate::ensemble::observed::live_objects::SetSpec;
use crate::ensemble::observed::live_objects::patch_command;
use crate::ensemble::observed::live_objects::reset_ordinals_command;
use crate::ensemble::settings::pods::DISRUPTION_BUDGET;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::suggestion::command;
use crate::text::Text;

/// What a step does to one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Action {
    /// Changes the pod template, and expects the pod to stay.
    Mark,
    /// Deletes the pod, and expects the next one to serve.
    Restart,
    /// Asks the disruption budget first.
    Evict,
    /// Expects the next pod to copy the data to a new disk.
    Refill,
    /// Deletes the StatefulSet, and waits until the pod is gone.
    Stop,
    /// Deletes the ensemble's other objects too.
    Dismantle,
    /// Takes the server's own claim for its data, without its pod.
    ReuseDisk,
    /// Gives the data up, with the user's consent.
    DiscardDisk,
    /// Waits until the deleted claim is gone.
    AwaitDiskDeletion,
}

pub(crate) type Actions = BTreeSet<(ServerId, Action)>;

/// A description, in which `SERVERS` stands for the affected servers, and the command that cures it.
type Broken = Option<(String, Text)>;

/// The actions that make an assumption, and its test.
type Assumption = (&'static [Action], fn(&Server<'_>) -> Broken);

const ASSUMPTIONS: &[Assumption] = &[
    (&[Action::Mark], strategy_is_on_delete),
    (&[Action::Restart], has_a_replica),
    (&[Action::Restart], ordinals_start_at_zero),
    (&[Action::Restart], next_pod_keeps_the_data),
    (&[Action::Restart], services_select_the_next_pod),
    (&[Action::Evict], has_one_budget),
    (&[Action::Refill], peers_are_reachable),
    (&[Action::Refill, Action::ReuseDisk], mounts_its_own_claim),
    (&[Action::AwaitDiskDeletion], no_other_pod_uses_the_claim),
    (&[Action::Stop, Action::Refill], pod_has_its_labels),
    (&[Action::Stop], pod_has_its_stateful_set),
    (&[Action::Stop], policy_retains_the_claim),
    (
        &[Action::Restart, Action::Stop],
        no_claim_is_garbage_collected,
    ),
];

/// An assumption that does not hold.
#[derive(Debug, Default)]
pub(crate) struct Violation {
    pub(crate) what: String,
    pub(crate) servers: BTreeSet<ServerId>,
    /// The commands that make it hold.
    pub(crate) cures: BTreeSet<Text>,
}

/// Returns what these actions would wrongly assume if the ensemble had these objects.
pub(crate) fn violations(
    seen: &Observed,
    objects: &LiveObjects,
    actions: &Actions,
) -> Vec<Violation> {
    // An adoption shapes the objects differently, and has checks of its own.
    if seen.ensemble().is_none() || seen.unfinished_adoption().is_some() {
        return Vec::new();
    }
    let mut found: BTreeMap<(usize, String), Violation> = BTreeMap::new();
    for (&id, member) in &seen.members {
        let server = Server {
            id,
            member,
            set: objects.sets.get(&id),
            seen,
            objects,
            actions,
        };
        for (row, (made_by, test)) in ASSUMPTIONS.iter().enumerate() {
            if made_by.iter().any(|it| server.undergoes(*it))
                && let Some((what, cure)) = test(&server)
            {
                let violation = found.entry((row, what)).or_default();
                violation.servers.insert(id);
                violation.cures.insert(cure);
            }
        }
    }
    let worded = found.into_iter().map(|((_, what), it)| Violation {
        what: what.replace("SERVERS", &servers(it.servers.iter().copied())),
        ..it
    });
    worded.collect()
}

struct Server<'a> {
    id: ServerId,
    member: &'a Member,
    set: Option<&'a SetSpec>,
    seen: &'a Observed,
    objects: &'a LiveObjects,
    actions: &'a Actions,
}

impl Server<'_> {
    fn undergoes(&self, action: Action) -> bool {
        self.actions.contains(&(self.id, action))
    }

    fn serves(&self) -> bool {
        self.member.answer().is_some()
    }

    fn voters(&self) -> BTreeSet<ServerId> {
        let list = self.seen.committed().into_iter();
        list.flat_map(|it| it.voters().map(|(id, _)| id)).collect()
    }

    /// Returns `None` for ephemeral storage.
    fn own_mount(&self) -> Option<DataMount> {
        (!self.seen.ensemble()?.is_ephemeral()).then(|| DataMount {
            claim: Some(self.seen.name.claim(self.id)),
            ..DataMount::default()
        })
    }

    /// Returns the mount of the pod or, without one, of the template before any step changes it.
    fn last_mount(&self) -> Option<&DataMount> {
        let live = &self.seen.objects;
        let set = live.sets.get(&self.id).filter(|it| it.first_ordinal == 0);
        live.mounts.get(&self.id).or(set.map(|it| &it.mount))
    }

    /// Returns the way back to the server's own claim if another claim may have writes that no
    /// quorum can give back.
    fn copy_back_advice(&self) -> Option<Text> {
        let (own, current) = (self.own_mount()?, self.last_mount()?);
        let is_bound = self
            .member
            .claim
            .as_ref()
            .is_some_and(|it| it.phase == "Bound");
        let may_have_run = is_bound || self.member.pod.as_ref().is_none_or(|it| !it.never_ran());
        let other = current.claim.as_ref().filter(|_| {
            !current.is_same_place(&own) && may_have_run && self.seen.leader().is_none()
        })?;
        let (own, set) = (own.claim?, self.seen.name.stateful_set(self.id));
        Some(
            command!("kubectl delete statefulset {}", set)
                .purpose(format!(
                    "copy any newer data from claim {other} to the root of claim {own}, and only \
                 then run"
                ))
                .into(),
        )
    }

    fn revert_command(&self) -> Text {
        command!("kubectl zk update {} --force-conflicts", self.seen.name).into()
    }
}

fn strategy_is_on_delete(server: &Server<'_>) -> Broken {
    let partition = server.set?.rolling_partition?;
    let is_marked = |id: ServerId| server.actions.contains(&(id, Action::Mark));
    let rolls = |id: ServerId| {
        server
            .objects
            .sets
            .get(&id)
            .is_some_and(|it| it.rolling_partition == Some(0))
    };
    let mut others = server.seen.members.values().filter(|it| it.id != server.id);
    let voters = server.voters();
    let staying = voters.iter().filter(|id| !is_marked(**id) || !rolls(**id));
    let effect = if 0 < partition {
        "its partition keeps a new pod on the old template"
    } else if !server.serves() || others.all(|it| !is_marked(it.id) && it.answer().is_some()) {
        return None;
    } else if staying.count() < quorum(voters.len()) {
        "the next change of the pod templates stops those pods at once, which ends the quorum"
    } else {
        "the next change of a pod template stops its pod at once, even while another server is down"
    };
    let what =
        format!("the update strategy of SERVERS is RollingUpdate instead of OnDelete: {effect}");
    Some((what, server.revert_command()))
}

fn has_a_replica(server: &Server<'_>) -> Broken {
    server.set.filter(|it| it.is_scaled_to_zero)?;
    let set = server.seen.name.stateful_set(server.id);
    Some((
        format!("StatefulSet {set} was scaled to 0, so it creates no pod"),
        command!("kubectl scale statefulset {} --replicas 1", set).into(),
    ))
}

fn ordinals_start_at_zero(server: &Server<'_>) -> Broken {
    server.set.filter(|it| it.first_ordinal != 0)?;
    let what = "spec.ordinals.start is not 0 for SERVERS: a pod with another ordinal gets another disk, and refuses to start";
    Some((
        what.to_owned(),
        reset_ordinals_command(&server.member.workload.as_ref()?.name).into(),
    ))
}

/// A server may move to another claim if the other voters are a majority, from which it then copies.
fn next_pod_keeps_the_data(server: &Server<'_>) -> Broken {
    let (own, next) = (server.own_mount()?, &server.set?.mount);
    if next.claim.is_none() || next.is_read_only {
        let what = "the next pod of SERVERS mounts no writable claim at /data, so its data would not be on a disk";
        return Some((what.to_owned(), server.revert_command()));
    }
    let current = server.last_mount()?;
    let voters = server.voters();
    let is_needed = server.serves() && voters.contains(&server.id) && voters.len() < 3;
    let copy_back = server.copy_back_advice();
    if current.is_same_place(next) || !is_needed && copy_back.is_none() {
        return None;
    }
    let what = "the next pod of SERVERS mounts other storage at /data than the current one, and no majority of other servers has the data";
    let cure = if current.is_same_place(&own) {
        server.revert_command()
    } else {
        copy_back.unwrap_or_else(|| server.seen.cure(&REPLICAS.set(3)))
    };
    Some((what.to_owned(), cure))
}

fn services_select_the_next_pod(server: &Server<'_>) -> Broken {
    let service = server.objects.deselecting_services.get(&server.id)?;
    let what = format!("Service {service} would not select the next pod of SERVERS");
    Some((what, server.revert_command()))
}

/// Only the ensemble's own budget may give way, because another one may protect other workloads.
fn has_one_budget(server: &Server<'_>) -> Broken {
    let (objects, name) = (server.objects, server.seen.name.as_str());
    let others = objects
        .other_budgets
        .iter()
        .filter(|it| it.servers.contains(&server.id));
    let others: Vec<&str> = others.map(|it| it.name.as_str()).collect();
    let effect = "Kubernetes evicts no pod that has two budgets";
    match others[..] {
        [] => None,
        [other] => (objects.has_own_budget && other != name).then(|| {
            (
                format!("PodDisruptionBudget {other} also selects SERVERS, and {effect}"),
                server.seen.cure(&DISRUPTION_BUDGET.set(false)),
            )
        }),
        _ => Some((
            format!(
                "PodDisruptionBudgets {} select SERVERS, and {effect}: ask their owners to let \
                 only one select the servers",
                others.join(" and ")
            ),
            command!("kubectl describe poddisruptionbudget")
                .args(others)
                .into(),
        )),
    }
}

/// A server joins once a majority of the voters has named the leader, and then copies from the
/// leader. The leader's successor can be any voter.
fn peers_are_reachable(server: &Server<'_>) -> Broken {
    let leader = server.seen.leader().filter(|_| server.serves())?.0.id;
    let (voters, misrouted) = (server.voters(), server.seen.misrouted_voters());
    let reachable = voters
        .difference(&misrouted)
        .filter_map(|id| server.seen.members.get(id))
        .filter(|it| it.id != server.id && it.answer().is_some())
        .filter(|it| it.pod.as_ref().is_some_and(|pod| !pod.deleting));
    let needs_all = leader == server.id || reachable.count() < quorum(voters.len());
    let is_needed = |id: &ServerId| needs_all || [leader, server.id].contains(id);
    let peer = misrouted.into_iter().find(is_needed)?;
    let service = server.seen.name.peer_service(peer);
    let what = format!(
        "Service {service} is missing or does not always lead to its server, so SERVERS may not be able to rejoin"
    );
    Some((what, server.revert_command()))
}

fn mounts_its_own_claim(server: &Server<'_>) -> Broken {
    let (own, id) = (server.own_mount()?, server.id);
    let (current, next) = (
        server.objects.mounts.get(&id),
        server.set.map(|it| &it.mount),
    );
    let next = next.filter(|_| current.is_none() || server.undergoes(Action::Refill));
    let other = current
        .into_iter()
        .chain(next)
        .find(|it| !it.is_same_place(&own))?;
    let place = match (&other.claim, &other.sub_path) {
        (Some(claim), Some(path)) => format!("the folder {path} of claim {claim}"),
        (Some(claim), None) => format!("claim {claim}"),
        (None, _) => "no claim".to_owned(),
    };
    let what = format!(
        "server {id} mounts {place} at /data, instead of its disk {}",
        own.claim?
    );
    Some((
        what,
        server
            .copy_back_advice()
            .unwrap_or_else(|| server.revert_command()),
    ))
}

fn no_other_pod_uses_the_claim(server: &Server<'_>) -> Broken {
    let pods = server.objects.claim_users.get(&server.id)?;
    let (claim, first) = (server.seen.name.claim(server.id), pods.first()?);
    Some((
        format!(
            "pod {first} also uses claim {claim}, so the deletion of that disk would not finish"
        ),
        command!("kubectl describe pod")
            .args(pods)
            .purpose("that pod is not the ensemble's, so ask its owner to stop it")
            .into(),
    ))
}

/// A StatefulSet releases a pod that it no longer selects.
fn pod_has_its_labels(server: &Server<'_>) -> Broken {
    server.member.workload.as_ref().filter(|it| it.unlabelled)?;
    let what = "the pod of SERVERS has lost its labels, so it would keep running on its disk";
    Some((what.to_owned(), server.member.trouble(server.seen)?.fix?))
}

fn pod_has_its_stateful_set(server: &Server<'_>) -> Broken {
    let is_orphan = server.member.workload.is_none() && !server.seen.is_deleting_stateful_sets();
    let pod = server
        .member
        .pod
        .as_ref()
        .filter(|it| is_orphan && !it.deleting)?;
    let what =
        "the StatefulSet of SERVERS is missing or has other labels, so nothing would stop the pod";
    let is_wanted = server.seen.ensemble()?.roles().contains_key(&server.id);
    let cure = if is_wanted {
        server.revert_command()
    } else {
        command!("kubectl delete pod {}", pod.name).into()
    };
    Some((what.to_owned(), cure))
}

fn policy_retains_the_claim(server: &Server<'_>) -> Broken {
    server.own_mount()?;
    server
        .set
        .filter(|it| it.deletes_claim && !server.undergoes(Action::DiscardDisk))?;
    let what = "the claim retention policy of SERVERS is Delete: Kubernetes deletes the disk together with the StatefulSet";
    let retain = r#"{"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Retain"}}"#;
    Some((
        what.to_owned(),
        patch_command(&server.member.workload.as_ref()?.name, retain).into(),
    ))
}

/// This covers a user's copy, which may have kept the owner references of its original.
fn no_claim_is_garbage_collected(server: &Server<'_>) -> Broken {
    let name = &server.seen.name;
    let is_deleted = |(kind, owner): &(String, String)| match name.server_of(kind, owner) {
        Some(id) => id == server.id && (kind == "Pod" || server.undergoes(Action::Stop)),
        None => server.undergoes(Action::Dismantle) && name.owns(kind, owner),
    };
    let is_covered = |id| {
        let is_by_policy = id == server.id && server.set.is_some_and(|it| it.deletes_claim);
        is_by_policy || server.actions.contains(&(id, Action::DiscardDisk))
    };
    let (claim, owners) = server.objects.claim_owners.iter().find(|(claim, owners)| {
        owners.iter().all(is_deleted)
            && !name
                .server_of("PersistentVolumeClaim", claim)
                .is_some_and(is_covered)
    })?;
    let (kind, owner) = owners.first()?;
    Some((
        format!("{kind} {owner} owns claim {claim}, so Kubernetes deletes them together"),
        command!(
            "kubectl patch persistentvolumeclaim {} --type=merge -p {}",
            claim,
            r#"{"metadata":{"ownerReferences":null}}"#
        )
        .into(),
    ))
}
