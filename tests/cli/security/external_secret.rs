//! Every verb judges the Secret of `--tls-secret` as the servers and their clients would.

use rcgen::BasicConstraints;
use rcgen::CertificateParams;
use rcgen::CertifiedIssuer;
use rcgen::DnType;
use rcgen::IsCa;
use rcgen::KeyPair;

use crate::apply::apply;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::preflight;
use crate::security::findings;
use crate::security::put_secret;
use crate::security::real_clients::run;
use crate::security::refusal;
use crate::security::says;

const ALL_NAMES: &str = "*.default.svc *.default.svc.cluster.local";

/// A certificate of a company's intermediate CA, in PEM format.
struct Company {
    root: String,
    middle: String,
    leaf: String,
    key: String,
}

impl Company {
    fn new(names: &str) -> Self {
        let ca = |name: &str| {
            let mut params = CertificateParams::default();
            params.distinguished_name.push(DnType::CommonName, name);
            params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            params
        };
        let [root, middle, key] = [(); 3].map(|()| KeyPair::generate().unwrap());
        let root = CertifiedIssuer::self_signed(ca("root"), root).unwrap();
        let middle = CertifiedIssuer::signed_by(ca("middle"), middle, &root).unwrap();
        let names: Vec<String> = names.split(' ').map(str::to_owned).collect();
        let leaf = CertificateParams::new(names)
            .unwrap()
            .signed_by(&key, &middle)
            .unwrap();
        Self {
            root: root.pem(),
            middle: middle.pem(),
            leaf: leaf.pem(),
            key: key.serialize_pem(),
        }
    }

    fn chain(&self) -> String {
        self.leaf.clone() + &self.middle
    }

    /// Writes the Secret `own`, with some values replaced.
    fn store(&self, world: &World, changes: &[(&str, &str)]) {
        let chain = self.chain();
        let values = [
            ("tls.crt", &*chain),
            ("tls.key", &self.key),
            ("ca.crt", &self.root),
        ];
        put_secret(world, "own", &[&values, changes].concat());
        let secret = world.api.object("secrets", "own").unwrap();
        world
            .servers
            .tls(|tls| drop(tls.secrets.insert("own".to_owned(), secret)));
    }

    async fn ensemble(&self, flags: &str) -> World {
        let world = World::default();
        world.servers.set_members(Members::new(3, 0, 1));
        self.store(&world, &[]);
        world
            .zk(&format!("create zk --tls --tls-secret own {flags}"))
            .await
            .succeeded();
        world
    }
}

fn use_earlier_script(world: &World) {
    world.api.store(|store| {
        store.change("pods", "zk-server-1-0", |pod| {
            let variables = pod["spec"]["containers"][0]["env"].as_array_mut().unwrap();
            variables.retain(|it| it["name"] != "ZK_TEST_SECRETS");
        });
    });
}

#[tokio::test(start_paused = true)]
async fn every_verb_notices_a_missing_intermediate() {
    let company = Company::new(ALL_NAMES);
    let world = company.ensemble("").await;
    company.store(&world, &[("tls.crt", &company.leaf)]);
    for (line, exit) in [
        ("create other --tls --tls-secret own", 1),
        ("update zk --tls=only --dry-run", 1),
        ("connection-string zk --verify", 1),
        ("scale zk --replicas 5 --dry-run", 0),
        ("update zk --sasl --dry-run", 0),
        ("tls rotate zk", 0),
        ("tls status zk", 0),
        ("status zk", 0),
    ] {
        let outcome = says(
            &world,
            line,
            "in Secret own, append the intermediate CAs to tls.crt",
        )
        .await;
        assert_eq!(outcome.exit.code(), exit, "{line}: {outcome}");
    }
    says(
        &world,
        "check zk",
        "Secret own has a certificate that is from CN=middle",
    )
    .await;
    says(&world, "status zk", "degraded").await;
    let unordered = [&*company.leaf, &company.root, &company.middle].concat();
    company.store(&world, &[("tls.crt", &unordered)]);
    world.zk("connection-string zk --verify").await.succeeded();
    assert_eq!(findings(&world, "tls status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn an_unloadable_renewal_is_named_with_its_consequence_and_stops_a_restart() {
    let company = Company::new(ALL_NAMES);
    let world = company.ensemble("").await;
    world
        .servers
        .tls(|tls| tls.stale = Some((3, tls.secrets.clone())));
    company.store(&world, &[("tls.key", "garbage")]);
    for text in [
        "Secret own has no unencrypted RSA or ECDSA key in tls.key: running servers keep their last certificate, but a new pod falls back",
        "servers 1 and 2 is the plugin's own instead of that in Secret own",
    ] {
        says(&world, "status zk", text).await;
    }
    says(&world, "connection-string zk --verify", "2 of 3 failed")
        .await
        .failed();
    for line in [
        "restart zk --yes",
        "replace zk --id 2 --yes",
        "update zk --memory 2Gi",
    ] {
        let said = refusal(&world, line).await;
        assert!(said.contains("Secret own has no unencrypted"), "{said}");
    }
    world
        .zk("update zk --unset tls-secret --yes")
        .await
        .succeeded();
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn untidy_pem_is_accepted_unless_the_pods_are_of_an_earlier_release() {
    let company = Company::new(ALL_NAMES);
    let world = company.ensemble("").await;
    use_earlier_script(&world);
    for (key, text, obstacle) in [
        ("tls.key", format!("\u{feff}{}", company.key), None),
        (
            "tls.crt",
            format!("\u{feff}{}", company.chain().replace('\n', "\r\n")),
            None,
        ),
        (
            "tls.key",
            company.key.replace('\n', " \n"),
            Some("stray spaces"),
        ),
        (
            "tls.crt",
            company.leaf.trim().to_owned() + &company.middle,
            Some("missing line breaks"),
        ),
        (
            "tls.crt",
            company.middle.clone() + &company.leaf,
            Some("an issuer before its own"),
        ),
        (
            "tls.key",
            company.key.replace("PRIVATE", "EC PRIVATE"),
            Some("SEC 1"),
        ),
    ] {
        company.store(&world, &[(key, &text)]);
        let empty = preflight::world(3);
        company.store(&empty, &[(key, &text)]);
        let created = empty
            .zk("create zk --tls --tls-secret own --dry-run=server")
            .await;
        assert!(
            !created.succeeded().stderr.contains("Secret own"),
            "{created}"
        );
        if let Some(obstacle) = obstacle {
            says(&world, "status zk", obstacle).await;
            says(&world, "restart zk --yes", obstacle).await.failed();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn keys_and_names_of_openssl_are_accepted_or_refused_with_the_reason() {
    let (world, directory) = (preflight::world(3), tempfile::tempdir().unwrap());
    for (generate, subject, exit, text) in [
        ("genrsa -traditional 2048", "/CN=a", 0, "does not name"),
        (
            "ecparam -genkey -name prime256v1",
            "/CN=a",
            0,
            "does not name",
        ),
        (
            "ecparam -genkey -name secp521r1",
            "/CN=a",
            1,
            "on the curve P-521",
        ),
        ("genpkey -algorithm ED25519", "/CN=a", 1, "an Ed25519 key"),
        (
            "ecparam -genkey -name prime256v1",
            "/",
            1,
            "set spec.commonName",
        ),
    ] {
        let shell = |script: &str| run(directory.path(), "sh", &["-c", script]);
        let key = shell(&format!("openssl {generate} | tee key"));
        let certificate = shell(&format!("openssl req -x509 -key key -subj {subject}"));
        put_secret(
            &world,
            "own",
            &[("tls.crt", &certificate), ("tls.key", &key)],
        );
        let outcome = says(
            &world,
            "create zk --tls --tls-secret own --dry-run=server",
            text,
        )
        .await;
        assert_eq!(outcome.exit.code(), exit, "{outcome}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_names_of_all_servers_are_asked_for() {
    let names = ["client", "peer-1", "peer-2"].map(|it| format!("zk-{it}.default.svc"));
    let world = Company::new(&names.join(" ")).ensemble("").await;
    for line in [
        "check zk",
        "status zk",
        "update zk --sasl --dry-run",
        "connection-string zk --verify",
    ] {
        says(&world, line, "does not name zk-peer-3.default.svc, so").await;
    }
    world.zk("status zk --exit-code").await.succeeded();
    says(
        &world,
        "scale zk --replicas 5 --dry-run",
        "zk-peer-4.default.svc,",
    )
    .await
    .succeeded();
    let verify = "connection-string zk --verify --cluster-domain example.org";
    says(
        &world,
        verify,
        "Secret own again, and include the name zk-client.default.svc.example.org",
    )
    .await
    .failed();
    Company::new("*.default.svc *.default.svc.example.org").store(&world, &[]);
    world.zk(verify).await.succeeded();
    assert_eq!(findings(&world, "tls status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_renewal_that_names_no_service_is_not_healthy() {
    let world = Company::new(ALL_NAMES).ensemble("").await;
    for (name, is_healthy) in [("zk-client", true), ("zk-client.other.svc", false)] {
        Company::new(name).store(&world, &[]);
        let status = says(&world, "status zk", "does not name zk-client.default.svc").await;
        assert_eq!(status.stdout.starts_with("healthy"), is_healthy, "{status}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_recovery_names_the_secret_that_it_lacks() {
    let company = Company::new(ALL_NAMES);
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("zk.tgz").display().to_string();
    company
        .ensemble("")
        .await
        .zk(&format!("backup zk -o {file}"))
        .await
        .succeeded();

    let (world, restore) = (
        World::default(),
        format!("restore zk --from {file} --dry-run"),
    );
    says(&world, &restore, "because that Secret is missing")
        .await
        .succeeded();
    company.store(&world, &[]);
    let outcome = world.zk(&restore).await;
    assert!(
        !outcome.succeeded().stderr.contains("not taken over"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_missing_root_is_a_warning_and_a_renewal_keeps_the_clients_own() {
    let company = Company::new(ALL_NAMES);
    let world = company.ensemble("").await;
    for trusted in ["", &company.middle] {
        world.zk("tls client zk app --secret").await.succeeded();
        company.store(&world, &[("ca.crt", trusted)]);
        world.zk("tls rotate zk").await.succeeded();
        world.zk("status zk --exit-code").await.succeeded();
        for line in [
            "tls client zk app --secret",
            "connection-string zk --verify",
        ] {
            says(&world, line, "add the root CA to ca.crt in Secret own")
                .await
                .succeeded();
        }
        says(&world, "status zk", "degraded").await;
        company.store(&world, &[]);
        assert_eq!(findings(&world, "status zk").await, ["client-secret"]);
    }
}

#[tokio::test(start_paused = true)]
async fn another_root_outdates_the_client_secrets() {
    let world = Company::new(ALL_NAMES).ensemble("").await;
    world.zk("tls client zk app --secret").await.succeeded();
    Company::new(ALL_NAMES).store(&world, &[]);
    says(
        &world,
        "status zk",
        "Secret zk-tls-app has a ca.crt that does not verify",
    )
    .await;
    world.zk("tls rotate zk").await.succeeded();
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn the_plugins_expired_certificate_affects_only_the_plugin() {
    let company = Company::new(ALL_NAMES);
    let (open, x509) = (
        company.ensemble("").await,
        company.ensemble("--require-auth x509").await,
    );
    for world in [&open, &x509] {
        world.api.set_clock_ahead(400 * 24);
    }
    says(&open, "status zk", "no valid certificate to fall back to").await;
    open.zk("restart zk --yes").await.succeeded();
    says(
        &x509,
        "status zk",
        "the plugin and its backups cannot log in",
    )
    .await;
    says(&x509, "restart zk --yes", "the plugin could not log in")
        .await
        .failed();
}

#[tokio::test(start_paused = true)]
async fn a_rotation_does_not_wait_for_a_certificate_that_it_does_not_issue() {
    let world = Company::new(ALL_NAMES).ensemble("").await;
    world.servers.tls(|tls| drop(tls.secrets.remove("own")));
    world
        .zk("tls rotate zk --ca --timeout 5s")
        .await
        .succeeded();
    says(&world, "status zk", "instead of that in Secret own").await;
}

#[tokio::test(start_paused = true)]
async fn a_bad_chain_does_not_block_the_undo_of_another_change() {
    let company = Company::new(ALL_NAMES);
    let world = company.ensemble("").await;
    let stop = Trigger::Always("create pods/zk-server-2-0/eviction");
    world.api.fault(stop, ApiFault::Forbidden);
    world.zk("update zk --sasl --yes").await.failed();
    world.api.reset();
    company.store(&world, &[("tls.crt", &company.leaf)]);
    says(&world, "update zk --undo --dry-run", "Warning: Secret own")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_restart_that_may_not_read_the_secret_stops_at_the_fallback() {
    let world = Company::new(ALL_NAMES).ensemble("").await;
    world.servers.tls(|tls| {
        let mut secrets = tls.secrets.clone();
        secrets.remove("own");
        tls.stale = Some((2, secrets));
    });
    world.api.deny("get secrets");
    let outcome = world.zk("restart zk").await;
    let error = "ensemble zk: server 2: its certificate is the plugin's own";
    assert!(outcome.failed().stderr.contains(error), "{outcome}");
}

#[tokio::test(start_paused = true)]
async fn user_and_rotate_notice_a_renewal_that_earlier_pods_cannot_load() {
    let company = Company::new(ALL_NAMES);
    let world = company.ensemble("--sasl").await;
    let store = |it| {
        put_secret(
            &world,
            "zk-user-app",
            &[("username", "app"), ("password", it)],
        );
    };
    store("first");
    world.zk("user create zk app").await.succeeded();
    store("second");
    use_earlier_script(&world);
    company.store(
        &world,
        &[("tls.crt", &(company.middle.clone() + &company.leaf))],
    );
    let text = "the pods of an earlier plugin version cannot load";
    let said = refusal(&world, "user create zk app").await;
    assert!(said.contains(text), "{said}");
    let said = says(&world, "tls rotate zk --dry-run", text).await;
    assert!(!said.succeeded().stderr.contains("port presents"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn another_issuer_names_the_connected_clients_and_needs_consent() {
    let warning = "client 10.99.0.1 uses TLS, and cannot reconnect unless";
    let world = crate::apply::applied("tls: both").await;
    Company::new(ALL_NAMES).store(&world, &[]);
    let spec = "tls: both, tlsSecret: own";
    let release = apply(&world, spec, "--yes --release 2").await;
    assert!(release.failed().stderr.contains(warning), "{release}");
    apply(&world, spec, "--yes --force").await.succeeded();

    // This CA has the same names, and other keys.
    let other = Company::new(ALL_NAMES);
    let files = [
        ("tls.crt", &*other.chain()),
        ("tls.key", &other.key),
        ("ca.crt", &other.root),
    ];
    put_secret(&world, "other", &files);
    for flags in ["--tls-secret other", "--unset tls-secret"] {
        let said = refusal(&world, &format!("update zk --yes {flags}")).await;
        assert!(said.contains(warning) && said.contains("--force"), "{said}");
    }
    says(&world, "update zk --undo", warning).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_trusted_issuer_needs_no_consent_and_neither_does_an_idle_ensemble() {
    let [company, other] = [ALL_NAMES; 2].map(Company::new);
    let world = company.ensemble("").await;
    company.store(&world, &[("ca.crt", &(other.root.clone() + &company.root))]);
    for next in [&company, &other] {
        put_secret(
            &world,
            "next",
            &[("tls.crt", &next.chain()), ("tls.key", &next.key)],
        );
        let outcome = world.zk("update zk --tls-secret next --dry-run").await;
        assert!(
            !outcome.succeeded().stderr.contains("10.99.0.1"),
            "{outcome}"
        );
    }
    world
        .servers
        .respond_with("/10.99.0.1", "/127.0.0.1".to_owned());
    world.zk("update zk --unset tls-secret").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_issuer_is_that_of_the_running_pods() {
    let world = Company::new(ALL_NAMES).ensemble("").await;
    let stop = Trigger::Always("create pods/zk-server-2-0/eviction");
    world.api.fault(stop, ApiFault::Status(400, "BadRequest"));
    world
        .zk("update zk --unset tls-secret --force")
        .await
        .failed();
    let said = refusal(&world, "update zk --yes").await;
    assert!(said.contains("1 client would be cut off"), "{said}");
    world.zk("update zk --tls-secret own").await.succeeded();
}
