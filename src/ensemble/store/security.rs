//! The stored form of the security settings. It names the quorum's TLS stage only if `tls` does not
//! imply it, so that a release which would misread the settings refuses them instead.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use serde::Deserialize;
use serde::Deserializer;
use serde::Serialize;
use serde::Serializer;
use serde::de::Error as _;

use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::intent::tls_stage::QuorumTls;
use crate::ensemble::intent::tls_stage::TlsStage;

#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
struct Stored {
    tls: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    quorum_tls: Option<QuorumTls>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tls_goal: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    quorum_tls_goal: Option<QuorumTls>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tls_secret: Option<String>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    tls_names: BTreeSet<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    sasl_users: BTreeMap<String, u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    require_auth: Option<AuthScheme>,
}

impl Serialize for SecuritySettings {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let (tls, quorum_tls) = self.stage().words();
        let (goal, quorum_goal) = self.tls_goal.map(TlsStage::words).unzip();
        let stored = Stored {
            tls: Some(tls.to_owned()),
            quorum_tls,
            tls_goal: goal.map(str::to_owned),
            quorum_tls_goal: quorum_goal.flatten(),
            tls_secret: self.tls_secret.clone(),
            tls_names: self.tls_names.clone(),
            sasl_users: self.sasl_users.clone(),
            require_auth: self.require_auth,
        };
        stored.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for SecuritySettings {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let stored = Stored::deserialize(deserializer)?;
        let parse = |word: &str, quorum| {
            TlsStage::from_words(word, quorum)
                .ok_or_else(|| D::Error::custom(format!("unknown TLS mode {word:?}")))
        };
        let stage = parse(stored.tls.as_deref().unwrap_or("off"), stored.quorum_tls)?;
        let goal = stored.tls_goal.map(|it| parse(&it, stored.quorum_tls_goal));
        Ok(Self {
            tls: stage.clients,
            quorum_tls: stage.quorum,
            tls_goal: goal.transpose()?,
            tls_secret: stored.tls_secret,
            tls_names: stored.tls_names,
            sasl_users: stored.sasl_users,
            require_auth: stored.require_auth,
        })
    }
}
