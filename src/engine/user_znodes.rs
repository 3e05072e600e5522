//! Finds the open znodes below the paths of an ensemble's users. Only the superuser can see them.
//! It has the search's limits on time and on the number of children.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::Instant;

use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::LoginPolicy;
use crate::cluster::server::logins::superuser_login;
use crate::engine::Context;
use crate::engine::client_session::open_any_session;
use crate::ensemble::Observed;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::inspection::OpenUserZnodes;
use crate::ensemble::znode_path::ZnodePath;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::user_acls::admitted_user;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Selection;
use crate::zookeeper::walk::Walk;
use crate::zookeeper::walk::WalkedZnode;

/// The limits of the search.
const MAX_TIME: Duration = Duration::from_secs(3);
const MAX_CHILDREN: u64 = 10_000;

/// Returns `None` if the ensemble is not known to have users.
pub(super) async fn search(context: &Context<'_>, seen: &Observed) -> Option<OpenUserZnodes> {
    let secrets = &seen.inspection.registered_secrets.as_ref()?.names;
    let users = secrets.iter().filter_map(|it| seen.name.user_of_secret(it));
    let users: BTreeSet<String> = users.filter(|it| it != PLUGIN_USER).collect();
    if users.is_empty() {
        return None;
    }
    let (cluster, mut found) = (context.cluster, OpenUserZnodes::default());
    let searched = async {
        seen.leader()
            .filter(|_| seen.namespace == cluster.namespace)?;
        let login = superuser_login(cluster, &seen.name, LoginPolicy::Required)
            .await
            .ok()?;
        let opened = Box::pin(open_any_session(context, seen, &login, cluster.deadline()));
        let mut session = opened.await.ok()?;
        let is_complete = search_in(&mut session, &users, &mut found.tops).await.ok();
        drop(session.close().await);
        is_complete
    };
    let is_complete = tokio::time::timeout(2 * cluster.deadline() + MAX_TIME, searched).await;
    found.is_complete = is_complete == Ok(Some(true));
    Some(found)
}

/// Reads the ACL of a znode, and only the names of its children.
struct OneLevel;

impl Selection for OneLevel {
    fn inspects(&self, znode: &WalkedZnode) -> bool {
        znode.depth == 0
    }

    fn reads(&self, _: &WalkedZnode, stat: &Stat) -> Reads {
        Reads {
            children: stat.children() <= MAX_CHILDREN,
            data: false,
            acl: true,
        }
    }
}

/// Descends level by level through the znodes that others cannot change. Returns whether it saw all.
async fn search_in(
    session: &mut ServerSession,
    users: &BTreeSet<String>,
    tops: &mut Vec<(String, String)>,
) -> Result<bool, SessionError> {
    let (until, mut is_complete) = (Instant::now() + MAX_TIME, true);
    // Each znode of a level, with the user whose path contains it.
    let mut level: BTreeMap<String, Option<&String>> = [("/".to_owned(), None)].into();
    while !level.is_empty() {
        let owners = std::mem::take(&mut level);
        let mut walk = Walk::new(owners.keys().map(ZnodePath::from_server), &OneLevel);
        let (mut owner, mut descends) = (None, false);
        while let Some(znode) = walk.next(session).await? {
            let path = znode.path.as_str();
            if until < Instant::now() {
                return Ok(false);
            }
            if 0 < znode.depth {
                level.extend(
                    (descends && !znode.path.is_reserved()).then(|| (path.to_owned(), owner)),
                );
                continue;
            }
            let acl = znode.acl.unwrap_or_default();
            owner = owners.get(path).copied().flatten();
            if let Some(user) = owner.filter(|_| allows_anyone(&acl, Acl::ALL)) {
                tops.push((path.to_owned(), user.clone()));
                descends = false;
                continue;
            }
            if !allows_anyone(&acl, Acl::ALL) {
                owner = acl
                    .iter()
                    .find_map(|it| users.get(admitted_user(it)?))
                    .or(owner);
            }
            descends = owner.is_some() || path == "/" || acl == [Acl::world(Acl::READ)];
            let is_cut = znode.stat.is_some_and(|it| MAX_CHILDREN < it.children());
            is_complete &= !(znode.is_refused || descends && is_cut);
        }
    }
    Ok(is_complete)
}
