//! Real-world input files and values are either parsed as intended or refused with a reason.

use std::io::Write as _;
use std::process::Stdio;

use kubectl_zk::testing::Exit;
use serde_json::Value;
use serde_json::json;
use tempfile::NamedTempFile;

use crate::fake::World;
use crate::subprocess::run;
use crate::subprocess::zk;

const ZOO_CFG: &str = r"-o=jsonpath={.items[*].data.zoo\.cfg}";

fn create(flags: &[&str]) -> String {
    run(&[&["create", "zk", "--replicas=1", "--dry-run"], flags].concat())
}

fn with_file(flag: &str, contents: &[u8], output: &str) -> String {
    let mut file = NamedTempFile::new().unwrap();
    file.write_all(contents).unwrap();
    let path = file.path().to_str().unwrap();
    create(&[flag, path, output]).replace(path, "FILE")
}

fn config(contents: impl AsRef<[u8]>) -> String {
    with_file("--config-file", contents.as_ref(), ZOO_CFG)
}

fn template(contents: impl AsRef<[u8]>) -> String {
    with_file("--pod-template", contents.as_ref(), "-o=yaml")
}

fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    format!("\u{feff}{text}")
        .encode_utf16()
        .flat_map(bytes)
        .collect()
}

#[track_caller]
fn expect(output: &str, exit: u8, text: &str) {
    assert!(
        output.starts_with(&format!("exit {exit}\n")) && output.contains(text),
        "expected exit {exit} and {text:?}:\n{output}"
    );
}

#[test]
fn every_form_of_a_properties_file_gives_the_same_settings() {
    let expected = create(&[
        "--config=tickTime=500",
        r"--config=superUser=jörg\a:b",
        ZOO_CFG,
    ]);
    expect(&expected, 0, "superUser=j\\u00f6rg\\\\a:b\n");
    let plain = "# größe\ntickTime=500\nsuperUser=jörg\\\\a:b\n";
    for contents in [
        plain.into(),
        plain.replace('\n', "\r").into(),
        plain.replace('\n', " \r\n").into(),
        plain.replace('=', ": ").into(),
        plain.replace('=', "\t").into(),
        plain.replace("500", "5\\\n    00").into(),
        plain.replace('ö', r"\u00F6").replace(':', r"\:").into(),
        plain.chars().map(|c| u8::try_from(c).unwrap()).collect(),
        [b"# gr\xf6\xdfe\n", plain.as_bytes()].concat(),
        utf16(plain, u16::to_le_bytes),
        utf16(plain, u16::to_be_bytes),
    ] {
        assert_eq!(config(&contents), expected, "{}", contents.escape_ascii());
    }
}

#[test]
fn a_config_file_is_refused_with_the_line_and_the_cause() {
    for (contents, cause) in [
        ("a.b=1\\\n2\rtickTime: x", "line 3: tickTime must be"),
        ("a.b=1\n\u{feff}initLimit=5", "U+FEFF"),
        ("\u{200b}initLimit=5", "U+200B"),
        (r"a.b=C:\users", "four hexadecimal digits"),
        (r"a.b=C:\\users", "after it has rewritten zoo.cfg"),
        (r"a.b=x\nskipACL=yes", r"control character '\n'"),
        (r"skip\u0041CL yes", "skipACL cannot be set"),
        ("a\0=\0", "save it as UTF-8"),
        (&"word\n".repeat(100_000), "at least 30 lines of FILE"),
    ] {
        expect(&config(contents), 2, cause);
    }
}

#[test]
fn likely_typos_get_a_warning() {
    for (value, warning) in [
        ("gz # smaller", "no inline comments"),
        ("gz\t#smaller", "no inline comments"),
        ("\"gz\"", "no quoting"),
    ] {
        expect(&config(format!("superUser={value}")), 0, warning);
    }
    assert!(!config("superUser=o'neil#1").contains("Warning"));
    expect(
        &create(&["--jvm-flags=-Da='b'"]),
        0,
        "the quotes in the value of -Da",
    );
    expect(&create(&["--cpu=500"]), 0, "did you mean 500m?");
}

#[test]
fn nonsense_is_refused_with_the_likely_meaning() {
    for (flag, remedy) in [
        ("--storage=10", "did you mean 10Gi?"),
        ("--storage=10m", "did you mean 10Mi?"),
        ("--storage=10k", "less than 1Mi"),
        ("--heap=512m", "did you mean 512Mi?"),
        ("--heap=2g", "did you mean 2Gi?"),
        ("--memory=2048m", "did you mean 2048Mi?"),
        ("--memory=2048", "did you mean 2048Mi?"),
        ("--cpu=1Gi", "did you mean 1?"),
        ("--cpu-limit=500M", "did you mean 500m?"),
        ("--timeout=1y", "the units of a duration are d, h"),
        ("--timeout=5x", "the units of a duration are"),
        (
            "--config=jute.maxbuffer=4194304",
            "use --jvm-flags=-Djute.maxbuffer=",
        ),
        ("--config=größe=1", "U+00F6"),
        ("--jvm-flags=-Djute.maxbuffer=4M", "without a unit"),
        ("--jvm-flags=Dx=1", "did you mean -Dx=(left out)?"),
        (
            "--jvm-flags=–Djute.maxbuffer=1",
            "did you mean -Djute.maxbuffer=1?",
        ),
        ("--jvm-flags=-Da=b c", "the class to run"),
        ("--jvm-flags=-Da=b\u{a0}-Dc=d", "U+00A0"),
        ("--jvm-flags=--add-opens", "needs a value"),
        (
            "--jvm-flags=-XX:OnOutOfMemoryError=\"kill -9 %p\"",
            "even between quotes",
        ),
    ] {
        expect(&create(&[flag]), 2, remedy);
    }
    for flag in [
        "--timeout=0",
        "--timeout=1d",
        "--storage=1e10",
        "--memory=1288490188800m",
        "--cpu=0.5",
    ] {
        expect(&create(&[flag]), 0, "kind: StatefulSet");
    }
}

#[test]
fn a_dollar_is_doubled_only_where_kubernetes_would_expand_it() {
    let output = create(&["--jvm-flags=-Da=$(A) -Db=x$$y -Dc=Outer$Inner$"]);
    expect(&output, 0, "-Da=$$(A) -Db=x$$$y -Dc=Outer$Inner$");
}

#[test]
fn every_form_of_a_pod_template_gives_the_same_pods() {
    let spec = "spec: {volumes: [{name: keys, secret: {secretName: keys, defaultMode: 0440}}]}";
    let plain = format!("metadata: {{labels: {{a: b}}}}\n{spec}\n");
    let expected = template(&plain);
    expect(&expected, 0, "defaultMode: 288\n");
    let nested = format!("template: {{metadata: {{labels: {{a: b}}}}, {spec}}}");
    let set =
        format!("{{kind: StatefulSet, metadata: {{name: x}}, spec: {{replicas: 5, {nested}}}}}");
    for contents in [
        plain.replace("0440", "288"),
        plain.replace("0440", "0o440"),
        format!("---\n# empty\n---\n{plain}---\n"),
        format!(
            "apiVersion: v1\nkind: Pod\nmetadata: {{name: x, labels: {{a: b, pod-template-hash: c}}}}\n{spec}\nstatus: {{}}"
        ),
        format!("spec: {{{nested}}}"),
        format!("{{kind: List, items: [{set}]}}"),
        set,
        nested,
    ] {
        assert_eq!(template(&contents), expected, "{contents}");
    }
    assert_eq!(template(utf16(&plain, u16::to_le_bytes)), expected);
}

#[test]
fn a_pod_template_is_refused_with_what_to_change() {
    for (contents, remedy) in [
        ("---\n", "--unset pod-template"),
        ("spec: {}\n---\nspec: {}", "2 objects; keep only the one"),
        ("spec: {}\nspec: {}", "line 2 column 1: spec is set twice"),
        ("kind: Service\nspec: {}", "a Service has no spec.template"),
        ("apiVersion: v1\nspec: {}", "FILE: apiVersion cannot be set"),
        (
            "metadata: {labels: {a: 7}}",
            "metadata.labels.a must be a string; put the value in quotes",
        ),
        (
            "spec: {volumes: [{name: a, secret: {defaultMode: '0440'}}]}",
            "defaultMode must be a whole number",
        ),
        (
            "kind: Pod\nspec: {containers: [{name: zk, image: 'zookeeper:3.9'}]}",
            "would run as a second server",
        ),
        (&format!("{}x", "- ".repeat(100)), "levels of nesting"),
    ] {
        expect(&template(contents), 2, remedy);
    }
    let pod = "kind: Pod\nspec: {hostNetwork: true, containers: [{name: zookeeper, image: x, env: [{name: ZOO_MY_ID}]}]}";
    insta::assert_snapshot!(template(pod), @r#"
    exit 2
    --- stdout
    --- stderr
    error: FILE: remove or change these 3 parts of the pod template
    hint: spec.hostNetwork cannot be set in a pod template
    hint: container zookeeper: image cannot be set in a pod template; use --image
    hint: variable "ZOO_MY_ID" is the server's own
    "#);
}

#[test]
fn a_config_file_may_have_one_mebibyte() {
    let comment = "#".repeat(1 << 20);
    expect(&config(&comment), 0, "tickTime=2000");
    expect(&config(comment + "\n"), 2, "limit of 1 MiB");
}

#[cfg(unix)]
#[test]
fn an_endless_file_is_refused() {
    for flag in ["--config-file", "--pod-template", "-o=jsonpath-file"] {
        expect(
            &create(&[&format!("{flag}=/dev/zero")]),
            2,
            "limit of 1 MiB",
        );
    }
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let server = format!("--server=https://{}", listener.local_addr().unwrap());
    for flags in [
        &["--kubeconfig=/dev/zero"][..],
        &["--certificate-authority=/dev/zero"],
        &["--client-certificate=/dev/zero", "--client-key=/dev/zero"],
    ] {
        expect(
            &run(&[&["status", &server], flags].concat()),
            2,
            "limit of 16 MiB",
        );
    }
}

#[cfg(unix)]
#[test]
fn a_kubeconfig_may_be_a_pipe() {
    let mut command = zk(&["status", "--kubeconfig=/dev/stdin", "--context=missing"]);
    let mut child = command
        .stdin(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let kubeconfig = utf16(
        "contexts: [{name: piped, context: {cluster: c}}]",
        u16::to_le_bytes,
    );
    child.stdin.take().unwrap().write_all(&kubeconfig).unwrap();
    let stderr = String::from_utf8(child.wait_with_output().unwrap().stderr).unwrap();
    assert!(stderr.contains("has these contexts: piped"), "{stderr}");
}

#[tokio::test(start_paused = true)]
async fn stored_values_that_the_flags_refuse_stay_usable() {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.change("configmaps", "zk", |map| {
            let stored = &mut map["data"]["ensemble.json"];
            let mut intent: Value = serde_json::from_str(stored.as_str().unwrap()).unwrap();
            intent["cpuLimit"] = "1Gi".into();
            intent["jvmFlags"] = "-Djute.maxbuffer=4M".into();
            intent["config"] = json!({"größe": "1"});
            *stored = intent.to_string().into();
        });
    });
    for flags in ["--memory 2Gi --config initLimit=20", "--config größe-"] {
        world
            .zk(&format!("update zk --yes {flags}"))
            .await
            .succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_diff_shows_line_breaks_in_a_value() {
    let world = World::with_zk().await;
    let words = ["diff", "zk", "--annotation=a=x\ny "].map(str::to_owned);
    let diff = world.run_words(&words, |_| ()).await.stdout;
    assert!(
        diff.contains(r#"annotations.a: <none> -> "x\ny ""#),
        "{diff}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_schedule_takes_every_value_of_dry_run() {
    let world = World::with_zk().await;
    let before = world.api.names();
    let line = "backup zk --schedule @daily --to pvc/data-zk-server-1-0 --image zk:1";
    for value in ["", "=client", "=server"] {
        let outcome = world.zk(&format!("{line} --dry-run{value}")).await;
        assert!(outcome.succeeded().stdout.contains("kind: CronJob"));
        assert_eq!(world.api.names(), before);
        let removal = world
            .zk(&format!("backup zk --schedule none --dry-run{value}"))
            .await;
        assert!(removal.succeeded().stderr.contains("has no schedule"));
        for other in ["--to pvc/a", "--to pvc/a -o -", "--to pvc/a --record"] {
            let outcome = world
                .zk(&format!("backup zk {other} --dry-run{value}"))
                .await;
            assert_eq!(outcome.exit, Exit::Usage, "{other}");
        }
    }
    assert_eq!(
        world.zk(&format!("{line} --timeout 0")).await.exit,
        Exit::Usage
    );
    world
        .zk(&format!("{line} --dry-run=none"))
        .await
        .succeeded();
    let removal = world.zk("backup zk --schedule none --dry-run").await;
    assert!(
        removal
            .succeeded()
            .stdout
            .contains("/zk-backup deleted (dry run)")
    );
    assert!(world.api.object("cronjobs", "zk-backup").is_some());
}

#[tokio::test(start_paused = true)]
async fn a_wait_with_a_timeout_of_zero_checks_once() {
    let world = World::with_zk().await;
    let line = "status zk --wait --timeout 0";
    world.zk(line).await.succeeded();
    world.api.store(|store| {
        store.remove("statefulsets", "zk-server-1");
        store.remove("pods", "zk-server-1-0");
    });
    expect(&world.zk(line).await.to_string(), 124, "is not healthy");
}

#[tokio::test(start_paused = true)]
async fn settings_with_which_another_verb_would_fail_are_refused() {
    let world = World::with_zk().await;
    for (key, harmful, harmless) in [
        ("leaderServes", "no", "yes"),
        ("electionAlg", "1", "3"),
        ("datadir.autocreate", "false", "true"),
        ("DigestAuthenticationProvider.enabled", "false", "true"),
        ("DigestAuthenticationProvider.digestAlg", "SHA-256", "SHA1"),
        ("sessionRequireClientSASLAuth", "true", "false"),
        ("enforce.auth.schemes", "sasl", "sasl,digest"),
        ("preAllocSize", "67108864", "65536"),
    ] {
        for flag in ["--config ", "--jvm-flags=-Dzookeeper."] {
            let refused = world.zk(&format!("update zk {flag}{key}={harmful}")).await;
            assert!(
                refused
                    .stderr
                    .starts_with(&format!("error: {key}={harmful} cannot be set: ")),
                "{refused}"
            );
            world
                .zk(&format!(
                    "create new --dry-run=client {flag}{key}={harmless}"
                ))
                .await
                .succeeded();
        }
    }
}
