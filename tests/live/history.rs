//! `history` and the Events, with real users and a real kill.

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::without_deadline;

#[live_test(tier = full, area = rolling, minutes = 5)]
fn the_history_and_the_events_tell_who_did_what() {
    let namespace = Namespace::new("history");
    let (_zk, folder) = (namespace.create("zk", &[]), tempfile::tempdir().unwrap());
    let folder = folder.path().to_str().unwrap();
    let [ann, bob] = ["ann", "bob"].map(|it| namespace.user_for(it, &[]));
    let file = format!("{folder}/zk.tgz");
    ann.zk(&["backup", "zk", "-o", &file]).ok();
    ann.zk(&["scale", "zk", "--observers=1"]).ok();
    bob.zk(&["update", "zk", "--label=team=a"]).ok();
    let history = |path: &str| {
        let output = format!("jsonpath={{.items[*].{path}}}");
        namespace.zk(&["history", "zk", "-o", &output]).ok()
    };
    let restart = namespace.zk_command(ann.kubeconfig(), &["restart", "zk"]);
    let restart = Running::start(without_deadline(&restart));
    await_until("a server restarts", || {
        history("steps").contains("restart server")
    });
    restart.kill();
    await_until("the entry lapses", || {
        history("outcome").ends_with("interrupted")
    });
    bob.zk(&[
        "restore",
        "zk",
        "--from",
        &file,
        "--save-to",
        folder,
        "--confirm=zk",
    ])
    .ok();
    bob.zk(&["delete", "zk", "--yes"]).ok();

    let prefix = format!("system:serviceaccount:{}:", namespace.name);
    assert!(
        history("user")
            .replace(&prefix, "")
            .ends_with(" ann bob ann bob bob")
    );
    assert_eq!(
        history("outcome"),
        "succeeded succeeded succeeded interrupted succeeded succeeded"
    );
    let columns = "custom-columns=:.reason,:.message";
    let events = namespace.kubectl(&[
        "get",
        "events",
        "--field-selector=source=kubectl-zk",
        "--no-headers",
        "-o",
        columns,
    ]);
    let events = events.ok().replace(&prefix, "");
    let story = events.lines().skip(2).map(|line| {
        let words: Vec<&str> = line.split_whitespace().collect();
        [words[0], words[1], words[5]].join(" ")
    });
    assert_eq!(
        story.collect::<Vec<_>>(),
        [
            "ChangeStarted ann scale",
            "ChangeSucceeded ann scale",
            "ChangeStarted bob update",
            "ChangeSucceeded bob update",
            "ChangeStarted ann restart",
            "ChangeStarted bob restore",
            "ChangeSucceeded bob restore",
            "ChangeStarted bob delete",
            "ChangeSucceeded bob delete",
        ]
    );
    bob.zk(&["delete", "zk", "--delete-data", "--yes"]).ok();
    namespace.zk(&["history", "zk"]).exits_with(1);
}
