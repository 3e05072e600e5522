//! The rule `unstable`, for servers that serve at the moment, but keep losing their leader or their
//! sessions. Holds the threshold for repeated elections, and the time to count as recovered.

use std::time::Duration;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::intent::ineffective_settings::TIMING_KEYS;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

/// Restarts and failures of the other servers seldom add up to this many elections.
const MANY_JOINS: u64 = 10;

/// A server that has been in sync for this long has recovered.
const RECOVERY_TIME: Duration = Duration::from_secs(30);

pub(super) const UNSTABLE: Rule = Rule {
    id: "unstable",
    severity: Severity::Warning,
    fine: "no server keeps losing its leader or its sessions",
    sees: &[Source::Answers, Source::Counts],
    check: unstable,
};

fn unstable(seen: &Observed) -> Vec<Case> {
    if let Some(ensemble) = seen.ensemble()
        && let Some(problem) = ensemble.timing_problem()
    {
        let own = TIMING_KEYS
            .into_iter()
            .filter(|it| ensemble.config.contains_key(*it));
        let defaults: SettingChange = own.map(|it| CONFIG.remove_entry(it)).collect();
        return vec![Case::new(problem).with_fix(seen.advice(&defaults.urgent()))];
    }
    let case = |member: &Member| {
        let joins = member.joins().filter(|it| MANY_JOINS <= *it)?;
        let stayed = member.time_in_sync().filter(|it| *it < RECOVERY_TIME)?;
        let what = format!(
            "server {} keeps losing its leader: it has joined a quorum {joins} times, last {} s ago",
            member.id,
            stayed.as_secs()
        );
        let check = command!("kubectl zk check {}", seen.name);
        Some(Case::new(what).about([member.id]).with_fix(check))
    };
    seen.members.values().filter_map(case).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::fixture;
    use crate::ensemble::observed::fixture::response_mut;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn only_many_elections_and_a_recent_one_are_reported() {
        let mut seen = fixture::ensemble(3, 3);
        for (member, (joins, seconds)) in
            seen.members.values_mut().zip([(10, 29), (9, 0), (300, 30)])
        {
            let monitor = response_mut(member).monitor.get_or_insert_default();
            (monitor.joins, monitor.time_in_sync) =
                (Some(joins), Some(Duration::from_secs(seconds)));
        }
        let [line] = finding_lines(&UNSTABLE, &seen).try_into().unwrap();
        assert!(
            line.starts_with("unstable: server 1 keeps losing"),
            "{line}"
        );
    }
}
