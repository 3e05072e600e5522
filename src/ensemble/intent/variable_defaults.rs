//! The defaults that vary: the image and the tuned settings depend on the plugin version, and the
//! user, the CPU request and the network policy on the cluster. An existing ensemble keeps the
//! defaults that it was created with.

use crate::ensemble::Ensemble;
use crate::ensemble::intent::image;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::placement::DEFAULT_USER;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::settings::servers::DEFAULT_IMAGE;

/// The default image of earlier versions of the plugin.
const FORMER_IMAGE: &str = "zookeeper:3.9.5";

/// The same image with its registry.
const FORMER_IMAGE_QUALIFIED: &str = "docker.io/library/zookeeper:3.9.5";

/// The variable defaults that the command line does not override.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct OmittedFlags {
    /// `--image` was not given.
    pub(crate) image: bool,
    /// `--run-as-user` was not given.
    pub(crate) user: bool,
    /// `--cpu` was not given.
    pub(crate) cpu: bool,
    /// `--network-policy` does not state a mode.
    pub(crate) policy: PolicyDetection,
    /// `--external-traffic-policy` was not given.
    pub(crate) traffic_policy: bool,
    /// `--metrics` was not given.
    pub(crate) metrics: bool,
    pub(crate) security: OmittedSecurity,
}

/// The security flags that were not given. Leaving one out never weakens an existing ensemble.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct OmittedSecurity {
    pub(crate) tls: bool,
    pub(crate) sasl: bool,
    pub(crate) require_auth: bool,
}

impl OmittedSecurity {
    fn keep_existing(self, desired: &mut SecuritySettings, existing: &SecuritySettings) {
        if self.tls {
            (desired.tls, desired.tls_goal) = (existing.tls, existing.tls_goal);
        }
        if desired.tls == existing.tls {
            desired.quorum_tls = existing.quorum_tls;
        }
        if desired.tls.is_on() && desired.tls_secret.is_none() && desired.tls_names.is_empty() {
            desired.tls_secret.clone_from(&existing.tls_secret);
            desired.tls_names.clone_from(&existing.tls_names);
        }
        if existing.has_sasl() && (self.sasl || desired.has_sasl()) {
            desired.sasl_users.clone_from(&existing.sasl_users);
        }
        if self.require_auth {
            desired.require_auth = existing.require_auth;
        }
    }
}

impl OmittedFlags {
    /// The desired ensemble, with the defaults that the existing one was created with. The command line that created an
    /// ensemble therefore still describes it after the plugin was upgraded.
    pub(crate) fn keep_existing_defaults(
        self,
        desired: &Ensemble,
        existing: &Ensemble,
    ) -> Ensemble {
        let mut kept = desired.clone();
        kept.defaults.clone_from(&existing.defaults);
        kept.inherit_init_limit(existing);
        if self.metrics {
            kept.metrics_disabled = existing.metrics_disabled;
        }
        if !self.cpu || existing.cpu.is_some() {
            kept.defaults.cpu.clone_from(&desired.defaults.cpu);
        }
        self.security
            .keep_existing(&mut kept.security, &existing.security);
        if self.image && has_default_image(desired) && has_default_image(existing) {
            kept.image.clone_from(&existing.image);
        }
        if self.user && has_default_user(desired) && has_default_user(existing) {
            kept.placement.run_as_user = existing.placement.run_as_user;
        }
        if self.policy == PolicyDetection::Optional {
            kept.network_policy = existing.network_policy;
            kept.allow_from.clone_from(&existing.allow_from);
            // Over retained disks, `desired` has a mode that was detected just now.
            kept.network_policy_mode = existing
                .network_policy_mode
                .map(|mode| desired.network_policy_mode.unwrap_or(mode));
        }
        if self.policy != PolicyDetection::None
            && kept.network_policy_mode == Some(PolicyMode::Namespace)
            && existing.network_policy_mode == Some(PolicyMode::Open)
        {
            kept.network_policy_mode = existing.network_policy_mode;
        }
        if self.traffic_policy && desired.is_external() && existing.is_external() {
            kept.routing
                .external_traffic_policy
                .clone_from(&existing.routing.external_traffic_policy);
        }
        kept
    }
}

/// Returns the image for an ensemble created from a backup's settings: the same release, under a
/// name that every runtime can pull. A short name chosen by the user is kept, because their nodes
/// may resolve it to a mirror.
pub(crate) fn image_from_backup(image: &str) -> &str {
    match image {
        FORMER_IMAGE => FORMER_IMAGE_QUALIFIED,
        chosen => chosen,
    }
}

/// Returns the default user of a new ensemble. `is_assigned` is true if the namespace assigns user
/// ids. Without any user, the official image would run as root, which the pods forbid.
pub(crate) fn user(ensemble: &Ensemble, is_assigned: bool) -> Option<i64> {
    match ensemble.placement.run_as_user {
        Some(DEFAULT_USER) if is_assigned => None,
        None if !is_assigned && image::is_official(&ensemble.image) => Some(DEFAULT_USER),
        chosen => chosen,
    }
}

fn has_default_image(ensemble: &Ensemble) -> bool {
    let image = ensemble.image.as_str();
    image == DEFAULT_IMAGE || image_from_backup(image) == FORMER_IMAGE_QUALIFIED
}

fn has_default_user(ensemble: &Ensemble) -> bool {
    matches!(ensemble.placement.run_as_user, None | Some(DEFAULT_USER))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ensemble(image: &str, user: Option<i64>) -> Ensemble {
        let mut ensemble = Ensemble::new("zk".parse().unwrap());
        image.clone_into(&mut ensemble.image);
        ensemble.placement.run_as_user = user;
        ensemble
    }

    #[test]
    fn an_existing_ensemble_keeps_its_defaults_but_not_what_was_chosen() {
        let omitted = OmittedFlags {
            metrics: false,
            traffic_policy: false,
            security: OmittedSecurity::default(),
            policy: PolicyDetection::None,
            image: true,
            user: true,
            cpu: true,
        };
        let desired = ensemble(DEFAULT_IMAGE, None);
        let older = ensemble(FORMER_IMAGE, Some(1000));
        assert_eq!(omitted.keep_existing_defaults(&desired, &older), older);
        assert_eq!(
            OmittedFlags::default().keep_existing_defaults(&desired, &older),
            desired
        );
        let chosen = ensemble("zookeeper:3.8.6", Some(2000));
        assert_eq!(omitted.keep_existing_defaults(&desired, &chosen), desired);
        assert_eq!(omitted.keep_existing_defaults(&chosen, &older), chosen);
    }

    #[test]
    fn the_user_follows_the_cluster_unless_it_was_chosen() {
        for (image, before, is_assigned, after) in [
            (DEFAULT_IMAGE, Some(1000), true, None),
            (DEFAULT_IMAGE, Some(1000), false, Some(1000)),
            (DEFAULT_IMAGE, Some(2000), true, Some(2000)),
            (DEFAULT_IMAGE, None, true, None),
            (DEFAULT_IMAGE, None, false, Some(1000)),
            ("zookeeper:3.8.6", None, false, Some(1000)),
            ("example.com/zookeeper:3.8.6", None, false, None),
        ] {
            let chosen = user(&ensemble(image, before), is_assigned);
            assert_eq!(chosen, after, "{image} {before:?} {is_assigned}");
        }
    }
}
