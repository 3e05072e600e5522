//! Decides which findings make a run of `apply` fail after its work. It lists those that count as
//! an outage. With `--scheduled`, every critical finding counts.

use crate::ensemble::Observed;
use crate::health::checks::diverged_data::DIVERGED_DATA;
use crate::health::checks::membership::TWO_LEADERS;
use crate::health::checks::required_objects::CLIENT_SERVICE;
use crate::health::checks::security::CLIENT_SECRET;
use crate::health::checks::security::failing_client_ports;
use crate::health::checks::stalled_leader::LEADER_STALLED;
use crate::health::checks::users::refused_logins;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::text::Text;
use crate::text::ToText as _;

/// Returns the reasons why clients cannot work or the trees differ. A scheduled run holds up no
/// release, so it also counts every other critical finding.
pub(crate) fn reasons(seen: &Observed, findings: &[Finding], is_scheduled: bool) -> Vec<Text> {
    let outages = [
        TWO_LEADERS.id,
        LEADER_STALLED.id,
        DIVERGED_DATA.id,
        CLIENT_SERVICE.id,
    ];
    let needs_certificates = seen
        .ensemble()
        .is_some_and(|it| it.security.admits_by_certificate());
    let of_clients: Vec<Text> = failing_client_ports(seen)
        .into_iter()
        .chain(refused_logins(seen))
        .map(|it| it.what)
        .collect();
    let counts = |it: &&Finding| {
        it.severity == Severity::Critical && (is_scheduled || outages.contains(&it.id))
            || is_scheduled && needs_certificates && it.id == CLIENT_SECRET.id
            || of_clients.contains(&it.what)
    };
    let no_quorum = seen
        .leader()
        .is_none()
        .then(|| seen.no_quorum_reason().to_text());
    no_quorum
        .into_iter()
        .chain(findings.iter().filter(counts).map(|it| it.what.clone()))
        .collect()
}
