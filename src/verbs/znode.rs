//! `znode`: reads and changes the znodes of a running ensemble.
//! It has the subcommands, their permissions and their dispatch; their flags are in `args`.
//! `znode::workflow` does the work, and `znode::view` renders the output. The verb `shell` runs the
//! same subcommands, so it is the module `shell` here.

mod acl;
mod args;
mod change;
mod copy_operands;
mod history;
mod list;
pub(crate) mod path_completion;
mod quota;
mod read;
pub(crate) mod shell;
mod usage;

use clap::Args;
use clap::Subcommand;
use futures::FutureExt as _;
use futures::future::LocalBoxFuture;

use crate::archive::server_logs::READ_LOGS_NEEDS;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::member_lookup;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::poll::cancellation::interruptible;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::verbs::znode::args::CopyArgs;
use crate::verbs::znode::args::CreateArgs;
use crate::verbs::znode::args::FindArgs;
use crate::verbs::znode::args::GetAclArgs;
use crate::verbs::znode::args::HistoryArgs;
use crate::verbs::znode::args::ListArgs;
use crate::verbs::znode::args::PathArgs;
use crate::verbs::znode::args::ReadArgs;
use crate::verbs::znode::args::RemoveArgs;
use crate::verbs::znode::args::SetAclArgs;
use crate::verbs::znode::args::SetArgs;
use crate::verbs::znode::args::SetQuotaArgs;
use crate::verbs::znode::args::SubtreeArgs;
use crate::verbs::znode::args::TreeArgs;
use crate::verbs::znode::args::UsageArgs;
use crate::verbs::znode::args::WatchArgs;
use crate::verbs::znode::copy_operands::CopyOperands;
use crate::znode::flags::SessionFlags;
use crate::znode::flags::TreeSource;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::copy::CopyLocation;
use crate::znode::workflow::login::SessionCredentials;
use crate::znode::workflow::server_choice::Workload;

const WHY_CONNECT: &str = "opens a session over a port-forward";

const NEEDS: &[Need] = &[
    required(
        "pods",
        "list",
        "the servers; the owners of ephemeral znodes",
    ),
    required(PORT_FORWARD, "get", WHY_CONNECT),
    required(PORT_FORWARD, "create", WHY_CONNECT),
    DISCOVER_UNMANAGED,
    required(
        "secrets",
        "get",
        "the passwords and certificates for logging in",
    ),
];

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "znode",
    group: Group::Look,
    place: 2,
    examples: &[
        ("List the top-level znodes", "znode ls zk /"),
        ("Print a znode's data", "znode get zk /kafka/controller"),
        (
            "Find the pod that owns an ephemeral znode",
            "znode stat zk /kafka/brokers/ids/1",
        ),
        ("See what fills the tree", "znode du zk /"),
        (
            "Upload a directory",
            "znode cp -r ./conf zk:/solr/configs/books",
        ),
        (
            "Delete a protected subtree",
            "znode rm zk /old -r --superuser",
        ),
    ],
    needs: NEEDS,
    formats: STEP_FORMATS,
};

/// The permissions without access to Secrets.
pub(crate) const ANONYMOUS: VerbSpec =
    VerbSpec::subcommand("znode.anonymous", NEEDS.split_at(NEEDS.len() - 1).0);

/// The permissions of `history`.
pub(crate) const HISTORY: VerbSpec = VerbSpec::subcommand("znode.history", READ_LOGS_NEEDS);

/// Read and change znodes, without a JVM or a shell in a pod
///
/// The session is anonymous unless --login or --superuser is given. A command that reads a subtree
/// does not show a picture of one moment, because clients keep writing.
#[derive(Args, Debug)]
#[command(about = "Read and change znodes", long_about)]
pub(crate) struct ZnodeArgs {
    #[command(subcommand)]
    command: AnyCommand,
    /// The log level, if it was given with the short flag `-v`.
    #[arg(skip)]
    pub(crate) short_verbosity: Option<u8>,
}

#[derive(Subcommand, Debug)]
enum AnyCommand {
    #[command(flatten)]
    InSession(Box<ZnodeCommand>),
    /// List the logged changes in a subtree, to undo a deletion
    ///
    /// Reads the transaction logs of one server, the newest first, which needs pods/exec. To undo
    /// another change than the suggested one, pass its transaction to `backup --before`.
    History(HistoryArgs),
}

#[derive(Subcommand, Debug)]
enum ZnodeCommand {
    /// List a znode's children, however many there are
    Ls(ListArgs),
    /// Draw a subtree
    Tree(TreeArgs),
    /// Print a znode's data: exact in a pipe, and escaped on a terminal
    #[command(alias = "cat")]
    Get(ReadArgs),
    /// Show a znode's metadata, and the pod that owns an ephemeral znode
    Stat(ReadArgs),
    /// Create a znode
    Create(CreateArgs),
    /// Replace a znode's data
    Set(SetArgs),
    /// Edit a znode's data, and write it back unless it changed meanwhile
    Edit(PathArgs),
    /// Delete a znode or a subtree, after showing it and asking
    Rm(RemoveArgs),
    /// Copy between znodes and files, or from one subtree to another
    Cp(CopyArgs),
    /// Find znodes by name, data, size, age, number of children or owner
    Find(FindArgs),
    /// Show the largest subtrees, values and child lists
    Du(UsageArgs),
    /// Print a line for each change, until interrupted
    Watch(WatchArgs),
    /// Show, replace and audit ACLs
    #[command(subcommand)]
    Acl(AclCommand),
    /// Show quotas, and set or remove them as the superuser
    #[command(subcommand)]
    Quota(QuotaCommand),
}

#[derive(Subcommand, Debug)]
enum AclCommand {
    /// Show a znode's ACL
    Get(GetAclArgs),
    /// Replace a znode's ACL
    Set(SetAclArgs),
    /// List what anyone may change or delete, and ACLs that no client can satisfy
    Audit(SubtreeArgs),
}

#[derive(Subcommand, Debug)]
enum QuotaCommand {
    /// Show the quotas at, above and below a znode
    #[command(alias = "ls")]
    Get(SubtreeArgs),
    /// Set the quota of a subtree; a limit that is not given stays as it is
    Set(SetQuotaArgs),
    /// Remove the quota of a subtree
    Rm(PathArgs),
}

impl ZnodeCommand {
    /// Returns the ensemble's name, which the operands of `cp` may lack, and the session's flags.
    fn session(&self) -> (Result<EnsembleName, Error>, &SessionFlags) {
        let session = match self {
            Self::Ls(ListArgs { tree, .. })
            | Self::Find(FindArgs { tree, .. })
            | Self::Tree(tree) => &tree.session,
            Self::Get(it) | Self::Stat(it) => &it.session,
            Self::Edit(it) | Self::Quota(QuotaCommand::Rm(it)) => &it.session,
            Self::Acl(AclCommand::Audit(it)) | Self::Quota(QuotaCommand::Get(it)) => &it.session,
            Self::Create(it) => &it.session,
            Self::Set(it) => &it.session,
            Self::Rm(it) => &it.session,
            Self::Cp(it) => return (CopyOperands::parse(it).map(|it| it.ensemble), &it.flags),
            Self::Du(it) => &it.session,
            Self::Watch(it) => &it.session,
            Self::Acl(AclCommand::Get(it)) => &it.session,
            Self::Acl(AclCommand::Set(it)) => &it.session,
            Self::Quota(QuotaCommand::Set(it)) => &it.session,
        };
        (Ok(session.name.clone()), &session.flags)
    }

    /// Whether zkCli would take `-v` for a version, and `--version` is not given.
    fn lacks_version(&self) -> bool {
        match self {
            Self::Set(it) => it.version.is_none() && !it.create,
            Self::Rm(it) => it.version.is_none() && !it.recursive,
            Self::Acl(AclCommand::Set(it)) => it.version.is_none() && !it.recursive,
            _ => false,
        }
    }

    fn changes_quota(&self) -> bool {
        matches!(
            self,
            Self::Quota(QuotaCommand::Set(_) | QuotaCommand::Rm(_))
        )
    }

    fn copies_snapshot(&self) -> bool {
        matches!(self, Self::Find(FindArgs { source, .. }) | Self::Du(UsageArgs { source, .. }) if *source == TreeSource::Snapshot)
    }

    fn is_dry_run(&self) -> bool {
        match self {
            Self::Create(CreateArgs { preview, .. })
            | Self::Set(SetArgs { preview, .. })
            | Self::Edit(PathArgs { preview, .. })
            | Self::Rm(RemoveArgs { preview, .. })
            | Self::Cp(CopyArgs { preview, .. })
            | Self::Acl(AclCommand::Set(SetAclArgs { preview, .. }))
            | Self::Quota(
                QuotaCommand::Set(SetQuotaArgs { preview, .. })
                | QuotaCommand::Rm(PathArgs { preview, .. }),
            ) => preview.is_dry_run(),
            _ => false,
        }
    }

    fn workload(&self) -> Workload {
        match self {
            Self::Get(_) | Self::Stat(_) => Workload::OneRead,
            Self::Ls(it) if list::is_one_list(it) => Workload::OneList,
            Self::Cp(it)
                if CopyOperands::parse(it)
                    .is_ok_and(|it| matches!(it.to, CopyLocation::Local(_))) =>
            {
                Workload::ManyReads
            }
            Self::Create(_)
            | Self::Set(_)
            | Self::Edit(_)
            | Self::Rm(_)
            | Self::Cp(_)
            | Self::Acl(AclCommand::Set(_))
            | Self::Quota(QuotaCommand::Set(_) | QuotaCommand::Rm(_)) => Workload::Writes,
            _ => Workload::ManyReads,
        }
    }
}

pub(crate) fn spec(args: &ZnodeArgs) -> &'static VerbSpec {
    let AnyCommand::InSession(command) = &args.command else {
        return &HISTORY;
    };
    let (_, flags) = command.session();
    if flags.superuser
        || flags.login.is_some()
        || command.changes_quota()
        || command.copies_snapshot()
    {
        &VERB
    } else {
        &ANONYMOUS
    }
}

pub(crate) async fn run(context: &Context<'_>, args: ZnodeArgs) -> Result<Exit, Error> {
    let command = match args.command {
        AnyCommand::History(args) => return Box::pin(history::run(context, args)).await,
        AnyCommand::InSession(command) => *command,
    };
    if let Some(level) = args.short_verbosity
        && command.lacks_version()
    {
        let text = "-v is the expected version in zkCli, but the log level in kubectl";
        return Err(Error::new(Kind::Usage, text).hint(format!(
            "use --version {level} to change one znode only at that version, or --v \
             {level} for the log level"
        )));
    }
    let (name, flags) = command.session();
    let (mut name, workload) = (name?, command.workload());
    if let ZnodeCommand::Cp(it) = &command {
        copy_operands::require_destination(context, it).await?;
    }
    member_lookup::resolve(context, &mut name).await?;
    let Some(seen) = observe_pods(context.cluster, &name).await? else {
        return Err(not_found_for_verb(context, &name, NEEDS).await);
    };
    // The quotas belong to the superuser.
    let flags = &SessionFlags {
        superuser: flags.superuser
            || command.changes_quota()
                && flags.login.is_none()
                && SessionCredentials::superuser(context, &name)
                    .await
                    .is_some(),
        ..flags.clone()
    };
    let client = &mut ZnodeClient::new(context, seen, flags, workload);
    let work = execute(client, &command);
    // A prompt or an editor could not be interrupted once signals are handled, so such commands handle them later.
    let may_prompt = workload == Workload::Writes || matches!(command, ZnodeCommand::Cp(_));
    let result = if may_prompt {
        work.await
    } else {
        interruptible(work).await
    };
    client.close().await;
    let is_watch = matches!(command, ZnodeCommand::Watch(_));
    match result {
        // A signal is the ordinary end of a watch.
        Err(error) if is_watch && matches!(error.kind, Kind::Interrupted | Kind::Terminated) => {
            Ok(error.exit())
        }
        result => result.map(|()| Exit::Success),
    }
}

fn execute<'a>(
    client: &'a mut ZnodeClient<'_>,
    command: &'a ZnodeCommand,
) -> LocalBoxFuture<'a, Result<(), Error>> {
    client.is_dry_run = command.is_dry_run();
    match command {
        ZnodeCommand::Ls(it) => list::ls(client, it).boxed_local(),
        ZnodeCommand::Tree(it) => list::tree(client, it).boxed_local(),
        ZnodeCommand::Get(it) => read::get(client, it).boxed_local(),
        ZnodeCommand::Stat(it) => read::stat(client, it).boxed_local(),
        ZnodeCommand::Create(it) => change::create(client, it).boxed_local(),
        ZnodeCommand::Set(it) => change::set(client, it).boxed_local(),
        ZnodeCommand::Edit(it) => change::edit_data(client, it).boxed_local(),
        ZnodeCommand::Rm(it) => change::rm(client, it).boxed_local(),
        ZnodeCommand::Cp(it) => change::cp(client, it).boxed_local(),
        ZnodeCommand::Find(it) => list::find(client, it).boxed_local(),
        ZnodeCommand::Du(it) => usage::run(client, it).boxed_local(),
        ZnodeCommand::Watch(it) => read::watch(client, it).boxed_local(),
        ZnodeCommand::Acl(AclCommand::Get(it)) => acl::get(client, it).boxed_local(),
        ZnodeCommand::Acl(AclCommand::Set(it)) => change::set_acl(client, it).boxed_local(),
        ZnodeCommand::Acl(AclCommand::Audit(it)) => acl::audit(client, it).boxed_local(),
        ZnodeCommand::Quota(QuotaCommand::Get(it)) => quota::get(client, it).boxed_local(),
        ZnodeCommand::Quota(QuotaCommand::Set(it)) => quota::set(client, it).boxed_local(),
        ZnodeCommand::Quota(QuotaCommand::Rm(it)) => quota::rm(client, it).boxed_local(),
    }
}
