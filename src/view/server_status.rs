//! One server in `status`: its JSON fields, and the cells of its row, such as its state and uptime.
//! The column headers are in `status`.

use jiff::SignedDuration;
use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::ensemble::Zxid;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::observed::server_stage::Stage;
use crate::text::wording::Wording;
use crate::ui::Cell;
use crate::ui::Tone;
use crate::ui::format::units;

/// The status of one server.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct ServerStatus {
    /// The server's id.
    #[schemars(with = "ServerId")]
    pub(crate) id: u8,
    /// `leader`, `follower`, `observer`, `standalone` or `read-only`; null if the server is not
    /// serving.
    #[schemars(with = "Option<Mode>")]
    pub(crate) role: Option<&'static str>,
    /// `serving`, `read-only`, `looking`, `starting`, `unreachable`, `crashed`, `preparing`, `pending`, `stopping`, `no pod`, `unknown`.
    #[schemars(extend("enum" = ["serving", "read-only", "looking", "starting", "unreachable", "crashed", "preparing", "pending", "stopping", "no pod", "unknown"]))]
    pub(crate) state: String,
    /// The reason for the state, if known.
    pub(crate) reason: Option<String>,
    /// `voter`, `observer` or `none`, according to the committed member list; null if unknown.
    #[schemars(extend("enum" = ["voter", "observer", "none", null]))]
    pub(crate) member: Option<&'static str>,
    /// The name of the server's pod.
    pub(crate) pod: Option<String>,
    /// Whether the pod is ready, so that Services route clients to it.
    pub(crate) ready: bool,
    /// The node that runs the pod.
    pub(crate) node: Option<String>,
    /// Transactions behind the leader; null across epochs.
    pub(crate) lag: Option<u64>,
    /// Client connections.
    pub(crate) clients: Option<u64>,
    /// Average latency in milliseconds.
    pub(crate) latency_ms: Option<f64>,
    /// Seconds since the pod was created.
    pub(crate) age_seconds: Option<i64>,
    /// The server's last transaction.
    #[schemars(with = "Option<Zxid>")]
    pub(crate) zxid: Option<String>,
    /// The epoch of the last transaction.
    pub(crate) epoch: Option<u32>,
    /// The number of outstanding requests.
    pub(crate) outstanding: Option<u64>,
    /// The number of watches.
    pub(crate) watches: Option<u64>,
    /// The number of znodes.
    pub(crate) znodes: Option<u64>,
    /// The approximate size of all znodes, in bytes.
    pub(crate) data_bytes: Option<u64>,
    /// The server's ZooKeeper version.
    #[schemars(with = "Option<Version>")]
    pub(crate) version: Option<String>,
    /// Milliseconds since the server began serving.
    pub(crate) uptime_ms: Option<u64>,
    /// The size of the data directory, in bytes.
    pub(crate) disk_bytes: Option<u64>,
    /// The size of the claim. Text output only.
    #[serde(skip)]
    capacity: Option<String>,
}

impl ServerStatus {
    pub(crate) fn new(seen: &Observed, member: &Member, wording: &Wording) -> Self {
        let answer = member.answer();
        let monitor = answer.and_then(|answer| answer.monitor.as_ref());
        let pod = member.pod.as_ref();
        // The pod may exist outside this namespace.
        let elsewhere = seen.external_members().remove(&member.id);
        Self {
            id: member.id.get(),
            role: answer.map(|answer| answer.mode.as_str()),
            state: state(&elsewhere.map_or_else(|| member.stage(), |_| Stage::Unknown)),
            reason: elsewhere
                .map(|host| format!("it runs outside this namespace, at {host}"))
                .or_else(|| reason(seen, member, wording)),
            member: membership(seen, member),
            pod: pod.map(|pod| pod.name.clone()),
            ready: pod.is_some_and(|pod| pod.ready),
            node: pod.and_then(|pod| pod.node.clone()),
            lag: seen.lag(member.id),
            clients: answer.map(|answer| answer.connections),
            latency_ms: answer.map(|answer| answer.latency),
            age_seconds: pod
                .and_then(|pod| pod.created)
                .map(|created| seen.now - created),
            zxid: answer.map(|answer| answer.zxid.to_string()),
            epoch: answer.map(|answer| answer.zxid.epoch()),
            outstanding: answer.map(|answer| answer.outstanding),
            watches: monitor.and_then(|monitor| monitor.watches),
            znodes: answer.map(|answer| answer.znodes),
            data_bytes: monitor.and_then(|monitor| monitor.data_size),
            version: answer
                .and_then(|answer: &ProbeResponse| answer.version)
                .map(|version| version.to_string()),
            uptime_ms: monitor.and_then(|monitor| monitor.uptime),
            disk_bytes: monitor.and_then(|monitor| monitor.disk),
            capacity: member.claim.as_ref().map(|claim| claim.size.clone()),
        }
    }

    /// Returns the server's table row.
    pub(crate) fn cells(&self, wide: bool) -> Vec<Cell> {
        let number = |number: Option<u64>| optional_cell(number.map(|number| number.to_string()));
        let seconds = |seconds: Option<i64>| units::age(seconds.map(SignedDuration::from_secs));
        let mut cells = vec![
            Cell::new(self.id.to_string()),
            optional_cell(self.role),
            Cell::new(&self.state).tone(self.tone()),
            optional_cell(self.pod.clone()),
            optional_cell(self.node.clone()),
            number(self.lag),
            number(self.clients),
            optional_cell(self.latency_ms.map(|latency| format!("{latency:.1}ms"))),
            Cell::new(seconds(self.age_seconds)),
        ];
        if wide {
            cells.extend([
                optional_cell(self.zxid.clone()),
                number(self.epoch.map(u64::from)),
                number(self.outstanding),
                number(self.watches),
                number(self.znodes),
                optional_cell(self.data_bytes.map(units::bytes)),
                optional_cell(self.version.clone()),
                optional_cell(self.uptime()),
                optional_cell(self.disk_bytes.map(units::bytes)),
                optional_cell(self.capacity.as_ref()),
            ]);
        }
        cells
    }

    /// Describes the leader's term. The uptime gives its length, because it resets at every
    /// election.
    pub(crate) fn term(&self) -> Option<String> {
        let (id, since, epoch) = (self.id, self.uptime()?, self.epoch?);
        let leads = self.role == Some(Mode::Leader.as_str());
        leads.then(|| format!("leader {id} was elected {since} ago, for epoch {epoch}"))
    }

    fn uptime(&self) -> Option<String> {
        let seconds = i64::try_from(self.uptime_ms? / 1000).ok()?;
        Some(units::age(Some(SignedDuration::from_secs(seconds))))
    }

    fn tone(&self) -> Tone {
        match self.state.as_str() {
            "serving" => Tone::Good,
            "crashed" | "unreachable" | "no pod" => Tone::Bad,
            _ => Tone::Warning,
        }
    }
}

fn state(stage: &Stage) -> String {
    match stage {
        Stage::Serving("read-only") => "read-only".to_owned(),
        Stage::Serving(_) => "serving".to_owned(),
        other => other.to_string(),
    }
}

fn reason(seen: &Observed, member: &Member, wording: &Wording) -> Option<String> {
    match &member.probe {
        Probe::Forbidden(right) => Some(right.to_string()),
        _ => member
            .trouble(seen)
            .map(|trouble| trouble.description().render(wording)),
    }
}

fn membership(seen: &Observed, member: &Member) -> Option<&'static str> {
    let config = seen.committed()?;
    Some(match config.servers.get(&member.id).map(|line| line.role) {
        Some(Role::Participant) => "voter",
        Some(Role::Observer) => "observer",
        None => "none",
    })
}

/// Returns a cell with `value`, or with the placeholder for an unknown value.
pub(crate) fn optional_cell(value: Option<impl AsRef<str>>) -> Cell {
    value.map_or_else(Cell::unknown, Cell::new)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the next stage. The exhaustive match makes the compiler report a missing one.
    fn after(stage: &Stage) -> Option<Stage> {
        Some(match stage {
            Stage::NoPod => Stage::Pending,
            Stage::Pending => Stage::Preparing,
            Stage::Preparing => Stage::Crashed,
            Stage::Crashed => Stage::Starting,
            Stage::Starting => Stage::Unreachable(String::new()),
            Stage::Unreachable(_) => Stage::Looking,
            Stage::Looking => Stage::Serving("leader"),
            Stage::Serving("leader") => Stage::Serving("read-only"),
            Stage::Serving(_) => Stage::Stopping,
            Stage::Stopping => Stage::Unknown,
            Stage::Unknown => return None,
        })
    }

    #[test]
    fn the_schema_knows_every_state() {
        let schema = schemars::schema_for!(ServerStatus);
        let listed = &schema.as_value()["properties"]["state"]["enum"];
        let every = std::iter::successors(Some(Stage::NoPod), after);
        let mut states: Vec<String> = every.map(|stage| state(&stage)).collect();
        let mut listed: Vec<String> = serde_json::from_value(listed.clone()).unwrap();
        states.sort();
        listed.sort();
        assert_eq!(states, listed);
    }
}
