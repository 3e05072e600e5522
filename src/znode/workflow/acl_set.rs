//! `znode acl set`: replaces an ACL, or those of a subtree until a pass finds nothing to change.
//! It holds the limit on passes, the confirmation question and the warning of a lock-out.

use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::poll::cancellation::interruptible;
use crate::ui::Progress;
use crate::ui::terminal::escape;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::dry_run;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::errors::CONTINUE_HINT;
use crate::znode::workflow::guards;
use crate::znode::workflow::stale_hashes;
use crate::znode::workflow::subtree_reader::read_acls;
use crate::zookeeper::acl_edit::names_user;
use crate::zookeeper::acl_text;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::subtree_requests::children;
use crate::zookeeper::user_acls::Mismatch;
use crate::zookeeper::user_acls::revoked_user;

/// The number of ACLs that are written between two checks for an error.
const BATCH: usize = 128;

/// Differences after this many passes come from a client that does not stop.
const MAX_PASSES: usize = 10;

/// A znode whose ACL is to be replaced, as it was listed.
struct Target {
    path: ZnodePath,
    version: i32,
    counter: i32,
}

pub(crate) struct AclChange<'a> {
    pub(crate) path: &'a ZnodePath,
    /// The entries as the user wrote them.
    pub(crate) acl: &'a str,
    pub(crate) recursive: bool,
    pub(crate) version: Option<i32>,
}

/// Returns the number of changed ACLs.
pub(crate) async fn run(
    client: &mut ZnodeClient<'_>,
    args: &AclChange<'_>,
) -> Result<usize, Error> {
    let (ui, root) = (client.context.ui, args.path);
    guards::refuse_reserved(root)?;
    let (existing, replaces_hash) = hashes_to_keep(client, args).await?;
    let acl = guards::resolve_acl(client, args.acl, &existing).await?;
    let mut targets: Vec<Target> = Vec::new();
    let refusals = read_acls(client, root, args.recursive, &mut |path, old, stat| {
        if !path.is_reserved() && (old != acl || args.version.is_some()) {
            if targets.len() < guards::SHOWN_PATHS {
                ui.status(&format!(
                    "the old ACL of {} is {}",
                    escape::name(path.as_str()),
                    acl_text::format(&old)
                ));
            }
            targets.push(Target {
                path,
                version: args.version.unwrap_or(stat.aversion),
                counter: children(&stat),
            });
        }
    })
    .await?;
    refusals.fail(client, "nothing was changed").await?;
    let mut changed = targets.len();
    if let Some(first) = targets.first().filter(|_| client.is_dry_run) {
        warn_of_lock_out(client, &acl);
        dry_run::warn_unless_permitted(client, Action::SetAcl, &first.path).await;
    } else if 0 < changed {
        if warn_of_lock_out(client, &acl) || replaces_hash || args.recursive {
            client
                .confirm(&format!(
                    "Replace {} at {:?}",
                    count(changed, "ACL"),
                    root.as_str()
                ))
                .await?;
        }
        if args.recursive {
            let hint = format!(
                "some ACLs may have changed; {CONTINUE_HINT}, with a login that the old and the new ACL allow"
            );
            changed = interruptible(write_subtree(client, root, targets, &acl))
                .await
                .map_err(|error| error.hint(hint))?;
        } else {
            interruptible(write_acls(client, root, &targets, &acl)).await?;
        }
    }
    Ok(changed)
}

/// Returns the entries of the current ACL for which an `x` may stand, and whether a stale one was left out.
async fn hashes_to_keep(
    client: &mut ZnodeClient<'_>,
    args: &AclChange<'_>,
) -> Result<(Vec<Acl>, bool), Error> {
    let (ui, typed) = (client.context.ui, guards::parse_acl(args.acl)?);
    let masked: Vec<&str> = typed.iter().filter_map(acl_text::masked_user).collect();
    let mut entries = if masked.is_empty() {
        Vec::new()
    } else {
        client.acl(args.path).await?.0
    };
    entries.retain(|it| it.scheme == "digest" && masked.iter().any(|user| names_user(it, user)));
    if entries.is_empty() || client.seen.is_third_party() {
        return Ok((entries, false));
    }
    let (users, warning) = stale_hashes::read_users(client.context, &client.seen.name).await;
    if let Some(text) = warning {
        ui.warning(&text);
    }
    // The entry that a deletion left does not stand for a new user of that name.
    entries.retain(|it| revoked_user(it).is_none_or(|user| !users.digest_ids.contains_key(user)));
    let before = entries.len();
    entries.retain(|entry| {
        let Some((user, mismatch)) = users.mismatch(entry) else {
            return true;
        };
        let is_kept = mismatch == Mismatch::DeletedUser || client.is_named_by(entry);
        let effect = if is_kept {
            "x keeps that hash"
        } else {
            "x stands for the Secret's password, so clients with the other one lose access"
        };
        ui.warning(&format!(
            "{}; {effect}",
            stale_hashes::describe(args.path, user, mismatch)
        ));
        is_kept
    });
    let has_stale = entries.len() < before;
    Ok((entries, has_stale))
}

/// Returns whether there was a reason to warn.
fn warn_of_lock_out(client: &ZnodeClient<'_>, acl: &[Acl]) -> bool {
    let text = if acl.iter().all(|it| it.perms & Acl::ADMIN == 0) {
        "no entry has the permission a, so only the superuser can change this ACL again"
    } else if [Acl::READ, Acl::ADMIN]
        .iter()
        .any(|it| !guards::is_granted(client, acl, *it))
    {
        "this session will lose the permission to read the znode or to change its ACL"
    } else {
        return false;
    };
    client.context.ui.warning(text);
    true
}

/// Writes and lists again until no ACL differs. Returns the number of changes.
async fn write_subtree(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    mut targets: Vec<Target>,
    acl: &[Acl],
) -> Result<usize, Error> {
    let (mut changed, mut stored) = (0, acl.to_vec());
    for _ in 0..MAX_PASSES {
        let has_new_children = write_acls(client, root, &targets, acl).await?;
        changed += targets.len();
        let read = client
            .session()
            .await?
            .get_data_or_null(root.as_str())
            .await;
        if matches!(read, Err(SessionError::Server(Code::NoAuth))) {
            return finish_unverified(client, has_new_children).map(|()| changed);
        }
        // A server expands the auth scheme and can hide hashes, so the others are compared with what it shows for the root.
        let (shown, stat) = client.acl(root).await?;
        if targets
            .first()
            .is_some_and(|it| it.path == *root && it.version.wrapping_add(1) == stat.aversion)
        {
            stored = shown;
        }
        targets.clear();
        let refusals = read_acls(client, root, true, &mut |path, old, stat| {
            let is_same = old.iter().all(|it| stored.contains(it))
                && stored.iter().all(|it| old.contains(it));
            if !is_same && !path.is_reserved() {
                targets.push(Target {
                    path,
                    version: stat.aversion,
                    counter: children(&stat),
                });
            }
        })
        .await?;
        refusals.fail(client, "not all ACLs were replaced").await?;
        if targets.is_empty() {
            return Ok(changed);
        }
    }
    let text = format!(
        "clients keep writing other ACLs: {MAX_PASSES} passes left {} to change, such as {:?}",
        count(targets.len(), "znode"),
        targets.first().map_or(root, |it| &it.path).as_str()
    );
    Err(Error::new(Kind::Refused, text).hint(
        "ACLs are not inherited, so stop those clients or let them create znodes with the new ACL",
    ))
}

/// Ends a change that took the session's own permission to list the subtree.
fn finish_unverified(client: &ZnodeClient<'_>, has_new_children: bool) -> Result<(), Error> {
    let flags = client.privileged_flags();
    if has_new_children {
        let text = "clients created znodes meanwhile, and this session may no longer list them to replace their ACLs";
        return Err(Error::new(Kind::Refused, text).hint(format!("use {flags}")));
    }
    client.context.ui.warning(&format!(
        "the subtree was not listed again for new znodes, because this session may no longer read \
         it; to check, repeat the command with {flags}"
    ));
    Ok(())
}

/// Returns whether a target got a child between its listing and its change.
async fn write_acls(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    targets: &[Target],
    acl: &[Acl],
) -> Result<bool, Error> {
    let (mut progress, mut has_new_children) = (Progress::transient(client.context.ui), false);
    for (index, batch) in targets.chunks(BATCH).enumerate() {
        progress.count("changed", || {
            format!("{} of {} ACLs", index * BATCH, targets.len())
        });
        let requests = batch.iter().map(|it| Request::SetAcl {
            path: it.path.as_str(),
            acl,
            version: it.version,
        });
        let results = client
            .request(Action::SetAcl, root, async |it, _| {
                it.call_all(requests, reply::stat).await
            })
            .await?;
        for (target, result) in batch.iter().zip(results) {
            match result {
                Ok(stat) => {
                    has_new_children |= 0 < stat.children() && children(&stat) != target.counter;
                }
                Err(Code::NoNode) if target.path != *root => {}
                Err(code) => {
                    return Err(client
                        .error(Action::SetAcl, &target.path, code.into())
                        .await);
                }
            }
        }
    }
    Ok(has_new_children)
}
