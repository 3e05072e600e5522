//! Examines the data of a serving ensemble in a copy of its leader's memory. Clients cannot tell a
//! TTL znode from a persistent one, and the copy also has what ACLs hide or no snapshot has yet.
//! It has the timeouts of the copy and of an election, and limits the TTL znodes that are named.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;

use crate::archive::capture::BackupCapture;
use crate::archive::input_source::BackupSource;
use crate::archive::reader;
use crate::cluster::observe::observe;
use crate::cluster::observe::observe_any;
use crate::cluster::server::access::Access;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::quorum_certificate;
use crate::cluster::server::logins::with_required_login;
use crate::cluster::server::probe_options::Depth;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::observation_for_reports::observe_load;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::allowance::seconds;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::formatting::abridged;
use crate::ensemble::max_buffer_errors::encoded_size;
use crate::ensemble::observed::Pod;
use crate::error::Error;
use crate::error::Kind;
use crate::health::danger::Setting;
use crate::health::sizing;
use crate::plan::guard::Transition;
use crate::poll;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;
use crate::zookeeper::snapshot::data_profiler::Profiler;
use crate::zookeeper::snapshot::tree_records::Part;

const COPY_TIMEOUT: Duration = Duration::from_secs(15 * 60);

/// The time allowed for an election, such as the one that an interrupted restart leaves behind.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(30);

/// The number of TTL znodes that a refusal names.
const EXAMPLES: usize = 5;

/// The profile of the data, and the reason why its znodes could not be examined.
pub(super) type Examined = (DataProfile, Option<Error>);

/// Finds out as much about the data as a transition needs: what `check` would see, and the znodes.
pub(super) async fn examine(
    context: &Context<'_>,
    seen: &Observed,
    transition: &Transition,
) -> Examined {
    let mut load = DataProfile::default();
    if transition.lowers_any(&[Setting::Memory, Setting::MaxBuffer, Setting::InitLimit]) {
        let detailed = Box::pin(observe_load(context, &seen.name)).await;
        let seen = detailed
            .as_ref()
            .filter(|it| it.leader().is_some())
            .unwrap_or(seen);
        load = sizing::profile(seen);
        load.unmeasured = transition.unmeasured(seen);
        // The longest transaction that a server can read follows its heap.
        if let Some(pod) = seen.leader().and_then(|it| it.0.pod.as_ref()) {
            load.largest_transaction = largest_proposal(context, pod).await.unwrap_or(0);
        }
    }
    if !transition.examines_znodes() {
        return (load, None);
    }
    // Removing a flag may be the cure of an outage, which a mere suspicion must not delay.
    if transition.needing_znodes().is_empty() && seen.leader().is_none() {
        return (load, Some(Error::new(Kind::Cluster, "no server leads")));
    }
    match of_leader(context, seen).await {
        Ok((copy, transaction)) => {
            if transaction.is_none() && transition.lowers_any(&[Setting::MaxBuffer]) {
                load.unmeasured.push("the transactions");
            }
            let both = DataProfile {
                heap_bytes: copy.heap_bytes.max(load.heap_bytes),
                snapshot_time: copy.snapshot_time.max(load.snapshot_time),
                watch_bytes: load.watch_bytes,
                metrics_bytes: load.metrics_bytes,
                recent_write_bytes: load.recent_write_bytes,
                largest_transaction: transaction.unwrap_or(0),
                unmeasured: load.unmeasured,
                ..copy
            };
            (both, None)
        }
        Err(why) => (load, Some(why)),
    }
}

/// Like `examine`, for the source of an adoption.
pub(super) async fn examine_source(
    context: &Context<'_>,
    name: &EnsembleName,
    transition: &Transition,
) -> Examined {
    let (mut load, mut unexamined) = (DataProfile::default(), None);
    if transition.examines_znodes() {
        match Box::pin(copy(context, name)).await {
            Ok(data) => load = data,
            Err(why) => unexamined = Some(why),
        }
    }
    let probes = ProbeOptions {
        depth: Depth::Full,
        ..ProbeOptions::default()
    };
    // Late in an adoption, only the new servers have the data.
    for name in [name, &transition.wanted.name] {
        if transition.lowers_any(&[Setting::Memory, Setting::InitLimit])
            && load.heap_bytes == 0
            && let Ok(Some(seen)) = Box::pin(observe_any(context.cluster, name, probes)).await
        {
            let served = sizing::profile(&seen);
            (load.heap_bytes, load.snapshot_time) = (served.heap_bytes, served.snapshot_time);
        }
    }
    (load, unexamined)
}

/// Examines the data of a managed ensemble, and its largest transaction.
/// The error has `lacks` if a right is missing.
async fn of_leader(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<(DataProfile, Option<u64>), Error> {
    let (cluster, pod) = (context.cluster, Box::pin(leader(context, seen)).await?);
    quorum_certificate(cluster, &pod.security).await?;
    let login = with_required_login(cluster, Login::default(), &seen.namespace, &pod.security);
    login.await?;
    let transaction = largest_proposal(context, &pod).await;
    Ok((Box::pin(copy(context, &seen.name)).await?, transaction))
}

/// Examines the data of an ensemble of any origin.
async fn copy(context: &Context<'_>, name: &EnsembleName) -> Result<DataProfile, Error> {
    context
        .ui
        .status("checking that the data suits the new settings");
    let capture = BackupCapture {
        context,
        name,
        needs: &[],
        with_settings: false,
        folder: &std::env::temp_dir(),
        now: Timestamp::now(),
    };
    let backup = Box::pin(capture.copy_leader(COPY_TIMEOUT)).await?;
    let snapshot = BackupSource::from_file(name.as_str(), backup.snapshot);
    let (mut profiler, mut extra) = (Profiler::default(), DataProfile::default());
    let mut sessions: BTreeMap<i64, u64> = BTreeMap::new();
    reader::scan(context.ui, &snapshot, |part| {
        profiler.add(&part);
        let Part::Node(node) = part else { return };
        let add_example = |paths: &mut Vec<String>| {
            paths.extend((paths.len() < EXAMPLES).then(|| abridged(node.name())));
        };
        if node.stat.has_ttl() {
            add_example(&mut extra.ttl_examples);
        } else if node.stat.session().is_some_and(i64::is_negative) {
            add_example(&mut extra.old_ttl_examples);
        }
        if let Some(session) = node.stat.session() {
            *sessions.entry(session).or_default() += encoded_size(&node.path);
        }
        // Unlike a restore, a restart also loads the ephemeral znodes.
        if extra.largest_znode.0 < node.size() {
            extra.largest_znode = (node.size(), abridged(node.name()));
        }
    })?;
    let profile = profiler.finish();
    Ok(DataProfile {
        largest_znode: extra.largest_znode.max(profile.largest_znode),
        largest_session: sessions
            .into_iter()
            .map(|(id, bytes)| (bytes, id))
            .max()
            .unwrap_or_default(),
        ttl_examples: extra.ttl_examples,
        old_ttl_examples: extra.old_ttl_examples,
        ..profile
    })
}

async fn leader(context: &Context<'_>, seen: &Observed) -> Result<Pod, Error> {
    let pod = |seen: &Observed| seen.leader()?.0.pod.clone();
    if let Some(pod) = pod(seen) {
        return Ok(pod);
    }
    context
        .ui
        .status("waiting for a leader, to examine its data");
    let timeout = ELECTION_TIMEOUT + seconds(seen.allowance().snapshot);
    let elected = poll::within(timeout, || async {
        let now = observe(context.cluster, &seen.name, ProbeOptions::default());
        Ok::<_, Error>(Box::pin(now).await?.as_ref().and_then(pod))
    });
    elected.await.map_err(|error| match error.kind {
        Kind::Deadline => Error::new(Kind::Cluster, "no server leads"),
        _ => error,
    })
}

/// Returns the size of the largest transaction since the leader's election.
async fn largest_proposal(context: &Context<'_>, pod: &Pod) -> Option<u64> {
    let cluster = context.cluster;
    let (dial, deadline) = (cluster.dial(&cluster.namespace), cluster.deadline());
    let stream = Access::new(&*dial, pod, deadline).client().await.ok()?;
    let text = query_word(stream, Word::Srvr, deadline).await.ok()?;
    let sizes = Srvr::parse(&String::from_utf8_lossy(&text)).proposal_sizes?;
    // A leader that has proposed nothing reports -1.
    sizes.max.max(0).try_into().ok()
}
