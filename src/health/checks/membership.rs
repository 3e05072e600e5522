//! Rules that compare the reported member lists with each other and with the existing servers. They
//! report `two-leaders`, `config-differs`, `not-a-member`, `member-without-pod`, `no-address` and
//! `size` (a single voter or an even number).

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::join;
use crate::ensemble::formatting::servers;
use crate::ensemble::membership::WILDCARD_HOST;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::external_and_standalone::describe_standalone;
use crate::ensemble::service_address_drift::address_repair_command;
use crate::ensemble::suggestion::command;
use crate::health::checks::scaling_and_stale_addresses;
use crate::health::finding::Severity;
use crate::health::finding::recreate_command;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(crate) const TWO_LEADERS: Rule = Rule {
    id: "two-leaders",
    severity: Severity::Critical,
    fine: "no more than one server leads",
    sees: &[Source::Answers],
    check: leaders,
};

/// Reports multiple leaders. The observation has already confirmed them with a second probe.
fn leaders(seen: &Observed) -> Vec<Case> {
    let leaders: Vec<ServerId> = seen.leaders().iter().map(|member| member.id).collect();
    if let Some(unasked) = seen.unasked_rivals() {
        let what = format!(
            "server {} leads with an earlier member list than another server follows, so there is a second leader, but {} could not be asked",
            join(leaders.iter().copied()),
            servers(unasked.into_iter())
        );
        let again = command!("kubectl zk status {} --probe-timeout 15s", seen.name);
        return vec![Case::new(what).about(leaders).with_fix(again)];
    }
    if leaders.len() < 2 {
        return Vec::new();
    }
    let standalone = seen.standalone_servers();
    let what = if let Some(stale) = seen.stale_side() {
        format!(
            "servers {} both claim to be the leader, and both accept writes: {}, with an earlier member list that lacks server {}",
            join(leaders.iter().copied()),
            stale.describe(),
            stale.current_leader
        )
    } else if standalone.is_empty() {
        format!(
            "servers {} both claim to be the leader: clients may be writing to two diverging copies",
            join(leaders.iter().copied())
        )
    } else {
        format!(
            "{}, because zoo.cfg has no server.N lines for the others: what a client writes to one server is missing from the rest",
            describe_standalone(&standalone)
        )
    };
    let fix = if seen.is_managed() && seen.is_split() {
        command!("kubectl zk repair {} --data", seen.name)
    } else {
        command!("kubectl zk exec {} conf srvr", seen.name)
    };
    vec![Case::new(what).about(leaders).with_fix(fix)]
}

pub(super) const CONFIG_DIFFERS: Rule = Rule {
    id: "config-differs",
    severity: Severity::Warning,
    fine: "all servers use the same member list",
    sees: &[Source::Answers, Source::Members],
    check: configurations,
};

/// Reports servers whose member list differs from the committed one in version or content.
fn configurations(seen: &Observed) -> Vec<Case> {
    let Some(committed) = seen.committed() else {
        return Vec::new();
    };
    let differs = |member: &Member| -> Option<Case> {
        let config = member.answer()?.config.as_ref()?;
        let what = match config.version == committed.version {
            true if config.is_equivalent(committed) => return None,
            true => format!(
                "server {} has the same version of the member list as the ensemble, but with other members or addresses",
                member.id
            ),
            false => format!(
                "server {} uses version {} of the member list, the ensemble uses {}",
                member.id,
                hex(config.version),
                hex(committed.version)
            ),
        };
        let ours = config.version == committed.version && seen.is_managed();
        let fix = if ours {
            address_repair_command(seen)
        } else {
            command!("kubectl zk exec {} conf", seen.name).into()
        };
        Some(Case::new(what).about([member.id]).with_fix(fix))
    };
    seen.members.values().filter_map(differs).collect()
}

pub(super) const NOT_A_MEMBER: Rule = Rule {
    id: "not-a-member",
    severity: Severity::Warning,
    fine: "every server is a member",
    sees: &[Source::Answers, Source::Members],
    check: non_members,
};

/// Reports servers that have a pod but are not in the committed member list.
fn non_members(seen: &Observed) -> Vec<Case> {
    let known = scaling_and_stale_addresses::knows_desired_members(seen);
    let Some(members) = committed_ids(seen).filter(|_| !known) else {
        return Vec::new();
    };
    let stranger = |member: &Member| !members.contains(&member.id) && member.pod.is_some();
    seen.members
        .values()
        .filter(|it| stranger(it))
        .map(|member| {
            let what = format!(
                "server {} is running but is not a member of the committed configuration: it does \
                 not vote",
                member.id
            );
            let fix = command!("kubectl zk exec {} conf", seen.name);
            Case::new(what).about([member.id]).with_fix(fix)
        })
        .collect()
}

pub(super) const MEMBER_WITHOUT_POD: Rule = Rule {
    id: "member-without-pod",
    severity: Severity::Critical,
    fine: "every member has a pod",
    sees: &[Source::Answers, Source::Members],
    check: without_pod,
};

/// Reports committed members that have no pod.
fn without_pod(seen: &Observed) -> Vec<Case> {
    let Some(members) = committed_ids(seen) else {
        return Vec::new();
    };
    let gone = |id: &ServerId| {
        seen.members
            .get(id)
            .is_none_or(|member| member.pod.is_none() && member.workload.is_none())
    };
    let elsewhere = seen.external_members();
    members
        .into_iter()
        .filter(|id| !elsewhere.contains_key(id))
        // A third-party StatefulSet will recreate the pod, and `server-down` reports the server.
        .filter(|id| gone(id) && !seen.lacks_pod(*id))
        .map(|id| {
            let what =
                format!("server {id} is a member of the committed configuration but has no pod");
            let again = || recreate_command(seen);
            let fix = seen.is_managed().then(again);
            Case::new(what).about([id]).with_fix(fix)
        })
        .collect()
}

pub(super) const NO_ADDRESS: Rule = Rule {
    id: "no-address",
    severity: Severity::Warning,
    fine: "the member list has an address for every server",
    sees: &[Source::Answers, Source::Members],
    check: wildcard_addresses,
};

/// Reports servers that their peers list as `0.0.0.0`. A server with that address in its own file
/// propagates it if it is the first leader.
fn wildcard_addresses(seen: &Observed) -> Vec<Case> {
    let names_it = |id: &ServerId| {
        let others = seen.serving().filter(|(member, _)| member.id != *id);
        let mut lists = others.filter_map(|(_, answer)| answer.config.as_ref());
        lists.any(|list| {
            list.servers
                .get(id)
                .is_some_and(|it| it.host == WILDCARD_HOST)
        })
    };
    let unnamed = seen.members.keys().copied().filter(names_it);
    let case = |id| {
        let what = format!(
            "server {id} is 0.0.0.0 in the member list of the others: they cannot follow it once it leads"
        );
        Case::new(what).about([id])
    };
    unnamed.map(case).collect()
}

pub(super) const SIZE: Rule = Rule {
    id: "size",
    severity: Severity::Info,
    fine: "the number of voters is odd, and they survive a failure",
    sees: &[Source::Answers, Source::Members],
    check: size,
};

/// Reports a single voter or an even number of voters.
fn size(seen: &Observed) -> Vec<Case> {
    // A server that was never in an ensemble has no member list.
    let alone = usize::from(seen.standalone().is_some() && seen.members.len() == 1);
    let listed = seen.committed().map(|config| config.voters().count());
    let voters = listed.unwrap_or(alone);
    let what = match voters {
        1 => "a single server survives no failure".to_owned(),
        2 | 4 | 6 | 8 => format!(
            "{voters} voters survive no more failures than {} would",
            voters - 1
        ),
        _ => return Vec::new(),
    };
    vec![Case::new(what)]
}

/// Returns the ids in the committed member list, if it is known.
fn committed_ids(seen: &Observed) -> Option<BTreeSet<ServerId>> {
    let ids: BTreeSet<ServerId> = seen.committed()?.servers.keys().copied().collect();
    // A server that could not be probed may have a newer list.
    let asked = seen
        .members
        .values()
        .all(|member| !matches!(member.probe, Probe::Forbidden(_)));
    (asked && !ids.is_empty()).then_some(ids)
}

fn hex(version: Option<u64>) -> String {
    version.map_or("none".to_owned(), |version| format!("{version:x}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::ensemble::observed::fixture;
    use crate::ensemble::observed::fixture::response_mut;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn a_server_that_the_others_cannot_find() {
        let mut seen = fixture::ensemble(3, 3);
        let third = ServerId::any(3);
        let itself = |member: &mut Member| {
            let list = response_mut(member).config.as_mut().unwrap();
            WILDCARD_HOST.clone_into(&mut list.servers.get_mut(&third).unwrap().host);
        };
        // The wildcard address is harmless in the server's own list.
        itself(seen.members.get_mut(&third).unwrap());
        assert!(finding_lines(&NO_ADDRESS, &seen).is_empty());
        seen.members.values_mut().for_each(itself);
        assert_eq!(
            finding_lines(&NO_ADDRESS, &seen),
            [
                "no-address: server 3 is 0.0.0.0 in the member list of the others: they cannot follow it once it leads [-]"
            ]
        );
    }
}
