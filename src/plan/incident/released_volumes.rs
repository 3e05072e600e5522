//! The steps that return retained volumes to their servers, after the claims or the whole namespace
//! were deleted.

use jiff::Timestamp;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::observed::live_objects::persistent_volumes::Binding;
use crate::ensemble::observed::live_objects::persistent_volumes::RELEASE_WINDOW_SECS;
use crate::ensemble::observed::live_objects::persistent_volumes::ServerVolume;
use crate::ensemble::observed::live_objects::persistent_volumes::VolumesByServer;
use crate::ensemble::observed::live_objects::persistent_volumes::unclaimed;
use crate::ensemble::suggestion::command;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::volume_commands;
use crate::plan::restore::earlier_uuid::EarlierUuid;
use crate::plan::restore::earlier_uuid::has_never_served;

fn describe(volumes: &VolumesByServer<'_>) -> String {
    let names: Vec<&str> = volumes.values().map(|it| it.name.as_str()).collect();
    let released = volumes
        .values()
        .filter(|it| it.binding == Binding::Released);
    let time = released
        .filter_map(|it| Timestamp::from_second(it.changed?).ok())
        .max();
    format!(
        "the data of {} is retained on PersistentVolume {}{}",
        servers(volumes.keys().copied()),
        names.join(", "),
        time.map(|it| format!(", released at {it}"))
            .unwrap_or_default()
    )
}

/// No object records the size any more, so it is the smallest odd one with these servers.
fn voter_count(volumes: &VolumesByServer<'_>) -> u8 {
    volumes.keys().last().map_or(1, |id| id.get() | 1).min(9)
}

/// The volumes that an ensemble had when its claims were deleted.
pub(crate) struct Remains<'a> {
    all: VolumesByServer<'a>,
    /// Those that are reserved, or else those that were released last.
    latest: VolumesByServer<'a>,
}

impl<'a> Remains<'a> {
    pub(crate) fn of(volumes: &'a [ServerVolume]) -> Option<Self> {
        let all = unclaimed(volumes);
        let mut latest = all.clone();
        if all.values().any(|it| it.binding == Binding::Reserved) {
            latest.retain(|_, it| it.binding == Binding::Reserved);
        } else {
            let last = all.values().map(|it| it.changed).max()?;
            latest.retain(|_, it| last <= it.changed.map(|time| time + RELEASE_WINDOW_SECS));
        }
        Some(Self { all, latest })
    }

    pub(crate) fn are_reserved(&self) -> bool {
        self.latest
            .values()
            .all(|it| it.binding == Binding::Reserved)
    }

    /// Whether the claims of a majority of the voters would fit these volumes. Otherwise the servers
    /// on new volumes would found an empty ensemble.
    pub(crate) fn suit(&self, ensemble: &Ensemble) -> bool {
        let Storage::Claim { size, .. } = &ensemble.storage else {
            return false;
        };
        let fits = |id: &ServerId| {
            self.latest
                .get(id)
                .is_some_and(|it| Some(size) <= it.size.as_ref())
        };
        ensemble.replicas.quorum() <= ensemble.replicas.ids().filter(fits).count()
    }

    pub(crate) fn next_step(
        &self,
        name: &EnsembleName,
        namespace: &str,
        lacks_namespace: bool,
    ) -> NextStep {
        // Only a majority of all servers is certain to have every write.
        let is_enough =
            self.are_reserved() || quorum(voter_count(&self.all).into()) <= self.latest.len();
        let (volumes, other) = if is_enough {
            (&self.latest, &self.all)
        } else {
            (&self.all, &self.latest)
        };
        let mut cause = format!(
            "ensemble {name} was deleted, but {}",
            describe(&self.latest)
        );
        let mut earlier = self.all.clone();
        earlier.retain(|id, _| !self.latest.contains_key(id));
        if !earlier.is_empty() {
            cause = format!("{cause}; in addition, {}", describe(&earlier));
        }
        let or_other = |step: NextStep| {
            if earlier.is_empty() {
                return step;
            }
            let who = servers(other.keys().copied());
            let text = format!("if it consisted of {who} when it was deleted, reserve that data");
            step.otherwise(text, volume_commands::reserve(other))
        };
        let voters = voter_count(volumes);
        let create_namespace = lacks_namespace
            .then(|| command!("kubectl create namespace {}", namespace).in_cluster());
        if volumes.len() < quorum(voters.into()) {
            let action = "that is no majority, so create it from a backup, or from an archive of the \
                directory version-2 that the cluster's administrator copies from a volume";
            let create = command!("kubectl zk create {} --from FILE", name);
            let step = NextStep::new(cause, action)
                .command(create_namespace)
                .command(create);
            return or_other(step);
        }
        if !self.are_reserved() {
            let action =
                "to bring it back, reserve each volume for its server, and run status again";
            return or_other(
                NextStep::new(cause, action).command(volume_commands::reserve(volumes)),
            );
        }
        let create = command!("kubectl zk create {} --replicas {}", name, voters)
            .flag(
                "--storage",
                self.latest.values().filter_map(|it| it.size.as_ref()).min(),
            )
            .flag(
                "--storage-class",
                self.latest.values().find_map(|it| it.class.as_ref()),
            )
            .args(["--no-wait"]);
        let action = "create its objects, and run status again; its settings are lost, so add the \
            flags that it had, such as those for TLS, logins and memory";
        NextStep::new(cause, action)
            .command(create_namespace)
            .command(create)
            .otherwise(
                "if a file describes it, apply that, which stops when the servers refuse the disks",
                command!("kubectl zk apply -f FILE"),
            )
    }
}

/// Returns since when a server has had no data, if it certainly has none: it has no claim, or only
/// a new volume on which it has never served.
fn empty_since(seen: &Observed, id: ServerId) -> Option<i64> {
    let member = seen.members.get(&id).filter(|it| it.workload.is_some())?;
    let Some(claim) = &member.claim else {
        return Some(seen.now);
    };
    let created = seen.objects.claims.get(&claim.name)?.created?;
    if claim.phase == "Pending" {
        return Some(created);
    }
    let volume = seen.bound_volume(id)?;
    let says_so = member.lacks_member_list(seen.now);
    let never_served = has_never_served(member, seen)?;
    (!claim.marked && (says_so || never_served && created <= volume.created?)).then_some(created)
}

/// Gives servers that have lost their quorum with their claims the volumes that they had last.
pub(super) fn lost_claims(seen: &Observed) -> Option<NextStep> {
    let is_intended = seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.delete_data || it.aim.verb.reseeds_data() || it.seeded.is_some());
    let mut volumes = unclaimed(seen.persistent_volumes());
    volumes.retain(|id, volume| {
        let is_binding = volume.binding == Binding::Reserved && seen.disks.contains(id);
        let times = empty_since(seen, *id).zip(volume.changed);
        !is_binding
            && !volume.is_stranded
            && times.is_some_and(|(empty, released)| empty <= released + RELEASE_WINDOW_SECS)
    });
    if volumes.is_empty() || is_intended || !seen.missing_rights.is_empty() {
        return None;
    }
    let cause = format!("claims were deleted, but {}", describe(&volumes));
    let step = NextStep::new(
        cause,
        "exchange the new, empty claims for claims of those volumes",
    )
    .command(volume_commands::reattach(seen, &volumes));
    Some(step.explains(&["lost-disks", "server-down"]))
}

/// Offers the UUID of the disks that the servers refuse.
pub(super) fn earlier_uuid(seen: &Observed) -> Option<NextStep> {
    let earlier = EarlierUuid::of(seen)?;
    let cause = format!(
        "the data of {} belongs to an earlier ensemble, with UUID {}",
        servers(earlier.servers.into_iter()),
        earlier.uuid
    );
    let repair = command!("kubectl zk repair {} --quorum", seen.name);
    let step = NextStep::new(
        cause,
        "unless a restore has replaced that data, continue with it",
    )
    .command(repair);
    Some(step.explains(&["server-down", "change-left", "unsealed", "lost-disks"]))
}
