//! What admission says to the helper pods of a restore and a backup in a dry run, with the remedy.

pub(crate) const HELPER_REMEDY: &str = "these pods inherit the ensemble's labels, pod labels and CPU limit; \
    add what is required, or have an administrator widen the LimitRange or exempt the label \
    app.kubernetes.io/name=kubectl-zk";

/// The result of creating a pod in a dry run, with the API server's reason.
#[derive(Clone, Debug)]
pub(crate) enum PodTrial {
    Admitted,
    /// The pod meets all rules, but a quota is used up.
    NoRoom(String),
    Rejected(String),
    Unknown(String),
}

#[derive(Clone, Debug)]
pub(crate) struct HelperTrials {
    pub(crate) restore: PodTrial,
    pub(crate) backup: PodTrial,
    /// The arguments of `backup NAME` that write the existing schedule again.
    pub(crate) schedule_flags: Option<Vec<String>>,
}

impl HelperTrials {
    /// A restore needs no room, because it stops the servers first.
    pub(crate) fn restore_problem(&self) -> Option<String> {
        let PodTrial::Rejected(why) = &self.restore else {
            return None;
        };
        Some(format!(
            "Kubernetes would reject the pod of a restore: {why}; {HELPER_REMEDY}"
        ))
    }

    pub(crate) fn backup_problem(&self) -> Option<String> {
        match &self.backup {
            PodTrial::Rejected(why) => Some(format!(
                "Kubernetes would reject the pod of a scheduled backup: {why}; {HELPER_REMEDY}"
            )),
            PodTrial::NoRoom(why) => Some(format!(
                "no scheduled backup can start until its pod fits: {why}"
            )),
            PodTrial::Admitted | PodTrial::Unknown(_) => None,
        }
    }

    pub(crate) fn unknown_reason(&self) -> Option<String> {
        match (&self.restore, &self.backup) {
            (PodTrial::Unknown(why), _) | (_, PodTrial::Unknown(why)) => Some(why.clone()),
            _ => None,
        }
    }
}
