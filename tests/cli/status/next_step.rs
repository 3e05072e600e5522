//! `status`, refusals and waits name the root cause and the same next step.

use std::time::Duration;

use k8s_openapi::jiff::Timestamp;
use serde_json::Value;
use serde_json::json;
use tokio::time::Instant;

use crate::apply::applied;
use crate::apply::apply;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::status::unhealthy::shown;

/// Returns the lines between the verdict and the table.
async fn advice(world: &World) -> String {
    let text = shown(world).await;
    let lines: Vec<&str> = text
        .lines()
        .skip(1)
        .take_while(|it| !it.is_empty())
        .collect();
    lines.join("\n")
}

fn change_pod(world: &World, id: u8, change: impl FnOnce(&mut Value)) {
    let name = format!("zk-server-{id}-0");
    world.api.store(|store| store.change("pods", &name, change));
}

fn restart_container(world: &World, id: u8, termination: &Value, seconds_ago: u64) {
    let started = Timestamp::now() - Duration::from_secs(seconds_ago);
    change_pod(world, id, |pod| {
        let container = &mut pod["status"]["containerStatuses"][0];
        container["restartCount"] = 1.into();
        container["state"] = json!({"running": {"startedAt": started.to_string()}});
        container["lastState"] = json!({"terminated": termination});
    });
}

#[tokio::test(start_paused = true)]
async fn a_stopped_ensemble_has_one_command() {
    let start = "kubectl scale statefulset zk-server-1 zk-server-2 zk-server-3 --replicas 1";
    let kubectl = |world: &World, line: &str| {
        let words: Vec<&str> = line.split(' ').skip(1).collect();
        world.api.store(|store| store.kubectl(&words));
    };
    let world = applied("").await;
    kubectl(&world, &start.replace("replicas 1", "replicas 0"));
    for verb in ["status zk", "check zk"] {
        let text = world.zk(verb).await.stdout;
        for part in [start, "kubectl scale", "scaled to 0"] {
            assert_eq!(text.matches(part).count(), 1, "{text}");
        }
    }
    let ids = world
        .zk("status zk -o jsonpath={.findings[*].id}")
        .await
        .stdout;
    assert_eq!(
        ["server-down", "scaled"].map(|it| ids.matches(it).count()),
        [3, 3]
    );

    let began = Instant::now();
    for refusal in [
        world.zk("scale zk --replicas 5 --dry-run").await,
        world.zk("restart zk").await,
        world.zk("backup zk --dry-run").await,
        apply(&world, "", "").await,
        apply(&world, "", "--dry-run").await,
    ] {
        assert!(refusal.failed().stderr.contains(start), "{refusal}");
    }
    assert!(began.elapsed() < Duration::from_secs(5));
    kubectl(&world, start);
    assert!(shown(&world).await.starts_with("healthy"));
}

#[tokio::test(start_paused = true)]
async fn a_full_heap_is_the_cause_while_the_servers_look_for_a_quorum() {
    let world = World::with_zk().await;
    let message = "Terminating due to java.lang.OutOfMemoryError: Java heap space";
    let end = json!({"exitCode": 3, "reason": "Error", "message": message});
    restart_container(&world, 3, &end, 3600);
    assert_eq!(advice(&world).await, "");
    restart_container(&world, 2, &end, 40);
    assert!(
        shown(&world)
            .await
            .contains("warning: server 2 was restarted")
    );
    for id in 1..=3 {
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
    }
    insta::assert_snapshot!(advice(&world).await, @"
    cause: server 2 ran out of memory: java.lang.OutOfMemoryError: Java heap space
    next: give the servers twice the memory
      kubectl zk update zk --memory 2Gi -n default
    ");
    assert!(!shown(&world).await.contains("kubectl logs zk-server-1-0"));
}

#[tokio::test(start_paused = true)]
async fn a_reboot_is_not_blamed_on_the_last_log_line() {
    let world = World::with_zk().await;
    let end = json!({"exitCode": 255, "reason": "Unknown", "message": "Socket is closed"});
    restart_container(&world, 2, &end, 40);
    let text = shown(&world).await;
    assert!(
        text.contains("255: its node or container runtime was restarted"),
        "{text}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_cordoned_node_is_named_without_the_right_to_read_nodes() {
    let world = World::with_zk().await;
    let why = "0/3 nodes are available: 1 node(s) were unschedulable, 2 node(s) didn't match \
               PersistentVolume's node affinity.";
    change_pod(&world, 3, |pod| {
        pod["spec"]["nodeName"] = Value::Null;
        pod["status"] = status(&Value::Null, &PodOutcome::Unschedulable(why));
    });
    world.api.store(|store| {
        store.change("persistentvolumeclaims", "data-zk-server-3-0", |claim| {
            claim["metadata"]["annotations"]["volume.kubernetes.io/selected-node"] = "n3".into();
        });
    });
    world.api.deny("list nodes");
    for id in [1, 2] {
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
    }
    insta::assert_snapshot!(advice(&world).await, @"
    cause: node n3 is cordoned, so server 3 cannot start
    next: if its maintenance is over or can wait, uncordon node n3
      kubectl uncordon n3
    ");
}

#[tokio::test(start_paused = true)]
async fn an_update_stops_waiting_for_a_pod_on_a_dead_node() {
    let world = applied("").await;
    world.servers.set_behaviour(3, Behaviour::Hangs);
    world.api.store(|store| store.lose_node("node-3"));
    let began = Instant::now();
    let replace = "kubectl zk replace zk --id 3 -n default";
    for line in [
        "update zk --memory 2Gi --timeout 1h",
        "status zk --wait --timeout 5s",
    ] {
        let said = world.zk(line).await;
        for part in ["cause: node node-3 of server 3 is not ready", replace] {
            assert!(said.stderr.contains(part), "{said}");
        }
    }
    assert!(began.elapsed() < Duration::from_secs(180));
    assert!(advice(&world).await.contains(replace));
}

#[tokio::test(start_paused = true)]
async fn observers_that_do_not_fit_are_abandoned() {
    let world = applied("").await;
    let full = PodOutcome::Unschedulable("0/3 nodes are available: 3 Insufficient cpu.");
    world
        .api
        .store(|store| store.controllers.set_outcome("zk-server-4", full));
    world.zk("scale zk --observers 1 --timeout 30s").await;
    let back = "scale zk --replicas 3 --observers 0";
    assert!(advice(&world).await.contains(back));
    world.zk(&format!("{back} --yes")).await.succeeded();
    assert!(shown(&world).await.starts_with("healthy"));
}

#[tokio::test(start_paused = true)]
async fn a_timeout_names_the_cause() {
    let world = applied("").await;
    let full = PodOutcome::Unschedulable("0/3 nodes are available: 3 Insufficient cpu.");
    world
        .api
        .store(|store| store.controllers.set_outcome("zk-server-4", full));
    let said = world.zk("scale zk --replicas 5 --timeout 2m").await;
    assert!(
        said.stderr.contains("cause: no node takes server 4"),
        "{said}"
    );
    let back = "kubectl zk scale zk --replicas 3 -n default";
    assert!(said.stderr.contains(back), "{said}");
    let command = world
        .zk("status zk -o jsonpath={.nextStep.next.command}")
        .await;
    assert_eq!(command.stdout.trim(), back);
}

#[tokio::test(start_paused = true)]
async fn a_limit_range_that_rejects_a_pod_is_named() {
    let world = applied("").await;
    let denied = PodOutcome::Denied(
        "Pod \"zk-server-3-0\" is invalid: spec.containers[0].resources.requests: Invalid value: \
         \"250m\": must be less than or equal to cpu limit of 200m",
    );
    world.api.store(|store| {
        store.controllers.set_outcome("zk-server-3", denied);
        store.remove_pod(&("pods".into(), "default".into(), "zk-server-3-0".into()));
    });
    let text = advice(&world).await;
    assert!(
        text.contains("by changing the namespace's LimitRange"),
        "{text}"
    );
    assert!(text.ends_with("kubectl zk create zk -n default"), "{text}");
    world.api.store(|store| {
        store
            .controllers
            .set_outcome("zk-server-3", PodOutcome::Runs);
    });
    world.servers.set_behaviour(3, Behaviour::Serves);
    world.zk("create zk").await.succeeded();
    assert!(shown(&world).await.starts_with("healthy"));
}

#[tokio::test(start_paused = true)]
async fn a_scale_with_a_new_identity_restarts_the_servers_first() {
    let world = applied("replicas: 5").await;
    world.servers.members(|it| it.refusals = vec![-102; 9999]);
    world.zk("scale zk --replicas 3 --yes").await.failed();
    world.servers.members(|it| it.refusals.clear());
    change_pod(&world, 5, |pod| {
        pod["status"]["containerStatuses"][0]["state"] =
            json!({"running": {"startedAt": "2020-01-01T00:00:00Z"}});
    });
    for line in ["restart zk", "scale zk --replicas 3"] {
        assert_eq!(next_command(&world).await, format!("kubectl zk {line}"));
        world.zk(&format!("{line} --yes")).await.succeeded();
    }
    assert!(shown(&world).await.starts_with("healthy"));
}

async fn next_command(world: &World) -> String {
    let status = world.zk("status zk -o jsonpath={.nextStep.next.command}");
    status.await.stdout.trim().replace(" -n default", "")
}

fn delete_intent(world: &World) {
    world
        .api
        .store(|store| store.kubectl(&["delete", "configmap", "zk"]));
}

#[tokio::test(start_paused = true)]
async fn a_lost_intent_keeps_the_logins_of_servers_without_a_pod() {
    let world = World::default();
    world.api.store(|store| {
        store
            .controllers
            .set_outcome("zk-server-1", PodOutcome::Denied("denied by a policy"));
    });
    let create = "create zk --replicas 1 --sasl --require-auth sasl";
    world.zk(&format!("{create} --no-wait")).await.succeeded();
    delete_intent(&world);
    let next = next_command(&world).await;
    assert!(next.contains(create), "{next}");
}

#[tokio::test(start_paused = true)]
async fn a_creation_that_loses_its_intent_before_it_has_most_disks_starts_again() {
    let world = World::default();
    world
        .servers
        .set_behaviour(1, Behaviour::Electing(usize::MAX));
    for set in [
        "patch statefulsets/zk-server-2",
        "patch statefulsets/zk-server-3",
    ] {
        world.api.fault(Trigger::Always(set), ApiFault::Drop);
    }
    world.zk("create zk").await.failed();
    world.api.reset();
    delete_intent(&world);
    let next = next_command(&world).await.replace("kubectl zk ", "");
    world.servers.set_behaviour(1, Behaviour::Serves);
    for line in next.split(" && ") {
        world.zk_answering("y\n", line).await.succeeded();
    }
    assert!(shown(&world).await.starts_with("healthy"));
}

#[tokio::test(start_paused = true)]
async fn a_pending_pod_is_replaced_although_the_scheduler_writes_to_it() {
    let world = applied("").await;
    change_pod(&world, 3, |pod| {
        pod["spec"]["nodeName"] = Value::Null;
        pod["status"] = status(
            &Value::Null,
            &PodOutcome::Unschedulable("3 Insufficient cpu."),
        );
    });
    world.servers.set_behaviour(3, Behaviour::Refuses);
    let conflict = ApiFault::Status(409, "Conflict");
    world.api.reset();
    world
        .api
        .fault(Trigger::Once("delete pods/zk-server-3-0"), conflict);
    let said = world.zk("replace zk --id 3 --yes").await;
    assert!(
        said.succeeded().stderr.contains("server 3 replaced"),
        "{said}"
    );
    assert_eq!(
        world.api.applied_changes().matches("delete pods/").count(),
        2
    );
}

#[tokio::test(start_paused = true)]
async fn a_lost_intent_does_not_open_the_network_policy() {
    let world = World::default();
    world
        .zk("create zk --allow-from app=kafka --no-wait")
        .await
        .succeeded();
    delete_intent(&world);
    assert!(next_command(&world).await.ends_with(" FLAGS"));
    let delete = [
        "delete",
        "statefulset",
        "zk-server-1",
        "zk-server-2",
        "zk-server-3",
    ];
    world.api.store(|store| {
        store.kubectl(&delete);
        store.kubectl(&["delete", "poddisruptionbudget", "zk"]);
    });
    let said = world.zk("status zk").await;
    assert!(said.stderr.contains("--replicas 3 FLAGS"), "{said}");
    // An ensemble of an earlier release has no certificates that would call for flags.
    let forget = ["annotate", "secret", "zk-identity", "kubectl-zk/secrets-"];
    world.api.store(|store| store.kubectl(&forget));
    world.api.deny("list networkpolicies.networking.k8s.io");
    let said = world.zk("status zk").await;
    assert!(said.stderr.contains("--replicas 3 FLAGS"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_lost_intent_does_not_open_a_network_policy_that_cannot_be_read() {
    let world = World::default();
    let create = "create zk --allow-from app=kafka --no-wait";
    world.zk(create).await.succeeded();
    delete_intent(&world);
    world.api.deny("list networkpolicies.networking.k8s.io");
    let command = next_command(&world).await;
    assert_eq!(command, "kubectl zk create zk --replicas 3 FLAGS");
}

/// Servers that have an identity can take writes before the seal.
#[tokio::test(start_paused = true)]
async fn a_lost_intent_is_no_reason_to_delete_disks_if_the_identity_cannot_be_read() {
    let world = World::default();
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::LacksQuorum);
    }
    world.zk("create zk --no-wait").await.succeeded();
    delete_intent(&world);
    let create = next_command(&world).await;
    assert!(create.starts_with("kubectl zk create zk "), "{create}");
    world.api.deny("get secrets");
    assert_eq!(next_command(&world).await, create);
}

#[tokio::test(start_paused = true)]
async fn a_network_policy_that_blocks_the_election_comes_before_a_quorum_repair() {
    let world = applied("").await;
    let deny = json!({"metadata": {"name": "deny"}, "spec": {"podSelector": {}, "policyTypes": ["Ingress"]}});
    world.api.store(|store| {
        store.put("networkpolicies", "default", deny);
        store.kubectl(&["delete", "networkpolicy", "zk"]);
    });
    let since = "2020-01-01T00:00:00Z";
    for id in 1..=3 {
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
        change_pod(&world, id, |pod| {
            pod["status"]["conditions"] =
                json!([{"type": "Ready", "status": "False", "lastTransitionTime": since}]);
            pod["status"]["containerStatuses"][0]["state"] =
                json!({"running": {"startedAt": since}});
        });
    }
    let damage = PodOutcome::Ended(
        1,
        "\tat QuorumPeer.loadDataBase(QuorumPeer.java:1204)\nCaused by: java.io.IOException: CRC check failed",
    );
    change_pod(&world, 3, |pod| {
        pod["status"] = status(&Value::Null, &damage);
    });
    assert!(
        next_command(&world)
            .await
            .starts_with("kubectl zk create zk")
    );
    world.zk("create zk --no-wait").await.succeeded();
    assert!(world.api.object("networkpolicies", "zk").is_some());
}

const LOOKING: Behaviour = Behaviour::Electing(usize::MAX);

/// Returns an ensemble whose restart was interrupted after server 1. One server has looked for a
/// quorum for so many seconds, and has this log.
async fn with_looking_server(id: u8, seconds: u64, log: &'static str) -> World {
    let world = World::with_zk().await;
    world.servers.set_behaviour(1, LOOKING);
    world.zk("restart zk --timeout 20s").await;
    world.servers.set_behaviour(1, Behaviour::Serves);
    look_for_quorum(&world, id, seconds, log);
    world
}

fn look_for_quorum(world: &World, id: u8, seconds: u64, log: &'static str) {
    world.servers.set_behaviour(id, LOOKING);
    let since = Timestamp::now() - Duration::from_secs(seconds);
    change_pod(world, id, |pod| {
        let ready = &mut pod["status"]["conditions"][0];
        ready["status"] = "False".into();
        ready["lastTransitionTime"] = since.to_string().into();
    });
    let pod = &*format!("zk-server-{id}-0").leak();
    world.api.store(|it| it.logs = [(pod, log)].into());
}

/// The connections of a server stay open for minutes after its peers' packets have ceased to arrive.
const UNANSWERED_VOTES: &str = "\
    INFO - Notification: my state:LOOKING; n.sid:2, n.state:LEADING, n.leader:2\n\
    INFO - Notification: my state:LOOKING; n.sid:1, n.state:LOOKING, n.leader:1\n\
    INFO - Notification: my state:LOOKING; n.sid:1, n.state:LOOKING, n.leader:1\n";

#[tokio::test(start_paused = true)]
async fn a_change_that_would_only_wait_gives_way_to_the_evidence() {
    let log = "INFO - Notification: my state:LOOKING; n.sid:2, n.state:LEADING, n.leader:2\n\
        WARN - Cannot open channel to 3 at election address /10.96.0.3:3888\n\
        WARN - Cannot open secure channel to 2 at election address /10.96.0.2:3888\n\
        INFO - Notification: my state:LOOKING; n.sid:3, n.state:FOLLOWING, n.leader:2\n";
    let text = shown(&with_looking_server(1, 600, log).await).await;
    let next = "next: the cause is unknown, so no command is known to cure it; by its log, server 1 \
        cannot reach server 2; by its log, server 1 reaches server 3; ask the cluster's \
        administrator to check the network of node node-1\n";
    assert!(text.contains(next), "{text}");
    assert!(text.contains("is being restarted"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_peer_that_answers_no_vote_is_not_reached() {
    let text = advice(&with_looking_server(1, 600, UNANSWERED_VOTES).await).await;
    let evidence = "server 1 cannot reach servers 2 and 3; ask the cluster's administrator";
    assert!(text.contains(evidence), "{text}");
}

#[tokio::test(start_paused = true)]
async fn an_observer_is_not_expected_to_answer_votes() {
    let world = crate::scale::ensemble(3, 1).await;
    look_for_quorum(
        &world,
        3,
        600,
        UNANSWERED_VOTES.replace("n.sid:1", "n.sid:3").leak(),
    );
    let text = advice(&world).await;
    assert!(text.contains("cannot reach servers 1 and 2;"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_restart_is_no_cure_for_a_server_that_is_cut_off() {
    let log = "WARN - Cannot open channel to 2 at election address /10.96.0.2:3888\n";
    let world = with_looking_server(3, 600, log).await;
    // The leader does not count server 3, so the restart would replace its pod at once.
    world.servers.set_members(Members::new(3, 0, 2));
    world.servers.set_behaviour(3, LOOKING);
    let text = advice(&world).await;
    assert!(text.contains("network of node node-3"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_scheduling_gate_is_no_lack_of_room() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(1, Behaviour::Refuses);
    change_pod(&world, 1, |pod| {
        pod["spec"]["nodeName"] = Value::Null;
        pod["status"] = json!({"phase": "Pending", "conditions": [{
            "type": "PodScheduled", "status": "False", "reason": "SchedulingGated",
            "message": "Scheduling is blocked due to non-empty scheduling gates",
        }]});
    });
    let text = advice(&world).await;
    assert!(text.contains("non-empty scheduling gates"), "{text}");
    assert!(!text.contains("room"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn no_change_is_finished_during_an_election() {
    let text = advice(&with_looking_server(1, 5, "").await).await;
    assert!(text.contains("next: wait for it"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_policy_is_blamed_as_soon_as_a_server_cannot_reach_its_peers() {
    let world = with_looking_server(1, 5, UNANSWERED_VOTES).await;
    let spec = json!({"podSelector": {}, "policyTypes": ["Ingress", "Egress"]});
    let policy = json!({"metadata": {"name": "deny"}, "spec": spec});
    world
        .api
        .store(|it| it.put("networkpolicies", "default", policy));
    let text = advice(&world).await;
    assert!(text.starts_with("cause: no NetworkPolicy lets"), "{text}");
}

fn inject_failing_container(world: &World, id: u8) {
    world.servers.set_behaviour(id, Behaviour::Refuses);
    change_pod(world, id, |pod| {
        pod["spec"]["initContainers"] = json!([{"name": "agent", "image": "localhost/agent"}]);
        let status = &mut pod["status"];
        status["phase"] = "Pending".into();
        status["conditions"][0]["status"] = "False".into();
        status["initContainerStatuses"] = json!([{
            "name": "agent", "restartCount": 3, "state": {"terminated": {"exitCode": 1}},
        }]);
        let server = &mut status["containerStatuses"][0];
        server["state"] = json!({"waiting": {"reason": "PodInitializing"}});
        (server["ready"], server["started"]) = (false.into(), false.into());
    });
}

#[tokio::test(start_paused = true)]
async fn a_pod_keeps_an_injected_container_until_it_is_deleted() {
    for is_updating in [false, true] {
        let world = World::with_zk().await;
        if is_updating {
            world.servers.set_behaviour(1, LOOKING);
            world.zk("update zk --memory 2Gi --timeout 20s").await;
            world.servers.set_behaviour(1, Behaviour::Serves);
            assert!(shown(&world).await.contains("have not been updated yet"));
        }
        inject_failing_container(&world, 3);
        let text = advice(&world).await;
        let cure = "correct container agent, which admission has added to the pod; then delete the \
            pod, which keeps its disk\n  kubectl delete pod zk-server-3-0";
        assert!(text.contains(cure), "{text}");
    }
}
