//! Which server leads, by the servers' own words: only it has all data, and only it takes observers.

use futures::future::join_all;

use crate::cluster::server::access::Access;
use crate::engine::Context;
use crate::engine::ask::Asker;
use crate::engine::target::with_pods;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::ensemble::observed::Pod;
use crate::error::Error;
use crate::error::Kind;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;

/// The server that leads, or is alone.
pub(super) struct Leader {
    pub(super) id: ServerId,
    pub(super) pod: Pod,
    pub(super) version: Option<Version>,
    /// Whether it runs standalone, and so takes no observer.
    pub(super) is_alone: bool,
    /// What tells its ensemble from another of the same name: the uid of the first pod's controller, or of that pod.
    pub(super) uid: Option<String>,
}

/// Asks them all at once.
///
/// # Errors
/// None leads, or none can be asked.
pub(super) async fn leader(context: &Context<'_>, seen: &Observed) -> Result<Leader, Error> {
    let dial = context.cluster.dial(&seen.namespace);
    let servers = with_pods(seen, &[])?;
    let is_one = servers.len() == 1;
    let asked = servers.into_iter().map(|id| {
        let pod = seen.members[&id].pod.clone().unwrap_or_default();
        let dial = dial.clone();
        async move {
            let server = Access::seen(&*dial, &pod, context.cluster.deadline());
            let answer = Asker {
                context,
                seen,
                server,
                id,
            }
            .ask(Word::Srvr)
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
                    is_alone,
                    uid: uid(seen),
                },
            ))
        }
    });
    let (mut alone, mut failed) = (None, None);
    for answer in join_all(asked).await {
        match answer {
            Ok((Some(Mode::Leader), leader)) => return Ok(leader),
            Ok((Some(Mode::Standalone), server)) if is_one => return Ok(server),
            Ok((Some(Mode::Standalone), server)) => alone = Some(server.id),
            Ok(_) => {}
            Err(error) => failed = Some(error),
        }
    }
    Err(none(context, seen, alone, failed))
}

fn uid(seen: &Observed) -> Option<String> {
    let first = seen.members.values().find_map(|it| it.pod.as_ref())?;
    Some(first.owner_uid.as_ref().unwrap_or(&first.uid).clone())
}

fn none(
    context: &Context<'_>,
    seen: &Observed,
    alone: Option<ServerId>,
    failed: Option<Error>,
) -> Error {
    let name = &seen.name;
    let begins = format!("cannot back up ensemble {name}");
    let status = context.in_namespace(&format!("kubectl zk status {name}"));
    let or_what_is_left = |error: Error| match left(context, seen) {
        Some(hint) => error.hint(hint),
        None => error,
    };
    match (alone, failed) {
        (Some(id), _) => Error::new(
            Kind::Refused,
            format!("{begins}: server {id} runs standalone, apart from the others"),
        )
        .hint(status),
        (None, Some(error)) if error.lacks.is_some() => error,
        (None, Some(error)) => {
            let text =
                format!("{begins}: not every server could be asked, and none of the others leads");
            let error = Error::new(Kind::Cluster, text).caused_by(error);
            or_what_is_left(error.hint(status))
        }
        (None, None) => {
            let error = Error::new(Kind::Refused, format!("{begins}: no server leads"));
            or_what_is_left(error.hint(status))
        }
    }
}

/// How to have what a server that runs has on its disk, by kubectl's own means: no verb runs anything in a pod.
fn left(context: &Context<'_>, seen: &Observed) -> Option<String> {
    let name = &seen.name;
    let ours = |pod: &Pod| pod.running && pod.name.starts_with(&format!("{name}-server-"));
    let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let pod = &pods.find(|it| ours(it))?.name;
    let exec = context.in_namespace(&format!("kubectl exec {pod}"));
    let backup = context.in_namespace(&format!("kubectl zk backup {name} --from -"));
    Some(format!(
        "only if most of its servers are lost for good, back up the disk of each remaining server, and use the copy with the highest transaction: {exec} -- tar -C /data -cz version-2 | {backup}"
    ))
}
