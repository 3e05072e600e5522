//! Fetches the superuser's login from an ensemble's identity Secret.

use k8s_openapi::api::core::v1::Secret;
use secrecy::SecretString;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::manifest::identity_secret;

/// What to do if the password cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LoginPolicy {
    /// Fail.
    Required,
    /// Continue without a login if the Secret is missing or forbidden, and fail otherwise.
    IfAccessible,
    /// Continue without a login.
    BestEffort,
}

impl LoginPolicy {
    fn tolerates(self, fault: &Fault) -> bool {
        match self {
            Self::Required => false,
            Self::IfAccessible => fault.is_forbidden() || fault.is_not_found(),
            Self::BestEffort => true,
        }
    }
}

impl Cluster {
    /// Returns the superuser's password, or `None` after a failure that `policy` tolerates.
    pub(crate) async fn superuser_login(
        &self,
        name: &EnsembleName,
        policy: LoginPolicy,
    ) -> Result<Option<SecretString>, Fault> {
        match self.password(name).await {
            Err(fault) if policy.tolerates(&fault) => Ok(None),
            password => password.map(Some),
        }
    }

    /// Returns the superuser's password.
    ///
    /// # Errors
    /// [`Fault::Answer`] if the Secret contains none.
    pub async fn password(&self, name: &EnsembleName) -> Result<SecretString, Fault> {
        let secret: Secret = self.api().get(&name.identity()).await?;
        let data = secret.data.unwrap_or_default();
        let bytes = data.get(identity_secret::PASSWORD).map(|bytes| &bytes.0);
        let text = bytes.and_then(|bytes| String::from_utf8(bytes.clone()).ok());
        let missing = || Fault::Answer(format!("Secret {} contains no password", name.identity()));
        text.map(SecretString::from).ok_or_else(missing)
    }
}
