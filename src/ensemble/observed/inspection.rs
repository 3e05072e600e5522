//! The facts that cost extra requests, which only reports and the guard fetch.
//! They cover znodes, disk usage and the AdminServer's diagnostics.
//! It holds the thresholds for a stale snapshot and for a session with many paths.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::sync::Arc;

use k8s_openapi::api::core::v1::Node;

use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::Zxid;
use crate::ensemble::certificate::client_record::SecretRegistry;
use crate::ensemble::diff::Difference;
use crate::ensemble::intent::network_policy::Ingress;
use crate::ensemble::intent::pod_template::references::Lookup;
use crate::ensemble::observed::backup_schedule::Backups;
use crate::ensemble::observed::backup_schedule::ScheduleAccess;
use crate::ensemble::observed::claim::Claim;
use crate::ensemble::observed::copied_namespace::Leftover;
use crate::ensemble::observed::data_comparison::Comparison;
use crate::ensemble::observed::hard_quotas::HardQuotas;
use crate::ensemble::observed::helper_trials::HelperTrials;
use crate::ensemble::observed::helper_trials::PodTrial;
use crate::ensemble::observed::identity::Identity;
use crate::ensemble::observed::incident::Incident;
use crate::ensemble::observed::inheritance::Inheritance;
use crate::ensemble::observed::known_or_hidden::Fact;
use crate::ensemble::observed::node_candidates::NodeCandidates;
use crate::ensemble::observed::pod::Pod;
use crate::ensemble::observed::security_state::SecurityState;
use crate::ensemble::observed::server_metrics::ServerMetrics;
use crate::ensemble::observed::user_logins::UserLogin;
use crate::ensemble::rejection::Rejections;

/// The part of an observation that only reports and the guard fetch.
///
/// `Fact::Unknown` and an outer `None` mean that a fact was not fetched or could not be read, never
/// that all is well. `engine::observation_for_reports::Depth` says what each report fetches, and
/// `workflow::guard` fetches what a change needs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Inspection {
    /// The identity Secret, if it exists.
    pub(crate) identity: Fact<Option<Identity>>,
    /// The other Secrets that the identity records.
    pub(crate) registered_secrets: Option<SecretRegistry>,
    /// The certificates. Fetched only if the ensemble has TLS or SASL.
    pub(crate) security: Option<Box<SecurityState>>,
    /// Why pods have not loaded a TLS Secret, by its name, for each server whose log was read.
    pub(crate) rejected_secrets: Fact<BTreeMap<ServerId, BTreeMap<String, String>>>,
    /// The users by name, including the plugin's own.
    pub(crate) users: Fact<BTreeMap<String, UserLogin>>,
    /// The objects that the pod template requires.
    pub(crate) references: Fact<Vec<Lookup>>,

    /// Whether the leader committed no write while requests were outstanding.
    pub(crate) stalled: Fact<bool>,
    /// The servers that are behind the leader and do not catch up.
    pub(crate) stalled_learners: Fact<BTreeSet<ServerId>>,
    /// How the tree of each serving follower and observer compares with the leader's.
    pub(crate) data: Fact<BTreeMap<ServerId, Comparison>>,
    /// All metrics of the servers that reported them.
    pub(crate) metrics: Fact<BTreeMap<ServerId, ServerMetrics>>,
    /// The reports of the AdminServers that responded.
    pub(crate) admins: Fact<BTreeMap<ServerId, AdminReport>>,
    /// What each server logged in the last hour, or `None` if its log could not be read. Fetched only
    /// if a server has not served for that long.
    pub(crate) incidents: Fact<BTreeMap<ServerId, Option<Vec<Incident>>>>,
    /// The clients that the servers' logs show to be rejected.
    pub(crate) rejections: Option<Rejections>,

    /// The znodes near the root.
    pub(crate) znodes: Fact<Znodes>,
    pub(crate) hard_quotas: Option<HardQuotas>,
    /// Fetched only if the ensemble is known to have users.
    pub(crate) open_user_znodes: Option<Box<OpenUserZnodes>>,

    /// The disk usage in each server's pod.
    pub(crate) volumes: Option<BTreeMap<ServerId, Volumes>>,
    /// Whether the StorageClass allows expansion. Fetched only if the disks may be too small.
    pub(crate) can_expand_disks: Option<bool>,
    /// The servers whose disks none of the other suitable nodes can mount, or the reason why that is
    /// unknown. Fetched only if the quorum needs a node with several servers.
    pub(crate) bound_disks: Option<Result<Vec<ServerId>, String>>,
    /// The zone of each server's node, if it has one.
    pub(crate) zones: Fact<BTreeMap<ServerId, String>>,
    /// The cluster's nodes. Fetched only if a server is in trouble or needs a new disk.
    pub(crate) nodes: Fact<Arc<[Node]>>,
    /// The StorageClasses, and whether each is the default. Fetched with the nodes.
    pub(crate) storage_classes: Fact<Vec<(String, bool)>>,
    /// Whether a new claim would find neither its StorageClass nor a free volume.
    pub(crate) lacks_storage_class: Fact<bool>,
    /// The nodes that each unschedulable server could use.
    pub(crate) node_candidates: Fact<BTreeMap<ServerId, NodeCandidates>>,
    /// The objects that differ from the settings. Fetched only if a server is in trouble.
    pub(crate) differences: Fact<Vec<DifferingObject>>,
    /// The objects that seem to be missing, because they have lost the ensemble's labels.
    pub(crate) unlabelled: Fact<Vec<String>>,
    /// The reasons for recent evictions of each server's pod, newest last.
    pub(crate) evictions: Fact<BTreeMap<ServerId, Vec<String>>>,
    /// Fetched only if a server serves.
    pub(crate) next_pod_trial: Option<PodTrial>,

    /// The network policies that block traffic between the servers.
    pub(crate) barriers: Fact<BTreeSet<String>>,
    /// The effect of the NetworkPolicies on the servers' ingress. Known whenever `barriers` is.
    pub(crate) ingress: Fact<Ingress>,
    /// Whether the ensemble's NetworkPolicy admits only some clients. Fetched only without an intent.
    pub(crate) policy_restricts_clients: Fact<bool>,

    /// The backup schedule, if there is one.
    pub(crate) backups: Fact<Option<Backups>>,
    /// Fetched only if the jobs of a backup schedule need Secrets.
    pub(crate) schedule_access: Option<ScheduleAccess>,
    pub(crate) helper_trials: Option<HelperTrials>,
    /// The helper pod of an unfinished restore, if there is one, with the disk that it mounts.
    pub(crate) restore_helper: Fact<Option<Box<RestoreHelper>>>,
    /// The ResourceQuota that has no room for that pod, if there is one.
    pub(crate) restore_quota: Fact<Option<String>>,
    /// Why admission rejects that pod for another reason, if it does.
    pub(crate) restore_rejection: Fact<Option<String>>,
    /// The runs of the chart's CronJob, which are unknown if the request failed.
    pub(crate) daily_runs: Option<Fact<Option<Backups>>>,

    /// What a finished adoption by or of this ensemble has left, if anything.
    pub(crate) inheritance: Fact<Option<Box<Inheritance>>>,
    /// What still names the namespace of which this one is a copy. Fetched only in a copy.
    pub(crate) leftovers: Fact<Vec<Leftover>>,

    /// The warning about the login that a third-party server requires, if there is one.
    pub(crate) ineffective_login: Fact<Option<String>>,
    /// Whether each third-party server purges old files, as far as that is known.
    pub(crate) purges: Fact<BTreeMap<ServerId, bool>>,
    /// The total size of each third-party server's claims, as far as it is known.
    pub(crate) claim_sizes: Fact<BTreeMap<ServerId, Quantity>>,
}

impl Inspection {
    pub(crate) fn security(&self) -> Option<&SecurityState> {
        self.security.as_deref()
    }
}

type RestoreHelper = (ServerId, Pod, Option<Claim>);

/// An object that differs from what the ensemble's settings produce.
#[derive(Clone, Debug)]
pub(crate) struct DifferingObject {
    /// The object, in the format of `-o name`.
    pub(crate) object: String,
    pub(crate) fields: Vec<Difference>,
}

/// The root znode, its children and its grandchildren.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Znodes {
    /// The inspected znodes.
    pub(crate) seen: Vec<Znode>,
    /// The reasons for skipping others, in traversal order.
    pub(crate) unseen: Vec<Unseen>,
}

/// The znodes below the users' paths that admit everyone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct OpenUserZnodes {
    /// The topmost ones, each with its user.
    pub(crate) tops: Vec<(String, String)>,
    pub(crate) is_complete: bool,
}

/// The reason why znodes were not inspected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Unseen {
    /// The ACL of this path denies access.
    Forbidden(String),
    /// This path has too many children. Holds their number.
    Children(String, usize),
    /// The inspection reached its znode limit or time limit.
    Rest,
}

/// An inspected znode.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Znode {
    /// The znode's path.
    pub(crate) path: String,
    /// The number of children.
    pub(crate) children: u64,
    /// The encoded size of the child list in bytes, if the children were listed.
    pub(crate) list_size: Option<u64>,
    /// The data size in bytes.
    pub(crate) size: u64,
    /// Whether anyone may change or delete the znode or its descendants. Set only for children of
    /// the root.
    pub(crate) is_open: bool,
}

/// The volumes of a server, or why they could not be measured.
pub(crate) type Volumes = Result<Vec<Volume>, String>;

/// A mounted claim. Sizes are in bytes and count allocated blocks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Volume {
    /// The mount path.
    pub(crate) path: String,
    /// The space used by the volume's own files (`du`).
    pub(crate) files: u64,
    /// The space used on the file system, which other volumes may share (`df`).
    pub(crate) used: u64,
    /// The space available to the server.
    pub(crate) available: u64,
}

/// Diagnostics from a server's AdminServer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AdminReport {
    /// The client with the most connections.
    pub(crate) crowd: BusiestClient,
    /// Seconds by which the server's clock is ahead of the local one, if the server reports its
    /// time.
    pub(crate) ahead: Option<i64>,
    /// The zxid of the last snapshot written or loaded. Queried only if it could be far behind.
    pub(crate) snapshot: Option<Zxid>,
    /// The addresses of clients that have not pinged for most of their sessions' timeouts.
    pub(crate) silent: Vec<String>,
    /// The data digests after every 128th recent transaction. Queried only if a server has counted
    /// a mismatch.
    pub(crate) digests: BTreeMap<Zxid, i64>,
    /// The session with the largest share of the watches.
    pub(crate) watches: LargestSession,
    /// The session with the largest share of the ephemeral znodes. Queried only on the leader.
    pub(crate) ephemerals: LargestSession,
    /// The encoded size of the watched paths of the session in `watches`, in bytes.
    pub(crate) watch_bytes: u64,
    /// The encoded size of the ephemeral paths of the session in `ephemerals`, in bytes.
    pub(crate) ephemeral_bytes: u64,
    /// The watches that ZooKeeper counts but does not list by session, such as child watches.
    pub(crate) unlisted_watches: u64,
    /// The effective `jute.maxbuffer`. Queried only if there is no intent to read it from.
    pub(crate) max_buffer: Option<u32>,
}

impl AdminReport {
    /// The number of transactions after which a snapshot is stale: ten times ZooKeeper's default
    /// `snapCount`.
    pub(crate) const STALE_SNAPSHOT_TXNS: u32 = 1_000_000;
}

/// The session that has the largest share of a server's watches, or of the ephemeral znodes, by the size of the paths.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum LargestSession {
    /// No session has any listable entries.
    #[default]
    Few,
    /// The session id and its number of entries.
    Of(i64, u64),
    /// The total number of entries. They were not listed because that would stall the server, or
    /// because it did not respond.
    Unlisted(u64),
}

impl LargestSession {
    /// The threshold for reporting paths whose size could not be measured. At 100 bytes each, this
    /// many fill the default `jute.maxbuffer`.
    pub(crate) const MANY: u64 = 10_000;
}

/// The address with the most connections to a server.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct BusiestClient {
    /// The address, with its pod if that was looked up; empty if nobody is connected.
    pub(crate) address: String,
    /// The number of connections from the address.
    pub(crate) connections: u64,
    /// The limit per address (`maxClientCnxns`). 0 means unlimited.
    pub(crate) limit: u64,
}
