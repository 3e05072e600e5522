//! Finds the ensemble that a verb targets, with the same errors for all verbs.
//! Its "not found" error suggests a similar name, or lists the existing ensembles.

use crate::cluster::observe::access_review::missing_list_permissions;
use crate::cluster::observe::check_list_access;
use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::observe;
use crate::cluster::observe::observe_all;
use crate::cluster::observe::third_party::observe_all_third_party;
use crate::cluster::observe::third_party::observe_third_party;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::leftover_hints;
use crate::engine::member_lookup::ObjectName;
use crate::engine::unmanaged_error;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::permission::listed;
use crate::ensemble::permission::sorted_unique;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::observation_refusal;
use crate::rights::requirement::Need;
use crate::ui::nearest;

/// Observes an ensemble that the plugin manages.
///
/// # Errors
/// The ensemble does not exist, is unmanaged, was relabelled, or cannot be observed completely.
pub(crate) async fn require_managed(
    context: &Context<'_>,
    name: &EnsembleName,
    verb: &str,
) -> Result<Observed, Error> {
    let seen = Box::pin(observe(context.cluster, name, ProbeOptions::default())).await?;
    let Some(seen) = seen else {
        return Err(
            match Box::pin(observe_third_party(
                context.cluster,
                name,
                ProbeOptions::default(),
            ))
            .await?
            {
                Some(seen) => unmanaged_error::change_error(&seen, verb),
                None => not_found(context, name).await,
            },
        );
    };
    match observation_refusal(&seen) {
        Some(Refusal::Unseen(_)) => check_list_access(context.cluster, name).await?,
        Some(refusal @ Refusal::Relabelled(_)) => {
            let text = format!("cannot {verb} ensemble {name}: {refusal}");
            let back = seen
                .relabel_command()
                .map(|it| it.purpose("to restore the labels"));
            return Err(back
                .into_iter()
                .fold(Error::new(Kind::Refused, text), Error::hint));
        }
        _ => {}
    }
    if seen.is_managed() {
        Ok(seen)
    } else {
        Err(unless_deleted(context, name, unmanaged_error::change_error(&seen, verb)).await)
    }
}

/// Returns `refusal` if a second observation still finds the unmanaged ensemble. The first may have
/// seen the remains of one whose namespace was deleted between two list requests.
pub(crate) async fn unless_deleted(
    context: &Context<'_>,
    name: &EnsembleName,
    refusal: Error,
) -> Error {
    match Box::pin(observe(context.cluster, name, ProbeOptions::nobody())).await {
        Ok(Some(_)) => refusal,
        Ok(None) => not_found(context, name).await,
        Err(fault) => fault.into(),
    }
}

/// Builds the "not found" error, suggesting a similar name or listing the existing ensembles.
pub(crate) async fn not_found(context: &Context<'_>, name: &EnsembleName) -> Error {
    not_found_with(context, name, |_| true).await
}

/// Like `not_found`, but names only the missing permissions that `verb` needs. For the others, it
/// says what they may hide.
pub(crate) async fn not_found_for_verb(
    context: &Context<'_>,
    name: &EnsembleName,
    needs: &[Need],
) -> Error {
    let is_needed =
        |right: &Permission| needs.iter().any(|need| right.is(need.right, need.resource));
    not_found_with(context, name, is_needed).await
}

async fn not_found_with(
    context: &Context<'_>,
    name: &EnsembleName,
    counts: impl Fn(&Permission) -> bool,
) -> Error {
    let namespace = &context.cluster.namespace;
    let error = Error::new(
        Kind::NotFound,
        format!(
            "ensemble {name:?} not found in namespace {namespace:?}",
            name = name.as_str()
        ),
    );
    let scope = Scope {
        namespace: Some(namespace.clone()),
        ..Scope::default()
    };
    let mut existing = observe_all(context.cluster, &scope, ProbeOptions::nobody())
        .await
        .unwrap_or_default();
    let others = Box::pin(observe_all_third_party(
        context.cluster,
        &scope,
        ProbeOptions::nobody(),
    ))
    .await;
    existing.extend(
        others
            .unwrap_or_default()
            .into_iter()
            .filter(|it| it.name != *name),
    );
    let mut missing = missing_list_permissions(context.cluster, &scope)
        .await
        .unwrap_or_default();
    let all = missing.len();
    missing.retain(counts);
    let error = if missing.len() < all {
        error.hint("an ensemble without pods cannot be seen with your rights")
    } else {
        error
    };
    let error = if missing.is_empty() {
        error
    } else {
        error.hint(missing_permissions_hint(missing))
    };
    let has_adopted = |it: &&Ensemble| {
        it.adoption
            .as_ref()
            .is_some_and(|it| it.source.name == name.as_str())
    };
    if let Some(adopter) = existing
        .iter()
        .filter_map(Observed::ensemble)
        .find(has_adopted)
    {
        return error.hint(format!("it was adopted as ensemble {}", adopter.name));
    }
    if let Some(object) = existing
        .iter()
        .find_map(|it| ObjectName::find(it, name.as_str()))
    {
        return error.caused_by(object);
    }
    // With fewer rights, the disks may belong to an ensemble that exists.
    if all == 0
        && let Some(hints) = Box::pin(leftover_hints::of(context, name)).await
    {
        return hints.into_iter().fold(error, Error::hint);
    }
    let names: Vec<&str> = existing.iter().map(|seen| seen.name.as_str()).collect();
    match nearest(name.as_str(), names.iter().copied()) {
        Some(near) => error.hint(format!("did you mean {near}?")),
        None if names.is_empty() => error.hint(
            command!("kubectl zk status -A")
                .purpose("to list the ensembles of all namespaces")
                .in_cluster(),
        ),
        None => error.hint(format!("existing ensembles: {}", names.join(", "))),
    }
}

pub(crate) fn missing_permissions_hint(rights: Vec<Permission>) -> String {
    let rights = listed(&sorted_unique(rights));
    format!("not everything could be seen; these rights are missing: {rights}")
}

/// Returns `ids`, or all servers with a pod if `ids` is empty. Fails if there are no pods or a
/// requested server has none.
pub(crate) fn servers_with_pods(seen: &Observed, ids: &[ServerId]) -> Result<Vec<ServerId>, Error> {
    let name = &seen.name;
    let existing = seen.members.values().filter(|it| it.pod.is_some());
    let existing: Vec<ServerId> = existing.map(|member| member.id).collect();
    if existing.is_empty() {
        let error = Error::new(Kind::NotFound, format!("ensemble {name} has no pods"));
        return Err(error.hint(command!("kubectl zk status {}", name)));
    }
    if let Some(id) = ids.iter().find(|id| !existing.contains(id)) {
        let what = format!("ensemble {name} has no server {id} with a pod");
        let has = format!("it has {}", servers(existing.iter().copied()));
        return Err(Error::new(Kind::NotFound, what).hint(has));
    }
    Ok(if ids.is_empty() {
        existing
    } else {
        ids.to_vec()
    })
}

/// Builds the error for an ensemble that was deleted while the command ran.
pub(crate) fn deleted_error(name: &EnsembleName) -> Error {
    let text = format!("ensemble {name} is gone: someone deleted it, or the whole namespace");
    Error::new(Kind::Cluster, text).hint(command!("kubectl zk create {}", name))
}

/// Like `require_managed`, and also returns the intent, which must be readable.
pub(crate) async fn require_intent(
    context: &Context<'_>,
    name: &EnsembleName,
    action: &str,
) -> Result<(Observed, Ensemble), Error> {
    let seen = require_managed(context, name, action).await?;
    let Some(ensemble) = seen.ensemble().cloned() else {
        check_list_access(context.cluster, name).await?;
        let look = command!("kubectl get configmap {} -o yaml", name.intent());
        return Err(Error::new(
            Kind::Refused,
            format!("cannot {action} ensemble {name}: its intent cannot be read"),
        )
        .hint(look));
    };
    Ok((seen, ensemble))
}
