//! Chooses the mode of an ensemble's NetworkPolicy from the policies of its namespace.
//! It has the default for a new ensemble, and the warnings about other policies and about Cilium.

use std::cell::Cell;

use crate::cluster::change::admission_dry_run::admit_policy;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::observe::preflight::network_policies::CILIUM_API;
use crate::cluster::observe::preflight::network_policies::current_policies;
use crate::cluster::observe::preflight::network_policies::other_policy_apis;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::Ingress;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::notation::Consent::Force;
use crate::ensemble::observed::Intent;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::access::NETWORK_POLICY;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest;
use crate::text::text;

const NO_CLIENTS: &str =
    "other NetworkPolicies select the servers, and none of them admits clients";

/// Completes the network policy of an ensemble that is being created. One whose source admitted
/// every client does so too.
pub(crate) async fn with_policy_mode(
    context: &Context<'_>,
    ensemble: Ensemble,
    detection: PolicyDetection,
) -> Result<Ensemble, Error> {
    warn_of_address_ranges(context, &ensemble).await;
    let alone = match ensemble.network_policy_mode {
        Some(PolicyMode::Namespace | PolicyMode::Isolated) => PolicyMode::Namespace,
        Some(PolicyMode::Open) => PolicyMode::Open,
        None => ensemble.default_policy_mode(),
    };
    match detection {
        PolicyDetection::None => Ok(ensemble),
        PolicyDetection::Optional => Box::pin(with_default_policy(context, ensemble, alone)).await,
        PolicyDetection::Required => {
            let ingress = require_ingress(context, &ensemble).await?;
            warn(context, &ensemble, &ingress).await;
            Ok(with_mode(ensemble, &ingress, alone))
        }
    }
}

/// Completes the network policy of an update. Refuses to remove the only rule that admits clients.
pub(crate) async fn with_updated_policy_mode(
    context: &Context<'_>,
    desired: Ensemble,
    detection: PolicyDetection,
) -> Result<Ensemble, Error> {
    warn_of_address_ranges(context, &desired).await;
    if detection == PolicyDetection::None {
        return Ok(desired);
    }
    let ingress = require_ingress(context, &desired).await?;
    let admitted_clients =
        ingress.has_own_policy && desired.network_policy_mode != Some(PolicyMode::Isolated);
    if admitted_clients && blocks_all_clients(&desired, &ingress) {
        let error = Error::new(
            Kind::Refused,
            format!(
                "this would cut off all clients of ensemble {}: {NO_CLIENTS}",
                desired.name
            ),
        );
        return Err(error.hint(text!(
            "name the clients with {}, or go ahead with {} and {}",
            ALLOW_FROM,
            NETWORK_POLICY.set("isolated"),
            Force
        )));
    }
    warn(context, &desired, &ingress).await;
    // The detection cuts off no client that is admitted now.
    let alone = match desired.network_policy_mode {
        Some(PolicyMode::Namespace) => PolicyMode::Namespace,
        Some(PolicyMode::Isolated) if desired.is_protected() => PolicyMode::Namespace,
        _ => PolicyMode::Open,
    };
    Ok(with_mode(desired, &ingress, alone))
}

/// Gives a new ensemble a policy, or refuses it. Without the list of the namespace's policies, either
/// mode could open or close other ports.
async fn with_default_policy(
    context: &Context<'_>,
    mut ensemble: Ensemble,
    alone: PolicyMode,
) -> Result<Ensemble, Error> {
    ensemble.network_policy_mode = None;
    let cluster = context.cluster;
    match minimal_pod_observation::intent(cluster, &ensemble.name).await {
        Err(fault) if !fault.is_forbidden() => return Err(fault.into()),
        // A denial may pass, and must not leave a new ensemble without a policy.
        Ok((Intent::Absent, _)) | Err(_) => {}
        // The caller takes the existing ensemble's policy.
        Ok(_) => return Ok(ensemble),
    }
    let work = async {
        let (_, ingress) = current_policies(cluster, &ensemble).await?;
        if let Some(refusal) = refusal(&ensemble, &ingress) {
            return Ok(Err(refusal));
        }
        let desired = with_mode(ensemble.clone(), &ingress, alone);
        match admit_policy(cluster, manifest::build(&desired).network_policy).await {
            Ok(()) => warn(context, &desired, &ingress).await,
            // The caller reports a missing or terminating namespace.
            Err(fault) if fault.is_not_found() || fault.is_namespace_terminating() => {}
            Err(fault) => return Err(fault),
        }
        Ok(Ok(desired))
    };
    let (error, is_transient) = match work.await {
        Ok(Ok(desired)) => return Ok(desired),
        Ok(Err(refusal)) => (refusal, false),
        Err(fault) => {
            let is_transient = fault.is_transient();
            (fault.into(), is_transient)
        }
    };
    if Box::pin(is_excused(context, &ensemble)).await {
        return Ok(ensemble);
    }
    if is_transient {
        return Err(error);
    }
    Err(error.hint(text!(
        "to go without a NetworkPolicy, so that every pod can connect, use {}",
        NETWORK_POLICY.set(false)
    )))
}

/// Whether retained disks remember that they had no policy, or the caller will refuse the name.
async fn is_excused(context: &Context<'_>, ensemble: &Ensemble) -> bool {
    let had_none = Cell::new(false);
    let desired = |stored: &Intent| {
        had_none.set(matches!(stored, Intent::Known(it) if !it.network_policy));
        ensemble.clone()
    };
    let found = preflight(context.cluster, &ensemble.name, &desired).await;
    // The caller waits for what is being deleted, and a restore can take over a Secret.
    found.is_ok_and(|found| {
        let mut strangers = found.existing.strangers.iter();
        found.terminating.is_empty() && (had_none.get() || strangers.any(|it| it.kind != "Secret"))
    })
}

async fn require_ingress(context: &Context<'_>, ensemble: &Ensemble) -> Result<Ingress, Error> {
    let (_, ingress) = current_policies(context.cluster, ensemble).await?;
    refusal(ensemble, &ingress).map_or(Ok(ingress), Err)
}

fn refusal(ensemble: &Ensemble, ingress: &Ingress) -> Option<Error> {
    let why = if ingress.is_name_taken {
        format!(
            "NetworkPolicy {} exists and does not belong to the ensemble",
            ensemble.name
        )
    } else if ingress.is_uneven {
        "other policies select only some of the servers".to_owned()
    } else {
        return None;
    };
    let error = Error::new(Kind::Refused, format!("cannot add a NetworkPolicy: {why}"));
    Some(error.hint(command!("kubectl describe networkpolicy")))
}

/// `alone` is the mode for pods that no other policy selects.
fn with_mode(ensemble: Ensemble, ingress: &Ingress, alone: PolicyMode) -> Ensemble {
    let mode = if ingress.isolating.is_empty() {
        alone
    } else {
        PolicyMode::Isolated
    };
    Ensemble {
        network_policy: true,
        network_policy_mode: Some(mode),
        ..ensemble
    }
}

fn blocks_all_clients(ensemble: &Ensemble, ingress: &Ingress) -> bool {
    ingress.neutral_mode() == PolicyMode::Isolated
        && !ingress.admits_clients
        && ensemble.allow_from.is_empty()
}

/// Warns where other policies change what the user would expect of this one.
async fn warn(context: &Context<'_>, ensemble: &Ensemble, ingress: &Ingress) {
    let ui = context.ui;
    if blocks_all_clients(ensemble, ingress) {
        ui.warning(&text!(
            "{NO_CLIENTS}; name your clients with {}",
            ALLOW_FROM
        ));
    } else if ingress.admits_clients && !ensemble.allow_from.is_empty() {
        ui.warning(&text!(
            "another NetworkPolicy admits clients in addition to those of {}",
            ALLOW_FROM
        ));
    }
    if ingress.neutral_mode() == PolicyMode::Open
        && let Some(group) = other_policy_apis(context.cluster).await.first()
    {
        ui.warning(&text!(
            "the ensemble's NetworkPolicy leaves its other ports open, and policies of {group} \
             were not read; if one of those isolates the pods, use {}",
            NETWORK_POLICY.set("isolated")
        ));
    }
}

/// By default, Cilium applies address ranges only to traffic from outside the cluster (Cilium:
/// "Selecting pods or nodes with CIDR / ipBlock").
async fn warn_of_address_ranges(context: &Context<'_>, ensemble: &Ensemble) {
    let is_range = |it: &ClientSource| matches!(it, ClientSource::Cidr(_));
    if !ensemble.allow_from.iter().any(is_range) {
        return;
    }
    let apis = Box::pin(other_policy_apis(context.cluster)).await;
    if apis.iter().any(|it| it == CILIUM_API) {
        context.ui.warning(&text!(
            "with Cilium's default settings, an address range in {} admits no pod or \
             node of this cluster; name such clients by namespace or label",
            ALLOW_FROM
        ));
    }
}
