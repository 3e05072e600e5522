//! `replace`: restarts a server that lost its disk or node on an empty disk, so that it syncs from
//! the others. It has the flags and the confirmation question, and first saves the tree of a stale
//! leader. `plan::rolling::replace` plans the steps.
//!
//! The new disk follows the ensemble's settings, but is expanded if the old one was.

use std::cell::Cell;
use std::path::Path;
use std::time::Duration;

use clap::Args;
use jiff::Timestamp;

use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::cluster::change::update::requested_sizes;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::last_transient_fault::LastTransientFault;
use crate::engine::lease::ChangeLease;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::engine::rolling_flags::RollingFlags;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::join;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::value_parsers;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::replace;
use crate::plan::rolling::replace::Goal;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::poll;
use crate::rights::groups::AWAIT_RESTART;
use crate::rights::groups::HOLD_LEASE;
use crate::rights::groups::LIST_OBJECTS;
use crate::rights::groups::PROBE_SERVERS;
use crate::rights::groups::READ_POLICIES;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::workflow::admission::next_pods;
use crate::workflow::change::Change;
use crate::workflow::change::Phases;
use crate::workflow::change::Preview;
use crate::workflow::credentials::required_secrets;
use crate::workflow::reused_directory::require_empty_start;
use crate::workflow::saved_tree::TreeSaver;

/// Examples and required permissions of `replace`.
pub(crate) const VERB: verb_spec::VerbSpec = verb_spec::VerbSpec {
    name: "replace",
    group: Group::Change,
    place: 4,
    examples: &[(
        "Replace a server whose disk or node is gone",
        "replace zk --id 2",
    )],
    needs: needs![
        LIST_OBJECTS,
        PROBE_SERVERS,
        HOLD_LEASE,
        &[
            required("configmaps", "create", "the seal, if it is missing"),
            required("secrets", "get", "the identity of the disks"),
            required(DISKS, "delete", "the disk to be deleted"),
            required("pods", "delete", "its pod"),
            optional("pods/log", "get", "whether the new disk was empty"),
            required(
                DISKS,
                "patch",
                "writes to the disks that it relies on; marks the new one",
            )
        ],
        AWAIT_RESTART,
        &[READ_POLICIES],
        RECORD_CHANGE
    ],
    formats: STEP_FORMATS,
};

/// Replace a server whose disk or node is gone: it returns with an empty disk and copies the data from the others
///
/// Deletes everything on the server's disk. The other servers must form an in-sync majority, which
/// guarantees that they have every acknowledged write, except those of a second leader, whose tree
/// is saved first. If interrupted, run the same command again to continue.
#[derive(Args, Debug)]
#[command(about = "Replace a server whose disk or node is gone", long_about)]
pub(crate) struct ReplaceArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub(crate) name: EnsembleName,
    /// ID of the server to replace
    #[arg(long, value_name = "ID")]
    id: ServerId,
    #[command(flatten)]
    how: RollingFlags,
}

/// Replaces the server's disk after confirmation, and waits for the server to rejoin.
pub(crate) async fn run(context: &Context<'_>, args: ReplaceArgs) -> Result<Exit, Error> {
    let first = require_managed(context, &args.name, "replace a server of").await?;
    required_secrets::require_restartable(context, &first).await?;
    let (id, how) = (args.id, &args.how);
    let (action, done) = (
        format!("replace server {id} of"),
        format!("server {id} replaced"),
    );
    let replace = Replace {
        context,
        args: &args,
        size: Box::pin(grown_size(context, &first, id)).await?,
        may_empty: Cell::new(true),
        is_unsaved: Cell::new(false),
    };
    let attempt = Attempt::rolling(&action);
    let drive = Drive {
        output: &how.output,
        ..Drive::new(context, &args.name, attempt, how.timeout, |seen, run| {
            replace.next(seen, run)
        })
    };
    let goal = ChangeGoal {
        servers: [id].into(),
        ..ChangeGoal::of(Operation::Replace)
    };
    let change = Change::new(drive, (goal, FenceScope::Disks), how.dry_run, &done);
    if let Some(result) = change.run(&replace, &first).await? {
        if result.seen.ensemble().is_some_and(|it| !it.is_ephemeral()) {
            Box::pin(require_empty_start(context, &result.seen, id)).await?;
        }
        change.print_result(&result).await?;
    }
    Ok(Exit::Success)
}

struct Replace<'a> {
    context: &'a Context<'a>,
    args: &'a ReplaceArgs,
    /// The size to which the new disk is expanded.
    size: Option<Quantity>,
    /// Whether the disk may be deleted. After the preview, that takes the user's confirmation.
    may_empty: Cell<bool>,
    /// Whether the change has begun without saving a stale leader's tree.
    is_unsaved: Cell<bool>,
}

impl Replace<'_> {
    fn next(&self, seen: &Observed, run: &Run) -> Next {
        // The server may have begun to lead while the prompt was open.
        if self.is_unsaved.get() && run.emptied.is_none() && seen.is_split() {
            return Next::Refuse(Refusal::NoQuorum(seen.no_quorum_reason()));
        }
        let goal = Goal {
            id: self.args.id,
            may_empty: self.may_empty.get(),
            made_since: replace::is_disk_replaced(seen, self.args.id),
        };
        replace::next_with_size(goal, self.size.as_ref(), seen, run)
    }
}

impl Phases for Replace<'_> {
    async fn check(&self, preview: &Preview) -> Result<(), Error> {
        let (ui, id) = (self.context.ui, self.args.id);
        let mut steps = preview.plan.steps.iter();
        if steps.any(|it| matches!(it, Step::Empty { .. })) {
            Box::pin(next_pods::require_new_disk(self.context, &preview.seen)).await?;
        }
        if let Some(leader) = stale_leader_of(&preview.seen, id) {
            ui.status(&format!(
                "server {id} is stale: the tree of server {leader} is first saved in the \
                 current directory"
            ));
            ui.warning(
                "writes that the stale servers accept after that are lost, so \
                 stop the clients that write",
            );
        }
        Ok(())
    }

    async fn prepare(&self, Preview { seen, plan }: &Preview) -> Result<(), Error> {
        let Self { context, args, .. } = *self;
        let deletes = plan.steps.iter().any(|step| step.is_destructive(seen));
        self.may_empty.set(deletes);
        if deletes {
            confirm(context, args, seen, &plan.steps)?;
        }
        let stale_leader = stale_leader_of(seen, args.id);
        if let Some(leader) = stale_leader {
            Box::pin(save_tree(context, args, seen, leader)).await?;
        }
        self.is_unsaved.set(stale_leader.is_none());
        Ok(())
    }

    /// A new disk that is already in sync still needs its mark.
    fn has_other_work(&self, _: &Observed) -> bool {
        true
    }

    async fn perform(
        &self,
        change: &Change<'_>,
        lease: &ChangeLease<'_>,
        _: &Preview,
    ) -> Result<DriveResult, Error> {
        let mut result = change.guard.run(&change.drive, lease).await?;
        result.seen = mark_new_disk(self.context, &result.seen, self.args.how.timeout).await?;
        Ok(result)
    }
}

fn stale_leader_of(seen: &Observed, id: ServerId) -> Option<ServerId> {
    let stale = seen.stale_side()?;
    stale.servers.contains(&id).then_some(stale.leader)
}

/// Saves the tree of a stale leader, which has acknowledged writes that the ensemble lacks.
async fn save_tree(
    context: &Context<'_>,
    args: &ReplaceArgs,
    seen: &Observed,
    leader: ServerId,
) -> Result<(), Error> {
    let ReplaceArgs { id, name, how } = args;
    let saver = TreeSaver {
        context,
        seen,
        needs: VERB.needs,
        folder: Path::new("."),
        timeout: how.timeout,
    };
    let destination = saver.destination(leader, Timestamp::now()).await;
    destination.map_err(|it| it.hint("run the same command in a writable directory"))?;
    let file = saver.save_exact(leader).await.map_err(|error| {
        // Without the seal, the empty server could bootstrap another ensemble.
        if error.kind != Kind::Cluster || !seen.sealed.is(&true) {
            return error;
        }
        let delete = command!(
            "kubectl delete pvc/{} pod/{}",
            name.claim(*id),
            name.pod(*id)
        )
        .purpose("nothing was changed; only if this keeps failing, give up the stale tree");
        error.hint(delete)
    })?;
    let diff = command!("kubectl zk backup diff {} {}", file.display(), name)
        .purpose("afterwards, compare the trees; - marks what only the stale one has");
    let restore = command!(
        "kubectl zk restore {} --from {} --path PATH",
        name,
        file.display()
    )
    .purpose("to bring such znodes back");
    for next in [diff, restore] {
        context.ui.hint(&next);
    }
    Ok(())
}

/// Returns the size to which the disk was expanded beyond the settings. The smallest of the other
/// disks stands in for one that is already gone.
async fn grown_size(
    context: &Context<'_>,
    seen: &Observed,
    id: ServerId,
) -> Result<Option<Quantity>, Error> {
    let stored = seen.ensemble().and_then(Ensemble::disk_size);
    let is_larger = |size: &Quantity| stored.is_some_and(|it| it < size);
    let claims = seen.members.values().filter_map(|it| it.claim.as_ref());
    let mut capacities = claims.filter_map(|it| it.size.parse::<Quantity>().ok());
    if seen.is_moving_disks() || !capacities.any(|it| is_larger(&it)) {
        return Ok(None);
    }
    let mut sizes = requested_sizes(context.cluster, &seen.name).await?;
    let own = sizes.remove(&id);
    sizes.retain(|other, _| seen.voters_in_sync().contains(other));
    Ok(own.max(sizes.into_values().min()).filter(is_larger))
}

/// Prints the server's state and the planned steps, then prompts for confirmation.
fn confirm(
    context: &Context<'_>,
    args: &ReplaceArgs,
    seen: &Observed,
    steps: &[Step],
) -> Result<(), Error> {
    let ReplaceArgs { id, name, .. } = args;
    context.ui.status(&describe_server(seen, *id));
    for step in steps {
        context.ui.status(&format!("  {}", step.describe(seen)));
    }
    let question = format!(
        "Replace server {id} of ensemble {name} in namespace {}, context {}? ALL DATA ON ITS DISK {} WILL BE DELETED.",
        context.cluster.namespace,
        context.cluster.context,
        name.claim(*id),
    );
    context.confirm(&question, "changed")
}

/// Describes the server's state and lists the servers that have all the data.
fn describe_server(seen: &Observed, id: ServerId) -> String {
    let member = seen.members.get(&id);
    let trouble = member.and_then(|member| member.trouble(seen));
    let losing = seen.losing_disks();
    let state = match (trouble, seen.response_of(id)) {
        (Some(trouble), _) => trouble.what,
        (None, Some(_)) if losing.contains(&id) => {
            "it is serving, and its disk is being deleted".to_owned()
        }
        (None, Some(answer)) => format!("it is serving as {}", answer.mode.as_str()),
        (None, None) => "it is not serving".to_owned(),
    };
    let node = member.and_then(|member| member.pod.as_ref()?.node.clone());
    let node = node.map_or_else(String::new, |node| format!(" (node {node})"));
    let others = seen
        .voters_in_sync()
        .into_iter()
        .filter(|other| *other != id && (!losing.contains(other) || seen.retains_volume(*other)));
    let data = if seen.is_split() {
        "the current tree"
    } else {
        "all data"
    };
    format!(
        "server {id}{node}: {state}; in sync, with {data}: {}",
        join(others)
    )
}

/// Retries the marking: without the mark, the next run would mistake the new disk for an old one and
/// delete it.
async fn mark_new_disk(
    context: &Context<'_>,
    seen: &Observed,
    timeout: Duration,
) -> Result<Observed, Error> {
    quorum_wait::close_acls_before_seal(context, seen).await?;
    let last_fault = LastTransientFault::default();
    let marked = poll::within(timeout, || async {
        last_fault.record(quorum_wait::seal_and_mark(context, seen).await.map(Some))
    });
    marked
        .await
        .map_err(|error| last_fault.attach_to_timeout(error))
}
