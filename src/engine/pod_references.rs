//! Looks up the Secrets, ConfigMaps and keys of pods, and refuses pods that lack one.

use std::collections::BTreeSet;

use futures::future::join_all;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Fault;
use crate::cluster::observe::failure_causes::missing_references;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::pod_template::SERVER;
use crate::ensemble::intent::pod_template::references;
use crate::ensemble::intent::pod_template::references::Lookup;
use crate::ensemble::intent::pod_template::references::Reference;
use crate::ensemble::intent::pod_template::references::References;
use crate::ensemble::observed::Fact;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::manifest::predicted_pod_and_claim;
use crate::plan::step::Step;
use crate::text::Text;
use crate::text::text;

/// Returns a warning for each object that could not be read. The objects that the plugin creates on
/// the way from `current` to `desired` need not exist yet.
pub(crate) async fn check(
    context: &Context<'_>,
    current: Option<&Ensemble>,
    desired: &Ensemble,
    pods: &[&Pod],
) -> Result<Vec<String>, Error> {
    let mut required = References::new();
    for (reference, keys) in pods.iter().copied().flat_map(added_references) {
        required.entry(reference).or_default().extend(keys);
    }
    let (mut missing, mut cures, mut warnings) = (Vec::new(), Vec::new(), Vec::new());
    for lookup in look_up(context.cluster, required).await {
        let reference = &lookup.reference;
        let purpose = match &lookup.missing_keys {
            Ok(None) if is_provided(reference, current, desired) => continue,
            Ok(None) => "create it first",
            Ok(Some(_)) => "add the key first",
            Err(why) => {
                warnings.push(format!("the check of {reference} is skipped: {why}"));
                continue;
            }
        };
        if let Some((names, cure)) = lookup.problem() {
            missing.extend(names);
            cures.push(cure.purpose(purpose));
        }
    }
    // A node that has the image may start the pod without a pull Secret.
    for secret in desired
        .image_pull_secrets
        .iter()
        .cloned()
        .map(Reference::Secret)
    {
        if let Ok(None) =
            missing_references::missing_keys(context.cluster, &secret, &BTreeSet::new()).await
        {
            warnings.push(format!(
                "the pull {secret} does not exist, so a new pod may not get its image"
            ));
        }
    }
    let verb = match missing.len() {
        0 => return Ok(warnings),
        1 => "does",
        _ => "do",
    };
    let why = format!(
        "its pod template names {}, which {verb} not exist",
        missing.join(" and ")
    );
    let error = refusal(desired, &why).caused_by(Setback::MissingDependency);
    Err(cures
        .iter()
        .map(Text::from)
        .fold(error, Error::hint)
        .hint(text!(
            "or update the ensemble with a corrected {}",
            POD_TEMPLATE
        )))
}

/// Checks again before a step stops a serving server, because a rollout takes minutes. Returns
/// whether that took any request.
pub(crate) async fn check_step(
    context: &Context<'_>,
    seen: &Observed,
    step: &Step,
) -> Result<bool, Error> {
    let (Step::Restart { server, .. } | Step::Empty { server, .. }) = *step else {
        return Ok(false);
    };
    let is_at_risk =
        |it: &&Ensemble| it.pod_template.is_some() && seen.response_of(server).is_some();
    let Some(ensemble) = seen.ensemble().filter(is_at_risk) else {
        return Ok(false);
    };
    let sets = context
        .cluster
        .list_of_ensemble::<StatefulSet>(&seen.name)
        .await;
    let name = Some(seen.name.stateful_set(server));
    let set = sets.iter().flatten().find(|it| it.metadata.name == name);
    if let Some(pod) = set.and_then(predicted_pod_and_claim::pod) {
        // The check before the first step has named what cannot be read.
        check(context, Some(ensemble), ensemble, &[&pod]).await?;
    }
    Ok(true)
}

pub(crate) fn refusal(ensemble: &Ensemble, why: &str) -> Error {
    let text = format!(
        "a new pod of ensemble {} could not start: {why}",
        ensemble.name
    );
    Error::new(Kind::Refused, text)
}

/// Returns the warning for a check that could not be made.
pub(crate) fn skipped(subject: &str, fault: &Fault) -> String {
    format!("the check of {subject} is skipped: {}", reason(fault))
}

pub(super) fn reason(fault: &Fault) -> String {
    match fault {
        Fault::Forbidden(denied) if denied.right.is_named() => {
            format!("access was denied ({})", denied.right)
        }
        other => other.to_string(),
    }
}

async fn look_up(cluster: &Cluster, required: References) -> Vec<Lookup> {
    let each = required.into_iter().map(|(reference, keys)| async move {
        let found = missing_references::missing_keys(cluster, &reference, &keys).await;
        Lookup {
            reference,
            keys,
            missing_keys: found.map_err(|it| reason(&it)),
        }
    });
    join_all(each).await
}

/// Returns the objects that the user's pod template requires.
pub(crate) fn of_template(ensemble: &Ensemble) -> References {
    let template = ensemble.pod_template.as_ref();
    template
        .map(|it| references::required(&it.over(json!({}), SERVER)))
        .unwrap_or_default()
}

/// Looks those objects up for a report. The plugin's own have other findings.
pub(crate) async fn add_to(cluster: &Cluster, seen: &mut Observed) {
    let Some(ensemble) = seen.ensemble() else {
        return;
    };
    let (mut required, cluster) = (of_template(ensemble), cluster.in_namespace(&seen.namespace));
    required.retain(|it, _| !is_provided(it, None, ensemble));

    seen.inspection.references = Fact::Known(look_up(&cluster, required).await);
}

/// Omits the plugin's own volumes and variables, whose objects have their own checks and cures.
fn added_references(pod: &Pod) -> References {
    let mut spec = pod.spec.clone().unwrap_or_default();
    if let Some(volumes) = &mut spec.volumes {
        volumes.retain(|it| it.name != "config" && !it.name.starts_with("kubectl-zk-"));
    }
    for container in &mut spec.containers {
        if container.name.starts_with("zookeeper-server-")
            && let Some(variables) = &mut container.env
        {
            variables.retain(|it| !it.name.starts_with("ZK_"));
        }
    }
    references::required(&json!({"spec": spec}))
}

fn is_provided(reference: &Reference, current: Option<&Ensemble>, desired: &Ensemble) -> bool {
    let name = &desired.name;
    match reference {
        Reference::ConfigMap(map) => *map == name.intent(),
        Reference::Secret(secret) => {
            let has_user = |it: &Ensemble| {
                it.security
                    .sasl_users
                    .keys()
                    .any(|user| name.user_secret(user) == *secret)
            };
            *secret == name.identity()
                || TrustDomain::secrets(desired.security.domains(), name).any(|it| it == *secret)
                || has_user(desired) && !current.is_some_and(has_user)
        }
    }
}
