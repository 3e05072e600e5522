//! Decides the settings of an adoption, and refuses it before anything is changed.
//! It also words the commands for a migration with downtime that a refusal suggests.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;

use crate::adopt::cluster::source::helm_edits;
use crate::adopt::cluster::surroundings::is_suspended;
use crate::adopt::cluster::surroundings::policy_effects;
use crate::adopt::cluster::surroundings::source_controllers;
use crate::adopt::cluster::surroundings::surroundings;
use crate::adopt::manifest::servers::adoption_server;
use crate::adopt::observation::lost_clients;
use crate::adopt::plan::advice::next_steps::preview;
use crate::adopt::plan::advice::preconditions;
use crate::adopt::plan::advice::preconditions::Controllers;
use crate::adopt::plan::advice::preconditions::Obstacle;
use crate::adopt::plan::advice::preconditions::PolicyEffects;
use crate::adopt::plan::advice::preconditions::Waivers;
use crate::adopt::plan::advice::surroundings::GitOps;
use crate::adopt::plan::advice::surroundings::Surroundings;
use crate::adopt::plan::briefing;
use crate::adopt::plan::inspection::Inspection;
use crate::adopt::plan::naming;
use crate::adopt::plan::obstacles::obstacles;
use crate::adopt::plan::obstacles::spare_budget;
use crate::adopt::plan::resumption;
use crate::adopt::plan::source_defaults::SourceDefaults;
use crate::adopt::plan::source_logins::SourceLogins;
use crate::adopt::plan::source_record::initial_record;
use crate::adopt::plan::temporary_ids;
use crate::adopt::workflow::inspection::inspect;
use crate::adopt::workflow::login_secrets;
use crate::adopt::workflow::options::AdoptOptions;
use crate::backup::require_references;
use crate::cluster::change::delete::owned_objects;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::engine::cluster_defaults::with_cluster_defaults;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::intent::jvm_flags;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::network_policy::ALL_NAMESPACES;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::tls_stage::TlsStage;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::servers::MEMORY;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::flags::security::protect;
use crate::manifest;
use crate::manifest::pod::ensemble_pod_labels;
use crate::text::Text;
use crate::text::shell;
use crate::text::text;
use crate::workflow::create::admission;
use crate::workflow::credentials::required_secrets;
use crate::workflow::guard;

/// The result of the preflight for a source that can be adopted.
pub(super) struct Prepared {
    /// The intent with its record.
    pub(super) ensemble: Ensemble,
    pub(super) logins: SourceLogins,
    /// All that the user must resolve first.
    pub(super) refusal: Option<Error>,
}

/// Inspects the source, and prints what was found. `existing` is the ensemble of an earlier run that
/// has not stopped any old server.
pub(super) async fn prepare(
    context: &Context<'_>,
    options: &AdoptOptions,
    flags: EnsembleFlags,
    existing: Option<&Ensemble>,
) -> Result<Prepared, Error> {
    let found = Box::pin(inspect(context, &options.source)).await?;
    let source = initial_record(&found, &Labels::new()).source;
    let around = Box::pin(surroundings(context.cluster, &source)).await?;
    let name = match existing.map(|it| &it.name).or(options.name.as_ref()) {
        Some(name) => name.clone(),
        None => Box::pin(default_name(context, options, &found, &around)).await?,
    };
    let new_pod = ensemble_pod_labels(existing.unwrap_or(&Ensemble::new(name.clone())));
    let mut record = initial_record(&found, &new_pod);
    if flags.change.besides_dropping_budget().is_some()
        || existing.is_some_and(|it| it.disruption_budget_disabled)
    {
        spare_budget(&found, &mut record);
    }
    let logins = SourceLogins::of(&found.leader().config, record.quorum_sasl);
    let login_obstacle = logins.as_ref().err().cloned();
    let logins = logins.unwrap_or_default();
    let defaults = SourceDefaults::of(name, &new_pod, &found, &record, &logins);
    let detection = existing.is_none().then(|| flags.omitted().policy);
    let ensemble = match existing {
        Some(existing) => with_flags(
            options,
            &resumption::refreshed(existing, record, &logins)
                .ok_or_else(|| changed_source(options, &existing.name))?,
            flags,
        )?,
        None => {
            Box::pin(new_ensemble(
                context,
                &found,
                &around,
                defaults.ensemble,
                flags,
            ))
            .await?
        }
    };
    let (name, adoption) = (&ensemble.name, ensemble.adoption_record());
    let review = Box::pin(review(
        context, options, &found, &around, &ensemble, detection,
    ))
    .await?;
    let (unmet, mut failures, controllers) = (review.unmet, review.failures, review.controllers);
    let mut reasons = obstacles(&found, &adoption);
    reasons.extend(login_obstacle);
    if !reasons.is_empty() {
        // Following the other obstacles' hints would change the source in vain.
        reasons.extend(unmet.into_iter().map(|it| it.reason));
        let error = options.refusal(&reasons.join("; "));
        return Err(match existing {
            Some(_) => error.hint(text!("to give up: {}", options.command(name, "--undo"))),
            None if review.has_free_name => with_offline_migration(&found, name, error),
            None => error.hint(
                "with another --name, this error has the commands for a migration with downtime",
            ),
        });
    }
    if review.has_free_name {
        failures.extend(Box::pin(check_new_objects(context, &ensemble)).await.err());
    }
    let data = Box::pin(check_data(context, options, &found, &ensemble)).await;
    let secrets = login_secrets::missing_secrets(context, &logins, &ensemble).await;
    failures.extend(data.err().into_iter().chain(secrets.err()));
    let dropped = &defaults.not_carried_over;
    let steps = preview(&around, &ensemble, &first_server(&ensemble));
    let steps = steps.iter().map(|it| context.ui.word(it)).collect();
    for line in briefing::lines(&found, &ensemble, dropped, &review.policies, steps) {
        context.ui.status(&line);
    }
    let new_pod = ensemble_pod_labels(&ensemble);
    let risks = preconditions::risks(&around, &ensemble, &new_pod, controllers);
    for warning in briefing::warnings(&found, &ensemble)
        .into_iter()
        .chain(risks.into_iter().map(Text::from))
    {
        context.ui.warning(&warning);
    }
    let mut refusal = combine(options, unmet, failures);
    if review.has_free_name
        && controllers.is_some_and(|it| it.owner_exists)
        && !options.controller_stopped
    {
        refusal = refusal.map(|it| with_offline_migration(&found, name, it));
    }
    Ok(Prepared {
        ensemble,
        logins,
        refusal,
    })
}

/// What the cluster has against the new ensemble.
struct Review {
    unmet: Vec<Obstacle>,
    failures: Vec<Error>,
    has_free_name: bool,
    controllers: Option<Controllers>,
    policies: PolicyEffects,
}

/// There is no `detection` for the ensemble of an earlier run.
async fn review(
    context: &Context<'_>,
    options: &AdoptOptions,
    found: &Inspection,
    around: &Surroundings,
    ensemble: &Ensemble,
    detection: Option<PolicyDetection>,
) -> Result<Review, Error> {
    let is_new = detection.is_some();
    let (name, adoption) = (&ensemble.name, ensemble.adoption_record());
    let conflict = if is_new {
        Box::pin(name_conflict(context, around, ensemble)).await?
    } else {
        None
    };
    let mut unmet = Vec::from_iter(
        conflict
            .map(|it| Obstacle::new(it, "choose another name for the new ensemble with --name")),
    );
    let has_free_name = is_new && unmet.is_empty();
    if options.observe_only && adoption.method == Method::Copy {
        unmet.push(Obstacle::new(
            "no server can join a standalone server, so --observe is not possible",
            text!("to see the steps: {}", options.command(name, "--dry-run")),
        ));
    }
    let mut failures: Vec<Error> = Vec::new();
    let mut controllers = None;
    if !options.observe_only {
        failures.extend(
            helm_edits(context.cluster, &adoption)
                .await
                .err()
                .map(Error::from),
        );
        let observed = Box::pin(source_controllers(context.cluster, around)).await;
        controllers = Some(
            observed
                .map_err(|it| failures.push(it.into()))
                .unwrap_or_default(),
        );
    }
    let policies = Box::pin(policy_effects(
        context.cluster,
        around,
        ensemble,
        &found.leader().labels(),
    ))
    .await;
    let waivers = Waivers {
        controller_stopped: options.controller_stopped,
        keep_release: options.keep_release,
        policy_mode: detection.unwrap_or_default() == PolicyDetection::None,
    };
    if let Some(loss) = policies.loss().filter(|_| waivers.policy_mode) {
        context.ui.warning(&loss);
    }
    unmet.extend(preconditions::unmet(
        around,
        name,
        &policies,
        controllers,
        waivers,
    ));
    Ok(Review {
        unmet,
        failures,
        has_free_name,
        controllers,
        policies,
    })
}

/// Returns the StatefulSet of a new server.
pub(super) fn first_server(ensemble: &Ensemble) -> serde_json::Value {
    serde_json::json!(manifest::build(ensemble).stateful_sets.first())
}

/// Warns if Flux would revert a later run's edits. That run goes on, because clients may need it.
pub(super) async fn warn_of_flux(context: &Context<'_>, adoption: &Adoption) {
    let cluster = context.cluster;
    if helm_edits(cluster, adoption)
        .await
        .is_ok_and(|it| !it.is_empty())
        && let Ok(around) = surroundings(cluster, &adoption.source).await
        && let Some(GitOps::Flux(object)) = around.gitops()
        && is_suspended(cluster, &object).await == Some(false)
    {
        context.ui.warning(&format!(
            "{object} is not suspended and still has ZooKeeper, so Flux will take the Services back"
        ));
        context
            .ui
            .hint(&text!("suspend it now: {}", object.suspend_command()));
    }
}

/// Joins the failed checks and the obstacles into one error, which has the kind of the first.
fn combine(
    options: &AdoptOptions,
    unmet: Vec<Obstacle>,
    mut failures: Vec<Error>,
) -> Option<Error> {
    let (reasons, hints): (Vec<_>, Vec<_>) =
        unmet.into_iter().map(|it| (it.reason, it.hints)).unzip();
    if !reasons.is_empty() {
        failures.push(
            hints
                .into_iter()
                .flatten()
                .fold(options.refusal(&reasons.join("; ")), Error::hint),
        );
    }
    failures.into_iter().reduce(|mut all, one| {
        all.message = text!("{}; {}", all.message, one.message);
        all.hints.extend(one.hints);
        all
    })
}

/// Applies the flags and the cluster's defaults to the source's settings, and adds the record.
async fn new_ensemble(
    context: &Context<'_>,
    found: &Inspection,
    around: &Surroundings,
    mut defaults: Ensemble,
    mut flags: EnsembleFlags,
) -> Result<Ensemble, Error> {
    if flags.change.has(MEMORY) {
        defaults.heap = None;
    }
    // The flag would otherwise drop `jute.maxbuffer`.
    let given = flags.change.get(JVM_FLAGS);
    let inherited = given.map(|it| jvm_flags::inherit(&defaults.jvm_flags, it));
    flags.change.set(JVM_FLAGS, inherited);
    let mut omitted = flags.omitted();
    let mut ensemble = protect(flags.over(defaults.clone())?)?;
    ensemble.size_init_limit();
    if let Some(flag) = preconditions::harmful_flag(&defaults, &ensemble) {
        let error = Error::new(
            Kind::Usage,
            format!("{flag} could cut off the source's clients"),
        );
        return Err(error.hint(
            "leave it out, and use it with `kubectl zk update` after the adoption, which lists \
             the affected clients",
        ));
    }
    let new_pod = ensemble_pod_labels(&ensemble);
    let mut record = initial_record(found, &new_pod);
    if ensemble.disruption_budget_disabled {
        spare_budget(found, &mut record);
    }
    // The old servers cannot use the plugin's certificates, so TLS comes last.
    record.enables_tls = ensemble.security.tls.is_on();
    ensemble.security.set_stage(TlsStage::default());
    ensemble.adoption = Some(Box::new(record));
    // The clients keep a port that was open to all, also under a default deny.
    let lost = lost_clients(around, &ensemble, &found.leader().labels());
    if omitted.policy != PolicyDetection::None && lost.iter().any(|(_, peer)| peer.is_none()) {
        let pods = ClientSource::Pods {
            namespace: Some(ALL_NAMESPACES.to_owned()),
            labels: Labels::new(),
        };
        let [v4, v6] = ["0.0.0.0/0", "::/0"].map(|it| ClientSource::Cidr(it.to_owned()));
        (ensemble.allow_from, omitted.policy) = (vec![pods, v4, v6], PolicyDetection::Required);
        context.ui.status(
            "the source admits every client, so --allow-from defaults to all namespaces and \
             addresses",
        );
    }
    let mut ensemble = with_cluster_defaults(context, ensemble, omitted).await?;
    if omitted.policy != PolicyDetection::None && ensemble.network_policy {
        ensemble.network_policy_mode = Some(preconditions::lasting_policy_mode(
            around,
            &ensemble.name,
            &new_pod,
        ));
    }
    Ok(ensemble)
}

async fn check_data(
    context: &Context<'_>,
    options: &AdoptOptions,
    found: &Inspection,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let config = &found.leader().config;
    let running = Ensemble {
        config: config.entries.clone(),
        jvm_flags: config.flags.join(" "),
        ..ensemble.clone()
    };
    guard::check_adoption(context, &options.source, &running, ensemble).await
}

/// Applies the flags of a later run, so that it can correct settings with which a server cannot start.
pub(super) fn with_flags(
    options: &AdoptOptions,
    existing: &Ensemble,
    mut flags: EnsembleFlags,
) -> Result<Ensemble, Error> {
    let adoption = existing.adoption_record();
    let given = flags.change.get(JVM_FLAGS);
    let changed = given.and_then(|it| resumption::jvm_flags(existing, it));
    flags.change.set(JVM_FLAGS, changed);
    let desired = flags.over(resumption::settings_at_goal(existing))?;
    let refused = match resumption::corrected(existing, desired) {
        Ok(desired) => return Ok(desired),
        Err(refused) => refused,
    };
    let error = options.refusal(&format!(
        "ensemble {} has other settings: {}",
        existing.name,
        refused.join(", ")
    ));
    let error = error.hint(text!(
        "continue without those flags, and use update or scale afterwards: {}",
        options.command(&existing.name, "")
    ));
    Err(if adoption.can_undo() {
        error.hint(text!(
            "or begin again, after: {}",
            options.command(&existing.name, "--undo")
        ))
    } else {
        error
    })
}

fn changed_source(options: &AdoptOptions, name: &EnsembleName) -> Error {
    let undo = options.command(name, "--undo");
    options
        .refusal("its servers, logins or reconfigEnabled have changed since the adoption began")
        .hint(text!("begin again, after: {}", undo))
}

async fn default_name(
    context: &Context<'_>,
    options: &AdoptOptions,
    found: &Inspection,
    around: &Surroundings,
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
        let adopted = ensemble.with_adoption(initial_record(found, &Labels::new()));
        let Some(conflict) = name_conflict(context, around, &adopted).await? else {
            if let Some(why) = first_conflict {
                context.ui.status(&format!(
                    "ensemble {} is adopted under the name {name}: {why}",
                    options.source
                ));
            }
            return Ok(name);
        };
        first_conflict.get_or_insert(conflict);
    }
    Err(options
        .refusal(&first_conflict.unwrap_or_default())
        .hint("choose a name for the new ensemble with --name"))
}

/// Returns the reason why the new ensemble cannot have its name. `--undo` deletes all that has it.
async fn name_conflict(
    context: &Context<'_>,
    around: &Surroundings,
    ensemble: &Ensemble,
) -> Result<Option<String>, Error> {
    if let Some(conflict) = preconditions::label_conflict(around, &ensemble.name) {
        return Ok(Some(conflict));
    }
    let (cluster, name) = (context.cluster, &ensemble.name);
    let found = preflight(cluster, name, &|_| ensemble.clone()).await?;
    if let Some(conflict) = naming::conflict(ensemble, found.existing) {
        return Ok(Some(conflict));
    }
    let is_taken = !owned_objects(cluster, name).await?.is_empty()
        || cluster.get::<ConfigMap>(&name.adoption()).await?.is_some()
        || cluster.get::<Service>(&name.adoption()).await?.is_some()
        || cluster
            .get::<StatefulSet>(&name.adoption())
            .await?
            .is_some()
        || cluster.get::<Secret>(&name.adoption()).await?.is_some()
        || cluster
            .get::<Service>(&name.inherited_service())
            .await?
            .is_some();
    Ok(is_taken.then(|| format!("an ensemble named {name} exists, or has left objects behind")))
}

async fn check_new_objects(context: &Context<'_>, ensemble: &Ensemble) -> Result<(), Error> {
    require_references(context, ensemble).await?;
    required_secrets::check(context, ensemble).await?;
    let mut found = preflight(context.cluster, &ensemble.name, &|_| ensemble.clone()).await?;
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

/// Adds the commands that migrate the data with downtime. Copying the leader's disk works for every source.
fn with_offline_migration(found: &Inspection, name: &EnsembleName, error: Error) -> Error {
    let (leader, source) = (found.leader(), &found.name);
    let directories: BTreeSet<String> = leader
        .config
        .data_directories()
        .iter()
        .map(|it| shell::quote(&format!(".{it}/version-2")))
        .collect();
    let exec = command!(
        "kubectl exec {} -c {}",
        leader.facts.name,
        leader.facts.container
    );
    let backup = command!("kubectl zk backup {} --from - -o {}.tgz", source, source);
    error
        .hint(text!(
            "to migrate with downtime instead, stop the clients and take a backup: {} -- tar \
             -C / -cz {} | {}",
            exec,
            Vec::from_iter(directories).join(" "),
            backup
        ))
        .hint(text!(
            "then create a new ensemble for them: {}",
            command!("kubectl zk create {} --from {}.tgz", name, source)
        ))
}
