//! Turns a desired state back into the fields of an ensemble file.

use serde::Serialize;
use serde_json::Value;

use crate::ensemble::Ensemble;
use crate::ensemble::certificate::client_secret::DEFAULT_DAYS;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::placement::Toleration;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::apply_to_intent::disk_size;
use crate::flags::ensemble_file::BackupSpec;
use crate::flags::ensemble_file::ClientCertificateSpec;
use crate::flags::ensemble_file::MonitoringSpec;
use crate::flags::ensemble_file::Spec;
use crate::flags::ensemble_file::UserSpec;

/// Returns the `spec` that declares this state. `base` has the ensemble's own defaults.
pub(super) fn spec(state: &Declaration, base: &Ensemble) -> Result<Spec, Error> {
    let settings = without_defaults(&state.ensemble, base)
        .map_err(|error| Error::new(Kind::Internal, "cannot write the file").caused_by(error))?;
    let users = state.users.iter().map(|(name, paths)| UserSpec {
        name: name.clone(),
        paths: paths.iter().map(ToString::to_string).collect(),
    });
    let certificates = state
        .client_certificates
        .iter()
        .map(|(name, days)| ClientCertificateSpec {
            name: name.clone(),
            days: Some(*days).filter(|it| *it != DEFAULT_DAYS),
        });
    Ok(Spec {
        image: Some(state.ensemble.image.clone()),
        users: users.collect(),
        client_certificates: certificates.collect(),
        backup: state
            .backup
            .as_deref()
            .map(BackupSpec::from_arguments)
            .transpose()?,
        monitoring: state
            .monitoring
            .clone()
            .map(|labels| MonitoringSpec { labels }),
        ..settings
    })
}

/// Omits a field only if its value is the default both of this ensemble and of a new one.
fn without_defaults(ensemble: &Ensemble, base: &Ensemble) -> serde_json::Result<Spec> {
    let new = Ensemble {
        network_policy: true,
        network_policy_mode: Some(PolicyMode::Open),
        ..Ensemble::recommended(ensemble.name.clone())
    };
    let fields = |it: &Ensemble| serde_json::to_value(settings(it));
    let (mut own, defaults) = (fields(ensemble)?, [fields(base)?, fields(&new)?]);
    if let Value::Object(own) = &mut own {
        own.retain(|key, value| defaults.iter().any(|it| it[key] != *value));
    }
    serde_json::from_value(own)
}

fn settings(ensemble: &Ensemble) -> Spec {
    // Without `..`, a field cannot be forgotten here.
    let Ensemble {
        name: _,
        founders: _,
        adoption: _,
        storage: _,
        replicas,
        observers,
        image,
        image_pull_policy,
        image_pull_secrets,
        cpu,
        cpu_limit,
        memory,
        heap,
        jvm_flags,
        config,
        service,
        placement,
        labels,
        annotations,
        pod_labels,
        pod_annotations,
        pod_template,
        network_policy,
        network_policy_mode,
        allow_from,
        shutdown_delay_seconds,
        security,
    } = ensemble.clone();
    let no_request = ensemble.defaults().cpu.is_none().then(|| "0".to_owned());
    Spec {
        replicas: Some(replicas.get().into()),
        observers: Some(observers.into()),
        image: Some(image),
        image_pull_policy: word(image_pull_policy),
        image_pull_secrets,
        storage: word(disk_size(ensemble)),
        storage_class: word(ensemble.named_storage_class()),
        ephemeral: Some(ensemble.is_ephemeral()),
        cpu: word(cpu).or(no_request),
        cpu_limit: word(cpu_limit),
        memory: word(memory),
        heap: word(heap),
        jvm_flags: Some(jvm_flags),
        config,
        tls: word(security.tls),
        tls_secret: security.tls_secret.clone(),
        tls_names: security.tls_names.iter().cloned().collect(),
        sasl: Some(security.has_sasl()),
        require_auth: word(security.require_auth).or(word("none")),
        service_type: word(service.kind),
        service_annotations: service.annotations,
        load_balancer_source_ranges: service.source_ranges,
        network_policy: word(network_policy_mode.filter(|_| network_policy))
            .or(Some(network_policy.to_string())),
        allow_from: allow_from.into_iter().map(client_source).collect(),
        metrics: Some(!security.metrics_disabled),
        anti_affinity: word(placement.anti_affinity),
        topology_keys: placement.topology_keys,
        topology_spread: placement.topology_spread,
        node_selector: placement.node_selector,
        tolerations: placement.tolerations.into_iter().map(toleration).collect(),
        priority_class: placement.priority_class,
        run_as_user: placement
            .run_as_user
            .map(|it| it.to_string())
            .or(word("none")),
        shutdown_delay: shutdown_delay_seconds.map(|it| format!("{it}s")),
        labels,
        annotations,
        pod_labels,
        pod_annotations,
        pod_template: pod_template.and_then(|it| serde_json::to_value(it).ok()),
        ..Spec::default()
    }
}

/// Returns a value that is stored as the word that its flag takes.
fn word(value: impl Serialize) -> Option<String> {
    Some(serde_json::to_value(value).ok()?.as_str()?.to_owned())
}

fn client_source(source: ClientSource) -> String {
    match source {
        ClientSource::Cidr(range) => range,
        ClientSource::Pods { namespace, labels } => {
            let pairs: Vec<String> = labels
                .iter()
                .map(|(key, value)| format!("{key}={value}"))
                .collect();
            let selector = (!pairs.is_empty()).then(|| pairs.join(","));
            let parts: Vec<String> = namespace.into_iter().chain(selector).collect();
            parts.join(":")
        }
    }
}

fn toleration(Toleration { key, value, effect }: Toleration) -> String {
    let value = value.map(|it| format!("={it}")).unwrap_or_default();
    let effect = effect.map(|it| format!(":{it}")).unwrap_or_default();
    format!("{}{value}{effect}", key.as_deref().unwrap_or("*"))
}
