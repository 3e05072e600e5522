//! The extensible part of the intent. `Ensemble` cannot gain a field without breaking programs that
//! construct it, so new settings belong in the opaque type of its `security` field.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::ops::DerefMut;

use serde::Deserialize;
use serde::Deserializer;
use serde::Serialize;
use serde::Serializer;

use crate::ensemble::Quantity;
use crate::ensemble::intent::security_settings::SecuritySettings;

/// The settings that have no public field in `Ensemble`. Each is stored at the top level of
/// `ensemble.json`, and is omitted there while it has the value that earlier releases imply.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
// `remote` derives the stored form as inherent functions, which `Ensemble` names in `with`.
#[serde(remote = "Self", rename_all = "camelCase", default)]
pub struct IntentExtension {
    #[serde(skip_serializing_if = "SecuritySettings::is_default")]
    security: SecuritySettings,
    #[serde(skip_serializing_if = "RecordedDefaults::is_empty")]
    pub(super) defaults: RecordedDefaults,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) metrics_disabled: bool,
}

/// The defaults with which an ensemble was created. Flags override them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct RecordedDefaults {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) cpu: Option<Quantity>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) config: BTreeMap<String, String>,
}

impl RecordedDefaults {
    fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

impl Deref for IntentExtension {
    type Target = SecuritySettings;

    fn deref(&self) -> &SecuritySettings {
        &self.security
    }
}

impl DerefMut for IntentExtension {
    fn deref_mut(&mut self) -> &mut SecuritySettings {
        &mut self.security
    }
}

/// On its own, the field has the released form of the security settings.
impl Serialize for IntentExtension {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.security.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for IntentExtension {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        SecuritySettings::deserialize(deserializer).map(|security| Self {
            security,
            ..Self::default()
        })
    }
}
