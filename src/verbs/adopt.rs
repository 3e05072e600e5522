//! `adopt`: takes over an ensemble that another tool created, while its clients keep writing.
//! It has the flags and the default timeout; `adopt::workflow` performs the migration.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;

use crate::adopt::workflow;
use crate::adopt::workflow::options::ADOPT_NEEDS;
use crate::adopt::workflow::options::AdoptOptions;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::duration::duration;
use crate::ensemble::settings::servers::EPHEMERAL;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::flags::dry_run::StepFlags;
use crate::flags::value_parsers;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "adopt",
    group: Group::Change,
    place: 5,
    examples: &[
        (
            "Show what was found, and the steps",
            "adopt bn-zookeeper --dry-run",
        ),
        (
            "Only join without a vote, and take a backup",
            "adopt bn-zookeeper --observe",
        ),
        (
            "Take over a Helm release's ensemble under the name zk",
            "adopt bn-zookeeper --name zk",
        ),
        (
            "Replace a standalone server with three servers",
            "adopt bn-zookeeper --replicas 3",
        ),
        (
            "Remove the new servers before the votes have moved",
            "adopt bn-zookeeper --undo",
        ),
    ],
    needs: needs![ADOPT_NEEDS, RECORD_CHANGE],
    formats: STEP_FORMATS,
};

/// Take over another tool's ensemble while its clients keep writing
///
/// New servers join the ensemble and take over its votes, its Services and its pods' DNS names. The
/// old servers are stopped for good, and their disks are kept. The flags of `create` describe the
/// new ensemble, but its size, resources, disks, settings and placement default to the source's. If
/// interrupted, run the same command again.
#[derive(Args, Debug)]
#[command(mut_arg("ephemeral", |it| it.hide(true)))]
pub(crate) struct AdoptArgs {
    /// Name of the ensemble to take over, as `status` lists it
    #[arg(value_name = "SOURCE", value_parser = value_parsers::any_ensemble)]
    name: EnsembleName,
    /// Name of the new ensemble [default: zk, or else zookeeper, or else SOURCE-zk]
    #[arg(long = "name", value_name = "NAME")]
    new_name: Option<EnsembleName>,
    /// Stop when the new servers are in sync without a vote, and the backup is taken
    #[arg(long)]
    observe: bool,
    /// Delete the new servers, and leave the source as it was; possible until the votes move
    #[arg(long, conflicts_with = "observe")]
    undo: bool,
    /// Confirm that the source's operator or GitOps controller is stopped, and will not revert changes
    #[arg(long)]
    controller_stopped: bool,
    /// Confirm that nobody will uninstall or roll back a Helm release whose revisions are stored elsewhere
    #[arg(long)]
    keep_release: bool,
    /// Directory for the backup that is taken before the votes move
    #[arg(long, default_value = ".", value_name = "FOLDER", value_hint = clap::ValueHint::DirPath)]
    save_to: PathBuf,
    /// Take no backup
    #[arg(long)]
    no_backup: bool,
    /// Time for which a moved name may still resolve to its old address: the TTL of the cluster's
    /// DNS plus the 30s for which Java caches it [default: that of the earlier run, or 60s]
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    dns_delay: Option<Duration>,
    #[command(flatten)]
    steps: StepFlags,
    /// Maximum time for the operation
    #[arg(long, default_value = "30m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
    #[command(flatten)]
    desired: EnsembleFlags,
}

pub(crate) async fn run(context: &Context<'_>, args: AdoptArgs) -> Result<Exit, Error> {
    let usage = |text: &str, hint: &str| Err(Error::new(Kind::Usage, text).hint(hint));
    if args.new_name.as_ref() == Some(&args.name) {
        return usage(
            "the new ensemble needs a name of its own, because both exist for a while",
            "choose another --name; the clients keep using the source's names",
        );
    }
    if args.desired.change.has(EPHEMERAL) {
        return usage(
            "the new servers need disks, because they restart during the adoption",
            "leave out --ephemeral",
        );
    }
    if !args.no_backup && !args.undo && !args.save_to.is_dir() {
        return usage(
            &format!("--save-to {} is not a directory", args.save_to.display()),
            "create it, or name another one",
        );
    }
    let options = AdoptOptions {
        source: args.name,
        name: args.new_name,
        observe_only: args.observe,
        controller_stopped: args.controller_stopped,
        keep_release: args.keep_release,
        backup_folder: (!args.no_backup).then_some(args.save_to),
        dns_delay: args.dns_delay,
        steps: args.steps,
        timeout: args.timeout,
    };
    if args.undo {
        Box::pin(workflow::run_undo(context, &options)).await
    } else {
        Box::pin(workflow::run(context, &options, args.desired)).await
    }
}
