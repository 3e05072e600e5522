//! The state of a server's pod as reported by Kubernetes.

use std::collections::BTreeMap;

use crate::ensemble::ObjectRef;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::intent::pod_template::references::Reference;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::ensemble::observed::tls_client_credentials;
use crate::ensemble::znode_path::is_below;

/// A server's pod.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Pod {
    /// The pod's name.
    pub(crate) name: String,
    /// The UID, which distinguishes pods of the same name.
    pub(crate) uid: String,
    /// The observed `resourceVersion`.
    pub(crate) version: String,
    /// Whether the pod has no persistent volume, so that its data is deleted with it.
    pub(crate) has_no_disk: bool,
    /// The paths of the server's mounts, and whether each volume outlives the pod.
    pub(crate) volume_mounts: Vec<(String, bool)>,
    /// Where a server of another maker writes its snapshots and its logs. It is empty unless it has told.
    pub(crate) data_directories: Vec<String>,
    /// The mount paths of the server container's writable claims.
    pub(crate) mounts: Vec<String>,
    /// Whether the server container has no readiness probe.
    pub(crate) has_no_probe: bool,
    /// The server's CPU limit, which a `LimitRange` or a webhook may have set.
    pub(crate) cpu_limit: Option<Quantity>,
    /// The server's memory limit.
    pub(crate) memory_limit: Option<Quantity>,
    /// The name of the server container.
    pub(crate) container: String,
    /// The client port of a third-party server, which is not always 2181.
    pub(crate) client_port: Option<u16>,
    /// The AdminServer port, if the user or the pod specifies one.
    pub(crate) admin_port: Option<u16>,
    /// The TLS credentials for the client port, or `None` for plain text.
    pub(crate) tls: Option<tls_client_credentials::Tls>,
    /// The TLS stage and required login of a managed server.
    pub(crate) security: ServerSecurity,
    /// The node to which the pod is assigned.
    pub(crate) node: Option<String>,
    /// `Pending`, `Running`, `Succeeded`, `Failed`, `Unknown`.
    pub(crate) phase: String,
    /// Whether the pod is ready.
    pub(crate) ready: bool,
    /// The time since which the pod has been unready, in Unix seconds.
    pub(crate) unready_since: Option<i64>,
    /// Whether another container precedes the server's. kubectl defaults to the first container.
    pub(crate) after_others: bool,
    /// A sidecar or init container that keeps the pod from becoming ready.
    pub(crate) other: Option<FailingContainer>,
    /// Whether the pod is terminating.
    pub(crate) deleting: bool,
    /// Whether anyone but its creator has set a field of its spec, as `kubectl set image` does.
    pub(crate) is_edited: bool,
    /// The pod's finalizers.
    pub(crate) finalizers: Vec<String>,
    /// The deletion deadline of a terminating pod, in Unix seconds.
    pub(crate) due: Option<i64>,
    /// The reason why the pod cannot be scheduled.
    pub(crate) unschedulable: Option<String>,
    /// Whether capacity is being provided for the pod, by evicting other pods or by an autoscaler
    /// adding a node.
    pub(crate) makes_room: bool,
    /// The reason why the node is not ready, if it could be observed.
    pub(crate) node_trouble: Option<String>,
    /// The reason and message of the container's waiting state.
    pub(crate) waiting: Option<(String, String)>,
    /// The message of the event that explains why the container has not started: a warning, or an
    /// image pull in progress.
    pub(crate) event: Option<String>,
    /// The missing Secrets and ConfigMaps that the pod template refers to. Set only if the
    /// container has not started.
    pub(crate) missing: Vec<Reference>,
    /// The exception that the server logs repeatedly while it cannot join the quorum. Only `status`
    /// and `check` read the log.
    pub(crate) exception: Option<String>,
    /// Whether that log shows the server to reach each peer that it mentions.
    pub(crate) peer_contacts: BTreeMap<ServerId, bool>,
    /// Whether the server container is running.
    pub(crate) running: bool,
    /// The start time of the running container, in Unix seconds.
    pub(crate) running_since: Option<i64>,
    /// Whether the running container has passed its startup probe.
    pub(crate) was_started: bool,
    /// Whether the kubelet reports that the running container fails its readiness probe.
    pub(crate) fails_probe: bool,
    /// The container's restart count.
    pub(crate) restarts: i32,
    /// The container's last termination.
    pub(crate) last_end: Option<ContainerExit>,
    /// The revision of the template from which the pod was created.
    pub(crate) revision: Option<String>,
    /// The image of the server container.
    pub(crate) image: String,
    /// The creation time, in Unix seconds.
    pub(crate) created: Option<i64>,
    /// The pod's controller, such as `deployment/zookeeper-1`.
    pub(crate) owner: Option<String>,
    /// The controller's UID.
    pub(crate) owner_uid: Option<String>,
}

impl Pod {
    /// Returns the innermost mount that holds a directory.
    fn mount_of(&self, directory: &str) -> Option<&(String, bool)> {
        let around = self
            .volume_mounts
            .iter()
            .filter(|(path, _)| is_below(directory, path.trim_end_matches('/')));
        around.max_by_key(|(path, _)| path.len())
    }

    /// Records where the server writes, and forgets the claims that hold neither directory.
    pub(crate) fn set_data_directories(&mut self, directories: [String; 2]) {
        let used = directories
            .each_ref()
            .map(|it| self.mount_of(it).map(|(path, _)| path.clone()));
        self.mounts
            .retain(|it| used.iter().flatten().any(|path| path == it));
        self.data_directories = directories.into();
    }

    /// Returns a data directory that is deleted with the pod.
    pub(crate) fn lost_directory(&self) -> Option<&str> {
        let mut all = self.data_directories.iter().map(String::as_str);
        all.find(|it| self.mount_of(it).is_none_or(|(_, lasts)| !lasts))
    }

    pub(crate) fn owner_ref(&self) -> Option<ObjectRef<'_>> {
        ObjectRef::parse(self.owner.as_ref()?)
    }
}

/// A failing container other than the server's, such as an injected sidecar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FailingContainer {
    /// The container's name.
    pub(crate) name: String,
    /// A description of the container and its failure:
    /// `init container setup: it exited with code 4`.
    pub(crate) what: String,
    /// Whether the container has run and terminated, so that it has a log.
    pub(crate) has_ended: bool,
    /// Whether this is an init container that blocks the server because it cannot run or has failed
    /// more than once.
    pub(crate) holds_up: bool,
}

/// The termination state of a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ContainerExit {
    /// The reason from Kubernetes: `Error`, `OOMKilled`, `Completed`.
    pub(crate) reason: String,
    /// The exit code.
    pub(crate) code: i32,
    /// The termination message. The plugin's start script writes one sentence.
    pub(crate) message: String,
}
