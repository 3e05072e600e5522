//! Which contents of a Secret the secure script gives to the server. OpenSSL writes the inputs and
//! the expected stores.

use std::fs;
use std::process::Command;

use crate::pod::Pod;
use crate::script_process::eventually;
use crate::secure::mount;
use crate::secure::secured;
use crate::secure::with_users;
use crate::tls_files::java_logs;
use crate::tls_files::java_runs;
use crate::tls_files::key_store;

/// `new` writes a key and its chain, and saves them in the form that ZooKeeper reads.
const PRELUDE: &str = r#"
ec='-newkey ec -pkeyopt ec_paramgen_curve'
new() { openssl req -x509 -nodes -subj /CN=zk -keyout tls.key -out leaf "$@"; cat leaf ca.crt >tls.crt; cat tls.key tls.crt >expected; }
key() { openssl "$@" -in tls.key -out key; mv key tls.key; }
new $ec:P-256
"#;

/// What ZooKeeper logs about a certificate with neither a subject nor critical names, shortened.
const REJECTION: &str = "\
WARN org.apache.zookeeper.server.quorum.QuorumCnxManager -- Exception reading or writing challenge
java.net.SocketException: Socket is closed
org.apache.zookeeper.common.X509Exception$SSLContextException: Failed to create KeyManager
\tat org.apache.zookeeper.common.X509Util.createSSLContextAndOptionsFromConfig
Caused by: java.security.cert.CertificateParsingException: X.509 Certificate is incomplete
";

fn with_external_secret() -> Pod {
    let mut pod = secured(Pod::new(), "both");
    pod.set("ZK_TLS_SECRET", "pub");
    pod.set("ZK_RELOAD", "1000");
    pod
}

/// Starts the container with the Secret that these commands write, and returns its log.
fn start_with(pod: &Pod, commands: &str) -> String {
    mount(pod, "external", "e0", &[]);
    let written = Command::new("bash")
        .args(["-ec", &format!("{PRELUDE}{commands}")])
        .current_dir(pod.root().join("external"))
        .output()
        .unwrap();
    assert!(written.status.success(), "{commands}: {written:?}");
    let end = pod.run();
    assert_eq!(end.code, 0, "{commands}: {end:?}");
    end.said
}

fn expected(pod: &Pod) -> String {
    fs::read_to_string(pod.root().join("external/expected")).unwrap()
}

#[test]
fn untidy_files_and_pkcs1_keys_become_what_openssl_writes() {
    let pod = with_external_secret();
    for commands in [
        "sed -i 's/$/ /' tls.*",
        r"sed -i 's/^/\t/; s/$/\r/' tls.*",
        r"sed -i '1s/^/\xef\xbb\xbf/' tls.*",
        r"sed -i '/BEGIN/i Bag Attributes\n    friendlyName: a-b' tls.*",
        r#"printf %s "$(<leaf)" "$(<ca.crt)" >tls.crt"#,
        "cat ca.crt leaf >tls.crt",
        "cp expected tls.key; cp expected tls.crt",
        "head -c 100 /dev/zero >ca.crt",
        "cp tls.key ca.key; cp leaf ca.crt; new $ec:P-256 -CA ca.crt -CAkey ca.key -subj / -addext subjectAltName=critical,DNS:zk",
        "new -newkey rsa:2048; key rsa -traditional",
    ] {
        let log = start_with(&pod, commands);
        assert_eq!(
            pod.read("stores/client.pem"),
            expected(&pod),
            "{commands}: {log}"
        );
    }
}

#[test]
fn a_sec1_key_becomes_the_same_key_in_pkcs8() {
    let pod = with_external_secret();
    for curve in ["P-256", "P-384"] {
        start_with(
            &pod,
            &format!(
                "new $ec:{curve}; key ec; openssl ecparam -name {curve} | cat - tls.key >key; mv key tls.key"
            ),
        );
        let read = Command::new("openssl")
            .args(["pkcs8", "-nocrypt", "-in"])
            .arg(pod.path("stores/client.pem"))
            .output()
            .unwrap();
        assert!(read.status.success(), "{read:?}");
        assert!(
            expected(&pod).as_bytes().starts_with(&read.stdout),
            "{curve}"
        );
    }
}

#[test]
fn an_unusable_secret_is_named_and_the_plugins_certificate_is_used() {
    let (pod, unsupported) = (with_external_secret(), "tls.key is not an RSA key");
    for (commands, reason) in [
        ("rm tls.*", "it does not exist"),
        ("rm tls.key", "tls.key has no private key"),
        ("echo garbage >tls.crt", "tls.crt has no certificate"),
        (
            "new $ec:P-256 -subj /",
            "tls.crt has a certificate with an empty issuer",
        ),
        (
            "cp tls.key ca.key; cp leaf ca.crt; new $ec:P-256 -CA ca.crt -CAkey ca.key -subj / -addext subjectAltName=DNS:zk",
            "tls.crt has a certificate with neither a subject",
        ),
        ("new -newkey ed25519", unsupported),
        ("new -newkey rsa:1024", unsupported),
        ("new $ec:P-521", unsupported),
        ("key ec -param_enc explicit", unsupported),
        ("key ec -no_public", "tls.key lacks the public part"),
        (
            "key pkey -aes128 -passout pass:secret",
            "tls.key is encrypted",
        ),
        (
            "key ec -aes128 -passout pass:secret",
            "tls.key is encrypted",
        ),
        ("key pkey -outform DER", "tls.key is not PEM text"),
        ("sed -i 3d tls.key", "tls.key is truncated"),
        ("sed -i '$d' tls.crt", "tls.crt has a truncated"),
        ("sed -i '3s/^./!/' tls.crt", "tls.crt has a truncated"),
        ("cp ca.crt tls.crt", "tls.key belongs to no certificate"),
        (
            "for _ in {1..9}; do cat ca.crt; done >>tls.crt",
            "tls.crt has more than",
        ),
        ("seq 100000 >>tls.crt", "tls.crt is not PEM text"),
    ] {
        let log = start_with(&pod, commands);
        let line = format!("kubectl-zk: Secret pub is not loaded: {reason}");
        assert!(log.starts_with(&line), "{commands}: {log}");
        assert_eq!(pod.read("stores/client.pem"), key_store("c1"), "{commands}");
    }
    mount(&pod, "client", "c2", &[]);
    pod.starts();
    assert_eq!(pod.read("stores/client.pem"), key_store("c2"));
}

#[test]
fn java_has_the_last_word_but_does_not_delay_the_plugins_certificates() {
    let pod = with_external_secret();
    pod.starts();
    assert_eq!(java_runs(&pod), 0);
    start_with(&pod, "");
    pod.starts();
    assert_eq!(java_runs(&pod), 1);

    let usable = expected(&pod);
    java_logs(&pod, REJECTION);
    mount(&pod, "quorum", "q2", &[]);
    let log = start_with(&pod, "");
    for secret in ["pub", "zk-quorum-tls"] {
        let line =
            format!("Secret {secret} is not loaded: Java cannot use it: java.security.cert.");
        assert!(log.contains(&line), "{log}");
    }
    assert_eq!(pod.read("stores/client.pem"), usable);
    assert_eq!(pod.read("stores/quorum.pem"), key_store("q1"));
}

#[test]
fn a_renewal_is_loaded_if_the_test_server_does_not_work() {
    let pod = with_external_secret();
    java_logs(&pod, "java.lang.ClassNotFoundException: QuorumPeerMain\n");
    assert!(start_with(&pod, "").contains("only the format of Secret pub was checked"));
    assert_eq!(pod.read("stores/client.pem"), expected(&pod));
}

#[test]
fn a_restarted_container_tests_an_untested_store_and_can_go_back() {
    let pod = with_external_secret();
    start_with(&pod, "");
    let tested = expected(&pod);
    java_logs(&pod, "");
    start_with(&pod, "");
    assert_eq!(pod.read("stores/client.pem"), expected(&pod));
    java_logs(&pod, REJECTION);
    assert!(pod.run().said.contains("Secret pub is not loaded: Java"));
    assert_eq!(pod.read("stores/client.pem"), tested);
}

#[test]
fn a_rejected_secret_is_tested_again_and_loaded_only_once_it_passes() {
    let mut pod = with_external_secret();
    pod.set("ZK_RELOAD", "0.02");
    pod.set("ZK_RETEST", "0");
    pod.server("exec sleep 1000");
    mount(&pod, "external", "e1", &[]);
    java_logs(&pod, REJECTION);
    let _running = pod.start(pod.command);
    eventually("the stores exist", || pod.has("stores/client.pem"));
    pod.mount("java.log", "");
    let runs = java_runs(&pod);
    eventually("a test gives no result", || runs + 2 <= java_runs(&pod));
    assert_eq!(pod.read("stores/client.pem"), key_store("c1"));
    pod.mount("java.log", "SSL handshake complete\n");
    eventually("it is loaded", || {
        pod.read("stores/client.pem") == key_store("e1")
    });
}

#[test]
fn java_starts_only_if_it_fits_into_the_memory_limit() {
    for (group, limit, usage) in [
        ("cgroup", "max", "current"),
        ("cgroup/memory", "limit_in_bytes", "usage_in_bytes"),
    ] {
        let pod = with_external_secret();
        fs::create_dir_all(pod.root().join(group)).unwrap();
        let write = |file: &str, text: String| pod.mount(&format!("{group}/memory.{file}"), &text);
        write(limit, format!("{}\n", 512 << 20));
        write(usage, format!("{}\n", 500 << 20));
        // With room, Java tests the earlier store too.
        for (cache, runs) in [(60, 0), (70, 2)] {
            write(
                "stat",
                format!("inactive_file {}\nshmem 99999999\n", cache << 20),
            );
            start_with(&pod, "");
            assert_eq!(java_runs(&pod), runs, "{group}");
            assert_eq!(pod.read("stores/client.pem"), expected(&pod));
        }
    }
}

#[test]
fn a_password_is_exact_or_its_user_is_left_out() {
    let pod = with_users(secured(Pod::new(), "off"), &[("app", "k7${Qx}ä€😀")]);
    let oversized = b"hunter2".repeat(3000);
    let unusable = [
        ("nul", &b"hunter2\0x"[..]),
        ("latin", b"hunter2\xe4"),
        ("surrogate", b"hunter2\xed\xa0\x80"),
        ("long", &oversized),
    ];
    for (user, password) in unusable {
        fs::write(pod.root().join("users").join(user), password).unwrap();
    }
    let log = pod.run().said;
    for (user, _) in unusable {
        assert!(log.contains(&format!("user {user} is left out")), "{log}");
    }
    assert!(
        log.contains("-Dkubectl-zk.dollar=$ ") && !log.contains("hunter2"),
        "{log}"
    );
    insta::assert_snapshot!(pod.read("stores/jaas.conf"), @r#"
    Server {
      org.apache.zookeeper.server.auth.DigestLoginModule required
        user_app="k7${kubectl-zk.dollar}{Qx}ä€😀";
    };
    "#);
}
