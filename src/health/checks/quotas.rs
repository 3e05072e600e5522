//! The rule `filling-quota`, for hard znode quotas that are nearly full. Only `check` runs it.

use crate::ensemble::Observed;
use crate::ensemble::observed::hard_quotas::HardLimit;
use crate::ensemble::observed::hard_quotas::HardQuotas;
use crate::ensemble::observed::hard_quotas::QuotaUnit;
use crate::ensemble::suggestion::command;
use crate::health::danger::high_usage_percent;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::text::Text;

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| match hard_quotas(seen) {
        Some(quotas) => !quotas.is_complete || !quotas.limits.is_empty(),
        None => seen
            .ensemble()
            .is_some_and(|it| it.property("enforceQuota").is_some()),
    },
    unknown_reason: |_, seen| {
        hard_quotas(seen)
            .is_none_or(|it| !it.is_complete)
            .then(|| "not all quotas could be read".to_owned())
    },
};

pub(crate) const FILLING_QUOTA: Rule = Rule {
    id: "filling-quota",
    severity: Severity::Warning,
    fine: "no hard quota is nearly full",
    sees: &[],
    check: filling_quota,
};

fn filling_quota(seen: &Observed) -> Vec<Case> {
    let Some(quotas) = hard_quotas(seen) else {
        return Vec::new();
    };
    let is_high = |it: &&HardLimit| {
        it.limit < it.used || high_usage_percent(it.used.into(), it.limit.into()).is_some()
    };
    let case = |it: &HardLimit| {
        let (severity, effect) = match quotas.is_enforced {
            Some(true) if it.limit <= it.used => {
                (Severity::Warning, "the servers refuse to add more")
            }
            Some(true) => (
                Severity::Warning,
                "the servers will refuse writes beyond it",
            ),
            Some(false) => (
                Severity::Info,
                "the servers ignore it, because they lack enforceQuota=true",
            ),
            None => (
                Severity::Warning,
                "servers with enforceQuota=true refuse writes beyond it",
            ),
        };
        Case::new(format!(
            "{} holds {}, and its hard quota is {}: {effect}",
            it.path,
            it.amount(it.used),
            it.limit
        ))
        .with_severity(severity)
        .with_fix(raise_command(seen, it, it.used))
    };
    quotas.limits.iter().filter(is_high).map(case).collect()
}

/// Returns the command that sets the limit to twice what is needed.
pub(crate) fn raise_command(seen: &Observed, quota: &HardLimit, needed: u64) -> Text {
    let flag = match quota.unit {
        QuotaUnit::Znodes => "--count",
        QuotaUnit::Bytes => "--bytes",
    };
    // An observation of the pods alone has no intent.
    let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let has_superuser = seen.is_managed() || pods.any(|it| it.security.ensemble.is_some());
    command!(
        "kubectl zk znode quota set {} {} {} {}",
        seen.name,
        quota.path.as_str(),
        flag,
        needed.max(1).saturating_mul(2)
    )
    .arg_if(has_superuser, "--superuser")
    .into()
}

fn hard_quotas(seen: &Observed) -> Option<&HardQuotas> {
    seen.inspection.hard_quotas.as_ref()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn a_quota_is_reported_from_eighty_percent() {
        let with = |used, limit| {
            let mut seen = fixture::ensemble(1, 1);
            seen.inspection.hard_quotas = Some(HardQuotas {
                limits: vec![HardLimit {
                    path: "/a b".parse().unwrap(),
                    unit: QuotaUnit::Bytes,
                    used,
                    limit,
                }],
                is_complete: true,
                is_enforced: Some(true),
            });
            finding_lines(&FILLING_QUOTA, &seen).concat()
        };
        assert_eq!([with(79, 100), with(0, 0)], ["", ""]);
        assert_eq!(
            with(80, 100),
            "filling-quota: /a b holds 80 bytes, and its hard quota is 100: the servers will refuse writes beyond it [kubectl zk znode quota set zk '/a b' --bytes 160 --superuser -n default]"
        );
        for full in [with(100, 100), with(1, 0)] {
            assert!(full.contains("refuse to add more"), "{full}");
        }
    }
}
