//! An ensemble whose owner supplies the JAAS file, as for Kerberos.

use serde_json::json;

use crate::fake::World;
use crate::security::created;

const JAAS: &str = "--jvm-flags=-Djava.security.auth.login.config=/jaas/jaas.conf --config authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider";

fn log_in(world: &World) {
    let log = ["0x100000c59a30000", "0x300000c59ab0000"]
        .map(|it| format!("2026-11-23T04:20:00Z Session {it}: adding SASL authorization\n"));
    world.api.store(|it| it.log = log.concat().leak());
}

#[tokio::test(start_paused = true)]
async fn a_required_login_also_admits_certificates() {
    let world = created(JAAS).await;
    let refused = world.zk("update zk --require-auth sasl").await;
    assert!(
        refused.stderr.contains("add --tls") && !refused.stderr.contains("--sasl"),
        "{refused}"
    );

    let world = created(&format!("{JAAS} --tls")).await;
    let refused = world
        .zk("update zk --require-auth sasl --config authProvider.1-")
        .await;
    assert!(
        refused.stderr.contains("add --config authProvider.sasl="),
        "{refused}"
    );
    let said = world
        .zk("update zk --require-auth sasl --force --yes")
        .await;
    assert!(
        said.succeeded().stderr.contains("client certificate"),
        "{said}"
    );
    let manifests = world
        .zk(&format!(
            "create zk --dry-run=client -o yaml {JAAS} --tls --require-auth sasl"
        ))
        .await;
    assert!(
        manifests
            .succeeded()
            .stdout
            .contains("enforce.auth.schemes=sasl,x509")
    );
    assert!(world.api.object("secrets", "zk-user-kubectl-zk").is_none());
    for line in [
        "znode ls zk /",
        "connection-string zk --verify",
        "restart zk --yes",
    ] {
        world.zk(line).await.succeeded();
    }
    let said = world.zk("connection-string zk --for hbase").await;
    assert!(said.succeeded().stderr.contains("JAAS file"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn no_hint_leads_to_the_plugins_own_sasl() {
    let world = created(JAAS).await;
    let said = world
        .zk("connection-string zk --for hbase --login hbase")
        .await;
    let text = &said.failed().stderr;
    assert!(
        text.contains("own JAAS file") && !text.contains("--sasl"),
        "{said}"
    );
    world
        .zk("znode create zk /hbase --acl sasl:hbase:cdrwa --yes")
        .await
        .succeeded();
    let said = world.zk("znode ls zk /hbase").await;
    let text = &said.failed().stderr;
    assert!(
        text.contains("--superuser") && !text.contains("use --login"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn other_verbs_keep_the_file() {
    let world = created(&format!("{JAAS} --tls --require-auth sasl")).await;
    log_in(&world);
    for (line, why) in [
        (
            "update zk --require-auth sasl --jvm-flags=-Xss1m --yes",
            "logs in with SASL",
        ),
        (
            "update zk --require-auth none --jvm-flags=-Xss1m --yes",
            "logs in with SASL",
        ),
        ("connection-string zk --plaintext --verify", "own JAAS file"),
    ] {
        let refused = world.zk(line).await;
        assert!(refused.failed().stderr.contains(why), "{refused}");
    }
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, &world.zk("export zk").await.succeeded().stdout).unwrap();
    for line in [
        &format!("diff -f {}", file.path().display()),
        "delete zk --yes",
        "create zk --memory 2Gi --no-wait",
        "delete zk --yes",
        "create zk --tls --require-auth sasl --no-wait",
        "delete zk --yes",
        "create zk --tls --require-auth sasl --jvm-flags=-Xss1m --no-wait",
    ] {
        world.zk(line).await.succeeded();
    }
    assert!(world.api.object("secrets", "zk-user-kubectl-zk").is_none());
}

#[tokio::test(start_paused = true)]
async fn a_new_server_cuts_off_no_client_of_a_file_that_others_have_added() {
    let world = created("").await;
    log_in(&world);
    world.api.store(|store| {
        for id in 1..=3 {
            store.change("statefulsets", &format!("zk-server-{id}"), |it| {
                let variables = &mut it["spec"]["template"]["spec"]["containers"][0]["env"];
                let flag = "-Djava.security.auth.login.config=/jaas/jaas.conf";
                let variables = variables.as_array_mut().unwrap();
                variables.push(json!({"name": "JVMFLAGS", "value": flag}));
            });
        }
    });
    let said = world.zk("scale zk --replicas 5 --yes").await;
    assert!(!said.succeeded().stderr.contains("SASL"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn the_flags_that_replace_a_required_login_in_zoo_cfg_are_accepted() {
    let world = created(JAAS).await;
    let refused = world
        .zk("update zk --config sessionRequireClientSASLAuth=true")
        .await;
    let (_, flags) = refused.stderr.trim_end().split_once("; use ").unwrap();
    assert_eq!(flags, "--require-auth sasl --tls");
    let line = format!("update zk {flags} --dry-run --force");
    world.zk(&line).await.succeeded();
}
