//! The data is checked against the servers' limits before anything is created or stopped.

use tempfile::NamedTempFile;

use crate::backup::samples::snapshot;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::members::Members;

async fn from(world: &World, line: &str, file: &NamedTempFile) -> Outcome {
    world
        .zk(&format!("{line} --from {}", file.path().display()))
        .await
}

#[tokio::test(start_paused = true)]
async fn in_place_it_refuses_with_the_update_that_helps() {
    let large_znode = snapshot([("/big", 3_000_000)]);
    let large_tree = snapshot((0..100).map(|it| (format!("/{it}"), 100_000)));
    for (file, flags, problem) in [
        (
            &large_znode,
            "",
            "znode /big has 3000000 bytes, and jute.maxbuffer is 1048575",
        ),
        (
            &large_tree,
            "--heap 20Mi",
            "22Mi of heap, and a server has 20Mi",
        ),
    ] {
        let world = World::default();
        world.zk(&format!("create zk {flags}")).await.succeeded();
        world.api.reset();
        let refused = from(&world, "restore zk --confirm zk --no-backup", file).await;
        assert!(refused.failed().stderr.contains(problem), "{refused}");
        assert_eq!(world.api.changes(), "");
        let update = refused
            .stderr
            .lines()
            .find_map(|it| it.strip_prefix("hint: run this first: kubectl zk "));
        world
            .zk(&format!("{} --yes", update.unwrap()))
            .await
            .succeeded();
        let asks = from(&world, "restore zk", file).await;
        assert!(asks.stderr.contains("add --yes --confirm zk"), "{asks}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_path_with_a_large_znode_is_refused_before_the_first_write() {
    let world = World::with_zk().await;
    let refused = from(
        &world,
        "restore zk --path /",
        &snapshot([("/a", 1), ("/big", 3_000_000)]),
    )
    .await;
    assert!(
        refused.failed().stderr.contains("-Djute.maxbuffer=8388608"),
        "{refused}"
    );
    assert!(
        !world
            .servers
            .queries()
            .iter()
            .any(|it| it.contains("multi"))
    );
}

#[tokio::test(start_paused = true)]
async fn a_flag_that_is_too_small_is_refused_and_not_overruled() {
    let file = snapshot([("/big", 30_000_000)]);
    for (flag, hint) in [
        (
            "--jvm-flags=-Djute.maxbuffer=2000000",
            "use --jvm-flags=-Djute.maxbuffer=67108864",
        ),
        ("--heap 32Mi", "use --heap 614Mi"),
        ("--storage 70Mi", "use --storage 1Gi"),
    ] {
        let world = World::default();
        let refused = from(&world, &format!("create new {flag}"), &file).await;
        assert!(refused.failed().stderr.contains(hint), "{refused}");
        assert_eq!(world.api.changes(), "");
    }
}

#[tokio::test(start_paused = true)]
async fn a_missing_secret_is_found_first() {
    let template = NamedTempFile::new().unwrap();
    std::fs::write(
        &template,
        "spec: {volumes: [{name: jaas, secret: {secretName: zk-jaas}}], \
         containers: [{name: zookeeper, volumeMounts: [{name: jaas, mountPath: /jaas}]}]}",
    )
    .unwrap();
    let flag = format!("--pod-template {}", template.path().display());
    let world = World::default();
    world.zk(&format!("create zk {flag}")).await.succeeded();
    world.api.reset();
    let file = "--from tests/cli/restore/zk.tgz";
    for line in [
        &format!("create new {file} {flag}"),
        &format!("restore zk {file} --confirm zk"),
        "clone zk new",
    ] {
        let refused = world.zk(line).await;
        assert!(
            refused
                .failed()
                .stderr
                .contains("names Secret zk-jaas, which does not exist"),
            "{refused}"
        );
        assert_eq!(world.api.changes(), "");
    }
}

#[tokio::test(start_paused = true)]
async fn acls_that_nobody_could_satisfy_are_named() {
    let file = snapshot([("/locked", 0), ("/locked/locked", 0), ("/open", 0)]);
    let warning = "2 znodes can be changed only after a login, such as /locked by sasl:kafka";
    for (flags, warns) in [
        ("", true),
        ("--jvm-flags=-Djava.security.auth.login.config=/jaas", false),
    ] {
        let world = World::default();
        world.servers.set_members(Members::new(1, 0, 1));
        let created = from(&world, &format!("create new {flags}"), &file).await;
        assert_eq!(
            created.succeeded().stderr.contains(warning),
            warns,
            "{created}"
        );
    }
    let world = World::with_zk().await;
    assert!(
        from(&world, "restore zk", &file)
            .await
            .stderr
            .contains(warning)
    );
    assert!(
        world
            .zk(&format!("backup verify {}", file.path().display()))
            .await
            .succeeded()
            .stderr
            .contains(warning)
    );
}

#[tokio::test(start_paused = true)]
async fn kafka_and_patroni_are_recognised() {
    let paths = "/club /club/members /k /k/brokers /k/brokers/ids /k/brokers/topics /pg /pg/members /pg/config /pg/initialize";
    let file = snapshot(paths.split(' ').map(|it| (it, 0)));
    let world = World::with_zk().await;
    for (flags, expected) in [
        ("", &["Kafka uses /k", "Patroni uses /pg"][..]),
        ("--path /k/brokers/topics", &["Kafka uses /k"]),
        ("--path /k --to /old", &[]),
        ("--path /club", &[]),
    ] {
        let stderr = from(&world, &format!("restore zk {flags}"), &file)
            .await
            .stderr;
        let named: Vec<&str> = stderr
            .split(": ")
            .filter(|it| it.contains(" uses "))
            .collect();
        assert_eq!(named, expected, "{stderr}");
    }
}
