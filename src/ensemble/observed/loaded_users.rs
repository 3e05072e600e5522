//! Compares the SASL users of the pods and of their templates with a desired password revision.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::user_logins::Revisions;

impl Observed {
    /// Returns the SASL users of each pod template, if the ensemble has SASL.
    pub(crate) fn template_users(&self) -> impl Iterator<Item = (&ServerId, &Revisions)> {
        self.template_users.iter()
    }

    /// Returns the SASL users with which each pod was created.
    pub(crate) fn pod_users(&self) -> impl Iterator<Item = (&ServerId, &Revisions)> {
        let members = self.members.iter();
        members.filter_map(|(id, it)| Some((id, &it.pod.as_ref()?.security.sasl_users)))
    }

    /// Whether a pod has the start script of an earlier release, which fails on a password with `${`.
    pub(crate) fn expands_passwords(&self) -> bool {
        let mut pods = self.members.values().filter_map(|it| it.pod.as_ref());
        pods.any(|it| it.security.has_sasl && !it.security.tests_secrets)
    }
}

/// Returns the servers that do not have this revision of a user. `None` stands for no such user.
pub(crate) fn differing<'a>(
    servers: impl Iterator<Item = (&'a ServerId, &'a Revisions)>,
    user: &str,
    revision: Option<u32>,
) -> BTreeSet<ServerId> {
    let others = servers.filter(|(_, users)| users.get(user).copied() != revision);
    others.map(|(id, _)| *id).collect()
}
