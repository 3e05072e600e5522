//! Creates one znode, or replaces its data.

use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::workflow::znode::client::ZnodeClient;
use crate::workflow::znode::errors::Action;
use crate::workflow::znode::guards;
use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;

pub(crate) struct NewZnode<'a> {
    /// For a sequential znode, the text before the number.
    pub(crate) path: ZnodePath,
    pub(crate) data: Option<&'a [u8]>,
    pub(crate) acl: &'a [Acl],
    pub(crate) kind: ZnodeKind,
    pub(crate) with_parents: bool,
}

/// Returns the path of the new znode.
pub(crate) async fn create(
    client: &mut ZnodeClient<'_>,
    znode: &NewZnode<'_>,
) -> Result<ZnodePath, Error> {
    let (path, acl) = (&znode.path, znode.acl);
    guards::require_fit(client, path.as_str(), znode.data.map_or(0, <[u8]>::len)).await?;
    if znode.with_parents {
        client.session().await?;
        guards::require_children_allowed(client, acl)?;
        client
            .ensure_path(&path.parent().unwrap_or_default(), acl)
            .await?;
    }
    client
        .request(Action::Create, path, async |it, path| {
            it.create_with(path, znode.data, acl, znode.kind).await
        })
        .await
        .map(ZnodePath::from_server)
}

pub(crate) async fn store(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    data: Option<&[u8]>,
    version: i32,
) -> Result<Stat, Error> {
    guards::require_fit(client, path.as_str(), data.map_or(0, <[u8]>::len)).await?;
    client
        .request(Action::Write, path, async |it, path| {
            it.set_data_or_null(path, data, version).await
        })
        .await
}
