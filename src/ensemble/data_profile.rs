//! The properties of a tree that matter to the servers that load it and to the clients that use it.
//! It holds the warnings of a restore about the applications in the tree, such as Kafka or Patroni.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use crate::ensemble::formatting::count;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct DataProfile {
    /// The number of znodes that are not ephemeral.
    pub(crate) znodes: u64,
    pub(crate) ttl_znodes: u64,
    /// Some TTL znodes, and some in the format of ZooKeeper 3.5.3. Known only for a serving ensemble.
    pub(crate) ttl_examples: Vec<String>,
    pub(crate) old_ttl_examples: Vec<String>,
    /// The size of the longest data or path, and its znode.
    pub(crate) largest_znode: (u64, String),
    /// Known only for data that came with its logs.
    pub(crate) largest_transaction: u64,
    pub(crate) snapshot_bytes: u64,
    /// The forecast time to write a snapshot.
    pub(crate) snapshot_time: Duration,
    /// A lower bound of the heap that the tree takes.
    pub(crate) heap_bytes: u64,
    /// The heap that the G1 collector loses in addition, as it gives large arrays whole regions.
    pub(crate) heap_waste: u64,
    /// The znodes that cannot be changed without an authentication provider, keyed by the ACL
    /// schemes that grant access.
    pub(crate) restricted: BTreeMap<BTreeSet<String>, RestrictedZnodes>,
    pub(crate) applications: Vec<Application>,
    /// The most bytes of ephemeral paths that one session has, and that session. This field and the
    /// following ones are known only for a running ensemble.
    pub(crate) largest_session: (u64, i64),
    /// The most bytes of paths that one session watches.
    pub(crate) watch_bytes: u64,
    /// The heap that the transactions take which a server keeps for its followers.
    pub(crate) recent_write_bytes: u64,
    /// The heap that the Prometheus metrics take.
    pub(crate) metrics_bytes: u64,
    /// If no server reports the size of the data, the largest heap that one ran out of, in MiB.
    pub(crate) exhausted_heap: i128,
    /// The most connections of one address to one port of a server, and that address.
    pub(crate) busiest_client: (u64, String),
    /// The most connections to one port of a server.
    pub(crate) connections: u64,
    /// What a change depends on but could not be measured, such as "the transactions".
    pub(crate) unmeasured: Vec<&'static str>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RestrictedZnodes {
    pub(crate) znodes: u64,
    /// The first of the znodes, and an identity that may change it, such as `sasl:kafka`.
    pub(crate) path: String,
    pub(crate) identity: String,
}

/// An application that was recognised by its znodes, with the path of their parent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Application {
    Kafka(String),
    Patroni(String),
}

impl RestrictedZnodes {
    pub(crate) fn describe(&self) -> String {
        format!(
            "{} can be changed only after a login, such as {} by {}",
            count(self.znodes, "znode"),
            self.path,
            self.identity
        )
    }
}

impl Application {
    pub(crate) fn path(&self) -> &str {
        let (Self::Kafka(path) | Self::Patroni(path)) = self;
        path
    }

    /// Describes the effect on the application when all data is replaced and all sessions expire.
    pub(crate) fn full_restore_warning(&self) -> String {
        match self {
            Self::Kafka(path) => format!(
                "Kafka uses {path}: stop all its brokers first, or restart them all afterwards. Running brokers ignore a controller with an older epoch, and topics that are newer than the data are lost"
            ),
            Self::Patroni(path) => format!(
                "Patroni uses {path}: it will fail over, because its leader key is ephemeral. The primary demotes itself, and a replica may take over"
            ),
        }
    }

    /// Describes the effect on the running application when some of its znodes are overwritten.
    pub(crate) fn partial_restore_warning(&self) -> Option<String> {
        matches!(self, Self::Kafka(_)).then(|| {
            format!(
                "Kafka uses {}: stop all its brokers first, or restart them all afterwards. A \
                 running controller does not bring restored topics online",
                self.path()
            )
        })
    }
}
