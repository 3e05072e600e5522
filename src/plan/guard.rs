//! The guard on every route to a new desired state. `review` compares what the servers run, and the
//! data and clients that they have, with the settings that they are to get. `data` has the rules
//! for the data, `security` for TLS and logins, and `agreement` for settings that need stages.
//!
//! The stored intent is no input: after an interrupted command, it already equals the goal.

pub(crate) mod agreement;
pub(crate) mod connection_limits;
pub(crate) mod data;
pub(crate) mod election;
pub(crate) mod security;

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::net::IpAddr;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::ensemble::advisories;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::intent::security_settings::JAAS_FLAG;
use crate::ensemble::settings::access::TLS;
use crate::health::danger::Mismatch;
use crate::health::danger::Setting;
use crate::health::danger::Severity;
use crate::health::danger::record_limits;
use crate::health::declaration::Change;
use crate::health::running;
use crate::health::sizing;
use crate::plan::client_impact::ClientFacts;
use crate::plan::client_impact::Impact;
use crate::plan::client_impact::Restriction;
use crate::plan::guard::agreement::Disagreement;
use crate::plan::guard::security::Exposure;
use crate::plan::guard::security::Obstacle;
use crate::plan::step::Step;
use crate::text::Text;
use crate::text::text;

/// A change of the settings that servers run with.
#[derive(Clone, Debug)]
pub(crate) struct Transition {
    /// The settings of each server that has the data.
    pub(crate) running: BTreeMap<ServerId, Ensemble>,
    pub(crate) wanted: Ensemble,
    /// Whether it reverts an external edit that may set system properties.
    pub(crate) drops_foreign_source: bool,
}

/// What was found out about the servers. `Transition` says what is worth finding out.
#[derive(Clone, Debug, Default)]
pub(crate) struct Evidence {
    pub(crate) data: Data,
    pub(crate) clients: Vec<Client>,
    /// The inherited Services that lead to the plaintext port.
    pub(crate) inherited_services: Vec<String>,
    /// The newest release that a server reports.
    pub(crate) version: Option<Version>,
}

#[derive(Clone, Debug, Default)]
pub(crate) enum Data {
    #[default]
    Unknown,
    /// The servers' own data. It fits them now, so only the settings that are lowered matter.
    Served(DataProfile),
    /// Data from elsewhere, which every setting must suit.
    Restored(DataProfile),
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Client {
    pub(crate) server: ServerId,
    pub(crate) address: IpAddr,
    pub(crate) facts: ClientFacts,
}

/// All that speaks against a transition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Review {
    pub(crate) obstacle: Option<Obstacle>,
    pub(crate) mismatches: Vec<Mismatch>,
    pub(crate) clients: BTreeSet<(Impact, IpAddr)>,
    pub(crate) exposure: Option<Exposure>,
    pub(crate) warnings: Vec<Text>,
}

pub(crate) fn review(transition: &Transition, evidence: &Evidence) -> Review {
    let Transition {
        running, wanted, ..
    } = transition;
    let mut review = Review {
        obstacle: running
            .values()
            .find_map(|it| security::obstacle(it, wanted)),
        exposure: running
            .values()
            .find_map(|it| security::exposure(&it.security, &wanted.security)),
        warnings: version_warnings(transition, evidence.version)
            .into_iter()
            .map(Text::from)
            .collect(),
        ..Review::default()
    };
    match &evidence.data {
        Data::Unknown => {}
        Data::Served(data) => {
            let lowered = transition.lowered();
            if lowered.contains(&Setting::Memory) && data.heap_bytes == 0 {
                let text = "it is unknown whether the data fits the lower heap: no server reports its size";
                review.warnings.push(text.into());
            }
            review.warnings.extend(data.unmeasured.iter().map(|it| {
                text!("the size of {it} is unknown, so the new settings are not checked against it")
            }));
            let may_be_lowered = |it: &Mismatch| {
                it.setting.needs_znodes()
                    && Severity::Near < it.severity
                    && transition.drops_hidden_source()
            };
            review.mismatches = sizing::mismatches(data, wanted);
            review
                .mismatches
                .retain(|it| lowered.contains(&it.setting) || may_be_lowered(it));
            // A limit that is lowered in the flags may have moved into a new file.
            let has_new_source = running
                .values()
                .any(|it| data::drops_hidden_source(wanted, it));
            for found in review
                .mismatches
                .iter_mut()
                .filter(|it| it.may_be_set_elsewhere)
            {
                found.is_doubtful |= has_new_source || !lowered.contains(&found.setting);
            }
            let reads_less = |it: &Ensemble| record_limits(wanted).1 < record_limits(it).1;
            if lowered.contains(&Setting::MaxBuffer)
                && running.values().any(reads_less)
                && 0 < data.znodes
                && review.mismatches.is_empty()
            {
                review.warnings.push(
                    "the znodes fit the lower jute.maxbuffer, but a server whose disk still has a \
                     larger record will not start until the limit is raised again"
                        .into(),
                );
            }
        }
        Data::Restored(data) => {
            review.mismatches = sizing::mismatches(data, wanted);
            let near = review
                .mismatches
                .extract_if(.., |it| it.severity == Severity::Near);
            review.warnings.extend(near.map(|it| it.problem.into()));
            review
                .warnings
                .extend(sizing::locked_out(data, wanted).into_iter().map(Text::from));
        }
    }
    for client in &evidence.clients {
        let restrictions = transition.restrictions(client.server).into_iter();
        let impacts = restrictions.filter_map(|it| it.impact(client.facts));
        review
            .clients
            .extend(impacts.map(|it| (it, client.address)));
    }
    for server in running.values() {
        let logins = security::drops_jaas_file(server, wanted)
            .then_some("without your JAAS file, its users and Kerberos principals cannot log in");
        for effect in security::side_effects(&server.security, &wanted.security)
            .into_iter()
            .chain(logins)
            .chain(agreement::side_effect(server, wanted).filter(|_| 1 < running.len()))
        {
            if !review.warnings.contains(&effect.into()) {
                review.warnings.push(effect.into());
            }
        }
    }
    if transition.closes_plaintext_port() && !evidence.inherited_services.is_empty() {
        review.warnings.push(text!(
            "the inherited Services and their pod names lead only to the plaintext port, and will \
             serve no client: {}; give their clients the address that `connection-string` prints, \
             or use {}; `status` reports these Services until you retire them",
            evidence.inherited_services.join(", "),
            TLS.set("both")
        ));
    }
    review
}

/// Adds the largest numbers of connections to a profile. Each port of a server counts its own.
pub(crate) fn count_connections(data: &mut DataProfile, clients: &[Client]) {
    let mut ports: BTreeMap<(ServerId, bool), BTreeMap<IpAddr, u64>> = BTreeMap::new();
    for client in clients {
        let port = ports
            .entry((client.server, client.facts.uses_tls_port))
            .or_default();
        *port.entry(client.address).or_default() += 1;
    }
    let by_address = ports
        .values()
        .flatten()
        .map(|(address, open)| (*open, address.to_string()));
    data.busiest_client = by_address.max().unwrap_or_default();
    data.connections = ports
        .values()
        .map(|port| port.values().sum())
        .max()
        .unwrap_or(0);
}

/// Returns steps that stand for the restarts of these servers, in any order.
pub(crate) fn restarts<'a>(servers: impl IntoIterator<Item = &'a ServerId>) -> Vec<Step> {
    let restart = |&server: &ServerId| Step::Restart {
        server,
        serves: true,
        leads: false,
    };
    servers.into_iter().map(restart).collect()
}

/// Returns what these steps do to the servers.
pub(crate) fn change_of<'a>(
    seen: &Observed,
    steps: &[Step],
    goal: &'a ChangeGoal,
    wanted: Option<&'a Ensemble>,
) -> Change<'a> {
    let [mut restarted, mut removed, mut erased] = [const { BTreeSet::new() }; 3];
    for step in steps {
        match step {
            Step::Restart { server, .. } => restarted.extend([*server]),
            Step::Empty { server, .. } => {
                restarted.insert(*server);
                erased.insert(*server);
            }
            Step::Stop { servers } => removed.extend(servers),
            Step::Remove { disks, .. } => erased.extend(disks),
            _ => {}
        }
    }
    // A server that is down has nothing to lose, and its restart may be the cure.
    restarted.retain(|id| seen.response_of(*id).is_some());
    if seen.ensemble().is_some_and(Ensemble::is_ephemeral) {
        erased.extend(&restarted | &removed);
    }
    Change {
        goal,
        wanted,
        restarted,
        erased,
        adds_servers: steps.iter().any(|it| matches!(it, Step::Start { .. })),
        removes_servers: !removed.is_empty(),
    }
}

impl Transition {
    /// Returns the transition of servers that all have the same settings.
    pub(crate) fn between(running: &Ensemble, wanted: &Ensemble) -> Self {
        Self {
            running: [(ServerId::any(1), running.clone())].into(),
            wanted: wanted.clone(),
            drops_foreign_source: false,
        }
    }

    /// Returns the transitions that steps cause by starting servers: an existing server gets its pod
    /// template, and a new one the intent.
    pub(crate) fn of_steps(seen: &Observed, steps: &[Step]) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for step in steps {
            let (running, wanted) = match (step, seen.ensemble()) {
                (Step::Restart { server, .. } | Step::Empty { server, .. }, _) => {
                    let mut running = running::servers(seen);
                    running.retain(|id, _| id == server);
                    (running, running::template(seen, *server))
                }
                (Step::Start { .. }, Some(intent)) => {
                    // A new server gets the data of the others, but they keep their clients.
                    let mut running = running::servers(seen);
                    for server in running.values_mut() {
                        server.security.clone_from(&intent.security);
                        let flags = server.jvm_flags.split_whitespace();
                        let flags: Vec<_> = flags.filter(|it| !it.starts_with(JAAS_FLAG)).collect();
                        server.jvm_flags = flags.join(" ");
                    }
                    (running, Some(intent.clone()))
                }
                _ => continue,
            };
            let drops_foreign_source = running
                .keys()
                .any(|id| running::loses_references(seen, *id));
            match all
                .iter_mut()
                .find(|it| Some(&it.wanted) == wanted.as_ref())
            {
                Some(same) => {
                    same.running.extend(running);
                    same.drops_foreign_source |= drops_foreign_source;
                }
                None => all.extend(wanted.map(|wanted| Self {
                    running,
                    wanted,
                    drops_foreign_source,
                })),
            }
        }
        all
    }

    /// Returns the lowered settings that only the znodes themselves can show to be unneeded.
    pub(crate) fn needing_znodes(&self) -> BTreeSet<Setting> {
        self.lowered()
            .into_iter()
            .filter(|it| it.needs_znodes())
            .collect()
    }

    /// Names what a lowered setting must hold, and a serving server did not report.
    pub(crate) fn unmeasured(&self, seen: &Observed) -> Vec<&'static str> {
        let watches = self.lowers_any(&[Setting::MaxBuffer]) && !sizing::knows_watches(seen);
        let metrics = self.lowers_any(&[Setting::Memory])
            && self.wanted.exports_metrics()
            && seen
                .serving()
                .any(|(it, _)| seen.inspection.metrics.get(&it.id).is_none());
        let tree = self.lowers_any(&[Setting::InitLimit]) && seen.tree_size().is_none();
        let all = [
            tree.then_some("the tree"),
            watches.then_some("the watched paths"),
            metrics.then_some("the metrics"),
        ];
        all.into_iter().flatten().collect()
    }

    /// Whether the znodes are worth a copy.
    pub(crate) fn examines_znodes(&self) -> bool {
        !self.needing_znodes().is_empty() || self.drops_hidden_source()
    }

    pub(crate) fn lowers_any(&self, settings: &[Setting]) -> bool {
        self.lowered().iter().any(|it| settings.contains(it))
    }

    fn drops_hidden_source(&self) -> bool {
        self.drops_foreign_source
            || self
                .running
                .values()
                .any(|it| data::drops_hidden_source(it, &self.wanted))
    }

    /// Returns what a server will demand of its clients, and does not demand now.
    pub(crate) fn restrictions(&self, id: ServerId) -> Vec<Restriction> {
        let added = |running: &Ensemble| {
            let mut all = Restriction::added(&running.security, &self.wanted.security);
            all.extend(security::jaas_restriction(running, &self.wanted));
            all
        };
        self.running.get(&id).map(added).unwrap_or_default()
    }

    pub(crate) fn closes_plaintext_port(&self) -> bool {
        let mut all = self.running.keys().flat_map(|id| self.restrictions(*id));
        all.any(|it| matches!(it, Restriction::NoPlaintext))
    }

    /// A single server agrees with itself. Once one has the wanted values, only finishing ends the
    /// disagreement.
    pub(crate) fn disagreement(&self) -> Option<Disagreement> {
        let mut servers = self.running.values();
        if self.running.len() < 2
            || servers
                .clone()
                .any(|it| agreement::is_same(it, &self.wanted))
        {
            return None;
        }
        servers.find_map(|it| agreement::find(it, &self.wanted))
    }

    fn lowered(&self) -> BTreeSet<Setting> {
        let servers = self.running.values();
        servers
            .flat_map(|it| data::lowered(it, &self.wanted))
            .collect()
    }
}

fn version_warnings(transition: &Transition, reported: Option<Version>) -> Vec<String> {
    let image = &transition.wanted.image;
    let changes = transition.running.values().any(|it| it.image != *image);
    let Some(to) = Version::of_image(image).filter(|_| changes) else {
        return Vec::new();
    };
    let downgrade = reported.filter(|from| to < *from).map(|from| {
        format!(
            "{from} -> {to} is a downgrade: between 3.8 and 3.9 it loses no data, but settings \
             that {to} does not know must be removed first"
        )
    });
    let defects = to.has_data_loss_bugs().then(|| {
        format!(
            "ZooKeeper {to} can lose committed transactions because of known defects \
             (ZOOKEEPER-4785, 4394, 4643, 4646, 4712, 4925): use {}",
            advisories::first_fixed(to)
        )
    });
    downgrade.into_iter().chain(defects).collect()
}
