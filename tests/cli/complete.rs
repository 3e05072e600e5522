//! Shell completion through kubectl's protocol, against the fake cluster.

pub(crate) mod credential_plugins;
mod rolling;
mod subcommands;
mod znodes;

use std::ffi::OsString;

use kubectl_zk::testing::Connection;
use kubectl_zk::testing::Error;
use kubectl_zk::testing::Kind;
use kubectl_zk::testing::offered;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

/// Returns the completions for a command line. A trailing space, as in `status zk `, starts an
/// empty word.
async fn tab(world: &World, line: &str) -> String {
    let words = std::iter::once("kubectl_complete-zk").chain(line.split(' '));
    let words: Vec<OsString> = words.map(OsString::from).collect();
    let reach = async |connection| Ok(world.cluster(&connection));
    offered(&words, reach).await.unwrap()
}

/// Returns only the completed values.
async fn values(world: &World, line: &str) -> Vec<String> {
    let text = tab(world, line).await;
    let lines = text.lines().filter(|line| !line.starts_with(':'));
    lines
        .map(|line| line.split('\t').next().unwrap().to_owned())
        .collect()
}

#[tokio::test(start_paused = true)]
async fn verbs() {
    insta::assert_snapshot!(tab(&World::default(), "").await, @r"
    create	Create an ensemble
    apply	Create or change an ensemble so that it matches a file
    status	Show the health of ensembles
    check	Check an ensemble
    exec	Send four-letter words to the servers
    znode	Read and change znodes
    shell	Read and change znodes in one session
    logs	Print the logs of all servers
    top	Show the current load
    monitoring	Print alerts and a dashboard
    history	List the commands that changed an ensemble
    report	Collect diagnostics for troubleshooting
    export	Print an ensemble as a file for `apply -f`
    backup	Back up all data of an ensemble to one file
    scale	Change the number of voting servers
    restart	Restart the servers one at a time
    update	Update an ensemble
    diff	Compare an ensemble's objects with its desired state
    replace	Replace a server whose disk or node is gone
    repair	Fix a lost quorum or inconsistent data or addresses
    restore	Restore a backup
    clone	Copy an ensemble's data and settings to a new ensemble
    adopt	Take over another tool's ensemble while its clients keep writing
    tls	Show and rotate an ensemble's certificates
    user	Manage the logins of an ensemble's clients
    delete	Delete an ensemble
    connection-string	Print the connection string for clients
    port-forward	Give an ensemble an address on this machine
    rbac	Print the Role that verbs need
    version	Print the versions of the plugin and of the API server
    completion	Set up tab completion for `kubectl zk`
    options	Print the flags that every verb accepts
    :4
    ");
    assert_eq!(
        values(&World::default(), "con").await,
        ["connection-string"]
    );
    assert_eq!(values(&World::default(), "help st").await, ["status"]);
}

#[tokio::test(start_paused = true)]
async fn ensembles_by_one_request() {
    let world = World::with_zk().await;
    assert_eq!(tab(&world, "scale ").await, "zk\t3 of 3 pods ready\n:4\n");
    assert_eq!(world.api.count(), 1);
    assert_eq!(tab(&world, "status ").await, "zk\t3 of 3 pods ready\n:4\n");
    for verb in [
        "create",
        "scale",
        "repair",
        "exec",
        "delete",
        "connection-string",
    ] {
        assert_eq!(values(&world, &format!("{verb} z")).await, ["zk"]);
    }
    assert_eq!(tab(&world, "status x").await, ":4\n");
    assert_eq!(tab(&world, "status zk ").await, ":4\n");
}

#[tokio::test(start_paused = true)]
async fn manually_created_ensembles_are_offered() {
    let world = World::with_zk().await;
    world.add_manual_ensemble("old");
    assert_eq!(values(&world, "exec ").await, ["old", "zk"]);
}

/// The flags may come before or after the verb.
#[tokio::test(start_paused = true)]
async fn of_the_namespace_that_was_typed() {
    let world = World::default();
    world.zk("create there -n far -q").await.succeeded();
    for line in [
        "status -n far ",
        "-n far status ",
        "status --namespace=far -q ",
        "status -nfar ",
        "status -o ? --nonsense -n far ",
        "-n near status -q -q -n far ",
    ] {
        assert_eq!(values(&world, line).await, ["there"], "{line}");
    }
    assert_eq!(tab(&world, "status ").await, ":4\n");
}

#[tokio::test(start_paused = true)]
async fn servers_of_the_ensemble_that_was_named() {
    let world = World::with_zk().await;
    insta::assert_snapshot!(tab(&world, "exec zk ruok --id ").await, @"
    1	ready
    2	ready
    3	ready
    :4
    ");
    assert_eq!(tab(&world, "exec other ruok --id ").await, ":4\n");
    assert_eq!(tab(&world, "exec --id ").await, ":4\n");
    assert_eq!(
        values(&world, "exec zk nonsense --id 1 --id ").await.len(),
        3
    );
}

#[tokio::test(start_paused = true)]
async fn words_sizes_and_formats() {
    let world = World::default();
    insta::assert_snapshot!(tab(&world, "exec zk m").await, @"
    mntr	every metric, one a line
    :4
    ");
    insta::assert_snapshot!(tab(&world, "scale zk --replicas ").await, @"
    1	survives no failure
    3	survives 1 failure
    5	survives 2 failures
    7	survives 3 failures
    9	survives 4 failures
    :4
    ");
    insta::assert_snapshot!(tab(&world, "status -o=").await, @"
    table
    wide
    json
    yaml
    name
    jsonpath=
    jsonpath-file=
    custom-columns=
    custom-columns-file=
    :6
    ");
    insta::assert_snapshot!(tab(&world, "status -oj").await, @"
    -ojson
    -ojsonpath=
    -ojsonpath-file=
    :6
    ");
    insta::assert_snapshot!(tab(&world, "create zk --dry-run=").await, @"
    none	Apply the changes
    client	Send no changes to the API server
    server	Validate the changes on the API server without persisting them
    :4
    ");
}

/// A flag that is already present is offered only if it is repeatable.
#[tokio::test(start_paused = true)]
async fn flags() {
    let world = World::default();
    let all = values(&world, "exec zk ruok -").await;
    for flag in ["--id", "--namespace", "-n", "--help", "--color"] {
        assert!(all.contains(&flag.to_owned()), "{flag}: {all:?}");
    }
    assert!(!all.contains(&"--cache-dir".to_owned()));
    assert_eq!(
        values(&world, "exec zk ruok --i").await,
        ["--id", "--insecure-skip-tls-verify"]
    );
    assert_eq!(
        values(&world, "exec --id 1 --i").await,
        ["--id", "--insecure-skip-tls-verify"]
    );
    assert_eq!(
        values(&world, "exec --probe-timeout 1s --prob").await,
        [""; 0]
    );
    assert_eq!(values(&world, "exec -- -").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn files_are_the_shells_to_offer() {
    for line in [
        "--kubeconfig ",
        "create zk --config-file ",
        "update zk --pod-template ",
        "status --client-key=x",
    ] {
        assert_eq!(tab(&World::default(), line).await, ":0\n", "{line}");
    }
}

/// An invalid flag before the cursor does not break completion.
#[tokio::test(start_paused = true)]
async fn invalid_flags_do_not_prevent_completion() {
    let world = World::with_zk().await;
    for line in [
        "status --nonsense ",
        "exec --id x ",
        "status -o ? ",
        "delete --timeout never ",
    ] {
        assert_eq!(values(&world, line).await, ["zk"], "{line}");
    }
}

/// On failure there are no completions and no error output.
#[tokio::test(start_paused = true)]
async fn silent_where_it_fails() {
    let broken = ApiFault::Status(500, "InternalError");
    for how in [ApiFault::Forbidden, broken, ApiFault::Drop, ApiFault::Hangs] {
        let world = World::with_zk().await;
        world.api.fault(Trigger::Always("list"), how);
        assert_eq!(tab(&world, "status ").await, ":4\n");
        assert_eq!(tab(&world, "create zk --storage-class ").await, ":4\n");
    }
    let words = ["kubectl-zk", "__complete", "status", ""].map(OsString::from);
    let nowhere = async |_| Err(Error::new(Kind::Cluster, "no way"));
    assert_eq!(offered(&words, nowhere).await.unwrap(), ":4\n");
}

#[tokio::test(start_paused = true)]
async fn an_unresponsive_cluster_times_out() {
    let began = tokio::time::Instant::now();
    let words = ["kubectl-zk", "__complete", "status", ""].map(OsString::from);
    let never = async |_| std::future::pending().await;
    assert_eq!(offered(&words, never).await.unwrap(), ":4\n");
    assert_eq!(began.elapsed().as_millis(), 1500);
}

/// Completion is requested by the symlink's name (also on Windows) or by cobra's protocol, and in
/// no other way.
#[tokio::test(start_paused = true)]
async fn completion_requests_are_recognised() {
    let nowhere = async |_| Err(Error::new(Kind::Cluster, "no way"));
    let asked = async |words: &[&str]| {
        let words: Vec<OsString> = words.iter().map(OsString::from).collect();
        offered(&words, nowhere).await
    };
    let described = "version\tPrint the versions of the plugin and of the API server\n:4\n";
    assert_eq!(
        asked(&["/bin/kubectl_complete-zk", "ver"]).await.unwrap(),
        described
    );
    assert_eq!(
        asked(&["kubectl_complete-zk.exe", "ver"]).await.unwrap(),
        described
    );
    assert_eq!(
        asked(&["kubectl-zk", "__complete", "ver"]).await.unwrap(),
        described
    );
    assert_eq!(
        asked(&["kubectl-zk", "__completeNoDesc", "ver"])
            .await
            .unwrap(),
        "version\n:4\n"
    );
    assert!(asked(&["kubectl-zk", "status"]).await.is_none());
    assert!(asked(&["kubectl-zk"]).await.is_none());
}

#[tokio::test(start_paused = true)]
async fn directories() {
    let text = tab(&World::default(), "completion install --dir ").await;
    assert_eq!(text, ":16\n");
}

/// With `=false` the server's certificate is verified.
#[tokio::test(start_paused = true)]
async fn a_switch_that_is_off() {
    for (line, insecure) in [
        ("status --insecure-skip-tls-verify=false ", false),
        ("status --insecure-skip-tls-verify=true ", true),
        ("status --insecure-skip-tls-verify ", true),
        ("status ", false),
    ] {
        let words = std::iter::once("kubectl_complete-zk").chain(line.split(' '));
        let words: Vec<OsString> = words.map(OsString::from).collect();
        let asked = std::cell::Cell::new(None);
        let reach = async |connection: Connection| {
            asked.set(Some(connection.insecure_skip_tls_verify));
            Err(Error::new(Kind::Cluster, "no way"))
        };
        offered(&words, reach).await.unwrap();
        assert_eq!(asked.get(), Some(insecure), "{line}");
    }
}
