//! The facts about the source on which the preflight decides.

use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::Pod;
use serde_json::Value;

use crate::adopt::plan::namespace_objects::NamespaceObjects;
use crate::ensemble::Version;
use crate::ensemble::adoption::server_config::ServerConfig;
use crate::ensemble::adoption::source::ClaimPath;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed;

/// The source's servers, and the namespace's objects that may refer to them.
#[derive(Clone, Default)]
pub(crate) struct Inspection {
    pub(crate) name: String,
    /// The tool that made the source, such as `Helm release bn`.
    pub(crate) tool: Option<String>,
    /// The leader comes first.
    pub(crate) servers: Vec<InspectedServer>,
    pub(crate) objects: NamespaceObjects,
    /// It is zero if the servers do not report the size of their tree.
    pub(crate) forecast: Forecast,
}

#[derive(Clone, Default)]
pub(crate) struct InspectedServer {
    pub(crate) pod: Pod,
    pub(crate) facts: observed::Pod,
    pub(crate) version: Option<Version>,
    pub(crate) is_standalone: bool,
    pub(crate) config: ServerConfig,
    /// The pod's StatefulSet or Deployment.
    pub(crate) workload: Option<(SourceWorkload, Value)>,
}

impl InspectedServer {
    /// A standalone server has no id.
    pub(crate) fn id(&self) -> Option<u8> {
        if self.is_standalone {
            Some(1)
        } else {
            self.config.id
        }
    }

    pub(crate) fn labels(&self) -> Labels {
        self.pod.metadata.labels.clone().unwrap_or_default()
    }

    pub(crate) fn container(&self) -> Option<&Container> {
        self.pod
            .spec
            .as_ref()?
            .containers
            .iter()
            .find(|it| it.name == self.facts.container)
    }

    /// Returns the places of the snapshots and of the logs, where they are on a claim.
    pub(crate) fn data_places(&self) -> [Option<ClaimPath>; 2] {
        self.config.data_directories().map(|directory| {
            let directory = format!("{directory}/");
            let mounts = self.container()?.volume_mounts.iter().flatten();
            let below = mounts.filter_map(|it| {
                Some((
                    it,
                    directory
                        .strip_prefix(it.mount_path.trim_end_matches('/'))?
                        .strip_prefix('/')?,
                ))
            });
            let (mount, rest) = below
                .min_by_key(|(_, rest)| rest.len())
                .filter(|(it, _)| it.sub_path_expr.is_none())?;
            let volume = self
                .pod
                .spec
                .as_ref()?
                .volumes
                .iter()
                .flatten()
                .find(|it| it.name == mount.name)?;
            Some(ClaimPath {
                claim: volume.persistent_volume_claim.as_ref()?.claim_name.clone(),
                path: format!("{}/{rest}", mount.sub_path.as_deref().unwrap_or_default())
                    .trim_matches('/')
                    .to_owned(),
            })
        })
    }
}

impl Inspection {
    pub(crate) fn leader(&self) -> &InspectedServer {
        &self.servers[0]
    }
}
