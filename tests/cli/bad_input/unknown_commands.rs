//! Unknown four-letter words, verbs and flags.

use crate::bad_input::refused;
use crate::fake::World;

#[tokio::test(start_paused = true)]
async fn words() {
    refused(&[
        ("exec zk rouk", r#"error: unknown four-letter word "rouk" (did you mean ruok?); the words are ruok, srvr, stat, mntr, conf, cons, envi, isro, dirs, dump, hash, wchs, wchc, wchp, srst, crst"#),
        ("exec zk RUOK", r#"error: unknown four-letter word "RUOK" (did you mean ruok?); the words are ruok, srvr, stat, mntr, conf, cons, envi, isro, dirs, dump, hash, wchs, wchc, wchp, srst, crst"#),
        ("exec zk stmk", r#"error: unknown four-letter word "stmk"; the words are ruok, srvr, stat, mntr, conf, cons, envi, isro, dirs, dump, hash, wchs, wchc, wchp, srst, crst"#),
        ("exec zk ''", r#"error: unknown four-letter word ""; the words are ruok, srvr, stat, mntr, conf, cons, envi, isro, dirs, dump, hash, wchs, wchc, wchp, srst, crst"#),
        ("exec zk srvr rm", r#"error: unknown four-letter word "rm"; the words are ruok, srvr, stat, mntr, conf, cons, envi, isro, dirs, dump, hash, wchs, wchc, wchp, srst, crst
hint: for znodes: kubectl zk znode rm NAME PATH"#),
        ("exec zk srst", "error: srst resets statistics: choose the servers\nhint: --id N, or --all"),
        ("exec zk ruok crst", "error: crst resets statistics: choose the servers\nhint: --id N, or --all"),
    ])
    .await;
}

#[tokio::test(start_paused = true)]
async fn verbs_and_flags() {
    refused(&[
        (
            "craete zk",
            "error: unknown command \"craete\" for \"kubectl zk\"\n\nDid you mean this?\n\tcreate",
        ),
        (
            "remove zk",
            "error: unknown command \"remove\" for \"kubectl zk\"\n\nDid you mean this?\n\tdelete",
        ),
        (
            "-n team",
            "error: a command is required\nhint: see kubectl zk --help",
        ),
        (
            "status --oputput json",
            "error: unknown flag: --oputput\nhint: did you mean --output?",
        ),
        (
            "status --replicas 3",
            "error: unknown flag: --replicas\nhint: to change the number of voters: kubectl zk scale NAME --replicas N",
        ),
        (
            "status -x",
            "error: unknown shorthand flag: 'x' in -x\nhint: see kubectl zk status --help",
        ),
        (
            "create zk -rf",
            "error: unknown shorthand flag: 'r' in -r\nhint: see kubectl zk create --help",
        ),
        (
            "status -n",
            "error: flag needs an argument: --namespace\nhint: see kubectl zk status --help",
        ),
        (
            "options all",
            "error: unexpected argument \"all\"\nhint: see kubectl zk options --help",
        ),
        (
            "version zk",
            "error: unexpected argument \"zk\"\nhint: see kubectl zk version --help",
        ),
    ])
    .await;
}

#[tokio::test(start_paused = true)]
async fn the_syntax_of_other_tools_leads_to_the_command_that_was_meant() {
    let world = World::with_zk().await;
    for (line, meant) in [
        ("scale zk 5", "kubectl zk scale zk --replicas 5"),
        (
            "scale zk 1 --dry-run --observers 2",
            "scale zk --replicas 1 --dry-run --observers=2",
        ),
        ("exec -it zk bash", "kubectl exec -it zk-server-1-0 -- bash"),
        (
            "exec zk --id 2 -n team -- sh",
            "kubectl exec -it zk-server-2-0 -n team -- sh",
        ),
        ("exec -ti zk-server-3-0 sh", "-it zk-server-3-0 -- sh"),
        ("exec -it zookeeper-1 sh", "-it zookeeper-1 -- sh"),
        ("scale zk 1 --contxt staging", "see kubectl zk scale --help"),
        ("scale zk 2 --observers", "see kubectl zk scale --help"),
        ("restore zk undo", "see kubectl zk restore --help"),
        ("exec -it a-server-2-0 --id 2 sh", "-it a-server-2-0 -- sh"),
        ("exec -it a-1 --id 2 sh", "-it a-1-server-2-0 -- sh"),
        ("restore zk zk.tgz", "did you mean --from zk.tgz?"),
        ("apply zk.yaml", "did you mean --filename zk.yaml?"),
        ("user create zk app 3", "see kubectl zk user create --help"),
        ("tls renew zk", "Did you mean this?\n\trotate"),
        ("backup restore zk", "kubectl zk restore NAME --from FILE"),
        ("exec mntr", "kubectl zk exec NAME mntr"),
        ("user add zk app", "Did you mean this?\n\tcreate"),
        ("backup ls", "kubectl zk status NAME"),
        ("backup list zk", "kubectl zk backup show FILE"),
    ] {
        let said = world.zk(line).await;
        assert!(said.stderr.contains(meant), "{line}: {said}");
    }
    let meant = "scale zk --replicas 1 --dry-run --observers=2";
    world.zk(meant).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn another_tools_name_for_a_flag() {
    for (line, meant) in [
        ("create zk --size 3", "did you mean --replicas?"),
        ("create zk --size=10Gi", "did you mean --storage?"),
        ("create zk --replicaCount=3", "did you mean --replicas?"),
        ("scale zk --nodes 5", "did you mean --replicas?"),
        ("update zk --size 5", "kubectl zk scale NAME --replicas N"),
        ("update zk --disk-size 20Gi", "did you mean --storage?"),
        ("update zk --ram 2Gi", "did you mean --memory?"),
        ("update zk --tag 3.9.7", "did you mean --image?"),
        ("restart zk --pod 2", "did you mean --id?"),
        ("status zk --ram 2Gi", "see kubectl zk status --help"),
    ] {
        let said = World::default().zk(line).await;
        assert!(said.stderr.contains(meant), "{said}");
    }
}
