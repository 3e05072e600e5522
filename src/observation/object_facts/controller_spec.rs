//! Reads where a server keeps its data, and how its StatefulSet treats its pod and its claim.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PodSpec;

use crate::ensemble::object_fields::object_name;
use crate::ensemble::observed::live_objects::DataMount;
use crate::ensemble::observed::live_objects::SetSpec;
use crate::observation::object_facts::container_ports_and_failures::server;
use crate::observation::object_facts::server_detection::security;

pub(crate) fn set_spec(set: &StatefulSet) -> Option<SetSpec> {
    let spec = set.spec.as_ref()?;
    let strategy = spec
        .update_strategy
        .as_ref()
        .filter(|it| it.type_.as_deref() == Some("RollingUpdate"));
    let retention = spec.persistent_volume_claim_retention_policy.as_ref();
    // A claim template takes precedence over a volume of the same name.
    let from_template = |volume: &str| {
        let mut templates = spec.volume_claim_templates.iter().flatten();
        templates
            .any(|it| object_name(&it.metadata) == volume)
            .then(|| format!("{volume}-{}-0", object_name(&set.metadata)))
    };
    let container = server(spec.template.spec.as_ref()?);
    let founders =
        container.and_then(|it| it.env.as_ref()?.iter().find(|it| it.name == "ZK_SERVERS"));
    Some(SetSpec {
        rolling_partition: strategy.map(|it| {
            it.rolling_update
                .as_ref()
                .and_then(|it| it.partition)
                .unwrap_or(0)
        }),
        is_scaled_to_zero: spec.replicas == Some(0),
        first_ordinal: spec.ordinals.as_ref().and_then(|it| it.start).unwrap_or(0),
        deletes_claim: retention.is_some_and(|it| it.when_deleted.as_deref() == Some("Delete")),
        mount: data_mount(spec.template.spec.as_ref()?, from_template),
        pod_labels: spec.template.metadata.as_ref()?.labels.clone()?,
        security: container.map(security).unwrap_or_default(),
        founders: founders
            .and_then(|it| it.value.as_ref())
            .map_or(0, |it| it.split(' ').count()),
    })
}

/// `from_template` returns the claim that a controller will add for a volume.
pub(crate) fn data_mount(
    pod: &PodSpec,
    from_template: impl Fn(&str) -> Option<String>,
) -> DataMount {
    let mut mounts = server(pod)
        .into_iter()
        .flat_map(|it| it.volume_mounts.iter().flatten());
    let Some(mount) = mounts.find(|it| it.mount_path == "/data") else {
        return DataMount::default();
    };
    let volume = pod
        .volumes
        .iter()
        .flatten()
        .find(|it| it.name == mount.name);
    let declared = || Some(volume?.persistent_volume_claim.as_ref()?.claim_name.clone());
    DataMount {
        claim: from_template(&mount.name).or_else(declared),
        is_read_only: mount.read_only == Some(true),
        sub_path: mount
            .sub_path
            .clone()
            .or_else(|| mount.sub_path_expr.clone()),
    }
}
