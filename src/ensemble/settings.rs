//! Gives an ensemble's settings as fields, compares them, and builds the default ensemble.
//! The flags, the fields of an ensemble file, `--unset`, `export`, plans and `--weaken-security`
//! all derive from `table`. `servers`, `pods` and `access` hold the names and default values.

pub(crate) mod access;
pub(crate) mod definition;

pub(crate) mod parser;
pub(crate) mod pods;
pub(crate) mod quantity;
pub(crate) mod servers;
pub(crate) mod table;
pub(crate) mod values;

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use serde_json::Map;
use serde_json::Value;

use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::kept_config::KeptConfig;
use crate::ensemble::intent::name::EnsembleName;
use crate::ensemble::intent::placement::Placement;
use crate::ensemble::intent::recorded_defaults::RecordedDefaults;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::intent::service::Exposure;
use crate::ensemble::intent::service::Routing;
use crate::ensemble::intent::voter_count::Size;
use crate::ensemble::settings::definition::Effect;
use crate::ensemble::settings::definition::Kind;
use crate::ensemble::settings::definition::PodPart;
use crate::ensemble::settings::definition::Setting;

pub(crate) use crate::ensemble::settings::table::all;

/// Returns the fields in their canonical form, which is hashed: in order, and without empty ones.
pub(crate) fn fields(mut value_of: impl FnMut(&Setting) -> Value) -> Map<String, Value> {
    let field = |setting: &Setting| {
        let mut value = value_of(setting);
        let is_empty = match &mut value {
            Value::Array(items) => items.is_empty(),
            Value::Object(entries) if setting.kind == Kind::Map => {
                entries.sort_keys();
                entries.is_empty()
            }
            other => other.is_null(),
        };
        (!is_empty).then(|| (setting.name.field(), value))
    };
    all().filter_map(field).collect()
}

/// Returns what needs `--weaken-security`, by the name under which that flag can allow it.
pub(crate) fn weakenings(current: &Ensemble, desired: &Ensemble) -> BTreeMap<String, &'static str> {
    let mut all = BTreeMap::new();
    for setting in self::all() {
        let Effect::WeakensSecurity(text) = (setting.effect)(current, desired) else {
            continue;
        };
        let field = setting.name.field();
        if setting.name == access::ALLOW_FROM && !desired.allow_from.is_empty() {
            all.extend(
                table::access::added_sources(current, desired)
                    .map(|it| (format!("{field}/{it}"), text)),
            );
        } else {
            all.insert(field, text);
        }
    }
    all
}

/// Returns the settings that decide a part of a pod or a claim.
pub(crate) fn controlling(part: PodPart) -> impl Iterator<Item = &'static Setting> {
    all().filter(move |it| it.controls.contains(&part))
}

/// Returns every part that a setting decides, each of which the tests have a cluster object to.
pub fn controlled_parts() -> BTreeSet<PodPart> {
    all().flat_map(|it| it.controls).copied().collect()
}

/// Returns the settings whose values differ.
pub(crate) fn differing(
    current: &Ensemble,
    desired: &Ensemble,
) -> impl Iterator<Item = &'static Setting> {
    all().filter(|it| (it.value)(current) != (it.value)(desired))
}

impl Ensemble {
    /// An ensemble of three servers with the defaults that all releases share. `create` also records
    /// a default CPU request and tuned settings.
    pub(crate) fn new(name: EnsembleName) -> Self {
        Self {
            name,
            replicas: Size::default(),
            observers: 0,
            founders: None,
            image: servers::DEFAULT_IMAGE.to_owned(),
            image_pull_policy: None,
            image_pull_secrets: Vec::new(),
            storage: Storage::Claim {
                size: servers::default_storage(),
                class: None,
            },
            cpu: None,
            cpu_limit: None,
            memory: servers::default_memory(),
            heap: None,
            jvm_flags: String::new(),
            config: BTreeMap::new(),
            service: Exposure::default(),
            placement: Placement::default(),
            labels: BTreeMap::new(),
            annotations: BTreeMap::new(),
            pod_labels: BTreeMap::new(),
            pod_annotations: BTreeMap::new(),
            pod_template: None,
            network_policy: false,
            network_policy_mode: None,
            allow_from: Vec::new(),
            shutdown_delay_seconds: Some(pods::DEFAULT_SHUTDOWN_DELAY),
            security: SecuritySettings::default(),
            defaults: RecordedDefaults::default(),
            metrics_disabled: false,
            disruption_budget_disabled: false,
            log_level: None,
            routing: Routing::default(),
            kept_config: KeptConfig::default(),
            adoption: None,
            deletion_protection: false,
        }
    }

    /// Returns all settings as the fields of an ensemble file.
    pub(crate) fn fields(&self) -> Map<String, Value> {
        fields(|setting| (setting.value)(self))
    }
}

#[cfg(test)]
mod tests;
