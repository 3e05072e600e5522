//! A child list that zkCli cannot read is listed and deleted, without harm to another client.

use std::time::Instant;

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::harness::writers::stall;
use crate::znode::java_client::start_pod;

const CHILDREN: u32 = 200_000;

#[live_test(tier = soak, area = znode, minutes = 6)]
fn a_list_of_200_000_children_is_read_and_deleted_under_a_writer() {
    let namespace = Namespace::new("znode-huge");
    namespace
        .zk(&["create", "zk", "--memory=768Mi", "--cpu=0", "--storage=1Gi"])
        .ok();
    let zk = namespace.ensemble("zk");
    zk.fill("/queue", CHILDREN, 10);

    let (clients, server) = (start_pod(&namespace), zk.address(zk.leader()));
    let zkcli = || {
        let run = clients
            .in_pod(&["zkCli.sh", "-server", &server, "ls", "/queue"])
            .exits_with(1);
        run.stdout + &run.stderr
    };
    let output = zkcli();
    assert!(output.contains("is out of range"), "{output}");

    let writing = zk.start_writing(&["--pause", "20"]);
    writing.await_more(10);
    let timed = |verb: &str, flags: &[&str]| {
        let (began, from) = (Instant::now(), writing.written.journal().lines().count());
        let before = writing.written.acknowledged();
        let command = namespace.zk_command(
            testbed::kubeconfig(),
            &[&["znode", verb, "zk", "/queue"], flags].concat(),
        );
        let run = run(killed_after("900", &command), None).exits_with(0);
        let (seconds, writes) = (
            began.elapsed().as_secs_f64(),
            writing.written.acknowledged() - before,
        );
        writing.await_more(10);
        let longest = stall(&writing.written.journal(), from);
        println!(
            "{verb}: {seconds:.1} s, with {writes} writes meanwhile; longest stall: {longest:.2} s"
        );
        assert!(0 < writes, "the writer stood still during {verb}");
        run
    };

    let mut names: Vec<String> = (1..=CHILDREN).map(|it| it.to_string()).collect();
    names.sort_unstable();
    let listed = timed("ls", &[])
        .stderr_contains("listing the 200000 children")
        .stdout;
    assert!(
        listed.lines().eq(&names),
        "ls printed other names, in {} lines",
        listed.lines().count()
    );
    let usage = timed("du", &["-o=jsonpath={.nodes} {.bytes}", "--top=1"])
        .stderr_contains("copying a snapshot");
    assert_eq!(usage.stdout.trim(), "200001 2000000");
    assert_eq!(
        timed("rm", &["-r", "--yes"]).stdout,
        "znode /queue and 200000 descendants deleted\n"
    );

    let (written, expired) = writing.stop_and_count_expired_sessions();
    assert_eq!(expired, 0);
    println!("{}", zk.verify(&written).trim());
    let output = zkcli();
    assert!(output.contains("Node does not exist: /queue"), "{output}");
}
