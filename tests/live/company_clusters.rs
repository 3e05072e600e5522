//! What companies ask of an ensemble, and what their policies hold against it.

use crate::harness::admission::Policies;
use crate::harness::ensemble::create;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

#[live_test(tier = full, area = create, minutes = 4)]
fn an_exempted_ensemble_starts_and_survives_a_night_without_pods() {
    let namespace = Namespace::new("exempted");
    let policies = Policies::strict(&namespace);
    policies.misjudge_budgets("nobody");
    namespace
        .kubectl(&[
            "create",
            "pdb",
            "other",
            "--selector=a=b",
            "--min-available=2",
        ])
        .ok();
    let line = create("zk", &["--cpu-limit=2", "--pod-label=team=db"]);
    let is_admitted = || {
        namespace
            .zk(&[&line[..], &["--dry-run=server"]].concat())
            .code
            == Some(0)
    };
    await_until("the rule is in effect", || !is_admitted());
    namespace
        .zk(&line)
        .exits_with(1)
        .stderr_contains("label app.kubernetes.io/managed-by=kubectl-zk");
    policies.misjudge_budgets("kubectl-zk");
    await_until("the exemption is in effect", is_admitted);
    namespace.zk(&line).ok();
    namespace
        .user_for("reader", &["diff"])
        .zk(&["diff", "zk"])
        .ok();

    let zk = namespace.ensemble("zk");
    let (addresses, written) = (zk.addresses(), zk.write(50));
    let retention = r#"{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Delete"}}}"#;
    namespace
        .kubectl(&["patch", "statefulset/zk-server-1", "--patch", retention])
        .ok();
    let stopped = namespace.zk(&["scale", "zk", "--replicas=0", "--yes"]).ok();
    assert!(stopped.starts_with("stopped"), "{stopped}");
    assert!(!namespace.objects().iter().any(|it| it.starts_with("pod/")));
    let refusal = namespace.zk(&["restart", "zk"]).exits_with(1);
    run(testbed::shell(&refusal.hinted()[0]), None).ok();
    zk.await_no_findings();
    namespace.zk(&["update", "zk", "--label=a=b"]).ok();
    assert_eq!(zk.addresses(), addresses);
    let _check = DataCheck;
    zk.verify(&written);
}

#[live_test(tier = full, area = create, minutes = 3)]
fn the_log_level_the_service_fields_and_zookeepers_scripts_work() {
    let namespace = Namespace::new("values");
    // Kubernetes chooses the lowest node ports last.
    let zk = namespace.create(
        "zk",
        &[
            "--replicas=1",
            "--log-level=warn",
            "--service-type=NodePort",
            "--network-policy=open",
            "--node-port=client=30018",
            "--external-traffic-policy=Local",
            "--ip-family-policy=PreferDualStack",
        ],
    );
    let log = || namespace.kubectl(&["logs", &zk.pod(1)]).ok();
    let assert_scripts_work = || {
        assert!(
            zk.in_pod(1, &["zkServer.sh", "status"])
                .ok()
                .contains("Mode: leader")
        );
        zk.in_pod(1, &["zkCleanup.sh", "-n", "3"]).ok();
    };
    // The loggers whose lines the plugin reads stay at INFO.
    let logged = log();
    let kept = [
        "ZooKeeperServer@",
        ".ZookeeperBanner@",
        ".Environment@",
        ".QuorumPeer@",
        ".FastLeaderElection",
    ];
    let mut info = logged.lines().filter(|line| line.contains(" INFO "));
    assert!(
        logged.contains("WARN") && info.all(|line| kept.iter().any(|it| line.contains(it))),
        "{logged}"
    );
    assert_scripts_work();

    let node = namespace.field("pod", &zk.pod(1), ".status.hostIP");
    let mut client = testbed::on_host("outside", "bash".as_ref());
    client.args([
        "-c",
        &format!("exec 3<>/dev/tcp/{node}/30018; echo stat >&3; cat <&3"),
    ]);
    let clients = run(client, None).stdout;
    assert!(clients.contains("/10.99.0.200:"), "{clients}");

    zk.roll("update --sasl --tls=both --service-type=ClusterIP --unset=node-port --unset=external-traffic-policy").ok();
    namespace.zk(&["user", "create", "zk", "app", "--yes"]).ok();
    assert!(log().contains("adding SASL authorization"), "{}", log());
    assert_scripts_work();
    zk.await_no_findings();
}
