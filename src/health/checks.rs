//! The registry of health rules: their order, the titles of their groups, and which of them
//! `status` runs as well as `check`. Each rule is declared next to its check, a function from an
//! observation to cases.

pub(crate) mod admin_server;
mod adoption;
pub(crate) mod apply_runs;
pub(crate) mod backups;
mod copied_namespace;
pub(crate) mod data_and_sessions;
mod defaults;
pub(crate) mod disk_forecast;
mod disk_risks;
mod disruption_budget;
pub(crate) mod diverged_data;
pub(crate) mod drift;
pub(crate) mod heap;
mod identity;
pub(crate) mod init_limit;
mod manual_ensemble;
pub(crate) mod membership;
mod passed_rule_values;
mod peer_discovery;
pub(crate) mod pending_changes;
mod pod_references;
pub(crate) mod quotas;
mod refused_pod;
mod rejected_clients;
mod rejected_secrets;
pub(crate) mod required_objects;
mod retained_disks;
mod rollout_and_placement;
pub(crate) mod saturation;
mod scaling_and_stale_addresses;
pub(crate) mod security;
pub(crate) mod servers;
mod settings;
mod slow_readers;
pub(crate) mod stalled_leader;
#[cfg(test)]
mod tests;
mod third_party;
mod unstable;
pub(crate) mod users;
pub(crate) mod volumes;
pub(crate) mod znodes;
pub(super) mod zones_network_and_probes;

use crate::ensemble::Observed;
use crate::health::danger;
use crate::health::declaration::Cause::Latent;
use crate::health::declaration::Cause::Limit;
use crate::health::declaration::Cause::Outside;
use crate::health::declaration::Cause::Planned;
use crate::health::declaration::Check;
use crate::health::declaration::Copies::Any;
use crate::health::declaration::Copies::Keep;
use crate::health::declaration::Restart::Checked;
use crate::health::declaration::Restart::Harmful;
use crate::health::declaration::Restart::Harmless;
use crate::health::declaration::Restart::Risky;
use crate::health::declaration::check;
use crate::health::rule::Group;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;

/// Declares the checks, and derives the public groups of rules from them.
macro_rules! registry {
    ($({ $($field:ident: $value:expr),+ } [$($check:expr,)+])+) => {
        pub(super) const CHECKS: &[Check] = &[$($($check,)+)+];

        /// Every rule. Findings of the same severity are listed in this order, and so are the
        /// sections of `docs/findings.md`.
        pub const GROUPS: &[Group] = &[$(Group { $($field: $value,)+ rules: &[$(*$check.rule),+] }),+];
    };
}

// Each entry says whether a change can cause the finding, whether the finding makes a restart
// harmful, and whether the copies of the data must be kept while it lasts.
registry! {
    { title: "Members", is_of_status: true, is_of_hand_made: false } [
        check(&membership::TWO_LEADERS, Outside, Checked, Keep),
        check(&stalled_leader::LEADER_STALLED, Planned, Harmless, Any),
        check(&membership::CONFIG_DIFFERS, Planned, Checked, Any),
        check(&membership::NOT_A_MEMBER, Planned, Harmless, Any),
        check(&membership::MEMBER_WITHOUT_POD, Outside, Checked, Any),
        check(&third_party::member_list::MEMBER_ELSEWHERE, Outside, Harmless, Any),
        check(&membership::NO_ADDRESS, Outside, Harmless, Any),
        check(&membership::SIZE, Planned, Harmless, Any),
        check(&scaling_and_stale_addresses::UNFINISHED_SCALE, Planned, Checked, Any),
        check(&scaling_and_stale_addresses::ADDRESS_DIFFERS, Planned, Checked, Any),
    ]
    { title: "Servers", is_of_status: true, is_of_hand_made: false } [
        check(&servers::SERVER_DOWN, Planned, Checked, Any),
        check(&servers::NOT_READY, Planned, Checked, Any),
        check(&third_party::NO_SERVICE, Outside, Harmless, Any),
        check(&third_party::member_list::NEEDS_SASL, Outside, Harmless, Any),
        check(&third_party::member_list::GUESSED_MEMBERS, Outside, Harmless, Any),
        check(&servers::READ_ONLY, Outside, Checked, Any),
        check(&servers::BEHIND, Planned, Harmless, Any)
            .measured(passed_rule_values::lag),
        check(&servers::UNSYNCED, Planned, Checked, Any),
        check(&unstable::UNSTABLE, Planned, Harmless, Any),
        check(&diverged_data::DIVERGED_DATA,
            Limit(&[danger::ttl_znodes, danger::old_ttl_znodes]), Checked, Keep)
            .when(&diverged_data::PRECONDITIONS),
        check(&servers::DIGEST_MISMATCH, Planned, Harmless, Any),
        check(&servers::STANDALONE, Outside, Harmless, Any),
        check(&servers::RESTARTED, Limit(&[danger::exhausted_heap]), Harmless, Any),
        check(&servers::EVICTED, Outside, Harmless, Any)
            .measured(passed_rule_values::evictions),
        check(&rejected_secrets::REJECTED_SECRET, Planned, Harmful(rejected_secrets::harm), Any)
            .when(&rejected_secrets::PRECONDITIONS),
        check(&servers::MIXED_VERSIONS, Planned, Harmless, Any),
        check(&manual_ensemble::MEMBERS_UNKNOWN, Outside, Checked, Any),
        check(&manual_ensemble::SYNC_UNKNOWN, Outside, Checked, Any),
    ]
    { title: "Disks and changes", is_of_status: true, is_of_hand_made: false } [
        check(&pending_changes::DISK_GOING, Planned, Checked, Any),
        check(&volumes::LOST_DISKS, Outside, Harmless, Keep),
        check(&volumes::UNMARKED_DISK, Planned, Harmless, Any),
        check(&pending_changes::CHANGE_UNDER_WAY, Planned, Checked, Any),
        check(&pending_changes::CHANGE_LEFT, Planned, Checked, Any),
        check(&copied_namespace::COPIED_NAMESPACE, Outside, Harmless, Any)
            .when(&copied_namespace::PRECONDITIONS),
        check(&adoption::ADOPTION, Planned, Checked, Any)
            .when(&adoption::PRECONDITIONS),
        check(&adoption::INHERITED_NAMES, Planned, Harmless, Any)
            .when(&adoption::PRECONDITIONS),
        check(&pending_changes::NO_INTENT, Outside, Checked, Any),
        check(&required_objects::BAD_INTENT, Outside, Checked, Any),
        check(&required_objects::CLIENT_SERVICE, Outside, Harmless, Any),
        check(&required_objects::SERVER_SERVICE, Outside, Checked, Any),
        check(&required_objects::NO_STATEFUL_SET, Outside, Checked, Any),
        check(&required_objects::NO_CONFIG, Outside,
            Harmful(required_objects::harm_without_config), Any),
        check(&drift::config::OTHER_CONFIG, Outside, Risky, Any),
        check(&pod_references::MISSING_REFERENCE, Outside, Checked, Any)
            .when(&pod_references::PRECONDITIONS),
        check(&identity::NO_IDENTITY, Outside, Harmful(identity::harm_if_missing), Any),
        check(&identity::OTHER_IDENTITY, Outside, Harmful(identity::harm_if_other), Any),
        check(&identity::NEW_IDENTITY, Planned, Harmless, Any),
        check(&peer_discovery::STALE_ADDRESSES, Outside, Harmless, Any),
        check(&drift::image::IMAGE_DIFFERS, Outside, Checked, Any),
        check(&drift::FOREIGN_FIELD, Outside, Risky, Any),
        check(&drift::removed_fields::REMOVED_FIELD, Outside,
            Harmful(drift::removed_fields::harm), Any),
        check(&drift::RELABELLED, Outside, Harmless, Any),
    ]
    { title: "Kubernetes", is_of_status: true, is_of_hand_made: false } [
        check(&rollout_and_placement::UNSEALED, Planned, Checked, Any),
        check(&rollout_and_placement::UNMADE, Planned, Checked, Any),
        check(&rollout_and_placement::SCALED, Outside, Checked, Any),
        check(&rollout_and_placement::UNFINISHED_UPDATE, Planned, Checked, Any),
        check(&rollout_and_placement::OLD_TEMPLATE, Planned, Harmless, Any),
        check(&peer_discovery::SERVICE_LINKS, Outside, Harmless, Any),
        check(&rollout_and_placement::CO_LOCATED, Planned, Harmless, Any),
        check(&retained_disks::KEPT_DISKS, Planned, Harmless, Any),
        check(&disruption_budget::NO_BUDGET, Outside, Harmless, Any),
        check(&disruption_budget::LOW_BUDGET, Outside, Harmless, Any)
            .when(&disruption_budget::PRECONDITIONS),
        check(&disruption_budget::HIGH_BUDGET, Planned, Checked, Any)
            .when(&disruption_budget::PRECONDITIONS),
        check(&refused_pod::REFUSED_POD, Planned, Checked, Any).when(&refused_pod::PRECONDITIONS),
        check(&zones_network_and_probes::BLOCKED_CLIENTS, Planned, Harmless, Any),
        check(&required_objects::NO_POLICY, Outside, Harmless, Any).when(&required_objects::POLICY_PRECONDITIONS),
        check(&backups::LATE_BACKUP, Outside, Harmless, Any),
        check(&backups::BACKUP_ACCESS, Planned, Harmless, Any)
            .when(&backups::PRECONDITIONS),
        check(&backups::REFUSED_HELPER, Outside, Harmless, Any).when(&backups::HELPER_PRECONDITIONS),
        check(&apply_runs::REMOVED_BACKUPS, Planned, Harmless, Any).when(&apply_runs::PRECONDITIONS),
        check(&apply_runs::FAILED_APPLY, Outside, Harmless, Any).when(&apply_runs::PRECONDITIONS),
        check(&defaults::MISSING_PROTECTION, Outside, Harmless, Any),
        check(&drift::STRANGER, Outside, Harmless, Any),
        check(&rollout_and_placement::RIGHTS, Outside, Harmless, Any),
    ]
    { title: security::TITLE, is_of_status: true, is_of_hand_made: false } [
        check(&security::BAD_CERTIFICATE, Planned, Checked, Any)
            .when(&security::PRECONDITIONS),
        check(&security::SERVED_CERTIFICATE, Planned, Harmless, Any)
            .when(&security::PRECONDITIONS),
        check(&security::EXPIRING_CERTIFICATE, Outside, Harmless, Any)
            .when(&security::PRECONDITIONS),
        check(&security::CLIENT_SECRET, Planned, Harmless, Any)
            .when(&security::PRECONDITIONS),
        check(&security::CERTIFICATE_NAMES, Planned, Harmless, Any)
            .when(&security::PRECONDITIONS),
        check(&security::NO_CA, Outside, Harmless, Any)
            .when(&security::PRECONDITIONS),
        check(&security::OLD_CA, Planned, Harmless, Any)
            .when(&security::PRECONDITIONS),
        check(&security::CLIENT_ADDRESSES, Planned, Harmless, Any)
            .when(&security::PRECONDITIONS),
        check(&users::NO_LOGIN, Planned, Harmful(users::harm), Any)
            .when(&users::PRECONDITIONS),
        check(&users::OLD_PASSWORD, Planned, Harmless, Any).when(&users::WHILE_ROTATING),
    ]
    { title: "Made by hand", is_of_status: true, is_of_hand_made: true } [
        check(&manual_ensemble::SHARED_SERVICE, Outside, Harmless, Any),
        check(&manual_ensemble::NO_ELECTION_PORT, Outside, Harmless, Any),
        check(&manual_ensemble::BY_HAND, Outside, Harmless, Any),
    ]
    { title: "Capacity and settings", is_of_status: false, is_of_hand_made: false } [
        check(&saturation::FILLING_DISK, Limit(&[danger::filling_disk]), Harmless, Any)
            .when(&saturation::DISK_PRECONDITIONS)
            .measured(passed_rule_values::claim),
        check(&volumes::FILLING_VOLUME, Planned, Harmless, Any)
            .measured(passed_rule_values::file_system),
        check(&disk_forecast::DISK_PEAK, Planned, Harmless, Any)
            .when(&disk_forecast::PRECONDITIONS)
            .measured(disk_forecast::measurement),
        check(&saturation::OPEN_FILES, Outside, Harmless, Any)
            .measured(passed_rule_values::open_files),
        check(&saturation::WAITING_REQUESTS, Outside, Harmless, Any)
            .measured(passed_rule_values::waiting_requests),
        check(&saturation::SLOW_WRITES, Outside, Harmless, Any)
            .measured(passed_rule_values::writes),
        check(&saturation::RECENT_ELECTION, Planned, Harmless, Any),
        check(&admin_server::CROWDED_ADDRESS,
            Limit(&[danger::crowded_address, danger::crowded_server]), Harmless, Any)
            .measured(passed_rule_values::connections),
        // Digests differ for a while after a snapshot. A lasting difference is `diverged-data`.
        check(&admin_server::DIFFERENT_DIGESTS, Outside, Harmless, Any),
        check(&admin_server::CLOCK_SKEW, Outside, Harmless, Any)
            .measured(passed_rule_values::clocks),
        check(&znodes::LARGE_ZNODE,
            Limit(&[danger::large_znode, danger::large_transaction]), Harmless, Any)
            .measured(passed_rule_values::znode_sizes),
        check(&quotas::FILLING_QUOTA, Planned, Harmless, Any)
            .when(&quotas::PRECONDITIONS),
        check(&znodes::OPEN_ZNODES, Outside, Harmless, Any),
        check(&znodes::OPEN_USER_ZNODES, Outside, Harmless, Any).when(&znodes::USER_PRECONDITIONS),
        check(&settings::KNOWN_DEFECTS, Planned, Harmless, Any),
        check(&settings::KNOWN_VULNERABILITIES, Planned, Harmless, Any),
        check(&settings::INEFFECTIVE_LOGIN, Planned, Harmless, Any)
            .when(&settings::LOGIN_PRECONDITIONS),
        check(&settings::LOOSE_IMAGE, Planned, Harmless, Any),
        check(&settings::NO_PURGE, Latent, Harmless, Any).when(&settings::PURGE_PRECONDITIONS),
        check(&settings::OPEN_ADMIN, Latent, Harmless, Any),
        check(&settings::UNWISE_SETTINGS, Planned, Harmless, Any),
        check(&defaults::NO_CPU_REQUEST, Planned, Harmless, Any)
            .when(&defaults::PRECONDITIONS),
        check(&defaults::OLD_DEFAULTS, Outside, Harmless, Any)
            .when(&defaults::PRECONDITIONS),
        check(&volumes::DATA_IN_PODS, Planned, Checked, Any).when(&volumes::DIRECTORY_PRECONDITIONS),
        check(&disk_risks::DISKS_ON_ONE_NODE, Outside, Harmless, Any).when(&disk_risks::NODE_PRECONDITIONS),
        check(&disk_risks::RESTORED_DISK, Outside, Harmless, Any),
        check(&backups::NO_BACKUPS, Planned, Harmless, Any),
    ]
    { title: "Load and surroundings", is_of_status: false, is_of_hand_made: false } [
        check(&heap::HEAP_OVER_LIMIT, Planned, Checked, Any)
            .when(&heap::PRECONDITIONS),
        check(&data_and_sessions::FILLING_HEAP, Limit(&[danger::filling_heap, danger::large_writes]), Harmless, Any)
            .when(&heap::PRECONDITIONS)
            .measured(passed_rule_values::heap),
        check(&init_limit::SHORT_INIT_LIMIT, Limit(&[danger::slow_snapshot]), Checked, Any)
            .when(&init_limit::PRECONDITIONS)
            .measured(init_limit::measurement),
        check(&heap::GROWING_METRICS, Limit(&[danger::growing_metrics]), Harmless, Any)
            .when(&heap::PRECONDITIONS)
            .measured(heap::metrics_measurement),
        check(&slow_readers::SLOW_READERS, Latent, Harmless, Any)
            .when(&slow_readers::PRECONDITIONS),
        check(&data_and_sessions::SLOW_DISK, Outside, Harmless, Any)
            .when(&data_and_sessions::SYNC_PRECONDITIONS)
            .measured(passed_rule_values::syncs),
        check(&data_and_sessions::OLD_SNAPSHOT, Planned, Harmless, Any)
            .measured(passed_rule_values::snapshots),
        check(&data_and_sessions::LARGE_SESSION,
            Limit(&[danger::many_ephemerals, danger::many_watches, danger::unreadable_log]), Harmless, Any)
            .measured(passed_rule_values::sessions),
        check(&data_and_sessions::SILENT_SESSION, Outside, Harmless, Any),
        check(&rejected_clients::REJECTED_CLIENTS, Planned, Harmless, Any)
            .when(&rejected_clients::PRECONDITIONS),
        check(&zones_network_and_probes::ONE_ZONE, Planned, Harmless, Any),
        // This only warns, because the network plugin may not enforce policies.
        check(&zones_network_and_probes::BLOCKED_PEERS, Planned,
            Harmful(|seen, _| zones_network_and_probes::blocked_peers(seen)), Any),
        check(&zones_network_and_probes::OPEN_QUORUM_PORTS, Planned, Harmless, Any),
        check(&zones_network_and_probes::POLICY_MODE, Planned, Harmless, Any),
        check(&zones_network_and_probes::NO_PROBE, Outside, Harmless, Any),
    ]
    { title: "Made by another tool", is_of_status: false, is_of_hand_made: false } [
        check(&third_party::UNSAFE_DRAIN, Outside, Harmless, Any),
        check(&third_party::BLOCKED_DRAIN, Outside, Harmless, Any),
        check(&third_party::UNSAFE_ROLLOUT, Outside, Harmless, Any),
        check(&third_party::NEXT_ID_TAKEN, Outside, Harmless, Any),
        check(&third_party::ANONYMOUS_LOGIN, Outside, Harmless, Any),
        check(&third_party::SKIP_ACL, Outside, Harmless, Any),
        check(&third_party::EXPOSED_ADMIN, Outside, Harmless, Any),
        check(&third_party::member_list::WILDCARD_ADDRESS, Outside, Harmless, Any),
    ]
}

fn registered(rule: &Rule) -> Option<&'static Check> {
    CHECKS.iter().find(|check| check.rule.id == rule.id)
}

pub(super) fn preconditions(rule: &Rule) -> Option<&'static Preconditions> {
    registered(rule)?.preconditions
}

/// Formats the measurement of a rule that passed: `p99 255 ms on server 2; limit 1000 ms`.
pub(crate) fn measurement(rule: &Rule, seen: &Observed) -> Option<String> {
    (registered(rule)?.measurement?)(seen)
}

/// The rules of all groups.
pub fn all() -> impl Iterator<Item = &'static Rule> {
    GROUPS.iter().flat_map(|group| group.rules)
}
