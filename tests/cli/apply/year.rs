//! The chart's daily run among good and bad commits, rollbacks, emergency commands, deleted objects
//! and ageing certificates. `SEED` selects the events, and `APPLY_DAYS` the number of runs.

use std::collections::BTreeMap;

use fastrand::Rng;

use super::*;
use crate::fake::tls::decoded;

const YEAR: u64 = 400;

/// A good commit chooses one line of each row.
const GOOD: &[&[&str]] = &[
    &["memory: 1Gi", "memory: 2Gi"],
    &["replicas: 3", "replicas: 3", "replicas: 5"],
    &["labels: {team: a}", "labels: {team: b}"],
];

const BAD: &[&str] = &[
    BAD_IMAGE,
    "storage: 20Gi, image: 'zookeeper:3.9.55'",
    "storageClass: absent",
    "networkPolicy: false",
];

const DELETED: &[&str] = &[
    "services/zk-client",
    "services/zk-peer-1",
    "networkpolicies/zk",
    "poddisruptionbudgets/zk",
    "statefulsets/zk-server-2",
    "cronjobs/zk-backup",
];

const CURE: &str = "-Xss2m";

struct Team {
    world: World,
    random: Rng,
    releases: usize,
    /// The spec and the flags of the last release that succeeded.
    good: (String, String),
    /// The spec that the daily run applies.
    spec: String,
    /// The users with a lower number have been revoked.
    user: usize,
    has_cure: bool,
    is_misrouted: bool,
    /// The UID of each claim and CA, and of the identity.
    irreplaceable: BTreeMap<String, Value>,
}

impl Team {
    async fn commit(&mut self, mistake: &str) -> Outcome {
        let lines: Vec<&str> = GOOD
            .iter()
            .map(|it| *self.random.choice(*it).unwrap())
            .collect();
        let user = format!("{{name: app{}, paths: [/app]}}", self.user);
        self.releases += 1;
        self.spec = format!(
            "tls: both, users: [{user}], {BACKUP}, {}, {mistake}",
            lines.join(", ")
        );
        let flags = format!("--yes --delete-users --release {}", self.releases);
        let outcome = self.run(&flags).await;
        if outcome.exit == Exit::Success {
            self.good = (self.spec.clone(), flags);
        }
        outcome
    }

    async fn any_event(&mut self) {
        let world = self.world.clone();
        match self.random.usize(..8) {
            0 => {
                self.commit("").await.succeeded();
            }
            1 => {
                let mistake = self.random.choice(BAD).unwrap();
                self.commit(mistake).await.failed();
            }
            2 => {
                let (spec, flags) = self.good.clone();
                self.spec = spec;
                self.run(&flags).await;
            }
            3 => {
                let outcome = world.zk(&format!("update zk --jvm-flags={CURE}")).await;
                self.has_cure = outcome.exit == Exit::Success;
            }
            4 => {
                let outcome = world
                    .zk(&format!("user delete zk app{} --yes", self.user))
                    .await;
                self.user += usize::from(outcome.exit == Exit::Success);
            }
            5 => {
                let object = self.random.choice(DELETED).unwrap();
                if exists(&world, object) {
                    remove(&world, object);
                }
            }
            6 => {
                world.zk("update zk --memory 1536Mi").await;
            }
            _ => self.misroute_clients(true),
        }
    }

    fn misroute_clients(&mut self, is_misrouted: bool) {
        if exists(&self.world, "services/zk-client") {
            self.is_misrouted = is_misrouted;
            self.world.api.store(|it| {
                it.change("services", "zk-client", |service| {
                    let selector = service["spec"]["selector"].as_object_mut().unwrap();
                    selector.remove("typo");
                    selector.extend(is_misrouted.then(|| ("typo".into(), "a".into())));
                });
            });
        }
    }

    /// Applies the spec, and checks what must hold after every run.
    #[expect(clippy::print_stdout, reason = "a failure needs the runs before it")]
    async fn run(&mut self, flags: &str) -> Outcome {
        let world = &self.world;
        world.api.reset();
        let outcome = apply(world, &self.spec, flags).await;
        let has_evicted = world.api.applied_changes().contains("/eviction");
        println!("apply {flags}: {}\n{outcome}", self.spec);
        assert!(
            !has_evicted || flags != NIGHT,
            "the night restarted a server"
        );

        let uid = |object: &str| {
            let (resource, name) = object.split_once('/').unwrap();
            world.api.object(resource, name).unwrap_or_default()["metadata"]["uid"].clone()
        };
        for object in world.api.names() {
            if ["claims/data-", "-ca", "-identity"]
                .iter()
                .any(|it| object.contains(it))
            {
                self.irreplaceable
                    .entry(object)
                    .or_insert_with_key(|it| uid(it));
            }
        }
        for (object, first) in &self.irreplaceable {
            assert_eq!(uid(object), *first, "{object} is lost");
        }

        let data = world.servers.tree(|it| it.znode("/kept").data.clone());
        assert_eq!(data.as_deref(), Some(&b"precious"[..]));

        let acl = acl(world, "/app");
        for entry in acl.split(',').filter(|it| !it.contains(":revoked:")) {
            assert!(
                entry.contains(&format!("app{}:", self.user)),
                "revived: {acl}"
            );
        }

        let has_cure = intent(world).contains(CURE);
        assert!(
            has_cure || !self.has_cure || flags != NIGHT,
            "the night undid a cure"
        );
        self.has_cure = has_cure;

        if outcome.exit == Exit::Success {
            assert!(exists(world, "services/zk-client") && !self.is_misrouted);
            assert!(acl.contains(&format!("CN=app{}:", self.user)), "{acl}");
        }
        for id in 1..=3 {
            let pod = world
                .api
                .object("pods", &format!("zk-server-{id}-0"))
                .unwrap();
            assert_eq!(
                pod["status"]["phase"], "Running",
                "server {id} was left down"
            );
        }
        outcome
    }
}

/// Returns the days from now until the servers' certificate expires.
fn days_left(world: &World) -> i64 {
    let pem = decoded(
        &world.api.object("secrets", "zk-client-tls").unwrap(),
        "tls.crt",
    );
    let (_, block) = x509_parser::pem::parse_x509_pem(pem.as_bytes()).unwrap();
    let end = block.parse_x509().unwrap().validity().not_after.timestamp();
    (end - jiff::Timestamp::now().as_second()) / 86_400
}

#[tokio::test(start_paused = true)]
async fn no_run_does_harm_or_hides_an_outage() {
    let number =
        |name, default| std::env::var(name).map_or(default, |it| it.parse::<u64>().unwrap());
    let (seed, runs) = (number("SEED", 1), number("APPLY_DAYS", 10));
    println!("SEED={seed} APPLY_DAYS={runs}");
    let world = empty(3);
    put(&world, "persistentvolumeclaims", "backups");
    break_image(&world);
    // The recorded client has an address that the ensemble's NetworkPolicy would not admit.
    world.servers.respond_with("10.99.0.1", "127.0.0.1".into());
    // The year ends today, and fewer runs are spread over the whole of it.
    let day_of = |run: u64| -i64::try_from((runs - run) * YEAR / runs).unwrap();
    world.api.set_clock_ahead(24 * day_of(0));
    apply(&world, "tls: both", "").await.succeeded();
    world.zk("znode create zk /kept precious").await.succeeded();
    let mut team = Team {
        world: world.clone(),
        random: Rng::with_seed(seed),
        releases: 0,
        good: Default::default(),
        spec: String::new(),
        user: 0,
        has_cure: false,
        is_misrouted: false,
        irreplaceable: BTreeMap::new(),
    };
    team.commit("").await.succeeded();
    for run in 1..=runs {
        world.api.set_clock_ahead(24 * day_of(run));
        assert!(
            day_of(run) < days_left(&world),
            "the certificate has expired"
        );
        if runs < YEAR || team.random.usize(..4) == 0 {
            team.any_event().await;
        }
        team.run(NIGHT).await;
        team.misroute_clients(false);
    }
    team.commit("").await.succeeded();
    team.run(NIGHT).await.succeeded();
}
