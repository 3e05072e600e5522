//! Creates one znode or replaces its data, for `znode create`, `znode set` and `znode edit`.

use futures::FutureExt as _;

use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::ui::terminal::escape;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::dry_run;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::guards;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::Op;
use crate::zookeeper::snapshot::subtree_requests::children;
use crate::zookeeper::znode_data::ZnodeData;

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
    }
    if client.is_dry_run {
        return predict_creation(client, znode).boxed_local().await;
    }
    if znode.with_parents {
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
    if client.is_dry_run {
        return predict_store(client, path, data, version)
            .boxed_local()
            .await;
    }
    client
        .request(Action::Write, path, async |it, path| {
            it.set_data_or_null(path, data, version).await
        })
        .await
}

async fn predict_creation(
    client: &mut ZnodeClient<'_>,
    znode: &NewZnode<'_>,
) -> Result<ZnodePath, Error> {
    let (ui, mut path) = (client.context.ui, znode.path.clone());
    let parents = guards::missing_parents(client, &path, znode.acl).await?;
    let first = match parents.first() {
        Some(parent) if znode.with_parents => ZnodePath::from_server(&parent.path),
        Some(_) => {
            return Err(client
                .error(Action::Create, &path, Code::NoNode.into())
                .await);
        }
        None => path.clone(),
    };
    let above = dry_run::require_permission(client, Action::Create, &first).await?;
    if above.session().is_some() {
        let why = Code::NoChildrenForEphemerals.into();
        return Err(client.error(Action::Create, &first, why).await);
    }
    if let ZnodeKind::Persistent { sequential: true }
    | ZnodeKind::Ephemeral { sequential: true }
    | ZnodeKind::Ttl {
        sequential: true, ..
    } = znode.kind
    {
        let number = if parents.is_empty() {
            children(&above)
        } else {
            0
        };
        path = ZnodePath::from_server(format!("{path}{number:010}"));
    }
    client
        .request(Action::Create, &path, async |it, path| {
            match it.exists(path).await {
                Ok(Some(_)) | Err(SessionError::Server(Code::NoAuth)) => {
                    Err(Code::NodeExists.into())
                }
                other => other.map(drop),
            }
        })
        .await?;
    let new = desired(&path, znode.data, znode.acl);
    let ops: Vec<Op<'_>> = parents.iter().chain([&new]).map(Op::Create).collect();
    guards::require_room(client, &ops).await?;
    for parent in &parents {
        ui.status(&format!("to create: {}", escape::name(&parent.path)));
    }
    if matches!(znode.kind, ZnodeKind::Ttl { .. }) {
        ui.warning("a dry run does not check whether the servers support TTLs");
    }
    Ok(path)
}

async fn predict_store(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    data: Option<&[u8]>,
    version: i32,
) -> Result<Stat, Error> {
    let stat = dry_run::require_permission(client, Action::Write, path).await?;
    if ![-1, stat.version].contains(&version) {
        return Err(client
            .error(Action::Write, path, Code::BadVersion.into())
            .await);
    }
    let new = desired(path, data, &[]);
    guards::require_room(client, &[Op::SetData(&new, version)]).await?;
    Ok(Stat {
        version: stat.version.wrapping_add(1),
        ..stat
    })
}

fn desired(path: &ZnodePath, data: Option<&[u8]>, acl: &[Acl]) -> DesiredZnode {
    DesiredZnode {
        path: path.prefix().to_owned(),
        data: data.map(|it| ZnodeData::Memory(it.to_vec())),
        acl: acl.into(),
        ..DesiredZnode::default()
    }
}
