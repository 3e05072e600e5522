//! Dispatches the `backup` subcommands that need no cluster, and implements `verify`.

use crate::archive::input_source::BackupSource;
use crate::archive::manifest::Manifest;
use crate::archive::reader;
use crate::cluster::Fault;
use crate::engine::invocation::Invocation;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::file_argument::is_standard_input;
use crate::flags::value_parsers;
use crate::ui::Ui;
use crate::ui::format::units::size;
use crate::verbs::backup::args::BackupCommand;
use crate::verbs::backup::diff::diff;
use crate::verbs::backup::schedule;
use crate::verbs::backup::secrets;
use crate::verbs::backup::show::show;
use crate::verbs::backup::txn_log_inspection::TxnLog;
use crate::zookeeper::snapshot::data_profiler::Profiler;
use crate::zookeeper::snapshot::statistics::Contents;

pub(super) async fn run(
    invocation: &Invocation<'_>,
    command: &BackupCommand,
) -> Result<Exit, Error> {
    let ui = invocation.ui;
    match command {
        BackupCommand::Schedule(args) => {
            schedule::print(ui, args, &invocation.namespace().map_err(Fault::from)?)?;
        }
        BackupCommand::Verify(named) => {
            let file = named.open(ui).await?;
            TxnLog::of(&file).map_or_else(|| verify(ui, &file), |log| log.verify(ui))?;
        }
        BackupCommand::Show(args) => {
            let file = args.backup.open(ui).await?;
            let wants_tree = args.path.is_some() || args.tree || args.output.is_some();
            let log = TxnLog::of(&file).filter(|_| !wants_tree);
            log.map_or_else(|| show(ui, &file, args), |log| log.show(ui))?;
        }
        BackupCommand::Diff { before, after, .. } => {
            if is_standard_input(&before.file) && is_standard_input(after) {
                return Err(Error::new(
                    Kind::Usage,
                    "only one of the two backups can come from standard input",
                ));
            }
            if let Ok(name) = value_parsers::ensemble(&after.to_string_lossy()) {
                ui.status(&format!(
                    "comparing with ./{name} on this machine; for the ensemble, write \
                     ensemble/{name}"
                ));
            }
            let after = BackupSource::new(ui, after, &before.endpoint).await?;
            let before = before.open(ui).await?;
            return diff(ui, &before, &after.with_keys_of(&before));
        }
    }
    Ok(Exit::Success)
}

fn verify(ui: &Ui, file: &BackupSource) -> Result<(), Error> {
    let mut profiler = Profiler::default();
    let summary = reader::scan(ui, file, |part| profiler.add(&part))?;
    if let Some(origin) = summary.manifest.as_ref().and_then(Manifest::origin) {
        ui.status(&origin);
    }
    summary.require_complete(ui)?;
    for restricted in profiler.finish().restricted.values() {
        ui.warning(&format!(
            "{}: the servers that get this data must offer that login",
            restricted.describe()
        ));
    }
    secrets::print_included(ui, summary.secrets.as_ref());
    let moment = match summary.digest {
        _ if summary.is_fuzzy => "of no single moment: clients wrote while it was written".into(),
        Some(digest) => format!("as after transaction {:#x}", digest.zxid),
        None => "whose digest is not in the file".to_owned(),
    };
    let Contents { nodes, bytes, .. } = summary.contents;
    Ok(ui.data(&format!(
        "{nodes} znodes with {} of data, {moment}\n",
        size(bytes)
    ))?)
}
