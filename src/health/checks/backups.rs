//! The rules for scheduled backups, whose failures would otherwise go unnoticed until a restore.

use crate::ensemble::Observed;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::backup_schedule::Backups;
use crate::ensemble::observed::backup_schedule::DAY;
use crate::ensemble::observed::backup_schedule::ScheduleAccess;
use crate::ensemble::observed::helper_trials::HelperTrials;
use crate::ensemble::observed::helper_trials::PodTrial;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::text;

/// The time allowed for a backup, in seconds.
pub(crate) const MAX_BACKUP_SECONDS: i64 = 60 * 60;

pub(crate) const LATE_BACKUP: Rule = Rule {
    id: "late-backup",
    severity: Severity::Warning,
    fine: "no scheduled backup is late",
    sees: &[Source::Backups],
    check: late_backup,
};

/// Reports a scheduled backup that failed, or has not finished an hour after it was due.
fn late_backup(seen: &Observed) -> Vec<Case> {
    if seen.inspection.backups.is(&None) && seen.has_backup_schedule() {
        let (name, job) = (&seen.name, seen.name.backup_job());
        let what = format!(
            "CronJob {job} is missing, so no backups are made: run `backup --schedule` again, or end the schedule"
        );
        let end = command!("kubectl zk backup {} --schedule none", name);
        return vec![Case::new(what).with_fix(end)];
    }
    let Fact::Known(Some(backups)) = seen.inspection.backups else {
        return Vec::new();
    };
    if backups.suspended {
        let what = "scheduled backups are suspended: none are made";
        return vec![Case::new(what).with_severity(Severity::Info)];
    }
    if !is_late(backups, MAX_BACKUP_SECONDS, seen.now) {
        return Vec::new();
    }
    let newest = match backups.made.map(|made| (seen.now - made) / DAY) {
        None => "there is none yet".to_owned(),
        Some(0) => "the newest is less than a day old".to_owned(),
        Some(1) => "the newest is 1 day old".to_owned(),
        Some(days) => format!("the newest is {days} days old"),
    };
    let why = command!("kubectl describe cronjob {}", seen.name.backup_job());
    let what = text!(
        "the last scheduled backup was not made; {newest}; to see why: {}",
        why
    );
    vec![Case::new(what).with_fix(seen.name.backup_now_command(seen.now))]
}

pub(crate) const NO_BACKUPS: Rule = Rule {
    id: "no-backups",
    severity: Severity::Info,
    fine: "backups are scheduled",
    sees: &[Source::Backups],
    check: no_backups,
};

fn no_backups(seen: &Observed) -> Vec<Case> {
    let lacks_them = seen.ensemble().is_some_and(|it| !it.is_ephemeral())
        && seen.inspection.backups.is(&None)
        && !seen.has_backup_schedule();
    let what = "no backups are scheduled; `backup --schedule` sets them up";
    Vec::from_iter(lacks_them.then(|| Case::new(what)))
}

pub(crate) const BACKUP_ACCESS: Rule = Rule {
    id: "backup-access",
    severity: Severity::Warning,
    fine: "scheduled backups may read their Secrets",
    sees: &[],
    check: backup_access,
};

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| {
        schedule_access(seen).is_some()
            || seen.is_managed() && seen.inspection.backups == Fact::Unknown
    },
    unknown_reason: |_, seen| match schedule_access(seen) {
        Some(access) => access.unknown.clone(),
        None => Source::Backups.unread_object(seen),
    },
};

fn schedule_access(seen: &Observed) -> Option<&ScheduleAccess> {
    seen.inspection.schedule_access.as_ref()
}

/// Reports a schedule whose next job will be denied a Secret.
fn backup_access(seen: &Observed) -> Vec<Case> {
    let case = |access: &ScheduleAccess| {
        let problem = access.problem()?;
        Some(match access.command(&seen.name) {
            Some(command) => Case::new(problem).with_fix(command),
            None => Case::new(format!(
                "{problem}; run `backup --schedule` again with the flags of CronJob {}",
                seen.name.backup_job()
            )),
        })
    };
    schedule_access(seen).and_then(case).into_iter().collect()
}

pub(crate) const REFUSED_HELPER: Rule = Rule {
    id: "refused-helper",
    severity: Severity::Warning,
    fine: "Kubernetes accepts the pods of a backup and a restore",
    sees: &[],
    check: refused_helper,
};

pub(super) const HELPER_PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| helper_trials(seen).is_some(),
    unknown_reason: |_, seen| helper_trials(seen)?.unknown_reason(),
};

fn helper_trials(seen: &Observed) -> Option<&HelperTrials> {
    seen.inspection.helper_trials.as_ref()
}

fn refused_helper(seen: &Observed) -> Vec<Case> {
    let Some(trials) = helper_trials(seen) else {
        return Vec::new();
    };
    let is_running = matches!(seen.inspection.backups, Fact::Known(Some(runs)) if runs.active);
    let backup = trials.backup_problem().map(Case::new).map(|case| {
        match (&trials.backup, &trials.schedule_flags) {
            (_, None) => case.with_severity(Severity::Info),
            // The running backup may be what takes the room.
            (PodTrial::NoRoom(_), _) if is_running => case.with_severity(Severity::Info),
            (PodTrial::NoRoom(_), _) => case.with_fix(command!("kubectl describe resourcequota")),
            (_, Some(flags)) => {
                case.with_fix(command!("kubectl zk backup {}", seen.name).args(flags))
            }
        }
    });
    trials
        .restore_problem()
        .map(Case::new)
        .into_iter()
        .chain(backup)
        .collect()
}

/// Whether the last Job of a CronJob has failed or exceeded `max_seconds`, or the next never began.
pub(super) fn is_late(runs: Backups, max_seconds: i64, now: i64) -> bool {
    let has_failed = |due: i64| runs.made < Some(due) && (!runs.active || due + max_seconds < now);
    // Allow an hour for daylight saving time.
    let never_began = |next: i64| next + max_seconds + 60 * 60 < now && runs.made < Some(next);
    runs.due.is_some_and(has_failed) || runs.next.is_some_and(never_began)
}
#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::backup_schedule::Backups;
    use crate::ensemble::observed::backup_schedule::max_schedule_interval;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    fn of(backups: Backups) -> Vec<String> {
        let mut seen = fixture::ensemble(3, 3);
        seen.now = 10 * DAY;
        seen.inspection.backups = Fact::Known(Some(backups));
        finding_lines(&LATE_BACKUP, &seen)
    }

    fn found(due: Option<i64>, made: Option<i64>) -> Vec<String> {
        let active = due.is_some_and(|due| 10 * DAY - 60 <= due);
        of(Backups {
            active,
            due,
            made,
            ..Backups::default()
        })
    }

    #[test]
    fn the_lack_of_a_schedule_is_reported_once_it_is_known() {
        let mut seen = fixture::ensemble(3, 3);
        let mut found = |backups| {
            seen.inspection.backups = backups;
            finding_lines(&NO_BACKUPS, &seen).concat()
        };
        assert!(found(Fact::Known(None)).starts_with("no-backups: no backups are scheduled"));
        assert_eq!(found(Fact::Unknown), "");
        assert_eq!(found(Fact::Known(Some(Backups::default()))), "");
    }

    #[test]
    fn a_denied_secret_is_reported_with_the_whole_command() {
        let mut seen = fixture::ensemble(3, 3);
        seen.inspection.schedule_access = Some(ScheduleAccess {
            is_outdated: false,
            flags: Some(
                ["--schedule", "0 3 * * *", "--keep=30"]
                    .map(str::to_owned)
                    .into(),
            ),
            denied: vec!["zk-user-app".to_owned()],
            unknown: None,
        });
        assert_eq!(
            finding_lines(&BACKUP_ACCESS, &seen),
            [
                "backup-access: scheduled backups fail until their Role allows reading these Secrets: zk-user-app [kubectl zk backup zk --schedule '0 3 * * *' --keep=30 -n default]"
            ]
        );
    }

    #[test]
    fn one_whose_job_was_never_created() {
        let found = |schedule| {
            let next = max_schedule_interval(schedule).map(|it| 5 * DAY + it);
            let (due, made) = (Some(5 * DAY), Some(5 * DAY + 60));
            of(Backups {
                due,
                made,
                next,
                ..Backups::default()
            })
            .len()
        };
        assert_eq!(
            ["0 3 * * *", "@daily", "0 3 * * 1", "@yearly"].map(found),
            [1, 1, 0, 0]
        );
    }

    #[test]
    fn a_missed_backup_is_reported() {
        let due = Some(10 * DAY - 2 * MAX_BACKUP_SECONDS);
        assert_eq!(
            found(due, Some(7 * DAY)),
            [
                "late-backup: the last scheduled backup was not made; the newest is 3 days old; to see why: kubectl describe cronjob zk-backup -n default [kubectl create job zk-backup-d2f00 --from=cronjob/zk-backup -n default]"
            ]
        );
        assert!(found(due, None)[0].contains("there is none yet"));
        let failed = Backups {
            due: Some(10 * DAY - 60),
            ..Backups::default()
        };
        assert_eq!(of(failed).len(), 1);
        // The backup is running, has succeeded, or is not due yet.
        for (due, made) in [
            (Some(10 * DAY - 60), Some(7 * DAY)),
            (due, Some(10 * DAY)),
            (None, None),
        ] {
            assert!(found(due, made).is_empty());
        }
        let suspended = Backups {
            suspended: true,
            ..Backups::default()
        };
        assert_eq!(
            of(suspended),
            ["late-backup: scheduled backups are suspended: none are made [-]"]
        );
    }

    #[test]
    fn a_full_quota_stops_a_backup_but_no_restore() {
        let mut seen = fixture::ensemble(3, 3);
        let full = PodTrial::NoRoom("exceeded quota".to_owned());
        seen.inspection.helper_trials = Some(HelperTrials {
            restore: full.clone(),
            backup: full,
            schedule_flags: None,
        });
        assert_eq!(
            finding_lines(&REFUSED_HELPER, &seen),
            [
                "refused-helper: no scheduled backup can start until its pod fits: exceeded quota [-]"
            ]
        );
    }
}
