//! The checks that precede a write. They refuse reserved paths, data over `jute.maxbuffer`,
//! unusable ACLs, and writes that would overrun a hard quota or fill the heap.

use secrecy::ExposeSecret as _;

use crate::cluster::server::admin_report::running_max_buffer;
use crate::cluster::server::logins;
use crate::ensemble::max_buffer_errors;
use crate::ensemble::security::SUPERUSER;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::security::existing_user_name;
use crate::manifest::identity_secret;
use crate::workflow::write_limits;
use crate::znode::workflow::client::ZnodeClient;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::acl_edit::names_user;
use crate::zookeeper::acl_text;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::Op;

/// Room for the header of a request, and for the `Stat` with which clients read the data back.
const OVERHEAD: usize = 128;

/// The number of znodes that are named before a prompt.
pub(crate) const SHOWN_PATHS: usize = 20;

pub(crate) fn refuse_reserved(path: &ZnodePath) -> Result<(), Error> {
    if path.is_reserved() {
        return Err(Error::new(
            Kind::Refused,
            format!("znode {:?} belongs to ZooKeeper itself", path.as_str()),
        )
        .hint("`kubectl zk znode quota` changes quotas, and `kubectl zk scale` the member list"));
    }
    Ok(())
}

/// Refuses data over the server's `jute.maxbuffer`, at which it would close the connection without a reason.
pub(crate) async fn require_fit(
    client: &mut ZnodeClient<'_>,
    path: &str,
    size: usize,
) -> Result<(), Error> {
    let needed = size + path.len() + OVERHEAD;
    if needed <= max_buffer_errors::DEFAULT as usize {
        return Ok(());
    }
    let limit = client
        .ask_admin_server(async |it| running_max_buffer(it).await)
        .await?;
    let launch = client.seen.launches.by_object.get(&client.pod.name);
    let in_flags =
        launch.and_then(|it| max_buffer_errors::from_jvm_flags(&it.all_flags(&it.jvm_flags)));
    match limit.or(in_flags) {
        Some(limit) if (limit as usize) < needed => {
            let text = format!(
                "the data for znode {path:?} is too large: it needs {needed} bytes, and the server's jute.maxbuffer is {limit}"
            );
            return Err(Error::new(Kind::Refused, text)
                .hint("store less, or raise -Djute.maxbuffer on all servers and clients"));
        }
        Some(_) => {}
        None => client.context.ui.warning(
            "the data exceeds the default jute.maxbuffer; \
             unless that was raised, the server will close the connection",
        ),
    }
    Ok(())
}

/// Parses an ACL argument. It replaces each `x` with that user's hashes in `existing`, or else with those of its Secret.
pub(crate) async fn resolve_acl(
    client: &mut ZnodeClient<'_>,
    text: &str,
    existing: &[Acl],
) -> Result<Vec<Acl>, Error> {
    let cluster = client.context.cluster;
    let mut acl: Vec<Acl> = Vec::new();
    for entry in parse_acl(text)? {
        if entry.scheme == "auth" {
            // ZooKeeper ignores the id, which may hold a password.
            let user = entry.id.split(':').next().filter(|it| !it.is_empty());
            if user.is_some() && user != client.flags.login.as_deref() {
                let text = "an auth entry stands for this session's login, and cannot name another";
                return Err(Error::new(Kind::Usage, text).hint(
                    "write auth::PERMISSIONS, or digest:USER:x:PERMISSIONS for another user",
                ));
            }
            acl.extend(client.own_acl(entry.perms).await?);
            continue;
        }
        let Some(user) = acl_text::masked_user(&entry) else {
            acl.push(entry);
            continue;
        };
        let known = existing
            .iter()
            .filter(|it| it.scheme == "digest" && names_user(it, user) && it.id != entry.id);
        let known: Vec<Acl> = known
            .map(|it| Acl {
                perms: entry.perms,
                ..it.clone()
            })
            .collect();
        if !known.is_empty() {
            acl.extend(known);
            continue;
        }
        let unknown = || {
            Error::new(
                Kind::NotFound,
                format!("the password hash of user {user:?} is unknown"),
            )
            .hint("replace x with the hash, or log in as that user and write auth::PERMISSIONS")
        };
        let secret = if user == SUPERUSER {
            client.seen.name.identity()
        } else {
            client
                .seen
                .name
                .user_secret(&existing_user_name(user).map_err(|_| unknown())?)
        };
        let (current, previous) = logins::passwords(cluster, &cluster.namespace, &secret)
            .await
            .map_err(|fault| {
                if fault.is_not_found() {
                    unknown()
                } else {
                    Error::from(fault).with_other_role("znode")
                }
            })?;
        acl.extend([current].into_iter().chain(previous).map(|it| Acl {
            id: identity_secret::digest_id(user, it.expose_secret()),
            ..entry.clone()
        }));
    }
    Ok(acl)
}

pub(crate) fn parse_acl(text: &str) -> Result<Vec<Acl>, Error> {
    acl_text::parse(text).map_err(|why| Error::new(Kind::Usage, "invalid ACL").caused_by(why))
}

/// Whether an ACL gives a permission to everyone or to the user who logged in. The superuser has all.
pub(crate) fn is_granted(client: &ZnodeClient<'_>, acl: &[Acl], permission: i32) -> bool {
    client.flags.superuser
        || allows_anyone(acl, permission)
        || acl
            .iter()
            .any(|it| it.perms & permission != 0 && client.is_named_by(it))
}

/// Like `is_granted`, but assumes that the session matches every address.
pub(crate) fn may_be_granted(client: &ZnodeClient<'_>, acl: &[Acl], permission: i32) -> bool {
    is_granted(client, acl, permission)
        || acl
            .iter()
            .any(|it| it.scheme == "ip" && it.perms & permission != 0)
}

/// Refuses the ACL of a new parent if the session could not create its children.
pub(crate) fn require_children_allowed(client: &ZnodeClient<'_>, acl: &[Acl]) -> Result<(), Error> {
    if may_be_granted(client, acl, Acl::CREATE) {
        return Ok(());
    }
    let text = format!(
        "nothing was created: the ACL {} would not let this session create children",
        acl_text::format(acl)
    );
    let hint = format!("use {}, or another --acl", client.privileged_flags());
    Err(Error::new(Kind::Refused, text).hint(hint))
}

/// Returns the ancestors of a znode that do not exist, parents first.
pub(crate) async fn missing_parents(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    acl: &[Acl],
) -> Result<Vec<DesiredZnode>, Error> {
    let (parent, mut missing) = (root.parent().unwrap_or_default(), Vec::new());
    for path in parent.with_ancestors() {
        // A parent that may not be read exists.
        if matches!(client.session().await?.exists(path).await, Ok(None)) {
            missing.push(DesiredZnode {
                path: path.to_owned(),
                acl: acl.into(),
                is_ancestor: true,
                ..DesiredZnode::default()
            });
        }
    }
    Ok(missing)
}

/// Refuses writes that would overrun a hard quota or fill the heap.
pub(crate) async fn require_room(
    client: &mut ZnodeClient<'_>,
    ops: &[Op<'_>],
) -> Result<(), Error> {
    let (context, name) = (client.context, client.seen.name.clone());
    write_limits::require_room(context, &name, client.session().await?, ops).await
}
