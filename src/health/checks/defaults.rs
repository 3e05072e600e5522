//! Rules for ensembles that lack the defaults of new ones: `no-cpu-request`, `missing-protection`
//! and `old-defaults`. They are informational, so that upgrading the plugin changes no exit code,
//! and they share one fix, so that servers restart once.

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::protection::WHITELIST;
use crate::ensemble::intent::recommended;
use crate::ensemble::observed::Pod;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::CPU;
use crate::ensemble::settings::servers::default_cpu;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::resource_limits::update_advice;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, _| true,
    unknown_reason,
};

fn unknown_reason(rule: &Rule, seen: &Observed) -> Option<String> {
    if rule.id == OLD_DEFAULTS.id {
        return seen
            .ensemble()
            .is_none()
            .then(|| "the intent cannot be read".to_owned());
    }
    seen.members
        .values()
        .all(|it| it.pod.is_none())
        .then(|| "there is no pod".to_owned())
}

pub(super) const NO_CPU_REQUEST: Rule = Rule {
    id: "no-cpu-request",
    severity: Severity::Info,
    fine: "every server requests CPU",
    sees: &[],
    check: no_cpu_request,
};

fn no_cpu_request(seen: &Observed) -> Vec<Case> {
    let ids: Vec<ServerId> = pods_without_cpu(seen).map(|(id, _)| id).collect();
    if ids.is_empty() {
        return Vec::new();
    }
    let what = format!(
        "no CPU is requested for {}: on a busy node, other pods can starve a server until it leaves the quorum{}",
        servers(ids.iter().copied()),
        caution(seen)
    );
    vec![
        Case::new(what)
            .about(ids)
            .with_fix(cpu_flag(seen).and(fix(seen))),
    ]
}

pub(super) const MISSING_PROTECTION: Rule = Rule {
    id: "missing-protection",
    severity: Severity::Info,
    fine: "the ensemble has the protections of a new one",
    sees: &[Source::Intent],
    check: missing_protection,
};

fn missing_protection(seen: &Observed) -> Vec<Case> {
    let is_busy = seen.updating || seen.change.is_some();
    let Some(ensemble) = seen.ensemble().filter(|_| !is_busy) else {
        return Vec::new();
    };
    if !ensemble.needs_upgrade() {
        let words = ensemble.revealing_words();
        let what = format!(
            "{WHITELIST} has {}, so every client can see sessions and paths",
            words.join(", ")
        );
        let case = Case::new(what).with_fix(seen.advice(&CONFIG.remove_entry(WHITELIST)));
        return Vec::from_iter((!words.is_empty()).then_some(case));
    }
    let (is_open, is_fragile) = (!ensemble.is_protected(), !ensemble.has_safeguards());
    let missing = [
        (!ensemble.has_quorum_tls()).then_some("TLS between its servers"),
        is_open.then_some("closed ACLs on the root and the quotas"),
        is_open.then_some("a client port that hides sessions and paths"),
        (is_open && ensemble.admitted_clients().is_none())
            .then_some("a NetworkPolicy that restricts its clients"),
        is_fragile.then_some("room for large transactions"),
        is_fragile.then_some("a member list that Curator ignores"),
        is_fragile.then_some("a day of history"),
    ];
    let what = format!(
        "the ensemble lacks protections of a new one: {}",
        missing.into_iter().flatten().collect::<Vec<_>>().join(", ")
    );
    let update = command!("kubectl zk update {}", seen.name);
    vec![Case::new(what).with_fix(update)]
}

pub(super) const OLD_DEFAULTS: Rule = Rule {
    id: "old-defaults",
    severity: Severity::Info,
    fine: "the ensemble has the current default settings, or its own",
    sees: &[Source::Intent],
    check: old_defaults,
};

fn old_defaults(seen: &Observed) -> Vec<Case> {
    let missing = missing_settings(seen);
    if missing.is_empty() {
        return Vec::new();
    }
    let what = format!(
        "the ensemble lacks settings with which new ones fail over sooner or serve faster: {}{}",
        missing.join(", "),
        caution(seen)
    );
    vec![Case::new(what).with_fix(fix(seen))]
}

fn caution(seen: &Observed) -> &'static str {
    match (cpu_flag(seen), seen.applied_record()) {
        (None, _) => "",
        (_, None) => "; if --cpu leaves a pod Pending on a full node, run `update --undo`",
        (_, Some(_)) => "; if the request leaves a pod Pending on a full node, revert the file",
    }
}

fn fix(seen: &Observed) -> Option<Text> {
    let missing = seen
        .ensemble()
        .into_iter()
        .flat_map(recommended::missing_settings);
    let settings = missing.map(|(key, value)| CONFIG.set_entry(key, value));
    update_advice(seen, cpu_flag(seen).into_iter().chain(settings).collect())
}

/// If the intent has a request already, an update would not add it to the pods.
fn cpu_flag(seen: &Observed) -> Option<SettingChange> {
    let ensemble = seen.ensemble().filter(|it| it.cpu_request().is_none())?;
    pods_without_cpu(seen).next()?;
    let limits = pods_without_cpu(seen).filter_map(|(_, pod)| pod.cpu_limit.clone());
    let request = limits
        .chain(ensemble.cpu_limit.clone())
        .fold(default_cpu(), Ord::min);
    Some(CPU.set(request))
}

fn missing_settings(seen: &Observed) -> Vec<String> {
    let missing = seen
        .ensemble()
        .into_iter()
        .flat_map(recommended::missing_settings);
    missing
        .map(|(key, value)| format!("{key}={value}"))
        .collect()
}

fn pods_without_cpu(seen: &Observed) -> impl Iterator<Item = (ServerId, &Pod)> {
    let pods = seen
        .members
        .values()
        .filter_map(|it| Some((it.id, it.pod.as_ref()?)));
    pods.filter(|(_, pod)| seen.pods_without_cpu.contains(&pod.name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::Ensemble;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    fn without_request() -> Observed {
        let mut seen = fixture::ensemble(3, 3);
        seen.pods_without_cpu = ["zk-server-1-0".to_owned()].into();
        seen
    }

    #[test]
    fn one_update_fixes_both() {
        let seen = without_request();
        let [cpu, settings] =
            [NO_CPU_REQUEST, OLD_DEFAULTS].map(|it| finding_lines(&it, &seen).concat());
        assert!(cpu.starts_with("no-cpu-request: no CPU is requested for server 1:"));
        assert!(settings.starts_with("old-defaults: the ensemble lacks settings"));
        let (_, fix) = cpu.split_once('[').unwrap();
        assert!(fix.starts_with("kubectl zk update zk --cpu 250m --config syncLimit="));
        assert!(settings.ends_with(fix), "{settings}");
        assert!(!finding_lines(&OLD_DEFAULTS, &fixture::ensemble(3, 3))[0].contains("--cpu"));
    }

    #[test]
    fn the_request_is_valid_and_new() {
        let mut seen = without_request();
        *fixture::intent_mut(&mut seen) = Ensemble::recommended(seen.name.clone());
        assert!(finding_lines(&OLD_DEFAULTS, &seen).is_empty());
        assert!(finding_lines(&NO_CPU_REQUEST, &seen)[0].ends_with("[-]"));
        fixture::intent_mut(&mut seen).cpu_limit = "200m".parse().ok();
        assert!(finding_lines(&NO_CPU_REQUEST, &seen)[0].ends_with("zk --cpu 200m -n default]"));
        fixture::make_unmanaged(&mut seen);
        assert!(finding_lines(&NO_CPU_REQUEST, &seen)[0].ends_with("[-]"));
    }

    #[test]
    fn a_fix_that_requests_cpu_warns_of_full_nodes() {
        for rule in [NO_CPU_REQUEST, OLD_DEFAULTS] {
            let said = finding_lines(&rule, &without_request()).concat();
            assert!(
                said.contains("Pending") && said.contains("--undo"),
                "{said}"
            );
        }
        assert!(!finding_lines(&OLD_DEFAULTS, &fixture::ensemble(3, 3))[0].contains("Pending"));
    }

    #[test]
    fn an_earlier_ensemble_is_told_what_it_lacks() {
        let mut seen = fixture::ensemble(3, 3);
        *fixture::intent_mut(&mut seen) = Ensemble::new(seen.name.clone());
        let said = finding_lines(&MISSING_PROTECTION, &seen).concat();
        assert!(
            said.starts_with(
                "missing-protection: the ensemble lacks protections of a new one: TLS"
            )
        );
        assert!(
            said.ends_with("[kubectl zk update zk -n default]"),
            "{said}"
        );
        *fixture::intent_mut(&mut seen) = Ensemble::new(seen.name.clone()).protected();
        assert!(finding_lines(&MISSING_PROTECTION, &seen).is_empty());
    }
}
