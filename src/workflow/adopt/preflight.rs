//! Decides the settings of an adoption, and refuses it before anything is changed.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;

use crate::cluster::observe::object_facts;
use crate::cluster::observe::preflight::network_policies::egress_policy_for_only;
use crate::engine::Context;
use crate::engine::cluster_defaults::with_cluster_defaults;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::security_settings::TlsStage;
use crate::ensemble::security::ELECTION_PORT;
use crate::ensemble::security::PEER_PORT;
use crate::ensemble::selectors::isolated_directions;
use crate::ensemble::shell;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::manifest;
use crate::manifest::adoption::servers::adoption_server;
use crate::manifest::pod::ensemble_pod_labels;
use crate::plan::adopt::inspection::Inspection;
use crate::plan::adopt::obstacles::obstacles;
use crate::plan::adopt::source_defaults::SourceDefaults;
use crate::plan::adopt::source_logins::SourceLogins;
use crate::plan::adopt::source_record::gitops_controller;
use crate::plan::adopt::source_record::initial_record;
use crate::plan::adopt::temporary_ids;
use crate::plan::create::start_resume_or_refuse::object_conflict;
use crate::workflow::adopt::briefing;
use crate::workflow::adopt::inspection::inspect;
use crate::workflow::adopt::login_secrets;
use crate::workflow::adopt::options::AdoptOptions;
use crate::workflow::create::admission;
use crate::workflow::guard;
use crate::workflow::restore::settings_for_data::require_references;
use crate::workflow::security::required_secrets;

/// Inspects the source, and prints what was found. Returns the intent with its record, and the
/// logins to store. `existing` is the ensemble of an earlier run that has not stopped any old server.
pub(super) async fn prepare(
    context: &Context<'_>,
    options: &AdoptOptions,
    mut flags: EnsembleFlags,
    existing: Option<&Ensemble>,
) -> Result<(Ensemble, SourceLogins), Error> {
    let found = Box::pin(inspect(context, &options.source)).await?;
    let name = match existing.map(|it| &it.name).or(options.name.as_ref()) {
        Some(name) => name.clone(),
        None => Box::pin(default_name(context, options, &found)).await?,
    };
    let new_pod = ensemble_pod_labels(&Ensemble::new(name.clone()));
    let mut record = initial_record(&found, &new_pod);
    let logins = SourceLogins::of(&found.leader().config, record.quorum_sasl);
    let reasons: Vec<String> = obstacles(&found, &record)
        .into_iter()
        .chain(logins.as_ref().err().cloned())
        .collect();
    if !reasons.is_empty() {
        let error = options.refusal(&reasons.join("; "));
        return Err(if existing.is_some() {
            error.hint(format!(
                "to give up: {}",
                options.command(context, &name, "--undo")
            ))
        } else {
            with_offline_migration(context, &found, &name, error)
        });
    }
    let logins = logins.unwrap_or_default();
    let mut defaults = SourceDefaults::of(name, &new_pod, &found, &record, &logins);
    let ensemble = if let Some(existing) = existing {
        refreshed(context, options, existing, record, &logins)
            .and_then(|it| with_flags(context, options, &it, flags))?
    } else {
        if flags.change.memory.is_some() {
            defaults.ensemble.heap = None;
        }
        // The flag would otherwise drop `jute.maxbuffer`. Its own values come last, and win.
        flags.change.jvm_flags = flags.change.jvm_flags.map(|it| {
            format!("{} {it}", defaults.ensemble.jvm_flags)
                .trim()
                .to_owned()
        });
        let omitted = flags.omitted();
        let mut ensemble = flags.over(defaults.ensemble.clone())?;
        check_flags(&defaults.ensemble, &ensemble)?;
        record.enables_tls = std::mem::take(&mut ensemble.security.tls).is_on();
        ensemble.adoption = Some(Box::new(record));
        let ensemble = with_cluster_defaults(context, ensemble, omitted).await?;
        Box::pin(check_new_objects(context, options, &ensemble)).await?;
        ensemble
    };
    let adoption = ensemble.adoption_record();
    if options.observe_only && adoption.method == Method::Copy {
        return Err(options
            .refusal("no server can join a standalone server, so --observe is not possible")
            .hint(format!(
                "to see the steps: {}",
                options.command(context, &ensemble.name, "--dry-run")
            )));
    }
    let config = &found.leader().config;
    let running = Ensemble {
        config: config.entries.clone(),
        jvm_flags: config.flags.join(" "),
        ..ensemble.clone()
    };
    guard::check_adoption(context, &options.source, &running, &ensemble).await?;
    login_secrets::missing_secrets(context, &logins, &ensemble).await?;
    Box::pin(check_network_policies(context, options, &found, &ensemble)).await?;
    briefing::print(context, &found, &ensemble, &defaults.not_carried_over);
    if !options.observe_only {
        Box::pin(check_controllers(context, options, &found, &ensemble)).await?;
    }
    Ok((ensemble, logins))
}

/// Applies the flags of a later run, so that it can correct settings with which a server cannot start.
pub(super) fn with_flags(
    context: &Context<'_>,
    options: &AdoptOptions,
    existing: &Ensemble,
    mut flags: EnsembleFlags,
) -> Result<Ensemble, Error> {
    let adoption = existing.adoption_record();
    let mut current = existing.clone();
    *current.security = current.security.at_goal();
    if adoption.enables_tls && adoption.is_in_progress() {
        current.security.tls = TlsStage::Both;
    }
    flags.change.jvm_flags = flags
        .change
        .jvm_flags
        .filter(|it| !current.jvm_flags.ends_with(it))
        .map(|it| {
            let limit = current
                .jvm_flags
                .split_whitespace()
                .find(|flag| flag.starts_with("-Djute.maxbuffer="));
            format!("{} {it}", limit.unwrap_or_default())
                .trim()
                .to_owned()
        });
    let mut desired = flags.over(current.clone())?;
    let Ensemble {
        replicas,
        observers,
        storage,
        labels,
        annotations,
        network_policy,
        ..
    } = current.clone();
    let mut security = desired.security.clone();
    (*security).clone_from(&current.security);
    let allowed = if adoption.is_in_progress() {
        Ensemble {
            replicas,
            observers,
            storage,
            labels,
            annotations,
            network_policy,
            security,
            ..desired.clone()
        }
    } else {
        current
    };
    let refused: Vec<String> = allowed
        .differences(&desired)
        .iter()
        .map(ToString::to_string)
        .collect();
    if refused.is_empty() {
        (*desired.security).clone_from(&existing.security);
        return Ok(desired);
    }
    let error = options.refusal(&format!(
        "ensemble {} has other settings: {}",
        existing.name,
        refused.join(", ")
    ));
    let error = error.hint(format!(
        "continue without those flags, and use update or scale afterwards: {}",
        options.command(context, &existing.name, "")
    ));
    Err(if adoption.can_undo() {
        error.hint(format!(
            "or begin again, after: {}",
            options.command(context, &existing.name, "--undo")
        ))
    } else {
        error
    })
}

/// Updates the record of an earlier run with the source's current Services and owner.
fn refreshed(
    context: &Context<'_>,
    options: &AdoptOptions,
    existing: &Ensemble,
    now: Adoption,
    logins: &SourceLogins,
) -> Result<Ensemble, Error> {
    let before = existing.adoption_record();
    let has_users = logins
        .users
        .keys()
        .all(|it| existing.security.sasl_users.contains_key(it));
    if (before.method, before.quorum_sasl, &before.source.servers)
        != (now.method, now.quorum_sasl, &now.source.servers)
        || !has_users
    {
        return Err(options
            .refusal("its servers, logins or reconfigEnabled have changed since the adoption began")
            .hint(format!(
                "begin again, after: {}",
                options.command(context, &existing.name, "--undo")
            )));
    }
    Ok(existing.with_adoption(Adoption {
        source: now.source,
        pod_names: now.pod_names,
        node: now.node,
        ..before
    }))
}

/// Refuses the flags of `create` that would cut off the source's clients or lose its data.
fn check_flags(source: &Ensemble, desired: &Ensemble) -> Result<(), Error> {
    let (before, after) = (&source.security, &desired.security);
    let refused = [
        (after.tls == TlsStage::Only, "--tls=only"),
        (
            after.require_auth.is_some() && after.require_auth != before.require_auth,
            "--require-auth",
        ),
        (before.has_sasl() && !after.has_sasl(), "--sasl=false"),
    ];
    match refused.iter().find(|(holds, _)| *holds) {
        Some((_, flag)) => Err(Error::new(Kind::Usage, format!("{flag} could cut off the source's clients")).hint("leave it out, and use it with `kubectl zk update` after the adoption, which lists the affected clients")),
        None => Ok(()),
    }
}

async fn default_name(
    context: &Context<'_>,
    options: &AdoptOptions,
    found: &Inspection,
) -> Result<EnsembleName, Error> {
    let names = [
        "zk".to_owned(),
        "zookeeper".to_owned(),
        format!("{}-zk", options.source),
    ];
    let mut first_conflict: Option<String> = None;
    for name in names
        .iter()
        .filter_map(|it| it.parse::<EnsembleName>().ok())
        .filter(|it| *it != options.source)
    {
        let ensemble = Ensemble {
            network_policy: true,
            ..Ensemble::new(name.clone())
        };
        match name_conflict(
            context,
            &ensemble.with_adoption(initial_record(found, &Labels::new())),
        )
        .await?
        {
            Some(conflict) => first_conflict = first_conflict.or(Some(conflict)),
            None => return Ok(name),
        }
    }
    Err(options
        .refusal(&first_conflict.unwrap_or_default())
        .hint("choose a name for the new ensemble with --name"))
}

/// Returns the reason why the new ensemble cannot have its name. `--undo` deletes all that has it.
async fn name_conflict(
    context: &Context<'_>,
    ensemble: &Ensemble,
) -> Result<Option<String>, Error> {
    let (cluster, name, adoption) = (context.cluster, &ensemble.name, ensemble.adoption_record());
    let mut existing = cluster
        .preflight(name, |_| ensemble.clone())
        .await?
        .existing;
    // The convention's Services select every ensemble's pods. That does no harm while the new
    // servers follow the old ones, and ends when the names move.
    let is_conventional = adoption
        .source
        .labels
        .get(labels::NAME)
        .is_some_and(|it| it == labels::POD)
        && adoption.method != Method::Copy;
    existing.rivals.retain(|it| {
        !is_conventional
            || !adoption
                .source
                .services
                .contains_key(it.trim_start_matches("Service "))
    });
    if let Some(conflict) = object_conflict(ensemble, &existing) {
        return Ok(Some(conflict.to_string()));
    }
    let is_taken = !cluster.owned_objects(name).await?.is_empty()
        || cluster.get::<ConfigMap>(&name.adoption()).await?.is_some()
        || cluster.get::<Secret>(&name.adoption()).await?.is_some()
        || cluster
            .get::<Service>(&name.inherited_service())
            .await?
            .is_some();
    Ok(is_taken.then(|| format!("an ensemble named {name} exists, or has left objects behind")))
}

async fn check_new_objects(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    if let Some(conflict) = name_conflict(context, ensemble).await? {
        return Err(options
            .refusal(&conflict)
            .hint("choose another name for the new ensemble with --name"));
    }
    require_references(context, ensemble).await?;
    required_secrets::check(context, ensemble).await?;
    let mut found = context
        .cluster
        .preflight(&ensemble.name, |_| ensemble.clone())
        .await?;
    let adoption = ensemble.adoption_record();
    // The quota must also have room for the servers that exist only during the adoption.
    let seats =
        adoption.source.voters().into_iter().filter(|id| {
            adoption.method == Method::Seats && !ensemble.server_numbers().contains(id)
        });
    found.objects.stateful_sets.extend(
        temporary_ids(&adoption, ensemble.replicas.get())
            .into_iter()
            .chain(seats)
            .map(|id| adoption_server(ensemble, &adoption, id)),
    );
    Box::pin(admission::check_admission(context, &found)).await
}

/// Refuses if the namespace's policies would keep clients from the new servers, or those from each other.
async fn check_network_policies(
    context: &Context<'_>,
    options: &AdoptOptions,
    found: &Inspection,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let (old, new) = (found.leader().labels(), ensemble_pod_labels(ensemble));
    let selector = labels::query(&labels::selector(&ensemble.name));
    let others: Vec<NetworkPolicy> = found
        .policies
        .iter()
        .filter(|it| !object_facts::is_ours(&it.metadata, &ensemble.name))
        .cloned()
        .collect();
    if let Some(policy) = egress_policy_for_only(&others, &old, &new) {
        return Err(options.refusal(&format!("NetworkPolicy {policy} lets clients connect to the old pods, but not to the new ones")).hint(format!("add the pods with the labels {selector} to its egress rules")));
    }
    let (_, ingress) = context.cluster.current_policies(ensemble).await?;
    let is_isolated = isolated_directions(&others, &new).contains(&"Ingress")
        && ensemble.network_policy_mode != Some(PolicyMode::Open)
        || ensemble.network_policy_mode == Some(PolicyMode::Isolated);
    if is_isolated && !ingress.admits_clients && ensemble.allow_from.is_empty() {
        return Err(options
            .refusal("no NetworkPolicy would admit its clients to the new servers")
            .hint("name the clients with --allow-from"));
    }
    let blocking = context
        .cluster
        .blocking_policies(&manifest::build(ensemble))
        .await?;
    match blocking.ingress.iter().chain(&blocking.egress).next() {
        Some(policy) => Err(options.refusal(&format!("NetworkPolicy {policy} would keep the new servers from reaching each other")).hint(format!("allow the ports {PEER_PORT} and {ELECTION_PORT} between the pods with the labels {selector}"))),
        None => Ok(()),
    }
}

/// Refuses while something could start the old servers again.
async fn check_controllers(
    context: &Context<'_>,
    options: &AdoptOptions,
    found: &Inspection,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let adoption = ensemble.adoption_record();
    let source = &adoption.source;
    context.cluster.helm_edits(&adoption).await?;
    let revisions = match &source.helm_release {
        Some(release) => context.cluster.helm_revisions(release).await?,
        None => Vec::new(),
    };
    let newest = revisions.iter().max_by_key(|it| {
        object_facts::label(&it.metadata, "version").and_then(|it| it.parse::<u64>().ok())
    });
    let status = newest.and_then(|it| object_facts::label(&it.metadata, "status"));
    let owner = match &source.owner {
        Some(owner) if context.cluster.owner_exists(owner).await? => Some(owner),
        _ => None,
    };
    let confirm = "and then add --controller-stopped";
    let error = match (owner, gitops_controller(found), &source.helm_release) {
        (.., Some(release)) if status.is_some_and(|it| it.starts_with("pending") || it == "uninstalling") => {
            return Err(options.refusal(&format!("Helm is changing release {release}")).hint(context.in_namespace(&format!("helm status {release}"))));
        }
        _ if options.controller_stopped => return Ok(()),
        (Some(owner), ..) => options.refusal(&format!("the operator of {owner} would start the old servers again"))
            .hint(owner.deletion_advice(&context.cluster.namespace)).hint(format!("then delete it without its objects: {}", context.in_namespace(&format!("kubectl delete {owner} --cascade=orphan"))))
            .hint(format!("or stop the operator, {confirm}")),
        (_, Some(controller), _) => options.refusal(&format!("{controller} would start the old servers again")).hint(format!("suspend its synchronisation, {confirm}")),
        (.., Some(release)) if revisions.is_empty() => options.refusal(&format!("the revisions of Helm release {release} are not Secrets of this namespace, so `helm uninstall` would delete its Services"))
            .hint(format!("make sure that nobody uninstalls the release or rolls it back before an upgrade has removed ZooKeeper from it, {confirm}")),
        _ => return Ok(()),
    };
    Err(with_offline_migration(
        context,
        found,
        &ensemble.name,
        error,
    ))
}

/// Adds the commands that migrate the data with downtime. Copying the leader's disk works for every source.
fn with_offline_migration(
    context: &Context<'_>,
    found: &Inspection,
    name: &EnsembleName,
    error: Error,
) -> Error {
    let (leader, source) = (found.leader(), &found.name);
    let directories: BTreeSet<String> = leader
        .config
        .data_directories()
        .iter()
        .map(|it| shell::quote(&format!(".{it}/version-2")))
        .collect();
    let exec = context.in_namespace(&format!(
        "kubectl exec {} -c {}",
        leader.facts.name, leader.facts.container
    ));
    let backup = context.in_namespace(&format!(
        "kubectl zk backup {source} --from - -o {source}.tgz"
    ));
    error
        .hint(format!("to migrate with downtime instead, stop the clients and take a backup: {exec} -- tar -C / -cz {} | {backup}", Vec::from_iter(directories).join(" ")))
        .hint(format!("then create a new ensemble for them: {}", context.in_namespace(&format!("kubectl zk create {name} --from {source}.tgz"))))
}
