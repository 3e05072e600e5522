//! Describes the client behind a session, such as the owner of an ephemeral znode, for output.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;

/// The client of a session.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Owner", deny_unknown_fields)]
pub(crate) struct OwnerView {
    /// The address from which the session is connected.
    pub(crate) address: String,
    /// `NAMESPACE/NAME` of the pod with that address; null if unknown.
    pub(crate) pod: Option<String>,
}

/// The owners by session. A session that is not known to be connected has no entry.
pub(crate) type Owners = BTreeMap<u64, OwnerView>;

pub(crate) fn describe_owner(session: u64, owners: &Owners) -> String {
    match owners.get(&session) {
        Some(OwnerView { address, pod }) => format!(
            "session {session:#x}, address {address}, pod {}",
            pod.as_deref().unwrap_or("unknown")
        ),
        None => format!("session {session:#x}, address unknown"),
    }
}
