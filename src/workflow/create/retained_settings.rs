//! `create` over retained disks: keeps the settings that its flags omit, and guards the others.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;

use crate::cluster::observe::preflight::Preflight;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::diff::Naming;
use crate::ensemble::observed::Intent;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::flags::create::EnsembleFlags;
use crate::plan::guard::Evidence;
use crate::plan::guard::Transition;
use crate::plan::guard::review;
use crate::text::text;
use crate::workflow::credentials::required_secrets;
use crate::workflow::guard;

/// The annotation on the intent of an ensemble that has settings which its `create` did not name.
/// The same command still matches that ensemble, so that it can be resumed and repeated.
const KEPT: &str = "kubectl-zk/kept-settings";

/// Completes the ensemble that `flags` describe with the `remembered` settings.
pub(super) async fn keep(
    context: &Context<'_>,
    found: Preflight,
    flags: &EnsembleFlags,
    remembered: &Intent,
) -> Result<Preflight, Error> {
    let Intent::Known(retained) = remembered else {
        return Ok(found);
    };
    if **retained == found.ensemble {
        return Ok(found);
    }
    let (cluster, name) = (context.cluster, &retained.name);
    let merged = flags.over_retained(&found.ensemble, retained);
    if found.existing.intent != Intent::Absent {
        if merged.is_ok_and(|it| it == **retained) && has_kept_settings(context, retained).await? {
            return Ok(preflight(cluster, name, &|_| (**retained).clone()).await?);
        }
        return Ok(found);
    }
    let merged = merged.map_err(|error| {
        error.hint(command!("kubectl zk create {}", name).purpose(
            "the retained disks supply the omitted settings; start it as it was, and then use \
                 update",
        ))
    })?;
    guard::check_retained(context, retained, &merged)?;
    if merged == found.ensemble {
        return Ok(found);
    }
    context.ui.status(&format!(
        "keeping the deleted ensemble's settings that the flags omit: {}",
        differing_fields(&found.ensemble, &merged)
    ));
    let mut found = preflight(cluster, name, &|_| merged.clone()).await?;
    let annotations = found
        .objects
        .intent
        .metadata
        .annotations
        .get_or_insert_default();
    annotations.insert(KEPT.to_owned(), "true".to_owned());
    Ok(found)
}

/// Warns of the protection that `--discard-data` discards together with the CAs and the users.
pub(super) fn warn_of_discarded(context: &Context<'_>, found: &Preflight, desired: &Ensemble) {
    if found.existing.intent != Intent::Absent {
        return;
    }
    // `found` has the security settings of the disks, where no flag replaces them.
    let transition = Transition::between(&found.ensemble, desired);
    if let Some(exposure) = review(&transition, &Evidence::default()).exposure {
        context.ui.warning(&text!(
            "--discard-data also discards the security settings; to protect the new ensemble like \
             the old one, add {}",
            exposure.flags
        ));
    }
    if desired.allow_from.is_empty() && !found.ensemble.allow_from.is_empty() {
        context.ui.warning(
            "--discard-data also discards the list of admitted clients; to restrict them again, \
             add --allow-from",
        );
    }
}

/// Warns of a kept `--tls-secret` that has become unusable. Only `update` can unset it, so the
/// ensemble must be created all the same.
pub(super) async fn warn_of_unusable_secret(context: &Context<'_>, ensemble: &Ensemble) {
    if ensemble.security.tls_secret.is_some()
        && let Err(error) =
            Box::pin(required_secrets::require_mountable(context, Some(ensemble))).await
    {
        context.ui.warning(&error.message);
        for hint in &error.hints {
            context.ui.hint(hint);
        }
    }
}

async fn has_kept_settings(context: &Context<'_>, ensemble: &Ensemble) -> Result<bool, Error> {
    let intent: Option<ConfigMap> = context.cluster.get(&ensemble.name.intent()).await?;
    let annotations = intent.and_then(|it| it.metadata.annotations);
    Ok(annotations.is_some_and(|it| it.contains_key(KEPT)))
}

/// Names the fields without their values, which may be confidential.
fn differing_fields(one: &Ensemble, other: &Ensemble) -> String {
    let differences = one.changes(other, Naming::User);
    let fields = differences.iter().map(|it| match it.field.split_once('.') {
        Some((whole @ "podTemplate", _)) => whole,
        _ => it.field.as_str(),
    });
    Vec::from_iter(fields.collect::<BTreeSet<&str>>()).join(", ")
}
