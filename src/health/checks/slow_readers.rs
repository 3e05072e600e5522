//! The rule `slow-readers`, for servers that use Netty, which keeps unread responses outside the
//! heap without any back pressure (`NettyServerCnxn.sendResponse`).

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::servers::set_jvm_flags;
use crate::health::finding::Severity;
use crate::health::resource_limits::oom_fix;
use crate::health::resource_limits::update_advice;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;

/// The finding exists for every ensemble that it applies to, so the rule is never shown as passed.
pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, _| false,
    unknown_reason: |_, _| None,
};

pub(super) const SLOW_READERS: Rule = Rule {
    id: "slow-readers",
    severity: Severity::Info,
    fine: "no server keeps unread responses outside its heap",
    sees: &[Source::Intent],
    check: |seen| Vec::from_iter(slow_readers(seen)),
};

fn uses_netty(ensemble: &Ensemble) -> bool {
    ensemble.security.tls.is_on()
        || ensemble
            .property("serverCnxnFactory")
            .is_some_and(|it| it.contains("Netty"))
}

fn limits_direct_memory(flag: &str) -> bool {
    let prefixes = ["-Dio.netty.maxDirectMemory=", "-XX:MaxDirectMemorySize="];
    let size = prefixes.iter().find_map(|prefix| flag.strip_prefix(prefix));
    size.is_some_and(|size| !size.starts_with(['0', '-']))
}

fn slow_readers(seen: &Observed) -> Option<Case> {
    let ensemble = seen.ensemble().filter(|it| uses_netty(it))?;
    let (limits, others): (Vec<&str>, Vec<&str>) = ensemble
        .jvm_flags
        .split_whitespace()
        .partition(|flag| limits_direct_memory(flag));
    if let Some(limit) = limits.first() {
        let what = format!(
            "if slow readers fill {limit}, a server drops responses and watch events of any client \
             without closing its connection"
        );
        let flags = if others.is_empty() {
            JVM_FLAGS.unset()
        } else {
            set_jvm_flags(&others.join(" "))
        };
        return Some(
            Case::new(what)
                .with_fix(update_advice(seen, flags))
                .with_severity(Severity::Warning),
        );
    }
    let spare = ensemble.memory.mebibytes() - ensemble.effective_heap_mebibytes();
    let what = format!(
        "with TLS or Netty, unread responses wait in the {spare}Mi beside the heap: many paused \
         readers of a large znode can stall a server or get it OOM-killed"
    );
    let killed = |member: &Member| {
        let pod = member.pod.as_ref()?;
        let case = Case::new(format!("{what}, as server {} was", member.id)).about([member.id]);
        (pod.last_end.as_ref()?.reason == "OOMKilled").then(|| case.with_fix(oom_fix(pod, seen)))
    };
    let found = seen.members.values().find_map(killed);
    found.or_else(|| Some(Case::new(what)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Intent;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn only_netty_has_the_risk_and_a_limit_makes_it_worse() {
        let with = |flags: &str| {
            let mut seen = fixture::ensemble(1, 1);
            let ensemble = Ensemble {
                jvm_flags: flags.to_owned(),
                ..Ensemble::new(seen.name.clone())
            };
            seen.intent = Intent::Known(Box::new(ensemble));
            finding_lines(&SLOW_READERS, &seen).concat()
        };
        let (netty, limit) = (
            "-Dzookeeper.serverCnxnFactory=Netty",
            "-XX:MaxDirectMemorySize=1g",
        );
        assert_eq!(with(limit), "");
        assert!(with(netty).starts_with("slow-readers: with TLS or Netty, unread responses"));
        let fix = format!("--jvm-flags={netty} -n default]");
        assert!(with(&format!("{limit} {netty}")).ends_with(&fix));
    }
}
