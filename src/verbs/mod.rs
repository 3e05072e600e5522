//! The verbs and their dispatch. Each verb has its own module, and no verb imports another.

pub mod backup;
pub mod check;
pub mod clone;
pub mod completion;
pub mod connection_string;
pub mod create;
pub mod delete;
pub mod diff;
pub mod exec;
pub mod logs;
pub mod rbac;
pub mod repair;
pub mod replace;
pub mod report;
pub mod restart;
pub mod restore;
pub mod scale;
pub mod status;
pub mod update;
pub mod version;

use std::time::Duration;

use clap::Subcommand;
use futures::future::LocalBoxFuture;

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::ensemble::EnsembleFlags;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::verbs::clone::CloneSource;
use crate::verbs::create::options::CreateOptions;
use crate::verbs::restore::full::PreparedSnapshot;
use crate::verbs::restore::in_place::InPlaceRestore;
use crate::verbs::restore::in_place::Others;

/// What can be done.
#[derive(Subcommand, Debug)]
pub(crate) enum Command {
    Create(Box<create::CreateArgs>),
    Status(status::StatusArgs),
    Check(Box<check::CheckArgs>),
    Exec(exec::ExecArgs),
    Logs(Box<logs::LogsArgs>),
    Report(report::ReportArgs),
    Backup(Box<backup::BackupArgs>),
    Scale(Box<scale::ScaleArgs>),
    Restart(Box<restart::RestartArgs>),
    Update(Box<update::UpdateArgs>),
    Diff(Box<diff::DiffArgs>),
    Replace(Box<replace::ReplaceArgs>),
    Repair(Box<repair::RepairArgs>),
    Restore(Box<restore::RestoreArgs>),
    Clone(Box<clone::CloneArgs>),
    Delete(delete::DeleteArgs),
    ConnectionString(Box<connection_string::ConnectionStringArgs>),
    Rbac(rbac::RbacArgs),
    Version(version::VersionArgs),
    Completion(completion::CompletionArgs),
    /// Print the flags that every verb accepts
    Options,
}

/// `options`, which prints the global flags.
const OPTIONS: VerbSpec = VerbSpec {
    name: "options",
    group: Group::Other,
    place: 0,
    examples: &[],
    needs: &[],
    formats: &[],
};

/// All verbs, in command-line order.
pub const ALL: &[&VerbSpec] = &[
    &create::VERB,
    &status::VERB,
    &check::VERB,
    &exec::VERB,
    &logs::VERB,
    &report::VERB,
    &backup::VERB,
    &scale::VERB,
    &restart::VERB,
    &update::VERB,
    &diff::VERB,
    &replace::VERB,
    &repair::VERB,
    &restore::VERB,
    &clone::VERB,
    &delete::VERB,
    &connection_string::VERB,
    &rbac::VERB,
    &version::VERB,
    &completion::VERB,
    &OPTIONS,
];

/// The `backup` and `create` callbacks for an in-place restore.
const FOR_RESTORE: Others = Others {
    back_up: |context, name, folder, timeout| {
        Box::pin(backup::run(
            context,
            backup::BackupArgs::for_safety_backup(name, folder, timeout),
        ))
    },
    start: |context, name, uuid, timeout| {
        let options = CreateOptions::for_resume(uuid, timeout);
        Box::pin(create::converge(
            context,
            Ensemble::new(name.clone()),
            options,
        ))
    },
    needs: [restore::VERB.needs, create::VERB.needs],
};

/// Restores the captured data and creates the new ensemble for `clone`.
async fn create_copy(
    context: &Context<'_>,
    name: &EnsembleName,
    of: CloneSource,
    desired: EnsembleFlags,
    timeout: Duration,
) -> Result<Exit, Error> {
    let data = PreparedSnapshot::from_capture(context.ui, of.backup, of.allow_inexact)?;
    let (ensemble, uuid) = Box::pin(restore::new_ensemble::restore_first_disk(
        context, name, data, desired, timeout,
    ))
    .await?;
    let options = CreateOptions {
        name_only: false,
        must_exist: false,
        ..CreateOptions::for_resume(Some(uuid), timeout)
    };
    Box::pin(create::converge(context, ensemble, options)).await
}

impl Command {
    pub(crate) fn verb(&self) -> &'static VerbSpec {
        match self {
            Self::Create(_) => &create::VERB,
            Self::Status(_) => &status::VERB,
            Self::Check(_) => &check::VERB,
            Self::Exec(_) => &exec::VERB,
            Self::Logs(_) => &logs::VERB,
            Self::Report(_) => &report::VERB,
            Self::Backup(_) => &backup::VERB,
            Self::Scale(_) => &scale::VERB,
            Self::Restart(_) => &restart::VERB,
            Self::Update(_) => &update::VERB,
            Self::Diff(_) => &diff::VERB,
            Self::Replace(_) => &replace::VERB,
            Self::Repair(_) => &repair::VERB,
            Self::Restore(_) => &restore::VERB,
            Self::Clone(_) => &clone::VERB,
            Self::Delete(_) => &delete::VERB,
            Self::ConnectionString(_) => &connection_string::VERB,
            Self::Rbac(_) => &rbac::VERB,
            Self::Version(_) => &version::VERB,
            Self::Completion(_) => &completion::VERB,
            Self::Options => &OPTIONS,
        }
    }

    /// Runs the verb. `elsewhere` is the context in which `clone` creates its copy.
    pub(crate) fn run<'a>(
        self,
        context: &'a Context<'_>,
        elsewhere: &'a Context<'_>,
    ) -> LocalBoxFuture<'a, Result<Exit, Error>> {
        // A future of a concrete type is recompiled in every crate that awaits it, which takes
        // minutes.
        Box::pin(self.dispatch(context, elsewhere))
    }

    async fn dispatch(self, context: &Context<'_>, elsewhere: &Context<'_>) -> Result<Exit, Error> {
        match self {
            Self::Create(args) => {
                Box::pin(create::run(
                    context,
                    *args,
                    restore::new_ensemble::from_file,
                ))
                .await
            }
            Self::Status(args) => status::run(context, args).await,
            Self::Check(args) => {
                Box::pin(check::run(context, *args, create::preflight::run_checks)).await
            }
            Self::Exec(args) => exec::run(context, args).await,
            Self::Logs(args) => Box::pin(logs::run(context, *args)).await,
            Self::Report(args) => Box::pin(report::run(context, args)).await,
            Self::Backup(args) => Box::pin(backup::run(context, *args)).await,
            Self::Scale(args) => Box::pin(scale::run(context, *args)).await,
            Self::Restart(args) => Box::pin(restart::run(context, *args)).await,
            Self::Update(args) => Box::pin(update::run(context, *args)).await,
            Self::Diff(args) => Box::pin(diff::run(context, *args)).await,
            Self::Replace(args) => Box::pin(replace::run(context, *args)).await,
            Self::Repair(args) if args.quorum => {
                let in_place = InPlaceRestore {
                    context,
                    name: &args.name,
                    flags: &args.replacing,
                    timeout: args.timeout,
                    backs_up: true,
                    others: &FOR_RESTORE,
                };
                in_place.repair(args.quorum_aim()).await
            }
            Self::Repair(args) => Box::pin(repair::run(context, *args)).await,
            Self::Restore(args) => Box::pin(restore::run(context, *args, &FOR_RESTORE)).await,
            Self::Clone(args) => {
                let create = async |name: &_, original, desired, timeout| {
                    create_copy(elsewhere, name, original, desired, timeout).await
                };
                Box::pin(clone::run(context, elsewhere, *args, create)).await
            }
            Self::Delete(args) => delete::run(context, args).await,
            Self::ConnectionString(args) => connection_string::run(context, *args).await,
            // `cli` handles these verbs, because they can run without a cluster.
            Self::Rbac(_) | Self::Version(_) | Self::Completion(_) | Self::Options => {
                Ok(Exit::Success)
            }
        }
    }
}

/// Looks up a verb by name.
pub fn named(name: &str) -> Option<&'static VerbSpec> {
    ALL.iter().copied().find(|verb| verb.name == name)
}
