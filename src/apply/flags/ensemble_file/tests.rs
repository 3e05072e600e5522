//! Tests of reading ensemble files.

use std::collections::BTreeSet;
use std::fs;

use clap::Args as _;
use clap::CommandFactory as _;
use clap::FromArgMatches as _;
use serde_json::Value;
use serde_json::json;

use super::*;
use crate::backup::ScheduleFlags;
use crate::backup::parse_schedule;
use crate::ensemble::Ensemble;
use crate::ensemble::notation::camel_case;
use crate::ensemble::settings;
use crate::flags::create::EnsembleFlags;
use crate::manifest::scheduled_backup_record::ACCOUNT_ANNOTATIONS;
use crate::text::Text;

/// Returns the field of `spec.backup` that stands for a flag of `backup`.
fn field_of(flag: &clap::Arg) -> String {
    match flag.get_long().unwrap() {
        long if long == ACCOUNT_ANNOTATIONS.flag => ACCOUNT_ANNOTATIONS.field(),
        long => camel_case(long),
    }
}

/// A file in which the fields of `spec` start in line 5.
fn file(spec: &str) -> String {
    let spec = spec.replace('\n', "\n  ");
    format!("apiVersion: kubectl-zk/v1\nkind: Ensemble\nmetadata: {{name: zk}}\nspec:\n  {spec}\n")
}

fn command() -> clap::Command {
    EnsembleFlags::augment_args(clap::Command::new("create").no_binary_name(true))
}

fn named(name: &str) -> String {
    file("").replace("name: zk", &format!("name: {name}"))
}

fn load(content: impl AsRef<[u8]>) -> Result<Vec<EnsembleFile>, String> {
    let directory = tempfile::tempdir().unwrap();
    let paths = [directory.path().join("zk.yaml")];
    fs::write(&paths[0], content).unwrap();
    read(&paths, false).map_err(|error| {
        assert_eq!(error.kind, Kind::Usage);
        let cause = error.source.map(|it| it.to_string());
        let lines: Vec<String> = [error.message.unscoped()]
            .into_iter()
            .chain(cause)
            .chain(error.hints.iter().map(Text::unscoped))
            .collect();
        lines
            .join(" | ")
            .replace(paths[0].to_str().unwrap(), "zk.yaml")
    })
}

fn spec_of(fields: &str) -> Spec {
    load(file(fields)).unwrap().remove(0).spec
}

fn names(files: &[EnsembleFile]) -> Vec<&str> {
    files.iter().map(|it| it.name.as_str()).collect()
}

fn matches_schema(text: &str) -> bool {
    let document: Value = serde_saphyr::from_str(text).unwrap();
    jsonschema::draft202012::is_valid(&schema::ensemble_file_schema(), &document)
}

#[test]
fn every_flag_has_a_documented_field() {
    let fields = schema::SHAPE["properties"]["spec"]["properties"]
        .as_object()
        .unwrap();
    let field_of = |flag: &clap::Arg| {
        let setting = settings::all().find(|it| flag.get_long() == Some(it.name.flag));
        setting.map_or_else(|| field_of(flag), |it| it.name.field())
    };
    let flags: Vec<String> = command().get_arguments().map(field_of).collect();
    let only_flags: Vec<_> = flags
        .iter()
        .filter(|it| !fields.contains_key(*it))
        .collect();
    assert_eq!(only_flags, ["configFile"]);
    let only_fields: Vec<_> = fields.keys().filter(|it| !flags.contains(it)).collect();
    assert_eq!(
        only_fields,
        ["users", "clientCertificates", "backup", "monitoring"]
    );
    let page = fs::read_to_string("docs/ensemble-file.md").unwrap();
    for field in fields
        .keys()
        .chain(fields["backup"]["properties"].as_object().unwrap().keys())
    {
        assert!(page.contains(&format!("`{field}`")), "{field}");
    }
}

#[test]
fn backup_has_the_flags_of_a_schedule() {
    let backup = &schema::SHAPE["properties"]["spec"]["properties"]["backup"];
    let fields: BTreeSet<String> = backup["properties"]
        .as_object()
        .unwrap()
        .keys()
        .cloned()
        .collect();
    let flags: BTreeSet<String> = ScheduleFlags::command()
        .get_arguments()
        .map(field_of)
        .collect();
    assert_eq!(fields, flags);
}

#[test]
fn fields_equal_their_flags() {
    for (fields, line) in [
        ("", ""),
        ("ephemeral: false", ""),
        ("ephemeral: true", "--ephemeral"),
        ("replicas: 5\ncpu: 0.5", "--replicas 5 --cpu 0.5"),
        (
            "tls: true\ntlsNames: [a, b]",
            "--tls --tls-name a --tls-name b",
        ),
        ("tls: off\nsasl: no", "--tls=off --sasl=false"),
        ("networkPolicy: false", "--network-policy=false"),
        ("runAsUser: 1.00068e+09", "--run-as-user 1000680000"),
        ("jvmFlags: >\n  -Da=b", "--jvm-flags -Da=b"),
        ("heap:\nlabels: {a: null}\nusers: ~\npodTemplate: {}", ""),
        (
            "config: {snapCount: 1e+06, syncEnabled: off}",
            "--config snapCount=1000000 --config syncEnabled=false",
        ),
        (
            "# größe\nlabels: {a: 1.10, b: no, c: 010, 4: 12e3}",
            "--label 4=12e3 --label a=1.10 --label b=no --label c=010",
        ),
        (
            "labels: &all {a: &v 1.0}\npodLabels: {<<: *all, b: *v}",
            "--label a=1.0 --pod-label a=1.0 --pod-label b=1.0",
        ),
    ] {
        let matches = command().try_get_matches_from(line.split_whitespace());
        let mut flags = EnsembleFlags::from_arg_matches(&matches.unwrap()).unwrap();
        flags.change.is_from_file = true;
        assert_eq!(spec_of(fields).flags().unwrap(), flags, "{fields}");
        assert!(matches_schema(&file(fields)), "{fields}");
    }
}

#[test]
fn declares_what_other_verbs_create() {
    let spec = spec_of(
        "tls: both\nusers: [{name: no, paths: [/a, /a]}]\nclientCertificates: [{name: a}, {name: b, days: 30}]\n\
         backup: {schedule: '@daily', to: pvc/b, keepDays: 3}\nmonitoring: true\n\
         serviceAccount: zk\npodTemplate: {metadata: {labels: {a: b}}}",
    );
    let declared = spec
        .over(Ensemble::recommended("zk".parse().unwrap()))
        .unwrap();
    assert_eq!(declared.users["no"], ["/a".parse().unwrap()]);
    assert_eq!(
        json!(declared.client_certificates),
        json!({"a": 365, "b": 30})
    );
    assert_eq!(declared.monitoring, Some(BTreeMap::new()));
    assert_eq!(spec_of("monitoring: false").monitoring, None);
    assert_eq!(
        json!(declared.ensemble.pod_template),
        json!({"metadata": {"labels": {"a": "b"}}, "spec": {"serviceAccountName": "zk"}})
    );
    let backup = spec.schedule().unwrap().unwrap();
    assert_eq!(
        backup.arguments(),
        ["--schedule=@daily", "--to=pvc/b", "--keep-days=3"]
    );
    assert_eq!(Some(BackupSpec::from(&backup)), spec.backup);
}

#[test]
fn the_fields_of_a_schedule_equal_their_flags() {
    let spec = spec_of(
        "backup: {schedule: '@daily', to: 's3://b/zk/', image: 'localhost/zk:1', s3Secret: keys, \
         ephemeralStorage: 1Gi, serviceAccountAnnotations: {a: b=c}, keep: 2, keepDays: 3, \
         compression: zstd, s3Endpoint: 'http://localhost:9000/', encryptTo: [age1x], timeout: 90s}",
    );
    let line = "--schedule=@daily --to=s3://b/zk/ --image=localhost/zk:1 --s3-secret=keys \
        --ephemeral-storage=1Gi --service-account-annotation=a=b=c --keep=2 --keep-days=3 \
        --compression=zstd --s3-endpoint=http://localhost:9000/ --encrypt-to=age1x --timeout=90s";
    let arguments = spec.schedule().unwrap().unwrap().arguments();
    assert_eq!(arguments.join(" "), line);
    assert_eq!(
        parse_schedule(&arguments).as_ref().map(BackupSpec::from),
        spec.backup
    );
}

#[test]
fn a_wrong_value_of_a_schedule_names_its_field() {
    for (field, expected) in [
        ("to: b", "to: expected pvc/CLAIM"),
        ("s3Secret: A", "s3Secret: "),
        ("ephemeralStorage: 2GB", "ephemeralStorage: "),
        (
            "serviceAccountAnnotations: {a/b/c: d}",
            "serviceAccountAnnotations.a/b/c: ",
        ),
        ("keepDays: 0", "keepDays: expected a number, 1 or more"),
        (
            "compression: Zstd",
            "compression: expected one of gzip, zstd | did you mean zstd?",
        ),
        ("s3Endpoint: localhost", "s3Endpoint: expected a URL"),
        ("timeout: soon", "timeout: "),
    ] {
        let error = errors(&[file(&format!("backup: {{{field}}}"))]);
        assert!(
            error.contains(&format!("spec.backup.{expected}")),
            "{error}"
        );
    }
}

#[test]
fn an_ensemble_may_keep_what_an_earlier_release_accepted() {
    let spec = spec_of("image: zookeeper:3.7.2\nconfig: {preAllocSize: 67108864}");
    let declared = spec
        .over(Ensemble::new("zk".parse().unwrap()))
        .unwrap()
        .ensemble;
    assert_eq!(declared.image, "zookeeper:3.7.2");
    check_new_settings(Some(&declared), &declared).unwrap();
    check_new_settings(None, &declared).unwrap_err();
}

#[test]
fn encodings_and_line_ends_keep_values_and_lines() {
    let variants: [fn(&str) -> Vec<u8>; 6] = [
        |it| it.replace('\n', "\r\n").into(),
        |it| it.replace('\n', "\r").into(),
        |it| it.trim_end().into(),
        |it| format!("\u{feff}{it}").into(),
        |it| {
            format!("\u{feff}{it}")
                .encode_utf16()
                .flat_map(u16::to_le_bytes)
                .collect()
        },
        |it| {
            format!("\u{feff}{it}")
                .encode_utf16()
                .flat_map(u16::to_be_bytes)
                .collect()
        },
    ];
    for variant in variants {
        let files = load(variant(&file("annotations: {a: é}\ncpu: 0.5"))).unwrap();
        assert_eq!(
            json!(files[0].spec),
            json!({"annotations": {"a": "é"}, "cpu": "0.5"})
        );
        let error = load(variant(&file("cpu: 1\nreplica: 3"))).unwrap_err();
        assert!(error.starts_with("zk.yaml, line 6:"), "{error}");
    }
}

#[test]
fn reads_documents_and_lists() {
    let item = |name| json!({"apiVersion": API_VERSION, "kind": KIND, "metadata": {"name": name}});
    let list = json!({"apiVersion": "v1", "kind": "List", "items": [item("b"), item("c")]});
    let list = format!("{list:#}").replace("  ", "\t");
    let text = format!(
        "---\n# empty\n---\n{}---\n{list}\n---\n{}---\n",
        named("a"),
        named("a, namespace: other")
    );
    let files = load(text).unwrap();
    assert_eq!(names(&files), ["a", "b", "c", "a"]);
    assert_eq!(files[3].namespace.as_deref(), Some("other"));
}

#[test]
fn reads_consecutive_json_objects() {
    let item = |name| json!({"apiVersion": API_VERSION, "kind": KIND, "metadata": {"name": name}});
    let text = format!("{:#}\n{}\n", item("a"), item("b"));
    assert_eq!(names(&load(&text).unwrap()), ["a", "b"]);
    let error = load(format!("{text}{}", item("C"))).unwrap_err();
    assert!(error.starts_with("zk.yaml, line 9:"), "{error}");
}

#[test]
fn syntax_errors_name_their_likely_cause() {
    for (fields, advice) in [
        ("backup:\n  schedule: */5 * * * *", "in quotes"),
        ("labels: {commit: 123e4567}", "in quotes"),
        ("cpu:\u{a0}1\nmemory: 1Gi", "non-breaking space"),
        ("memory: {{ .Values.memory }}", "render it"),
    ] {
        let error = load(file(fields)).unwrap_err();
        assert!(error.contains(advice), "{error}");
    }
}

#[test]
fn reads_directories() {
    let directory = tempfile::tempdir().unwrap();
    let paths = [directory.path().to_owned()];
    assert!(
        read(&paths, false).unwrap_err().hints[0]
            .shown()
            .contains("-R")
    );
    for (name, text) in [
        ("b.yml", named("b")),
        ("a.yaml", named("a")),
        ("a.yaml.orig", named("a")),
        ("..data/a.yaml", named("a")),
        ("more/c.yaml", named("c")),
        (
            "namespace.yaml",
            "apiVersion: v1\nkind: Namespace".to_owned(),
        ),
    ] {
        let path = paths[0].join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    assert_eq!(names(&read(&paths, false).unwrap()), ["a", "b"]);
    assert_eq!(names(&read(&paths, true).unwrap()), ["a", "b", "c"]);
    fs::write(
        paths[0].join("a.yaml"),
        named("a").replace(KIND, "Ensembel"),
    )
    .unwrap();
    assert_eq!(
        read(&paths, false).unwrap_err().hints,
        ["write kind: Ensemble"]
    );
}

fn errors(texts: &[String]) -> String {
    let errors: Vec<_> = texts.iter().map(|it| load(it).expect_err(it)).collect();
    errors.join("\n")
}

#[test]
fn wrong_names_and_types() {
    let texts = [
        "replica: 3",
        "storage-class: fast",
        "replicaCount: 3",
        "tickTime: 3000",
        "backup:\nkeep: 3",
        "users:\n- name: a\n- name: b\n  path: /b",
        "users: [app]",
        "users: [{paths: [/a]}]",
        "replicas: three",
        "replicas: 2.5",
        "tls: {enabled: true}",
        "tlsNames: a",
        "tolerations: [[a]]",
        "config: [a=b]",
        "config:\n  autopurge: {purgeInterval: 1}",
        "serviceType: nodeport",
    ]
    .map(file);
    for text in &texts {
        assert!(!matches_schema(text), "{text}");
    }
    insta::assert_snapshot!(errors(&texts), @r#"
    zk.yaml, line 5: spec.replica: unknown field | did you mean replicas?
    zk.yaml, line 5: spec.storage-class: unknown field | did you mean storageClass?
    zk.yaml, line 5: spec.replicaCount: unknown field | did you mean spec.replicas?
    zk.yaml, line 5: spec.tickTime: unknown field | did you mean spec.config.tickTime?
    zk.yaml, line 6: spec.keep: unknown field | did you mean spec.backup.keep?
    zk.yaml, line 8: spec.users[1].path: unknown field | did you mean paths?
    zk.yaml, line 5: spec.users[0]: expected a map, but found a string | write - {name: NAME}
    zk.yaml, line 5: spec.users[0].name: this field is required | add name: NAME
    zk.yaml, line 5: spec.replicas: expected a whole number, but found a string | write replicas: NUMBER
    zk.yaml, line 5: spec.replicas: expected a whole number, but found one that is negative, fractional or too large | write replicas: NUMBER
    zk.yaml, line 5: spec.tls: expected a string, but found a map | write tls: both|only|off
    zk.yaml, line 5: spec.tlsNames: expected a list, but found a string | write tlsNames: [HOST]
    zk.yaml, line 5: spec.tolerations[0]: expected a string, but found a list | write - KEY=VALUE:EFFECT
    zk.yaml, line 5: spec.config: expected a map, but found a list | write config: {KEY: VALUE}
    zk.yaml, line 6: spec.config.autopurge: expected a string, but found a map | write the whole key with its dots, and the whole value in quotes, as in a.b: "c,d"
    zk.yaml, line 5: spec.serviceType: expected one of ClusterIP, NodePort, LoadBalancer | did you mean NodePort?
    "#);
}

#[test]
fn wrong_values() {
    let texts = [
        "replicas: 10",
        "memory: 2GB",
        "memory: 1Gi\nheap: 2Gi\ntls: both",
        "storage: 1Gi\nephemeral: true",
        "cpu: 1\ntlsSecret: own",
        "requireAuth: x509",
        "config:\n  initLimit: 5\n  tiktime: 1",
        "image: a b",
        "labels:\n  a: b\n  app.kubernetes.io/name: c",
        "labels: {a=b: c}",
        "podTemplate:\n  spec:\n    serviceAccountName: a\n    nodeSelector: {a: b}",
        "users:\n- name: a\n- name: a",
        "users: [{name: a, paths: [a]}]",
        "clientCertificates: [{name: a}]",
        "tls: both\nclientCertificates: [{name: a, days: 0}]",
        "backup: {keep: 1}",
        "backup:\n  to: pvc/b\n  schedule: daily",
        "backup:\n  to: pvc/b\n  schedule: '@daily'\n  keep: 0",
        "monitoring: {labels: {a: b c}}",
    ];
    insta::assert_snapshot!(errors(&texts.map(file)), @r#"
    zk.yaml, line 5: spec.replicas: an ensemble has 1 to 9 voting servers, not "10"
    zk.yaml, line 5: spec.memory: Kubernetes does not write sizes this way; did you mean 2Gi?
    zk.yaml, line 6: spec.heap: a heap of 2Gi leaves too little of 1Gi of memory for the JVM itself: at most 921Mi
    zk.yaml, line 6: spec.ephemeral: it cannot be used with storage | remove one of the two
    zk.yaml, line 6: spec.tlsSecret: tlsSecret and tlsNames need TLS | add tls: both
    zk.yaml, line 5: spec.requireAuth: requireAuth: x509 needs TLS | use tls: both, or requireAuth: none
    zk.yaml, line 7: spec.config.tiktime: ZooKeeper has no setting tiktime, did you mean tickTime?
    zk.yaml, line 5: spec.image: "a b" is not a valid image name | for example image: docker.io/library/zookeeper:3.9.7
    zk.yaml, line 7: spec.labels.app.kubernetes.io/name: the label app.kubernetes.io/name is reserved for the plugin
    zk.yaml, line 5: spec.labels.a: a key cannot contain a colon, an equals sign or a space | write KEY: VALUE
    zk.yaml, line 8: spec.podTemplate.spec.nodeSelector: spec.nodeSelector cannot be set in a pod template; use nodeSelector beside podTemplate, not inside it
    zk.yaml, line 7: spec.users[1]: a is listed twice | merge the two items
    zk.yaml, line 5: spec.users[0].paths[0]: a path must begin with /
    zk.yaml, line 5: spec.clientCertificates[0]: client certificates need TLS | add tls: both
    zk.yaml, line 6: spec.clientCertificates[0].days: expected a number from 1 to 3650
    zk.yaml, line 5: spec.backup: backups need a schedule and a destination | write backup: {schedule: "@daily", to: pvc/CLAIM}, or leave out backup to have none
    zk.yaml, line 7: spec.backup.schedule: five fields are needed, as in "0 3 * * *", or @daily
    zk.yaml, line 8: spec.backup.keep: expected a number, 1 or more
    zk.yaml, line 5: spec.monitoring.labels.a: "b c" is not a valid label value: at most 63 letters, digits, '-', '_' and '.'
    "#);
}

#[test]
fn wrong_documents() {
    let texts = [
        "# nothing".to_owned(),
        "tickTime=2000".to_owned(),
        "spec: {}".to_owned(),
        "apiVersion: v1\nkind: Secret".to_owned(),
        file("").replace("v1", "v2"),
        file("") + "replicas: 3",
        named("ZK"),
        format!("{0}---\n{0}", file("")),
        file("cpu: 1\ncpu: 2"),
        file("backup:\n  schedule: @daily"),
        file(&format!(
            "podTemplate: {}{}",
            "[".repeat(63),
            "]".repeat(63)
        )),
        file(&"#".repeat(1 << 20)),
    ];
    // Unoptimised, the parser needs a main thread's stack to reach the limit of nesting.
    let thread = std::thread::Builder::new().stack_size(8 << 20);
    let reader = thread.spawn(move || errors(&texts)).unwrap();
    let messages = reader.join().unwrap();
    insta::assert_snapshot!(messages, @r#"
    there is no Ensemble in zk.yaml | to print the file of an existing ensemble: kubectl zk export NAME
    zk.yaml, line 1: expected a map with apiVersion, kind, metadata and spec | check that it is the right file, and separate several ensembles with ---
    zk.yaml, line 1: apiVersion: this field is required | write apiVersion: kubectl-zk/v1
    zk.yaml, line 2: kind: expected Ensemble, but found Secret | move this object to another file, and create it with kubectl apply
    zk.yaml, line 1: apiVersion: this version of the plugin reads only kubectl-zk/v1 | write apiVersion: kubectl-zk/v1
    zk.yaml, line 6: replicas: unknown field | did you mean spec.replicas?
    zk.yaml, line 3: metadata.name: "ZK" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'
    zk.yaml, line 7: ensemble zk is already declared in zk.yaml, line 1 | remove one of the two, or change its name or namespace
    zk.yaml: line 6 column 3: cpu is set twice, so the first value would be lost; merge the two
    zk.yaml: line 6 column 15: unexpected character: `@'; if the value is text, put it in quotes
    zk.yaml: line 5 column 78: the YAML has too many values, aliases or levels of nesting; check that it is the right file
    cannot read zk.yaml | it is larger than the limit of 1 MiB; check that it is the right file
    "#);
}

#[test]
fn errors_never_show_a_password() {
    for fields in [
        "password: hunter2",
        "users: [{name: a, password: hunter2}]",
        "users: [{name: a, password:hunter2}]",
        "users: [{name: a, password: *hunter2}]",
        "users: [{name: a, password: \"hunter2}]",
        "users: [{name: a, password: hunter2, password: hunter2}]",
        "users: ['a:hunter2']",
        "users: {a: hunter2}",
        "config: {ssl.keyStore.password: hunter2}",
        "config: {ssl.keyStore.password=hunter2}",
        "backup: {schedule: '@daily', to: pvc/b, s3Endpoint: 'https://a:hunter2@s3.invalid'}",
        "backup: {schedule: '@daily', to: pvc/b, encryptTo: [AGE-SECRET-KEY-hunter2]}",
    ] {
        let error = load(file(fields)).expect_err(fields);
        assert!(
            error.contains("line ") && !error.contains("hunter2"),
            "{error}"
        );
    }
}

#[test]
fn the_examples_are_valid() {
    assert_eq!(
        names(&read(&["examples".into()], false).unwrap()),
        ["dev", "prod", "zk"]
    );
    let example = |name| fs::read_to_string(format!("examples/{name}.yaml")).unwrap();
    for name in ["development", "production", "secure"] {
        assert!(matches_schema(&example(name)), "{name}");
    }
    let page = fs::read_to_string("docs/ensemble-file.md").unwrap();
    assert!(page.contains(example("secure").split_once('\n').unwrap().1));
}
