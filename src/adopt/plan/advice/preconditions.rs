//! Words what the user must resolve before `adopt`, and warns of risks that cannot be decided.
//! It covers operators, GitOps, Helm, labels and NetworkPolicies, and the flags that waive a check.

use crate::adopt::plan::advice::next_steps::solr_steps;
use crate::adopt::plan::advice::surroundings::GitOps;
use crate::adopt::plan::advice::surroundings::Surroundings;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::source::Owner;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::object_fields::label;
use crate::ensemble::security::ELECTION_PORT;
use crate::ensemble::security::PEER_PORT;
use crate::ensemble::selectors::isolated_directions;
use crate::ensemble::selectors::selects;
use crate::ensemble::selectors::service_selects;
use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::ToText as _;
use crate::text::text;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Obstacle {
    pub(crate) reason: String,
    pub(crate) hints: Vec<Text>,
}

/// The flags with which the user vouches for what the plugin cannot see.
#[derive(Clone, Copy, Default)]
pub(crate) struct Waivers {
    pub(crate) controller_stopped: bool,
    pub(crate) keep_release: bool,
    /// Whether the mode of the NetworkPolicy was stated, or was chosen by an earlier run.
    pub(crate) policy_mode: bool,
}

#[derive(Clone, Copy, Default)]
pub(crate) struct Controllers {
    pub(crate) owner_exists: bool,
    /// Whether Flux's object is suspended, if it could be read.
    pub(crate) is_suspended: Option<bool>,
}

/// What the NetworkPolicies would do to the new servers, with and without those of the source.
#[derive(Clone, Default)]
pub(crate) struct PolicyEffects {
    pub(crate) blocks_clients: bool,
    /// The policies that admit clients to the old pods whom nothing admits to the new ones.
    pub(crate) losing_clients: Vec<String>,
    /// The policies that keep the servers apart.
    pub(crate) blocking_peers: Vec<String>,
    /// The policies that let clients connect only to the old pods.
    pub(crate) only_to_old_pods: Vec<String>,
    /// The kinds of policy that could not be read.
    pub(crate) unexamined: Vec<String>,
}

impl PolicyEffects {
    /// Says why some clients would lose access, unless all would.
    pub(crate) fn loss(&self) -> Option<String> {
        let policy = self
            .losing_clients
            .first()
            .filter(|_| !self.blocks_clients)?;
        Some(format!(
            "NetworkPolicy {policy} admits clients that no policy would admit to the new servers"
        ))
    }
}

impl Obstacle {
    pub(crate) fn new(reason: impl Into<String>, hint: impl Into<Text>) -> Self {
        Self {
            reason: reason.into(),
            hints: vec![hint.into()],
        }
    }
}

/// Returns every obstacle that is not waived. There are no `controllers` for a run that leaves the
/// source unchanged.
pub(crate) fn unmet(
    around: &Surroundings,
    name: &EnsembleName,
    policies: &PolicyEffects,
    controllers: Option<Controllers>,
    waivers: Waivers,
) -> Vec<Obstacle> {
    let mut all = of_policies(name, policies);
    let lost = policies.loss().filter(|_| !waivers.policy_mode);
    all.extend(lost.map(|reason| {
        Obstacle::new(
            reason,
            "name those clients with --allow-from, or go ahead without them with \
             --network-policy=isolated",
        )
    }));
    if let Some(controllers) = controllers {
        let is_operated = controllers.owner_exists && !waivers.controller_stopped;
        all.extend(of_gitops(around, controllers, waivers));
        all.extend(of_owner(around).filter(|_| is_operated));
        all.extend(of_release(around, waivers));
    }
    all
}

fn of_policies(name: &EnsembleName, policies: &PolicyEffects) -> Vec<Obstacle> {
    let selector = labels::query(&labels::selector(name));
    let egress = policies.only_to_old_pods.iter().map(|policy| {
        Obstacle::new(
            format!(
                "NetworkPolicy {policy} lets clients connect to the old pods, but not to the new \
                 ones"
            ),
            format!(
                "allow the same clients egress to the pods with the labels {selector} in a \
                 separate NetworkPolicy, because a chart would revert an edit of {policy}"
            ),
        )
    });
    let clients = policies.blocks_clients.then(|| {
        Obstacle::new(
            "no NetworkPolicy would admit its clients to the new servers",
            "name the clients with --allow-from",
        )
    });
    let peers = policies.blocking_peers.first().map(|policy| {
        Obstacle::new(
            format!("NetworkPolicy {policy} would keep the new servers from reaching each other"),
            format!(
                "allow the ports {PEER_PORT} and {ELECTION_PORT} between the pods with the labels \
                 {selector}"
            ),
        )
    });
    egress.chain(clients).chain(peers).collect()
}

fn of_owner(around: &Surroundings) -> Option<Obstacle> {
    let owner = around.source.owner.as_ref()?;
    let mut hints = Vec::from_iter(around.solr_cloud().map(|cloud| {
        text!(
            "before anything else, scale the Solr Operator's Deployment to zero, because it would \
             create that resource again for SolrCloud {cloud}; suspend any GitOps controller that \
             would scale it up"
        )
    }));

    hints.extend(owner_deletion(&around.source, owner));
    hints.push("or stop the operator, and then add --controller-stopped".into());
    hints.extend(solr_steps(around));
    Some(Obstacle {
        reason: format!("the operator of {owner} would start the old servers again"),
        hints,
    })
}

/// Says how to delete the owner and nothing else, because it may also own the clients.
pub(crate) fn owner_deletion(source: &Source, owner: &Owner) -> [Text; 2] {
    let first = if source.claims.is_empty() {
        command!(
            "kubectl patch {} --type merge -p {}",
            owner,
            r#"{"metadata":{"finalizers":null}}"#
        )
        .purpose("first remove its finalizers")
        .to_text()
    } else {
        owner.deletion_advice()
    };
    [
        first,
        command!("kubectl delete {} --cascade=orphan", owner)
            .purpose("then delete it without its objects")
            .to_text(),
    ]
}

fn of_gitops(
    around: &Surroundings,
    controllers: Controllers,
    waivers: Waivers,
) -> Option<Obstacle> {
    match (around.gitops()?, controllers.is_suspended) {
        // Flux takes the Services back as soon as the release's revisions are edited.
        (GitOps::Flux(object), Some(false))
            if object.kind == "HelmRelease" || !waivers.controller_stopped =>
        {
            Some(Obstacle::new(
                format!(
                    "Flux would start the old servers again, because {object} is not suspended"
                ),
                text!("suspend it: {}", object.suspend_command()),
            ))
        }
        (_, Some(true)) => None,
        _ if waivers.controller_stopped => None,
        (GitOps::Flux(object), _) => Some(Obstacle::new(
            "Flux would start the old servers again",
            text!(
                "add --controller-stopped after you have run: {}",
                object.suspend_command()
            ),
        )),
        (GitOps::ArgoCd, _) => Some(Obstacle::new(
            "Argo CD would start the old servers again",
            "turn off the Application's automated sync, in the ApplicationSet or parent Application if one creates it, and then add --controller-stopped",
        )),
    }
}

fn of_release(around: &Surroundings, waivers: Waivers) -> Option<Obstacle> {
    if let Some((name, release)) = around
        .source
        .helm_release
        .as_ref()
        .zip(around.release.as_ref())
    {
        let is_changing = release.status.starts_with("pending") || release.status == "uninstalling";
        return is_changing.then(|| {
            Obstacle::new(
                format!("Helm is changing release {name}"),
                command!("helm status {}", name).for_helm(&around.namespace),
            )
        });
    }
    let name = around.helm_release()?;
    // Without a controller, this is all that `--controller-stopped` has ever confirmed.
    let is_waived = waivers.keep_release || waivers.controller_stopped && around.gitops().is_none();
    (!is_waived).then(|| {
        Obstacle::new(
            format!(
                "the revisions of Helm release {name} are not Secrets of this namespace, so `helm \
                 uninstall` would delete its Services"
            ),
            "make sure that nobody uninstalls the release or rolls it back before an upgrade has \
             removed ZooKeeper from it, and then add --keep-release",
        )
    })
}

/// Says why the source's selectors would match the pods and claims of an ensemble with this name.
pub(crate) fn label_conflict(around: &Surroundings, name: &EnsembleName) -> Option<String> {
    let (old, source) = (around.old_labels(), &around.source);
    let claims = around
        .objects
        .claims
        .iter()
        .map(|it| &it.metadata)
        .filter(|it| {
            it.name
                .as_ref()
                .is_some_and(|it| source.claims.contains(it))
        });
    let mut instances = claims
        .filter_map(|it| label(it, labels::INSTANCE))
        .chain(old.get(labels::INSTANCE).map(String::as_str));
    instances.any(|it| it == name.as_str()).then(|| {
        format!(
            "it has the label {}={name}, so its selectors and a cleanup of its claims would also \
             match the pods and disks of an ensemble named {name}",
            labels::INSTANCE
        )
    })
}

/// Returns the mode that suits the policies that outlast the source.
pub(crate) fn lasting_policy_mode(
    around: &Surroundings,
    name: &EnsembleName,
    new_pod: &Labels,
) -> PolicyMode {
    if isolated_directions(&around.split_policies(name).1, new_pod).contains(&"Ingress") {
        PolicyMode::Isolated
    } else {
        PolicyMode::Open
    }
}

/// Returns a flag of `create` that would cut off the source's clients.
pub(crate) fn harmful_flag(source: &Ensemble, desired: &Ensemble) -> Option<&'static str> {
    let (before, after) = (&source.security, &desired.security);
    [
        (after.tls == ClientTls::Only, "--tls=only"),
        (
            after.require_auth.is_some() && after.require_auth != before.require_auth,
            "--require-auth",
        ),
        (before.has_sasl() && !after.has_sasl(), "--sasl=false"),
    ]
    .into_iter()
    .find_map(|(holds, flag)| holds.then_some(flag))
}

/// Returns warnings about what does harm only in some clusters.
pub(crate) fn risks(
    around: &Surroundings,
    ensemble: &Ensemble,
    new_pod: &Labels,
    controllers: Option<Controllers>,
) -> Vec<String> {
    let mut risks = Vec::new();
    if let (Some(GitOps::Flux(object)), Some(controllers)) = (around.gitops(), controllers) {
        match controllers.is_suspended {
            None => risks.push(format!(
                "it is unknown whether {object} is suspended, because it is not in this cluster, \
                 or you lack the right to get {}s.{}",
                object.kind.to_lowercase(),
                object.group
            )),
            Some(false) => risks.push(format!("{object} is not suspended")),
            Some(true) => {}
        }
    }
    if let Some(owner) = &around.source.owner
        && around.gitops().is_some()
        && controllers.is_some_and(|it| it.owner_exists)
    {
        risks.push(format!(
            "suspending the GitOps controller is not enough: --controller-stopped also confirms \
             that the operator of {owner} is stopped"
        ));
    }
    let mut terms = around
        .workloads
        .iter()
        .filter_map(|it| {
            let affinity = &it["spec"]["template"]["spec"]["affinity"]["podAntiAffinity"];
            affinity["requiredDuringSchedulingIgnoredDuringExecution"].as_array()
        })
        .flatten();
    if terms.any(|it| {
        serde_json::from_value(it["labelSelector"].clone())
            .is_ok_and(|it| selects(Some(&it), new_pod))
    }) {
        risks.push(
            "the old pods' required anti-affinity also matches the new pods, which need other \
             nodes while the old ones run"
                .to_owned(),
        );
    }
    let mut claim = ensemble.labels.clone();
    claim.extend(
        labels::common(&ensemble.name)
            .into_iter()
            .chain(labels::selector(&ensemble.name)),
    );
    if service_selects(&around.source.labels, &claim) {
        risks.push(format!(
            "the source's selector {} also matches the new disks, so delete the old claims only \
             by name",
            labels::query(&around.source.labels)
        ));
    }
    risks
}
