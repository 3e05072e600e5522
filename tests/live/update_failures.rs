//! An update stops if its first server does not come back. The others keep serving, and `--undo`
//! recovers.

use std::collections::BTreeMap;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::update::a_class_whose_disks_do_not_grow_and_objects_of_others;

#[live_test(tier = full, area = rolling, minutes = 4)]
fn an_image_that_is_not_there_one_without_a_server_and_a_flag_that_java_refuses() {
    let namespace = Namespace::new("update-bad");
    let zk = namespace.create("zk", &[]);
    a_class_whose_disks_do_not_grow_and_objects_of_others(&zk);
    let writers = zk.start_writers(1..=3);
    let whole = zk.uids();
    let missing = "update --image zookeeper:9.9.9 --force";
    let why = "image zookeeper:9.9.9 cannot be pulled";
    zk.roll("update --image zookeeper:9.9.9")
        .exits_with(1)
        .stderr_contains(why);
    assert_eq!(zk.uids(), whole, "the trial stops no server");
    stops(&zk, &whole, missing, why);
    let after = zk.uids();
    zk.roll(missing).exits_with(1).stderr_contains(why);
    assert_eq!(zk.uids(), after, "again, it goes no further");
    writers.lap("an image that is not there");
    heals(&zk, &after);
    writers.lap("undone");
    // After two failed updates, undo reverts both.
    let whole = zk.uids();
    let no_server = "update --image localhost/pause:3";
    zk.roll(no_server)
        .exits_with(1)
        .stderr_contains("fails to start");
    stops(&zk, &whole, &format!("{no_server} --force"), "bash");
    let refused = "Unrecognized option: -Xnonsense";
    stops(
        &zk,
        &whole,
        "update --unset image --jvm-flags -Xnonsense",
        refused,
    );
    writers.lap("an image without a server, and a flag that Java refuses");
    heals(&zk, &zk.uids());
    writers.lap("undone");
    writers.stop("updates that stop");
}

/// One server is down, the others have their old pods, and `status` says how to go back.
#[track_caller]
fn stops(zk: &Ensemble<'_>, whole: &BTreeMap<u8, String>, update: &str, why: &str) {
    let stopped = zk.roll(update).exits_with(1);
    stopped
        .stderr_contains(why)
        .stderr_contains("kubectl zk update zk --undo");
    assert_eq!(
        count_replaced(whole, &zk.uids()),
        1,
        "the first alone was touched"
    );
    let told = zk.status();
    let finding = told["findings"].as_array().unwrap().iter();
    let mut unfinished = finding.filter(|it| it["id"] == "unfinished-update");
    let said = unfinished.next().unwrap().to_string();
    assert!(said.contains("have not been updated yet"), "{said}");
    let step = told["nextStep"].to_string();
    assert!(step.contains("kubectl zk update zk --undo"), "{told}");
}

/// The undo restarts only the server that is down, as its dry run says.
#[track_caller]
fn heals(zk: &Ensemble<'_>, broken: &BTreeMap<u8, String>) {
    zk.roll_as_planned("update --undo");
    assert_eq!(
        count_replaced(broken, &zk.uids()),
        1,
        "back, that one alone"
    );
}

/// Counts the servers whose pod was replaced.
fn count_replaced(before: &BTreeMap<u8, String>, after: &BTreeMap<u8, String>) -> usize {
    let other = before.iter().filter(|(id, uid)| after[id] != **uid);
    other.count()
}
