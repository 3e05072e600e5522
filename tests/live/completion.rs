//! Shell completion through the real kubectl on the real cluster, and with key presses in real
//! shells.

use std::collections::BTreeMap;
use std::path::Path;
use std::path::PathBuf;
use std::time::Duration;

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::poll_until;
use crate::harness::subprocess::run;
use crate::harness::terminal::Shell;
use crate::harness::terminal::Terminal;
use crate::harness::testbed;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// A directory with the plugin and the link that `completion install` creates.
pub(crate) fn installed() -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    let plugin = dir.path().join("kubectl-zk");
    std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_kubectl-zk"), plugin).unwrap();
    let mut install = testbed::admin(env!("CARGO_BIN_EXE_kubectl-zk"));
    install
        .args(["completion", "install", "--dir"])
        .arg(dir.path());
    let said = run(install, None).exits_with(0);
    let link = dir.path().join("kubectl_complete-zk");
    assert_eq!(said.stdout, format!("{} installed\n", link.display()));
    assert_eq!(std::fs::read_link(link).unwrap(), Path::new("kubectl-zk"));
    dir
}

/// Every kubectl on the machine: the first path to each file.
fn kubectls() -> Vec<PathBuf> {
    let paths = std::env::split_paths(testbed::path()).map(|dir| dir.join("kubectl"));
    let mut all = BTreeMap::new();
    for path in paths {
        if let Ok(file) = std::fs::canonicalize(&path) {
            all.entry(file).or_insert(path);
        }
    }
    all.into_values().collect()
}

/// Returns kubectl's completions after `kubectl zk`. The last word may be empty.
pub(crate) fn offered(kubectl: &Path, dir: &Path, line: &str) -> String {
    let mut command = testbed::admin(&kubectl.display().to_string());
    command
        .env("PATH", format!("{}:{}", dir.display(), testbed::path()))
        .args(["__complete", "zk"])
        .args(line.split(' '));
    run(command, None).ok()
}

/// The text after `kubectl zk`, and the expected completions as `WORD` or `WORD=DESCRIPTION`. `NS`
/// stands for the namespace.
const SITUATIONS: &[(&str, &str)] = &[
    (
        "",
        "create apply status check exec znode shell logs top monitoring history report export backup scale restart update diff replace repair restore clone adopt tls user delete connection-string port-forward rbac version completion options :4",
    ),
    ("s", "status shell scale :4"),
    ("sta", "status :4"),
    ("x", ":4"),
    ("help re", "report restart replace repair restore :4"),
    (
        "status -n NS ",
        "big=3_of_3_pods_ready zk=1_of_1_pods_ready :4",
    ),
    ("status --namespace NS ", "big zk :4"),
    ("status --namespace=NS z", "zk :4"),
    ("-n NS status ", "big zk :4"),
    ("status -nNS -o json ", "big zk :4"),
    ("create -n NS z", "zk :4"),
    ("scale -n NS z", "zk :4"),
    ("repair --addresses -n NS z", "zk :4"),
    ("delete -n NS z", "zk :4"),
    ("exec -n NS z", "zk :4"),
    ("top -n NS z", "zk :4"),
    ("top zk --by ", "server client path :4"),
    ("monitoring -n NS z", "zk :4"),
    ("restart -n NS z", "zk :4"),
    ("update -n NS z", "zk :4"),
    ("diff -n NS z", "zk :4"),
    ("replace -n NS z", "zk :4"),
    ("connection-string -n NS z", "zk :4"),
    ("znode acl ", "get set audit :4"),
    ("znode get -n NS z", "zk :4"),
    ("tls ", "status rotate client :4"),
    ("tls rotate -n NS z", "zk :4"),
    ("user ", "create list passwd delete :4"),
    ("user passwd -n NS z", "zk :4"),
    ("update zk --require-auth ", "sasl x509 none :4"),
    ("status -n NS zk ", ":4"),
    ("status -n nowhere ", ":4"),
    ("exec -n NS zk ru", "ruok :4"),
    ("exec -n NS zk ruok w", "wchs wchc wchp :4"),
    ("exec -n NS zk ruok --id ", "1=ready :4"),
    ("exec -n NS big srvr --id ", "1=ready 2=ready 3=ready :4"),
    ("exec -n NS zk srvr -o ", "json yaml :4"),
    ("restart -n NS big --id ", "1=ready 2=ready 3=ready :4"),
    ("replace -n NS zk --id ", "1=ready :4"),
    ("update zk --und", "--undo :4"),
    ("update zk --service-type N", "NodePort :4"),
    ("status -o=c", "custom-columns= custom-columns-file= :6"),
    ("status --output=j", "json jsonpath= jsonpath-file= :6"),
    ("status -ow", "-owide :4"),
    ("scale zk --replicas ", "1 3=survives_1_failure 5 7 9 :4"),
    (
        "create x --storage-class ",
        "expandable local slow standard=the_default :4",
    ),
    (
        "create x --service-type ",
        "ClusterIP NodePort LoadBalancer :4",
    ),
    ("create x --anti-affinity=r", "required :4"),
    ("create x --dry-run=c", "client :4"),
    ("create x --dry-run --st", "--storage --storage-class :4"),
    ("create x --config-file ", ":0"),
    ("status --kubeconfig ", ":0"),
    ("status --context ", "testbed :4"),
    ("status --user a", "admin :4"),
    ("status --color ", "auto always never :4"),
    (
        "connection-string zk --for s",
        "solr solr-operator spring secret :4",
    ),
    ("rbac st", "status :4"),
    ("rbac status --for ", "user group serviceaccount :4"),
    ("rbac status --for user ", ":4"),
    ("status -n nowhere -n NS ", "big zk :4"),
    (
        "completion ",
        "install uninstall bash zsh fish powershell :4",
    ),
    ("completion install --dir ", ":16"),
    ("status --wat", "--watch :4"),
];

/// Whether the completions match the expected words and descriptions.
fn holds(said: &str, expected: &str) -> bool {
    let lines: Vec<(&str, String)> = said
        .lines()
        .map(|line| {
            let (word, meaning) = line.split_once('\t').unwrap_or((line, ""));
            (word, meaning.replace(' ', "_"))
        })
        .collect();
    let wanted: Vec<(&str, Option<&str>)> = expected
        .split(' ')
        .map(|word| match word.split_once('=') {
            Some((word, meaning)) if !meaning.is_empty() => (word, Some(meaning)),
            _ => (word, None),
        })
        .collect();
    lines.len() == wanted.len()
        && lines
            .iter()
            .zip(&wanted)
            .all(|((word, meaning), (wanted, means))| {
                word == wanted && means.is_none_or(|means| means == meaning)
            })
}

#[live_test(tier = full, area = install, minutes = 1)]
fn kubectl_offers_what_there_is() {
    let namespace = Namespace::new("completion");
    namespace.zk(&["create", "big"]).ok();
    namespace.zk(&["create", "zk", "--replicas", "1"]).ok();
    let ready = [
        "wait",
        "pods",
        "--all",
        "--for=condition=Ready",
        "--timeout=2m",
    ];
    namespace.kubectl(&ready).ok();
    let dir = installed();
    let kubectls = kubectls();
    let mut wrong = Vec::new();
    for kubectl in &kubectls {
        for (line, expected) in SITUATIONS {
            let line = line.replace("NS", &namespace.name);
            // Completion times out and offers nothing on a busy cluster.
            let mut said = String::new();
            let right = poll_until(Duration::from_secs(30), || {
                said = offered(kubectl, dir.path(), &line);
                holds(&said, expected)
            });
            if !right {
                wrong.push(format!("{} zk {line}\n{said}", kubectl.display()));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    println!(
        "{} situations with {} kubectls",
        SITUATIONS.len(),
        kubectls.len()
    );
}

/// The scripts in the release archives complete `kubectl-zk`, also after a verb.
#[live_test(tier = gate, area = install, minutes = 1)]
fn the_static_scripts_in_real_shells() {
    let dir = installed();
    let dir = dir.path().display().to_string();
    for (shell, load) in [
        (Shell::Bash, format!(". {ROOT}/completions/kubectl-zk.bash")),
        (Shell::Zsh, format!(". {ROOT}/completions/_kubectl-zk")),
        (
            Shell::Fish,
            format!("source {ROOT}/completions/kubectl-zk.fish"),
        ),
    ] {
        let terminal = Terminal::start(shell, &dir);
        terminal.types(&load);
        terminal.presses("Enter");
        for (typed, completed) in [
            ("kubectl-zk stat", "kubectl-zk status"),
            ("--exit-c", "kubectl-zk status --exit-code"),
        ] {
            terminal.types(typed);
            terminal.completes(completed);
        }
    }
}

/// A verb, a namespace, a name, a flag and its value are each completed; then the line is run.
pub(crate) fn pressed(shell: Shell, dir: &str, namespace: &str) {
    let terminal = Terminal::start(shell, dir);
    let (most, rest) = namespace.split_at(namespace.len() - 1);
    for (typed, completed) in [
        ("kubectl zk stat", "kubectl zk status ".to_owned()),
        (&format!("-n {most}"), format!("status -n {most}{rest} ")),
        ("zk-in", format!("-n {namespace} zk-in-shells ")),
        ("--no-h", "zk-in-shells --no-headers ".to_owned()),
        ("--output=wi", "--no-headers --output=wide".to_owned()),
    ] {
        terminal.types(typed);
        // A trailing space is visible only once the next word is typed.
        terminal.completes(completed.trim_end());
    }
    terminal.presses("Enter");
    terminal.await_screen("healthy · leader 1");
}
