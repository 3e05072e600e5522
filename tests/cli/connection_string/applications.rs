//! What `connection-string` says about session timeouts, Flink, `NiFi` and `BookKeeper`.

use crate::backup::point_in_time::hinted;
use crate::fake::World;
use crate::security::created;

async fn notes(world: &World, flags: &str) -> String {
    let said = world.zk(&format!("connection-string zk {flags}")).await;
    said.succeeded().stderr.clone()
}

#[tokio::test(start_paused = true)]
async fn a_session_timeout_that_the_servers_would_cut_is_named() {
    let world = World::with_zk().await;
    let said = notes(&world, "--for hbase").await;
    assert!(said.contains("--config maxSessionTimeout=90000"), "{said}");
    assert!(
        !notes(&world, "--for kafka")
            .await
            .contains("SessionTimeout")
    );
    for (limit, format, is_cut) in [(90_000, "hbase", false), (10_000, "kafka", true)] {
        let line = format!("maxSessionTimeout={limit}");
        world.servers.respond_with("maxSessionTimeout=40000", line);
        let said = notes(&world, &format!("--for {format}")).await;
        assert_eq!(said.contains("maxSessionTimeout"), is_cut, "{said}");
    }
}

#[tokio::test(start_paused = true)]
async fn flink_nifi_and_bookkeeper() {
    let (plain, secure) = (
        World::with_zk().await,
        created("--tls --require-auth sasl").await,
    );
    secure.zk("user create zk app --yes").await.succeeded();
    let mut all = String::new();
    for format in ["flink", "nifi", "bookkeeper"] {
        for (world, flags) in [
            (&plain, "--servers"),
            (&secure, "--chroot /apps/a --login app"),
        ] {
            let said = world
                .zk(&format!("connection-string zk --for {format} {flags}"))
                .await;
            all += &said.succeeded().stdout;
            all.extend(
                said.stderr
                    .split_inclusive('\n')
                    .filter(|it| it.starts_with("note")),
            );
        }
    }
    insta::assert_snapshot!(all, @r#"
    high-availability.type: zookeeper
    high-availability.zookeeper.quorum: "zk-peer-1.default.svc:2181,zk-peer-2.default.svc:2181,zk-peer-3.default.svc:2181"
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: for config.yaml; also set high-availability.storageDir
    note: the servers cut this client's default session timeout from 60 s to 40 s; to allow it: kubectl zk update zk --config maxSessionTimeout=60000 -n default
    high-availability.type: zookeeper
    high-availability.zookeeper.quorum: "zk-client.default.svc:2182"
    high-availability.zookeeper.path.root: "/apps/a"
    high-availability.zookeeper.client.acl: "creator"
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: for config.yaml; also set high-availability.storageDir
    note: add to env.java.opts.all: -Dzookeeper.client.secure=true -Dzookeeper.clientCnxnSocket=org.apache.flink.shaded.zookeeper3.org.apache.zookeeper.ClientCnxnSocketNetty -Dzookeeper.ssl.trustStore.location=/etc/zookeeper/tls/ca.crt -Dzookeeper.ssl.trustStore.type=PEM -Djava.security.auth.login.config=/etc/zookeeper/jaas.conf -Dzookeeper.fips-mode=false
    note: the servers cut this client's default session timeout from 60 s to 40 s; to allow it: kubectl zk update zk --config maxSessionTimeout=60000 -n default
    nifi.zookeeper.connect.string=zk-peer-1.default.svc:2181,zk-peer-2.default.svc:2181,zk-peer-3.default.svc:2181
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: for nifi.properties; give zk-provider in state-management.xml the same Connect String and Root Node
    nifi.zookeeper.connect.string=zk-client.default.svc:2182
    nifi.zookeeper.root.node=/apps/a
    nifi.zookeeper.client.secure=true
    nifi.zookeeper.security.truststore=/etc/zookeeper/tls/ca.crt
    nifi.zookeeper.security.truststoreType=PEM
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: for nifi.properties; give zk-provider in state-management.xml the same Connect String and Root Node
    note: add to bootstrap.conf, each as a java.arg: -Djava.security.auth.login.config=/etc/zookeeper/jaas.conf -Dzookeeper.fips-mode=false
    metadataServiceUri=zk://zk-peer-1.default.svc:2181;zk-peer-2.default.svc:2181;zk-peer-3.default.svc:2181/ledgers
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: for bk_server.conf, in place of its lines with these keys; bookkeeper shell initnewcluster creates the znode ledgers
    metadataServiceUri=zk://zk-client.default.svc:2182/apps/a/ledgers
    zkEnableSecurity=true
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: for bk_server.conf, in place of its lines with these keys; bookkeeper shell initnewcluster creates the znode ledgers, but not its parent: --create-chroot does
    note: add to BOOKIE_EXTRA_OPTS: -Dzookeeper.client.secure=true -Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty -Dzookeeper.ssl.trustStore.location=/etc/zookeeper/tls/ca.crt -Dzookeeper.ssl.trustStore.type=PEM -Djava.security.auth.login.config=/etc/zookeeper/jaas.conf -Dzookeeper.fips-mode=false
    "#);
}

#[tokio::test(start_paused = true)]
async fn flink_is_led_to_a_jaas_file_with_its_own_class_name() {
    let world = created("--sasl").await;
    world.zk("user create zk app --yes").await.succeeded();
    let said = world
        .zk("connection-string zk --for flink --login app")
        .await;
    let file = world
        .zk(hinted(&said).iter().find(|it| it.contains("jaas")).unwrap())
        .await;
    let module = "\n  org.apache.flink.shaded.zookeeper3.org.apache.zookeeper.server.auth.DigestLoginModule ";
    assert!(file.succeeded().stdout.contains(module), "{file}");
}
