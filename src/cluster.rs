//! Access to the API server and the pods behind it.
//!
//! This is the only module that uses `kube` and opens connections. It connects as kubectl does
//! (flags, kubeconfig, credentials, proxies), observes ensembles, and creates and deletes their
//! objects. It does no planning and prints nothing.
//!
//! Each submodule uses only those listed before it: `fault` (errors), `api_client` (the API client),
//! `bucket` (S3), `server` (connections to ZooKeeper servers), `observe` (reads), `change`
//! (writes).

pub(crate) mod api_client;
pub(crate) mod bucket;
pub(crate) mod change;
pub(crate) mod fault;
mod objects;
pub(crate) mod observe;
pub(crate) mod server;

pub use crate::cluster::api_client::client::Connected;
pub(crate) use crate::cluster::api_client::client::connect;
pub(crate) use crate::cluster::api_client::config_precedence::namespace;
pub(crate) use crate::cluster::api_client::env::Env;
pub use crate::cluster::api_client::flags::Connection;
pub use crate::cluster::api_client::warnings::Warnings;
pub use crate::cluster::fault::Fault;
pub use crate::cluster::server::dial::Dial;
pub(crate) use crate::cluster::server::port_forward::PortForward;
pub(crate) use crate::cluster::server::probe_timeout::ProbeTimeout;
pub use crate::cluster::server::stream::Unreachable;

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::PoisonError;
use std::time::Duration;
use std::time::SystemTime;

use http::Request;
use k8s_openapi::Metadata;
use k8s_openapi::NamespaceResourceScope;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::Api;
use kube::Client;
use kube::Resource;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::sync::OnceCell;
use tokio::sync::mpsc::UnboundedSender;

use crate::cluster::server::multiplexing_support::Multiplexing;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::history::Outcome;

/// A statically typed, namespaced Kubernetes resource.
pub(crate) trait Object:
    Resource<DynamicType = (), Scope = NamespaceResourceScope>
    + Metadata<Ty = ObjectMeta>
    + Serialize
    + DeserializeOwned
    + Clone
    + Debug
{
}

impl<K> Object for K where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope>
        + Metadata<Ty = ObjectMeta>
        + Serialize
        + DeserializeOwned
        + Clone
        + Debug
{
}

/// A cluster, and the namespace to work in. It reads and writes objects of any kind (`objects`), and
/// the functions in `server`, `observe` and `change` build on that.
#[derive(Clone)]
pub struct Cluster {
    /// The API client.
    pub(crate) client: Client,
    /// The namespace.
    pub(crate) namespace: String,
    /// The kubeconfig context; empty if none was used.
    pub(crate) context: String,
    /// The API server's warnings.
    pub(crate) warnings: Warnings,
    /// The timeout for responses from ZooKeeper servers.
    pub(crate) patience: ProbeTimeout,
    /// The AdminServer port given with `--admin-port`.
    admin_port: Option<u16>,
    /// Whether the command's `--timeout` was left at its default.
    has_default_timeout: bool,
    /// How the changes that are made through this handle take the lease.
    pub(crate) lease_mode: LeaseMode,
    /// The last forecast for each ensemble.
    forecasts: Arc<Mutex<BTreeMap<String, Forecast>>>,
    /// The user's name, once it has been asked for.
    user: Arc<OnceCell<String>>,
    /// Where a command reports what it changes.
    pub(crate) journal: Option<UnboundedSender<JournalNote>>,
    dialer: Dialer,
}

/// What a command reports for the history of an ensemble.
pub(crate) struct JournalNote {
    pub(crate) cluster: Cluster,
    pub(crate) name: EnsembleName,
    pub(crate) news: News,
}

pub(crate) enum News {
    /// A step begins.
    Step(String),
    /// The ensemble and its data are gone.
    Gone,
    /// The command has finished with this ensemble, and goes on to another.
    End(Outcome),
}

/// What a change does while a command with the same goal holds the lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LeaseMode {
    /// It continues that change. A person who repeats a command may have killed the first one
    /// within the lease's duration.
    Joining,
    /// It fails, so that `apply` can wait for its turn and compare again.
    Exclusive,
}

/// Creates the `Dial` for a namespace: port-forwards in production, in-memory servers in tests.
pub(crate) type Dialer = Arc<dyn Fn(&str) -> Arc<dyn Dial> + Send + Sync>;

impl Cluster {
    /// Creates a handle that reaches servers through port-forwards.
    pub fn new(connected: Connected) -> Self {
        let (client, multiplexing) = (connected.client.clone(), Multiplexing::default());
        let forward = move |namespace: &str| -> Arc<dyn Dial> {
            Arc::new(PortForward::new(
                client.clone(),
                namespace,
                multiplexing.clone(),
            ))
        };
        Self::with_dialer(connected, Arc::new(forward))
    }

    /// Creates a handle that reaches servers through `dialer`.
    pub fn with_dialer(connected: Connected, dialer: Dialer) -> Self {
        Self {
            client: connected.client,
            namespace: connected.namespace,
            context: connected.context,
            warnings: connected.warnings,
            patience: ProbeTimeout::default(),
            admin_port: None,
            has_default_timeout: false,
            lease_mode: LeaseMode::Joining,
            forecasts: Arc::default(),
            user: Arc::default(),
            journal: None,
            dialer,
        }
    }

    #[must_use]
    pub(crate) fn with_probe_timeout(self, timeout: ProbeTimeout) -> Self {
        Self {
            patience: timeout,
            ..self
        }
    }

    #[must_use]
    pub(crate) fn with_admin_port(self, admin_port: Option<u16>) -> Self {
        Self { admin_port, ..self }
    }

    #[must_use]
    pub(crate) fn with_default_timeout(self, has_default_timeout: bool) -> Self {
        Self {
            has_default_timeout,
            ..self
        }
    }

    #[must_use]
    pub(crate) fn with_lease_mode(self, lease_mode: LeaseMode) -> Self {
        Self { lease_mode, ..self }
    }

    #[must_use]
    pub(crate) fn with_journal(self, journal: UnboundedSender<JournalNote>) -> Self {
        Self {
            journal: Some(journal),
            ..self
        }
    }

    /// Returns a handle for another namespace.
    #[must_use]
    pub(crate) fn in_namespace(&self, namespace: &str) -> Self {
        Self {
            namespace: namespace.to_owned(),
            ..self.clone()
        }
    }

    /// Returns the time to add to `--timeout`. One that the user gave is a hard limit.
    pub(crate) fn extra_time(&self, allowance: Duration) -> Duration {
        allowance * u32::from(self.has_default_timeout)
    }

    /// Records a forecast from the servers' timings, or for data that no server has loaded yet.
    pub(crate) fn set_forecast(&self, name: &EnsembleName, forecast: Option<Forecast>) {
        let all = self.forecasts.lock();
        let mut all = all.unwrap_or_else(PoisonError::into_inner);
        all.extend(forecast.map(|it| (name.to_string(), it)));
    }

    /// Returns the best forecast so far. Without a leader, no server reports a size.
    pub(crate) fn track_forecast(&self, seen: &Observed) -> Option<Forecast> {
        let all = self.forecasts.lock();
        let mut all = all.unwrap_or_else(PoisonError::into_inner);
        if let Some(now) = seen.forecast() {
            let last = all.entry(seen.name.to_string()).or_insert(now);
            *last = now.or_earlier(*last);
        }
        all.get(seen.name.as_str()).copied()
    }

    /// Returns the API server's `/version` document.
    pub async fn version(&self) -> Result<Value, Fault> {
        let request = Request::get("/version").body(Vec::new());
        let request = request.map_err(|error| Fault::Answer(error.to_string()))?;
        Ok(self.client.request(request).await?)
    }

    /// Returns the dialer for the pods of a namespace.
    pub fn dial(&self, namespace: &str) -> Arc<dyn Dial> {
        (self.dialer)(namespace)
    }

    /// Returns the timeout for a query to a ZooKeeper server.
    pub fn deadline(&self) -> Duration {
        self.patience.of(ProbeOptions::default().deadline)
    }

    fn effective_probe_options(&self, probe_options: ProbeOptions) -> ProbeOptions {
        let deadline = self.patience.of(probe_options.deadline);
        ProbeOptions {
            deadline,
            ..probe_options
        }
    }

    /// Returns the current Unix time in seconds.
    pub fn now(&self) -> i64 {
        let since = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        i64::try_from(since.as_secs()).unwrap_or(i64::MAX)
    }

    /// Like `now`, by the API server's clock. Certificates are dated and judged by it.
    pub(crate) fn api_time(&self) -> i64 {
        self.now() + self.clock_offset()
    }

    /// Returns the seconds by which the API server's clock is ahead, or 0 if the clocks are close.
    pub(crate) fn clock_offset(&self) -> i64 {
        self.warnings.clock_offset()
    }

    /// Returns the API for a resource in the current namespace.
    pub(crate) fn api<K: Object>(&self) -> Api<K> {
        Api::namespaced(self.client.clone(), &self.namespace)
    }
}
