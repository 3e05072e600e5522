//! Each rule at its limit.

use super::*;

use crate::ensemble::Zxid;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::fixture;
use crate::health::checks::tests::told;

/// What is found if server 1, at the millionth transaction of epoch 2, tells this.
fn found(rule: &Rule, tell: impl FnOnce(&mut Monitor, &mut AdminReport)) -> String {
    let (mut seen, mut report) = (fixture::ensemble(3, 3), AdminReport::default());
    let answer = fixture::answer_mut(seen.members.values_mut().next().unwrap());
    answer.zxid = Zxid((2 << 32) + 1_000_000);
    tell(answer.monitor.get_or_insert_default(), &mut report);
    seen.admins = Fact::Known([(ServerId::any(1), report)].into());
    told(rule, &seen).concat()
}

#[test]
fn heaps() {
    let with = |size: u64| found(&FILLING_HEAP, |it, _| it.data_size = Some(size << 20));
    assert_eq!(with(204), "");
    assert_eq!(
        with(205),
        "filling-heap: the data takes about 205Mi of a heap of 614Mi: when the heap is full, all servers stop [kubectl zk update zk --memory 2Gi -n default]"
    );
}

#[test]
fn disks() {
    let with = |took| found(&SLOW_DISK, |it, _| it.slow_sync = Some(took));
    assert_eq!(with(99), "");
    assert!(with(100).starts_with("slow-disk: the disk of server 1 took 100 ms"));
}

#[test]
fn snapshots() {
    let at = |epoch: u64, counter: u64| {
        found(&OLD_SNAPSHOT, |_, it| {
            it.snapshot = Some(Zxid((epoch << 32) + counter));
        })
    };
    assert_eq!(at(2, 1) + &at(3, 0), "");
    assert!(
        at(1, 7)
            .starts_with("old-snapshot: server 1 has written no snapshot for at least 1000000 ")
    );
}

#[test]
fn sessions() {
    assert_eq!(
        found(&LARGE_SESSION, |_, _| ()) + &found(&SILENT_SESSION, |_, _| ()),
        ""
    );
    assert_eq!(
        found(&LARGE_SESSION, |_, it| it.ephemerals =
            Share::Of(255, 12_000)),
        "large-session: session 0xff has 12000 ephemeral znodes [kubectl zk exec zk cons -n default]"
    );
    assert_eq!(
        found(&LARGE_SESSION, |_, it| it.watches = Share::Unlisted(90_000)),
        "large-session: server 1 has 90000 watches; they were not listed by session [-]"
    );
    let silent = found(&SILENT_SESSION, |_, it| {
        it.silent.push("10.0.0.9:1".to_owned());
    });
    assert!(
        silent.starts_with(
            "silent-session: sessions at server 1 that do not ping, and will expire: 1,"
        )
    );
}
