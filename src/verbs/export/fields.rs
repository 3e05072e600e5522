//! Turns a desired state back into the fields of an ensemble file for `export`, omitting defaults.

use serde_json::Map;
use serde_json::Value;

use crate::apply::flags::ensemble_file::BackupSpec;
use crate::apply::flags::ensemble_file::ClientCertificateSpec;
use crate::apply::flags::ensemble_file::MonitoringSpec;
use crate::apply::flags::ensemble_file::Spec;
use crate::apply::flags::ensemble_file::UserSpec;
use crate::backup::ScheduleFlags;
use crate::ensemble::Ensemble;
use crate::ensemble::certificate::client_secret::DEFAULT_DAYS;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::settings::servers::IMAGE;

/// Returns the `spec` that declares this state. `base` has the ensemble's own defaults.
pub(super) fn spec(state: &Declaration, backup: Option<&ScheduleFlags>, base: &Ensemble) -> Spec {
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
    Spec {
        settings: without_defaults(&state.ensemble, base),
        users: users.collect(),
        client_certificates: certificates.collect(),
        backup: backup.map(BackupSpec::from),
        monitoring: state
            .monitoring
            .clone()
            .map(|labels| MonitoringSpec { labels }),
    }
}

/// Omits a field only if its value is the default both of this ensemble and of a new one. The image is always stated.
fn without_defaults(ensemble: &Ensemble, base: &Ensemble) -> Map<String, Value> {
    let new = Ensemble {
        network_policy: true,
        network_policy_mode: Some(PolicyMode::Namespace),
        ..Ensemble::recommended(ensemble.name.clone())
    };
    let (mut own, defaults) = (ensemble.fields(), [base.fields(), new.fields()]);
    own.retain(|key, value| {
        *key == IMAGE.field() || defaults.iter().any(|it| it.get(key) != Some(value))
    });
    own
}
