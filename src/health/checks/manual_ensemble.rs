//! Rules for manually created ensembles, and for servers that do not allow `conf` or `mntr`. They
//! report `shared-service`, `no-election-port`, `members-unknown`, `sync-unknown` and `by-hand`.

use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::observed::Origin;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const SHARED_SERVICE: Rule = Rule {
    id: "shared-service",
    severity: Severity::Critical,
    fine: "each peer Service selects one pod",
    sees: &[Source::Services],
    check: shared_service,
};

/// Reports peer Services that select several pods, so that traffic can reach the wrong server.
fn shared_service(seen: &Observed) -> Vec<Case> {
    let services = seen.members.values().filter_map(|member| {
        let service = member.peer_service.as_ref()?;
        (1 < service.pods.len()).then_some((member.id, service))
    });
    let found = services.map(|(id, service)| {
        let what = format!(
            "Service {} selects {} pods, {}: traffic for server {id} reaches any of them",
            service.name,
            service.pods.len(),
            service.pods.join(", ")
        );
        let fix = command!("kubectl get pods --show-labels -l {}", service.query());
        Case::new(what).about([id]).with_fix(fix)
    });
    found.collect()
}

pub(super) const NO_ELECTION_PORT: Rule = Rule {
    id: "no-election-port",
    severity: Severity::Critical,
    fine: "the servers reach each other's election ports",
    sees: &[Source::Services],
    check: no_election_port,
};

/// Reports peer Services without the election port, if there is no leader. The original 2014 layout
/// has this defect and cannot elect one.
fn no_election_port(seen: &Observed) -> Vec<Case> {
    if !seen.leaders().is_empty() {
        return Vec::new();
    }
    let services = seen.members.values().filter_map(|member| {
        let service = member.peer_service.as_ref()?;
        Some((member.id, &service.name, service.lacks?))
    });
    let found = services.map(|(id, name, port)| {
        let what = format!(
            "Service {name} lacks the election port {port}: the other servers use this one \
             address, and cannot elect a leader without the port"
        );
        // Append the port: the Service's environment variables give the first one as the peer port.
        let add = format!(
            r#"[{{"op":"add","path":"/spec/ports/-","value":{{"name":"election","port":{port}}}}}]"#
        );
        let fix = command!("kubectl patch service {} --type=json -p {}", name, add);
        Case::new(what).about([id]).with_fix(fix)
    });
    found.collect()
}

pub(super) const MEMBERS_UNKNOWN: Rule = Rule {
    id: "members-unknown",
    severity: Severity::Warning,
    fine: "the member list is known",
    sees: &[Source::Answers],
    check: members_unknown,
};

/// Reports that no serving server returns its member list.
fn members_unknown(seen: &Observed) -> Vec<Case> {
    let lists = |mode| !matches!(mode, Mode::ReadOnly | Mode::Standalone);
    if seen.knows_voters() || !seen.serving().any(|(_, answer)| lists(answer.mode)) {
        return Vec::new();
    }
    let what = match seen.origin() {
        Origin::ThirdParty => "no server reports its member list, so the voters are unknown",
        Origin::Managed | Origin::Manual => {
            "no server reports its member list, so the voters are unknown: add conf to 4lw.commands.whitelist in zoo.cfg"
        }
    };
    vec![Case::new(what)]
}

pub(super) const SYNC_UNKNOWN: Rule = Rule {
    id: "sync-unknown",
    severity: Severity::Info,
    fine: "it is known which servers are in sync",
    sees: &[Source::Answers],
    check: sync_unknown,
};

/// Reports a leader that does not respond to `mntr`.
fn sync_unknown(seen: &Observed) -> Vec<Case> {
    let leader = seen
        .leader()
        .filter(|(_, answer)| answer.mode == Mode::Leader);
    let Some((leader, _)) = leader.filter(|(_, answer)| answer.monitor.is_none()) else {
        return Vec::new();
    };
    let what = format!(
        "server {} leads but does not answer mntr, so it is unknown whether all servers are in sync: add mntr to 4lw.commands.whitelist in zoo.cfg",
        leader.id
    );
    vec![Case::new(what).about([leader.id])]
}

pub(super) const BY_HAND: Rule = Rule {
    id: "by-hand",
    severity: Severity::Info,
    fine: "everything about it is known",
    sees: &[],
    check: manually_created,
};

/// Reports the facts that are unknown because only the plugin records them.
fn manually_created(seen: &Observed) -> Vec<Case> {
    let by_hand = |member: &crate::ensemble::Member| member.peer_service.is_some();
    if !seen.members.values().any(by_hand) {
        return Vec::new();
    }
    let what = "made by hand, not by kubectl zk, so its intended size, its disks, and whether a server that lost its disk would vote with no data are unknown";
    vec![Case::new(what)]
}
