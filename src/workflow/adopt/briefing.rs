//! Tells the user what the preflight found, what clients will notice, and what is left to do by hand.

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::describe_ids;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::plan::adopt::inspection::Inspection;
use crate::plan::adopt::source_defaults::describe_resources;
use crate::plan::adopt::source_record::gitops_controller;

pub(super) fn print(
    context: &Context<'_>,
    found: &Inspection,
    ensemble: &Ensemble,
    not_carried_over: &[String],
) {
    let adoption = ensemble.adoption_record();
    let (source, leader) = (&adoption.source, found.leader());
    let version = leader
        .version
        .map_or("of an unknown version".to_owned(), |it| it.to_string());
    let summary = format!(
        "ensemble {}: {}, ZooKeeper {version}, made by {}",
        source.name,
        describe_ids(&source.ids()),
        found.tool.as_deref().unwrap_or("hand")
    );
    let method = match adoption.method {
        Method::Swap => {
            "swap: one reconfiguration moves all votes to temporary servers, which the final servers then replace"
        }
        Method::Seats => {
            "seat by seat: the member list is static, so a new server replaces each old one in turn, and the ensemble tolerates one failure less meanwhile"
        }
        Method::Copy => {
            "copy: no server can join this one, so it stops, and a new server starts with a copy of its disk; that disk stays unchanged, so no backup is taken"
        }
    };
    let gitops = gitops_controller(found)
        .map(|it| format!("keep {it} suspended until ZooKeeper is removed from what it applies"));
    for (title, lines) in [
        ("found", vec![summary]),
        ("method", vec![method.to_owned()]),
        ("new ensemble", settings(ensemble, &adoption)),
        ("not carried over", not_carried_over.to_vec()),
        ("clients", client_effects(found, &adoption)),
        (
            "left for you to do afterwards",
            gitops.into_iter().chain(duties(context, source)).collect(),
        ),
    ] {
        context.ui.status(&format!("{title}:"));
        for line in lines {
            context.ui.status(&format!("  {line}"));
        }
    }
    if leader.config.get("skipACL") == Some("yes") {
        context.ui.warning("the old servers ignore ACLs (skipACL=yes), and the new ones enforce them: a client that relies on that gets NoAuth");
    }
    if adoption.quorum_sasl {
        context.ui.warning("until TLS is on, the new servers accept peers without a login, so only an enforced NetworkPolicy protects their quorum ports");
    }
    for warning in ensemble.warnings() {
        context.ui.warning(&warning);
    }
}

fn settings(ensemble: &Ensemble, adoption: &Adoption) -> Vec<String> {
    let members = format_member_counts(ensemble.replicas.get().into(), ensemble.observers.into());
    let mut lines = vec![format!(
        "{}: {members}, image {}, {}",
        ensemble.name,
        ensemble.image,
        describe_resources(ensemble)
    )];
    if let Storage::Claim { size, class } = &ensemble.storage {
        lines.push(format!(
            "disks of {size}, of {}",
            class
                .as_ref()
                .map_or("the default StorageClass".to_owned(), |it| format!(
                    "StorageClass {it}"
                ))
        ));
    }
    let config = ensemble
        .config
        .iter()
        .map(|(key, value)| format!("{key}={value}"));
    let config: Vec<String> = config
        .chain(
            ensemble
                .jvm_flags
                .split_whitespace()
                .filter(|it| it.starts_with("-Djute."))
                .map(str::to_owned),
        )
        .collect();
    let users: Vec<String> = ensemble
        .security
        .sasl_users
        .keys()
        .filter(|it| *it != PLUGIN_USER)
        .cloned()
        .collect();
    for (what, all) in [("settings", config), ("SASL users", users)] {
        lines.extend((!all.is_empty()).then(|| format!("{what}: {}", all.join(", "))));
    }
    lines.extend(
        adoption
            .enables_tls
            .then(|| "TLS mode both, which keeps serving plaintext clients".to_owned()),
    );
    lines
}

fn client_effects(found: &Inspection, adoption: &Adoption) -> Vec<String> {
    let source = &adoption.source;
    let names: Vec<String> = source
        .services
        .keys()
        .flat_map(|it| source.client_names(it))
        .collect();
    let grace = found
        .leader()
        .pod
        .spec
        .as_ref()
        .and_then(|it| it.termination_grace_period_seconds)
        .unwrap_or(30);
    let effect = match adoption.method {
        Method::Copy => format!("they have no server while the old pod stops (at most {grace}s) and a new pod attaches the disks and loads the data: expect 10s to 2m; a session survives only if its timeout is longer than that"),
        Method::Swap | Method::Seats => "they reconnect several times and keep their sessions; writes pause for a second or two at each election".to_owned(),
    };
    let old_libraries = source.headless_service().map(|_| "a client that uses the pods' names and never resolves them again (ZooKeeper's Java client before 3.4.13 or 3.5.5) needs a restart".to_owned());
    let dead_addresses = source.headless_service().filter(|_| adoption.method != Method::Swap && adoption.pod_names.is_none()).map(|_| "a client that uses the pods' names may wait for its connect timeout at a stopped pod's address, because the old servers listen on the address that DNS gives for their name; to prevent that, first set quorumListenOnAllIPs=true on them".to_owned());
    [
        format!("these names keep working: {}", names.join(", ")),
        effect,
    ]
    .into_iter()
    .chain(old_libraries)
    .chain(dead_addresses)
    .collect()
}

/// Returns what the user must still do when the adoption is complete.
pub(super) fn duties(context: &Context<'_>, source: &Source) -> Vec<String> {
    let tool = match (&source.owner, &source.helm_release) {
        (Some(owner), _) => format!("make sure that {owner} is deleted, and that no Helm release or other operator creates it again"),
        (_, Some(release)) => format!("uninstall Helm release {release} if it has nothing else, or configure it for an external ZooKeeper at the same Service; that keeps the adopted objects, but deletes any Secret or StorageClass of the chart"),
        _ => "remove the old Services and workloads from your manifests without deleting them: applying or deleting those Services cuts off their clients".to_owned(),
    };
    let workloads = source
        .workloads()
        .into_iter()
        .map(SourceWorkload::kind_and_name)
        .map(|(kind, name)| format!("{}/{name}", kind.to_lowercase()));
    let objects: Vec<String> = workloads
        .chain(source.claims.iter().map(|it| format!("pvc/{it}")))
        .collect();
    let delete = context.in_namespace(&format!("kubectl delete {}", objects.join(" ")));
    [tool]
        .into_iter()
        .chain(
            (!objects.is_empty())
                .then(|| format!("after that, when you no longer need the old disks: {delete}")),
        )
        .collect()
}
