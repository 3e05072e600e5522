//! Extracts the source's SASL users from its JAAS file, and the login that its servers use among
//! themselves.

use std::collections::BTreeMap;

use crate::ensemble::adoption::jaas::parse_jaas;
use crate::ensemble::adoption::server_config::ServerConfig;
use crate::ensemble::intent::labels;

/// The passwords in the source's JAAS file.
#[derive(Default)]
pub(crate) struct SourceLogins {
    pub(crate) users: BTreeMap<String, String>,
    /// The JAAS sections `QuorumServer` and `QuorumLearner`.
    pub(crate) quorum: Option<String>,
}

impl SourceLogins {
    /// Returns the logins, or the reason why they cannot be taken over.
    pub(crate) fn of(config: &ServerConfig, has_quorum_sasl: bool) -> Result<Self, String> {
        let sections = parse_jaas(config.jaas.as_deref().unwrap_or_default())
            .ok_or("its JAAS file cannot be parsed")?;
        let section =
            |key: &str, default: &str| match sections.get(config.get(key).unwrap_or(default)) {
                Some(it) if it.uses_kerberos() => Err("it uses Kerberos"),
                Some(it) if it.options.values().any(|value| value.contains("${")) => {
                    Err("its JAAS file takes values from system properties")
                }
                found => Ok(found.cloned().unwrap_or_default()),
            };
        let users = section("sasl.serverconfig", "Server")?.users();
        if let Some((user, _)) = users
            .iter()
            .find(|(user, password)| !labels::is_label_value(user) || password.is_empty())
        {
            return Err(format!(
                "its SASL user {user:?} has an empty password, or a name with other characters than letters, digits, '-', '_' and '.'"
            ));
        }
        let quorum =
            |key: &str, name: &str| section(key, name).map(|it| it.to_digest_section(name));
        let quorum = if has_quorum_sasl {
            Some(
                quorum("quorum.auth.server.saslLoginContext", "QuorumServer")?
                    + &quorum("quorum.auth.learner.saslLoginContext", "QuorumLearner")?,
            )
        } else {
            None
        };
        Ok(Self { users, quorum })
    }

    pub(crate) fn are_needed(&self) -> bool {
        !self.users.is_empty() || self.quorum.is_some()
    }
}
