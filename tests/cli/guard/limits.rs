//! A limit cannot be lowered to where `check` reports a danger.

use super::*;
use crate::security::created_unprotected;

pub(crate) fn set_data_size(world: &World, mebibytes: u64) {
    let size = format!("data_size\t{}", mebibytes << 20);
    world.servers.respond_with("data_size\t240", size);
}

/// Gives the sessions 9,500 ephemeral znodes in all, with paths of 250 bytes.
fn hold_ephemerals(world: &World, sessions: i64) {
    let node = |number: i64| StoredZnode {
        path: format!("/{number:0249}"),
        data: None,
        acl: -1,
        stat: StatPersisted::new(3, 1000, 7 + number % sessions),
    };
    world
        .servers
        .tree(|it| it.copied = (0..9500).map(node).collect());
}

#[tokio::test(start_paused = true)]
async fn max_buffer_must_let_every_session_end() {
    let world = created_unprotected("").await;
    world
        .zk("update zk --jvm-flags=-Djute.maxbuffer=8388608")
        .await
        .succeeded();
    hold_ephemerals(&world, 1);
    let (line, why) = (
        "update zk --unset jvm-flags --yes",
        "session 0x7 take 2413000 bytes",
    );
    let said = refusal(&world, line).await;
    assert!(
        said.contains(why) && said.contains("maxbuffer=8388608"),
        "{said}"
    );
    for flags in ["--undo", "--unset jvm-flags --force"] {
        let allowed = world.zk(&format!("update zk {flags} --dry-run")).await;
        assert!(allowed.succeeded().stderr.contains(why), "{allowed}");
    }
    hold_ephemerals(&world, 5);
    world.zk(&format!("{line} --dry-run")).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_lower_heap_is_refused_exactly_where_check_warns() {
    let (large, small) = (created("").await, created("--memory 512Mi").await);
    for (data, is_dangerous) in [(102, false), (103, true), (280, true)] {
        set_data_size(&large, data);
        set_data_size(&small, data);
        let check = small.zk("check zk").await;
        assert_eq!(
            check.stdout.contains("--memory 1Gi"),
            is_dangerous,
            "{check}"
        );
        let update = large.zk("update zk --memory 512Mi --yes --dry-run").await;
        assert_eq!(update.exit.code(), u8::from(is_dangerous), "{update}");
    }
    // The finding blocks neither a partial cure nor an unrelated change.
    for flags in ["--memory 600Mi", "--undo", "--cpu 1"] {
        small.zk(&format!("update zk {flags}")).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_heap_that_was_too_small_is_not_lowered_during_the_outage() {
    let world = crate::scale::ensemble(1, 0).await;
    let full = "Terminating due to java.lang.OutOfMemoryError: Java heap space";
    let crash = PodOutcome::Ended(3, full);
    world
        .api
        .store(|it| it.controllers.set_outcome("zk-server-1", crash));
    world.zk("restart zk --timeout 20s").await;
    let line = "update zk --memory 512Mi --timeout 20s";
    assert_refused(&world, line, "ran out of a heap of 614Mi").await;
}

#[tokio::test(start_paused = true)]
async fn a_flag_that_may_hide_a_setting_goes_only_if_the_data_allows_it() {
    let line = "update zk --unset jvm-flags";
    for flag in ["-XX:VMOptionsFile=/jvm/flags", "-javaagent:/a.jar"] {
        let world = created(&format!("--jvm-flags={flag}")).await;
        write(&world, TTL, 1);
        assert_refused(&world, line, DELETES).await;
        world
            .zk(&format!("{line} {TTL_ON} --dry-run"))
            .await
            .succeeded();
        // Without a copy, only the removal of a file needs `--force`.
        world
            .servers
            .change("zk-server-1-0", |it| it.sends = SnapshotSupport::Nothing);
        let unverified = world.zk(&format!("{line} --dry-run")).await;
        assert!(unverified.stderr.contains("unknown"), "{unverified}");
        assert_eq!(unverified.exit.code(), u8::from(flag.contains("File")));
    }
    let plain = created("--jvm-flags=-XX:+UseG1GC").await.zk(line).await;
    assert!(!plain.succeeded().stderr.contains("checking"), "{plain}");
}

#[tokio::test(start_paused = true)]
async fn a_change_warns_of_the_latent_findings_that_it_causes() {
    let world = created("").await;
    let first = world
        .zk("update zk --config autopurge.purgeInterval=0")
        .await;
    assert!(
        first.succeeded().stderr.contains("fill the disks"),
        "{first}"
    );
    let next = world.zk("update zk --cpu 1 --dry-run").await;
    assert!(
        !next.succeeded().stderr.contains("fill the disks"),
        "{next}"
    );
}

#[tokio::test(start_paused = true)]
async fn only_a_new_file_of_flags_excuses_a_lower_heap() {
    let world = created("--jvm-flags=@/old").await;
    set_data_size(&world, 280);
    let line = "update zk --memory 512Mi --dry-run";
    assert_refused(&world, line, "a server has 307Mi").await;
    world
        .zk(&format!("{line} --jvm-flags=@/new"))
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_undo_continues_without_force() {
    let world = created("--memory 512Mi").await;
    world.zk("update zk --memory 1Gi").await.succeeded();
    set_data_size(&world, 150);
    interrupt(&world, "update zk --undo").await;
    world.zk("update zk").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_kept_file_of_flags_allows_unrelated_flags_to_go() {
    let world = created("").await;
    let flags = "--jvm-flags=@/jvm/flags -verbose:gc -XX:HeapDumpPath=/logs";
    world
        .run_words(&["update", "zk", flags], |_| ())
        .await
        .succeeded();
    write(&world, TTL, 1);
    world
        .zk("update zk --jvm-flags=@/jvm/flags --dry-run")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn variables_from_a_config_map_go_only_if_the_data_allows_it() {
    let source = json!([{"configMapRef": {"name": "flags"}}]);
    let world = created("").await;
    write(&world, TTL, 1);
    let field = "/spec/template/spec/containers/0/envFrom";
    let patch = json!([{"op": "add", "path": field, "value": source}]);
    run_commands(
        &world,
        &[&format!("patch statefulset zk-server-1 -p '{patch}'")],
    );
    let line = "update zk --force-conflicts";
    assert_refused(&world, line, DELETES).await;
    // The pod still has the variables after they have left its template.
    let removal = json!([{"op": "remove", "path": field}]);
    run_commands(
        &world,
        &[
            "delete pod zk-server-1-0",
            &format!("patch statefulset zk-server-1 -p '{removal}'"),
        ],
    );
    for line in ["restart zk", "update zk --cpu 1"] {
        assert_refused(&world, line, DELETES).await;
    }

    world.zk(&format!("{line} {TTL_ON}")).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn an_adoption_needs_a_heap_for_the_data_and_the_settings_of_an_agent() {
    let world = created("--jvm-flags=-javaagent:/a.jar").await;
    crate::adopt::committed(&world);
    set_data_size(&world, 280);
    assert_refused(&world, "adopt old --memory 512Mi", "a server has 307Mi").await;
    // The old servers have stopped, so their znodes cannot be examined.
    let said = world.zk("adopt old --jvm-flags=-Da=b").await.stderr;
    assert!(said.contains("still needs its JVM flags"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_lower_heap_must_hold_the_metrics() {
    let world = created("--metrics").await;
    // Without the AdminServer, the metrics come from `mntr`.
    world.servers.change("zk-server-1-0", |it| it.admin = false);
    let lines: Vec<String> = (0..4000)
        .map(|name| format!("zk_read_per_namespace_sum{{key=\"{name}\"}}\t1"))
        .collect();
    world.servers.respond_with(
        "data_size\t240",
        format!("data_size\t240\n{}", lines.join("\n")),
    );
    let line = "update zk --memory 512Mi --dry-run";
    assert_refused(&world, line, "metrics take about 83Mi of a heap of 307Mi").await;
    world
        .zk(&format!("{line} --metrics=false"))
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_lower_heap_must_read_the_logged_transactions() {
    let world = created("--memory 7Gi").await;
    world
        .servers
        .respond_with("91/48/91", "91/48/90000000".to_owned());
    let said = refusal(&world, "update zk --memory 1Gi --yes").await;
    assert!(
        said.contains("a transaction in the logs has 90000000 bytes"),
        "{said}"
    );
    world
        .zk("update zk --memory 6Gi --dry-run")
        .await
        .succeeded();
}
