//! `backup`: an exact copy of an ensemble's data, in one file. How the data comes is for `receive`.

mod args;
mod diff;
mod inspect;
mod leader;
mod output;
mod prune;
mod receive;
mod schedule;
mod verb;

use std::io;
use std::path::Path;
use std::path::PathBuf;
use std::time::Duration;

use jiff::Timestamp;
use serde_json::Value;

use crate::cluster::server::access::Access;
use crate::engine::Context;
use crate::engine::archive;
use crate::engine::archive::folder::Files;
use crate::engine::archive::no_backup::NoBackup;
use crate::engine::archive::parts::given;
use crate::engine::target::not_found_by;
use crate::engine::target::unseen;
use crate::ensemble::EnsembleName;
use crate::ensemble::Right;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::file;
use crate::flags::file::unwritten;
use crate::poll;
use crate::poll::signal;
use crate::ui::format::age::size;
pub use crate::verbs::backup::args::BackupArgs;
pub(crate) use crate::verbs::backup::inspect::offline;
use crate::verbs::backup::leader::COPY;
use crate::verbs::backup::leader::Leader;
use crate::verbs::backup::leader::leader;
use crate::verbs::backup::output::Place;
use crate::verbs::backup::prune::Keep;
use crate::verbs::backup::prune::prune;
use crate::verbs::backup::receive::NotReceived;
use crate::verbs::backup::receive::Received;
use crate::verbs::backup::receive::receive;
pub use crate::verbs::backup::verb::VERB;
use crate::view::backup::BackupView;
use crate::view::backup::Source;

/// How often it begins again when another server leads in the meantime.
const TRIES: u32 = 3;

/// A port-forward ends at the pod's loopback address.
const LISTENS: &str =
    "its servers need quorumListenOnAllIPs=true (bitnami's listenOnAllIPs), and no TLS among them";

/// How long it takes at most until another one leads.
const ELECTION: Duration = Duration::from_secs(60);

/// Runs it.
///
/// # Errors
/// There is no such ensemble, none of its servers leads, the leader does not send its data, or the file cannot be written.
pub async fn run(context: &Context<'_>, args: BackupArgs) -> Result<Exit, Error> {
    let Some(ensemble) = &args.name else {
        return Ok(Exit::Success);
    };
    let now = Timestamp::now();
    let name = format!("{ensemble}-backup-{}.tgz", now.strftime("%Y%m%d-%H%M%S"));
    may_keep(args.file.as_deref(), args.keep)?;
    let place = Place::new(context.ui, args.file, &name)?;
    // Before the long part: if it may not be seen, that is said at once.
    let (settings, uid) = settings(context, ensemble, args.from.is_some()).await;
    let (version, mut received) = if let Some(files) = &args.from {
        (None, on_disk(files)?)
    } else {
        let received = received(context, ensemble, &place.folder);
        let received = tokio::time::timeout(args.timeout, received).await;
        let (leader, received) = received.unwrap_or_else(|_| Err(late(ensemble)))?;
        (leader.version, received)
    };
    let source = Source {
        name: ensemble.as_str(),
        namespace: &context.cluster.namespace,
        uid,
        taken_at: now.strftime("%Y-%m-%dT%H:%M:%SZ").to_string(),
        version: version.map(|version| version.to_string()),
        ensemble: settings,
    };
    let (tree, since) = (&mut received.tree, &received.since);
    let made = archive::made(source, tree, since, &place.folder);
    let (manifest, mut snapshot) = made.map_err(|error| {
        let text = format!("cannot write the data to {}", place.folder.display());
        Error::new(Kind::Usage, text).caused_by(error)
    })?;
    let written = async {
        let time = now.as_second().unsigned_abs();
        let output = archive::write(place.open()?, time, &manifest, &mut snapshot).await?;
        output.finish(manifest.verified != Some(false))
    };
    let written = tokio::select! {
        written = written => written,
        ended = signal() => return Err(ended.into()),
    };
    let is_there = written.map_err(|error| lost(&place.path, error))?;
    say(context, &manifest, is_there.then_some(&place.path));
    exact(&manifest, args.from.is_some())?;
    if args.keep.flag().is_some() {
        prune(context.ui, &place.path, &manifest, args.keep)?;
    }
    Ok(Exit::Success)
}

/// Only in a folder can some be kept.
fn may_keep(file: Option<&Path>, keep: Keep) -> Result<(), Error> {
    match file.filter(|file| !file.is_dir()).zip(keep.flag()) {
        None => Ok(()),
        Some((file, flag)) => {
            let text = format!("{flag} needs an existing folder: -o {}", file.display());
            Err(Error::new(Kind::Usage, text))
        }
    }
}

/// Whoever reads it and goes away has no backup: that is no success, as it is for other output.
fn lost(path: &Path, error: io::Error) -> Error {
    let text = error.to_string();
    match unwritten(path, error) {
        Error {
            kind: Kind::BrokenPipe,
            ..
        } => {
            let what = format!("cannot write {}: {text}", path.display());
            Error::new(Kind::Cluster, what).hint("whatever was to read it has ended")
        }
        error => error,
    }
}

fn late(name: &EnsembleName) -> Error {
    let text = format!("could not copy the data of ensemble {name} in time");
    Error::new(Kind::Deadline, text)
        .hint("give it more time with --timeout, or run it closer to the cluster")
}

/// Begins again where the leader went away: another leads soon.
async fn received(
    context: &Context<'_>,
    name: &EnsembleName,
    folder: &Path,
) -> Result<(Leader, Received), Error> {
    for _ in 1..TRIES {
        let leader = led(context, name).await?;
        match from(context, &leader, folder).await {
            Ok(received) => return Ok((leader, received)),
            Err(error) if error.kind != Kind::Cluster => return Err(error),
            Err(error) => context.ui.status(&format!("{error}: beginning again")),
        }
        // An election may be under way.
        let leads = || async { Ok::<_, Error>(led(context, name).await.ok()) };
        poll::within(ELECTION, leads).await?;
    }
    let leader = led(context, name).await?;
    let received = from(context, &leader, folder).await?;
    Ok((leader, received))
}

async fn led(context: &Context<'_>, name: &EnsembleName) -> Result<Leader, Error> {
    match context.cluster.observe_pods(name).await? {
        Some(seen) => leader(context, &seen).await,
        None => Err(not_found_by(context, name, &VERB).await),
    }
}

async fn from(context: &Context<'_>, leader: &Leader, folder: &Path) -> Result<Received, Error> {
    let dial = context.cluster.dial(&context.cluster.namespace);
    let server = Access::seen(&*dial, &leader.pod, context.cluster.deadline());
    let received = receive(context.ui, server, folder).await;
    received.map_err(|why| {
        let text = format!("cannot copy the data of server {}, which leads", leader.id);
        let kind = match why {
            NotReceived::Disk(..) => Kind::Usage,
            _ => Kind::Cluster,
        };
        let error = Error::new(kind, text).caused_by(why);
        // Another tool made it: not everybody's leader takes followers by a port-forward.
        match leader.pod.client_port {
            Some(_) => error.hint(LISTENS).hint(COPY),
            None => error,
        }
    })
}

/// What a server has on its disk.
fn on_disk(path: &Path) -> Result<Received, Error> {
    let files = Files::of(&given(path)?);
    let read = files.map_err(NoBackup::Io).and_then(Files::read);
    let (tree, since) = read.map_err(|why| {
        let text = format!("cannot read the data of a server from {}", file::name(path));
        Error::new(Kind::Usage, text).caused_by(why)
    })?;
    Ok(Received { tree, since })
}

/// How the ensemble is meant to be, and the uid of the object that says so; nothing if it was made by hand, or cannot be seen. With
/// `from_disk`, it may be gone.
async fn settings(
    context: &Context<'_>,
    name: &EnsembleName,
    from_disk: bool,
) -> (Option<Value>, Option<String>) {
    let why = match context.cluster.intent(name).await {
        Ok((Intent::Known(ensemble), uid)) => return (serde_json::to_value(ensemble).ok(), uid),
        Ok((Intent::Absent, _)) if !from_disk => return (None, None),
        Ok((Intent::Absent, _)) => {
            let namespace = &context.cluster.namespace;
            format!("namespace {namespace} has none of an ensemble {name}")
        }
        Ok((Intent::Unreadable(why), _)) => why,
        Err(fault) if fault.is_forbidden() => unseen(vec![Right::new("get", "configmaps")]),
        Err(fault) => fault.to_string(),
    };
    let text = format!("the ensemble's settings are not in the backup: {why}");
    context.ui.warning(&text);
    (None, None)
}

fn say(context: &Context<'_>, manifest: &BackupView, path: Option<&PathBuf>) {
    if let Some(path) = path {
        context.ui.status(&format!(
            "wrote {}: {} nodes with {} of data, as after transaction {}",
            path.display(),
            manifest.nodes,
            size(manifest.bytes),
            manifest.zxid
        ));
    }
}

/// A copy that differs is kept, unless another has its name, and is no success.
fn exact(manifest: &BackupView, from_disk: bool) -> Result<(), Error> {
    if manifest.verified != Some(false) {
        return Ok(());
    }
    let (text, hint) = match from_disk {
        true => (
            "the copy may lack data: some of the server's logs are missing or damaged",
            "if the server has a dataLogDir, its logs belong in the same folder; or try what another server has",
        ),
        false => (
            "the copy differs from the leader's data: their digests are not the same",
            "run the same command again",
        ),
    };
    Err(Error::new(Kind::Cluster, text).hint(hint))
}
