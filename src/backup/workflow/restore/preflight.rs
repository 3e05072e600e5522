//! Checks an in-place `restore` or `repair --quorum` before all servers stop. Changes nothing.
//! It words their refusals and warnings, and the confirmation prompt that asks the user
//! to type the ensemble's name (`--confirm`).

use std::path::Path;

use futures::future::join_all;

use crate::archive::manifest::Manifest;
use crate::backup::workflow::restore::permissions::IN_PLACE_NEEDS;
use crate::backup::workflow::restore::permissions::RESTORE_NEEDS;
use crate::backup::workflow::restore::prompt_znode_counts;
use crate::cluster::change::admission_dry_run;
use crate::cluster::change::apply::apply;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::engine::refusal_hints::create::create_refusal_error;
use crate::engine::server_log::fold_log;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::formatting::count;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Probe;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument::write_error;
use crate::manifest::restore_pods_and_claims;
use crate::plan::create::start_resume_or_refuse::object_conflict;
use crate::plan::incident::disks::before_stopping;
use crate::plan::incident::next_step::NextStep;
use crate::plan::restore::Refusal;
use crate::text::Text;
use crate::view::backup_summary::describe_past;
use crate::workflow::create::permissions::CREATE_NEEDS;
use crate::workflow::permissions::require_permissions;
use crate::zookeeper::zxid_from_logged_votes;
use crate::zookeeper::zxid_from_logged_votes::Vote;

/// Converts the planner's refusal, if any, into an error with hints.
pub(super) fn check_refusal(
    refusal: Option<Refusal>,
    seen: &Observed,
    what: &str,
) -> Result<(), Error> {
    let Some(refusal) = refusal else {
        return Ok(());
    };
    let name = &seen.name;
    let status = command!("kubectl zk status {}", name);
    let force = |id| {
        command!("kubectl delete pod {} --force", name.pod(id))
            .purpose("if its node is gone, make sure that the machine is off, and then")
    };
    let hints = match refusal {
        Refusal::Runs(id) => vec![
            command!(
                "kubectl scale statefulset {} --replicas 0",
                name.stateful_set(id)
            )
            .purpose("otherwise, stop it"),
            force(id),
        ],
        Refusal::Unreachable(id) => vec![status, force(id)],
        Refusal::FailedUpdate(_) => {
            vec![
                seen.continue_update_command()
                    .args(["--undo"])
                    .purpose("go back first"),
            ]
        }
        Refusal::NoneLeft => vec![command!("kubectl zk restore {} --from FILE", name)],
        _ => vec![status],
    };
    let mut error = Error::new(
        Kind::Refused,
        format!("cannot {what} ensemble {name}: {refusal}"),
    );
    if let Refusal::LosingDisk(id) = refusal {
        let steps = before_stopping(seen).filter(|_| {
            seen.members
                .get(&id)
                .and_then(|it| it.claim.as_ref())
                .is_some_and(|it| it.deleting)
        });
        error.hints.extend(steps.iter().flat_map(NextStep::hints));
        error = error.hint(if what == "restore" {
            "no server leads, so no backup can be taken; to give up the data, add --no-backup"
                .to_owned()
        } else {
            format!("to give up its data, add server {id} to --lost")
        });
    }
    if let Refusal::Runs(id) = refusal {
        error = error.hint(format!(
            "if its disk is empty or readable, leave server {id} out of --lost"
        ));
    }
    Err(hints.iter().map(Text::from).fold(error, Error::hint))
}

/// Checks that the user can save copies to `folder` and start the servers again after stopping
/// them.
pub(super) async fn check_can_finish(
    context: &Context<'_>,
    ensemble: &Ensemble,

    folder: &Path,
) -> Result<(), Error> {
    tempfile::tempfile_in(folder).map_err(|why| write_error(folder, why))?;
    let needs = [RESTORE_NEEDS, CREATE_NEEDS, IN_PLACE_NEEDS];
    require_permissions(context, ensemble, &needs, "create restore update delete").await?;
    Box::pin(check_can_start(context, ensemble)).await
}

/// Checks for anything that would block `create` or the helper pods.
pub(super) async fn check_can_start(
    context: &Context<'_>,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let preflight = preflight(context.cluster, &ensemble.name, &|_| ensemble.clone()).await?;
    if let Some(refusal) = object_conflict(ensemble, &preflight.existing) {
        return Err(create_refusal_error(ensemble, true, refusal));
    }
    let dry = ApplyOptions {
        dry_run: true,
        ..ApplyOptions::default()
    };
    match apply(
        context.cluster,
        ensemble,
        &preflight.objects,
        &preflight.versions,
        dry,
    )
    .await
    {
        Err(fault) if fault.is_conflict() => {
            let back = command!(
                "kubectl zk create {} --force-conflicts --no-wait",
                ensemble.name
            )
            .purpose("first take the fields back");
            return Err(Error::new(Kind::Refused, fault.to_string()).hint(back));
        }
        applied => applied?,
    };
    match admission_dry_run::admit(
        context.cluster,
        restore_pods_and_claims::swap_pod(ensemble, ""),
    )
    .await
    {
        Err(fault) if fault.is_over_quota() => {
            let error = Error::new(
                Kind::Refused,
                "nothing was changed, because the servers could not start again",
            );
            Err(error.caused_by(fault).hint(
                command!("kubectl describe resourcequota")
                    .purpose("raise the quota that this shows"),
            ))
        }
        // Stopping the servers frees their share of a ResourceQuota, whose status is Forbidden.
        Err(fault) if fault.is_forbidden() && fault.is_quota_exceeded() => Ok(()),
        admitted => Ok(admitted?),
    }
}

/// Describes the consequences of a restore for the confirmation prompt.
pub(super) async fn restore_warning(
    context: &Context<'_>,
    seen: &Observed,
    backup: &Manifest,
    backs_up: bool,
) -> String {
    let mut top: Vec<_> = backup.top.iter().collect();
    top.sort_by_key(|it| &it.path);
    let top = top
        .iter()
        .map(|it| format!("  {}: {}\n", it.path, count(it.nodes, "znode")));
    let clients: u64 = seen.serving().map(|(_, it)| it.connections).sum();
    let now = match seen.leader() {
        Some((_, it)) => format!(
            "the ensemble has {} znodes, as after transaction {}, and {}\n{}",
            // A server counts the root twice.
            it.znodes.saturating_sub(1),
            it.zxid,
            count(clients, "client"),
            Box::pin(prompt_znode_counts::describe(context, seen)).await
        ),
        None if seen.is_split() => format!("{}\n", seen.no_quorum_reason()),
        None => "no server leads\n".to_owned(),
    };
    let mut first = backup_notice(backs_up).to_owned();
    if !seen.losing_disks().is_empty() {
        let going = servers(seen.losing_disks().into_iter());
        first.extend([
            "\n--undo cannot bring back the deleted or lost disk of ",
            &going,
        ]);
    }
    let id = ServerId::any(1);
    let disks = if seen.disks.contains(&id) && !seen.losing_disks().contains(&id) {
        "server 1 keeps its old data aside, and the other disks are deleted"
    } else {
        "all disks are deleted, and no server keeps its old data"
    };
    let when = Some(&backup.taken_at)
        .filter(|it| !it.is_empty())
        .map(|it| format!(" at {it}{}", describe_past(backup.before.as_deref())))
        .unwrap_or_default();
    format!(
        "the backup of {}{when} has {} znodes, as after transaction {}\n{}{now}{first}\nall servers stop, and all sessions end; {disks}\nALL THAT IS NOT IN THE BACKUP IS LOST.",
        backup.name,
        backup.nodes,
        backup.zxid,
        top.collect::<Vec<_>>().concat()
    )
}

/// Describes the consequences of resuming after the point of no return. There is no way to tell
/// whether servers have run since.
pub(super) fn resume_warning(backs_up: bool) -> String {
    format!(
        "an earlier run was interrupted after the new data had arrived\n{}\nIF SERVERS HAVE RUN WITH THEIR OLD DATA SINCE, WHAT WAS WRITTEN TO THEM IS LOST.",
        backup_notice(backs_up)
    )
}

fn backup_notice(backs_up: bool) -> &'static str {
    if backs_up {
        "the ensemble is backed up to this machine first"
    } else {
        "NO BACKUP IS TAKEN FIRST"
    }
}

/// Describes the consequences of `repair --quorum`.
pub(super) async fn repair_warning(
    context: &Context<'_>,
    seen: &Observed,
    goal: &ChangeGoal,
) -> String {
    let left = &seen.disks - &goal.servers;
    let far = join_all(
        left.iter()
            .map(|id| describe_last_transaction(context, seen, *id)),
    )
    .await
    .concat();
    let left = servers(left.into_iter());
    let lost = if goal.servers.is_empty() {
        String::new()
    } else {
        format!(
            "given up, with all data: {}\n",
            servers(goal.servers.iter().copied())
        )
    };
    format!(
        "{far}{lost}all servers stop, and the data of {left} is copied to this machine; the ensemble continues with the newest, and all sessions end\nnothing can stop servers that still run behind a broken network: make sure that none does\nWRITES THAT ARE ON NONE OF THESE DISKS ARE LOST."
    )
}

/// Describes a server's last transaction according to its log. Only the disk is authoritative, but
/// it cannot be read until the server has stopped.
async fn describe_last_transaction(context: &Context<'_>, seen: &Observed, id: ServerId) -> String {
    let looking = seen
        .members
        .get(&id)
        .filter(|it| matches!(it.probe, Probe::NotServing));
    // An isolated server logs its vote once, followed only by connection failures.
    let vote = async {
        fold_log(context, looking?.pod.as_ref()?, |last, line| {
            zxid_from_logged_votes::update_vote(last, id, line)
        })
        .await
    };
    match vote.await {
        // A leader votes with the first zxid of its epoch, which belongs to no transaction.
        Some(Vote { epoch, zxid }) if zxid.counter() == 0 => {
            format!("server {id} is at epoch {epoch}, before its first transaction, by its log\n")
        }
        Some(Vote { epoch, zxid }) => {
            format!("server {id} is at epoch {epoch}, transaction {zxid}, by its log\n")
        }
        None => {
            format!("the last transaction of server {id} is not known until its disk is read\n")
        }
    }
}

/// Requires the user to type the ensemble's name. `--yes` alone is not enough.
pub(super) fn confirm_by_name(
    context: &Context<'_>,
    seen: &Observed,
    consequences: &str,
    confirm: Option<&str>,
) -> Result<(), Error> {
    let name = seen.name.as_str();
    warn(context, seen, "replaces", consequences);
    let typed = match confirm {
        Some(typed) => Some(typed.to_owned()),
        None => context
            .ui
            .prompt("To go ahead, type the ensemble's name:")?,
    };
    match typed {
        Some(typed) => check_typed_name(&seen.name, &typed),
        None => Err(
            Error::new(Kind::Refused, "nothing was changed").hint(format!(
                "to go ahead without a question, add --yes --confirm {name}"
            )),
        ),
    }
}

/// Prints the consequences. `action` completes "this ACTION the data of ensemble zk".
pub(super) fn warn(context: &Context<'_>, seen: &Observed, action: &str, consequences: &str) {
    context.ui.warning(&format!(
        "this {action} the data of ensemble {} in namespace {}, context {}:\n{consequences}",
        seen.name, seen.namespace, context.cluster.context
    ));
}

/// Checks for a dry run that the user may fill a new disk, and that its helper pod is admitted.
pub(super) async fn check_can_fill(
    context: &Context<'_>,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    require_permissions(context, ensemble, &[RESTORE_NEEDS], "restore").await?;
    let pod = restore_pods_and_claims::swap_pod(ensemble, "");
    Ok(admission_dry_run::admit(context.cluster, pod).await?)
}

pub(super) fn check_typed_name(name: &EnsembleName, typed: &str) -> Result<(), Error> {
    if typed == name.as_str() {
        return Ok(());
    }
    Err(Error::new(
        Kind::Refused,
        format!("nothing was changed: {typed:?} is not the ensemble's name"),
    ))
}
