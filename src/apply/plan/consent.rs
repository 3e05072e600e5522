//! Decides whether `--delete-users`, `--replace-disks` and `--weaken-security` allow the risks of a
//! file, also when a release is repeated. The settings, users and schedule each name their risks.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Change;
use crate::ensemble::notation::Consent;
use crate::ensemble::settings::weakenings;
use crate::plan::unattended::ownership::is_own;

/// The value of a flag that names no object.
pub(crate) const ANY: &str = "*";

/// An effect of a file that needs a flag.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Risk {
    pub(crate) consent: Consent,
    /// The name under which the flag can allow only this, such as `user/app` or `tls`.
    pub(crate) object: String,
    /// What the file does, such as `turns TLS off`.
    pub(crate) effect: String,
}

impl Risk {
    pub(crate) fn weakening(object: &str, effect: &str) -> Self {
        Self {
            consent: Consent::WeakenSecurity,
            object: object.to_owned(),
            effect: effect.to_owned(),
        }
    }

    /// No earlier consent covers this, because the credential may have been revoked again since.
    fn revives_credential(&self) -> bool {
        self.consent == Consent::WeakenSecurity && self.object.starts_with("user/")
    }
}

/// Returns the intent before an unfinished update that `apply` began, or with which no server has
/// served. Reverting that update needs no flag for what it has added.
pub(crate) fn baseline<'a>(seen: &'a Observed, desired: &Ensemble) -> Option<&'a Ensemble> {
    let never_served = seen.is_update_unproven() && !seen.has_passed_tls_stage();
    seen.intent_before_update()
        .filter(|_| is_own(seen) || never_served && seen.is_way_back(desired))
}

/// `previous` is the [`baseline`].
pub(crate) fn risks(
    previous: Option<&Ensemble>,
    current: &Ensemble,
    desired: &Ensemble,
    users: &[Change],
    moves_disks: bool,
) -> Vec<Risk> {
    let mut weakened = weakenings(current, desired);
    let mut deleted_users = users.to_vec();
    deleted_users.retain(|it| it.action == Action::Delete);
    if let Some(previous) = previous {
        let since_previous = weakenings(previous, desired);
        weakened.retain(|object, _| since_previous.contains_key(object));
        // The update only unloads such a user. Its deletion still needs the flag afterwards.
        let before = &previous.security.sasl_users;
        if !before.is_empty() || !desired.security.has_sasl() {
            deleted_users.retain(|it| before.contains_key(it.subject.trim_start_matches("user/")));
        }
    }
    let deletions = deleted_users.into_iter().map(|it| Risk {
        consent: Consent::DeleteUsers,
        effect: format!("deletes {}", it.subject),
        object: it.subject,
    });
    let smaller = if desired.disk_size() < current.disk_size() {
        " that are smaller"
    } else {
        ""
    };
    let disks = moves_disks.then(|| Risk {
        consent: Consent::ReplaceDisks,
        object: "disks".to_owned(),
        effect: format!("needs new disks{smaller}"),
    });
    let weakened = weakened
        .iter()
        .map(|(object, effect)| Risk::weakening(object, effect));
    deletions.chain(disks).chain(weakened).collect()
}

/// The flags of `apply` that bear on the decision.
pub(crate) struct GivenFlags<'a> {
    /// Each consent, with an object that it names or [`ANY`].
    pub(crate) consents: Vec<(Consent, &'a str)>,
    pub(crate) release: Option<&'a str>,
    pub(crate) scheduled: bool,
}

impl GivenFlags<'_> {
    /// Whether a flag covers the risk, regardless of earlier runs.
    pub(crate) fn names(&self, risk: &Risk) -> bool {
        let (kind, name) = risk.object.split_once('/').unwrap_or((&risk.object, ""));
        let short = if kind == "user" { name } else { kind };
        self.consents.iter().any(|(consent, object)| {
            *consent == risk.consent && [ANY, &risk.object, short].contains(object)
        })
    }

    /// Returns the objects to which the consent is limited, if this release has run before.
    pub(crate) fn spent<'s>(&self, seen: Option<&'s Observed>) -> Option<&'s BTreeSet<String>> {
        seen?.apply_history()?.spent_consent(self.release?)
    }

    /// Returns the value for `History::record_consent`, or `None` without a consent.
    pub(crate) fn used_for(&self, risks: &[Risk]) -> Option<BTreeSet<String>> {
        let repeatable = risks.iter().filter(|it| !it.revives_credential());
        (!self.consents.is_empty()).then(|| repeatable.map(|it| it.object.clone()).collect())
    }

    /// Whether the run repeats a file, with this hash, that is neither new nor the recorded one.
    pub(crate) fn repeats_displaced_file(&self, stored: &AppliedRecord, file: &str) -> bool {
        let is_retry = self.release.is_some() && stored.history.current_release() == self.release;
        stored.file != file && (is_retry || self.scheduled && stored.history.knows_file(file))
    }

    /// `file` is the hash of the file that has the risk.
    pub(crate) fn allows(&self, risk: &Risk, seen: Option<&Observed>, file: &str) -> bool {
        let is_under_way = |it: &Observed| {
            it.change.is_some()
                && is_own(it)
                && it.applied_record().is_some_and(|it| it.file == file)
        };
        // The run that began the step had the flags, and the next step is checked again.
        if self.scheduled
            && seen.is_some_and(is_under_way)
            && risk.consent != Consent::ReplaceDisks
            && !risk.revives_credential()
        {
            return true;
        }
        self.covers(risk, seen)
    }

    /// Whether a flag names the risk, and its release has not spent the consent.
    pub(crate) fn covers(&self, risk: &Risk, seen: Option<&Observed>) -> bool {
        self.names(risk)
            && self
                .spent(seen)
                .is_none_or(|it| it.contains(&risk.object) && !risk.revives_credential())
    }
}
