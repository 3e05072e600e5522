//! The flags of `adopt` other than the new ensemble's settings, the default of `--dns-delay`, and
//! the RBAC permissions that it needs.

use std::path::PathBuf;
use std::time::Duration;

use crate::adopt::plan::AdoptGoal;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::dry_run::StepFlags;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::REMOVE_FROM_ENDPOINTS;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::text::Text;
use crate::workflow::create::permissions::LIST_LIMIT_RANGES;
use crate::workflow::create::permissions::LIST_QUOTAS;

const DEFAULT_DNS_DELAY: Duration = Duration::from_secs(60);

const ENDPOINT_SLICES: &str = "endpointslices.discovery.k8s.io";
const NEW_OBJECTS: &str = "the new ensemble's objects";
const TEMPORARY_OBJECTS: &str = "temporary objects, and all new ones with --undo";
const WHY_EXEC: &str = "reads the old servers' configuration, tests DNS, and takes the backup";
const WHY_SLICES: &str = "leads the old pods' DNS names to the new servers";
const WHY_ENDPOINTS: &str = "publishes the old pods' names as Endpoints; required with kube-dns";
const WHY_LIST: &str = "the objects of both ensembles";

pub(crate) const ADOPT_NEEDS: &[Need] = &[
    required("configmaps", "list", "an adoption that has begun"),
    required("configmaps", "get", NEW_OBJECTS),
    required("configmaps", "create", NEW_OBJECTS),
    required("configmaps", "patch", "the record of the adoption"),
    required("configmaps", "delete", TEMPORARY_OBJECTS),
    required("pods", "list", "the servers"),
    required("pods", "delete", "stops the old servers"),
    required("pods/eviction", "create", "restarts the new servers"),
    required(PORT_FORWARD, "get", WHY_PROBE),
    required(PORT_FORWARD, "create", WHY_PROBE),
    required("pods/exec", "get", WHY_EXEC),
    required("pods/exec", "create", WHY_EXEC),
    required(STATEFUL_SETS, "list", WHY_LIST),
    required(STATEFUL_SETS, "get", "the old servers"),
    required(STATEFUL_SETS, "create", NEW_OBJECTS),
    required(
        STATEFUL_SETS,
        "patch",
        "applies the new servers, and stops the old ones",
    ),
    required(STATEFUL_SETS, "delete", TEMPORARY_OBJECTS),
    required(
        "deployments.apps",
        "get",
        "old servers that Deployments run",
    ),
    required("deployments.apps", "patch", "stops those servers"),
    required(
        "controllerrevisions.apps",
        "get",
        "which servers need a restart for TLS",
    ),
    required("services", "list", WHY_LIST),
    required("services", "get", WHY_LIST),
    required("services", "create", NEW_OBJECTS),
    required(
        "services",
        "patch",
        "applies the new Services, and leads the old ones to the new servers",
    ),
    required("services", "delete", TEMPORARY_OBJECTS),
    required(ENDPOINT_SLICES, "get", WHY_SLICES),
    required(ENDPOINT_SLICES, "create", WHY_SLICES),
    required(ENDPOINT_SLICES, "patch", WHY_SLICES),
    required(
        ENDPOINT_SLICES,
        "delete",
        "the record of the DNS test, and the old pods' addresses",
    ),
    optional(ENDPOINT_SLICES, "list", WHY_ENDPOINTS),
    optional("endpoints", "get", WHY_ENDPOINTS),
    optional("endpoints", "create", WHY_ENDPOINTS),
    optional("endpoints", "patch", WHY_ENDPOINTS),
    optional("endpoints", "delete", "removes those Endpoints with --undo"),
    required(DISKS, "list", WHY_LIST),
    required(DISKS, "get", WHY_LIST),
    required(
        DISKS,
        "patch",
        "marks the new disks, and detaches the old ones from their tool",
    ),
    required(DISKS, "delete", TEMPORARY_OBJECTS),
    required(BUDGETS, "list", WHY_LIST),
    required(BUDGETS, "get", NEW_OBJECTS),
    required(BUDGETS, "create", NEW_OBJECTS),
    required(BUDGETS, "patch", NEW_OBJECTS),
    required(
        BUDGETS,
        "delete",
        "an old budget that also selects the new servers",
    ),
    required(
        NETWORK_POLICIES,
        "list",
        "the policies that keep the two ensembles apart",
    ),
    required(NETWORK_POLICIES, "get", NEW_OBJECTS),
    required(NETWORK_POLICIES, "create", NEW_OBJECTS),
    required(NETWORK_POLICIES, "patch", NEW_OBJECTS),
    required(NETWORK_POLICIES, "delete", TEMPORARY_OBJECTS),
    required("secrets", "list", "the stored revisions of a Helm release"),
    required("secrets", "get", "the identity and the logins"),
    required("secrets", "create", "the identity and the logins"),
    required(
        "secrets",
        "patch",
        "removes the old objects from the Helm release's revisions",
    ),
    required("secrets", "delete", TEMPORARY_OBJECTS),
    REMOVE_FROM_ENDPOINTS,
    LIST_LIMIT_RANGES,
    LIST_QUOTAS,
    optional(
        "zookeeperclusters.zookeeper.pravega.io",
        "get",
        "whether pravega's operator still runs the source; required for such a source",
    ),
    optional("events", "list", "why a server does not come up"),
    optional(
        "pods/log",
        "get",
        "the end of the log of a server that crashed",
    ),
];

pub(crate) struct AdoptOptions {
    pub(crate) source: EnsembleName,
    pub(crate) name: Option<EnsembleName>,
    pub(crate) observe_only: bool,
    /// The user's word that no operator or GitOps controller will revert changes to the source.
    pub(crate) controller_stopped: bool,
    /// The user's word that Helm will not act on revisions that the plugin cannot edit.
    pub(crate) keep_release: bool,
    /// The directory for the backup, unless none is taken.
    pub(crate) backup_folder: Option<PathBuf>,
    pub(crate) dns_delay: Option<Duration>,
    pub(crate) steps: StepFlags,
    pub(crate) timeout: Duration,
}

impl AdoptOptions {
    pub(super) fn is_dry_run(&self) -> bool {
        self.steps.dry_run != DryRun::None
    }

    pub(super) fn goal(&self, ensemble: &Ensemble) -> AdoptGoal {
        AdoptGoal {
            final_ids: ensemble.server_numbers(),
            voters: ensemble.replicas.get(),
            observe_only: self.observe_only,
            backs_up: self.backup_folder.is_some(),
            dns_delay: self.dns_delay(&ensemble.adoption_record()),
        }
    }

    pub(super) fn dns_delay(&self, adoption: &Adoption) -> Duration {
        self.dns_delay
            .or(adoption.dns_delay)
            .unwrap_or(DEFAULT_DNS_DELAY)
    }

    /// Adds `--dns-delay` to the record, for later runs.
    pub(super) fn remembered_in(&self, mut ensemble: Ensemble) -> Ensemble {
        if let Some(adoption) = ensemble.adoption.as_mut().filter(|it| it.is_in_progress()) {
            adoption.dns_delay = self.dns_delay.or(adoption.dns_delay);
        }
        ensemble
    }

    pub(super) fn refusal(&self, why: &str) -> Error {
        Error::new(
            Kind::Refused,
            format!("cannot adopt ensemble {}: {why}", self.source),
        )
    }

    /// Returns the command with the flags of this run, because the record may not have them.
    pub(super) fn rerun_command(&self, name: &EnsembleName, observe_only: bool) -> Text {
        let folder = self.backup_folder.iter().map(|it| it.to_string_lossy());
        let delay = self.dns_delay.map(|it| format!("{}s", it.as_secs()));
        let command = self
            .adopt(name)
            .arg_if(observe_only, "--observe")
            .arg_if(self.controller_stopped, "--controller-stopped")
            .arg_if(self.keep_release, "--keep-release")
            .flag("--save-to", folder.filter(|it| it != "."))
            .arg_if(self.backup_folder.is_none(), "--no-backup")
            .flag("--dns-delay", delay);
        command.into()
    }

    /// Returns this command for ensemble `name`, with one flag unless `flag` is empty.
    pub(super) fn command(&self, name: &EnsembleName, flag: &str) -> Text {
        self.adopt(name).arg_if(!flag.is_empty(), flag).into()
    }

    fn adopt(&self, name: &EnsembleName) -> Suggestion {
        command!("kubectl zk adopt {} --name {}", self.source, name)
    }
}
