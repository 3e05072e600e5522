//! `check --pre`: finds obstacles to `create` without creating anything.
//! It checks permissions, the name, admission, the StorageClass, the nodes and network policies.

use std::cell::RefCell;
use std::collections::BTreeSet;

use futures::StreamExt as _;
use futures::join;
use futures::stream;

use crate::cluster::Fault;
use crate::cluster::Object;
use crate::cluster::change::admission_dry_run;
use crate::cluster::change::admission_dry_run::admit_client_service;
use crate::cluster::observe::access_review;
use crate::cluster::observe::cluster_inventory::storage_classes;
use crate::cluster::observe::placement::all_nodes;
use crate::cluster::observe::preflight::Preflight;
use crate::cluster::observe::preflight::network_policies::BlockingPolicies;
use crate::cluster::observe::preflight::network_policies::blocking_policies;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::engine::cluster_defaults::with_cluster_defaults;
use crate::engine::cluster_defaults::with_existing_defaults;
use crate::engine::policy_detection::with_policy_mode;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::helper_trials::PodTrial;
use crate::ensemble::security::ELECTION_PORT;
use crate::ensemble::security::PEER_PORT;
use crate::ensemble::settings::access::NETWORK_POLICY;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::health::checks::backups::REFUSED_HELPER;
use crate::health::rule::Rule;
use crate::manifest;
use crate::manifest::predicted_pod_and_claim;
use crate::plan::create::start_resume_or_refuse::effective_ensemble;
use crate::plan::scheduling;
use crate::rights::first_resource_name;
use crate::rights::requirement::IfDenied;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::text::Text;
use crate::text::text;
use crate::view::check::CheckResult;
use crate::view::preflight::PreflightCheck;
use crate::view::preflight::PreflightView;
use crate::workflow::admission::helper_pods;
use crate::workflow::create::admission::check_quotas;
use crate::workflow::create::permissions::CREATE_NEEDS;
use crate::workflow::create::reserve_name::check_create_conflict;
use crate::workflow::create::reserve_name::exists;
use crate::workflow::create::reserve_name::plan_creation;
use crate::workflow::create::retained_settings;

/// The number of concurrent access reviews.
const CONCURRENT_REVIEWS: usize = 8;

/// The desired ensemble, and its existing objects if the user may read them.
struct PreflightChecks<'a> {
    context: &'a Context<'a>,
    ensemble: &'a Ensemble,
    found: Option<&'a Preflight>,
}

/// Runs all preflight checks. Fails only on invalid flags or an API fault.
pub(crate) async fn run_checks(
    context: &Context<'_>,
    name: &EnsembleName,
    desired: EnsembleFlags,
) -> Result<PreflightView, Error> {
    let name = name.as_str().parse();
    let name = name.map_err(|why| Error::new(Kind::Usage, format!("{why}")))?;
    let (name_only, omitted) = (desired.is_empty(), desired.omitted());
    let flags = desired.clone();
    let desired = desired.intent(name, false)?;
    let policy = Box::pin(with_policy_mode(context, desired.clone(), omitted.policy)).await;
    let (desired, refusal) = match policy {
        Ok(desired) => (desired, None),
        Err(error) if error.kind != Kind::Refused && error.lacks.is_none() => return Err(error),
        Err(error) => {
            let with_policy = Ensemble {
                network_policy: true,
                ..desired
            };
            (with_policy, Some(critical_result("network", error)))
        }
    };
    let others = OmittedFlags {
        policy: PolicyDetection::None,
        ..omitted
    };
    let desired = with_cluster_defaults(context, desired, others).await?;
    let remembered = RefCell::new(Intent::Absent);
    let meant = |existing: &Intent| {
        remembered.replace(existing.clone());
        effective_ensemble(
            &with_existing_defaults(&desired, omitted, existing),
            name_only,
            existing,
        )
    };
    let (found, hidden) = match preflight(context.cluster, &desired.name, &meant).await {
        Ok(found) => {
            let remembered = remembered.replace(Intent::Absent);
            let kept = retained_settings::keep(context, found, &flags, &remembered);
            (Some(Box::pin(kept).await?), None)
        }
        Err(fault) if fault.is_forbidden() => (None, Some(fault)),
        Err(fault) => return Err(fault.into()),
    };
    let before = PreflightChecks {
        context,
        ensemble: found.as_ref().map_or(&desired, |found| &found.ensemble),
        found: found.as_ref(),
    };
    let (rights, class, nodes, network) = join!(
        before.permissions(),
        before.class(),
        before.nodes(),
        before.network()
    );
    let mut checks = vec![rights, before.name(hidden).await];
    checks.extend(before.admission().await);
    if let Err(fault) = Box::pin(admit_client_service(context.cluster, before.ensemble)).await {
        checks.push(check_result(
            "service",
            "Kubernetes accepts the client Service",
            Err(fault),
        ));
    }
    checks.extend(Box::pin(before.helper_pods()).await);
    checks.extend([class, nodes, refusal.unwrap_or(network)]);
    checks.extend(before.settings());
    let namespace = &context.cluster.namespace;
    Ok(PreflightView::new(
        before.ensemble,
        namespace,
        checks,
        &context.ui.wording(),
    ))
}

impl PreflightChecks<'_> {
    async fn permissions(&self) -> PreflightCheck {
        let (id, fine) = ("rights", "you have the rights that `create` needs");
        let is_needed = |need: &Need| {
            let is_asked = need.resource != NETWORK_POLICIES || self.ensemble.network_policy;
            need.without == IfDenied::Fails && is_asked
        };
        let ask = |need: &'static Need| {
            let (right, on) = (need.right, need.group_and_resource());
            let object = first_resource_name(&self.ensemble.name, right, on);
            async move {
                (
                    need,
                    access_review::may(self.context.cluster, right, on, object).await,
                )
            }
        };
        let asked = stream::iter(CREATE_NEEDS.iter().filter(|it| is_needed(it)).map(ask));
        let answers: Vec<_> = asked.buffered(CONCURRENT_REVIEWS).collect().await;
        let mut missing = Vec::new();
        for (need, answer) in answers {
            match answer {
                Ok(true) => {}
                Ok(false) => missing.push(need.rule()),
                Err(fault) => return check_result(id, fine, Err(fault)),
            }
        }
        if missing.is_empty() {
            return check_result(id, fine, Ok(()));
        }
        let what = format!("these rights are missing: {}", missing.join(", "));
        let role = command!("kubectl zk rbac create");
        PreflightCheck::new(id, CheckResult::Critical, what).with_fix(role)
    }

    /// Runs the checks that `create` itself performs before it creates anything.
    async fn name(&self, hidden: Option<Fault>) -> PreflightCheck {
        let (id, fine) = ("name", "the name is free, or the ensemble's own");
        let Some(found) = self.found else {
            return check_result(id, fine, hidden.map_or(Ok(()), Err));
        };
        if !found.terminating.is_empty() {
            let going = found.terminating.join(", ");
            let why = format!("{fine}: `create` waits until these are deleted: {going}");
            return PreflightCheck::new(id, CheckResult::Unknown, why);
        }
        let begun = plan_creation(self.context, found).await;
        match begun.and_then(|_| check_create_conflict(self.context, self.ensemble, found)) {
            Ok(_) => check_result(id, fine, Ok(())),
            Err(error) => critical_result(id, error),
        }
    }

    /// Checks admission. Skipped for an existing ensemble, which was admitted and already counts
    /// against quotas.
    async fn admission(&self) -> Vec<PreflightCheck> {
        let (pod, disk) = (
            "Kubernetes accepts a server's pod",
            "Kubernetes accepts a server's disk",
        );
        let objects = manifest::build(self.ensemble);
        let Some(set) = objects.stateful_sets.first() else {
            return Vec::new();
        };
        if self.found.is_some_and(exists) {
            let why = "the ensemble exists";
            return vec![skipped("pod", pod, why), skipped("disk", disk, why)];
        }
        let pod = check_result(
            "pod",
            pod,
            self.dry_run(predicted_pod_and_claim::pod(set)).await,
        );
        let disk = match self.has_no_new_disks() {
            Some(why) => skipped("disk", disk, why),
            None => check_result(
                "disk",
                disk,
                self.dry_run(predicted_pod_and_claim::disk(set)).await,
            ),
        };
        if let Some(found) = self.found
            && let Err(error) = check_quotas(self.context, found).await
        {
            return vec![pod, disk, critical_result("quota", error)];
        }
        vec![pod, disk]
    }

    async fn dry_run<K: Object>(&self, object: Option<K>) -> Result<(), Fault> {
        let Some(object) = object else {
            return Ok(());
        };
        admission_dry_run::admission(self.context.cluster, &object)
            .await
            .into_result()
            .map(drop)
    }

    /// Only warns, because `create` needs neither pod, and there may never be a schedule.
    async fn helper_pods(&self) -> Vec<PreflightCheck> {
        let Rule { id, fine, .. } = REFUSED_HELPER;
        let row = |result: CheckResult, text: String| PreflightCheck::new(id, result, text);
        let mut trials = helper_pods::try_both(self.context, self.ensemble, None).await;
        if matches!(trials.backup, PodTrial::Admitted) && !self.found.is_some_and(exists) {
            trials.backup = helper_pods::room_beside_new_servers(self.context, self.ensemble).await;
        }
        match (
            [trials.restore_problem(), trials.backup_problem()],
            trials.unknown_reason(),
        ) {
            ([None, None], None) => vec![check_result(id, fine, Ok(()))],
            ([None, None], Some(why)) => vec![row(CheckResult::Unknown, format!("{fine}: {why}"))],
            (problems, _) => problems
                .into_iter()
                .zip([CheckResult::Warning, CheckResult::Info])
                .filter_map(|(problem, result)| Some(row(result, problem?)))
                .collect(),
        }
    }

    fn has_no_new_disks(&self) -> Option<&'static str> {
        let kept = self.found.is_some_and(|it| !it.existing.claims.is_empty());
        if self.ensemble.is_ephemeral() {
            Some("with --ephemeral, there are none")
        } else {
            kept.then_some("there are some already")
        }
    }

    /// Manually created volumes need only a class name, not a StorageClass object.
    async fn class(&self) -> PreflightCheck {
        let (id, fine) = ("storage-class", "the disks have a StorageClass");
        if let Some(why) = self.has_no_new_disks() {
            return skipped(id, fine, why);
        }
        let class = match &self.ensemble.storage {
            Storage::Claim { class, .. } => class.as_deref(),
            Storage::Ephemeral => None,
        };
        let what = match storage_classes(self.context.cluster)
            .await
            .map(|all| scheduling::storage_class_problem(class, &all))
        {
            Ok(Some(what)) => what,
            answer => return check_result(id, fine, answer.map(drop)),
        };
        let fix = command!("kubectl get storageclass").in_cluster();
        PreflightCheck::new(id, CheckResult::Warning, what).with_fix(fix)
    }

    /// Only warns, because an autoscaler may add nodes. Ignores the nodes' current workloads.
    async fn nodes(&self) -> PreflightCheck {
        let (id, fine) = ("nodes", "there are nodes for all servers");
        let nodes = match all_nodes(self.context.cluster).await {
            Ok(nodes) => nodes,
            Err(fault) => return check_result(id, fine, Err(fault)),
        };
        let (places, servers) = (
            scheduling::places(self.ensemble, &nodes),
            self.ensemble.roles().len(),
        );
        let what = match scheduling::node_problem(self.ensemble, &nodes) {
            Some(what) => what,
            None if servers <= places => return check_result(id, fine, Ok(())),
            None => format!(
                "there are only {places} places to keep servers apart: some of the {servers} servers would fail together"
            ),
        };
        let fix = command!("kubectl describe nodes").in_cluster();
        PreflightCheck::new(id, CheckResult::Warning, what).with_fix(fix)
    }

    /// Only warns, because not every cluster enforces network policies.
    async fn network(&self) -> PreflightCheck {
        let (id, fine) = (
            "network",
            "no NetworkPolicy keeps the servers from each other",
        );
        let objects = manifest::build(self.ensemble);
        let BlockingPolicies {
            ingress: inwards,
            egress: outwards,
        } = match blocking_policies(self.context.cluster, &objects).await {
            Ok(barriers) => barriers,
            Err(fault) => return check_result(id, fine, Err(fault)),
        };
        let fix = match (outwards.is_empty(), inwards.is_empty()) {
            (true, true) => return check_result(id, fine, Ok(())),
            (true, false) if self.found.is_some_and(exists) => {
                self.context
                    .look_up_advice(&self.ensemble.name, &NETWORK_POLICY.set("auto"))
                    .await
            }
            (true, false) => {
                text!(
                    "add {}: it lets the servers reach each other",
                    NETWORK_POLICY.set("isolated")
                )
            }
            (false, _) => {
                let show = command!("kubectl describe networkpolicy").args(&outwards);
                show.purpose("ask its owner to allow that egress").into()
            }
        };
        let names: BTreeSet<String> = inwards.into_iter().chain(outwards).collect();
        let names = Vec::from_iter(names).join(", ");
        let what = format!(
            "no NetworkPolicy lets the servers reach each other at ports {PEER_PORT} and {ELECTION_PORT}, so they would find no quorum: {names}"
        );
        PreflightCheck::new(id, CheckResult::Warning, what).with_fix(fix)
    }

    fn settings(&self) -> Vec<PreflightCheck> {
        let (id, fine) = ("settings", "nothing is unwise about the settings");
        let advice = self.ensemble.warnings().into_iter();
        let vulnerabilities = self.ensemble.vulnerabilities().map(Text::from);
        let warnings = advice.map(|what| {
            let is_info = vulnerabilities.as_ref() == Some(&what);
            let result = if is_info {
                CheckResult::Info
            } else {
                CheckResult::Warning
            };
            PreflightCheck::new(id, result, what)
        });
        let warnings: Vec<PreflightCheck> = warnings.collect();
        if warnings.is_empty() {
            vec![check_result(id, fine, Ok(()))]
        } else {
            warnings
        }
    }
}

/// Converts an API response to a check result. Only a rejection would block `create`.
fn check_result(id: &'static str, fine: &str, answer: Result<(), Fault>) -> PreflightCheck {
    let unknown = |why: String| {
        let why = format!("{fine}: {why}");
        PreflightCheck::new(id, CheckResult::Unknown, why)
    };
    match answer {
        Ok(()) => PreflightCheck::new(id, CheckResult::Ok, fine),
        Err(Fault::Forbidden(denied)) if denied.right.is_named() => {
            unknown(format!("this right is missing: {}", denied.right))
        }
        // "Already exists" means that an earlier object is still being deleted.
        Err(fault) if fault.is_transient() || fault.is_already_exists() => {
            unknown(fault.to_string())
        }
        Err(fault) => critical_result(id, fault.into()),
    }
}

fn skipped(id: &'static str, fine: &str, why: &str) -> PreflightCheck {
    PreflightCheck::new(id, CheckResult::Skipped, format!("{fine}: {why}"))
}

fn critical_result(id: &'static str, error: Error) -> PreflightCheck {
    PreflightCheck::new(id, CheckResult::Critical, error.message)
        .with_fix(Text::join(error.hints, "; "))
}
