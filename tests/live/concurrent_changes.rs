//! Two concurrent commands on one ensemble: replacements, a delayed request, and `delete` during a
//! change. No acknowledged write may be lost, and the quorum must survive.

use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::create;
use crate::harness::ensemble::start_writing;
use crate::harness::holding_proxy::HoldingProxy;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

impl Ensemble<'_> {
    /// Starts a verb such as `replace --id 1` in the background.
    fn starts(&self, line: &str) -> Running {
        let args = self.rolling_args(line);
        Running::start(self.namespace.zk_command(testbed::kubeconfig(), &args))
    }

    /// Runs two verbs concurrently.
    fn run_concurrently(&self, lines: [&str; 2]) -> [Run; 2] {
        let both = lines.map(|line| self.starts(line));
        let ended = both.map(Running::end);
        for (line, run) in lines.iter().zip(&ended) {
            println!("{line}: {:?} {}", run.code, run.error());
        }
        ended
    }
}

/// One command succeeds. The other reports the change in progress, or succeeds after it.
#[track_caller]
fn one_has_its_turn(both: &[Run; 2]) {
    let told = |run: &Run| {
        let words = [
            "one change at a time",
            "someone else is changing it",
            "someone else set",
        ];
        run.code == Some(1) && words.iter().any(|words| run.error().contains(words))
    };
    let well = |run: &Run| run.code == Some(0);
    assert!(both.iter().all(|run| well(run) || told(run)), "{both:?}");
    assert!(both.iter().any(well), "{both:?}");
}

#[track_caller]
pub(crate) fn two_replacements(zk: &Ensemble<'_>) {
    let both = zk.run_concurrently(["replace --id 1", "replace --id 2"]);
    one_has_its_turn(&both);
    let refused = both.into_iter().find(|run| run.code == Some(1)).unwrap();
    let hints = refused.hinted();
    assert!(
        hints[0].starts_with("kubectl zk replace zk --id "),
        "{hints:?}"
    );
    zk.await_no_findings();
}

/// The request to delete the disk of server 1 arrives when that has become the only one.
#[live_test(tier = full, area = disks, minutes = 2)]
fn a_disk_is_deleted_late() {
    let namespace = Namespace::new("late-delete");
    let zk = namespace.create("zk", &[]);
    let before = zk.write(200);
    let door = HoldingProxy::holding("DELETE ", "/persistentvolumeclaims/data-zk-server-1-0");
    let replace = zk.rolling_args("replace --id 1");
    let replace = Running::start(namespace.zk_command(door.kubeconfig(), &replace));
    door.await_caught();
    let refused = namespace.zk(&["scale", "zk", "--replicas", "1", "--yes"]);
    let refused = refused.exits_with(1);
    refused.stderr_contains("server 1 is being replaced (since ");
    replace.kill();
    // The dead command's change lease stays valid for a minute.
    await_until("nobody drives the replacement any more", || {
        namespace
            .zk(&["scale", "zk", "--replicas", "1", "--yes"])
            .code
            == Some(0)
    });
    let after = start_writing(&zk.addresses(), "/after", &["--pause", "5"]);
    after.await_more(100);
    let after = after.stop();
    assert_eq!(door.release(), 409);
    namespace.zk(&["restart", "zk", "--yes"]).ok();
    zk.assert_members(1, 0);
    println!("{}{}", zk.verify(&before), zk.verify(&after));
}

/// In each pair, one command waits for the change lease or is refused.
#[live_test(tier = full, area = rolling, minutes = 3)]
fn three_pairs_under_writers() {
    let namespace = Namespace::new("three-pairs");
    let zk = namespace.create("zk", &[]);
    let writers = zk.start_writers(1..=3);
    for pair in [
        ["restart", "replace --id 2"],
        ["update --config tickTime=2500", "update --memory 400Mi"],
        ["scale --replicas 5", "replace --id 1"],
    ] {
        let both = zk.run_concurrently(pair);
        one_has_its_turn(&both);
        zk.await_healthy();
        writers.lap(&pair.join(" | "));
    }
    let status = zk.status();
    let voters = status["voters"].clone();
    assert!(voters == 3 || voters == 5, "{status}");
    writers.stop("three pairs");
}

/// The ensemble is either gone or recreated completely.
#[live_test(tier = full, area = disks, minutes = 1)]
fn delete_races_with_other_changes() {
    let namespace = Namespace::new("deleted-beside");
    let zk = namespace.create("zk", &[]);
    let written = zk.write(100);
    let delete = namespace.zk_command(testbed::kubeconfig(), &["delete", "zk", "--yes"]);
    let delete = Running::start(delete);
    let update = zk.starts("update --memory 400Mi");
    let (deleted, updated) = (delete.end(), update.end());
    println!(
        "delete: {:?}, update: {:?} {}",
        deleted.code,
        updated.code,
        updated.error()
    );
    deleted.exits_with(0);
    assert_ne!(updated.code, Some(0));
    let left = namespace.objects();
    assert!(
        left.iter()
            .all(|it| it.contains("persistentvolumeclaim/") || it.contains("secret/")),
        "{left:?}"
    );
    namespace.zk(&["create", "zk"]).ok();
    println!("{}", zk.verify(&written));
    let delete = ["delete", "zk", "--delete-data", "--yes"];
    let delete = Running::start(namespace.zk_command(testbed::kubeconfig(), &delete));
    let made = namespace.zk(&create("zk", &[]));
    let deleted = delete.end();
    println!(
        "delete --delete-data: {:?}, create: {:?} {}",
        deleted.code,
        made.code,
        made.error()
    );
    deleted.exits_with(0);
    // `create` ran after the deletion, or found the ensemble complete before it.
    if !namespace.objects().is_empty() {
        assert_eq!(made.code, Some(0));
        zk.assert_members(3, 0);
    }
}
