//! The ports, settings, refusals and verification for an ensemble with TLS or logins.

use serde_json::json;

use crate::connection_string::by_hand;
use crate::connection_string::service;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;

const FORMS: &str = "kafka solr solr-operator hbase clickhouse pinot pulsar patroni druid spring curator java jaas env configmap secret";

/// An ensemble with the user `app`, whose password `hunter2"<\$` needs escaping in every format.
async fn created(flags: &str) -> World {
    let world = World::default();
    let mut members = Members::new(3, 0, 1);
    if flags.contains("--tls=only") {
        members.listed_on_loopback = [1, 2, 3].into();
    }
    world.servers.set_members(members);
    world.zk(&format!("create zk -q {flags}")).await.succeeded();
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "zk-user-app"}, "data": {"password": "aHVudGVyMiI8XCQ="}});
    world
        .api
        .store(|store| store.put("secrets", "default", secret));
    world
}

/// Changes only the pods, because the fake servers have no SASL.
fn require_auth(world: &World, scheme: &str) {
    for id in 1..=3 {
        world.api.store(|store| {
            store.change("pods", &format!("zk-server-{id}-0"), |pod| {
                let variables = pod["spec"]["containers"][0]["env"].as_array_mut().unwrap();
                variables.push(json!({"name": "ZK_REQUIRE_AUTH", "value": scheme}));
            });
        });
    }
}

/// The output for each set of flags. A command must print to stdout if, and only if, it succeeds.
async fn transcript(world: &World, lines: &[&str]) -> String {
    let mut parts = Vec::new();
    for flags in lines {
        let outcome = world.zk(&format!("connection-string zk {flags}")).await;
        assert_eq!(
            outcome.exit.code() != 0,
            outcome.stdout.is_empty(),
            "{outcome}"
        );
        parts.push(format!("$ {flags}\n{}{}", outcome.stdout, outcome.stderr));
    }
    parts.concat()
}

#[tokio::test(start_paused = true)]
async fn the_tls_port_is_the_default() {
    let world = created("--tls").await;
    service(&world, "zk-client", |service| {
        service["spec"]["type"] = "LoadBalancer".into();
        service["status"] = json!({"loadBalancer": {"ingress": [{"ip": "192.0.2.7"}]}});
    });
    for (flags, string) in [
        ("-q", "zk-client.default.svc:PORT\n"),
        (
            "--servers",
            "zk-peer-1.default.svc:PORT,zk-peer-2.default.svc:PORT,zk-peer-3.default.svc:PORT\n",
        ),
        ("--external", "192.0.2.7:PORT\n"),
    ] {
        for (choice, port) in [("", "2182"), (" --plaintext", "2181")] {
            let outcome = world
                .zk(&format!("connection-string zk {flags}{choice}"))
                .await;
            assert_eq!(outcome.succeeded().stdout, string.replace("PORT", port));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn tls_only() {
    let world = created("--tls=only").await;
    insta::assert_snapshot!(transcript(&world, &["--servers", "--plaintext", "--servers --plaintext", "--external --plaintext", "--for curator", "--for kafka --login app --tls-dir /tls/"]).await, @"
    $ --servers
    zk-peer-1.default.svc:2182,zk-peer-2.default.svc:2182,zk-peer-3.default.svc:2182
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: the string alone is not enough: --for prints a client's settings for TLS and logins
    $ --plaintext
    error: ensemble zk serves clients only over TLS
    hint: leave out --plaintext, or open the plaintext port: kubectl zk update zk --tls=both -n default
    $ --servers --plaintext
    error: ensemble zk serves clients only over TLS
    hint: leave out --plaintext, or open the plaintext port: kubectl zk update zk --tls=both -n default
    $ --external --plaintext
    error: ensemble zk serves clients only over TLS
    hint: leave out --plaintext, or open the plaintext port: kubectl zk update zk --tls=both -n default
    $ --for curator
    zk-client.default.svc:2182
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: add to the JVM's flags: -Dzookeeper.client.secure=true -Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty -Dzookeeper.ssl.trustStore.location=/etc/zookeeper/tls/ca.crt -Dzookeeper.ssl.trustStore.type=PEM
    hint: to write the TLS files (or a Secret, with --secret instead of -o): kubectl zk tls client zk USER -o /etc/zookeeper/tls -n default
    note: the servers cut this client's default session timeout from 60 s to 40 s; to allow it: kubectl zk update zk --config maxSessionTimeout=60000 -n default
    $ --for kafka --login app --tls-dir /tls/
    zookeeper.connect=zk-client.default.svc:2182
    zookeeper.ssl.client.enable=true
    zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
    zookeeper.ssl.truststore.location=/tls/ca.crt
    zookeeper.ssl.truststore.type=PEM
    zookeeper.ssl.keystore.location=/tls/tls-combined.pem
    zookeeper.ssl.keystore.type=PEM
    zookeeper.set.acl=true
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: for server.properties of Kafka 3 and older: Kafka 4 runs without ZooKeeper
    hint: to write the TLS files (or a Secret, with --secret instead of -o): kubectl zk tls client zk app -o /tls/ -n default
    ");
}

/// The settings with a certificate and a login, with the recurring JVM flags abbreviated.
async fn full_settings(forms: &str) -> String {
    let world = created("--tls --sasl").await;
    require_auth(&world, "x509");
    let mut lines = Vec::new();
    for form in forms.split(' ') {
        let text = transcript(
            &world,
            &[&format!("--for {form} --login app --tls-dir /tls")],
        )
        .await;
        assert!(!text.contains("hunter2"), "{text}");
        let own = text
            .lines()
            .filter(|it| !it.starts_with("hint: ") && !it.starts_with("note: for "));
        lines.extend(own.map(str::to_owned));
    }
    let tls = "-Dzookeeper.client.secure=true -Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty \
        -Dzookeeper.ssl.trustStore.location=/tls/ca.crt -Dzookeeper.ssl.trustStore.type=PEM \
        -Dzookeeper.ssl.keyStore.location=/tls/tls-combined.pem -Dzookeeper.ssl.keyStore.type=PEM";
    let sasl =
        "-Djava.security.auth.login.config=/etc/zookeeper/jaas.conf -Dzookeeper.fips-mode=false";
    lines
        .join("\n")
        .replace(tls, "[TLS]")
        .replace(sasl, "[SASL]")
}

#[tokio::test(start_paused = true)]
async fn settings_of_java_clients() {
    insta::assert_snapshot!(full_settings("kafka solr pinot pulsar druid spring curator java jaas").await, @r#"
    $ --for kafka --login app --tls-dir /tls
    zookeeper.connect=zk-client.default.svc:2182
    zookeeper.ssl.client.enable=true
    zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
    zookeeper.ssl.truststore.location=/tls/ca.crt
    zookeeper.ssl.truststore.type=PEM
    zookeeper.ssl.keystore.location=/tls/tls-combined.pem
    zookeeper.ssl.keystore.type=PEM
    zookeeper.set.acl=true
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: add to KAFKA_OPTS: [SASL]
    $ --for solr --login app --tls-dir /tls
    ZK_HOST="zk-client.default.svc:2182"
    SOLR_ZK_CREDS_AND_ACLS="[TLS] -DzkACLProvider=org.apache.solr.common.cloud.DigestZkACLProvider -DzkCredentialsProvider=org.apache.solr.common.cloud.DigestZkCredentialsProvider -DzkCredentialsInjector=org.apache.solr.common.cloud.VMParamsZkCredentialsInjector -DzkDigestUsername=app -DzkDigestPassword=${ZOOKEEPER_PASSWORD:?}"
    SOLR_OPTS="-Dsolr.allowPaths=/tls -Dsolr.security.allow.paths=/tls ${SOLR_OPTS:-} $SOLR_ZK_CREDS_AND_ACLS"
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: set ZOOKEEPER_PASSWORD to the password in Secret zk-user-app
    $ --for pinot --login app --tls-dir /tls
    pinot.zk.server=zk-client.default.svc:2182
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: add to JAVA_OPTS: [TLS]
    $ --for pulsar --login app --tls-dir /tls
    metadataStoreUrl=zk:zk-client.default.svc:2182
    configurationMetadataStoreUrl=zk:zk-client.default.svc:2182
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: add to PULSAR_EXTRA_OPTS: [TLS] [SASL]
    $ --for druid --login app --tls-dir /tls
    druid.zk.service.host=zk-client.default.svc:2182
    druid.zk.service.user=app
    druid.zk.service.pwd={"type":"environment","variable":"ZOOKEEPER_PASSWORD"}
    druid.zk.service.acl=true
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: add to jvm.config: [TLS]
    note: set ZOOKEEPER_PASSWORD to the password in Secret zk-user-app
    $ --for spring --login app --tls-dir /tls
    spring.cloud.zookeeper.connect-string=zk-client.default.svc:2182
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: add to the JVM's flags: [TLS] [SASL]
    note: the servers cut this client's default session timeout from 60 s to 40 s; to allow it: kubectl zk update zk --config maxSessionTimeout=60000 -n default
    $ --for curator --login app --tls-dir /tls
    zk-client.default.svc:2182
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: add to the JVM's flags: [TLS] [SASL]
    note: the servers cut this client's default session timeout from 60 s to 40 s; to allow it: kubectl zk update zk --config maxSessionTimeout=60000 -n default
    $ --for java --login app --tls-dir /tls
    ZOOKEEPER=zk-client.default.svc:2182
    export CLIENT_JVMFLAGS='[TLS] [SASL]'
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    $ --for jaas --login app --tls-dir /tls
    Client {
      org.apache.zookeeper.server.auth.DigestLoginModule required
        username="app"
        password="${ZOOKEEPER_PASSWORD}";
    };
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: add to the JVM's flags: [SASL]
    note: replace ${ZOOKEEPER_PASSWORD} with the password in Secret zk-user-app
    "#);
}

#[tokio::test(start_paused = true)]
async fn settings_in_xml_and_yaml() {
    insta::assert_snapshot!(full_settings("hbase clickhouse solr-operator patroni").await, @r#"
    $ --for hbase --login app --tls-dir /tls
    <property>
      <name>hbase.zookeeper.quorum</name>
      <value>zk-client.default.svc</value>
    </property>
    <property>
      <name>hbase.zookeeper.property.clientPort</name>
      <value>2182</value>
    </property>
    <property>
      <name>hbase.zookeeper.property.client.secure</name>
      <value>true</value>
    </property>
    <property>
      <name>hbase.zookeeper.property.clientCnxnSocket</name>
      <value>org.apache.zookeeper.ClientCnxnSocketNetty</value>
    </property>
    <property>
      <name>hbase.zookeeper.property.ssl.trustStore.location</name>
      <value>/tls/ca.crt</value>
    </property>
    <property>
      <name>hbase.zookeeper.property.ssl.trustStore.type</name>
      <value>PEM</value>
    </property>
    <property>
      <name>hbase.zookeeper.property.ssl.keyStore.location</name>
      <value>/tls/tls-combined.pem</value>
    </property>
    <property>
      <name>hbase.zookeeper.property.ssl.keyStore.type</name>
      <value>PEM</value>
    </property>
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: add to HBASE_OPTS: [SASL]
    note: the servers cut this client's default session timeout from 90 s to 40 s; to allow it: kubectl zk update zk --config maxSessionTimeout=90000 -n default
    $ --for clickhouse --login app --tls-dir /tls
    <clickhouse>
        <zookeeper>
            <node>
                <host>zk-client.default.svc</host>
                <port>2182</port>
                <secure>1</secure>
            </node>
            <identity from_env="ZOOKEEPER_IDENTITY"/>
        </zookeeper>
        <openSSL>
            <client>
                <caConfig>/tls/ca.crt</caConfig>
                <certificateFile>/tls/tls.crt</certificateFile>
                <privateKeyFile>/tls/tls.key</privateKeyFile>
            </client>
        </openSSL>
    </clickhouse>
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: set ZOOKEEPER_IDENTITY to app:PASSWORD, where PASSWORD is the password in Secret zk-user-app
    $ --for solr-operator --login app --tls-dir /tls
    spec:
      zookeeperRef:
        connectionInfo:
          internalConnectionString: "zk-client.default.svc:2182"
          acl:
            secret: zk-user-app
            usernameKey: username
            passwordKey: password
      solrZkOpts: "-Dsolr.allowPaths=/tls -Dsolr.security.allow.paths=/tls [TLS]"
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    Warning: the Solr Operator's init container may not get the TLS files (apache/solr-operator#717); if it fails, the ensemble must admit plaintext clients, which its --require-auth does not
    $ --for patroni --login app --tls-dir /tls
    zookeeper:
      hosts: ["zk-client.default.svc:2182"]
      use_ssl: true
      cacert: "/tls/ca.crt"
      cert: "/tls/tls.crt"
      key: "/tls/tls.key"
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: set PATRONI_ZOOKEEPER_AUTH_DATA to {digest: "app:PASSWORD"}, where PASSWORD is the password in Secret zk-user-app
    "#);
}

#[tokio::test(start_paused = true)]
async fn settings_as_variables() {
    insta::assert_snapshot!(full_settings("env configmap secret").await, @r#"
    $ --for env --login app --tls-dir /tls
    ZOOKEEPER=zk-client.default.svc:2182
    ZOOKEEPER_HOSTS=zk-client.default.svc:2182
    ZOOKEEPER_CHROOT=/
    ZOOKEEPER_CLIENT_PORT=2182
    ZOOKEEPER_USERNAME=app
    ZOOKEEPER_JVM_FLAGS='[TLS] [SASL]'
    ZOOKEEPER_TLS_CA=/tls/ca.crt
    ZOOKEEPER_TLS_CERT=/tls/tls.crt
    ZOOKEEPER_TLS_KEY=/tls/tls.key
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: set ZOOKEEPER_PASSWORD to the password in Secret zk-user-app
    $ --for configmap --login app --tls-dir /tls
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: zk-connection-app
      namespace: default
      labels:
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/instance: zk
    data:
      ZOOKEEPER: zk-client.default.svc:2182
      ZOOKEEPER_HOSTS: zk-client.default.svc:2182
      ZOOKEEPER_CHROOT: /
      ZOOKEEPER_CLIENT_PORT: "2182"
      ZOOKEEPER_USERNAME: app
      ZOOKEEPER_JVM_FLAGS: [TLS] [SASL]
      ZOOKEEPER_TLS_CA: /tls/ca.crt
      ZOOKEEPER_TLS_CERT: /tls/tls.crt
      ZOOKEEPER_TLS_KEY: /tls/tls.key
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: set ZOOKEEPER_PASSWORD to the password in Secret zk-user-app
    $ --for secret --login app --tls-dir /tls
    apiVersion: v1
    kind: Secret
    metadata:
      name: zk-connection-app
      namespace: default
      labels:
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/instance: zk
    type: Opaque
    stringData:
      ZOOKEEPER: zk-client.default.svc:2182
      ZOOKEEPER_HOSTS: zk-client.default.svc:2182
      ZOOKEEPER_CHROOT: /
      ZOOKEEPER_CLIENT_PORT: "2182"
      ZOOKEEPER_USERNAME: app
      ZOOKEEPER_JVM_FLAGS: [TLS] [SASL]
      ZOOKEEPER_TLS_CA: /tls/ca.crt
      ZOOKEEPER_TLS_CERT: /tls/tls.crt
      ZOOKEEPER_TLS_KEY: /tls/tls.key
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: set ZOOKEEPER_PASSWORD to the password in Secret zk-user-app
    "#);
}

#[tokio::test(start_paused = true)]
async fn settings_in_json() {
    let world = created("--tls --sasl").await;
    require_auth(&world, "x509");
    insta::assert_snapshot!(transcript(&world, &["--login app -o jsonpath={.security} -q"]).await, @r#"
    $ --login app -o jsonpath={.security} -q
    {"tls":{"directory":"/etc/zookeeper/tls","clientCertificate":true},"login":{"user":"app","secret":"zk-user-app","digest":false,"sasl":true}}
    "#);
}

#[tokio::test(start_paused = true)]
async fn the_password_is_escaped_or_refused() {
    let world = created("--sasl").await;
    let mut lines = Vec::new();
    for form in FORMS.split(' ') {
        let outcome = world
            .zk(&format!(
                "connection-string zk --for {form} --login app --show-password"
            ))
            .await;
        assert!(!outcome.stderr.contains("hunter2"), "{outcome}");
        match outcome
            .stdout
            .split_whitespace()
            .find(|it| it.contains("hunter2"))
        {
            Some(setting) => lines.push(format!("{form}: {setting}")),
            None => assert!(
                outcome.stderr.contains("has no place for a password"),
                "{outcome}"
            ),
        }
    }
    insta::assert_snapshot!(lines.join("\n"), @r#"
    solr: -DzkDigestPassword=hunter2\"<\\\$"
    clickhouse: <identity>app:hunter2"&lt;\$</identity>
    patroni: "app:hunter2\"<\\$"}
    druid: druid.zk.service.pwd=hunter2"<\\$
    jaas: password="hunter2\"<\\$";
    env: ZOOKEEPER_PASSWORD='hunter2"<\$'
    secret: hunter2"<\$
    "#);
}

#[tokio::test(start_paused = true)]
async fn clients_that_the_ensemble_would_turn_away() {
    let world = created("--sasl").await;
    require_auth(&world, "sasl");
    for (flags, remedy) in [
        ("kafka", Some("add --login USER")),
        (
            "pinot",
            Some("Pinot cannot use SASL DIGEST-MD5, but works with --require-auth x509"),
        ),
        (
            "clickhouse --login app",
            Some("ClickHouse has no SASL, but works with --require-auth x509"),
        ),
        (
            "solr-operator --login app",
            Some("the Solr Operator has no setting for it"),
        ),
        ("solr --login app", None),
    ] {
        let outcome = world
            .zk(&format!("connection-string zk --for {flags}"))
            .await;
        let warning = outcome
            .succeeded()
            .stderr
            .split_once("without a SASL login: ");
        assert_eq!(warning.map(|it| it.1.trim_end()), remedy, "{outcome}");
    }
    let world = created("--tls").await;
    require_auth(&world, "x509");
    insta::assert_snapshot!(transcript(&world, &["--plaintext"]).await, @r"
    $ --plaintext
    error: ensemble zk requires a client certificate, which needs TLS
    hint: leave out --plaintext
    ");
}

#[tokio::test(start_paused = true)]
async fn sasl_fails_in_pinot_and_under_the_security_policy_of_solr() {
    let world = created("--sasl").await;
    insta::assert_snapshot!(transcript(&world, &["--for pinot --login app"]).await, @r"
    $ --for pinot --login app
    error: Pinot can log in only with a client certificate, which needs TLS
    hint: kubectl zk update zk --tls -n default
    ");
    require_auth(&world, "sasl");
    let solr = world
        .zk("connection-string zk --for solr --login app")
        .await;
    assert!(
        solr.succeeded()
            .stderr
            .contains("SOLR_SECURITY_MANAGER_ENABLED=false"),
        "{solr}"
    );
}

#[tokio::test(start_paused = true)]
async fn without_tls_and_sasl() {
    let world = created("--tls=off").await;
    insta::assert_snapshot!(transcript(&world, &["--plaintext", "--for java --login app", "--for kafka --login app", "--login nobody", "--tls-dir /tls", "--tls-dir /a$b", "--for jaas"]).await, @r#"
    $ --plaintext
    zk-client.default.svc:2181
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    $ --for java --login app
    ZOOKEEPER=zk-client.default.svc:2181
    export CLIENT_JVMFLAGS=''
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: call addAuthInfo("digest", "app:PASSWORD".getBytes()), where PASSWORD is the password in Secret zk-user-app
    $ --for kafka --login app
    error: this login needs SASL, which ensemble zk does not have
    hint: kubectl zk update zk --sasl -n default
    $ --login nobody
    error: ensemble zk has no user nobody: Secret zk-user-nobody is missing or has no password
    hint: kubectl zk user create zk nobody -n default
    $ --tls-dir /tls
    error: ensemble zk has no TLS
    hint: leave out --tls-dir, or turn it on: kubectl zk update zk --tls -n default
    $ --tls-dir /a$b
    error: invalid argument "/a$b" for "--tls-dir" flag: expected a path of letters, digits and the characters / . _ - : @ +
    $ --for jaas
    error: required flag --login not set
    hint: see kubectl zk connection-string --help
    "#);
    let outcome = by_hand().zk("connection-string old --login app").await;
    assert!(
        outcome
            .failed()
            .stderr
            .contains("does not manage the users"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn without_the_right_to_read_secrets() {
    let world = created("--tls").await;
    world
        .api
        .fault(Trigger::Always("get secrets"), ApiFault::Forbidden);
    insta::assert_snapshot!(transcript(&world, &["--login app --verify -q", "--for env --login app --show-password"]).await, @r#"
    $ --login app --verify -q
    zk-client.default.svc:2182
    Warning: the certificate's issuer is not verified: the ensemble's TLS Secrets cannot be read
    Warning: the login is not verified: Secret zk-user-app cannot be read
    $ --for env --login app --show-password
    Error from server (Forbidden): secrets "zk-user-app" is forbidden: User "dev" cannot get resource "secrets" in API group "" in the namespace "default"
    hint: this needs the verb get on secrets in the namespace default
    hint: an ensemble with TLS or logins needs access to its Secrets, which an administrator can grant: kubectl zk rbac user --for user dev -n default | kubectl apply -f -
    "#);
}

#[tokio::test(start_paused = true)]
async fn verify_checks_names_and_the_issuer() {
    let world = created("--tls").await;
    insta::assert_snapshot!(transcript(&world, &["--servers --verify", "--verify --cluster-domain example.org"]).await, @"
    $ --servers --verify
    zk-peer-1.default.svc:2182,zk-peer-2.default.svc:2182,zk-peer-3.default.svc:2182
    zk-peer-1.default.svc:2182 by port-forward to pod zk-server-1-0: a session was opened over TLS
    zk-peer-2.default.svc:2182 by port-forward to pod zk-server-2-0: a session was opened over TLS
    zk-peer-3.default.svc:2182 by port-forward to pod zk-server-3-0: a session was opened over TLS
    note: the NetworkPolicy admits only the pods of namespace default, if the cluster enforces it
    note: the string alone is not enough: --for prints a client's settings for TLS and logins
    $ --verify --cluster-domain example.org
    error: not printed, as it could not be verified: 3 of 3 failed: zk-client.default.svc.example.org:2182 by port-forward to pod zk-server-1-0: its certificate does not have the name zk-client.default.svc.example.org; zk-client.default.svc.example.org:2182 by port-forward to pod zk-server-2-0: its certificate does not have the name zk-client.default.svc.example.org; zk-client.default.svc.example.org:2182 by port-forward to pod zk-server-3-0: its certificate does not have the name zk-client.default.svc.example.org
    hint: for a new address of a Service: kubectl zk tls rotate zk -n default
    hint: for other hosts, list them all: kubectl zk update zk --tls-name zk-client.default.svc.example.org -n default
    ");
    world.servers.tls(|tls| {
        let other = tls.secrets["zk-quorum-tls"].clone();
        tls.stale = Some((3, [("zk-client-tls".to_owned(), other)].into()));
    });
    let outcome = world.zk("connection-string zk --verify").await;
    let why = "pod zk-server-3-0: its certificate is from CN=zk quorum CA";
    assert!(outcome.failed().stderr.contains(why), "{outcome}");
}

#[tokio::test(start_paused = true)]
async fn a_protected_chroot_exists_but_its_user_must_be_able_to_read_it() {
    let world = created("--tls").await;
    world.servers.tree(|tree| tree.hidden = Some("/app"));
    let lines = [
        "--chroot /app --create-chroot --verify -q",
        "--chroot /app --verify --login app",
        "--chroot /app --create-chroot --verify --login app --for pinot -q",
    ];
    insta::assert_snapshot!(transcript(&world, &lines).await, @r"
    $ --chroot /app --create-chroot --verify -q
    zk-client.default.svc:2182/app
    Warning: a client without a login may not read the znode /app: add --login USER
    $ --chroot /app --verify --login app
    error: not printed, as it could not be verified: user app may not read the znode /app
    hint: if the znode is that user's, update its ACLs: kubectl zk user create zk app --path /app -n default
    $ --chroot /app --create-chroot --verify --login app --for pinot -q
    pinot.zk.server=zk-client.default.svc:2182/app
    Warning: --create-chroot does not use the login: user app logs in with its certificate, which the plugin does not read
    Warning: the login is not verified: user app logs in with its certificate, which the plugin does not read
    hint: to write the TLS files (or a Secret, with --secret instead of -o): kubectl zk tls client zk app -o /etc/zookeeper/tls -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn the_chroot_is_created_with_the_login() {
    let world = created("--tls=off").await;
    let before = world.servers.queries().len();
    world
        .zk("connection-string zk --chroot /app --create-chroot --login app")
        .await
        .succeeded();
    let queries = world.servers.queries().split_off(before);
    let position = |request| queries.iter().position(|it| it.ends_with(request)).unwrap();
    assert!(position(" auth") < position(" create /app"));
    world.servers.tree(|tree| tree.closed = true);
    insta::assert_snapshot!(transcript(&world, &["--chroot /app/a --create-chroot --login app"]).await, @r"
    $ --chroot /app/a --create-chroot --login app
    error: cannot create the znode /app/a: the ACL of /app does not let user app create znodes (NoAuth)
    hint: use --login with a user whom that ACL allows, or create it with `znode create --superuser`
    ");
}

#[tokio::test(start_paused = true)]
async fn plaintext_is_advised_only_where_it_works() {
    for (flags, works) in [("--tls=both", true), ("--tls=only", false)] {
        let outcome = created(flags)
            .await
            .zk("connection-string zk --for solr-operator")
            .await;
        assert_eq!(
            outcome.succeeded().stderr.contains("--plaintext"),
            works,
            "{outcome}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_application_gets_a_secret_in_its_own_namespace() {
    let world = created("--sasl").await;
    let line = "connection-string zk --login app --secret-namespace shop";
    let key = ("secrets".into(), "shop".into(), "zk-connection-app".into());
    world.api.reset();
    for mode in ["client", "server"] {
        world
            .zk(&format!("{line} --dry-run={mode}"))
            .await
            .succeeded();
    }
    assert!(world.api.was_dry());
    for (flags, done) in [
        ("", "created"),
        ("", "unchanged"),
        ("--chroot /shop", "configured"),
    ] {
        let outcome = world.zk(&format!("{line} {flags}")).await;
        assert_eq!(
            outcome.succeeded().stdout,
            format!("secret/zk-connection-app {done}\n")
        );
        assert!(!outcome.stderr.contains("hunter2"), "{outcome}");
    }
    let said = world.zk(line).await.stderr;
    let (_, update) = said.split_once("to admit it: ").expect(&said);
    world
        .typed(update.lines().next().unwrap())
        .await
        .succeeded();
    let said = world.zk(&format!("{line} --chroot /shop")).await.stderr;
    assert!(
        said.contains("namespace default") && !said.contains("hint:"),
        "{said}"
    );
    world.api.store(|store| {
        let secret = store.objects.get_mut(&key).unwrap();
        let text = |key: &str| {
            let bytes: k8s_openapi::ByteString =
                serde_json::from_value(secret["data"][key].clone()).unwrap();
            String::from_utf8(bytes.0).unwrap()
        };
        assert_eq!(text("ZOOKEEPER"), "zk-client.default.svc:2181/shop");
        assert_eq!(text("ZOOKEEPER_PASSWORD"), r#"hunter2"<\$"#);
        assert!(text("jaas.conf").contains(r#"password="hunter2\"<\\$""#));
        secret["metadata"]["annotations"]["kubectl-zk/connects-to"] = "other/zk".into();
    });
    let refused = world.zk(line).await;
    assert!(
        refused
            .failed()
            .stderr
            .contains("kubectl delete secret zk-connection-app -n shop"),
        "{refused}"
    );
}
