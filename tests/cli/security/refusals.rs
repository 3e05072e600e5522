//! Invalid flags and unusable Secrets are refused before anything changes.

use rcgen::CertificateParams;
use rcgen::ExtendedKeyUsagePurpose;
use rcgen::KeyPair;

use crate::fake::World;
use crate::security::created;
use crate::security::created_unprotected;
use crate::security::put_secret;
use crate::security::refusal;
use crate::security::secrets;

/// Returns a self-signed certificate and its key.
fn key_pair(change: fn(&mut CertificateParams)) -> (String, String) {
    let mut params = CertificateParams::new(["zk.example.com".to_owned()]).unwrap();
    change(&mut params);
    let key = KeyPair::generate().unwrap();
    (params.self_signed(&key).unwrap().pem(), key.serialize_pem())
}

#[tokio::test(start_paused = true)]
async fn invalid_flags() {
    let (world, mut said) = (World::default(), String::new());
    for line in [
        "create zk --tls=accepting",
        "create zk --tls only",
        "create zk --tls-secret own",
        "create zk --tls=off --tls-name a.example.com",
        "create zk --tls --tls-name a.example.com:2182",
        "create zk --tls --tls-name a.example.com --tls-secret own",
        "create zk --tls --tls-secret zk-client-tls",
        "create zk --require-auth x509",
        "create zk --require-auth sasl --sasl=false",
        "create zk --sasl --jvm-flags=-Djava.security.auth.login.config=/jaas",
        "create zk --tls --config ssl.quorum.clientAuth=none",
        "create zk --tls --jvm-flags=-Dzookeeper.ssl.quorum.clientAuth=none",
        "create zk --config sessionRequireClientSASLAuth=true",
        "tls rotate zk --ca --drop-old-ca",
        "tls client zk app",
        "tls client zk app --secret --days 0",
        "user create zk super",
        "user delete zk kubectl-zk",
        "user create zk A,b",
        "user passwd zk",
        "user passwd zk app --superuser",
    ] {
        said += &refusal(&world, line).await;
    }
    insta::assert_snapshot!(said, @r#"
    $ create zk --tls=accepting (exit 2)
    error: invalid argument "accepting" for "--tls" flag: must be one of both, only, off
    $ create zk --tls only (exit 2)
    error: unexpected argument "only"
    hint: did you mean --tls=only?
    $ create zk --tls-secret own (exit 2)
    error: --tls-secret and --tls-name need TLS
    hint: add --tls
    $ create zk --tls=off --tls-name a.example.com (exit 2)
    error: --tls-secret and --tls-name need TLS
    hint: add --tls
    $ create zk --tls --tls-name a.example.com:2182 (exit 2)
    error: invalid argument "a.example.com:2182" for "--tls-name" flag: expected a DNS name, *.DOMAIN or an IP address, without a port
    $ create zk --tls --tls-name a.example.com --tls-secret own (exit 2)
    error: --tls-name cannot add a name to the certificate of --tls-secret
    hint: leave out one of them; with update, add --unset tls-name or --unset tls-secret
    $ create zk --tls --tls-secret zk-client-tls (exit 2)
    error: the plugin keeps a certificate of its own in Secret zk-client-tls
    hint: give the Secret of --tls-secret another name
    $ create zk --require-auth x509 (exit 2)
    error: --require-auth x509 needs TLS
    hint: use --tls, or --require-auth none
    $ create zk --require-auth sasl --sasl=false (exit 2)
    error: --require-auth sasl needs SASL
    hint: use --sasl, or --require-auth none
    $ create zk --sasl --jvm-flags=-Djava.security.auth.login.config=/jaas (exit 2)
    error: --sasl would replace the JAAS file that -Djava.security.auth.login.config names
    hint: leave out --sasl to keep your file, or remove that flag from --jvm-flags
    $ create zk --tls --config ssl.quorum.clientAuth=none (exit 2)
    error: the servers' TLS and logins need ssl.quorum.clientAuth=need, but it is set to another value
    hint: remove it from --config and --jvm-flags; with update, add --config ssl.quorum.clientAuth-
    $ create zk --tls --jvm-flags=-Dzookeeper.ssl.quorum.clientAuth=none (exit 2)
    error: the servers' TLS and logins need ssl.quorum.clientAuth=need, but it is set to another value
    hint: remove it from --config and --jvm-flags; with update, add --config ssl.quorum.clientAuth-
    $ create zk --config sessionRequireClientSASLAuth=true (exit 2)
    error: sessionRequireClientSASLAuth=true cannot be set: the plugin could not log in to the servers; use --require-auth sasl
    $ tls rotate zk --ca --drop-old-ca (exit 2)
    error: --ca cannot be used with --drop-old-ca
    hint: see kubectl zk tls rotate --help
    $ tls client zk app (exit 2)
    error: required flag --output <DIR>|--secret|--secret-name <SECRET>|--secret-namespace <NAMESPACE>|--print-secret not set
    hint: see kubectl zk tls client --help
    $ tls client zk app --secret --days 0 (exit 2)
    error: invalid argument "0" for "--days" flag: 0 is not in 1..=3650
    $ user create zk super (exit 2)
    error: that name is reserved for the superuser
    $ user delete zk kubectl-zk (exit 2)
    error: that name is reserved for the plugin
    $ user create zk A,b (exit 2)
    error: a user's name has up to 63 lower-case letters, digits and '-', and starts and ends with a letter or digit
    $ user passwd zk (exit 2)
    error: exactly one USER is required, got 0
    hint: see kubectl zk user passwd --help
    $ user passwd zk app --superuser (exit 2)
    error: USER cannot be used with --superuser
    hint: see kubectl zk user passwd --help
    "#);
}

#[tokio::test(start_paused = true)]
async fn commands_that_do_not_fit_the_ensemble() {
    let mut said = String::new();
    for (flags, lines) in [
        (
            "",
            &[
                "tls client zk app --secret",
                "user passwd zk app",
                "user delete zk app --yes",
                "user create zk app --path /zookeeper/a",
            ][..],
        ),
        ("--tls --require-auth x509", &["update zk --tls=off"]),
        ("--ephemeral", &["update zk --tls=only"]),
    ] {
        let world = created(flags).await;
        for line in lines {
            said += &refusal(&world, line).await;
        }
    }
    insta::assert_snapshot!(said, @"
    $ tls client zk app --secret (exit 1)
    error: ensemble zk has no TLS for clients
    hint: to serve clients over TLS: kubectl zk update zk --tls -n default
    $ user passwd zk app (exit 1)
    error: ensemble zk has no user app
    hint: kubectl zk user list zk -n default
    $ user delete zk app --yes (exit 1)
    error: ensemble zk has no user app
    hint: kubectl zk user list zk -n default
    $ user create zk app --path /zookeeper/a (exit 2)
    error: --path cannot be / or a znode of ZooKeeper itself
    hint: use a path such as /app
    $ update zk --tls=off (exit 2)
    error: --require-auth x509 needs TLS
    hint: use --tls, or --require-auth none
    $ update zk --tls=only (exit 1)
    error: ensemble zk has no disks, so its servers cannot change to or from TLS mode only while it runs
    hint: copy it instead: kubectl zk clone zk NEW --tls=only -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn unusable_external_secrets() {
    let (certificate, key) = key_pair(|_| ());
    let (empty, running, mut said) = (World::default(), created("").await, String::new());
    for (name, pair) in [
        ("missing", None),
        ("garbage", Some(("garbage".to_owned(), key.clone()))),
        (
            "encrypted",
            Some((
                certificate.clone(),
                key.replace("PRIVATE", "ENCRYPTED PRIVATE"),
            )),
        ),
        ("mismatch", Some((certificate, key_pair(|_| ()).1))),
        (
            "expired",
            Some(key_pair(|it| {
                it.not_after = rcgen::date_time_ymd(2020, 1, 2);
            })),
        ),
        (
            "early",
            Some(key_pair(|it| {
                it.not_before = rcgen::date_time_ymd(3000, 1, 2);
            })),
        ),
        (
            "client",
            Some(key_pair(|it| {
                it.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
            })),
        ),
    ] {
        if let Some((certificate, key)) = &pair {
            for world in [&empty, &running] {
                put_secret(world, name, &[("tls.crt", certificate), ("tls.key", key)]);
            }
        }
        let create = refusal(&empty, &format!("create zk --tls --tls-secret {name}")).await;
        let update = refusal(&running, &format!("update zk --tls --tls-secret {name}")).await;
        assert_eq!(update.replacen("update", "create", 1), create);
        said += &create;
    }
    insta::assert_snapshot!(said, @"
    $ create zk --tls --tls-secret missing (exit 1)
    error: Secret missing of --tls-secret does not exist in namespace default
    hint: kubectl create secret generic missing --type kubernetes.io/tls --from-file tls.crt,tls.key,ca.crt -n default
    $ create zk --tls --tls-secret garbage (exit 1)
    error: Secret garbage has no certificate in tls.crt
    hint: store the certificate, its issuers and its unencrypted key in Secret garbage as PEM: kubectl create secret generic garbage --from-file tls.crt,tls.key,ca.crt --dry-run=client -o json | kubectl patch secret garbage --patch-file /dev/stdin -n default
    $ create zk --tls --tls-secret encrypted (exit 1)
    error: Secret encrypted has no unencrypted RSA or ECDSA key in tls.key
    hint: store the certificate, its issuers and its unencrypted key in Secret encrypted as PEM: kubectl create secret generic encrypted --from-file tls.crt,tls.key,ca.crt --dry-run=client -o json | kubectl patch secret encrypted --patch-file /dev/stdin -n default
    $ create zk --tls --tls-secret mismatch (exit 1)
    error: Secret mismatch has a key that does not belong to its certificate
    hint: store the certificate, its issuers and its unencrypted key in Secret mismatch as PEM: kubectl create secret generic mismatch --from-file tls.crt,tls.key,ca.crt --dry-run=client -o json | kubectl patch secret mismatch --patch-file /dev/stdin -n default
    $ create zk --tls --tls-secret expired (exit 1)
    error: Secret expired has a certificate that expired on 2020-01-02
    hint: store a valid certificate and its issuers in Secret expired: kubectl create secret generic expired --from-file tls.crt,tls.key,ca.crt --dry-run=client -o json | kubectl patch secret expired --patch-file /dev/stdin -n default
    $ create zk --tls --tls-secret early (exit 1)
    error: Secret early has a certificate that is not valid before 3000-01-02
    hint: store a valid certificate and its issuers in Secret early: kubectl create secret generic early --from-file tls.crt,tls.key,ca.crt --dry-run=client -o json | kubectl patch secret early --patch-file /dev/stdin -n default
    $ create zk --tls --tls-secret client (exit 1)
    error: Secret client has a certificate that lacks the usage `server auth`
    hint: store a valid certificate and its issuers in Secret client: kubectl create secret generic client --from-file tls.crt,tls.key,ca.crt --dry-run=client -o json | kubectl patch secret client --patch-file /dev/stdin -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn a_usable_external_secret_is_mounted_and_never_changed() {
    let (world, (certificate, key)) = (World::default(), key_pair(|_| ()));
    put_secret(
        &world,
        "own",
        &[("tls.crt", &certificate), ("tls.key", &key)],
    );
    let before = secrets(&world);
    let outcome = world.zk("create zk --tls --tls-secret own").await;
    assert!(
        outcome
            .succeeded()
            .stderr
            .contains("does not name zk-client.default.svc"),
        "{outcome}"
    );
    let pod = world.api.object("pods", "zk-server-1-0").unwrap();
    assert!(
        pod["spec"]["volumes"]
            .to_string()
            .contains(r#""secretName":"own""#)
    );
    world.zk("delete zk --delete-data --yes").await.succeeded();
    assert_eq!(secrets(&world), before);
}

#[tokio::test(start_paused = true)]
async fn an_unrelated_secret_is_never_overwritten() {
    let (empty, plain, secure) = (
        World::default(),
        created_unprotected("").await,
        created("--tls").await,
    );
    for (world, name, line) in [
        (&empty, "zk-client-tls", "create zk --tls"),
        (&plain, "zk-quorum-ca", "update zk --tls"),
        (&plain, "zk-user-kubectl-zk", "update zk --sasl"),
        (&plain, "zk-user-app", "user create zk app"),
        (&plain, "zk-user-app", "user delete zk app --yes"),
        (&secure, "zk-tls-app", "tls client zk app --secret"),
    ] {
        put_secret(world, name, &[("token", "theirs")]);
        let said = refusal(world, line).await;
        assert!(
            said.contains(&format!(
                "Secret {name} exists, and does not belong to ensemble zk"
            )),
            "{said}"
        );
    }
}
