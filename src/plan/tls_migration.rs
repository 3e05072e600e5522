//! Splits an update of the TLS mode into rolling restarts.
//!
//! Two servers can connect only if their stages are the same or neighbours in this order: off,
//! accepting, connecting, and then both or only (ZooKeeper Administrator's Guide, "Upgrading
//! existing non-TLS cluster with no downtime").

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::intent::security_settings::TlsStage;

/// Returns the stage closest to `goal` that can connect to all of `present`.
fn next_stage(present: &[TlsStage], goal: TlsStage) -> TlsStage {
    let levels = || present.iter().copied().map(TlsStage::level);
    let lowest = levels().max().unwrap_or(0).saturating_sub(1);
    let highest = levels().min().map_or(goal.level(), |it| it + 1);
    match goal.level().min(highest).max(lowest) {
        next if next == goal.level() => goal,
        next => TlsStage::ALL[next],
    }
}

/// Returns the desired state of the next rolling restart, which is `desired` itself for the last.
pub(crate) fn next_pass(seen: &Observed, desired: &Ensemble) -> Ensemble {
    let current = &seen.ensemble().unwrap_or(desired).security;
    let mut present = vec![current.tls];
    for member in seen.members.values() {
        if let Some(workload) = &member.workload {
            present.push(workload.tls);
            present.extend(member.pod.as_ref().map(|it| it.security.tls));
        }
    }
    let (mut pass, goal) = (desired.clone(), desired.security.tls);
    pass.security.tls = next_stage(&present, goal);
    if pass.security.tls != goal {
        pass.security.tls_goal = Some(goal);
        if !goal.is_on() {
            pass.security.tls_secret.clone_from(&current.tls_secret);
            pass.security.tls_names.clone_from(&current.tls_names);
        }
    }
    pass
}

/// Describes what is true after a pass.
pub(crate) fn describe(stage: TlsStage) -> &'static str {
    match stage {
        TlsStage::Off => "every port is plaintext",
        TlsStage::Accepting => {
            "every port accepts TLS, and servers connect to each other in plaintext"
        }
        TlsStage::Connecting => {
            "servers connect to each other with TLS, and still accept plaintext"
        }
        TlsStage::Both => "the quorum ports require TLS, and clients may use TLS or plaintext",
        TlsStage::Only => "servers and clients must use TLS",
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::ensemble::intent::security_settings::SecuritySettings;

    /// Judges by the keys that ZooKeeper gets, independently of `level`.
    fn can_connect(from: TlsStage, to: TlsStage) -> bool {
        let is_set = |tls, key: &str| {
            let keys = SecuritySettings {
                tls,
                ..SecuritySettings::default()
            }
            .fixed_keys();
            keys.get(key).is_some_and(|it| it == "true")
        };
        is_set(to, "portUnification") || is_set(from, "sslQuorum") == is_set(to, "sslQuorum")
    }

    #[test]
    fn servers_can_always_connect_whenever_the_goal_changes() {
        let (mut pending, mut visited) = (vec![[TlsStage::Off; 3]], BTreeSet::new());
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
            for goal in [TlsStage::Off, TlsStage::Both, TlsStage::Only] {
                let next = next_stage(&servers, goal);
                assert_eq!(next_stage(&[next_stage(&[next], goal)], goal), goal);
                for restarted in 0..3 {
                    let mut after = servers;
                    after[restarted] = next;
                    pending.push(after);
                }
            }
        }
        assert!(visited.contains(&[TlsStage::Only; 3]));
    }
}
