//! Breaks a finished adoption, and repairs it with the commands that `status` prints.

use serde_json::json;

use crate::adopt::adoption::assert_old_names_serve;
use crate::adopt::adoption::assert_taken_over;
use crate::adopt::helm;
use crate::adopt::helm::helm;
use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::security::client::Client;
use crate::security::client::NO_AUTH;

/// Returns the message and the fix of the finding that has this text.
#[track_caller]
fn finding(ensemble: &Ensemble<'_>, text: &str) -> [String; 2] {
    let status = ensemble.status();
    assert_ne!(status["verdict"], "healthy", "{text}");
    let mut all = status["findings"].as_array().unwrap().iter();
    let found = all.find(|it| it["message"].as_str().unwrap().contains(text));
    let found = found.unwrap_or_else(|| panic!("{text}: {status}"));
    ["message", "fix"].map(|key| found[key].as_str().unwrap().to_owned())
}

#[live_test(tier = full, area = adopt, minutes = 3)]
fn the_printed_commands_heal_a_finished_adoption() {
    let namespace = Namespace::new("adopt-heal");
    let (source, zk) = (helm::install(&namespace, 1, &[]), namespace.ensemble("zk"));
    let manifests = helm(&namespace, &["get", "manifest", "bn"]).ok();
    let typed = |line: &str| run_hint(&format!("kubectl {line} -n {}", namespace.name));
    typed("zk adopt bn-zookeeper --name zk --yes --dns-delay=1s --shutdown-delay=1s");
    let written = zk.write(5);
    let heal = |text: &str| {
        run_hint(&finding(&zk, text)[1]);
        assert_taken_over(&source, &zk);
        assert_old_names_serve(&source, &written);
    };

    // The start script of pravega's pods sends such a request when they have an empty disk.
    let line = "server.2=bn-zookeeper-0.bn-zookeeper-headless:2888:3888:observer;2181";
    assert_eq!(
        Client::new(&zk).host(&source.service_host()).reconfig(line),
        NO_AUTH
    );

    typed("delete service bn-zookeeper bn-zookeeper-headless");
    heal("was deleted");

    let old_pods = &namespace.get("statefulset", source.name)["spec"]["selector"];
    namespace.apply(&json!({
        "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "app"},
        "spec": {"podSelector": {"matchLabels": {"app": "web"}}, "egress": [{"to": [{"podSelector": old_pods}]}]},
    }));
    heal("NetworkPolicy app");

    let start_source = || {
        namespace
            .kubectl_with(&["apply", "-f=-"], Some(&manifests))
            .ok()
    };
    typed("delete statefulset/bn-zookeeper service/bn-zookeeper");
    start_source();
    assert_eq!(
        finding(&source.ensemble(), "was started again")[1],
        finding(&zk, "was started again")[1]
    );
    heal("was started again");

    let folder = tempfile::tempdir().unwrap();
    let file = format!("{}/zk.tgz", folder.path().display());
    typed(&format!("zk backup zk -o {file}"));
    typed("zk delete zk --delete-data");
    typed(&format!("zk create zk --from {file}"));
    assert_taken_over(&source, &zk);
    start_source();
    heal("no longer leads");

    typed("zk update zk --tls=only --dry-run --force")
        .stderr_contains("will serve no client: bn-zookeeper, ");
    typed("delete service bn-zookeeper");
    run_hint(finding(&zk, "was deleted")[0].split('`').nth(1).unwrap());
    zk.await_healthy();
}
