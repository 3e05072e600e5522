//! Gives a new znode the ACL of its parent, which ZooKeeper itself does not do.

use std::collections::HashMap;
use std::sync::Arc;

use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::guards;
use crate::zookeeper::acl_audit::HIDES_A_HASH;
use crate::zookeeper::acl_audit::obstacle_to_inheritance;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::ZnodeState;

/// Returns the ACL of the nearest existing ancestor. Below the root, it is the open one.
pub(crate) async fn acl_for(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
) -> Result<Vec<Acl>, Error> {
    let ancestors = std::iter::successors(path.parent(), ZnodePath::parent);
    for parent in ancestors.take_while(|it| it.parent().is_some()) {
        match client.session().await?.get_acl(parent.as_str()).await {
            Ok((acl, _)) => {
                return match require_inheritable(client, &parent, &acl) {
                    // `--acl` would not help.
                    Err(_) if !guards::may_be_granted(client, &acl, Acl::CREATE) => Err(client
                        .error(Action::Create, path, Code::NoAuth.into())
                        .await),
                    checked => checked.map(|()| acl),
                };
            }
            Err(SessionError::Server(Code::NoNode)) => {}
            Err(why @ SessionError::Server(Code::NoAuth)) => {
                let error = client.error(Action::Read, &parent, why).await;
                return Err(error.hint("if this session may only create znodes there, add --acl"));
            }
            Err(why) => return Err(client.error(Action::Read, &parent, why).await),
        }
    }
    Ok(vec![Acl::world(Acl::ALL)])
}

/// Fills in the empty ACLs of the missing znodes. Parents must precede their children.
pub(super) async fn complete(
    client: &mut ZnodeClient<'_>,
    znodes: &mut [DesiredZnode],
    states: &[ZnodeState],
) -> Result<(), Error> {
    let mut of_parents: HashMap<ZnodePath, Arc<[Acl]>> = HashMap::new();
    let missing = znodes
        .iter_mut()
        .zip(states)
        .filter(|(_, it)| **it == ZnodeState::Missing);
    for (znode, _) in missing {
        let path = ZnodePath::from_server(&znode.path);
        let parent = path.parent().unwrap_or_default();
        if znode.acl.is_empty() {
            if let Some(acl) = of_parents.get(&parent) {
                require_inheritable(client, &parent, acl)?;
                znode.acl = acl.clone();
            } else {
                znode.acl = acl_for(client, &path).await?.into();
                of_parents.insert(parent, znode.acl.clone());
            }
        }
        of_parents.insert(path, znode.acl.clone());
    }
    Ok(())
}

fn require_inheritable(
    client: &ZnodeClient<'_>,
    parent: &ZnodePath,
    acl: &[Acl],
) -> Result<(), Error> {
    let Some(problem) = obstacle_to_inheritance(acl) else {
        return Ok(());
    };
    let hint = if problem == HIDES_A_HASH {
        format!("add --acl, or use {}", client.privileged_flags())
    } else {
        "add --acl".to_owned()
    };
    let text = format!(
        "nothing was created: a new znode gets the ACL of {:?}, which {problem}",
        parent.as_str()
    );
    Err(Error::new(Kind::Refused, text).hint(hint))
}
