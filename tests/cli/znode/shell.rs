//! `shell` with a script: relative paths, errors, and its one session. The live test has the terminal.

use crate::fake::Outcome;
use crate::fake::traffic::SessionFault;
use crate::znode::Fixture;

fn script(zk: &Fixture, lines: &[&str]) -> Outcome {
    let ran = zk.world.run_words(&["shell", "zk"], |capture| {
        for line in lines {
            capture.answer(line);
        }
    });
    zk.runtime.block_on(ran)
}

#[test]
fn a_script_runs_in_one_session_with_relative_paths() {
    let zk = Fixture::new(&["/app/config/mode=fast", "/app/old/a"]);
    let outcome = script(
        &zk,
        &[
            "\u{feff}cd app/config",
            "# a comment",
            "",
            "pwd",
            "ls",
            "get mode",
            "set mode 'very slow'",
            "cp zk:mode zk:../copy",
            "cd ..",
            "get ./copy",
            "rm -r old --yes",
            "acl get config -o name",
            "cd",
            "ls",
            "exit",
            "rm /app/copy",
        ],
    );
    insta::assert_snapshot!(outcome, @r"
    exit 0
    --- stdout
    /app/config
    mode
    fast
    znode /app/config/mode updated to version 1
    1 znode copied to zk:/app/copy: 1 created, 0 overwritten
    very slow
    znode /app/old and 1 descendant deleted
    /app/config
    app
    zookeeper
    --- stderr
    /app/old holds 2 znodes with 0 bytes of data
    ");
    assert_eq!(zk.requests(&["close"]).len(), 1);
    assert_eq!(zk.world.servers.traffic(|it| it.resumed), 0);
}

#[test]
fn a_script_stops_at_its_first_error() {
    let zk = Fixture::new(&["/app/a/b"]);
    let before = zk.paths();
    let mut said = Vec::new();
    for line in [
        "get missing",
        "cd missing",
        "rm -r a",
        "rm -r '' --yes",
        "rm -r a/ --yes",
        "set a -",
        "get a --superuser",
        "get 'a",
        "get",
        "acl",
        "lss",
        "edit a",
    ] {
        let outcome = script(&zk, &["cd /app", line, "create /after"]);
        let error = outcome.stderr.lines().find(|it| it.starts_with("error"));
        said.push(format!(
            "{line} | {} {}",
            outcome.exit.code(),
            error.unwrap()
        ));
    }
    insta::assert_snapshot!(said.join("\n"), @r#"
    get missing | 1 error: line 2: znode "/app/missing" not found in ensemble zk
    cd missing | 1 error: line 2: znode "/app/missing" not found in ensemble zk
    rm -r a | 1 error: line 2: cannot ask for confirmation without a terminal; pass --yes to go ahead
    rm -r '' --yes | 2 error: line 2: invalid value '' for '<PATH>': a path must not be empty
    rm -r a/ --yes | 2 error: line 2: invalid value 'a/' for '<PATH>': invalid znode path "/app/a/": a path must not end with /
    set a - | 2 error: line 2: standard input has the shell's commands, so it cannot have data
    get a --superuser | 2 error: line 2: the login and the server are chosen when the shell starts
    get 'a | 2 error: line 2: a word that begins with a quote must end at the next such quote
    get | 2 error: line 2: the following required arguments were not provided: <PATH>
    acl | 2 error: line 2: a subcommand is missing
    lss | 2 error: line 2: unrecognized subcommand 'lss'
    edit a | 2 error: line 2: edit needs a terminal
    "#);
    assert_eq!(zk.paths(), before);
}

#[test]
fn only_a_read_is_repeated_after_a_lost_answer() {
    let zk = Fixture::new(&["/a=1"]);
    zk.fault("get", 1, SessionFault::DropResponse);
    assert_eq!(script(&zk, &["get /a"]).succeeded().stdout, "1\n");
    assert_eq!(zk.world.servers.traffic(|it| it.resumed), 1);
    zk.fault("set", 1, SessionFault::DropResponse);
    let outcome = script(&zk, &["set /a 2"]);
    assert!(
        outcome.failed().stderr.contains("may have been applied"),
        "{outcome}"
    );
    assert_eq!(zk.requests(&["set"]).len(), 1);
}

#[test]
fn consecutive_reads_are_sent_together_and_pass_no_other_command() {
    let zk = Fixture::new(&["/a=1", "/b=2", "/c/a=3"]);
    let latency = std::time::Duration::from_millis(10);
    zk.world.servers.traffic(|it| it.latency = Some(latency));
    let lines = "get a;get b;set a 4;get a;get a;cd c;get a;get missing;get /b;set /b 5";
    let outcome = script(&zk, &lines.split(';').collect::<Vec<_>>());
    let printed = "1\n2\nznode /a updated to version 1\n4\n4\n3\n";
    assert_eq!(outcome.failed().stdout, printed);
    assert!(outcome.stderr.contains("line 8: "), "{outcome}");
    assert_eq!(zk.requests(&["set"]).len(), 1);
    assert_eq!(zk.world.servers.traffic(|it| it.most_in_flight), 3);
}

#[test]
fn reads_that_were_sent_together_are_repeated_after_a_lost_answer() {
    let zk = Fixture::new(&["/a=1", "/b=2"]);
    zk.fault("get", 2, SessionFault::DropResponse);
    let outcome = script(&zk, &["get a", "get b", "get a"]);
    assert_eq!(outcome.succeeded().stdout, "1\n2\n1\n");
}

#[test]
fn an_expired_session_ends_a_script() {
    let zk = Fixture::new(&["/a=1"]);
    zk.world.servers.traffic(|it| it.has_lost_sessions = true);
    zk.fault("get", 1, SessionFault::DropResponse);
    let outcome = script(&zk, &["get /a", "set /a 2"]);
    assert!(
        outcome
            .failed()
            .stderr
            .contains("line 1: the session has expired"),
        "{outcome}"
    );
    assert_eq!(zk.requests(&["set"]), []);
}

#[test]
fn a_copy_to_the_current_znode_becomes_its_child() {
    let zk = Fixture::new(&["/a/b=kept", "/c=new"]);
    let lines = [
        "cd /a/b",
        "cp zk:/c zk:. --yes",
        "cp zk:c zk:.. --yes",
        "get .",
        "get c",
        "get ../c",
    ];
    assert!(
        script(&zk, &lines)
            .succeeded()
            .stdout
            .ends_with("\nkept\nnew\nnew\n")
    );
}
