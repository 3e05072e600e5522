//! Decides which flags must allow the changes that a file asks for.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Change;
use crate::ensemble::notation::Consent;
use crate::ensemble::settings::weakenings;
use crate::plan::apply::ownership::is_own;

/// The flags of `apply` that bear on the decision.
#[derive(Clone, Copy)]
pub(crate) struct GivenFlags {
    pub(crate) delete_users: bool,
    pub(crate) replace_disks: bool,
    pub(crate) weaken_security: bool,
    pub(crate) scheduled: bool,
}

/// The effects of a file that need a flag.
pub(crate) struct Risks {
    pub(crate) weakened: BTreeSet<&'static str>,
    deleted_users: Vec<Change>,
    moves_disks: bool,
}

pub(crate) enum Objection {
    /// A scheduled run would replace disks that have changed since the file was applied.
    ChangedDisks,
    /// The missing flags, and the effects that need them.
    MissingFlags(Vec<Consent>, Vec<String>),
}

impl Risks {
    /// `previous` is the intent before an unfinished update that `apply` began. Reverting that
    /// update needs no flag for what it has added.
    pub(crate) fn of(
        previous: Option<&Ensemble>,
        current: &Ensemble,
        desired: &Ensemble,
        users: &[Change],
        moves_disks: bool,
    ) -> Self {
        let mut weakened = weakenings(current, desired);
        let mut deleted_users = users.to_vec();
        deleted_users.retain(|it| it.action == Action::Delete);
        if let Some(previous) = previous {
            weakened = &weakened & &weakenings(previous, desired);
            // The update only unloads such a user. Its deletion still needs the flag afterwards.
            let before = &previous.security.sasl_users;
            if !before.is_empty() || !desired.security.has_sasl() {
                deleted_users
                    .retain(|it| before.contains_key(it.subject.trim_start_matches("user/")));
            }
        }
        Self {
            weakened,
            deleted_users,
            moves_disks,
        }
    }

    /// Whether users or disks will be deleted.
    pub(crate) fn is_destructive(&self) -> bool {
        self.moves_disks || !self.deleted_users.is_empty()
    }

    /// Returns the reason why the file of `record` may not be applied with these flags.
    pub(crate) fn objection(
        &self,
        flags: GivenFlags,
        seen: Option<&Observed>,
        record: &AppliedRecord,
    ) -> Option<Objection> {
        let lacks_disk_flag = self.moves_disks && !flags.replace_disks;
        let applied = seen.and_then(Observed::applied_record);
        if flags.scheduled && applied.is_some_and(|it| it.file == record.file) {
            if self.moves_disks && !seen.is_some_and(is_own) {
                return Some(Objection::ChangedDisks);
            }
            // The run that began the step had the flags, and the next step is checked again.
            if seen.is_some_and(|it| it.change.is_some() && is_own(it)) && !lacks_disk_flag {
                return None;
            }
        }
        let users = self.deleted_users.iter();
        let deleted: Vec<String> = users.map(|it| format!("deletes {}", it.subject)).collect();
        let weakened: Vec<&str> = self.weakened.iter().copied().collect();
        let all = [
            (!deleted.is_empty() && !flags.delete_users)
                .then(|| (Consent::DeleteUsers, deleted.join(", "))),
            lacks_disk_flag.then(|| (Consent::ReplaceDisks, "needs new disks".to_owned())),
            (!weakened.is_empty() && !flags.weaken_security)
                .then(|| (Consent::WeakenSecurity, weakened.join(", "))),
        ];
        let (missing, effects): (Vec<Consent>, Vec<String>) = all.into_iter().flatten().unzip();
        (!missing.is_empty()).then_some(Objection::MissingFlags(missing, effects))
    }
}
