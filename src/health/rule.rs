//! The types that define a health rule. The rules themselves are declared in `checks`.

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Fact;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::text::Text;

/// The page that has a section for each rule.
const PAGE: &str = "docs/findings.md";

/// The rules that apply while an ensemble adopts another.
pub(super) const DURING_ADOPTION: [&str; 6] = [
    "adoption",
    "change-under-way",
    "disk-going",
    "rights",
    "server-down",
    "two-leaders",
];

/// An input of a rule. If one is unavailable, the absence of findings is not a pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    /// The servers' probe responses.
    Answers,
    /// The member list, which not every server reports.
    Members,
    /// Recent write latencies, which not every server reports.
    Latencies,
    /// The intent and the other ConfigMaps.
    Intent,
    /// The StatefulSets.
    Sets,
    /// The disks.
    Disks,
    /// The Services.
    Services,
    /// The disruption budget.
    Budgets,
    /// The identity Secret.
    Identity,
    /// The scheduled backups.
    Backups,
    /// The znodes near the root.
    Znodes,
    /// The AdminServer reports.
    Admins,
    /// The AdminServers' clocks.
    Clocks,
    /// The `mntr` metrics, which a server may not allow.
    Counts,
    /// The last snapshots, which AdminServers report since ZooKeeper 3.6.
    Snapshots,
    /// The digests at a transaction that the servers share.
    Digests,
    /// The output of `df`.
    Volumes,
    /// The zones of the nodes.
    Zones,
    /// The events about the pods.
    Events,
    /// The NetworkPolicies.
    Policies,
    /// The StatefulSets and pods of a third-party ensemble.
    Maker,
    /// The Services that may select a third-party ensemble's pods.
    TheirServices,
    /// The disruption budgets that select a third-party ensemble's pods.
    TheirBudgets,
    /// The system properties of a third-party ensemble's servers.
    Properties,
    /// A fully created ensemble with no change in progress.
    Settled,
    /// The watched and the ephemeral paths of each session.
    Sessions,
}

impl Source {
    /// Returns the RBAC resource needed to read this input.
    pub(crate) fn resource(self) -> Option<&'static str> {
        match self {
            Self::Answers
            | Self::Members
            | Self::Latencies
            | Self::Znodes
            | Self::Admins
            | Self::Properties
            | Self::Counts
            | Self::Snapshots
            | Self::Digests
            | Self::Sessions
            | Self::Clocks => Some("pods/portforward"),
            Self::Volumes => Some("pods/exec"),
            Self::Zones => Some("nodes"),
            Self::Events => Some("events"),
            Self::Policies => Some("networkpolicies.networking.k8s.io"),
            Self::Intent => Some("configmaps"),
            Self::Sets | Self::Maker => Some("statefulsets.apps"),
            Self::Disks => Some("persistentvolumeclaims"),
            Self::Services | Self::TheirServices => Some("services"),
            Self::Budgets | Self::TheirBudgets => Some("poddisruptionbudgets.policy"),
            Self::Identity => Some("secrets"),
            Self::Backups => Some("cronjobs.batch"),
            Self::Settled => None,
        }
    }

    /// Explains why the single object behind this input could not be read, if it could not.
    pub(crate) fn unread_object(self, seen: &Observed) -> Option<String> {
        let (kind, name, resource) = match self {
            Self::Identity if seen.inspection.identity == Fact::Unknown => {
                ("Secret", seen.name.identity(), "secrets")
            }
            Self::Backups if seen.inspection.backups == Fact::Unknown => {
                ("CronJob", seen.name.backup_job(), "cronjobs")
            }
            _ => return None,
        };
        Some(format!(
            "{kind} {name} could not be looked at (get {resource})"
        ))
    }

    /// Returns whether this input exists only for ensembles that the plugin manages.
    pub(crate) fn is_managed_only(self) -> bool {
        !matches!(
            self,
            Self::Answers
                | Self::Members
                | Self::Latencies
                | Self::Znodes
                | Self::Admins
                | Self::Clocks
                | Self::Counts
                | Self::Snapshots
                | Self::Digests
                | Self::Sessions
                | Self::Volumes
                | Self::Zones
                | Self::Services
                | Self::Maker
                | Self::TheirServices
                | Self::TheirBudgets
                | Self::Properties
        )
    }
}

/// A health check and its metadata.
#[derive(Clone, Copy, Debug)]
pub struct Rule {
    /// The identifier, such as `server-down`. Also the heading of the rule's documentation.
    pub id: &'static str,
    /// The default severity of the rule's cases.
    pub severity: Severity,
    /// The text shown when the rule passes, such as `every server serves`.
    pub(crate) fine: &'static str,
    /// The inputs that the rule depends on.
    pub(crate) sees: &'static [Source],
    /// Returns the violations in an observation.
    pub(crate) check: fn(&Observed) -> Vec<Case>,
}

impl Rule {
    /// Returns the documentation link, such as `docs/findings.md#server-down`.
    pub fn anchor(&self) -> String {
        format!("{PAGE}#{}", self.id)
    }

    /// Runs the check and converts its cases to findings.
    pub fn findings(&self, seen: &Observed) -> Vec<Finding> {
        // During an adoption, the objects and the member list differ from the intent on purpose.
        let adoption = seen.unfinished_adoption();
        if adoption.is_some() && !DURING_ADOPTION.contains(&self.id) {
            return Vec::new();
        }
        // During a restore, servers are down on purpose and other changes are refused. The only
        // valid fix is to resume it.
        let seeding = seen.change.as_ref().filter(|it| it.aim.verb.reseeds_data());
        let only = seeding
            .and_then(|it| it.aim.suggestion(&seen.name))
            .or(adoption.map(|it| it.command(&seen.name)))
            .map(Text::from);
        let finding = |case: Case| Finding {
            id: self.id,
            severity: case.severity.unwrap_or(self.severity),
            servers: case.servers,
            what: case.what,
            fix: case
                .fix
                .filter(|fix| only.as_ref().is_none_or(|only| only == fix)),
        };
        let is_new = |id: &ServerId| seen.members.get(id).is_some_and(|it| it.workload.is_some());
        (self.check)(seen)
            .into_iter()
            .filter(|it| adoption.is_none() || it.servers.iter().all(is_new))
            .map(finding)
            .collect()
    }
}

/// The conditions of rules whose input has no `Source`.
pub(crate) struct Preconditions {
    /// Whether the ensemble has the feature that a rule is about. If not, `check` omits the rule.
    pub(crate) applies: fn(&Rule, &Observed) -> bool,
    /// Explains why a rule's input is incomplete, if it is.
    pub(crate) unknown_reason: fn(&Rule, &Observed) -> Option<String>,
}

/// A set of related rules.
#[derive(Clone, Copy, Debug)]
pub struct Group {
    /// The group's heading in the documentation.
    pub title: &'static str,
    /// Whether `status` also runs these rules. The other groups need extra queries or report latent
    /// risks.
    pub(crate) is_of_status: bool,
    /// Whether the rules apply only to manually created ensembles.
    pub(crate) is_of_hand_made: bool,
    /// The rules, in display order.
    pub(crate) rules: &'static [Rule],
}

/// One violation of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Case {
    /// The affected servers.
    pub(crate) servers: Vec<ServerId>,
    /// A one-sentence description, without a final period.
    pub(crate) what: Text,
    /// The command that fixes or diagnoses the problem, or the edit of the ensemble's file.
    pub(crate) fix: Option<Text>,
    /// Overrides the rule's severity.
    pub(crate) severity: Option<Severity>,
}

impl Case {
    /// Creates a case with no servers, no fix and the rule's severity.
    pub(crate) fn new(what: impl Into<Text>) -> Self {
        Self {
            servers: Vec::new(),
            what: what.into(),
            fix: None,
            severity: None,
        }
    }

    /// Adds affected servers.
    #[must_use]
    pub(crate) fn about(mut self, servers: impl IntoIterator<Item = ServerId>) -> Self {
        self.servers.extend(servers);
        self
    }

    #[must_use]
    pub(crate) fn with_fix(mut self, command: impl Into<Text>) -> Self {
        self.fix = command.into().non_empty();
        self
    }

    #[must_use]
    pub(crate) fn with_severity(mut self, severity: Severity) -> Self {
        self.severity = Some(severity);
        self
    }
}
