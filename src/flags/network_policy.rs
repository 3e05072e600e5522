//! `--network-policy` and `--allow-from`.

use clap::Args;
use clap::ValueEnum;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::access::NETWORK_POLICY;
use crate::ensemble::settings::values::client_source;
use crate::error::Error;
use crate::error::Kind;

/// The flags that decide which of an ensemble's ports are open, and to whom.
#[derive(Args, Clone, Debug, Default, PartialEq)]
pub(crate) struct PolicyFlags {
    /// Who may connect; only members reach the peer and election ports. namespace admits the clients
    /// of this namespace, open admits all, isolated leaves them to other policies, auto chooses, and
    /// true admits all but only to the client and metrics ports
    #[arg(long = "network-policy", id = "network_policy", value_enum, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "MODE", help_heading = "Network options")]
    choice: Option<PolicyChoice>,
    /// Admit only these clients: NAMESPACE, KEY=VALUE for pods in this namespace,
    /// NAMESPACE:KEY=VALUE (* for any namespace), or a CIDR (can be repeated)
    #[arg(long, value_name = "SOURCE", value_parser = client_source, help_heading = "Network options")]
    allow_from: Vec<ClientSource>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum PolicyChoice {
    Auto,
    Namespace,
    Open,
    Isolated,
    True,
    False,
}

impl PolicyFlags {
    /// Returns whether the mode must be detected. `if_omitted` applies without either flag, and
    /// `has_policy` says whether the settings that the flags change already have a policy.
    pub(crate) fn detection(
        &self,
        has_policy: bool,
        if_omitted: PolicyDetection,
    ) -> PolicyDetection {
        match self.choice {
            Some(PolicyChoice::Auto) => PolicyDetection::Required,
            Some(_) => PolicyDetection::None,
            None if !self.allow_from.is_empty() && !has_policy => PolicyDetection::Required,
            None => if_omitted,
        }
    }

    pub(super) fn names_mode(&self) -> bool {
        self.choice.is_some()
    }

    /// Applies everything that does not depend on the cluster.
    pub(super) fn apply(self, desired: &mut Ensemble) -> Result<(), Error> {
        if !self.allow_from.is_empty() {
            desired.allow_from = self.allow_from;
            desired.network_policy = true;
        }
        (desired.network_policy, desired.network_policy_mode) = match self.choice {
            None | Some(PolicyChoice::Auto) => return Ok(()),
            Some(PolicyChoice::Namespace) => (true, Some(PolicyMode::Namespace)),
            Some(PolicyChoice::Open) => (true, Some(PolicyMode::Open)),
            Some(PolicyChoice::Isolated) => (true, Some(PolicyMode::Isolated)),
            Some(PolicyChoice::True) => (true, None),
            Some(PolicyChoice::False) if desired.allow_from.is_empty() => (false, None),
            Some(PolicyChoice::False) => {
                let text = format!(
                    "{} would remove the restriction of {ALLOW_FROM}",
                    NETWORK_POLICY.set(false)
                );
                let hint = format!(
                    "to admit every client, leave out {ALLOW_FROM}{}",
                    ALLOW_FROM.unset().for_update()
                );
                return Err(Error::new(Kind::Usage, text).hint(hint));
            }
        };
        Ok(())
    }
}
