//! The registry of health rules. Each rule is declared next to its check, a function from an
//! observation to cases.

mod addresses;
pub(crate) mod admins;
mod backups;
mod budget;
mod by_hand;
mod capacity;
pub(crate) mod figures;
pub(crate) mod foreign;
mod hands;
mod identity;
mod kubernetes;
mod leftovers;
mod load;
mod membership;
pub(crate) mod objects;
mod others;
mod scaling;
pub(crate) mod servers;
mod settings;
mod surroundings;
#[cfg(test)]
mod tests;
mod volumes;
pub(super) mod znodes;

use crate::health::rule::Group;
use crate::health::rule::Rule;

/// Every rule. Findings of the same severity are listed in this order, and so are the sections of `docs/findings.md`.
pub const GROUPS: &[Group] = &[
    Group {
        title: "Members",
        is_of_status: true,
        is_of_hand_made: false,
        rules: &[
            membership::TWO_LEADERS,
            membership::stall::LEADER_STALLED,
            membership::CONFIG_DIFFERS,
            membership::NOT_A_MEMBER,
            membership::MEMBER_WITHOUT_POD,
            others::lists::MEMBER_ELSEWHERE,
            membership::NO_ADDRESS,
            membership::SIZE,
            scaling::UNFINISHED_SCALE,
            scaling::ADDRESS_DIFFERS,
        ],
    },
    Group {
        title: "Servers",
        is_of_status: true,
        is_of_hand_made: false,
        rules: &[
            servers::SERVER_DOWN,
            servers::NOT_READY,
            others::NO_SERVICE,
            others::lists::NEEDS_SASL,
            others::lists::GUESSED_MEMBERS,
            servers::READ_ONLY,
            servers::BEHIND,
            servers::UNSYNCED,
            servers::DIGEST_MISMATCH,
            servers::STANDALONE,
            servers::RESTARTED,
            servers::EVICTED,
            servers::MIXED_VERSIONS,
            by_hand::MEMBERS_UNKNOWN,
            by_hand::SYNC_UNKNOWN,
        ],
    },
    Group {
        title: "Disks and changes",
        is_of_status: true,
        is_of_hand_made: false,
        rules: &[
            hands::DISK_GOING,
            volumes::LOST_DISKS,
            volumes::UNMARKED_DISK,
            hands::CHANGE_UNDER_WAY,
            hands::CHANGE_LEFT,
            hands::NO_INTENT,
            objects::BAD_INTENT,
            objects::CLIENT_SERVICE,
            objects::SERVER_SERVICE,
            objects::NO_STATEFUL_SET,
            objects::NO_CONFIG,
            foreign::config::OTHER_CONFIG,
            identity::NO_IDENTITY,
            identity::OTHER_IDENTITY,
            identity::NEW_IDENTITY,
            addresses::STALE_ADDRESSES,
            foreign::image::IMAGE_DIFFERS,
            foreign::FOREIGN_FIELD,
            foreign::removed::REMOVED_FIELD,
            foreign::RELABELLED,
        ],
    },
    Group {
        title: "Kubernetes",
        is_of_status: true,
        is_of_hand_made: false,
        rules: &[
            kubernetes::UNSEALED,
            kubernetes::UNMADE,
            kubernetes::SCALED,
            kubernetes::UNFINISHED_UPDATE,
            kubernetes::OLD_TEMPLATE,
            addresses::SERVICE_LINKS,
            kubernetes::CO_LOCATED,
            leftovers::KEPT_DISKS,
            budget::NO_BUDGET,
            budget::LOW_BUDGET,
            budget::HIGH_BUDGET,
            backups::LATE_BACKUP,
            foreign::STRANGER,
            kubernetes::RIGHTS,
        ],
    },
    Group {
        title: "Made by hand",
        is_of_status: true,
        is_of_hand_made: true,
        rules: &[
            by_hand::SHARED_SERVICE,
            by_hand::NO_ELECTION_PORT,
            by_hand::BY_HAND,
        ],
    },
    Group {
        title: "Capacity and settings",
        is_of_status: false,
        is_of_hand_made: false,
        rules: &[
            capacity::FILLING_DISK,
            volumes::FILLING_VOLUME,
            capacity::OPEN_FILES,
            capacity::WAITING_REQUESTS,
            capacity::SLOW_WRITES,
            capacity::RECENT_ELECTION,
            admins::CROWDED_ADDRESS,
            admins::DIFFERENT_DIGESTS,
            admins::CLOCK_SKEW,
            znodes::LARGE_ZNODE,
            znodes::OPEN_ZNODES,
            settings::KNOWN_DEFECTS,
            settings::LOOSE_IMAGE,
            settings::NO_PURGE,
            settings::OPEN_ADMIN,
            settings::UNWISE_SETTINGS,
            volumes::DATA_IN_PODS,
        ],
    },
    Group {
        title: "Load and surroundings",
        is_of_status: false,
        is_of_hand_made: false,
        rules: &[
            load::FILLING_HEAP,
            load::SLOW_DISK,
            load::OLD_SNAPSHOT,
            load::LARGE_SESSION,
            load::SILENT_SESSION,
            surroundings::ONE_ZONE,
            surroundings::BLOCKED_PEERS,
            surroundings::NO_PROBE,
        ],
    },
    Group {
        title: "Made by another tool",
        is_of_status: false,
        is_of_hand_made: false,
        rules: &[
            others::UNSAFE_DRAIN,
            others::BLOCKED_DRAIN,
            others::UNSAFE_ROLLOUT,
            others::NEXT_ID_TAKEN,
            others::ANONYMOUS_LOGIN,
            others::SKIP_ACL,
            others::EXPOSED_ADMIN,
            others::lists::WILDCARD_ADDRESS,
        ],
    },
];

/// The rules of all groups.
pub fn all() -> impl Iterator<Item = &'static Rule> {
    GROUPS.iter().flat_map(|group| group.rules)
}
