//! The registry of health rules. Each rule is declared next to its check, a function from an
//! observation to cases.

pub(crate) mod admin_server;
mod adoption;
pub(super) mod backups;
mod defaults;
pub(crate) mod disk_forecast;
mod disruption_budget;
pub(crate) mod diverged_data;
pub(crate) mod drift;
pub(super) mod heap;
mod identity;
pub(crate) mod load;
mod manual_ensemble;
pub(super) mod membership;
pub(crate) mod passed_rule_values;
mod peer_discovery;
mod pending_changes;
pub(crate) mod quotas;
mod rejected_secrets;
pub(crate) mod required_objects;
mod retained_disks;
mod rollout_and_placement;
pub(super) mod saturation;
mod scaling_and_stale_addresses;
pub(crate) mod security;
pub(crate) mod servers;
mod settings;
pub(crate) mod stalled_leader;
#[cfg(test)]
mod tests;
mod third_party;
pub(crate) mod users;
pub(super) mod volumes;
pub(super) mod znodes;
pub(super) mod zones_network_and_probes;

use crate::health::rule::Group;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;

/// Every rule. Findings of the same severity are listed in this order, and so are the sections of `docs/findings.md`.
pub const GROUPS: &[Group] = &[
    Group {
        title: "Members",
        is_of_status: true,
        is_of_hand_made: false,
        rules: &[
            membership::TWO_LEADERS,
            crate::health::checks::stalled_leader::LEADER_STALLED,
            membership::CONFIG_DIFFERS,
            membership::NOT_A_MEMBER,
            membership::MEMBER_WITHOUT_POD,
            third_party::member_list::MEMBER_ELSEWHERE,
            membership::NO_ADDRESS,
            membership::SIZE,
            scaling_and_stale_addresses::UNFINISHED_SCALE,
            scaling_and_stale_addresses::ADDRESS_DIFFERS,
        ],
    },
    Group {
        title: "Servers",
        is_of_status: true,
        is_of_hand_made: false,
        rules: &[
            servers::SERVER_DOWN,
            servers::NOT_READY,
            third_party::NO_SERVICE,
            third_party::member_list::NEEDS_SASL,
            third_party::member_list::GUESSED_MEMBERS,
            servers::READ_ONLY,
            servers::BEHIND,
            servers::UNSYNCED,
            diverged_data::DIVERGED_DATA,
            servers::DIGEST_MISMATCH,
            servers::STANDALONE,
            servers::RESTARTED,
            servers::EVICTED,
            rejected_secrets::REJECTED_SECRET,
            servers::MIXED_VERSIONS,
            manual_ensemble::MEMBERS_UNKNOWN,
            manual_ensemble::SYNC_UNKNOWN,
        ],
    },
    Group {
        title: "Disks and changes",
        is_of_status: true,
        is_of_hand_made: false,
        rules: &[
            pending_changes::DISK_GOING,
            volumes::LOST_DISKS,
            volumes::UNMARKED_DISK,
            pending_changes::CHANGE_UNDER_WAY,
            pending_changes::CHANGE_LEFT,
            adoption::ADOPTION,
            adoption::INHERITED_NAMES,
            pending_changes::NO_INTENT,
            required_objects::BAD_INTENT,
            required_objects::CLIENT_SERVICE,
            required_objects::SERVER_SERVICE,
            required_objects::NO_STATEFUL_SET,
            required_objects::NO_CONFIG,
            drift::config::OTHER_CONFIG,
            identity::NO_IDENTITY,
            identity::OTHER_IDENTITY,
            identity::NEW_IDENTITY,
            peer_discovery::STALE_ADDRESSES,
            drift::image::IMAGE_DIFFERS,
            drift::FOREIGN_FIELD,
            drift::removed_fields::REMOVED_FIELD,
            drift::RELABELLED,
        ],
    },
    Group {
        title: "Kubernetes",
        is_of_status: true,
        is_of_hand_made: false,
        rules: &[
            rollout_and_placement::UNSEALED,
            rollout_and_placement::UNMADE,
            rollout_and_placement::SCALED,
            rollout_and_placement::UNFINISHED_UPDATE,
            rollout_and_placement::OLD_TEMPLATE,
            peer_discovery::SERVICE_LINKS,
            rollout_and_placement::CO_LOCATED,
            retained_disks::KEPT_DISKS,
            disruption_budget::NO_BUDGET,
            disruption_budget::LOW_BUDGET,
            disruption_budget::HIGH_BUDGET,
            zones_network_and_probes::BLOCKED_CLIENTS,
            backups::LATE_BACKUP,
            backups::BACKUP_ACCESS,
            drift::STRANGER,
            rollout_and_placement::RIGHTS,
        ],
    },
    security::GROUP,
    Group {
        title: "Made by hand",
        is_of_status: true,
        is_of_hand_made: true,
        rules: &[
            manual_ensemble::SHARED_SERVICE,
            manual_ensemble::NO_ELECTION_PORT,
            manual_ensemble::BY_HAND,
        ],
    },
    Group {
        title: "Capacity and settings",
        is_of_status: false,
        is_of_hand_made: false,
        rules: &[
            saturation::FILLING_DISK,
            volumes::FILLING_VOLUME,
            disk_forecast::DISK_PEAK,
            saturation::OPEN_FILES,
            saturation::WAITING_REQUESTS,
            saturation::SLOW_WRITES,
            saturation::RECENT_ELECTION,
            admin_server::CROWDED_ADDRESS,
            admin_server::DIFFERENT_DIGESTS,
            admin_server::CLOCK_SKEW,
            znodes::LARGE_ZNODE,
            quotas::FILLING_QUOTA,
            znodes::OPEN_ZNODES,
            settings::KNOWN_DEFECTS,
            settings::LOOSE_IMAGE,
            settings::NO_PURGE,
            settings::OPEN_ADMIN,
            settings::UNWISE_SETTINGS,
            defaults::NO_CPU_REQUEST,
            defaults::OLD_DEFAULTS,
            volumes::DATA_IN_PODS,
        ],
    },
    Group {
        title: "Load and surroundings",
        is_of_status: false,
        is_of_hand_made: false,
        rules: &[
            heap::HEAP_OVER_LIMIT,
            load::FILLING_HEAP,
            heap::GROWING_METRICS,
            load::SLOW_DISK,
            load::OLD_SNAPSHOT,
            load::LARGE_SESSION,
            load::SILENT_SESSION,
            zones_network_and_probes::ONE_ZONE,
            zones_network_and_probes::BLOCKED_PEERS,
            zones_network_and_probes::OPEN_QUORUM_PORTS,
            zones_network_and_probes::POLICY_MODE,
            zones_network_and_probes::NO_PROBE,
        ],
    },
    Group {
        title: "Made by another tool",
        is_of_status: false,
        is_of_hand_made: false,
        rules: &[
            third_party::UNSAFE_DRAIN,
            third_party::BLOCKED_DRAIN,
            third_party::UNSAFE_ROLLOUT,
            third_party::NEXT_ID_TAKEN,
            third_party::ANONYMOUS_LOGIN,
            third_party::SKIP_ACL,
            third_party::EXPOSED_ADMIN,
            third_party::member_list::WILDCARD_ADDRESS,
        ],
    },
];

const PRECONDITIONS: &[Preconditions] = &[
    // The first match counts, and the group of `security` includes this rule.
    users::PRECONDITIONS,
    security::PRECONDITIONS,
    adoption::PRECONDITIONS,
    backups::PRECONDITIONS,
    defaults::PRECONDITIONS,
    quotas::PRECONDITIONS,
    rejected_secrets::PRECONDITIONS,
    disk_forecast::PRECONDITIONS,
    diverged_data::PRECONDITIONS,
    heap::PRECONDITIONS,
];

pub(super) fn preconditions(rule: &Rule) -> Option<&'static Preconditions> {
    let has_rule = |it: &&Preconditions| it.rules.iter().any(|it| it.id == rule.id);
    PRECONDITIONS.iter().find(has_rule)
}

/// The rules of all groups.
pub fn all() -> impl Iterator<Item = &'static Rule> {
    GROUPS.iter().flat_map(|group| group.rules)
}
