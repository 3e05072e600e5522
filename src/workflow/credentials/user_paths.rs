//! Tells from ACLs which znodes `user create --path` has given to a user, within a search limit.
//! It also names and creates the placeholder znode that keeps such a path from being deleted.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::collections::VecDeque;

use crate::cluster::observe::security_state::registered_secrets;
use crate::cluster::server::access::ServerSession;
use crate::engine::Context;
use crate::ensemble::Chroot;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::suggestion::command;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;
use crate::workflow::credentials::acl_rewrite::superuser_session;
use crate::workflow::credentials::acl_rewrite::znode_error;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::acl_edit::AclEdit;
use crate::zookeeper::acl_edit::names_user;
use crate::zookeeper::acl_edit::x509_id;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::user_acls::admitted_user;
use crate::zookeeper::user_acls::revoked_user;

/// The limit on the znodes that a search reads.
const MAX_SEARCHED: usize = 1000;

/// The child that keeps a user's path from being empty. Lock recipes sort all children, so it must
/// sort after their sequence numbers.
const PLACEHOLDER: &str = "kubectl-zk-placeholder";

/// The ACLs of znodes, by path.
pub(crate) type PathAcls = BTreeMap<String, Vec<Acl>>;

pub(crate) fn has_entry(acl: &[Acl], user: &str) -> bool {
    acl.iter().any(|it| names_user(it, user))
}

/// Warns that a znode without an entry for the user keeps its ACL.
pub(crate) fn warn_of_foreign(context: &Context<'_>, ensemble: &Ensemble, user: &str, path: &str) {
    let (name, security) = (&ensemble.name, &ensemble.security);
    let mut entries = vec![format!("digest:{user}:x:cdrwa")];
    entries.extend(security.has_sasl().then(|| format!("sasl:{user}:cdrwa")));
    entries.extend(
        security
            .tls
            .is_on()
            .then(|| format!("x509:{}:cdrwa", x509_id(user))),
    );
    let command = command!(
        "kubectl zk znode acl set {} {} {} --superuser",
        name,
        path,
        entries.join(",")
    );
    context.ui.warning(&text!(
        "{}; apply keeps its ACL, and fails at its end",
        foreign_path_error(path, user).message
    ));
    context
        .ui
        .hint(&text!("to give it to that user alone: {}", command));
}

/// Whether an ACL admits the user with every scheme that the ensemble supports.
pub(crate) fn is_granted(acl: &[Acl], user: &str, ensemble: &Ensemble) -> bool {
    let has = |scheme: &str| {
        acl.iter()
            .any(|it| it.scheme == scheme && names_user(it, user) && !is_revoked(it, user))
    };
    let security = &ensemble.security;
    has("digest") && (has("sasl") || !security.has_sasl()) && (has("x509") || !security.tls.is_on())
}

/// Returns the ACLs of the existing znodes among `paths`.
pub(crate) async fn read_acls(
    context: &Context<'_>,
    seen: &Observed,
    paths: &[&str],
) -> Result<PathAcls, Error> {
    let mut session = Box::pin(superuser_session(context, seen)).await?;
    let mut found = BTreeMap::new();
    for path in paths {
        if let Some((acl, _)) = read_acl(&mut session, path).await? {
            found.insert((*path).to_owned(), acl);
        }
    }
    drop(session.close().await);
    Ok(found)
}

async fn read_acl(
    session: &mut ServerSession,
    path: &str,
) -> Result<Option<(Vec<Acl>, Stat)>, Error> {
    match session.get_acl(path).await {
        Err(SessionError::Server(Code::NoNode)) => Ok(None),
        read => read.map(Some).map_err(|why| znode_error(path, why)),
    }
}

/// Adds a child with the path's ACL if anyone may delete the children of its parent. Otherwise they
/// could replace the path with an open one whenever it is empty.
pub(crate) async fn keep_occupied(session: &mut ServerSession, path: &str) -> Result<(), Error> {
    let parent = ZnodePath::from_server(path).parent().unwrap_or_default();
    let above = read_acl(session, parent.as_str()).await?;
    if !above.is_some_and(|(acl, _)| allows_anyone(&acl, Acl::DELETE)) {
        return Ok(());
    }
    let Some((acl, _)) = read_acl(session, path).await? else {
        return Ok(());
    };
    let child = format!("{path}/{PLACEHOLDER}");
    match session
        .create(&child, &[], &acl, CreateMode::Persistent)
        .await
    {
        Ok(_) | Err(SessionError::Server(Code::NodeExists | Code::NoChildrenForEphemerals)) => {
            Ok(())
        }
        Err(why) => Err(znode_error(&child, why)),
    }
}

/// Does the same for the paths of all users.
pub(crate) async fn keep_all_occupied(
    context: &Context<'_>,
    seen: &Observed,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let secrets = registered_secrets(context.cluster, &seen.name).await?;
    let names = secrets.iter().filter_map(|it| seen.name.user_of_secret(it));
    let mut users: BTreeMap<String, Vec<Chroot>> = names.map(|it| (it, Vec::new())).collect();
    if users.is_empty() {
        return Ok(());
    }
    match find(context, seen, ensemble, &mut users).await {
        Err(error) if error.kind == Kind::Refused => context.ui.warning(&text!(
            "{}: repeat `user create --path` to protect the other paths",
            error
        )),
        found => found?,
    }
    let mut session = Box::pin(superuser_session(context, seen)).await?;
    for path in users.values().flatten().filter_map(Chroot::path) {
        keep_occupied(&mut session, path).await?;
    }
    drop(session.close().await);
    Ok(())
}

/// Adds the persistent znodes that belong to one of `users` alone. It searches only below the root
/// and the read-only parents that `--path` creates: other znodes are an application's data.
pub(crate) async fn find(
    context: &Context<'_>,
    seen: &Observed,
    ensemble: &Ensemble,
    users: &mut BTreeMap<String, Vec<Chroot>>,
) -> Result<(), Error> {
    let mut session = Box::pin(superuser_session(context, seen)).await?;
    let mut queue = VecDeque::from(["/".to_owned()]);
    for _ in 0..MAX_SEARCHED {
        let Some(path) = queue.pop_front() else { break };
        let Some((acl, stat)) = read_acl(&mut session, &path).await? else {
            continue;
        };
        if path == "/" || acl == [Acl::world(Acl::READ)] {
            let (mut names, _) = session
                .get_children2(&path)
                .await
                .map_err(|why| znode_error(&path, why))?;
            names.sort();
            let children = names
                .iter()
                .map(|it| format!("{}/{it}", path.trim_end_matches('/')));
            queue.extend(children.filter(|it| it != "/zookeeper"));
        } else if stat.ephemeral_owner == 0 {
            let names = users.keys().cloned().collect();
            let is_shared = acl.iter().all(|it| owner(it, &names).is_some());
            for (user, paths) in &mut *users {
                if is_granted(&acl, user, ensemble)
                    && (is_shared || acl.iter().all(|it| names_user(it, user)))
                {
                    paths.extend(path.parse::<Chroot>());
                }
            }
        }
    }
    drop(session.close().await);
    if queue.is_empty() {
        return Ok(());
    }
    Err(Error::new(
        Kind::Refused,
        format!("only the first {MAX_SEARCHED} znodes were searched"),
    ))
}

/// Returns the user to whom an entry gives all permissions, if it is one of `users` or was deleted.
pub(crate) fn owner<'a>(entry: &'a Acl, users: &BTreeSet<String>) -> Option<&'a str> {
    let listed = admitted_user(entry).filter(|it| users.contains(*it));
    revoked_user(entry)
        .or(listed)
        .filter(|_| entry.perms == Acl::ALL)
}

/// Returns the scheme and the id of each way in which a user can log in.
pub(crate) fn identities(
    ensemble: &Ensemble,
    user: &str,
    digest_ids: &[String],
) -> Vec<(&'static str, String)> {
    let security = &ensemble.security;
    let mut all: Vec<_> = digest_ids.iter().map(|it| ("digest", it.clone())).collect();
    all.extend(security.has_sasl().then(|| ("sasl", user.to_owned())));
    all.extend(security.tls.is_on().then(|| ("x509", x509_id(user))));
    all
}

pub(crate) fn is_revoked(entry: &Acl, user: &str) -> bool {
    let revoke = AclEdit::Revoke { user };
    revoke.apply(std::slice::from_ref(entry)).is_none()
}

pub(crate) fn foreign_path_error(path: &str, user: &str) -> Error {
    let text = format!(
        "znode {path:?} exists and does not belong to user {user}, so a new ACL could lock its clients out"
    );
    Error::new(Kind::Refused, text)
}
