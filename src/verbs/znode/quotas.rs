//! `znode quota`: reads and writes the znodes in which ZooKeeper keeps quotas.

use crate::cluster::server::admin_report::access_settings;
use crate::engine::plan_output::print_view;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::verbs::znode::args::PathArgs;
use crate::verbs::znode::args::SetQuotaArgs;
use crate::verbs::znode::args::SubtreeArgs;
use crate::view::znode::quotas::QuotaList;
use crate::view::znode::quotas::QuotaView;
use crate::workflow::znode::client::ZnodeClient;
use crate::workflow::znode::errors::Action;
use crate::workflow::znode::subtree_reader::Refusals;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::multi::Batch;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::quota;
use crate::zookeeper::quota::Quota;
use crate::zookeeper::quota::stored::StoredQuota;
use crate::zookeeper::quota::stored::StoredQuotas;

fn directory(path: &ZnodePath) -> ZnodePath {
    ZnodePath::from_server(format!("{}{}", quota::ROOT, path.prefix()))
}

/// Returns the quotas at, above and below a path.
async fn related(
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

/// Returns whether the server enforces quotas, and warns unless it does.
async fn check_enforcement(client: &mut ZnodeClient<'_>) -> Result<Option<bool>, Error> {
    let enforced = client
        .ask_admin_server(async |it| access_settings(it).await)
        .await?
        .map(|it| it.enforces_quotas);
    let context = client.context;
    match enforced {
        Some(true) => {}
        Some(false) => {
            context
                .ui
                .warning("the servers do not enforce quotas, because they lack enforceQuota=true");
            if !client.seen.is_third_party() {
                context.ui.hint(&context.in_namespace(&format!("to enforce them, with a rolling restart: kubectl zk update {} --config enforceQuota=true", client.seen.name)));
            }
        }
        None => context.ui.warning(
            "it is unknown whether the servers enforce quotas; they need enforceQuota=true",
        ),
    }
    Ok(enforced)
}

pub(super) async fn get(client: &mut ZnodeClient<'_>, args: &SubtreeArgs) -> Result<(), Error> {
    let all = related(client, &args.path).await?;
    let items: Vec<QuotaView> = all
        .iter()
        .filter_map(|it| {
            Some(QuotaView::new(
                &it.path,
                it.limits?.0,
                it.usage.unwrap_or_default().0,
            ))
        })
        .collect();
    if items.is_empty() && args.output.is_human_readable() {
        client.context.ui.status(&format!(
            "there is no quota at, above or below {}",
            args.path
        ));
        return Ok(());
    }
    let enforced = check_enforcement(client).await?;
    print_view(
        client.context,
        &args.output,
        &QuotaList::new(items, enforced),
    )
}

pub(super) async fn set(client: &mut ZnodeClient<'_>, args: &SetQuotaArgs) -> Result<(), Error> {
    let path = &args.path;
    if path.is_root()
        || path.is_reserved()
        || path
            .as_str()
            .split('/')
            .any(|it| matches!(it, quota::LIMITS | quota::USAGE))
    {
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
    let mut limits = stored.limits.unwrap_or_default().0;
    // A hard limit would hide a new soft one, so each replaces the other.
    let soft_and_hard = |limit: u64| {
        if args.hard {
            (None, Some(limit))
        } else {
            (Some(limit), None)
        }
    };
    if let Some(limit) = args.count {
        (limits.count, limits.hard_count) = soft_and_hard(limit.get().into());
    }
    if let Some(limit) = args.bytes {
        (limits.bytes, limits.hard_bytes) = soft_and_hard(limit);
    }
    write(client, &directory(path), &stored, limits).await?;
    client.report(&format!("quota of {path} set"))?;
    let usage = related(client, path)
        .await?
        .pop()
        .and_then(|it| it.usage)
        .unwrap_or_default()
        .0;
    if args
        .count
        .is_some_and(|it| Some(it.get().into()) < usage.count)
        || args.bytes.is_some_and(|it| Some(it) < usage.bytes)
    {
        client
            .context
            .ui
            .warning("the subtree already exceeds this quota");
    }
    if client.is_anonymous() {
        client.context.ui.warning(
            "any client can change this quota, because it was not set with --superuser or --login",
        );
    }
    check_enforcement(client).await.map(drop)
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
    } else {
        [vec![Acl::world(Acl::READ)], client.own_acl(Acl::ALL).await?].concat()
    };
    client
        .ensure_path(&directory.parent().unwrap_or_default(), &open)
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

pub(super) async fn remove(client: &mut ZnodeClient<'_>, args: &PathArgs) -> Result<(), Error> {
    let (path, directory) = (&args.path, directory(&args.path));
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
    client.report(&format!("quota of {path} removed"))
}
