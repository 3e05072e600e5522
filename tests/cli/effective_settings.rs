//! A setting takes effect, or is refused.

use kubectl_zk::testing::Exit;

use crate::check::overload::result;
use crate::fake::World;
use crate::security::created;

async fn assert_invalid(world: &World, flags: &str, why: &str) {
    world.api.reset();
    let said = world.typed(&format!("update zk --yes {flags}")).await;
    assert!(
        said.exit == Exit::Usage && said.stderr.contains(why),
        "{flags}: {said}"
    );
    assert_eq!(world.api.changes(), "");
}

/// Edits the stored settings, which can thus get what only an earlier version accepted.
pub(crate) fn store_setting(world: &World, valid: &str, invalid: &str) {
    world.api.store(|store| {
        store.change("configmaps", "zk", |it| {
            let stored = &mut it["data"]["ensemble.json"];
            assert!(stored.as_str().unwrap().contains(valid), "{stored}");
            *stored = stored.as_str().unwrap().replace(valid, invalid).into();
        });
    });
}

#[tokio::test(start_paused = true)]
async fn an_invisible_character_is_named() {
    let world = created("").await;
    for (flags, character) in [
        (
            "--config '4lw.commands.whitelist=srvr,\u{a0}mntr,conf'",
            "U+00A0",
        ),
        (
            "--config 'serverCnxnFactory=org\u{200b}.example.Factory'",
            "U+200B",
        ),
        ("--jvm-flags=-Duser.timezone=\u{feff}UTC", "U+FEFF"),
    ] {
        assert_invalid(&world, flags, character).await;
    }
}

#[tokio::test(start_paused = true)]
async fn an_update_restores_a_whitelist_that_hides_mntr() {
    let world = created("--config 4lw.commands.whitelist=srvr,mntr,conf").await;
    store_setting(&world, "srvr,mntr", "srvr,\u{a0}mntr");
    for id in 1..=3 {
        world
            .servers
            .change(&format!("zk-server-{id}-0"), |it| it.unlisted = &["mntr"]);
    }
    world.zk("restart zk --yes").await.failed();
    world
        .zk("update zk --yes --force-conflicts --config 4lw.commands.whitelist-")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn what_would_not_take_effect_is_refused() {
    let world = created("").await;
    for (flags, why) in [
        ("--config admin.enableServer=FALSE", "in lower case"),
        (
            "--jvm-flags=-Dzookeeper.console.threshold=WARN",
            "use --log-level",
        ),
        (
            "--config 'snapshot.compression.method=gz # smaller'",
            "no inline comments",
        ),
        ("--config ssl.clientAuth=required", "none, want or need"),
        ("--jvm-flags=-Djute.maxbuffer=10", "which a session needs"),
        (
            "--jvm-flags=-Djute.maxBuffer=4194304",
            "write -Djute.maxbuffer",
        ),
        (
            "--jvm-flags='-Djute.maxbuffer=4000 -Djute.maxbuffer=2000'",
            "set twice",
        ),
        ("--config ssl.ocsp=yes", "use true or false"),
        ("--config snapshotSizeFactor=2", "up to 1"),
        ("--config extendedTypesEnabled=yes", "use true or false"),
        ("--jvm-flags=-Dzookeeper.audit.enable", "use true or false"),
        ("--config snapCount=010000", "leading zero"),
        ("--jvm-flags=-Djute.maxbuffer=04194304", "leading zero"),
        ("--config snapSizeLimitInKb=1g", "without a unit"),
        (
            "--config snapshot.compression.method=gzip",
            "use gz, snappy",
        ),
        ("--config autopurge.snapRetainCount=1", "use 3 or more"),
        (
            "--config autoPurgeSnapRetainCount=5",
            "autopurge.snapRetainCount",
        ),
        ("--config ZOO_TICK_TIME=3000", "write tickTime"),
        ("--config zookeeper.snapCount=5000", "write snapCount"),
        (
            "--jvm-flags=-Dzookeeper.maxClientCnxns=100",
            "only from zoo.cfg",
        ),
        (
            "--jvm-flags=-Dzookeeper.admin.enableServer=false",
            "zoo.cfg overrides it",
        ),
        ("--jvm-flags=-XX:MaxRAMPercentage=70", "use --heap"),
        ("--jvm-flags=-Xmx128m --heap 300Mi", "a heap of 128Mi"),
        ("--config tickTime=2", "counts milliseconds"),
        (
            "--config minSessionTimeout=4 --config maxSessionTimeout=60",
            "sessions keep expiring",
        ),
    ] {
        assert_invalid(&world, flags, why).await;
    }
    world
        .zk("update zk --dry-run --config minSessionTimeout=60000")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_stored_ineffective_value_blocks_no_other_change() {
    let world = created("--config audit.enable=true").await;
    store_setting(
        &world,
        r#""audit.enable": "true""#,
        r#""audit.enable": "on""#,
    );
    world.zk("update zk --cpu 1 --yes").await.succeeded();
    let found = result(&world, "unwise-settings").await;
    assert!(
        found["message"].to_string().contains("use true or false"),
        "{found}"
    );
}

#[tokio::test(start_paused = true)]
async fn settings_that_no_claim_can_hold_are_refused() {
    let flags = ["a", "b", "c"].map(|key| format!("--pod-annotation {key}={}", "x".repeat(86_000)));
    assert_invalid(
        &created("").await,
        &flags.join(" "),
        "annotations can hold 256000",
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_mount_in_the_images_folder_is_named_unless_a_flag_uses_it() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let template = "spec:\n  volumes: [{name: own, emptyDir: {}}]\n  containers:\n  - name: zookeeper\n    \
                    volumeMounts: [{name: own, mountPath: /conf/logback.xml}]\n";
    std::fs::write(&file, template).unwrap();
    for (flag, warns) in [
        ("-Xss1m", true),
        ("-Dlogback.configurationFile=/conf/logback.xml", false),
    ] {
        let line = format!(
            "create zk --pod-template {} --jvm-flags={flag}",
            file.path().display()
        );
        let said = World::default().zk(&line).await;
        assert_eq!(
            said.succeeded()
                .stderr
                .contains("read nothing from /conf/logback.xml"),
            warns,
            "{said}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_cure_of_a_full_heap_raises_the_flag_that_sets_it() {
    let world = created("").await;
    world
        .typed("update zk --jvm-flags='-Xmx128m -Xss1m'")
        .await
        .succeeded();
    world.servers.respond_with(
        "zk_approximate_data_size\t",
        "zk_approximate_data_size\t60000".to_owned(),
    );
    let found = result(&world, "filling-heap").await;
    let fix = found["fix"].as_str().unwrap_or_default();
    assert!(fix.contains("'-Xss1m -Xmx256m'"), "{found}");
    world.typed(fix).await.succeeded();
}
