//! Crosses every setting that restarts servers with a new pod that never serves, each way back,
//! a further circumstance, and the ensemble's size.

use super::*;
use crate::sample::sample;

/// A bad value: the settings that it needs, the field with the value, and the flags that go back.
type Mistake = (&'static str, &'static str, &'static str);

#[rustfmt::skip]
const MISTAKES: &[Mistake] = &[
    ("", "image: 'zookeeper:3.9.55'", "--unset image"),
    ("", "imagePullPolicy: Never", "--unset image-pull-policy"),
    ("", "imagePullSecrets: [public]", "--unset image-pull-secret"),
    ("", "cpu: 900", "--cpu 250m"),
    ("", "cpuLimit: 900", "--unset cpu-limit"),
    ("", "memory: 640Gi", "--memory 1Gi"),
    ("", "heap: 700Mi", "--unset heap"),
    ("", "jvmFlags: -Djute.maxbuffer=9000000 -Xnonsense", "--unset jvm-flags"),
    ("", "jvmFlags: '-XX:VMOptionsFile=/absent'", "--unset jvm-flags"),
    ("", "logLevel: debug", "--unset log-level"),
    ("", "config: {maxClientCnxns: 500}", "--config maxClientCnxns-"),
    ("", "config: {extendedTypesEnabled: true}", "--config extendedTypesEnabled-"),
    ("", "tls: both", "--tls=off"),
    ("", "tls: only", "--tls=off"),
    ("tls: both, ", "tlsSecret: public", "--unset tls-secret"),
    ("", "sasl: true", "--sasl=false"),
    ("sasl: true, ", "requireAuth: sasl", "--require-auth none"),
    ("", "metrics: true", "--metrics=false"),
    ("", "antiAffinity: required", "--unset anti-affinity"),
    ("", "topologyKeys: [rack]", "--unset topology-key"),
    ("", "topologySpread: rack", "--unset topology-spread"),
    ("", "nodeSelector: {a: b}", "--unset node-selector"),
    ("", "tolerations: ['a=b:NoSchedule']", "--unset toleration"),
    ("", "priorityClass: high", "--unset priority-class"),
    ("", "shutdownDelay: 9s", "--unset shutdown-delay"),
    ("", "podLabels: {a: b}", "--pod-label a-"),
    ("", "podAnnotations: {a: b}", "--pod-annotation a-"),
    ("", "serviceAccount: other", "--unset pod-template"),
    ("", "podTemplate: {spec: {schedulerName: absent}}", "--unset pod-template"),
];

/// The fields that are fixed or change no pod template. With SASL, `users` changes the one that `sasl` does.
const OTHER_FIELDS: &str = "replicas observers storage storageClass ephemeral tlsNames serviceType \
    serviceAnnotations loadBalancerSourceRanges nodePorts externalTrafficPolicy ipFamilyPolicy \
    networkPolicy allowFrom runAsUser labels annotations users clientCertificates backup monitoring \
    disruptionBudget deletionProtection";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Way {
    Undo,
    Flags,
    File,
    /// The Job of the release is killed, and that of the previous release runs again.
    HelmRollback,
    Revert,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Circumstance {
    Nothing,
    /// The last server's pod is deleted, and its successor starts.
    SecondPodDeleted,
    /// Its successor finds no node.
    SecondPodLost,
    AlreadyDown,
    LargeData,
}

#[derive(Clone, Debug)]
struct Case {
    mistake: Mistake,
    failure: PodOutcome,
    way: Way,
    circumstance: Circumstance,
    voters: u8,
}

fn cases(voters: u8) -> Vec<Case> {
    use Circumstance::*;
    use Way::*;
    let mut all = Vec::new();
    for (row, &mistake) in MISTAKES.iter().enumerate() {
        for (column, way) in [Undo, Flags, File, HelmRollback, Revert]
            .into_iter()
            .enumerate()
        {
            let second =
                (1 < voters).then_some([SecondPodLost, SecondPodDeleted][(row + column) % 2]);
            for circumstance in [Nothing, AlreadyDown, LargeData].into_iter().chain(second) {
                // A pod that waits for a node takes longest, so few cases have one.
                let failure = if all.len() % 7 == 0 { PENDING } else { CRASHES };
                all.push(Case {
                    mistake,
                    failure,
                    way,
                    circumstance,
                    voters,
                });
            }
        }
    }
    all
}

impl Case {
    fn stays_down(&self) -> bool {
        [Circumstance::SecondPodLost, Circumstance::AlreadyDown].contains(&self.circumstance)
    }

    /// Exception: no settings served when the release began, so it restores none.
    fn has_nothing_to_restore(&self) -> bool {
        (self.way, self.circumstance, self.voters) == (Way::Revert, Circumstance::AlreadyDown, 1)
    }

    /// Exception: without a leader, nothing shows that there are no TTL znodes, so they stay allowed.
    fn may_keep_ttl(&self) -> bool {
        let has_no_leader = self.voters == 1
            || self.voters == 3 && self.circumstance == Circumstance::SecondPodLost;
        let allows_ttl = |it| self.mistake.1.contains(it);
        has_no_leader && (allows_ttl("extendedTypesEnabled") || allows_ttl("VMOptionsFile"))
    }

    async fn prepare(&self) -> World {
        let world = serving(self.voters, self.mistake.0).await;
        let tls = world.api.object("secrets", "zk-client-tls");
        let secret =
            json!({"metadata": {"name": "public"}, "data": tls.unwrap_or_default()["data"]});
        world.api.store(|it| it.put("secrets", "default", secret));
        match self.circumstance {
            Circumstance::AlreadyDown => lose_pod(&world, self.voters, DAMAGED),
            Circumstance::LargeData => set_data_size(&world, 400),
            _ => {}
        }
        new_pods_end_as(&world, self.failure.clone());
        world
    }

    /// Makes the mistake, and returns the result of going back.
    async fn go_there_and_back(&self, world: &World) -> Outcome {
        let (base, field, flags) = self.mistake;
        let good = format!("replicas: {}, {base}", self.voters);
        let (bad, starts) = (format!("{good}{field}"), pod_starts(world));
        let how = match self.way {
            Way::HelmRollback | Way::Revert => "--yes --timeout 50s --release 2",
            _ if self.voters == 1 && self.stays_down() => "--yes --timeout 50s",
            _ => "--yes --timeout 8s",
        };
        let (stop, stopped) = tokio::sync::oneshot::channel();
        let event = || {
            match self.circumstance {
                Circumstance::SecondPodDeleted => lose_pod(world, self.voters, PodOutcome::Runs),
                Circumstance::SecondPodLost => lose_pod(world, self.voters, PENDING),
                _ => {}
            }
            stop.send(()).ok();
        };
        let change = meanwhile(
            apply(world, &bad, how),
            || starts < pod_starts(world),
            event,
        );
        let failed = tokio::select! {
            outcome = change => Some(outcome),
            _ = stopped, if self.way == Way::HelmRollback => None,
        };
        expire_lease(world);
        let update = async |flags| world.zk(&format!("update zk {flags} --timeout 50s")).await;
        match self.way {
            Way::Undo => update("--undo").await,
            Way::Flags => update(flags).await,
            Way::File => apply(world, &good, "--timeout 50s").await,
            Way::HelmRollback => apply(world, &good, "--yes --timeout 50s --release 1").await,
            Way::Revert => failed.unwrap(),
        }
    }

    async fn check(self) {
        let world = self.prepare().await;
        let stored = || intent(&world).parse::<Value>().unwrap();
        let mut before = (stored(), revisions(&world, self.voters));
        // A flag can return to the default CPU request only by stating it.
        if self.way == Way::Flags && self.mistake.2 == "--cpu 250m" {
            let defaults = before.0["defaults"].as_object_mut().unwrap();
            before.0["cpu"] = defaults.remove("cpu").unwrap();
        }
        let back = Box::pin(self.go_there_and_back(&world)).await;
        if self.may_keep_ttl() && back.stderr.contains("extendedTypesEnabled=true is kept") {
            return;
        }
        assert_eq!(reached(&world).len(), 1, "{self:?}: {back}");
        if self.has_nothing_to_restore() {
            return;
        }
        let after = (stored(), revisions(&world, self.voters));
        assert!(before == after, "{self:?}: {back}{after:?}");
        // An only server that cannot run gets the old settings, but the command fails.
        if self.voters == 1 && self.stays_down() {
            return;
        }
        assert!(!is_updating(&world), "{self:?}: {back}");
        let has_succeeded = back.exit == Exit::Success;
        assert_eq!(has_succeeded, self.way != Way::Revert, "{self:?}: {back}");
    }
}

/// Returns the revisions of each server's template and pod.
fn revisions(world: &World, voters: u8) -> Vec<[Value; 2]> {
    let both = |id| {
        let set = world.api.object("statefulsets", &format!("zk-server-{id}"));
        let pod = world.api.object("pods", &pod_key(id).2);
        [
            set.unwrap()["status"]["updateRevision"].take(),
            pod.unwrap()["metadata"]["labels"]["controller-revision-hash"].take(),
        ]
    };
    (1..=voters).map(both).collect()
}

/// Reports all failed cases, because the whole matrix takes minutes.
async fn check_cases(voters: u8) {
    let (tasks, mut failed) = (tokio::task::LocalSet::new(), Vec::new());
    for case in sample(3, cases(voters)) {
        let task = tasks.spawn_local(case.clone().check());
        if tasks.run_until(task).await.is_err() {
            failed.push(format!("{case:?}"));
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

#[tokio::test(start_paused = true)]
async fn with_one_server() {
    check_cases(1).await;
}

#[tokio::test(start_paused = true)]
async fn with_three_servers() {
    check_cases(3).await;
}

#[tokio::test(start_paused = true)]
async fn with_five_servers() {
    check_cases(5).await;
}

#[test]
fn every_field_is_in_the_matrix_or_restarts_nothing() {
    let schema = include_str!("../../../../docs/schemas/ensemble.schema.json");
    let schema: Value = serde_json::from_str(schema).unwrap();
    let fields = schema["properties"]["spec"]["properties"].as_object();
    let tried = MISTAKES.iter().filter_map(|it| it.1.split(':').next());
    let known: Vec<&str> = tried.chain(OTHER_FIELDS.split_whitespace()).collect();
    for field in fields.unwrap().keys() {
        assert!(known.contains(&field.as_str()), "{field}");
    }
}
