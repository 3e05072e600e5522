//! Rules for the ways in which a server runs out of memory although its data is small. They report
//! `heap-over-limit` and `growing-metrics`. Holds the heap that Prometheus metrics take for each
//! top-level znode, and the limit on the number of those names.

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::count;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::heap_flags;
use crate::ensemble::observed::server_metrics::ServerMetrics;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::access::METRICS;
use crate::ensemble::settings::servers::HEAP;
use crate::health::checks::data_and_sessions::data_and_heap;
use crate::health::danger::HEAP_PER_DATA;
use crate::health::danger::METRICS_PERCENT;
use crate::health::danger::metrics_fill_heap;
use crate::health::finding::Severity;
use crate::health::resource_limits::has_resource_drift;
use crate::health::resource_limits::limits_below_heap;
use crate::health::resource_limits::update_advice;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |rule, seen| rule.id != GROWING_METRICS.id || seen.has_prometheus_provider(),
    unknown_reason,
};

fn unknown_reason(rule: &Rule, seen: &Observed) -> Option<String> {
    if seen.is_managed() && seen.ensemble().is_none() {
        return Some("the intent cannot be read".to_owned());
    }
    if !limits_below_heap(seen).is_empty() {
        return Some("the heap does not fit into the memory limit".to_owned());
    }
    let ids = seen.members.keys().copied();
    let silent: Vec<ServerId> = ids
        .filter(|id| MetricsUsage::of(seen, *id).is_none())
        .collect();
    (rule.id == GROWING_METRICS.id && !silent.is_empty())
        .then(|| format!("{} did not report it", servers(silent.into_iter())))
}

pub(super) const HEAP_OVER_LIMIT: Rule = Rule {
    id: "heap-over-limit",
    severity: Severity::Warning,
    fine: "the heap fits into every pod's memory limit",
    sees: &[Source::Intent, Source::Settled],
    check: heap_over_limit,
};

fn heap_over_limit(seen: &Observed) -> Vec<Case> {
    let (ids, limits): (Vec<ServerId>, Vec<&Quantity>) =
        limits_below_heap(seen).into_iter().unzip();
    let Some((ensemble, limit)) = seen.ensemble().zip(limits.into_iter().min()) else {
        return Vec::new();
    };
    let what = format!(
        "the memory limit of {} is {limit}, not the ensemble's {}, which is too little for a heap of {}Mi: the kernel kills a server as its heap fills",
        servers(ids.iter().copied()),
        ensemble.memory,
        ensemble.effective_heap_mebibytes()
    );
    vec![
        Case::new(what)
            .about(ids)
            .with_fix(fit_heap_command(seen, ensemble, limit)),
    ]
}

/// Reverts an external edit, or else lowers the heap if the data and the JVM flags allow that.
fn fit_heap_command(seen: &Observed, ensemble: &Ensemble, limit: &Quantity) -> Option<Text> {
    if has_resource_drift(seen) {
        return update_advice(seen, SettingChange::default());
    }
    let admitted = Ensemble {
        memory: limit.clone(),
        heap: None,
        jvm_flags: heap_flags::without_maximum(&ensemble.jvm_flags),
        ..ensemble.clone()
    };
    let size = admitted.heap_mebibytes();
    let works = admitted.validate().is_ok()
        && admitted.check_jvm_heap().is_ok()
        && data_and_heap(seen).is_some_and(|(data, _)| HEAP_PER_DATA * i128::from(data) < size);
    let change = Some(ensemble.set_stated_heap(size)).filter(|it| !it.is_empty());
    let change = change.unwrap_or_else(|| HEAP.set(format!("{size}Mi")));
    update_advice(seen, change.urgent()).filter(|_| works)
}

pub(crate) const GROWING_METRICS: Rule = Rule {
    id: "growing-metrics",
    severity: Severity::Warning,
    fine: "the metrics of top-level znodes take less than a quarter of the heap",
    sees: &[Source::Answers],
    check: growing_metrics,
};

/// The heap that the Prometheus provider keeps for the reads of a top-level name, and again for its
/// writes, in bytes. A heap of 307 MiB was full after 14,200 such summaries.
pub(crate) const BYTES_PER_SUMMARY: u64 = 22_000;

/// The number of names that is reported with any heap. About twice as many exceed the size of
/// `mntr` that the plugin reads.
const MAX_NAMES: u64 = 10_000;

pub(crate) fn metrics_bytes(metrics: &ServerMetrics) -> u64 {
    (metrics.read_names + metrics.written_names) * BYTES_PER_SUMMARY
}

/// The heap that one server's metrics take.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct MetricsUsage {
    percent: u64,
    names: u64,
    fills_heap: bool,
    text: String,
    id: ServerId,
}

impl MetricsUsage {
    fn of(seen: &Observed, id: ServerId) -> Option<Self> {
        let metrics = seen.inspection.metrics.get(&id)?;
        let intended = seen
            .ensemble()
            .and_then(|it| u64::try_from(it.effective_heap_mebibytes() << 20).ok());
        let heap = intended.or(metrics.heap)?;
        let bytes = metrics_bytes(metrics);
        let names = metrics.read_names.max(metrics.written_names);
        Some(Self {
            percent: (100 * bytes).checked_div(heap)?,
            names,
            fills_heap: metrics_fill_heap(bytes, heap.into()),
            text: format!(
                "about {}Mi of a heap of {}Mi for {}",
                bytes >> 20,
                heap >> 20,
                count(names, "top-level name")
            ),
            id,
        })
    }

    fn all(seen: &Observed) -> impl Iterator<Item = Self> {
        seen.members.keys().filter_map(|id| Self::of(seen, *id))
    }
}

fn growing_metrics(seen: &Observed) -> Vec<Case> {
    let high = || MetricsUsage::all(seen).filter(|it| it.fills_heap || MAX_NAMES <= it.names);
    let Some(MetricsUsage { text, id, .. }) = high().max() else {
        return Vec::new();
    };
    let what = format!(
        "the Prometheus metrics of server {id} take {text}, and deleting a znode frees nothing: give clients a chroot and restart the servers, or turn the metrics off, but first remove the alert rules, or ZooKeeperNotScraped keeps firing"
    );
    let fix = seen
        .ensemble()
        .and(update_advice(seen, METRICS.set(false).urgent()));
    vec![Case::new(what).about(high().map(|it| it.id)).with_fix(fix)]
}

pub(super) fn metrics_measurement(seen: &Observed) -> Option<String> {
    let MetricsUsage { text, .. } = MetricsUsage::all(seen).max()?;
    Some(format!("{text}; limit {METRICS_PERCENT} %"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::fixture;
    use crate::ensemble::observed::server_metrics::ServerMetrics;
    use crate::health::checks::data_and_sessions::FILLING_HEAP;
    use crate::health::checks::tests::finding_lines;
    use crate::health::rule_outcomes::Outcome;
    use crate::health::rule_outcomes::review;

    /// One server with a heap of 614Mi.
    fn server(limit: &str, data_mebibytes: u64, names: u64) -> Observed {
        let mut seen = fixture::ensemble(1, 1);
        let member = seen.members.values_mut().next().unwrap();
        member.pod.as_mut().unwrap().memory_limit = limit.parse().ok();
        fixture::response_mut(member)
            .monitor
            .as_mut()
            .unwrap()
            .data_size = Some(data_mebibytes << 20);
        let metrics = ServerMetrics {
            read_names: names,
            written_names: names,
            ..ServerMetrics::default()
        };
        seen.inspection.metrics = Fact::Known([(ServerId::any(1), metrics)].into());
        seen
    }

    fn approvals(seen: &Observed) -> usize {
        review(seen)
            .iter()
            .filter(|it| it.rule.fine.contains("heap") && it.outcome == Outcome::Fine)
            .count()
    }

    #[test]
    fn a_lowered_limit_is_reported_and_nothing_approves_the_heap() {
        let (enough, mut lowered) = (server("683Mi", 0, 0), server("682Mi", 0, 0));
        assert!(finding_lines(&HEAP_OVER_LIMIT, &enough).is_empty());
        assert_eq!(
            finding_lines(&HEAP_OVER_LIMIT, &lowered),
            [
                "heap-over-limit: the memory limit of server 1 is 682Mi, not the ensemble's 1Gi, which is too little for a heap of 614Mi: the kernel kills a server as its heap fills [kubectl zk update zk --heap 409Mi -n default]"
            ]
        );
        assert_eq!((approvals(&enough), approvals(&lowered)), (2, 0));
        lowered.updating = true;
        assert!(finding_lines(&HEAP_OVER_LIMIT, &lowered).is_empty());
    }

    #[test]
    fn no_heap_is_advised_that_would_fail() {
        let (large, mut flagged) = (server("600Mi", 300, 0), server("600Mi", 0, 0));
        fixture::intent_mut(&mut flagged).jvm_flags = "-Xms600m".to_owned();
        for (rule, seen) in [
            (HEAP_OVER_LIMIT, &large),
            (FILLING_HEAP, &large),
            (HEAP_OVER_LIMIT, &flagged),
        ] {
            assert!(finding_lines(&rule, seen)[0].ends_with("[-]"));
        }
    }

    #[test]
    fn metrics_at_a_quarter_of_the_heap() {
        let with = |names| finding_lines(&GROWING_METRICS, &server("1Gi", 0, names)).concat();
        assert_eq!(with(3658), "");
        assert!(with(3659).starts_with(
            "growing-metrics: the Prometheus metrics of server 1 take about 153Mi of a heap of \
             614Mi for 3659 top-level names"
        ));
        assert!(with(3659).ends_with("[kubectl zk update zk --metrics=false -n default]"));
    }

    #[test]
    fn no_heap_is_advised_for_data_of_unknown_size() {
        let mut seen = server("600Mi", 0, 0);
        fixture::response_mut(seen.members.values_mut().next().unwrap()).monitor = None;
        assert!(finding_lines(&HEAP_OVER_LIMIT, &seen)[0].ends_with("[-]"));
    }

    #[test]
    fn the_alert_rules_go_before_the_metrics() {
        let said = finding_lines(&GROWING_METRICS, &server("1Gi", 0, 4000)).concat();
        assert!(said.contains("first remove the alert rules"), "{said}");
    }

    #[test]
    fn metrics_in_a_large_heap_are_reported_while_they_can_be_read() {
        for (names, findings) in [(9_999, 0), (10_000, 1)] {
            let mut seen = server("16Gi", 0, names);
            fixture::intent_mut(&mut seen).memory = "16Gi".parse().unwrap();
            assert_eq!(finding_lines(&GROWING_METRICS, &seen).len(), findings);
        }
    }
}
