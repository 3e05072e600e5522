//! Splits a change of TLS into rolling restarts.
//!
//! Two servers can connect only if the stages of their quorum ports are the same or neighbours
//! (ZooKeeper Administrator's Guide, "Upgrading existing non-TLS cluster with no downtime").
//! Clients can move only while their old and their new port are open.

use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::intent::tls_stage::QuorumTls;
use crate::ensemble::intent::tls_stage::TlsStage;
use crate::ensemble::observed::Observed;

/// Returns the stage closest to `goal` that can run beside all of `present`. The client ports get
/// their mode last.
fn next_stage(present: &[TlsStage], goal: TlsStage) -> TlsStage {
    let levels = || present.iter().map(|it| it.quorum as usize);
    let lowest = levels().max().unwrap_or(0).saturating_sub(1);
    let highest = levels().min().map_or(goal.quorum as usize, |it| it + 1);
    let quorum = QuorumTls::ALL[(goal.quorum as usize).min(highest).max(lowest)];
    let modes = || present.iter().map(|it| it.clients);
    let skips_both = modes().any(|it| 1 < (it as usize).abs_diff(goal.clients as usize));
    let is_early = quorum != goal.quorum && modes().any(|it| it != goal.clients);
    let clients = if skips_both || is_early {
        ClientTls::Both
    } else {
        goal.clients
    };
    TlsStage { clients, quorum }
}

/// Returns the desired state of the next rolling restart, which is `desired` itself for the last.
pub(crate) fn next_pass(seen: &Observed, desired: &Ensemble) -> Ensemble {
    let current = &seen.ensemble().unwrap_or(desired).security;
    let mut present = vec![current.stage()];
    for member in seen.members.values() {
        if let Some(workload) = &member.workload {
            present.push(workload.tls);
            present.extend(member.pod.as_ref().map(|it| it.security.stage()));
        }
    }
    let (mut pass, goal) = (desired.clone(), desired.security.stage());
    // A single server has no peer, and each of its restarts is an outage.
    if seen.members.len() == 1 && desired.roles().len() == 1 {
        for stage in &mut present {
            stage.quorum = goal.quorum;
        }
    }
    let next = next_stage(&present, goal);
    pass.security.set_stage(next);
    if next != goal {
        pass.security.tls_goal = Some(goal);
        if !goal.clients.is_on() {
            pass.security.tls_secret.clone_from(&current.tls_secret);
            pass.security.tls_names.clone_from(&current.tls_names);
        }
    }
    pass
}

/// Describes what a pass changes.
pub(crate) fn describe(before: TlsStage, after: TlsStage) -> String {
    let quorum = match after.quorum {
        QuorumTls::Off => "servers connect to each other in plaintext",
        QuorumTls::Accepting => "servers accept TLS, and connect to each other in plaintext",
        QuorumTls::Connecting => {
            "servers connect to each other with TLS, and still accept plaintext"
        }
        QuorumTls::Required => "servers require TLS of each other",
    };
    let clients = match after.clients {
        ClientTls::Off => "clients must use plaintext",
        ClientTls::Both => "clients may use TLS or plaintext",
        ClientTls::Only => "clients must use TLS",
    };
    let changed = [
        (before.quorum != after.quorum).then_some(quorum),
        (before.clients != after.clients).then_some(clients),
    ];
    changed.into_iter().flatten().collect::<Vec<_>>().join("; ")
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::ensemble::intent::security_settings::SecuritySettings;

    /// Judges by the keys that ZooKeeper gets.
    fn can_connect(from: TlsStage, to: TlsStage) -> bool {
        let is_set = |stage, key: &str| {
            let mut settings = SecuritySettings::default();
            settings.set_stage(stage);
            settings
                .fixed_keys()
                .get(key)
                .is_some_and(|it| it == "true")
        };
        is_set(to, "portUnification") || is_set(from, "sslQuorum") == is_set(to, "sslQuorum")
    }

    #[test]
    fn servers_can_always_connect_whenever_the_goal_changes() {
        let closed = ClientTls::ALL.map(|clients| TlsStage {
            clients,
            quorum: QuorumTls::Required,
        });
        let (mut pending, mut visited) = (vec![[TlsStage::default(); 3]], BTreeSet::new());
        while let Some(servers) = pending.pop() {
            if !visited.insert(servers) {
                continue;
            }
            assert!(
                servers
                    .iter()
                    .all(|from| servers.iter().all(|to| can_connect(*from, *to))),
                "{servers:?}"
            );
            for goal in closed.into_iter().chain([TlsStage::default()]) {
                let next = next_stage(&servers, goal);
                let (word, quorum) = next.words();
                assert_eq!(TlsStage::from_words(word, quorum), Some(next));
                assert!(
                    next.quorum.is_on() || !next.clients.is_on(),
                    "{servers:?} {next:?}"
                );
                assert_eq!(next_stage(&[next_stage(&[next], goal)], goal), goal);
                for restarted in 0..3 {
                    let mut after = servers;
                    after[restarted] = next;
                    pending.push(after);
                }
            }
        }
        assert!(closed.iter().all(|it| visited.contains(&[*it; 3])));
    }
}
