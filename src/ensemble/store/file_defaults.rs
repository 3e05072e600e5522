//! The values of the fields that an ensemble file omits. They are chosen once and recorded, so that
//! neither a newer plugin nor a change in the cluster alters what a file means.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::Serialize;
use serde_json::Map;
use serde_json::Value;
use serde_json::json;

use crate::ensemble::Ensemble;
use crate::ensemble::Quantity;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::placement::DEFAULT_USER;
use crate::ensemble::settings::servers::DEFAULT_IMAGE;

const METRICS_DISABLED: &str = "metricsDisabled";

/// The content of [`AppliedRecord::defaults`]. An optional default is forgotten while the file
/// states its field, and is chosen anew when the field is removed.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct FileDefaults {
    pub(crate) image: Option<String>,
    pub(crate) storage_class: Option<String>,
    /// `None` if the default is undecided. A decided default may be "no CPU request".
    pub(crate) requests: Option<Requests>,
    pub(crate) policy: Option<Policy>,
    /// The clients that were named before the first file, and that the policy would otherwise cut off.
    pub(crate) allow_from: Option<Vec<ClientSource>>,
    /// All other defaults, in the stored form of an intent. They stay untyped because the record
    /// lacks the name and the image, without which they are not an `Ensemble`.
    #[serde(flatten)]
    intent: Map<String, Value>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Requests {
    pub(crate) cpu: Option<Quantity>,
}

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Policy {
    enabled: bool,
    pub(crate) mode: Option<PolicyMode>,
}

impl Policy {
    pub(crate) fn of(ensemble: &Ensemble) -> Self {
        Self {
            enabled: ensemble.network_policy,
            mode: ensemble.network_policy_mode,
        }
    }
}

impl FileDefaults {
    /// Returns the recorded defaults. Without a record, those that vary between plugin versions and
    /// clusters are the ensemble's present values.
    pub(crate) fn of(
        current: &Ensemble,
        record: Option<&AppliedRecord>,
    ) -> serde_json::Result<Self> {
        let mut defaults: Self = match record.filter(|it| !it.defaults.is_empty()) {
            Some(record) => Self::from_record(&record.defaults)?,
            None => Self::unrecorded(current)?,
        };
        // A default request that the intent itself records takes precedence.
        if let Some(cpu) = &current.defaults.cpu {
            defaults.requests = Some(Requests {
                cpu: Some(cpu.clone()),
            });
        }
        Ok(defaults)
    }

    fn from_record(fields: &BTreeMap<String, Value>) -> serde_json::Result<Self> {
        Self::deserialize(Map::from_iter(fields.clone()))
    }

    /// Chooses the defaults of an ensemble that no file has managed yet.
    fn unrecorded(current: &Ensemble) -> serde_json::Result<Self> {
        let mut intent = Map::deserialize(json!(Ensemble::new(current.name.clone())))?;
        intent.insert(METRICS_DISABLED.to_owned(), current.metrics_disabled.into());
        // `base` fills these in from the typed fields and from the ensemble.
        for key in ["name", "image", "defaults"] {
            intent.shift_remove(key);
        }
        Ok(Self {
            image: Some(current.image.clone()),
            storage_class: current.named_storage_class().map(str::to_owned),
            requests: current.cpu.is_none().then_some(Requests { cpu: None }),
            policy: Some(Policy::of(current)),
            allow_from: Some(current.allow_from.clone()).filter(|it| {
                !it.is_empty()
                    && current
                        .network_policy_mode
                        .is_some_and(|it| it != PolicyMode::Open)
            }),
            intent,
        })
    }

    /// Makes the metrics end when the file stops asking for them.
    pub(crate) fn disable_metrics(&mut self) {
        self.intent.insert(METRICS_DISABLED.to_owned(), true.into());
    }

    /// Returns the stored form, which omits the undecided defaults.
    pub(crate) fn to_record(&self) -> serde_json::Result<BTreeMap<String, Value>> {
        let mut fields = BTreeMap::<String, Value>::deserialize(json!(self))?;
        fields.retain(|_, value| !value.is_null());
        Ok(fields)
    }

    /// Returns the settings that an empty `spec` means for this ensemble.
    pub(crate) fn base(&self, current: &Ensemble) -> serde_json::Result<Ensemble> {
        let mut intent = Value::Object(self.intent.clone());
        intent["name"] = current.name.as_str().into();
        intent["image"] = self.image.as_deref().unwrap_or(DEFAULT_IMAGE).into();
        let mut base: Ensemble = serde_json::from_value(intent)?;
        if let Storage::Claim { class, .. } = &mut base.storage {
            class.clone_from(&self.storage_class);
        }
        let policy = self.policy.unwrap_or_default();
        (base.network_policy, base.network_policy_mode) = (policy.enabled, policy.mode);
        base.allow_from = self.allow_from.clone().unwrap_or_default();
        base.security.quorum_tls = current.security.final_stage().quorum;
        base.defaults.clone_from(&current.defaults);
        base.defaults.cpu = self.requests.clone().and_then(|it| it.cpu);
        // The user cannot change, and either default may have suited the cluster.
        if matches!(current.placement.run_as_user, None | Some(DEFAULT_USER)) {
            base.placement.run_as_user = current.placement.run_as_user;
        }
        // Ensembles of earlier releases have no delay, which no field can express.
        if current.shutdown_delay_seconds.is_none() {
            base.shutdown_delay_seconds = None;
        }
        Ok(base)
    }
}

impl Ensemble {
    /// Takes over the parts of the intent that no file describes.
    pub(crate) fn keep_history_of(&mut self, current: &Self) {
        self.founders = if self.roles() == current.roles() {
            current.founders
        } else {
            current.scaled(self.replicas, self.observers).founders
        };
        self.adoption.clone_from(&current.adoption);
        self.inherit_init_limit(current);
        if self.security.has_sasl() && current.security.has_sasl() {
            self.security
                .sasl_users
                .clone_from(&current.security.sasl_users);
        }
        // Equal quantities may differ in their notation.
        if self == current {
            self.clone_from(current);
        }
    }
}
