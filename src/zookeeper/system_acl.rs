//! The ACLs that replace ZooKeeper's open default on the root and on its own znodes.

use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::quota;

/// Returns the ACL that replaces `acl` on this znode, if any. A snapshot's path for the root is empty.
pub(crate) fn replacement(path: &str, acl: &[Acl]) -> Option<Vec<Acl>> {
    let is_quota = || {
        path.strip_prefix(quota::ROOT)
            .is_some_and(|it| it.is_empty() || it.starts_with('/'))
    };
    let perms = match path {
        "" | "/" => Acl::ALL & !Acl::ADMIN,
        _ if path == "/zookeeper" || is_quota() => Acl::READ,
        _ => return None,
    };
    (acl == [Acl::world(Acl::ALL)]).then(|| vec![Acl::world(perms)])
}
