//! `znode rm`: lists a subtree, asks, and deletes it from the leaves up.
//! It holds the question and the warnings, and the limits on a batch and on repeated passes.

use std::collections::HashMap;
use std::io;
use std::io::BufReader;
use std::io::BufWriter;
use std::io::Seek as _;
use std::num::NonZeroU32;
use std::time::Duration;

use tempfile::SpooledTempFile;
use tokio::time::Instant;

use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument;
use crate::poll::cancellation::interruptible;
use crate::text::text;
use crate::ui::Progress;
use crate::ui::format::units;
use crate::ui::terminal::escape;
use crate::znode::view::owner::describe_owner;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::dry_run;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::errors::CONTINUE_HINT;
use crate::znode::workflow::guards;
use crate::znode::workflow::owners;
use crate::znode::workflow::subtree_reader::WalkOptions;
use crate::znode::workflow::subtree_reader::read_subtree;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::multi::Batch;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;

/// The limits of one transaction, during which a server applies no other write.
const BATCH_ZNODES: u32 = 1_000;
const BATCH_BYTES: usize = 64 << 10;

/// The bytes of a deletion in a batch, without its path.
const REQUEST_OVERHEAD: usize = 17;

/// The number of times that the subtree is listed while clients keep adding to it.
const MAX_PASSES: usize = 5;

/// A version that no znode has. A server checks the ACL before the version, so a deletion with it tests the permission.
const IMPOSSIBLE_VERSION: i32 = -2;

/// The znodes to delete.
struct Inventory {
    /// The paths as JSON strings, children first. A long list is kept on disk.
    paths: SpooledTempFile,
    znodes: u64,
    bytes: u64,
    ephemerals: u64,
    first_ephemerals: Vec<(ZnodePath, u64)>,
    /// One child for each ACL of a parent that does not let everyone delete.
    protected: HashMap<Vec<Acl>, ZnodePath>,
}

pub(crate) struct Removal {
    pub(crate) path: ZnodePath,
    pub(crate) recursive: bool,
    pub(crate) version: Option<i32>,
    /// The most znodes to delete per second.
    pub(crate) rate: Option<NonZeroU32>,
    pub(crate) ignore_not_found: bool,
}

/// Returns the number of deleted descendants, or `None` if a missing znode was ignored.
pub(crate) async fn run(
    client: &mut ZnodeClient<'_>,
    args: &Removal,
) -> Result<Option<u64>, Error> {
    let path = &args.path;
    guards::refuse_reserved(path)?;
    if path.is_root() {
        return Err(
            Error::new(Kind::Refused, "the root znode cannot be deleted").hint(text!(
                "delete its children one by one; to list them: {}",
                client.command("ls", path)
            )),
        );
    }
    if args.ignore_not_found && current_stat(client, path).await?.is_none() {
        return Ok(None);
    }
    let stat = client.stat(path).await?;
    let obstacle = [
        (!args.recursive && 0 < stat.num_children, Code::NotEmpty),
        (
            args.version.is_some_and(|it| it != stat.version),
            Code::BadVersion,
        ),
    ];
    if let Some((_, code)) = obstacle.into_iter().find(|(applies, _)| *applies) {
        return Err(client.error(Action::Delete, path, code.into()).await);
    }
    let inventory = take_inventory(client, args, "nothing was deleted").await?;
    let mut deletion = Deletion {
        args,
        last_batch: Instant::now(),
        deleted: 0,
    };
    if client.is_dry_run {
        dry_run::warn_unless_permitted(client, Action::Delete, path).await;
        deletion.deleted = inventory.znodes;
    } else {
        client
            .confirm(&format!(
                "Delete {} at {:?}",
                count(inventory.znodes, "znode"),
                path.as_str()
            ))
            .await?;
        if current_stat(client, path)
            .await?
            .is_some_and(|it| it.czxid != stat.czxid)
        {
            return Err(Error::new(
                Kind::Refused,
                format!(
                    "nothing was deleted: znode {:?} was created anew meanwhile",
                    path.as_str()
                ),
            )
            .hint(client.command("stat", path)));
        }
        let result = interruptible(deletion.run(client, inventory)).await;
        result.map_err(|error| match deletion.deleted {
            0 => error,
            deleted => error.hint(format!(
                "{} deleted so far; {CONTINUE_HINT}",
                count(deleted, "znode")
            )),
        })?;
    }
    Ok(Some(deletion.deleted.saturating_sub(1)))
}

async fn current_stat(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
) -> Result<Option<Stat>, Error> {
    client
        .request(Action::Read, path, async |it, path| it.exists(path).await)
        .await
}

/// Walks the subtree and describes it. `consequence` begins the error if a part is not readable.
async fn take_inventory(
    client: &mut ZnodeClient<'_>,
    args: &Removal,
    consequence: &str,
) -> Result<Inventory, Error> {
    let ui = client.context.ui;
    let mut found = Inventory {
        paths: SpooledTempFile::new(4 << 20),
        znodes: 0,
        bytes: 0,
        ephemerals: 0,
        first_ephemerals: Vec::new(),
        protected: HashMap::new(),
    };
    let mut list = BufWriter::new(&mut found.paths);
    let mut append =
        |path: ZnodePath| serde_json::to_writer(&mut list, path.as_str()).map_err(spool_error);
    let mut ancestors: Vec<ZnodePath> = Vec::new();
    let mut previous_acl: Option<Vec<Acl>> = None;
    let options = WalkOptions {
        needs_acl: |stat| 0 < stat.children(),
        ..WalkOptions::recursive_if(ui, args.recursive)
    };
    let refusals = read_subtree(client, &args.path, &options, &mut |znode| {
        let stat = znode.stat.unwrap_or_default();
        let is_first_child = ancestors.len() == znode.depth;
        if let Some(acl) = std::mem::replace(&mut previous_acl, znode.acl)
            .filter(|it| is_first_child && !allows_anyone(it, Acl::DELETE))
        {
            found.protected.insert(acl, znode.path.clone());
        }
        found.znodes += 1;
        found.bytes += stat.size();
        if let Some(session) = stat.session() {
            found.ephemerals += 1;
            if found.first_ephemerals.len() < guards::SHOWN_PATHS {
                found.first_ephemerals.push((znode.path.clone(), session));
            }
        }
        ancestors
            .drain(znode.depth..)
            .rev()
            .try_for_each(&mut append)?;
        ancestors.push(znode.path);
        Ok(())
    })
    .await?;
    refusals.fail(client, consequence).await?;
    ancestors.into_iter().rev().try_for_each(append)?;
    list.rewind().map_err(spool_error)?;
    drop(list);

    ui.status(&format!(
        "{} holds {} with {} of data",
        args.path,
        count(found.znodes, "znode"),
        units::size(found.bytes)
    ));
    let owners = owners::look_up(
        client.context,
        &client.seen,
        found
            .first_ephemerals
            .iter()
            .map(|(_, session)| *session)
            .collect(),
    )
    .await;
    for (path, session) in &found.first_ephemerals {
        ui.warning(&format!(
            "{} is an ephemeral znode of a live client: {}",
            escape::name(path.as_str()),
            describe_owner(*session, &owners)
        ));
    }
    if (guards::SHOWN_PATHS as u64) < found.ephemerals {
        ui.warning(&text!(
            "{} znodes are ephemeral; to list them all: {}",
            found.ephemerals,
            client.command("find --ephemeral -o wide", &args.path)
        ));
    }
    Ok(found)
}

fn spool_error(error: impl Into<io::Error>) -> Error {
    file_argument::write_error(&std::env::temp_dir(), error.into())
}

struct Deletion<'a> {
    args: &'a Removal,
    last_batch: Instant,
    deleted: u64,
}

impl Deletion<'_> {
    async fn run(
        &mut self,
        client: &mut ZnodeClient<'_>,
        mut inventory: Inventory,
    ) -> Result<(), Error> {
        let Removal {
            path,
            recursive,
            version,
            ..
        } = self.args;
        // The root is tried first, so that a subtree is not emptied by a session that may not delete it.
        match client
            .session()
            .await?
            .delete(path.as_str(), version.unwrap_or(-1))
            .await
        {
            Ok(()) | Err(SessionError::Server(Code::NoNode)) => return Ok(()),
            Err(SessionError::Server(Code::NotEmpty)) if *recursive => {}
            Err(why) => return Err(client.error(Action::Delete, path, why).await),
        }
        let confirmed = inventory.znodes;
        for _ in 0..MAX_PASSES {
            for child in inventory.protected.values() {
                client
                    .request(Action::Delete, child, async |it, path| {
                        match it.delete(path, IMPOSSIBLE_VERSION).await {
                            Err(SessionError::Server(Code::BadVersion | Code::NoNode)) => Ok(()),
                            result => result,
                        }
                    })
                    .await?;
            }
            if self.delete_all(client, inventory).await?
                || current_stat(client, path).await?.is_none()
            {
                return Ok(());
            }
            inventory = take_inventory(client, self.args, "not all znodes were deleted").await?;
            if !client.context.ui.has_consent()
                && (0 < inventory.ephemerals
                    || confirmed + confirmed / 10 < self.deleted + inventory.znodes)
            {
                return Err(Error::new(
                    Kind::Refused,
                    format!(
                        "the subtree at {:?} has grown since you confirmed, so its new znodes \
                         were not deleted",
                        path.as_str()
                    ),
                )
                .hint(client.command("tree", path)));
            }
        }
        Err(Error::new(
            Kind::Cluster,
            format!("a client keeps creating znodes below {:?}", path.as_str()),
        )
        .hint(text!(
            "stop it first; to see what it creates: {}",
            client.command("watch -r", path)
        )))
    }

    /// Returns false if a znode has new children.
    async fn delete_all(
        &mut self,
        client: &mut ZnodeClient<'_>,
        inventory: Inventory,
    ) -> Result<bool, Error> {
        // With a rate, ten batches per second keep the load even.
        let max_znodes = self
            .args
            .rate
            .map_or(BATCH_ZNODES, |it| (it.get() / 10).clamp(1, BATCH_ZNODES))
            as usize;
        let total = self.deleted + inventory.znodes;
        let mut progress = Progress::transient(client.context.ui);
        let (mut batch, mut bytes) = (Vec::<String>::new(), 0);
        for path in serde_json::Deserializer::from_reader(BufReader::new(inventory.paths))
            .into_iter::<String>()
        {
            let path = path.map_err(spool_error)?;
            let size = path.len() + REQUEST_OVERHEAD;
            if batch.len() == max_znodes || !batch.is_empty() && BATCH_BYTES < bytes + size {
                self.delete_batch(client, &batch).await?;
                (batch, bytes) = (Vec::new(), 0);
                progress.count("deleted", || format!("{} of {total} znodes", self.deleted));
            }
            bytes += size;
            batch.push(path);
        }
        // The root is last, and is not empty if any other znode was not.
        self.delete_batch(client, &batch).await
    }

    async fn delete_batch(
        &mut self,
        client: &mut ZnodeClient<'_>,
        paths: &[String],
    ) -> Result<bool, Error> {
        if let Some(rate) = self.args.rate {
            tokio::time::sleep_until(
                self.last_batch + Duration::from_secs(paths.len() as u64) / rate.get(),
            )
            .await;
            self.last_batch = Instant::now();
        }
        let requests = paths
            .iter()
            .map(|path| Request::Delete { path, version: -1 });
        let mut batch = Batch::default();
        requests.clone().for_each(|it| batch.add(&it));
        let root = &self.args.path;
        let results = match client
            .request(Action::Delete, root, async |it, _| it.multi(&batch).await)
            .await?
        {
            None => vec![Ok(()); paths.len()],
            // One znode that has vanished or has a new child fails the whole transaction.
            Some((_, Code::NoNode | Code::NotEmpty)) => {
                client
                    .request(Action::Delete, root, async |it, _| {
                        it.call_all(requests, reply::nothing).await
                    })
                    .await?
            }
            Some((index, code)) => {
                let path = paths
                    .get(index)
                    .map_or_else(|| root.clone(), ZnodePath::from_server);
                return Err(client.error(Action::Delete, &path, code.into()).await);
            }
        };
        self.deleted += results.iter().flatten().count() as u64;
        for (path, result) in paths.iter().zip(&results) {
            if let Err(code) = *result
                && !matches!(code, Code::NoNode | Code::NotEmpty)
            {
                return Err(client
                    .error(Action::Delete, &ZnodePath::from_server(path), code.into())
                    .await);
            }
        }
        Ok(!results.contains(&Err(Code::NotEmpty)))
    }
}
