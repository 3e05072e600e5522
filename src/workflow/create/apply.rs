//! Applies an ensemble's objects after its name is reserved, and prints how many `create` made.

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::Cluster;
use crate::cluster::Fault;
use crate::cluster::change::apply;
use crate::cluster::change::apply::create_identity;
use crate::cluster::change::apply::one_object::check_fence_before_apply;
use crate::cluster::change::apply::options::AppliedObject;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::apply::options::ApplyResult;
use crate::cluster::change::lease_and_fencing::has_change_ended;
use crate::cluster::change::seal_copy::set_seal_copy;
use crate::cluster::observe::preflight::Preflight;
use crate::engine::Context;
use crate::engine::ids_and_passwords::identity_to_create;
use crate::engine::manifest_output;
use crate::engine::refusal_hints::create::partial_creation_error;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::plan::create::start_resume_or_refuse::Begin;
use crate::text::text;
use crate::workflow::backup_schedule;
use crate::workflow::create::options::CreateOptions;
use crate::workflow::credentials::required_secrets;

/// Creates the missing objects and prints the result. Returns the Unix time at which the servers'
/// dependencies existed, or `None` if the lease was lost. `created` has the intent, if that is new.
pub(super) async fn apply_objects(
    context: &Context<'_>,
    (begin, found): (&Begin, &Preflight),
    created: Vec<AppliedObject>,
    options: &CreateOptions,
    apply_options: ApplyOptions<'_>,
) -> Result<Option<i64>, Error> {
    let name = &found.ensemble.name;
    // With a distant API server, the writes take several seconds.
    if context.ui.can_redraw() && !apply_options.dry_run && !found.existing.sealed {
        context
            .ui
            .status(&format!("ensemble/{name}: creating its objects"));
    }
    if !apply_options.dry_run && created.iter().any(|it| it.change == ApplyResult::Created) {
        context.record_step(name, "create the ensemble");
    }
    let secret = identity_to_create(&found.ensemble, begin)?.map(|it| found.restored.added_to(it));
    // A dry run still finds the identity and the claims that it would have discarded.
    let is_discarded = options.discard_data && apply_options.dry_run;
    let seal_first = begin.seal_first
        || !is_discarded && Box::pin(settle_seal_copy(context, found, apply_options)).await?;
    let mut rest =
        apply_dependencies(context.cluster, found, secret, seal_first, apply_options).await;
    // A repeated command finds the Services, so this cannot wait for a step that may fail.
    let has_no_service = !found.versions.keys().any(|it| it.starts_with("service/"));
    let is_restored = found.existing.claims.values().any(|disk| disk.restored);
    if has_no_service && is_restored && found.existing.is_bootstrapped() && !apply_options.dry_run {
        context.ui.hint(
            "if this ensemble replaces another, restart all its clients: the servers \
             reject a client that has seen newer data",
        );
    }
    if rest.is_ok() && !apply_options.dry_run {
        // A new password would lock out the clients of an ensemble that is only being repaired.
        let is_new = !found.existing.sealed;
        let mut ensemble = found.ensemble.clone();
        if found.existing.sealed
            && let Some(revision) = ensemble.security.sasl_users.get_mut(PLUGIN_USER)
        {
            // If its Secret must be recreated, `status` then reports that running servers lack the password.
            *revision = revision.wrapping_add(1);
        }
        match Box::pin(required_secrets::ensure(context, &ensemble, is_new)).await {
            // After a restore, the servers must start again with the Secrets that they had.
            Err(error) if options.must_exist && error.kind == Kind::Cluster => context.ui.warning(
                &text!("the certificates and logins were not checked: {}", error),
            ),
            ensured => ensured?,
        }
        if ensemble.security.needs_secrets() || !found.restored.secrets.is_empty() {
            backup_schedule::keep_working(context, (!is_new).then_some(&ensemble), &ensemble).await;
        }
    }
    let since = context.cluster.now();
    if let Ok(made) = rest {
        rest = apply_servers(context.cluster, found, made, apply_options).await;
    }
    let rest = match rest {
        Err(fault)
            if fault.is_stale() && has_change_ended(context.cluster, apply_options.held).await =>
        {
            return Ok(None);
        }
        rest => rest.map_err(|fault| partial_creation_error(found, fault, apply_options))?,
    };
    context.print_api_warnings();
    let made: Vec<AppliedObject> = created.into_iter().chain(rest).collect();
    print_apply_summary(context, name, &made, options.dry_run);
    if let Some(output) = options.output.as_ref().filter(|it| !it.is_human_readable()) {
        let namespace = Some(context.cluster.namespace.as_str());
        let text = manifest_output::with_secrets(
            &found.objects,
            &[],
            namespace,
            output,
            context.ui.headers(),
        )?;
        context.ui.data(&text)?;
    }
    Ok(Some(since))
}

/// Handles a copy of the seal that has outlived the seal and all marked disks, and returns whether
/// the seal must be restored. If the servers and all claims were deleted too, a new ensemble
/// bootstraps, which the copy would prevent.
async fn settle_seal_copy(
    context: &Context<'_>,
    found: &Preflight,
    apply_options: ApplyOptions<'_>,
) -> Result<bool, Error> {
    let identity = found.sealed_identity.as_ref();
    let Some(identity) = identity.filter(|_| !found.existing.is_bootstrapped()) else {
        return Ok(false);
    };
    let mut objects = found.versions.keys();
    let has_servers = objects.any(|it| it.starts_with("statefulset"));
    let name = &found.ensemble.name;
    let delete = command!("kubectl zk delete {} --delete-data", name);
    // A claim that was created from a snapshot has data, but no annotations.
    if has_servers || !found.existing.claims.is_empty() {
        context.ui.warning(
            "the ensemble has had a quorum, so the servers expect its data on the existing claims",
        );
        let delete = delete.purpose(
            "if all claims are empty, delete the remains, including the \
             passwords, and create it again",
        );
        context.ui.hint(&delete);
        return Ok(true);
    }
    if !apply_options.dry_run {
        let removed = set_seal_copy(context.cluster, identity, false).await;
        removed.map_err(|fault| {
            let text = format!(
                "cannot bootstrap ensemble {name}: Secret {} has the seal of the deleted ensemble",
                name.identity()
            );
            let unseal = command!(
                "kubectl patch secret {} -p {}",
                name.identity(),
                r#"{"data":{"founded":null}}"#
            )
            .purpose("an administrator can remove it");
            let error = Error::new(Kind::Cluster, text);
            let error = if fault.is_stale() || fault.is_transient() {
                error
            } else {
                error
                    .hint(
                        unseal
                            .args(["-n", &context.cluster.namespace])
                            .as_administrator(),
                    )
                    .hint(text!(
                        "or delete what is left of it, including its passwords: {}",
                        delete
                    ))
            };
            error.caused_by(fault).hint("run the same command again")
        })?;
    }
    Ok(false)
}

/// Applies everything but the intent and the StatefulSets, in dependency order.
async fn apply_dependencies(
    cluster: &Cluster,
    found: &Preflight,
    secret: Option<Secret>,
    seal_first: bool,
    apply_options: ApplyOptions<'_>,
) -> Result<Vec<AppliedObject>, Fault> {
    let (objects, versions) = (&found.objects, &found.versions);
    let mut made = Vec::new();
    // A pod that exists starts as soon as it has its configuration.
    if seal_first {
        check_fence_before_apply(cluster, apply_options).await?;
        made.push(apply::seal(cluster, &found.ensemble, apply_options).await?);
    }
    made.extend(apply::apply(cluster, &found.ensemble, objects, versions, apply_options).await?);
    let next = made
        .last()
        .map_or(apply_options, |last| apply_options.after(last));
    check_fence_before_apply(cluster, next).await?;
    if let Some(secret) = secret {
        made.push(create_identity(cluster, &secret, apply_options).await?);
    }
    Ok(made)
}

/// Applies the StatefulSets, and appends them to `made`.
async fn apply_servers(
    cluster: &Cluster,
    found: &Preflight,
    mut made: Vec<AppliedObject>,
    apply_options: ApplyOptions<'_>,
) -> Result<Vec<AppliedObject>, Fault> {
    let (mut objects, versions) = (found.objects.clone(), &found.versions);
    let is_withheld = |name: &String| found.withheld.contains(name);
    let sets = &mut objects.stateful_sets;
    sets.retain(|it| !it.metadata.name.as_ref().is_some_and(is_withheld));
    made.extend(apply::apply_servers(cluster, &objects, versions, apply_options).await?);
    // Another change may have taken over during the last write.
    let next = made
        .last()
        .map_or(apply_options, |last| apply_options.after(last));
    check_fence_before_apply(cluster, next).await?;
    Ok(made)
}

/// `ensemble/zk: 1 object created, 13 unchanged`
pub(super) fn print_apply_summary(
    context: &Context<'_>,
    name: &EnsembleName,
    made: &[AppliedObject],
    dry_run: DryRun,
) {
    let count = |change| made.iter().filter(|made| made.change == change).count();
    let counts = [
        (count(ApplyResult::Created), "created"),
        (count(ApplyResult::Configured), "configured"),
        (count(ApplyResult::Unchanged), "unchanged"),
    ];
    let some = counts.iter().filter(|(count, _)| 0 < *count);
    let part = |(count, word): &(usize, &str)| match (count, *word) {
        (count, "unchanged") => format!("{count} unchanged"),
        (1, word) => format!("1 object {word}"),
        (count, word) => format!("{count} objects {word}"),
    };
    let parts: Vec<String> = some.map(part).collect();
    let untouched = counts[0].0 + counts[1].0 == 0;
    let text = if untouched {
        " unchanged".to_owned()
    } else {
        format!(": {}", parts.join(", "))
    };
    if !untouched && dry_run == DryRun::None {
        context.record_step(name, format!("apply its objects{text}"));
    }
    let text = format!("ensemble/{name}{text}{}", dry_run.suffix());
    context.ui.status(&text);
}
