//! The verbs and their dispatch. Each verb has its own module, and no verb imports another.
//! A verb's module declares its flags, help text and examples, and names its RBAC permissions.

pub(crate) mod adopt;
pub(crate) mod apply;
pub(crate) mod backup;
pub(crate) mod check;
pub(crate) mod clone;
pub(crate) mod completion;
pub(crate) mod connection_string;
pub(crate) mod create;
pub(crate) mod delete;
pub(crate) mod diff;
pub(crate) mod exec;
pub(crate) mod export;
pub(crate) mod history;
pub(crate) mod logs;
pub(crate) mod monitoring;
pub(crate) mod port_forward;
pub(crate) mod rbac;
pub(crate) mod repair;
pub(crate) mod replace;
pub(crate) mod report;
pub(crate) mod restart;
pub(crate) mod restore;
pub(crate) mod scale;
pub(crate) mod status;
pub(crate) mod tls;
pub(crate) mod top;
pub(crate) mod update;
pub(crate) mod user;
pub(crate) mod version;
pub(crate) mod znode;

use clap::Subcommand;
use futures::TryFutureExt as _;
use futures::future::LocalBoxFuture;

use crate::engine::Context;
use crate::engine::invocation::Invocation;
use crate::engine::member_lookup;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Exit;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;

/// The verbs and their arguments.
#[derive(Subcommand, Debug)]
pub(crate) enum Command {
    Create(Box<create::CreateArgs>),
    Apply(Box<apply::ApplyArgs>),
    Status(status::StatusArgs),
    Check(Box<check::CheckArgs>),
    Exec(exec::ExecArgs),
    Znode(Box<znode::ZnodeArgs>),
    Shell(znode::shell::ShellArgs),
    Logs(Box<logs::LogsArgs>),
    Top(top::TopArgs),
    Monitoring(monitoring::MonitoringArgs),
    History(history::HistoryArgs),
    Report(report::ReportArgs),
    Export(export::ExportArgs),
    Backup(Box<backup::BackupArgs>),
    Scale(Box<scale::ScaleArgs>),
    Restart(Box<restart::RestartArgs>),
    Update(Box<update::UpdateArgs>),
    Diff(Box<diff::DiffArgs>),
    Replace(Box<replace::ReplaceArgs>),
    Repair(Box<repair::RepairArgs>),
    Restore(Box<restore::RestoreArgs>),
    Clone(Box<clone::CloneArgs>),
    Adopt(Box<adopt::AdoptArgs>),
    Tls(Box<tls::TlsArgs>),
    User(Box<user::UserArgs>),
    Delete(delete::DeleteArgs),
    ConnectionString(Box<connection_string::ConnectionStringArgs>),
    PortForward(port_forward::PortForwardArgs),
    Rbac(rbac::RbacArgs),
    Version(version::VersionArgs),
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
    &apply::VERB,
    &status::VERB,
    &check::VERB,
    &exec::VERB,
    &znode::VERB,
    &znode::shell::VERB,
    &logs::VERB,
    &top::VERB,
    &monitoring::VERB,
    &history::VERB,
    &report::VERB,
    &export::VERB,
    &backup::VERB,
    &scale::VERB,
    &restart::VERB,
    &update::VERB,
    &diff::VERB,
    &replace::VERB,
    &repair::VERB,
    &restore::VERB,
    &clone::VERB,
    &adopt::VERB,
    &tls::VERB,
    &user::VERB,
    &delete::VERB,
    &connection_string::VERB,
    &port_forward::VERB,
    &rbac::VERB,
    &version::VERB,
    &completion::VERB,
    &OPTIONS,
];

/// The subcommands that have permissions of their own.
const SUBCOMMANDS: &[&VerbSpec] = &[
    &diff::WITH_FILE,
    &backup::diff::SUBCOMMAND,
    &backup::BEFORE,
    &tls::STATUS,
    &znode::ANONYMOUS,
    &znode::HISTORY,
];

impl Command {
    pub(crate) fn verb(&self) -> &'static VerbSpec {
        match self {
            Self::Create(_) => &create::VERB,
            Self::Apply(_) => &apply::VERB,
            Self::Status(_) => &status::VERB,
            Self::Check(_) => &check::VERB,
            Self::Exec(_) => &exec::VERB,
            Self::Znode(args) => znode::spec(args),
            Self::Shell(_) => &znode::shell::VERB,
            Self::Logs(_) => &logs::VERB,
            Self::Top(_) => &top::VERB,
            Self::Monitoring(_) => &monitoring::VERB,
            Self::History(_) => &history::VERB,
            Self::Report(_) => &report::VERB,
            Self::Export(_) => &export::VERB,
            Self::Backup(args) => backup::spec(args),
            Self::Scale(_) => &scale::VERB,
            Self::Restart(_) => &restart::VERB,
            Self::Update(_) => &update::VERB,
            Self::Diff(args) => diff::spec(args),
            Self::Replace(_) => &replace::VERB,
            Self::Repair(_) => &repair::VERB,
            Self::Restore(_) => &restore::VERB,
            Self::Clone(_) => &clone::VERB,
            Self::Adopt(_) => &adopt::VERB,
            Self::Tls(args) => tls::spec(args),
            Self::User(_) => &user::VERB,
            Self::Delete(_) => &delete::VERB,
            Self::ConnectionString(_) => &connection_string::VERB,
            Self::PortForward(_) => &port_forward::VERB,
            Self::Rbac(_) => &rbac::VERB,
            Self::Version(_) => &version::VERB,
        }
    }

    /// Returns whether a credential plugin may prompt. It may not if the cluster is optional.
    pub(crate) fn may_prompt_for_login(&self) -> bool {
        !matches!(self, Self::Create(args) if args.only_prints())
    }

    /// Runs the verb. The future's type is erased, because otherwise every crate that awaits it
    /// compiles it again, which takes minutes.
    pub(crate) fn run<'a>(
        self,
        invocation: &'a Invocation<'_>,
    ) -> LocalBoxFuture<'a, Result<Exit, Error>> {
        let verb = self.verb().name;
        let words: Vec<&str> = match &self {
            Self::Exec(args) => args.words.iter().map(|it| it.as_str()).collect(),
            _ => Vec::new(),
        };
        Box::pin(self.dispatch(invocation).map_err(move |mut error| {
            let object = error.find_cause::<member_lookup::ObjectName>();
            let meant = object.map(|it| it.meant_command(verb, &words));
            error.hints.extend(meant);
            error
        }))
    }

    /// Returns the name argument of the verbs that accept `pod/NAME` and `statefulset/NAME`.
    /// Subcommands resolve their own.
    fn name_or_member(&mut self) -> Option<&mut EnsembleName> {
        match self {
            Self::Status(args) => args.name.as_mut(),
            Self::Check(args) => args.name.as_mut(),
            Self::Backup(args) => args.name.as_mut(),
            Self::Clone(args) => Some(&mut args.name),
            Self::Exec(args) => Some(&mut args.name),
            Self::Logs(args) => Some(&mut args.name),
            Self::Top(args) => Some(&mut args.name),
            Self::Monitoring(args) => Some(&mut args.name),
            Self::History(args) => Some(&mut args.name),
            Self::Report(args) => Some(&mut args.name),
            Self::Export(args) => Some(&mut args.name),
            Self::Diff(args) if args.filename.is_empty() => Some(&mut args.name),
            Self::ConnectionString(args) => Some(&mut args.name),
            Self::PortForward(args) => Some(&mut args.name),
            _ => None,
        }
    }

    async fn dispatch(mut self, invocation: &Invocation<'_>) -> Result<Exit, Error> {
        if let Some(name) = self.name_or_member()
            && name.as_str().contains('/')
        {
            member_lookup::resolve(&invocation.context().await?, name).await?;
        }
        let ui = invocation.ui;

        match self {
            Self::Create(args) => Box::pin(create::run(invocation, *args)).await,
            Self::Apply(args) => Box::pin(apply::run(invocation, *args)).await,
            Self::Backup(args) => Box::pin(backup::dispatch(invocation, *args)).await,
            Self::Clone(args) => Box::pin(clone::run(invocation, *args)).await,
            Self::Status(args) => with_context(invocation, status::run, args).await,
            Self::Check(args) => with_context(invocation, check::run, *args).await,
            Self::Exec(args) => with_context(invocation, exec::run, args).await,
            Self::Znode(args) => with_context(invocation, znode::run, *args).await,
            Self::Shell(args) => with_context(invocation, znode::shell::run, args).await,
            Self::Logs(args) => with_context(invocation, logs::run, *args).await,
            Self::Top(args) => with_context(invocation, top::run, args).await,
            Self::Monitoring(args) => with_context(invocation, monitoring::run, args).await,
            Self::History(args) => with_context(invocation, history::run, args).await,
            Self::Report(args) => with_context(invocation, report::run, args).await,
            Self::Export(args) => with_context(invocation, export::run, args).await,
            Self::Scale(args) => with_context(invocation, scale::run, *args).await,
            Self::Restart(args) => with_context(invocation, restart::run, *args).await,
            Self::Update(args) => with_context(invocation, update::run, *args).await,
            Self::Diff(args) => Box::pin(diff::dispatch(invocation, *args)).await,
            Self::Replace(args) => with_context(invocation, replace::run, *args).await,
            Self::Repair(args) => with_context(invocation, repair::run, *args).await,
            Self::Restore(args) => with_context(invocation, restore::run, *args).await,
            Self::Adopt(args) => with_context(invocation, adopt::run, *args).await,
            Self::Tls(args) => with_context(invocation, tls::run, *args).await,
            Self::User(args) => with_context(invocation, user::run, *args).await,
            Self::Delete(args) => with_context(invocation, delete::run, args).await,
            Self::ConnectionString(args) => {
                with_context(invocation, connection_string::run, *args).await
            }
            Self::PortForward(args) => with_context(invocation, port_forward::run, args).await,
            Self::Rbac(args) => rbac::run(ui, args, &[ALL, SUBCOMMANDS].concat(), || {
                invocation.namespace()
            }),
            Self::Version(args) => {
                version::run(ui, &args, async || invocation.connect().await).await
            }
        }
    }
}

/// Looks up a verb by name.
pub fn named(name: &str) -> Option<&'static VerbSpec> {
    ALL.iter().copied().find(|verb| verb.name == name)
}

/// Connects and runs a verb. Its future is built here, because an unoptimised `dispatch` would
/// reserve stack for the futures of all verbs at once.
async fn with_context<A>(
    invocation: &Invocation<'_>,
    run: impl AsyncFnOnce(&Context<'_>, A) -> Result<Exit, Error>,
    args: A,
) -> Result<Exit, Error> {
    Box::pin(run(&invocation.context().await?, args)).await
}
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_role_of_a_verb_covers_its_subcommands() {
        for subcommand in SUBCOMMANDS.iter().filter(|it| !it.executes_in_pods()) {
            let verb = named(subcommand.name.split_once('.').unwrap().0).unwrap();
            for need in subcommand.needs {
                assert!(
                    verb.needs.iter().any(|it| it.rule() == need.rule()),
                    "{need:?}"
                );
            }
        }
    }
}
