//! Words the steps that are left to the user after `adopt`, in their order, such as removing the
//! source from Helm, Argo CD, Flux or the Solr Operator.

use serde_json::Value;

use crate::adopt::plan::advice::dependencies::Dependencies;
use crate::adopt::plan::advice::dependencies::dependencies;
use crate::adopt::plan::advice::dependencies::endangered;
use crate::adopt::plan::advice::dependencies::leftovers;
use crate::adopt::plan::advice::surroundings::GitOps;
use crate::adopt::plan::advice::surroundings::ObjectName;
use crate::adopt::plan::advice::surroundings::Surroundings;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::security::CLIENT;
use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::text;

const NO_DISKS: &str = "the old servers have no disks, so a backup is the only way back";

/// Keep an object through a Helm upgrade and through pruning. `helm uninstall` ignores them.
const KEEP_ANNOTATIONS: &str = "helm.sh/resource-policy=keep argocd.argoproj.io/sync-options=Prune=false kustomize.toolkit.fluxcd.io/prune=disabled";

/// Returns what the user must know beforehand. It has no command that deletes anything, because
/// the source still serves.
pub(crate) fn preview(around: &Surroundings, ensemble: &Ensemble, server: &Value) -> Vec<Text> {
    let used = dependencies(around, ensemble, server);
    let mut lines = vec![
        "remove nothing of the source until the adoption is complete and prints the commands"
            .into(),
    ];
    lines.extend(gitops_step(around));
    lines.extend(solr_steps(around));
    if around.source.owner.is_none() {
        lines.extend(
            endangered(around, ensemble, &used)
                .iter()
                .map(|it| keep(it).into()),
        );
        lines.extend(around.application().map(|it| {
            text!(
                "keep the Helm release, which also has {it}; its upgrades must then disable \
                 ZooKeeper, so render such an upgrade before you adopt"
            )
        }));
        lines.extend(parent_chart_step(around));
    }
    lines.extend(around.source.claims.is_empty().then(|| NO_DISKS.into()));
    lines
}

fn keep((object, user): (&ObjectName, &String)) -> String {
    format!("keep {object}, on which {user} depends")
}

/// Returns the steps. A command ends its line. `server` is the StatefulSet of a new server.
pub(crate) fn next_steps(around: &Surroundings, ensemble: &Ensemble, server: &Value) -> Vec<Text> {
    let used = dependencies(around, ensemble, server);
    let endangered = endangered(around, ensemble, &used);
    let mut steps = Vec::new();
    if let Some(owner) = &around.source.owner {
        steps.push(text!(
            "make sure that {owner} is deleted, and that nothing creates it again: remove it from \
             its chart or manifests, but keep a release that has anything else"
        ));
        steps.extend(solr_steps(around));
        steps.extend(gitops_step(around));
    } else if !around.is_uninstalled() {
        steps.extend(endangered.iter().map(|it| {
            if is_pruned(around) {
                let annotate = command!("kubectl annotate {}", it.0)
                    .args(KEEP_ANNOTATIONS.split(' '))
                    .args(["--overwrite"]);
                text!("{}: {}", keep(it), annotate)
            } else {
                keep(it).into()
            }
        }));
        steps.extend(gitops_step(around));
        steps.extend(match around.helm_release() {
            Some(release) => helm_steps(around, ensemble, release, &endangered),
            None => vec![
                "remove the old Services and workloads from your manifests without deleting them: \
                 applying or deleting those Services cuts off their clients, and so does \
                 uninstalling a Helm release whose manifest has them"
                    .into(),
            ],
        });
        steps.extend(parent_chart_step(around));
    }
    let objects: Vec<String> = leftovers(around, ensemble, &used)
        .iter()
        .map(ToString::to_string)
        .collect();
    let when = if around.source.claims.is_empty() {
        steps.push(NO_DISKS.into());
        "delete what is left of the source"
    } else {
        "when you no longer need the old disks"
    };
    if !objects.is_empty() {
        let delete = command!("kubectl delete")
            .args(&objects)
            .args(["--ignore-not-found"]);
        steps.push(text!("after that, {when}: {}", delete));
    }
    steps
}

/// Whether an upgrade or a controller removes the source, rather than `helm uninstall` or the user.
fn is_pruned(around: &Surroundings) -> bool {
    around.gitops().is_some()
        || around.application().is_some()
        || around.helm_release().is_some() && around.release.is_none()
}

fn parent_chart_step(around: &Surroundings) -> Option<Text> {
    let (host, port) = client_address(&around.source);
    is_pruned(around).then(|| {
        text!(
            "for charts that include ZooKeeper, docs/migrate.md lists the values with \
             which they use {host}:{port} instead"
        )
    })
}

fn helm_steps(
    around: &Surroundings,
    ensemble: &Ensemble,
    name: &str,
    endangered: &Dependencies,
) -> Vec<Text> {
    let (host, port) = client_address(&around.source);
    let upgrade = text!(
        "its next upgrade must disable the chart's ZooKeeper and use {host}:{port}; render that upgrade first, and check every client's address"
    );
    let Some(release) = &around.release else {
        return vec![
            text!(
                "if Helm release {name} is still installed, do not uninstall it or roll it back: its revisions are not in this namespace, so Helm would delete or reset the inherited Services"
            ),
            text!("if it also runs an application, {}", upgrade),
        ];
    };
    if let Some(object) = around.application() {
        return vec![text!(
            "do not uninstall Helm release {name}, which also has {object}: {}",
            upgrade
        )];
    }
    if endangered.is_empty() {
        let when = around
            .gitops()
            .map_or("", |_| "once it is removed from Git, ");
        let uninstall = command!("helm uninstall {}", name)
            .arg_if(release.has_delete_hooks, "--no-hooks")
            .for_helm(&around.namespace);
        return vec![text!(
            "{when}uninstall the release, which keeps the adopted objects: {}",
            uninstall
        )];
    }
    let mut steps = vec![text!(
        "do not uninstall Helm release {name} yet, because that deletes what you must keep"
    )];
    if endangered.iter().any(|(it, user)| {
        it.kind == "NetworkPolicy" && *user == format!("ensemble {}", ensemble.name)
    }) {
        steps.push(
            command!("kubectl zk update {} --network-policy=open", ensemble.name)
                .purpose(
                    "let the ensemble's own policy admit the clients, and add --allow-from \
 to admit only some",
                )
                .into(),
        );
    }
    steps.push(
        command!(
            "kubectl zk adopt {} --name {}",
            around.source.name,
            ensemble.name
        )
        .purpose("when you have replaced those objects, see the remaining steps")
        .into(),
    );
    steps
}

fn gitops_step(around: &Surroundings) -> Option<Text> {
    Some(match around.gitops()? {
        GitOps::ArgoCd => {
            "keep Argo CD's sync off until ZooKeeper is removed from what the Application renders"
                .into()
        }
        // Flux uninstalls a release whose HelmRelease is deleted, unless that is suspended.
        GitOps::Flux(object) if object.kind == "HelmRelease" => text!(
            "keep Flux's {object} suspended until its values disable ZooKeeper or, if it has nothing else, until it is removed from Git and deleted: {}",
            object.suspend_command()
        ),
        GitOps::Flux(object) => text!(
            "keep Flux's {object} suspended until ZooKeeper is removed from Git: {}",
            object.suspend_command()
        ),
    })
}

/// Says how to keep the Solr Operator from creating its ZooKeeper again.
pub(super) fn solr_steps(around: &Surroundings) -> Vec<Text> {
    let Some(cloud) = around.solr_cloud() else {
        return Vec::new();
    };
    let (host, port) = client_address(&around.source);
    vec![
        text!(
            "before you start the Solr Operator again, replace zookeeperRef.provided in SolrCloud {cloud} with zookeeperRef.connectionInfo: set internalConnectionString to {host}:{port}, and copy chroot, acl and readOnlyAcl"
        ),
        text!(
            "if Solr's chart created the SolrCloud, keep that release, and instead add zk.address={host}:{port} to its values; under a GitOps controller, make either change in Git"
        ),
    ]
}

/// Returns an inherited Service that leads to all servers, with a cluster IP if possible, and its port.
fn client_address(source: &Source) -> (&str, i32) {
    let ordinary = source
        .services
        .iter()
        .filter(|(_, it)| !it.is_headless && it.servers == source.ids())
        .find_map(|(name, it)| {
            let (port, _) = it.targets.iter().find(|(_, target)| **target == CLIENT.1)?;
            Some((name.as_str(), *port))
        });
    let other = source.headless_service().or(source.services.keys().next());
    ordinary.unwrap_or((other.unwrap_or(&source.name), CLIENT.1))
}
