//! Finds the leader by querying the servers. Only the leader has all data and accepts observers.
//! It also words the errors of a `backup` that finds no leader, or one outside the namespace.

use std::collections::BTreeSet;

use futures::future::join_all;

use crate::archive::disk_command::disk_command;
use crate::cluster::server::access::Access;
use crate::engine::Context;
use crate::engine::ensemble_lookup::servers_with_pods;
use crate::engine::four_letter::FourLetterClient;
use crate::engine::incident_hints::require_started;
use crate::engine::stale_servers;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::external_and_standalone::describe_standalone;
use crate::ensemble::observed::external_and_standalone::namespace_of;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
use crate::text::text;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;

/// The leader, or a standalone server.
pub(super) struct Leader {
    pub(super) id: ServerId,
    pub(super) pod: Pod,
    pub(super) version: Option<Version>,
    /// A standalone server accepts no observer.
    pub(super) is_standalone: bool,
    /// The UID of the first pod's controller, or else of that pod. Distinguishes ensembles of the
    /// same name.
    pub(super) uid: Option<String>,
}

/// Queries all servers concurrently and returns the leader.
pub(super) async fn find_leader(context: &Context<'_>, seen: &Observed) -> Result<Leader, Error> {
    require_started(seen, "back up")?;
    let dial = context.cluster.dial(&seen.namespace);
    let servers = servers_with_pods(seen, &[])?;
    let is_one = servers.len() == 1;
    let asked = servers.into_iter().map(|id| {
        let pod = seen.members[&id].pod.clone().unwrap_or_default();
        let dial = dial.clone();
        async move {
            let server = Access::new(&*dial, &pod, context.cluster.deadline());
            let answer = FourLetterClient {
                context,
                seen,
                server,
                id,
            }
            .query(Word::Srvr)
            .await?;
            let said = Srvr::parse(&String::from_utf8_lossy(&answer));
            let (mode, version) = (said.mode, said.version);
            let is_alone = mode == Some(Mode::Standalone);
            Ok::<_, Error>((
                mode,
                Leader {
                    id,
                    pod,
                    version,
                    is_standalone: is_alone,
                    uid: uid(seen),
                },
            ))
        }
    });
    let (mut leaders, mut alone, mut failed) = (Vec::new(), Vec::new(), None);
    for answer in join_all(asked).await {
        match answer {
            Ok((Some(Mode::Leader), leader)) => leaders.push(leader),
            Ok((Some(Mode::Standalone), server)) if is_one => return Ok(server),
            Ok((Some(Mode::Standalone), server)) => alone.push(server.id),
            Ok(_) => {}
            Err(error) => failed = Some(error),
        }
    }
    // A server that did not answer may lead too.
    if 1 < leaders.len() + usize::from(failed.is_some()) {
        let stale = Box::pin(stale_servers::observe(context, seen)).await?;
        leaders.retain(|it| !stale.contains(&it.id));
    }
    if 1 < leaders.len() {
        return Err(
            stale_servers::undecided(seen, "two servers led a moment ago")
                .hint("run the same command again"),
        );
    }
    leaders
        .pop()
        .ok_or_else(|| no_leader_error(seen, &alone, failed))
}

fn uid(seen: &Observed) -> Option<String> {
    let first = seen.members.values().find_map(|it| it.pod.as_ref())?;
    Some(first.owner_uid.as_ref().unwrap_or(&first.uid).clone())
}

fn no_leader_error(seen: &Observed, alone: &[ServerId], failed: Option<Error>) -> Error {
    let name = &seen.name;
    let begins = format!("cannot back up ensemble {name}");
    let status = command!("kubectl zk status {}", name);
    let or_what_is_left = |error: Error| match disk_backup_hint(seen) {
        Some(hint) => error.hint(hint),
        None => error,
    };
    match (alone, failed) {
        ([_, ..], _) => {
            let text = format!("{begins}: {}", describe_standalone(alone));
            or_what_is_left(Error::new(Kind::Refused, text).hint(status))
        }
        ([], Some(error)) if error.lacks.is_some() => error,
        ([], Some(error)) => {
            let text =
                format!("{begins}: not every server could be asked, and none of the others leads");
            let error = Error::new(Kind::Cluster, text).caused_by(error);
            or_what_is_left(error.hint(status))
        }
        ([], None) if seen.follows_unseen_leader() && !seen.external_voters().0.is_empty() => {
            or_what_is_left(external_leader_error(seen, &begins))
        }
        ([], None) => {
            let error = Error::new(Kind::Refused, format!("{begins}: no server leads"));
            or_what_is_left(error.hint(status))
        }
    }
}

/// Builds the error for a leader that runs outside this namespace.
fn external_leader_error(seen: &Observed, begins: &str) -> Error {
    let (ids, _) = seen.external_voters();
    let hosts = seen.external_members();
    let hosts: Vec<&str> = ids.iter().filter_map(|id| hosts.get(id).copied()).collect();
    let text = format!(
        "{begins}: its leader runs outside namespace {} ({} at {})",
        seen.namespace,
        servers(ids.into_iter()),
        hosts.join(", ")
    );
    // Host names come from a server, so only a valid name may go into a suggested command.
    let is_name = |it: &&str| it.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
    let namespaces = hosts.into_iter().filter_map(namespace_of).filter(is_name);
    let hints = namespaces.collect::<BTreeSet<_>>().into_iter().map(|it| {
        command!("kubectl zk status")
            .purpose("back it up where the leader is; this shows its name there")
            .in_namespace(it)
    });
    hints.fold(Error::new(Kind::Refused, text), Error::hint)
}

/// Returns a hint for copying a running server's disk. The hint uses `kubectl exec`, which the Role
/// of `backup` does not allow.
fn disk_backup_hint(seen: &Observed) -> Option<Text> {
    let name = &seen.name;
    let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let pod = pods.find(|it| it.running)?;
    if seen.is_third_party() || !pod.name.starts_with(&format!("{name}-server-")) {
        let command = disk_command(name, pod, None);
        return Some(text!(
            "to back up the files of one server, which may lack writes that the others have: {}",
            command
        ));
    }
    let exec = command!("kubectl exec {}", pod.name);
    let backup = command!("kubectl zk backup {} --from -", name);
    Some(text!(
        "only if most of its servers are lost for good, back up the disk of each remaining server, and use the copy with the highest transaction: {} -- tar -C /data -cz version-2 | {}",
        exec,
        backup
    ))
}
