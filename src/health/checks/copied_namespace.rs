//! The rule `copied-namespace`, for what is left to do in a restored copy of a namespace.

use crate::ensemble::Observed;
use crate::ensemble::observed::copied_namespace::Leftover;
use crate::ensemble::observed::copied_namespace::reschedule;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;

pub(super) const COPIED_NAMESPACE: Rule = Rule {
    id: "copied-namespace",
    severity: Severity::Warning,
    fine: "no connection string, Job or alert names the original namespace",
    sees: &[Source::Intent],
    check: leftovers,
};

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| original(seen).is_some(),
    unknown_reason: |_, _| None,
};

fn original(seen: &Observed) -> Option<&str> {
    seen.copied_from.as_deref()
}

fn leftovers(seen: &Observed) -> Vec<Case> {
    let all = seen.inspection.leftovers.known_items();
    all.filter_map(|it| Some(case(seen, original(seen)?, it)))
        .collect()
}

fn case(seen: &Observed, original: &str, leftover: &Leftover) -> Case {
    let name = &seen.name;
    let copied = |object: &str, harm: &str| {
        Case::new(format!(
            "{object} was copied from namespace {original}, {harm}"
        ))
    };
    match leftover {
        Leftover::Connection {
            object,
            patch: Some(patch),
        } => {
            let fix = command!("kubectl patch {} -p {}", object, patch);
            copied(
                object,
                "and leads clients to the ensemble there; correct it, and restart them",
            )
            .with_severity(Severity::Critical)
            .with_fix(fix)
        }
        Leftover::Connection {
            object,
            patch: None,
        } => Case::new(format!(
            "{object} may have the addresses of the ensemble in namespace {original}; write it again with `connection-string`"
        )),
        Leftover::Schedule(flags) => copied(
            &format!("CronJob {}", name.backup_job()),
            "so this ensemble is not backed up",
        )
        .with_fix(reschedule(name, flags, original, &seen.namespace)),
        Leftover::DailyApply => {
            let job = name.apply_job();
            let harm = "so its Jobs fail; do not upgrade or uninstall a copied Helm release, because it names the objects there";
            copied(&format!("CronJob {job}"), harm)
                .with_fix(command!("kubectl delete cronjob {}", job))
        }
        Leftover::Monitoring(labels) => {
            let labels = labels.iter().map(|(key, value)| format!("{key}={value}"));
            let print = command!("kubectl zk monitoring {}", name).flag("--label", labels);
            let pipe = [print, command!("kubectl apply -f -")];
            copied("the monitoring", "and its alerts watch the ensemble there")
                .with_fix(Text::join(pipe, " | "))
        }
        Leftover::Unknown(request) => {
            let what =
                format!("and not all objects that may lead there could be looked at ({request})");
            copied("the ensemble", &what).with_severity(Severity::Info)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn a_schedule_keeps_its_claim_which_was_copied_too() {
        let mut seen = fixture::ensemble(3, 3);
        let flags = ["--schedule", "@daily", "--to=pvc/b"].map(str::to_owned);
        seen.copied_from = Some("prod".to_owned());
        seen.inspection.leftovers = Fact::Known(vec![Leftover::Schedule(flags.into())]);
        assert_eq!(
            finding_lines(&COPIED_NAMESPACE, &seen),
            [
                "copied-namespace: CronJob zk-backup was copied from namespace prod, so this ensemble is not backed up [kubectl zk backup zk --schedule @daily --to=pvc/b -n default && kubectl delete rolebinding zk-backup:serviceaccount:prod:zk-backup --ignore-not-found -n default]"
            ]
        );
    }
}
