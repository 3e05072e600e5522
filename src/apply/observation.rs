//! Finds the revoked passwords and certificates that a file would make work again.

use k8s_openapi::api::core::v1::Secret;

use crate::ensemble::Ensemble;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::DAY_SECONDS;
use crate::manifest::user_records;
use crate::observation::object_facts;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::user_acls::admitted_user;

/// A user that is about to be created, or to get a path or another password.
pub(crate) struct Candidate<'a> {
    pub(crate) user: &'a str,
    pub(crate) exists: bool,
    pub(crate) secret: Option<&'a Secret>,
    pub(crate) identity: &'a Secret,
    pub(crate) ensemble: &'a Ensemble,
    /// The ACL entries of the declared paths.
    pub(crate) entries: Vec<&'a Acl>,
}

impl Candidate<'_> {
    pub(crate) fn has_revoked_password(&self) -> bool {
        let Self { user, identity, .. } = *self;
        let Some((secret, id)) = self
            .secret
            .and_then(|it| Some((it, user_records::current_id(user, it)?)))
        else {
            return false;
        };
        let is_applied = user_records::applied_ids(identity, user).contains(&id.as_str());
        let revoked =
            user_records::revocation(identity, user).map(|(_, ids)| ids.contains(&id.as_str()));
        if self.exists {
            // A password that another tool has replaced keeps its digest entries.
            let still_works =
                !self.ensemble.security.has_sasl() && self.entries.iter().any(|it| it.id == id);
            let is_retired = user_records::retired_ids(identity, user).contains(&id.as_str());
            return !is_applied && !still_works && (is_retired || revoked == Some(true));
        }
        // An earlier release recorded no password, but deleted the Secrets that it had created.
        self.is_being_deleted()
            || self.was_deleted()
                && revoked.unwrap_or(!object_facts::is_ours(
                    &secret.metadata,
                    &self.ensemble.name,
                ))
    }

    /// Whether a path would admit a certificate from before the user's deletion. Certificates are not
    /// all recorded, so one may exist for as long as a client CA of that time is trusted.
    pub(crate) fn may_have_revoked_certificate(&self, trusted: &[Certificate]) -> bool {
        let is_admitted = self.exists
            && self
                .entries
                .iter()
                .any(|it| it.scheme == "x509" && admitted_user(it) == Some(self.user));
        let deletion =
            user_records::revocation(self.identity, self.user).filter(|_| !self.is_being_deleted());
        // Certificates are backdated by one day.
        let is_older = |ca: &Certificate| {
            deletion
                .as_ref()
                .is_none_or(|(time, _)| ca.not_before + DAY_SECONDS <= *time)
        };
        self.was_deleted() && !is_admitted && trusted.iter().any(is_older)
    }

    pub(crate) fn was_deleted(&self) -> bool {
        user_records::revoked_users(self.identity).contains(self.user)
    }

    pub(crate) fn is_being_deleted(&self) -> bool {
        user_records::deleting_users(self.identity).contains(self.user)
    }
}
