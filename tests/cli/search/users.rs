//! The commands of `user` in the search, and the invariants between a user's Secret and its ACL.

use crate::fake::operations::digest;
use crate::fake::tls::decoded;
use crate::search::actor::Ended;
use crate::search::model_sync::one;
use crate::search::world::World;

/// The short names and the command lines. All concern the user `app`, who owns `/app`.
pub(crate) const USERS: [(&str, &str); 4] = [
    ("user-create", "user create zk app --path /app"),
    ("user-passwd", "user passwd zk app"),
    ("user-drop-old", "user passwd zk app --drop-old"),
    ("user-delete", "user delete zk app"),
];

pub(crate) fn line(verb: &str) -> Option<&'static str> {
    let found = USERS.into_iter().find(|(name, _)| *name == verb);
    found.map(|(_, line)| line)
}

/// The short name of the announced change, if it is one of `user`.
pub(crate) fn unfinished(world: &World) -> Option<String> {
    let change = world.change();
    let action = match &change["goal"]["detail"].get("user")?["action"] {
        it if it == "newPassword" => "passwd",
        it if it == "dropOldPassword" => "drop-old",
        it => it.as_str().unwrap_or("create"),
    };
    Some(format!("user-{action}"))
}

/// Returns the violations, which count however the commands ended.
pub(crate) fn faults(world: &World, verbs: [&str; 2], ended: &[Option<Ended>; 2]) -> Vec<String> {
    if verbs.contains(&"delete-data") {
        return Vec::new();
    }
    let secret = one(&world.store, "secrets", "zk-user-app");
    let stored = ["password", "nextPassword", "previousPassword"]
        .map(|key| secret.map(|it| digest(&format!("app:{}", decoded(it, key)))));
    let ids = world.tree.nodes["/app"].acl.iter().map(|it| it.id.clone());
    let admitted: Vec<_> = ids.filter(|it| it != "app:revoked").map(Some).collect();
    let identity = one(&world.store, "secrets", "zk-identity");
    let is_listed = identity.is_some_and(|it| {
        it["metadata"]["annotations"]["kubectl-zk/secrets"]
            .to_string()
            .contains("zk-user-app")
    });
    let succeeded = |verb| {
        (0..2)
            .any(|at| verbs[at] == verb && ended[at].as_ref().is_some_and(|it| it.code == Some(0)))
    };
    let has_access = !admitted.is_empty();
    [
        (
            admitted.iter().any(|it| !stored.contains(it)),
            "the ACL admits a password that no Secret has",
        ),
        (
            has_access && !admitted.contains(&stored[0]),
            "the ACL lacks the current password",
        ),
        (has_access && !is_listed, "a user with access is not listed"),
        (
            !has_access && !verbs.contains(&"user-delete"),
            "nobody asked for the revocation",
        ),
        (
            succeeded("user-delete")
                && !verbs.contains(&"user-create")
                && (has_access || secret.is_some()),
            "a deleted user remains",
        ),
    ]
    .into_iter()
    .filter(|(is_violated, _)| *is_violated)
    .map(|(_, text)| format!("user: {text}"))
    .collect()
}
