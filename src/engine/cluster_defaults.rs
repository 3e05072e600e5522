//! Applies cluster-specific defaults to a new ensemble: network policy, CPU request and user id. An
//! existing ensemble of the same name keeps its own values for the flags in `OmittedFlags`.

use crate::cluster::Fault;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::observe::preflight::cpu_constraints::cpu_limit_range;
use crate::cluster::observe::preflight::cpu_constraints::remaining_cpu_quota;
use crate::cluster::observe::preflight::openshift::assigns_user_ids;
use crate::engine::Context;
use crate::engine::policy_detection::with_policy_mode;
use crate::ensemble::Ensemble;
use crate::ensemble::Quantity;
use crate::ensemble::intent::variable_defaults;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::ensemble::observed::Intent;
use crate::ensemble::settings::pods::RUN_AS_USER;
use crate::ensemble::settings::servers::CPU;
use crate::ensemble::settings::servers::default_cpu;
use crate::error::Error;
use crate::plan::create::cpu_request;
use crate::text::text;

/// Sets the network policy, the CPU request and the user id that suit the namespace, unless flags
/// state them.
///
/// # Errors
/// API discovery fails. If it is forbidden, there is only a warning.
pub(crate) async fn with_cluster_defaults(
    context: &Context<'_>,
    ensemble: Ensemble,
    omitted: OmittedFlags,
) -> Result<Ensemble, Error> {
    let mut ensemble = with_policy_mode(context, ensemble, omitted.policy).await?;
    if omitted.cpu && ensemble.defaults.cpu.is_some() {
        ensemble.defaults.cpu = Box::pin(default_cpu_request(context, &ensemble)).await?;
    }
    if !omitted.user {
        return Ok(ensemble);
    }
    match assigns_user_ids(context.cluster).await {
        Ok(is_assigned) => {
            ensemble.placement.run_as_user = variable_defaults::user(&ensemble, is_assigned);
        }
        Err(fault) if fault.is_forbidden() => context.ui.warning(&text!(
            "API discovery is forbidden, so it is unknown whether this is OpenShift: if it is, \
             create the ensemble with {}",
            RUN_AS_USER.set("none")
        )),
        Err(fault) => return Err(fault.into()),
    }
    Ok(ensemble)
}

/// Returns the default CPU request that the namespace admits, and explains an unusual one.
async fn default_cpu_request(
    context: &Context<'_>,
    ensemble: &Ensemble,
) -> Result<Option<Quantity>, Error> {
    let (ui, name, usual) = (context.ui, &ensemble.name, default_cpu());
    match minimal_pod_observation::intent(context.cluster, name).await {
        Err(fault) if !fault.is_forbidden() => return Err(fault.into()),
        // `restore` does not need the right to read the intent.
        Ok((Intent::Absent, _)) | Err(_) => {}
        // The caller takes the existing ensemble's request.
        Ok(_) => return Ok(None),
    }
    let request = match fit_cpu_request(context, ensemble).await {
        Ok(request) => Ok(request),
        Err(Fault::Forbidden(denied)) => Err(denied.right),
        Err(fault) => return Err(fault.into()),
    };
    match &request {
        // The limit takes the place of the default.
        _ if ensemble.cpu_limit.is_some() => {}
        Ok(Some(request)) if *request == usual => {}
        Ok(Some(request)) => ui.status(&format!(
            "each server requests {request} of CPU instead of {usual}, to fit the namespace's \
             LimitRange or ResourceQuota"
        )),
        Ok(None) => ui.status("the namespace's LimitRange sets the servers' CPU request"),
        Err(right) => {
            ui.warning(&format!(
                "no CPU request is added, because it is unknown whether the namespace allows one; \
                 this right is missing: {right}"
            ));
            let update = CPU.set(usual).advice(name, false);
            ui.hint(&text!("to add it later: {}", update));
        }
    }
    Ok(request.unwrap_or_default())
}

pub(crate) async fn fit_cpu_request(
    context: &Context<'_>,
    ensemble: &Ensemble,
) -> Result<Option<Quantity>, Fault> {
    let range = cpu_limit_range(context.cluster).await?;
    let quota = remaining_cpu_quota(context.cluster).await?;
    let servers = ensemble.roles().len();
    Ok(cpu_request::default_request(servers, range, quota))
}

/// Fills omitted settings from the existing ensemble of the same name, if any.
pub(crate) fn with_existing_defaults(
    desired: &Ensemble,
    omitted: OmittedFlags,
    there: &Intent,
) -> Ensemble {
    match there {
        Intent::Known(existing) => omitted.keep_existing_defaults(desired, existing),
        _ => desired.clone(),
    }
}
