//! `znode quota`: reads and writes the znodes in which ZooKeeper keeps quotas.

use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::dry_run;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::guards;
use crate::znode::workflow::subtree_reader::Refusals;
use crate::znode::workflow::subtree_reader::WalkOptions;
use crate::znode::workflow::subtree_reader::read_subtree;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::multi::Batch;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::quota;
use crate::zookeeper::quota::Quota;
use crate::zookeeper::quota::QuotaChange;
use crate::zookeeper::quota::stored::StoredQuota;
use crate::zookeeper::quota::stored::StoredQuotas;

fn directory(path: &ZnodePath) -> ZnodePath {
    ZnodePath::from_server(format!("{}{}", quota::ROOT, path.prefix()))
}

fn limits_znode(path: &ZnodePath) -> ZnodePath {
    ZnodePath::from_server(format!("{}/{}", directory(path), quota::LIMITS))
}

/// Returns the quotas at, above and below a path.
pub(crate) async fn related(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
) -> Result<Vec<StoredQuota>, Error> {
    let root = ZnodePath::from_server(quota::ROOT);
    let quotas = client
        .request(Action::Read, &root, async |it, _| {
            StoredQuotas::read(it, path).await
        })
        .await?;
    let mut refusals = Refusals::default();
    for path in &quotas.refused {
        refusals.add(path);
    }
    refusals.fail(client, "cannot read all quotas").await?;
    Ok(quotas.readable)
}

/// Returns what the servers count for a quota. Without one, it counts the readable znodes.
pub(crate) async fn usage(client: &mut ZnodeClient<'_>, path: &ZnodePath) -> Result<Quota, Error> {
    if let Some((usage, _)) = related(client, path).await?.pop().and_then(|it| it.usage) {
        return Ok(usage);
    }
    let (options, mut count, mut bytes) = (WalkOptions::new(client.context.ui), 0, 0);
    let refusals = read_subtree(client, path, &options, &mut |znode| {
        count += 1;
        bytes += znode.stat.unwrap_or_default().size();
        Ok(())
    })
    .await?;
    if 0 < refusals.count {
        let text = "this session may not read the whole subtree, so it may exceed this quota";
        client.context.ui.warning(text);
    }
    Ok(Quota {
        count: Some(count),
        bytes: Some(bytes),
        ..Quota::default()
    })
}

pub(crate) async fn set(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    change: QuotaChange,
) -> Result<(), Error> {
    if !quota::is_possible_at(path) {
        return Err(Error::new(
            Kind::Refused,
            format!(
                "ZooKeeper cannot keep a quota for znode {:?}",
                path.as_str()
            ),
        )
        .hint("set one for each application's znode"));
    }
    client.stat(path).await?;
    let mut all = related(client, path).await?;
    if let Some(other) = all.iter().find(|it| it.path != *path) {
        return Err(Error::new(
            Kind::Refused,
            format!(
                "quotas cannot be nested, and znode {:?} has one",
                other.path.as_str()
            ),
        )
        .hint(client.command("quota rm", &other.path)));
    }
    let stored = all.pop().unwrap_or_default();
    if client.is_dry_run {
        let znode = limits_znode(path);
        let missing = guards::missing_parents(client, &znode, &[]).await?;
        let first = missing
            .first()
            .map_or(znode, |it| ZnodePath::from_server(&it.path));
        let action = stored.limits.map_or(Action::Create, |_| Action::Write);
        return dry_run::require_permission(client, action, &first)
            .await
            .map(drop);
    }
    let limits = change.applied_to(stored.limits.unwrap_or_default().0);
    write(client, &directory(path), &stored, limits).await
}

async fn write(
    client: &mut ZnodeClient<'_>,
    directory: &ZnodePath,
    stored: &StoredQuota,
    limits: Quota,
) -> Result<(), Error> {
    let open = vec![Acl::world(Acl::ALL)];
    let acl = if client.is_anonymous() {
        open.clone()
    } else if client.flags.superuser {
        // The superuser needs no entry, and a copy of the data must not admit the source's.
        vec![Acl::world(Acl::READ)]
    } else {
        [vec![Acl::world(Acl::READ)], client.own_acl(Acl::ALL).await?].concat()
    };
    // Other users must be able to add their own quotas below the same parent.
    let shared = if client.flags.superuser { &acl } else { &open };
    client
        .ensure_path(&directory.parent().unwrap_or_default(), shared)
        .await?;
    client.ensure_path(directory, &acl).await?;
    let [limits_path, usage_path] =
        [quota::LIMITS, quota::USAGE].map(|it| format!("{directory}/{it}"));
    let [limits, usage] = [
        limits,
        Quota {
            count: Some(0),
            bytes: Some(0),
            ..Quota::default()
        },
    ]
    .map(|it| it.to_string().into_bytes());
    let create = |path, data| Request::Create {
        path,
        data: Some(data),
        acl: &acl,
        mode: CreateMode::Persistent,
    };
    let mut batch = Batch::default();
    batch.add(&match stored.limits {
        Some((_, version)) => Request::SetData {
            path: &limits_path,
            data: Some(&limits),
            version,
        },
        None => create(&limits_path, &limits),
    });
    // The servers count the existing znodes when this one is created.
    if stored.usage.is_none() {
        batch.add(&create(&usage_path, &usage));
    }
    commit(client, directory, &batch).await?;
    // zkCli and anonymous sessions leave these znodes open.
    for path in [directory.as_str(), &limits_path, &usage_path].map(ZnodePath::from_server) {
        let (old, stat) = client.acl(&path).await?;
        if old == open && acl != open {
            client
                .request(Action::SetAcl, &path, async |it, path| {
                    it.set_acl(path, &acl, stat.aversion).await
                })
                .await?;
        }
    }
    Ok(())
}

async fn commit(
    client: &mut ZnodeClient<'_>,
    directory: &ZnodePath,
    batch: &Batch,
) -> Result<(), Error> {
    client
        .request(Action::Write, directory, async |it, _| {
            it.multi(batch)
                .await?
                .map_or(Ok(()), |(_, code)| Err(code.into()))
        })
        .await
}

pub(crate) async fn remove(client: &mut ZnodeClient<'_>, path: &ZnodePath) -> Result<(), Error> {
    let directory = directory(path);
    let Some(stored) = related(client, path)
        .await?
        .into_iter()
        .find(|it| it.path == *path)
    else {
        return Err(Error::new(
            Kind::NotFound,
            format!("znode {:?} has no quota", path.as_str()),
        )
        .hint(client.command("quota get", path)));
    };
    if client.is_dry_run {
        return dry_run::require_permission(client, Action::Delete, &limits_znode(path))
            .await
            .map(drop);
    }
    let mut batch = Batch::default();
    for (name, part) in [(quota::LIMITS, stored.limits), (quota::USAGE, stored.usage)] {
        if let Some((_, version)) = part {
            batch.add(&Request::Delete {
                path: &format!("{directory}/{name}"),
                version,
            });
        }
    }
    commit(client, &directory, &batch).await?;
    // Ancestors that lead to another quota are not empty, and stay.
    for empty in std::iter::successors(Some(directory), ZnodePath::parent)
        .take_while(|it| it.as_str() != quota::ROOT)
    {
        if client
            .session()
            .await?
            .delete(empty.as_str(), -1)
            .await
            .is_err()
        {
            break;
        }
    }
    Ok(())
}
