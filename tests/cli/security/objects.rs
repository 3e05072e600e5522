//! The objects of each mode, and what becomes of the Secrets when an ensemble is deleted.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use serde_json::Value;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::security::created;
use crate::security::findings;
use crate::security::refusal;
use crate::security::secrets;

/// The settings, ports, probes and volumes of a single server, one per line.
async fn summary(flags: &str) -> BTreeSet<String> {
    let line = format!(
        "create zk --replicas 1 --network-policy=isolated --allow-from kafka --dry-run=client -o json {flags}"
    );
    let list: Value =
        serde_json::from_str(&World::default().zk(&line).await.succeeded().stdout).unwrap();
    let each = |list: &Value| list.as_array().cloned().unwrap_or_default();
    let mut lines = BTreeSet::new();
    for object in each(&list["items"]) {
        let (name, spec) = (
            object["metadata"]["name"].as_str().unwrap(),
            &object["spec"],
        );
        lines.extend(
            object["data"]["zoo.cfg"]
                .as_str()
                .unwrap_or_default()
                .lines()
                .map(|it| format!("zoo.cfg {it}")),
        );
        lines.extend(
            object["data"]
                .get("secure")
                .map(|_| "script secure".to_owned()),
        );
        lines.extend(
            each(&spec["ports"])
                .iter()
                .map(|it| format!("service {name} {}", it["port"])),
        );
        lines.extend(
            each(&spec["ingress"])
                .iter()
                .map(|it| format!("policy {}", it["ports"])),
        );
        let pod = &spec["template"]["spec"];
        lines.extend(
            each(&pod["volumes"])
                .iter()
                .filter(|it| it["configMap"].is_null())
                .map(|it| format!("volume {it}")),
        );
        for container in each(&pod["containers"]) {
            for key in ["command", "startupProbe", "livenessProbe"] {
                lines.insert(format!("{key} {}", container[key]));
            }
            for key in ["env", "ports", "volumeMounts"] {
                lines.extend(each(&container[key]).iter().map(|it| format!("{key} {it}")));
            }
        }
    }
    lines
}

async fn difference(from: &str, to: &str) -> String {
    let (before, after) = (summary(from).await, summary(to).await);
    let mut text = String::new();
    for line in before.symmetric_difference(&after) {
        let sign = if after.contains(line) { '+' } else { '-' };
        writeln!(text, "{sign} {}", line.replace('"', "")).unwrap();
    }
    text
}

#[tokio::test]
async fn tls_modes() {
    assert_eq!(
        difference("", "--tls=off --sasl=false --require-auth none").await,
        ""
    );
    insta::assert_snapshot!(difference("", "--tls").await, @"
    - env {name:ZK_QUORUM_TLS,value:required}
    + env {name:ZK_TLS,value:both}
    - policy [{port:2181,protocol:TCP},{port:15008,protocol:TCP}]
    + policy [{port:2181,protocol:TCP},{port:2182,protocol:TCP},{port:15008,protocol:TCP}]
    + policy [{port:2181,protocol:TCP},{port:2182,protocol:TCP},{port:2888,protocol:TCP},{port:3888,protocol:TCP},{port:15008,protocol:TCP}]
    - policy [{port:2181,protocol:TCP},{port:2888,protocol:TCP},{port:3888,protocol:TCP},{port:15008,protocol:TCP}]
    + ports {containerPort:2182,name:client-tls,protocol:TCP}
    + service zk-client 2182
    + service zk-peer-1 2182
    + volume {name:kubectl-zk-client,secret:{secretName:zk-client-tls}}
    + volumeMounts {mountPath:/kubectl-zk/client,name:kubectl-zk-client,readOnly:true}
    + zoo.cfg client.certReload=true
    + zoo.cfg client.portUnification=true
    + zoo.cfg secureClientPort=2182
    + zoo.cfg serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
    + zoo.cfg ssl.ciphersuites=TLS_AES_256_GCM_SHA384,TLS_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
    + zoo.cfg ssl.clientAuth=want
    + zoo.cfg ssl.enabledProtocols=TLSv1.3,TLSv1.2
    + zoo.cfg ssl.keyStore.location=/kubectl-zk/stores/client.pem
    + zoo.cfg ssl.keyStore.type=PEM
    + zoo.cfg ssl.protocol=TLSv1.3
    + zoo.cfg ssl.trustStore.location=/kubectl-zk/stores/client-ca.pem
    + zoo.cfg ssl.trustStore.type=PEM
    ");
    insta::assert_snapshot!(difference("--tls=both", "--tls=only").await, @"
    - env {name:ZK_TLS,value:both}
    + env {name:ZK_TLS,value:only}
    + livenessProbe {exec:{command:[bash,-c,exec 3<>/dev/tcp/127.0.0.1/2181]},failureThreshold:8,periodSeconds:15,timeoutSeconds:5}
    - livenessProbe {failureThreshold:8,periodSeconds:15,tcpSocket:{port:client},timeoutSeconds:5}
    - ports {containerPort:2181,name:client,protocol:TCP}
    - service zk-client 2181
    - service zk-peer-1 2181
    + startupProbe {exec:{command:[bash,-c,exec 3<>/dev/tcp/127.0.0.1/2181]},failureThreshold:3600,periodSeconds:1,timeoutSeconds:5}
    - startupProbe {failureThreshold:3600,periodSeconds:1,tcpSocket:{port:client}}
    + zoo.cfg client.portUnification=false
    - zoo.cfg client.portUnification=true
    ");
    insta::assert_snapshot!(difference("--tls", "--tls --tls-secret own --require-auth x509 --config ssl.enabledProtocols=TLSv1.3").await, @"
    + env {name:ZK_REQUIRE_AUTH,value:x509}
    + env {name:ZK_TLS_SECRET,value:own}
    + volume {name:kubectl-zk-external,secret:{optional:true,secretName:own}}
    + volumeMounts {mountPath:/kubectl-zk/external,name:kubectl-zk-external,readOnly:true}
    + zoo.cfg enforce.auth.enabled=true
    + zoo.cfg enforce.auth.schemes=x509
    + zoo.cfg ssl.enabledProtocols=TLSv1.3
    - zoo.cfg ssl.enabledProtocols=TLSv1.3,TLSv1.2
    ");
}

#[tokio::test]
async fn required_sasl() {
    insta::assert_snapshot!(difference("", "--require-auth sasl").await, @"
    + env {name:ZK_REQUIRE_AUTH,value:sasl}
    + env {name:ZK_SASL_USERS,value:kubectl-zk=1}
    + volume {name:kubectl-zk-users,projected:{sources:[{secret:{items:[{key:password,path:kubectl-zk}],name:zk-user-kubectl-zk,optional:true}}]}}
    + volumeMounts {mountPath:/kubectl-zk/users,name:kubectl-zk-users,readOnly:true}
    + zoo.cfg authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
    + zoo.cfg enforce.auth.enabled=true
    + zoo.cfg enforce.auth.schemes=sasl
    + zoo.cfg fips-mode=false
    ");
}

#[tokio::test]
async fn a_client_dry_run_prints_secrets_only_on_request() {
    let (world, line) = (
        crate::preflight::world(3),
        "create zk --tls --sasl --dry-run=client",
    );
    let without = world.zk(line).await;
    assert!(!without.succeeded().stdout.contains("kind: Secret"));
    insta::assert_snapshot!(without.stderr, @"
    hint: no NetworkPolicy is printed; to admit only some clients, add --network-policy=isolated if other policies select the pods, and --network-policy=namespace otherwise
    hint: each pod requests 250m of CPU; if a LimitRange or quota forbids that, add --cpu 0
    hint: the Secrets that the servers need are not printed: --with-identity prints fresh ones, and `kubectl zk create zk` creates them
    ");
    let with = world
        .zk(&format!("{line} --with-identity -n team -o name"))
        .await;
    let names: Vec<&str> = with
        .succeeded()
        .stdout
        .lines()
        .filter_map(|it| it.strip_prefix("secret/"))
        .collect();
    assert_eq!(
        names,
        [
            "zk-identity",
            "zk-client-ca",
            "zk-client-tls",
            "zk-quorum-ca",
            "zk-quorum-tls",
            "zk-user-kubectl-zk"
        ]
    );
    assert_eq!(world.api.count(), 0);
    insta::assert_snapshot!(refusal(&world, &format!("{line} --with-identity")).await, @"
    $ create zk --tls --sasl --dry-run=client --with-identity (exit 2)
    error: the names in the certificate depend on the namespace
    hint: add -n NAMESPACE
    ");
    world
        .zk("create zk --tls --sasl --dry-run=server")
        .await
        .succeeded();
    assert!(world.api.was_dry());
}

#[tokio::test(start_paused = true)]
async fn creation_continues_after_a_failure_at_any_secret() {
    for request in [
        "create secrets/zk-user-kubectl-zk",
        "create secrets/zk-quorum-ca",
        "create secrets/zk-quorum-tls",
        "create secrets/zk-client-ca",
        "create secrets/zk-client-tls",
    ] {
        let world = World::default();
        world.api.fault(Trigger::Once(request), ApiFault::Forbidden);
        world.zk("create zk --tls --sasl").await.failed();
        assert_eq!(world.api.object("pods", "zk-server-1-0"), None);
        world.zk("create zk --tls --sasl").await.succeeded();
        assert_eq!(
            findings(&world, "tls status zk").await,
            [""; 0],
            "{request}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn security_is_kept_and_deleted_with_the_data() {
    let world = created("--tls=only --sasl").await;
    world.zk("user create zk app").await.succeeded();
    world.zk("tls client zk app --secret").await.succeeded();
    let state = || {
        let mut all = secrets(&world);
        // It is issued again for the new Service's address.
        all.remove("zk-client-tls").unwrap();
        (
            all,
            world.api.object("pods", "zk-server-1-0").unwrap()["spec"].take(),
        )
    };
    let before = state();
    for line in [
        "create zk",
        "create zk --tls=only --sasl",
        "create zk --replicas 3",
    ] {
        world.zk("delete zk --yes").await.succeeded();
        assert_eq!(secrets(&world).len(), 8);
        world.zk(line).await.succeeded();
        assert_eq!(state(), before, "{line}");
        assert_eq!(findings(&world, "tls status zk").await, [""; 0], "{line}");
    }
    world.zk("delete zk --yes").await.succeeded();
    insta::assert_snapshot!(refusal(&world, "create zk --tls=off").await, @"
    $ create zk --tls=off (exit 1)
    error: cannot create ensemble zk: its retained disks belong to TLS mode only
    hint: start it as it was, and then change the mode with update: kubectl zk create zk -n default
    ");
    world.api.fault(
        Trigger::Once("delete secrets/zk-quorum-ca"),
        ApiFault::Forbidden,
    );
    world.zk("delete zk --delete-data --yes").await.failed();
    world.zk("delete zk --delete-data --yes").await.succeeded();
    assert_eq!(world.api.names(), [""; 0]);
}
