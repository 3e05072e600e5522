//! Derives the new ensemble's default settings from the source, and lists what is not carried over.
//! It holds the `zoo.cfg` keys that `adopt` drops, the minimum memory and the default `tickTime`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::PersistentVolumeClaimSpec;
use k8s_openapi::apimachinery::pkg::api::resource;
use serde_json::json;

use crate::adopt::plan::inspection::InspectedServer;
use crate::adopt::plan::inspection::Inspection;
use crate::adopt::plan::source_logins::SourceLogins;
use crate::adopt::plan::source_record::selecting_services;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::Size;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::server_config::ServerConfig;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::harmful_settings;
use crate::ensemble::intent::heap_flags;
use crate::ensemble::intent::init_limit::INIT_LIMIT;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::intent::placement::Toleration;
use crate::ensemble::intent::pod_template::PodTemplate;
use crate::ensemble::intent::roles::MAX_OBSERVERS;
use crate::ensemble::intent::safeguards::is_autopurge;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::intent::setting;
use crate::ensemble::intent::setting::keys::SYSTEM_PROPERTIES;
use crate::ensemble::object_fields;
use crate::ensemble::security::RESERVED_PORTS;
use crate::ensemble::selectors::isolated_directions;
use crate::ensemble::settings::servers::default_storage;

/// Prefixes of keys that describe the source's layout, for which the new servers have their own values.
const LAYOUT_KEYS: &[&str] = &[
    "4lw.",
    "admin.",
    "authProvider.",
    "clientPortAddress",
    "dataDir",
    "dataLogDir",
    "db.autocreate",
    "dynamicConfigFile",
    "electionAlg",
    "electionPortBindRetry",
    "fips-mode",
    "jmx.",
    "log.",
    "metricsProvider.",
    "peerType",
    "quorum.auth.",
    "quorumListenOnAllIPs",
    "reconfigEnabled",
    "root.logger",
    "sasl.",
    "server.",
    "serverCnxnFactory",
    "standaloneEnabled",
];

/// Prefixes of keys that need the source's files or classes, or could lock the plugin out.
const UNPORTABLE_KEYS: &[&str] = &[
    "DigestAuthenticationProvider.",
    "audit.impl",
    "datadir.",
    "enforce.auth.",
    "kerberos.",
    "leaderServes",
    "multiAddress.",
    "observer.syncEnabled",
    "observerMasterPort",
    "portUnification",
    "sessionRequireClientSASLAuth",
    "ssl",
    "syncEnabled",
];

/// Keys that charts and guides set, but that ZooKeeper does not read.
const IGNORED_KEYS: &[&str] = &["jaasLoginRenew", "requireClientAuthScheme"];

/// The least memory for a source without a limit. The new servers have one, and the JVM needs room beside its heap.
const LEAST_DERIVED_MEBIBYTES: i128 = 512;

/// ZooKeeper's own default, which differs from the plugin's.
const DEFAULT_TICK_TIME: &str = "3000";

/// The settings that `adopt` uses where no flag is given.
pub(crate) struct SourceDefaults {
    pub(crate) ensemble: Ensemble,
    pub(crate) not_carried_over: Vec<String>,
}

impl SourceDefaults {
    /// `new_pod` has the new servers' labels.
    pub(crate) fn of(
        name: EnsembleName,
        new_pod: &Labels,
        found: &Inspection,
        adoption: &Adoption,
        logins: &SourceLogins,
    ) -> Self {
        let mut defaults = Self {
            // Whoever scrapes the source goes on doing so.
            ensemble: Ensemble {
                metrics_disabled: false,
                ..Ensemble::recommended(name)
            },
            not_carried_over: Vec::new(),
        };
        let (server, source) = (found.leader(), &adoption.source);
        let count = |number: usize| u8::try_from(number).unwrap_or(u8::MAX);
        defaults.ensemble.replicas =
            Size::try_from(count(source.voters().len())).unwrap_or_default();
        defaults.ensemble.observers =
            count(source.servers.len() - source.voters().len()).min(MAX_OBSERVERS);
        defaults.take_resources(server);
        defaults.take_storage(found);
        defaults.take_security(&server.config, adoption, logins);
        defaults.take_settings(&server.config);
        defaults.take_pod_spec(server);
        defaults.note(
            "disruption budgets that would also select the new servers, and are deleted",
            source.overlapping_budgets.clone(),
        );
        let left =
            selecting_services(found).filter(|(name, _)| !source.services.contains_key(name));
        defaults.note("Services without a client port", left.map(|(name, _)| name));
        let ports = source
            .services
            .iter()
            .filter(|(_, it)| !it.is_headless)
            .flat_map(|(name, it)| {
                it.targets
                    .iter()
                    .filter(|(_, target)| !RESERVED_PORTS.contains(&i64::from(**target)))
                    .map(move |(port, _)| format!("{name}:{port}"))
            });
        defaults.note("other ports of the client Services", ports);
        let policies = found.objects.policies.iter().filter(|it| {
            let isolates =
                |labels: &Labels| !isolated_directions(std::slice::from_ref(it), labels).is_empty();
            isolates(&server.labels())
                && !isolates(new_pod)
                && !object_fields::is_ours(&it.metadata, &defaults.ensemble.name)
        });
        let policies: Vec<String> = policies.filter_map(|it| it.metadata.name.clone()).collect();
        defaults.note(
            "NetworkPolicies (--allow-from restricts the clients)",
            policies,
        );
        defaults
    }

    fn note(&mut self, what: &str, names: impl IntoIterator<Item = String>) {
        let names: Vec<String> = names.into_iter().collect();
        self.not_carried_over
            .extend((!names.is_empty()).then(|| format!("{what}: {}", names.join(", "))));
    }

    fn take_resources(&mut self, server: &InspectedServer) {
        let resources = server
            .container()
            .and_then(|it| it.resources.clone())
            .unwrap_or_default();
        let (limits, requests) = (resources.limits.as_ref(), resources.requests.as_ref());
        let heap = heap_flags::max_from_flags(&server.config.flags.join(" "));
        let for_heap =
            heap.map(|it| Quantity::from_mebibytes((it * 5 / 3).max(LEAST_DERIVED_MEBIBYTES)));
        let ensemble = &mut self.ensemble;
        ensemble.memory = quantity(limits, "memory")
            .or(quantity(requests, "memory").max(for_heap))
            .unwrap_or(ensemble.memory.clone());
        if let request @ Some(_) = quantity(requests, "cpu") {
            ensemble.set_cpu_request(request);
        }
        ensemble.cpu_limit = quantity(limits, "cpu");
        // The default heap follows later changes of the memory, so only a larger one is carried over.
        match heap.filter(|it| ensemble.heap_mebibytes() + 1 < *it) {
            Some(heap) if heap <= ensemble.memory.mebibytes() * 4 / 5 => {
                ensemble.heap = Some(Quantity::from_mebibytes(heap));
            }
            Some(heap) => self.not_carried_over.push(format!(
                "the heap of {heap}Mi, which does not fit into the memory limit"
            )),
            None => {}
        }
    }

    fn take_storage(&mut self, found: &Inspection) {
        let names: Vec<String> = found
            .leader()
            .data_places()
            .into_iter()
            .flatten()
            .map(|it| it.claim)
            .collect();
        let claims = found.objects.claims.iter().filter(|it| {
            it.metadata
                .name
                .as_ref()
                .is_some_and(|name| names.contains(name))
        });
        let specs: Vec<&PersistentVolumeClaimSpec> =
            claims.filter_map(|it| it.spec.as_ref()).collect();
        let total: i128 = specs
            .iter()
            .filter_map(|it| quantity(it.resources.as_ref()?.requests.as_ref(), "storage"))
            .map(|it| it.mebibytes())
            .sum();
        self.ensemble.storage = Storage::Claim {
            size: if 0 < total {
                Quantity::from_mebibytes(total)
            } else {
                default_storage()
            },
            class: specs
                .iter()
                .find_map(|it| it.storage_class_name.clone())
                .filter(|it| !it.is_empty()),
        };
        match specs.len() {
            0 => self
                .not_carried_over
                .push("storage without a claim: each new server gets a disk".to_owned()),
            1 => {}
            _ => self.not_carried_over.push(
                "the separate disk for the log: each new server gets one disk of their total size"
                    .to_owned(),
            ),
        }
    }

    fn take_security(&mut self, config: &ServerConfig, adoption: &Adoption, logins: &SourceLogins) {
        let security = &mut self.ensemble.security;
        if logins.are_needed() {
            security.sasl_users = logins
                .users
                .keys()
                .map(String::as_str)
                .chain([PLUGIN_USER])
                .map(|it| (it.to_owned(), 1))
                .collect();
            let is_required = config.is_true("sessionRequireClientSASLAuth")
                || config.is_true("enforce.auth.enabled")
                    && config.get("enforce.auth.schemes") == Some("sasl");
            security.require_auth = is_required.then_some(AuthScheme::Sasl);
        }
        if adoption.quorum_sasl {
            self.not_carried_over.push(
                "SASL between the servers: at the end, TLS authenticates them instead".to_owned(),
            );
        }
    }

    fn take_settings(&mut self, config: &ServerConfig) {
        let has_prefix =
            |key: &str, prefixes: &[&str]| prefixes.iter().any(|it| key.starts_with(it));
        // A value is implied only if it is the default with and without the tuned settings, which
        // depend on other settings.
        let defaults = [
            setting::effective(&BTreeMap::new()),
            self.ensemble.effective_config(),
        ];
        let (mut dropped, mut ignored) = (Vec::new(), Vec::new());
        let mut settings = config.settings();
        settings.entry("tickTime").or_insert(DEFAULT_TICK_TIME);
        // The source's value is only the least that the new servers get.
        let init_limit = settings.remove(INIT_LIMIT).and_then(|it| it.parse().ok());
        for (key, value) in settings {
            let is_taken_as_flag = self.ensemble.security.require_auth.is_some()
                && has_prefix(key, &["enforce.auth.", "sessionRequire"]);
            // Three snapshots and an hourly purge are the usual values, and no choice against a day of history.
            let is_usual_purge =
                is_autopurge(key) && defaults[0].get(key).is_some_and(|it| it == value);
            if is_taken_as_flag
                || is_usual_purge
                || key == "clientPort"
                || setting::is_enforced(key, value)
                || has_prefix(key, LAYOUT_KEYS)
                || defaults
                    .iter()
                    .all(|it| it.get(key).is_some_and(|it| it == value))
            {
                continue;
            }
            let mut candidate = self.ensemble.clone();
            candidate.config.insert(key.to_owned(), value.to_owned());
            let is_valid = setting::is_known(key)
                && setting::parse([format!("{key}={value}").as_str()]).is_ok()
                && harmful_settings::check(&self.ensemble, &candidate).is_ok();
            if is_valid
                && !has_prefix(key, UNPORTABLE_KEYS)
                && (key, value) != ("autopurge.purgeInterval", "0")
            {
                self.ensemble = candidate;
            } else if IGNORED_KEYS.contains(&key) || is_system_property(key) {
                ignored.push(key.to_owned());
            } else {
                dropped.push(key.to_owned());
            }
        }
        self.note("settings", dropped);
        self.note(
            "keys that had no effect, because ZooKeeper does not read them from zoo.cfg",
            ignored,
        );
        let properties = config
            .system_properties()
            .into_iter()
            .filter(|(key, _)| is_system_property(key));
        self.ensemble.jvm_flags = properties
            .map(|(key, value)| format!("-D{key}={value}"))
            .collect::<Vec<String>>()
            .join(" ");
        self.ensemble
            .keep_init_limit_of_source(init_limit.unwrap_or(0));
    }

    fn take_pod_spec(&mut self, server: &InspectedServer) {
        let Some(spec) = server.pod.spec.clone() else {
            return;
        };
        let placement = &mut self.ensemble.placement;
        placement.node_selector = spec.node_selector.unwrap_or_default();
        placement.priority_class = spec.priority_class_name;
        // Kubernetes adds the tolerations that have a time limit to every pod.
        let tolerations = spec
            .tolerations
            .into_iter()
            .flatten()
            .filter(|it| it.toleration_seconds.is_none());
        placement.tolerations = tolerations
            .map(|it| Toleration {
                key: it.key,
                value: it.value,
                effect: it.effect,
            })
            .collect();
        let mut constraints = spec.topology_spread_constraints.into_iter().flatten();
        placement.topology_spread = constraints
            .find(|it| it.when_unsatisfiable == "DoNotSchedule")
            .map(|it| it.topology_key);
        let affinity = spec.affinity.unwrap_or_default();
        if let Some(term) = affinity.pod_anti_affinity.and_then(|it| {
            it.required_during_scheduling_ignored_during_execution?
                .into_iter()
                .next()
        }) {
            placement.anti_affinity = AntiAffinity::Required;
            placement
                .topology_keys
                .retain(|it| *it != term.topology_key);
            placement.topology_keys.insert(0, term.topology_key);
        }
        self.ensemble.pod_template = affinity.node_affinity.and_then(|it| {
            PodTemplate::new(json!({"spec": {"affinity": {"nodeAffinity": it}}})).ok()
        });
        self.ensemble.image_pull_secrets = spec
            .image_pull_secrets
            .into_iter()
            .flatten()
            .map(|it| it.name)
            .collect();
        let containers = spec
            .init_containers
            .into_iter()
            .flatten()
            .chain(spec.containers);
        self.note(
            "other containers",
            containers
                .map(|it| it.name)
                .filter(|it| *it != server.facts.container),
        );
        self.note(
            "the service account",
            spec.service_account_name.filter(|it| it != "default"),
        );
        self.not_carried_over.push(
            "the image, other JVM flags, pod labels, annotations and affinity to other pods, and \
             the settings for metrics, the AdminServer and four-letter words"
                .to_owned(),
        );
    }
}

/// Describes the memory, the heap and the CPU of each new server.
pub(crate) fn describe_resources(ensemble: &Ensemble) -> String {
    let (memory, heap) = (&ensemble.memory, ensemble.effective_heap_mebibytes());
    let limit = ensemble.cpu_limit.as_ref();
    // Kubernetes uses the limit as the default request.
    let request = ensemble.cpu_request().or(limit);
    let [request, limit] = [("request", request), ("limit", limit)].map(|(what, it)| {
        it.map_or(format!("no CPU {what}"), |it| {
            format!("a CPU {what} of {it}")
        })
    });
    format!("{memory} of memory with a heap of {heap}Mi, {request} and {limit}")
}

/// Whether ZooKeeper reads a key only as a system property without the prefix `zookeeper.`.
fn is_system_property(key: &str) -> bool {
    key == "jute.maxbuffer" || SYSTEM_PROPERTIES.contains(&key)
}

fn quantity(
    resources: Option<&BTreeMap<String, resource::Quantity>>,
    name: &str,
) -> Option<Quantity> {
    resources?.get(name)?.0.parse().ok()
}
