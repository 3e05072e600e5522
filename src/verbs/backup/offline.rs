//! What `backup` does without a cluster, and `verify` itself. Must not know how a backup is made.

use crate::cluster::Fault;
use crate::cluster::fault::config_error::BadConfig;
use crate::engine::archive::given::Given;
use crate::engine::archive::parts::Sums;
use crate::engine::archive::parts::each;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::ui::Ui;
use crate::ui::format::age::size;
use crate::verbs::backup::args::BackupArgs;
use crate::verbs::backup::args::Named;
use crate::verbs::backup::args::Offline;
use crate::verbs::backup::diff::diff;
use crate::verbs::backup::log::Log;
use crate::verbs::backup::schedule;
use crate::verbs::backup::show::show;
use crate::verbs::backup::verb::VERB;
use crate::zookeeper::copy::contents::Contents;
use crate::zookeeper::copy::tree::Part;

/// Runs it. `namespace` gives the namespace to work in.
///
/// # Errors
/// The file is damaged, or something else; there is no such node; a kubeconfig that cannot be read.
pub(crate) async fn offline(
    ui: &Ui,
    args: &BackupArgs,
    namespace: impl FnOnce() -> Result<String, BadConfig>,
) -> Result<Exit, Error> {
    let given = async |it: &Named| Given::new(ui, &it.file, &it.endpoint).await;
    let Some(what) = args.offline() else {
        return Ok(Exit::Success);
    };
    match what {
        Offline::Schedule(args) => {
            schedule::print(ui, args, &namespace().map_err(Fault::from)?, &VERB)?;
        }
        Offline::Verify(named) => {
            let file = given(named).await?;
            Log::of(&file).map_or_else(|| verify(ui, &file), |log| log.verify(ui))?;
        }
        Offline::Show(args) => {
            let file = given(&args.backup).await?;
            Log::of(&file).map_or_else(|| show(ui, &file, args), |log| log.show(ui, args))?;
        }
        Offline::Diff { before, after, .. } => {
            let after = Given::new(ui, after, &before.endpoint).await?;
            return diff(ui, &given(before).await?, &after);
        }
    }
    Ok(Exit::Success)
}

fn verify(ui: &Ui, file: &Given) -> Result<(), Error> {
    let mut contents = Contents::default();
    let sums = each(file, |part| {
        if let Part::Node(node) = part {
            contents.count(&node);
        }
    })?;
    if let Some(flaw) = flaw(&sums) {
        let error = Error::new(Kind::Cluster, format!("{} {flaw}", file.name()));
        return Err(error.hint("make another backup, or use another server's folder"));
    }
    let told = match sums.digest {
        _ if sums.is_inexact() => "of no single moment: clients wrote while it was written".into(),
        Some(digest) => format!("as after transaction {:#x}", digest.zxid),
        None => "whose digest is not in the file".to_owned(),
    };
    let (nodes, data) = (contents.nodes, size(contents.bytes));
    Ok(ui.data(&format!("{nodes} nodes with {data} of data, {told}\n"))?)
}

/// Why it cannot be relied on. A single snapshot may leave an access list to the log that follows it.
fn flaw(sums: &Sums) -> Option<String> {
    if sums.may_lack_data() {
        return Some(
            "may lack data: the digests differ, or logs are missing or cut short".to_owned(),
        );
    }
    let node = sums.unlisted.as_ref().filter(|_| sums.manifest.is_some())?;
    Some(format!("lacks the access list of node {node:?}"))
}
