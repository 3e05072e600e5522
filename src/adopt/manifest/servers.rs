//! Builds the new servers' StatefulSets, scripts and SASL Secret during an adoption.
//! They differ from ordinary servers only where the current phase requires it, so a server that
//! needs no difference is never restarted to remove one.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::ConfigMapVolumeSource;
use k8s_openapi::api::core::v1::EnvVar;
use k8s_openapi::api::core::v1::NodeSelectorRequirement;
use k8s_openapi::api::core::v1::NodeSelectorTerm;
use k8s_openapi::api::core::v1::PersistentVolumeClaimVolumeSource;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::PreferredSchedulingTerm;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::SecretVolumeSource;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::Volume;
use k8s_openapi::api::core::v1::VolumeMount;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelectorRequirement;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::adopt::manifest::inherited_names::NO_PORT;
use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::adoption::ADOPTING;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::FIRST_TEMPORARY_ID;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::source::ClaimPath;
use crate::ensemble::adoption::source::SourceDisk;
use crate::ensemble::adoption::source::SourceServer;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::intent::security_settings::SECRETS_DIR;
use crate::ensemble::security::CLIENT;
use crate::manifest;
use crate::manifest::Objects;
use crate::manifest::config_maps;
use crate::manifest::credential_secrets;
use crate::manifest::disruption_budget;
use crate::manifest::environment::variable;
use crate::manifest::pod::ServerParams;
use crate::manifest::services;
use crate::manifest::stateful_set;

const ADOPT_SCRIPT: &str = include_str!("../../manifest/files/adopt.sh");

/// The key of the quorum's JAAS sections in the adoption's Secret.
const JAAS_KEY: &str = "jaas.conf";

/// Builds the ensemble's objects for the current phase.
pub(crate) fn adoption_objects(ensemble: &Ensemble, adoption: &Adoption) -> Objects {
    let ids = adoption.servers(&ensemble.server_numbers());
    let own = ids.iter().copied().map(ServerId::any).flat_map(|id| {
        [
            services::peer(ensemble, id),
            services::election(ensemble, id),
        ]
    });
    let is_joined = adoption.involves_source() && adoption.method != Method::Copy;
    let old = adoption
        .source
        .servers
        .iter()
        .filter(|(id, _)| is_joined && !ids.contains(id));
    // The source has a budget of its own, and the two together must not allow two evictions.
    let protected = match adoption.phase {
        Phase::Undoing | Phase::Joining => 0,
        _ if adoption.involves_source() => ids.len(),
        Phase::Resizing => ids.len() + adoption.temporary.len(),
        _ => ids.len().saturating_sub(1),
    };
    Objects {
        budget: disruption_budget::budget(ensemble, protected + 1),
        services: old
            .map(|(id, it)| old_peer_service(ensemble, adoption, *id, it))
            .chain(own)
            .chain([services::client(ensemble)])
            .collect(),
        stateful_sets: ids
            .iter()
            .map(|id| adoption_server(ensemble, adoption, *id))
            .collect(),
        ..manifest::build(ensemble)
    }
}

/// Builds a peer Service that leads to an old server. The new servers' member lists thus have their
/// final addresses from the start, and do not depend on DNS.
pub(crate) fn old_peer_service(
    ensemble: &Ensemble,
    adoption: &Adoption,
    id: u8,
    server: &SourceServer,
) -> Service {
    let mut service = services::peer(ensemble, ServerId::any(id));
    service
        .metadata
        .labels
        .get_or_insert_default()
        .insert(ADOPTING.to_owned(), adoption.source.name.clone());
    let spec = service.spec.get_or_insert_default();
    spec.selector = Some(server.selector.clone());
    // The client port closes before the server stops, because an endpoint outlasts its pod's address.
    for port in spec.ports.iter_mut().flatten() {
        port.target_port = Some(if port.port == CLIENT.1 && adoption.stopped.contains(&id) {
            IntOrString::String(NO_PORT.to_owned())
        } else {
            IntOrString::Int(port.port)
        });
    }
    service
}

/// Builds the ConfigMap with the scripts. Its start script also accepts server id 0.
pub(crate) fn adoption_scripts(ensemble: &Ensemble) -> ConfigMap {
    let start = config_maps::START_SCRIPT.replace("an_id='^(", "an_id='^(0|");
    let files = [
        ("start", start.as_str()),
        ("adopt", ADOPT_SCRIPT),
        ("secure", config_maps::SECURE_SCRIPT),
    ];
    ConfigMap {
        metadata: adoption_metadata(ensemble),
        data: Some(config_maps::embed(&files)),
        ..ConfigMap::default()
    }
}

/// Builds the Secret with the JAAS sections by which the source's servers authenticate each other.
pub(crate) fn quorum_login_secret(ensemble: &Ensemble, sections: &str) -> Secret {
    let secret = Secret {
        metadata: adoption_metadata(ensemble),
        ..Secret::default()
    };
    credential_secrets::with_values(&secret, &[(JAAS_KEY, Some(sections))])
}

fn adoption_metadata(ensemble: &Ensemble) -> ObjectMeta {
    labels::applied_metadata(
        ensemble,
        ensemble.name.adoption(),
        labels::common(&ensemble.name),
    )
}

/// Builds the StatefulSet of one new server.
pub(crate) fn adoption_server(ensemble: &Ensemble, adoption: &Adoption, id: u8) -> StatefulSet {
    let peers: Vec<ServerId> = first_member_list(ensemble, adoption)
        .into_iter()
        .map(ServerId::any)
        .collect();
    let config = config_maps::config(ensemble)
        .metadata
        .name
        .unwrap_or_default();
    let mut set = stateful_set::build(
        ensemble,
        &ServerParams {
            id: ServerId::any(id),
            founders: &peers,
            config: &config,
        },
    );
    let template = &mut set.spec.get_or_insert_default().template;
    if adoption.involves_source() {
        template
            .metadata
            .get_or_insert_default()
            .labels
            .get_or_insert_default()
            .insert(ADOPTING.to_owned(), adoption.source.name.clone());
    }
    let pod = template.spec.get_or_insert_default();
    if needs_separate_spreading(ensemble, adoption) {
        spread_separately(pod, &ensemble.server_numbers(), id);
    }
    let mut variables: Vec<EnvVar> = Vec::new();
    if adoption.method == Method::Seats && adoption.involves_source() {
        variables.push(variable("ZK_STATIC", "yes".to_owned()));
        variables.extend(
            adoption
                .seats
                .contains(&id)
                .then(|| variable("ZK_SEAT", "yes".to_owned())),
        );
    }
    if adoption.quorum_sasl && adoption.phase <= Phase::DroppingQuorumSasl {
        let mode = if adoption.phase == Phase::DroppingQuorumSasl {
            "accept"
        } else {
            "use"
        };
        variables.push(variable("ZK_QUORUM_SASL", mode.to_owned()));
        let secret = SecretVolumeSource {
            secret_name: Some(ensemble.name.adoption()),
            ..SecretVolumeSource::default()
        };
        mount(
            pod,
            "quorum-login",
            Volume {
                secret: Some(secret),
                ..Volume::default()
            },
        );
    }
    if let Some(disk) = adoption
        .source
        .disk
        .as_ref()
        .filter(|_| FIRST_TEMPORARY_ID <= id)
    {
        variables.extend(mount_source_disk(pod, disk));
        prefer_old_node(pod, adoption);
    }
    if !variables.is_empty() || peers.contains(&ServerId::any(0)) {
        let scripts = ConfigMapVolumeSource {
            name: ensemble.name.adoption(),
            ..ConfigMapVolumeSource::default()
        };
        let directory = mount(
            pod,
            "adoption",
            Volume {
                config_map: Some(scripts),
                ..Volume::default()
            },
        );
        if let Some(container) = pod.containers.first_mut() {
            container.command = Some(
                ["start", "adopt"]
                    .iter()
                    .flat_map(|it| ["bash".to_owned(), format!("{directory}/{it}")])
                    .collect(),
            );
            container.env.get_or_insert_default().extend(variables);
        }
    }
    set
}

/// Returns the servers that a server with an empty disk asks for the leader.
fn first_member_list(ensemble: &Ensemble, adoption: &Adoption) -> BTreeSet<u8> {
    let ordinary = ensemble.bootstrap_ids().map(ServerId::get).collect();
    match adoption.method {
        _ if Phase::Resizing < adoption.phase => ordinary,
        Method::Seats => adoption.source.voters(),
        Method::Swap if !adoption.has_moved_names() => adoption.source.voters(),
        // The start script lets an only server ask every server that has a Service.
        _ if adoption.phase == Phase::Resizing && ensemble.replicas == Size::ONE => ordinary,
        Method::Swap | Method::Copy => adoption.temporary.clone(),
    }
}

/// Whether servers that will be removed could push the final servers onto one node, or off all nodes.
fn needs_separate_spreading(ensemble: &Ensemble, adoption: &Adoption) -> bool {
    let final_ids = ensemble.server_numbers();
    let has_others = adoption.involves_source()
        || adoption.phase <= Phase::Resizing
            && !(adoption.method == Method::Seats && adoption.seats.is_subset(&final_ids));
    has_others
        && (1 < final_ids.len() || ensemble.placement.anti_affinity == AntiAffinity::Required)
}

/// Spreads the final servers among themselves, and the others among themselves.
fn spread_separately(pod: &mut PodSpec, final_ids: &BTreeSet<u8>, id: u8) {
    let requirement = LabelSelectorRequirement {
        key: labels::SERVER.to_owned(),
        operator: if final_ids.contains(&id) {
            "In"
        } else {
            "NotIn"
        }
        .to_owned(),
        values: Some(final_ids.iter().map(u8::to_string).collect()),
    };
    let rules = pod
        .affinity
        .iter_mut()
        .filter_map(|it| it.pod_anti_affinity.as_mut());
    let terms = rules.flat_map(|it| {
        let preferred = it
            .preferred_during_scheduling_ignored_during_execution
            .iter_mut()
            .flatten();
        it.required_during_scheduling_ignored_during_execution
            .iter_mut()
            .flatten()
            .chain(preferred.map(|it| &mut it.pod_affinity_term))
    });
    let constraints = pod
        .topology_spread_constraints
        .iter_mut()
        .flatten()
        .map(|it| &mut it.label_selector);
    let selectors = terms
        .map(|it| &mut it.label_selector)
        .chain(constraints)
        .flatten();
    for selector in selectors.filter(|it| {
        it.match_labels
            .iter()
            .flatten()
            .any(|(_, value)| value == labels::POD)
    }) {
        selector
            .match_expressions
            .get_or_insert_default()
            .push(requirement.clone());
    }
}

/// That node can reach the old disk, and has pulled the image.
fn prefer_old_node(pod: &mut PodSpec, adoption: &Adoption) {
    let Some(node) = &adoption.node else { return };
    let preference = NodeSelectorTerm {
        match_expressions: None,
        match_fields: Some(vec![NodeSelectorRequirement {
            key: "metadata.name".to_owned(),
            operator: "In".to_owned(),
            values: Some(vec![node.clone()]),
        }]),
    };
    pod.affinity
        .get_or_insert_default()
        .node_affinity
        .get_or_insert_default()
        .preferred_during_scheduling_ignored_during_execution
        .get_or_insert_default()
        .push(PreferredSchedulingTerm {
            preference,
            weight: 100,
        });
}

/// Mounts the stopped source's claims read-only, and returns the variables that name its directories.
fn mount_source_disk(pod: &mut PodSpec, disk: &SourceDisk) -> [EnvVar; 2] {
    // Its files may be readable only by their owner.
    if disk.user != 0 {
        pod.security_context.get_or_insert_default().run_as_user = Some(disk.user);
    }
    let mut mount_claim = |name: &str, place: &ClaimPath| {
        let claim = PersistentVolumeClaimVolumeSource {
            claim_name: place.claim.clone(),
            read_only: Some(true),
        };
        mount(
            pod,
            name,
            Volume {
                persistent_volume_claim: Some(claim),
                ..Volume::default()
            },
        )
    };
    let snapshots = mount_claim("old-data", &disk.snapshots);
    let logs = if disk.logs.claim == disk.snapshots.claim {
        snapshots.clone()
    } else {
        mount_claim("old-logs", &disk.logs)
    };
    [
        variable(
            "ZK_SOURCE_SNAPSHOTS",
            format!("{snapshots}/{}", disk.snapshots.path),
        ),
        variable("ZK_SOURCE_LOGS", format!("{logs}/{}", disk.logs.path)),
    ]
}

/// Mounts a volume read-only in the server's container, and returns its path.
fn mount(pod: &mut PodSpec, directory: &str, volume: Volume) -> String {
    let (name, path) = (
        format!("kubectl-zk-{directory}"),
        format!("{SECRETS_DIR}/{directory}"),
    );
    pod.volumes.get_or_insert_default().push(Volume {
        name: name.clone(),
        ..volume
    });
    if let Some(container) = pod.containers.first_mut() {
        container
            .volume_mounts
            .get_or_insert_default()
            .push(VolumeMount {
                name,
                mount_path: path.clone(),
                read_only: Some(true),
                ..VolumeMount::default()
            });
    }
    path
}
