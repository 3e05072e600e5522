//! How far an unfinished update has come, and whether a change goes back from it.

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::observed::update_record::UpdateProgress;
use crate::ensemble::settings;
use crate::ensemble::settings::pods::DISRUPTION_BUDGET;
use crate::ensemble::settings::servers::OBSERVERS;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::settings::servers::STORAGE_CLASS;

impl Observed {
    pub(crate) fn update_progress(&self) -> Option<&UpdateProgress> {
        self.update_progress.as_ref()
    }

    /// Returns the settings before the unfinished update, if there is one.
    pub(crate) fn intent_before_update(&self) -> Option<&Ensemble> {
        let before = self.intent_before_update.as_deref();
        before.filter(|_| self.updating)
    }

    /// Whether the server's pod, or even its StatefulSet, has yet to get the latest pod template.
    pub(crate) fn lacks_update(&self, member: &Member) -> bool {
        let progress = self.update_progress();
        member.has_outdated_pod() || progress.is_some_and(|it| it.pending.contains(&member.id))
    }

    /// Returns the servers whose present or next pod has the stored settings.
    pub(crate) fn updated_members(&self) -> impl Iterator<Item = &Member> {
        let has_revision = |it: &&Member| it.template_revision().is_some();
        let members = self.members.values().filter(has_revision);
        members.filter(|it| !self.lacks_update(it))
    }

    /// Whether an update is unfinished, and no server is known to have served with its settings.
    pub(crate) fn is_update_unproven(&self) -> bool {
        self.updating
            && !self.update_progress().is_some_and(|it| it.has_served)
            && !self.updated_members().any(|it| self.has_served(it))
    }

    /// Whether all servers have served with an earlier stage of the unfinished TLS migration.
    pub(crate) fn has_passed_tls_stage(&self) -> bool {
        let quorum = |it: &Ensemble| it.security.quorum_tls as usize;
        self.intent_before_update()
            .zip(self.ensemble())
            .is_some_and(|(before, now)| 1 < quorum(before).abs_diff(quorum(now)))
    }

    /// Whether `desired` returns from an unfinished update to the settings before it. The numbers
    /// of servers and the disks may stay as they are.
    pub(crate) fn is_way_back(&self, desired: &Ensemble) -> bool {
        let Some((before, current)) = self.intent_before_update().zip(self.ensemble()) else {
            return false;
        };
        let is_as_before = |other| have_same_settings(before, other);
        // A move to new disks or a change of the users must not count as its own way back.
        is_as_before(desired)
            && (!is_as_before(current)
                || desired.security.sasl_users == before.security.sasl_users
                    && (desired.storage == before.storage || !self.is_moving_disks()))
    }

    /// Takes back what an unfinished update has only implied if `desired` takes back its cause, so
    /// that the earlier flags are a way back. That is the default `initLimit` of a heap, and the TLS
    /// between the servers that came with that of the clients.
    pub(crate) fn take_back_implied(&self, desired: &mut Ensemble) {
        let Some((before, current)) = self.intent_before_update().zip(self.ensemble()) else {
            return;
        };
        if desired.needs_same_init_limit(before) {
            desired.inherit_init_limit(before);
        }
        let earlier = before.security.final_stage();
        if current.security.final_stage().clients.is_on()
            && !desired.security.tls.is_on()
            && !earlier.clients.is_on()
        {
            desired.security.set_stage(earlier);
        }
    }

    /// Whether an update to these settings is unfinished.
    pub(crate) fn is_updating_to(&self, desired: &Ensemble) -> bool {
        self.updating
            && self
                .ensemble()
                .is_some_and(|it| have_same_settings(it, desired))
    }

    /// Whether the unfinished update is itself the way back from another.
    pub(crate) fn is_going_back(&self) -> bool {
        self.ensemble().is_some_and(|it| self.is_way_back(it))
    }
}

/// Ignores the numbers of servers, the disks and the disruption budget.
fn have_same_settings(one: &Ensemble, other: &Ensemble) -> bool {
    let ignored = [
        REPLICAS,
        OBSERVERS,
        STORAGE,
        STORAGE_CLASS,
        DISRUPTION_BUDGET,
    ];
    settings::differing(&in_effect(one), &in_effect(other)).all(|it| ignored.contains(&it.name))
}

/// Spells out the defaults, because a flag may go back to one by naming its value.
fn in_effect(ensemble: &Ensemble) -> Ensemble {
    let mut all = ensemble.clone();
    all.security = all.security.at_goal();
    all.config.extend(ensemble.effective_config());
    all.heap = Some(Quantity::from_mebibytes(ensemble.heap_mebibytes()));
    all.set_cpu_request(ensemble.cpu_request().cloned());
    all
}

impl Member {
    /// Returns `None` without a StatefulSet, and until its controller has seen the latest template.
    pub(crate) fn template_revision(&self) -> Option<&String> {
        self.workload.as_ref()?.revision.as_ref()
    }

    /// Whether the server serves, and the client Service leads to it.
    pub(crate) fn serves_clients(&self) -> bool {
        self.answer().is_some() && self.pod.as_ref().is_some_and(|it| it.ready)
    }
}
