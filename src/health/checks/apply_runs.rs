//! The rules for the runs of `apply`, which nobody may be watching: `failed-apply` and
//! `removed-backups`. Holds the time limit after which a running Job counts as failed, and how long
//! a failure is mentioned.

use jiff::Timestamp;

use crate::ensemble::Observed;
use crate::ensemble::apply_history::History;
use crate::ensemble::certificate::date;
use crate::ensemble::declaration::APPLIED;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::backup_schedule::DAY;
use crate::ensemble::suggestion::command;
use crate::health::checks::backups::is_late;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::text;

/// The time after which a running Job counts as failed. It is the chart's deadline for a small heap.
pub(crate) const MAX_RUN_SECONDS: i64 = 2 * 60 * 60;

/// How long a failure is mentioned although a later run has succeeded.
const MEMORY_SECONDS: i64 = 7 * DAY;

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| seen.applied_record().is_some(),
    unknown_reason: |rule, seen| {
        let has_chart = seen.apply_history()?.current_release().is_some();
        let is_unread = seen.inspection.daily_runs == Some(Fact::Unknown);
        (rule.id == FAILED_APPLY.id && has_chart && is_unread).then(|| {
            format!(
                "CronJob {} could not be read (get cronjobs)",
                seen.name.apply_job()
            )
        })
    },
};

pub(crate) const FAILED_APPLY: Rule = Rule {
    id: "failed-apply",
    severity: Severity::Warning,
    fine: "no run of apply has failed or is overdue",
    sees: &[Source::Intent],
    check: failed_apply,
};

fn failed_apply(seen: &Observed) -> Vec<Case> {
    let runs = seen.inspection.daily_runs.as_ref();
    let Some((mut history, runs)) = seen.apply_history().cloned().zip(runs) else {
        return Vec::new();
    };
    let mut is_explained = false;
    if let (Some(failure), Fact::Known(Some(runs))) = (&mut history.last_failure, runs) {
        // After a rollback, the CronJob may run a plugin that records nothing.
        failure.is_resolved |= Some(failure.time) < runs.made;
        is_explained = failure.was_scheduled && !failure.is_resolved;
    }
    let missed = missed_run(seen, &history).filter(|_| !is_explained);
    last_failure(seen, &history)
        .into_iter()
        .chain(missed)
        .collect()
}

fn last_failure(seen: &Observed, history: &History) -> Option<Case> {
    let failure = history
        .last_failure
        .as_ref()
        .filter(|it| !it.is_resolved || seen.now < it.time + MEMORY_SECONDS)?;
    let run = match &failure.release {
        Some(id) => format!("release {id}"),
        None if failure.was_scheduled => "the scheduled apply".to_owned(),
        None => "apply".to_owned(),
    };
    let time = Timestamp::from_second(failure.time).ok()?;
    let since = if failure.is_resolved {
        " (resolved since)"
    } else {
        ""
    };
    let case = Case::new(format!(
        "{run} failed at {time}{since}: {}",
        failure.message
    ));
    // Whoever started another kind of run has been told of its failure.
    Some(if failure.was_scheduled && !failure.is_resolved {
        case
    } else {
        case.with_severity(Severity::Info)
    })
}

/// Finds a daily run that has recorded no result, such as one whose pod never started.
fn missed_run(seen: &Observed, history: &History) -> Option<Case> {
    let job = seen.name.apply_job();
    match *seen.inspection.daily_runs.as_ref()? {
        Fact::Known(Some(mut runs)) => {
            runs.made = runs.made.max(history.last_success);
            let is_recent = runs.made.is_some_and(|it| seen.now < it + 2 * DAY);
            let is_stalled =
                !is_recent && runs.next.is_some_and(|it| it + MAX_RUN_SECONDS < seen.now);
            let state = if runs.suspended {
                "is suspended"
            } else {
                "has failed or is overdue"
            };
            let case = Case::new(format!(
                "CronJob {job} {state}, so certificates may not be renewed"
            ));
            (is_stalled || is_late(runs, MAX_RUN_SECONDS, seen.now))
                .then(|| case.with_fix(command!("kubectl describe cronjob {}", job)))
        }
        // The chart's schedule need not be daily.
        Fact::Unknown if history.current_release().is_some() => None,
        _ => {
            let last = history
                .last_success
                .filter(|it| history.scheduled_file.is_some() && it + 2 * DAY < seen.now)?;
            let forget = command!(
                "kubectl annotate configmap {} {}-",
                seen.name.intent(),
                APPLIED
            );
            Some(Case::new(text!(
                "the daily apply is overdue, because none has succeeded since {}; if you now manage the ensemble by hand: {}",
                date(last),
                forget
            )))
        }
    }
}

pub(super) const REMOVED_BACKUPS: Rule = Rule {
    id: "removed-backups",
    severity: Severity::Info,
    fine: "apply has not ended the backups",
    sees: &[Source::Intent],
    check: removed_backups,
};

fn removed_backups(seen: &Observed) -> Vec<Case> {
    let time = seen.apply_history().and_then(|it| it.backups_removed);
    Vec::from_iter(time.filter(|_| !seen.has_backup_schedule()).map(|time| {
        Case::new(format!(
            "no backups are made: apply removed the schedule on {}, because the file has no \
             spec.backup",
            date(time)
        ))
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::apply_history::Failure;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn a_resolved_failure_is_forgotten_after_a_week_but_removed_backups_are_not() {
        let mut seen = fixture::ensemble(3, 3);
        seen.inspection.daily_runs = Some(Fact::Known(None));
        let history = &mut seen.applied.get_or_insert_default().history;
        history.record_failure(Failure {
            message: "why".to_owned(),
            ..Failure::default()
        });
        history.record_success(1);
        history.backups_removed = Some(1);
        seen.now = 6 * DAY;
        assert_eq!(
            finding_lines(&FAILED_APPLY, &seen),
            ["failed-apply: apply failed at 1970-01-01T00:00:00Z (resolved since): why [-]"]
        );
        seen.now = 8 * DAY;
        assert!(finding_lines(&FAILED_APPLY, &seen).is_empty());
        assert!(
            finding_lines(&REMOVED_BACKUPS, &seen)[0].starts_with("removed-backups: no backups")
        );
    }
}
