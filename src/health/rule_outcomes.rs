//! Evaluates every rule for `check`, distinguishing a pass from an unknown or skipped result.

use std::collections::BTreeMap;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Origin;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::inspection::AdminReport;
use crate::ensemble::observed::inspection::LargestSession;
use crate::ensemble::permission::listed;
use crate::ensemble::permission::sorted_unique;
use crate::health::checks::GROUPS;
use crate::health::checks::admin_server::shared_transaction;
use crate::health::checks::preconditions;
use crate::health::checks::required_objects::is_settled;
use crate::health::checks::znodes::incomplete_scan_reason;
use crate::health::finding::Finding;
use crate::health::rule::DURING_ADOPTION;
use crate::health::rule::Group;
use crate::health::rule::Rule;
use crate::health::rule::Source;

/// The rules that have other evidence for a third-party ensemble than the objects that they list.
const ALSO_OF_THIRD_PARTIES: [&str; 2] = ["filling-disk", "no-purge"];

/// A rule and its outcome.
#[derive(Clone, Debug)]
pub(crate) struct Reviewed {
    /// The title of the rule's group.
    pub(crate) group: &'static str,
    /// The evaluated rule.
    pub(crate) rule: &'static Rule,
    /// The result of the evaluation.
    pub(crate) outcome: Outcome,
}

/// The result of evaluating a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// The rule passed.
    Fine,
    /// The rule produced findings.
    Found(Vec<Finding>),
    /// The rule found nothing, but its input was incomplete for the given reason.
    Unknown(String),
    /// The rule does not apply to this ensemble, for the given reason.
    Skipped(&'static str),
}

/// Evaluates all rules. Those for third-party ensembles, TLS and SASL are included only where they apply.
pub(crate) fn review(seen: &Observed) -> Vec<Reviewed> {
    let applies = |it: &Reviewed| {
        if let Some(conditions) = preconditions(it.rule) {
            (conditions.applies)(it.rule, seen) || matches!(it.outcome, Outcome::Found(_))
        } else {
            seen.is_third_party() || !it.rule.sees.contains(&Source::Maker)
        }
    };
    let of_group = |group: &'static Group| {
        group.rules.iter().map(move |rule| Reviewed {
            group: group.title,
            rule,
            outcome: outcome(group, rule, seen),
        })
    };
    GROUPS.iter().flat_map(of_group).filter(applies).collect()
}

fn outcome(group: &Group, rule: &Rule, seen: &Observed) -> Outcome {
    let findings = rule.findings(seen);
    if !findings.is_empty() {
        return Outcome::Found(findings);
    }
    if seen.unfinished_adoption().is_some() && !DURING_ADOPTION.contains(&rule.id) {
        return Outcome::Skipped("an adoption is in progress");
    }
    let is_managed_only = rule.sees.iter().any(|it| it.is_managed_only());
    match seen.origin() {
        Origin::ThirdParty if ALSO_OF_THIRD_PARTIES.contains(&rule.id) => {}
        Origin::ThirdParty if group.is_of_hand_made || is_managed_only => {
            return Outcome::Skipped("another tool made the ensemble");
        }
        Origin::Managed if group.is_of_hand_made => {
            return Outcome::Skipped("kubectl zk created the ensemble");
        }
        Origin::Manual if is_managed_only => {
            return Outcome::Skipped("the ensemble was made by hand");
        }
        _ => {}
    }
    if rule.sees.contains(&Source::Backups)
        && seen.inspection.backups.is(&None)
        && !seen.has_backup_schedule()
    {
        return Outcome::Skipped("there is no schedule");
    }
    if rule.sees.contains(&Source::Zones) && seen.inspection.zones.is(&BTreeMap::new()) {
        return Outcome::Skipped("the servers' nodes are in no zone");
    }
    if rule.sees.contains(&Source::Volumes) && seen.inspection.volumes.is_none() {
        return Outcome::Skipped("add --df to measure it");
    }
    unknown_reason(rule, seen)
        .or_else(|| (preconditions(rule)?.unknown_reason)(rule, seen))
        .map_or(Outcome::Fine, Outcome::Unknown)
}

/// Explains why a rule's input is incomplete, if it is.
fn unknown_reason(rule: &Rule, seen: &Observed) -> Option<String> {
    let resources = rule.sees.iter().filter_map(|it| it.resource());
    let resources: Vec<&str> = resources.collect();
    let of_it = |right: &Permission| resources.iter().any(|it| right.applies_to(it));
    let missing = sorted_unique(seen.missing_rights.iter().filter(|it| of_it(it)).cloned());
    if !missing.is_empty() {
        return Some(format!("these rights are missing: {}", listed(&missing)));
    }
    rule.sees
        .iter()
        .find_map(|source| unavailable_reason(*source, seen))
}

pub(super) fn unavailable_reason(source: Source, seen: &Observed) -> Option<String> {
    let report = |it: &Member| seen.inspection.admins.get(&it.id);
    let silent = |is_silent: &dyn Fn(&Member) -> bool, how: &str| {
        let ids = seen.members.values().filter(|it| is_silent(it));
        let ids: Vec<ServerId> = ids.map(|member| member.id).collect();
        (!ids.is_empty()).then(|| format!("{} {how}", servers(ids.into_iter())))
    };
    let has_admin_server = seen.ensemble().is_none_or(Ensemble::has_admin_server);
    match source {
        Source::Admins | Source::Clocks if !has_admin_server => {
            Some("admin.enableServer=false turns off the AdminServer, which reports it".to_owned())
        }
        Source::Answers if seen.members.is_empty() => Some("there is no server".to_owned()),
        Source::Answers => silent(&was_not_probed, "could not be asked")
            .or_else(|| silent(&|it| it.answer().is_none(), "did not serve")),
        Source::Members if !seen.knows_voters() => {
            Some("no server tells the member list".to_owned())
        }
        Source::Latencies => silent(&|it| has_no_latencies(seen, it), "did not report it"),
        Source::Znodes => match &seen.inspection.znodes {
            Fact::Unknown => Some("the znodes could not be looked at".to_owned()),
            Fact::Known(znodes) => incomplete_scan_reason(znodes),
        },
        Source::Admins => silent(
            &|it| it.answer().is_some() && report(it).is_none(),
            "did not report it",
        ),
        Source::Sessions => silent(
            &|it| report(it).is_some_and(has_unlisted_paths),
            "did not list them by session",
        ),
        Source::Clocks => silent(
            &|it| it.answer().is_some() && report(it).is_none_or(|it| it.ahead.is_none()),
            "did not tell the time",
        ),
        Source::Counts => silent(
            &|it| it.answer().is_some_and(|it| it.monitor.is_none()),
            "did not answer mntr",
        ),
        Source::Snapshots => silent(
            &|it| {
                it.answer()
                    .is_some_and(|it| AdminReport::STALE_SNAPSHOT_TXNS <= it.zxid.counter())
                    && report(it).is_none_or(|it| it.snapshot.is_none())
            },
            "did not report it",
        ),
        Source::Volumes => seen
            .inspection
            .volumes
            .iter()
            .flatten()
            .find_map(|(id, it)| Some(format!("server {id}: {}", it.as_ref().err()?))),
        Source::Digests if seen.has_digest_mismatches() && shared_transaction(seen).is_none() => {
            Some("they tell no digest of the same transaction yet".to_owned())
        }
        Source::Zones if seen.inspection.zones == Fact::Unknown => {
            Some("the nodes could not be looked at (get nodes)".to_owned())
        }
        Source::Policies if seen.inspection.barriers == Fact::Unknown => {
            Some("the policies could not be read (list networkpolicies)".to_owned())
        }
        Source::TheirServices if seen.maker.as_ref()?.reach.is_none() => {
            Some("the Services could not be listed, or there is no pod".to_owned())
        }
        Source::TheirBudgets if seen.maker.as_ref()?.budgets.is_none() => Some(
            "the PodDisruptionBudgets could not be listed, or one has no current status".to_owned(),
        ),
        Source::Properties => {
            let told = &seen.maker.as_ref()?.properties;
            let port = seen.admin_port(*seen.members.keys().find(|id| !told.contains_key(id))?);
            silent(
                &|it| !told.contains_key(&it.id),
                &format!("did not answer at port {port}; --admin-port names another"),
            )
        }
        Source::Events if seen.inspection.evictions == Fact::Unknown => {
            Some("events could not be looked at (list events)".to_owned())
        }
        Source::Settled if !is_settled(seen) => {
            Some("the ensemble is not complete, or is being changed".to_owned())
        }
        _ => source.unread_object(seen),
    }
}

fn was_not_probed(member: &Member) -> bool {
    !matches!(member.probe, Probe::Answered(_) | Probe::NotServing)
}

fn has_unlisted_paths(report: &AdminReport) -> bool {
    let shares = [report.watches, report.ephemerals];
    shares
        .iter()
        .any(|it| matches!(it, LargestSession::Unlisted(_)))
}

fn has_no_latencies(seen: &Observed, member: &Member) -> bool {
    let monitor = member.answer().and_then(|answer| answer.monitor.as_ref());
    monitor.is_none_or(|monitor| monitor.slow_write.is_none())
        && seen
            .inspection
            .metrics
            .get(&member.id)
            .is_none_or(|it| it.write_latency.is_none())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::Ensemble;
    use crate::ensemble::Version;
    use crate::ensemble::observed::Claim;
    use crate::ensemble::observed::data_comparison::Comparison;
    use crate::ensemble::observed::fixture;
    use crate::ensemble::observed::identity::Identity;
    use crate::ensemble::observed::server_metrics::ServerMetrics;
    use crate::ensemble::rejection::Rejections;
    use crate::ensemble::settings::servers::DEFAULT_IMAGE;

    /// Counts the outcomes: fine, found, unknown, skipped.
    fn counts(seen: &Observed) -> [usize; 4] {
        let mut counts = [0; 4];
        for reviewed in review(seen) {
            let kind = match reviewed.outcome {
                Outcome::Fine => 0,
                Outcome::Found(_) => 1,
                Outcome::Unknown(_) => 2,
                Outcome::Skipped(_) => 3,
            };
            counts[kind] += 1;
        }
        counts
    }

    fn of(id: &str, seen: &Observed) -> Outcome {
        let mut all = review(seen).into_iter();
        all.find(|it| it.rule.id == id).unwrap().outcome
    }

    /// Returns a complete observation of a settled ensemble.
    fn complete_observation() -> Observed {
        let mut seen = fixture::ensemble(3, 3);
        (seen.sealed, seen.inspection.identity) =
            (Fact::Known(true), Fact::Known(Some(Identity::default())));
        for member in seen.members.values_mut() {
            let monitor = &mut fixture::response_mut(member).monitor;
            let monitor = monitor.get_or_insert_default();
            (monitor.slow_write, monitor.data_size, monitor.uptime) = (Some(0), Some(0), Some(0));
            monitor.slow_sync = Some(0);
            member.claim = Some(Claim {
                size: "8Gi".to_owned(),
                marked: true,
                ..Claim::default()
            });
        }
        seen.inspection.metrics = Fact::Known(
            seen.members
                .keys()
                .map(|id| (*id, ServerMetrics::default()))
                .collect(),
        );
        seen.inspection.data = Fact::Known(
            [2, 3]
                .map(|id| (ServerId::any(id), Comparison::Same))
                .into(),
        );
        *fixture::intent_mut(&mut seen) = Ensemble::recommended(seen.name.clone()).protected();
        seen.inspection.rejections = Some(Rejections::default());
        for member in seen.members.values_mut() {
            fixture::response_mut(member).version = Version::of_image(DEFAULT_IMAGE);
        }
        seen
    }

    #[test]
    fn digests_are_unknown_without_a_followers_metrics() {
        let mut seen = complete_observation();
        fixture::response_mut(seen.members.values_mut().last().unwrap()).monitor = None;
        assert!(matches!(of("digest-mismatch", &seen), Outcome::Unknown(_)));
    }

    #[test]
    fn a_healthy_ensemble_passes_every_applicable_rule() {
        // The rules for certificates and backups have their own fixtures. This one has neither.
        let backups = of("no-backups", &complete_observation());
        assert!(matches!(backups, Outcome::Found(_)));
        let [fine, found, unknown, skipped] = counts(&complete_observation());
        assert!(
            50 < fine && (found, unknown, skipped) == (1, 4, 5),
            "{:?}",
            counts(&complete_observation())
        );
    }

    #[test]
    fn unevaluated_rules_are_unknown() {
        let mut seen = complete_observation();
        seen.updating = true;
        let changed = "the ensemble is not complete, or is being changed";
        assert_eq!(
            of("client-service", &seen),
            Outcome::Unknown(changed.to_owned())
        );
        let seen = fixture::ensemble(3, 1);
        let lost = "servers 2 and 3 could not be asked";
        assert_eq!(of("unsynced", &seen), Outcome::Unknown(lost.to_owned()));
        let mut seen = complete_observation();
        for member in seen.members.values_mut() {
            member.probe = Probe::NotServing;
        }
        let lost = "servers 1, 2 and 3 did not serve";
        assert_eq!(of("unsynced", &seen), Outcome::Unknown(lost.to_owned()));
    }

    #[test]
    fn a_rule_is_unknown_if_the_fact_that_makes_it_apply_is() {
        let ids = ["open-user-znodes", "backup-access"];
        let mut seen = complete_observation();
        assert!(review(&seen).iter().all(|it| !ids.contains(&it.rule.id)));
        (seen.inspection.identity, seen.inspection.backups) = (Fact::Unknown, Fact::Unknown);
        let reasons = [
            "Secret zk-identity could not be looked at (get secrets)",
            "CronJob zk-backup could not be looked at (get cronjobs)",
        ];
        assert_eq!(
            ids.map(|id| of(id, &seen)),
            reasons.map(|it| Outcome::Unknown(it.to_owned()))
        );
    }

    #[test]
    fn rules_with_unreadable_inputs_are_unknown() {
        let mut seen = fixture::ensemble(3, 2);
        assert_eq!(
            of("two-leaders", &seen),
            Outcome::Unknown("server 3 could not be asked".to_owned())
        );
        assert_eq!(of("restarted", &seen), Outcome::Fine);
        seen.missing_rights = vec![Permission::new("list", "poddisruptionbudgets.policy")];
        let right = "these rights are missing: list poddisruptionbudgets.policy";
        assert_eq!(of("no-budget", &seen), Outcome::Unknown(right.to_owned()));
        fixture::make_unmanaged(&mut seen);
        assert_eq!(
            of("no-budget", &seen),
            Outcome::Skipped("the ensemble was made by hand")
        );
    }
}
