//! `znode cp`: reads the whole source, compares it with the destination, and writes what differs.
//! It holds the command's warnings, its list of changes and its confirmation questions.

use std::collections::HashSet;
use std::path::Path;
use std::path::PathBuf;
use std::sync::Arc;

use crate::backup::WITHOUT_COUNTERS;
use crate::backup::skip_large_sequence_gaps;
use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::poll::cancellation::interruptible;
use crate::ui::Progress;
use crate::ui::format::serialize::RenderError;
use crate::ui::terminal::escape;
use crate::workflow::batched_writes;
use crate::workflow::existing_znodes;
use crate::znode::flags::exclusion::Exclusion;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::dry_run;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::errors::CONTINUE_HINT;
use crate::znode::workflow::guards;
use crate::znode::workflow::inheritance;
use crate::znode::workflow::local_files;
use crate::znode::workflow::local_files::FileState;
use crate::znode::workflow::sequence_counters;
use crate::znode::workflow::subtree_reader::WalkOptions;
use crate::znode::workflow::subtree_reader::note_not_atomic;
use crate::znode::workflow::subtree_reader::read_subtree;
use crate::znode::zookeeper::directory_format;
use crate::znode::zookeeper::directory_format::LocalContent;
use crate::znode::zookeeper::directory_format::LocalEntry;
use crate::znode::zookeeper::sequence_gaps;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::acl_text;
use crate::zookeeper::error::Code;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::subtree_requests;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::Op;
use crate::zookeeper::snapshot::subtree_requests::ZnodeState;
use crate::zookeeper::snapshot::subtree_requests::plan_ops;
use crate::zookeeper::snapshot::znode::parent;
use crate::zookeeper::znode_data::DataStore;
use crate::zookeeper::znode_data::ZnodeData;

/// The number of znodes from which clients are likely to write while the source is read.
const LONG_WALK: usize = 1_000;

#[derive(Clone, Debug)]
pub(crate) enum CopyLocation {
    /// A znode, and whether its path ended with a slash.
    Znode(ZnodePath, bool),
    Local(PathBuf),
}

pub(crate) struct CopyOptions {
    pub(crate) copy_from: CopyLocation,
    pub(crate) copy_to: CopyLocation,
    pub(crate) recursive: bool,
    pub(crate) exclude: Vec<Exclusion>,
    /// The ACL of new znodes, as the user wrote it.
    pub(crate) acl: Option<String>,
}

pub(crate) struct Copied {
    /// The number of znodes in the source.
    pub(crate) total: usize,
    pub(crate) destination: CopyLocation,
    pub(crate) changes: Changes,
}

pub(crate) struct Changes {
    pub(crate) created: usize,
    pub(crate) overwritten: usize,
}

pub(crate) async fn run(client: &mut ZnodeClient<'_>, args: &CopyOptions) -> Result<Copied, Error> {
    validate(args)?;
    let acl: Option<Arc<[Acl]>> = match &args.acl {
        Some(text) => Some(guards::resolve_acl(client, text, &[]).await?.into()),
        None => None,
    };
    let mut znodes = match &args.copy_from {
        CopyLocation::Znode(path, _) => read_znodes(client, path, args).await?,
        CopyLocation::Local(root) => directory_format::to_znodes(local_files::read_all(
            client.context.ui,
            root,
            &args.exclude,
        )?)
        .map_err(|(path, why)| {
            Error::new(
                Kind::Usage,
                format!("cannot copy {}", root.join(path).display()),
            )
            .caused_by(why)
        })?,
    };
    if let Some(acl) = &acl {
        for znode in &mut znodes {
            znode.acl = acl.clone();
        }
    }
    let total = znodes.len();
    let (destination, changes) = match &args.copy_to {
        CopyLocation::Znode(path, has_slash) => {
            let path = if *has_slash && !args.recursive {
                child_named_after(&args.copy_from, path)?
            } else {
                path.clone()
            };
            let changes = upload(client, &path, znodes, acl.as_deref()).await?;
            (CopyLocation::Znode(path, false), changes)
        }
        CopyLocation::Local(path) => {
            client.close().await;
            (
                args.copy_to.clone(),
                download(client, args, path, znodes).await?,
            )
        }
    };
    Ok(Copied {
        total,
        destination,
        changes,
    })
}

fn child_named_after(source: &CopyLocation, parent: &ZnodePath) -> Result<ZnodePath, Error> {
    let name = match source {
        CopyLocation::Znode(path, _) => path.name(),
        CopyLocation::Local(path) => path
            .file_name()
            .and_then(|it| it.to_str())
            .unwrap_or_default(),
    };
    parent.child(name).map_err(|why| {
        Error::new(Kind::Usage, "the source's name cannot name a znode")
            .caused_by(why)
            .hint("add a name to the destination")
    })
}

fn validate(args: &CopyOptions) -> Result<(), Error> {
    let usage = |text: &str, hint: &str| Err(Error::new(Kind::Usage, text).hint(hint));
    match (&args.copy_from, &args.copy_to) {
        (CopyLocation::Local(_), CopyLocation::Local(_)) => usage(
            "neither the source nor the destination is a znode",
            "write a znode as zk:/PATH",
        ),
        (CopyLocation::Local(path), _) if path.is_dir() && !args.recursive => {
            usage(&format!("{} is a directory", path.display()), "add -r")
        }
        (CopyLocation::Znode(from, _), CopyLocation::Znode(to, _))
            if args.recursive && (to.is_within(from) || from.is_within(to)) =>
        {
            usage(
                "the source and the destination overlap",
                "copy to a directory first, and from there to the destination",
            )
        }
        (_, CopyLocation::Znode(to, _)) => guards::refuse_reserved(to),
        _ => Ok(()),
    }
}

/// Returns the znodes with paths relative to `root`.
async fn read_znodes(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    args: &CopyOptions,
) -> Result<Vec<DesiredZnode>, Error> {
    let (ui, recursive) = (client.context.ui, args.recursive);
    let is_skipped = |path: &ZnodePath| {
        let relative = path.prefix()[root.prefix().len()..].strip_prefix('/');
        path.is_reserved() && !root.is_reserved()
            || relative.is_some_and(|path| args.exclude.iter().any(|it| it.matches(path)))
    };
    let options = WalkOptions {
        skips: &is_skipped,
        needs_acl: |_| true,
        needs_data: &|_, _| true,
        ..WalkOptions::recursive_if(ui, recursive)
    };
    let (mut znodes, mut ephemerals) = (Vec::<DesiredZnode>::new(), 0_u64);
    let mut store = DataStore::default();
    let refusals = read_subtree(client, root, &options, &mut |znode| {
        let (stat, path) = (
            znode.stat.unwrap_or_default(),
            &znode.path.prefix()[root.prefix().len()..],
        );
        if path.matches('/').count() != znode.depth {
            return Err(Error::new(
                Kind::Cluster,
                format!(
                    "nothing was copied: the server sent the invalid path {:?}",
                    znode.path.as_str()
                ),
            ));
        }
        let lacks_children = !recursive && 0 < stat.children();
        if lacks_children {
            ui.warning(&format!("the children of {root} are not copied without -r"));
        }
        if 0 < znode.depth && stat.session().is_some() {
            ephemerals += 1;
        } else if !is_skipped(&znode.path) {
            let data = znode.data.map(|it| store.keep(it)).transpose();
            let acl = znode.acl.unwrap_or_default();
            let same = znodes.last().filter(|it| *it.acl == acl);
            znodes.push(DesiredZnode {
                path: path.to_owned(),
                data: data.map_err(spill_error)?,
                acl: same.map_or_else(|| acl.into(), |it| it.acl.clone()),
                children: if lacks_children {
                    0
                } else {
                    subtree_requests::children(&stat)
                },
                is_ancestor: false,
                ..DesiredZnode::default()
            });
        }
        Ok(())
    })
    .await?;
    refusals.fail(client, "nothing was copied").await?;
    sequence_gaps::omit_implied(&mut znodes);
    if 0 < ephemerals {
        ui.status(&format!("{} skipped", count(ephemerals, "ephemeral znode")));
    }
    if LONG_WALK <= znodes.len() {
        note_not_atomic(ui);
    }
    Ok(znodes)
}

fn spill_error(why: std::io::Error) -> Error {
    let text = format!(
        "nothing was copied: cannot write a temporary file in {}",
        std::env::temp_dir().display()
    );
    Error::new(Kind::Usage, text)
        .caused_by(why)
        .hint("set TMPDIR to a directory with room for the data")
}

fn has_hidden_hash(znode: &DesiredZnode) -> bool {
    znode
        .acl
        .iter()
        .any(|it| acl_text::masked_user(it).is_some())
}

async fn upload(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    mut znodes: Vec<DesiredZnode>,
    acl: Option<&[Acl]>,
) -> Result<Changes, Error> {
    let context = client.context;
    for znode in &mut znodes {
        znode.path.insert_str(0, root.prefix());
        guards::refuse_reserved(&ZnodePath::from_server(&znode.path))?;
    }
    if let Some((size, path)) = znodes
        .iter()
        .filter_map(|it| Some((it.data.as_ref()?.size(), &it.path)))
        .max_by_key(|(size, path)| size + path.len())
    {
        guards::require_fit(client, path, size).await?;
    }
    let existing = client
        .request(Action::Read, root, async |it, _| {
            existing_znodes::scan(context.ui, it, &znodes, None).await
        })
        .await?;
    if let Some(path) = &existing.refused {
        return Err(client.error(Action::Read, path, Code::NoAuth.into()).await);
    }
    if let Some(path) = &existing.ephemeral {
        return Err(Error::new(
            Kind::Refused,
            format!(
                "nothing was copied: znode {:?} is ephemeral, and belongs to a live client",
                path.as_str()
            ),
        )
        .hint(client.command("stat", path)));
    }
    inheritance::complete(client, &mut znodes, &existing.states).await?;
    let mut parents = guards::missing_parents(client, root, acl.unwrap_or_default()).await?;
    let missing = vec![ZnodeState::Missing; parents.len()];
    inheritance::complete(client, &mut parents, &missing).await?;
    let ops = plan_ops(&znodes, &existing.states);
    let planned = ops.len();
    let mut ops = skip_large_sequence_gaps(context, ops);
    sequence_counters::skip_forbidden(client, root, &mut ops).await?;
    sequence_counters::limit_total(context.ui, &mut ops);
    let created: Vec<&DesiredZnode> = ops
        .iter()
        .filter_map(|op| match op {
            Op::Create(znode) => Some(*znode),
            _ => None,
        })
        .collect();
    require_usable_acls(client, &created)?;
    let all: Vec<Op<'_>> = parents
        .iter()
        .map(Op::Create)
        .chain(ops.iter().cloned())
        .collect();
    let changes = Changes {
        created: created.len(),
        overwritten: announce(client, &all),
    };
    guards::require_room(client, &all).await?;
    if client.is_dry_run {
        if let Some(op) = all.first() {
            let action = match op {
                Op::SetData(..) => Action::Write,
                _ => Action::Create,
            };
            dry_run::warn_unless_permitted(client, action, &ZnodePath::from_server(op.path()))
                .await;
        }
        return Ok(changes);
    }
    if ops.len() < planned {
        client.ask(WITHOUT_COUNTERS).await?;
    }
    if 0 < changes.overwritten {
        client
            .confirm(&format!(
                "Overwrite the data of {} at {:?}",
                count(changes.overwritten, "znode"),
                root.as_str()
            ))
            .await?;
    }
    let work = async {
        if let Some(parent) = parents.last() {
            client
                .ensure_path(&ZnodePath::from_server(&parent.path), &parent.acl)
                .await?;
        }
        write_znodes(client, &ops).await.map(|()| changes)
    };
    interruptible(work)
        .await
        .map_err(|error| error.hint(CONTINUE_HINT))
}

async fn write_znodes(client: &mut ZnodeClient<'_>, ops: &[Op<'_>]) -> Result<(), Error> {
    let ui = client.context.ui;
    let Err(failed) = batched_writes::apply(ui, client.session().await?, ops).await? else {
        return Ok(());
    };
    let is_overwrite = ops
        .iter()
        .any(|it| matches!(it, Op::SetData(..)) && it.path() == failed.path);
    let action = if is_overwrite {
        Action::Write
    } else {
        Action::Create
    };
    Err(client
        .error(action, &ZnodePath::from_server(failed.path), failed.cause)
        .await)
}

async fn download(
    client: &mut ZnodeClient<'_>,
    args: &CopyOptions,
    root: &Path,
    mut znodes: Vec<DesiredZnode>,
) -> Result<Changes, Error> {
    let ui = client.context.ui;
    let entries = if let Some(znode) = znodes.pop_if(|_| !args.recursive) {
        let name = match &args.copy_from {
            CopyLocation::Znode(path, _)
                if root.is_dir() && directory_format::is_safe_file_name(path.name()) =>
            {
                path.name()
            }
            _ => "",
        };
        vec![LocalEntry {
            path: name.into(),
            is_private: !allows_anyone(&znode.acl, Acl::READ),
            content: LocalContent::File(znode.data.unwrap_or(ZnodeData::Memory(Vec::new()))),
        }]
    } else {
        if znodes.iter().any(has_hidden_hash) {
            ui.warning(&format!(
                "the server hid password hashes in some ACLs; {} copies them too",
                client.privileged_flags()
            ));
        }
        directory_format::to_files(znodes).map_err(RenderError::from)?
    };
    let states: Vec<FileState> = entries
        .iter()
        .map(|it| local_files::compare(root, it))
        .collect::<Result<_, _>>()?;
    let differing = || {
        entries
            .iter()
            .zip(&states)
            .filter_map(|(entry, state)| (*state == FileState::Differs).then_some(entry))
    };
    let paths: HashSet<&Path> = entries.iter().map(|it| it.path.as_path()).collect();
    differing().try_for_each(|it| local_files::refuse_orphans(root, it, &paths))?;
    let overwritten = announce_paths(
        client,
        "overwrite",
        differing().map(|it| local_files::location(root, it).display().to_string()),
    );
    let created = entries
        .iter()
        .zip(&states)
        .filter(|(entry, state)| **state == FileState::Missing && entry.is_znode())
        .map(|(entry, _)| local_files::location(root, entry).display().to_string());
    let created = announce_creations(client, created);
    if client.is_dry_run {
        return Ok(Changes {
            created,
            overwritten,
        });
    }
    if 0 < overwritten {
        let files = count(overwritten, "file");
        let question = format!("Overwrite {files} at {}?", root.display());
        client.ask(&question).await?;
    }
    let work = async {
        let mut progress = Progress::transient(ui);
        for (index, (entry, state)) in entries.iter().zip(states).enumerate() {
            // This lets a signal end the copy between two files.
            tokio::task::yield_now().await;
            local_files::write(root, entry, state)?;
            progress.count("written", || format!("{}%", index * 100 / entries.len()));
        }
        Ok(Changes {
            created,
            overwritten,
        })
    };
    client
        .while_waiting(interruptible(work))
        .await
        .map_err(|error: Error| error.hint(CONTINUE_HINT))
}

/// Names the writes, and returns the number of overwritten znodes.
fn announce(client: &ZnodeClient<'_>, ops: &[Op<'_>]) -> usize {
    let skipped: u64 = ops
        .iter()
        .filter(|it| matches!(it, Op::AdvanceCounter(..)))
        .map(|it| u64::from(it.times()))
        .sum();
    if 0 < skipped {
        client.context.ui.status(&format!(
            "to keep the sequence counters, a child is created and deleted {}",
            count(skipped, "time")
        ));
    }
    let path = |op: &Op<'_>| ZnodePath::from_server(op.path()).to_string();
    let created = ops.iter().filter(|it| matches!(it, Op::Create(_)));
    announce_creations(client, created.map(path));
    let overwritten = ops.iter().filter(|it| matches!(it, Op::SetData(..)));
    announce_paths(client, "overwrite", overwritten.map(path))
}

/// Counts new paths, and names them in a dry run.
fn announce_creations(client: &ZnodeClient<'_>, paths: impl Iterator<Item = String>) -> usize {
    if client.is_dry_run {
        announce_paths(client, "create", paths)
    } else {
        paths.count()
    }
}

/// Counts paths and names the first ones, or all in a dry run.
fn announce_paths(
    client: &ZnodeClient<'_>,
    verb: &str,
    paths: impl Iterator<Item = String>,
) -> usize {
    let mut total: usize = 0;
    for path in paths {
        if total < guards::SHOWN_PATHS || client.is_dry_run {
            client
                .context
                .ui
                .status(&format!("to {verb}: {}", escape::name(&path)));
        }
        total += 1;
    }
    total
}

fn require_usable_acls(client: &ZnodeClient<'_>, created: &[&DesiredZnode]) -> Result<(), Error> {
    if let Some(znode) = created.iter().find(|it| has_hidden_hash(it)) {
        let text = format!(
            "nothing was copied: the server hid a password hash in the ACL for znode {:?}, so the copy would lock that user out",
            znode.path
        );
        let hint = format!(
            "read the source with {}, or add --acl",
            client.privileged_flags()
        );
        return Err(Error::new(Kind::Refused, text).hint(hint));
    }
    let parents: HashSet<&str> = created.iter().filter_map(|it| parent(&it.path)).collect();
    for znode in created
        .iter()
        .filter(|it| parents.contains(it.path.as_str()))
    {
        guards::require_children_allowed(client, &znode.acl)?;
    }
    Ok(())
}
