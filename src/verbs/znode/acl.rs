//! `znode acl`: shows, replaces and audits ACLs.

use crate::cluster::server::admin_report::access_settings;
use crate::engine::plan_output::print_view;
use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::poll::cancellation::interruptible;
use crate::ui::Progress;
use crate::ui::terminal::escape;
use crate::verbs::znode::args::GetAclArgs;
use crate::verbs::znode::args::SetAclArgs;
use crate::verbs::znode::args::SubtreeArgs;
use crate::verbs::znode::client::ZnodeClient;
use crate::verbs::znode::errors::Action;
use crate::verbs::znode::errors::CONTINUE_HINT;
use crate::verbs::znode::guards;
use crate::verbs::znode::subtree_reader::Refusals;
use crate::verbs::znode::subtree_reader::WalkOptions;
use crate::verbs::znode::subtree_reader::note_not_atomic;
use crate::verbs::znode::subtree_reader::read_subtree;
use crate::view::znode::acls::AclList;
use crate::view::znode::acls::AclView;
use crate::view::znode::acls::AuditRow;
use crate::view::znode::acls::AuditView;
use crate::zookeeper::acl_audit;
use crate::zookeeper::acl_text;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::stat_and_acl::Acl;

/// The number of ACLs that are written between two checks for an error.
const BATCH: usize = 128;

fn entries(acl: &[Acl]) -> Vec<String> {
    acl.iter().map(acl_text::format_entry).collect()
}

/// Visits the readable ACLs. A single ACL is read directly, because the permission `a` allows that but no walk.
async fn read_acls(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    recursive: bool,
    visit: &mut dyn FnMut(ZnodePath, Vec<Acl>, i32),
) -> Result<Refusals, Error> {
    if !recursive {
        let (acl, stat) = client.acl(root).await?;
        visit(root.clone(), acl, stat.aversion);
        return Ok(Refusals::default());
    }
    let options = WalkOptions {
        needs_acl: |_| true,
        ..WalkOptions::new(client.context.ui)
    };
    read_subtree(client, root, &options, &mut |znode| {
        if let Some((acl, stat)) = znode.acl.zip(znode.stat) {
            visit(znode.path, acl, stat.aversion);
        }
        Ok(())
    })
    .await
}

pub(super) async fn get(client: &mut ZnodeClient<'_>, args: &GetAclArgs) -> Result<(), Error> {
    let mut items: Vec<AclView> = Vec::new();
    let refusals = read_acls(
        client,
        &args.path,
        args.recursive,
        &mut |path, acl, aversion| {
            items.push(AclView {
                path: path.to_string(),
                acl: entries(&acl),
                aversion,
            });
        },
    )
    .await?;
    print_view(
        client.context,
        &args.output,
        &AclList::new(items, refusals.count),
    )?;
    if args.recursive {
        note_not_atomic(client.context.ui);
    }
    refusals.report(client).await
}

pub(super) async fn set(client: &mut ZnodeClient<'_>, args: &SetAclArgs) -> Result<(), Error> {
    let (ui, root) = (client.context.ui, &args.path);
    guards::refuse_reserved(root)?;
    let has_masked_hash = guards::parse_acl(&args.acl)?
        .iter()
        .any(|it| acl_text::masked_user(it).is_some());
    let existing = if has_masked_hash {
        client.acl(root).await?.0
    } else {
        Vec::new()
    };
    let acl = guards::resolve_acl(client, &args.acl, &existing).await?;
    let mut changes: Vec<(ZnodePath, i32)> = Vec::new();
    let refusals = read_acls(client, root, args.recursive, &mut |path, old, version| {
        if !path.is_reserved() && (old != acl || args.version.is_some()) {
            if changes.len() < guards::SHOWN_PATHS {
                ui.status(&format!(
                    "the old ACL of {} is {}",
                    escape::name(path.as_str()),
                    acl_text::format(&old)
                ));
            }
            changes.push((path, args.version.unwrap_or(version)));
        }
    })
    .await?;
    refusals.fail(client, "nothing was changed").await?;
    let number = count(changes.len(), "ACL");
    if !changes.is_empty() && !args.preview.is_dry_run() {
        let is_final = acl.iter().all(|it| it.perms & Acl::ADMIN == 0);
        if is_final {
            ui.warning(
                "no entry has the permission a, so only the superuser can change this ACL again",
            );
        }
        let locks_out = [Acl::READ, Acl::ADMIN]
            .iter()
            .any(|it| !guards::is_granted(client, &acl, *it));
        if locks_out && !is_final {
            ui.warning(
                "this session will lose the permission to read the znode or to change its ACL",
            );
        }
        if is_final || locks_out || args.recursive {
            client
                .confirm(&format!("Replace {number} at {:?}", root.as_str()))
                .await?;
        }
        let result = interruptible(write_acls(client, root, &changes, &acl)).await;
        result.map_err(|error| {
            if args.recursive {
                error.hint(format!("some ACLs may have changed; {CONTINUE_HINT}, with a login that the old and the new ACL allow"))
            } else {
                error
            }
        })?;
    }
    client.report(&format!(
        "{number} changed at {root}{}",
        args.preview.suffix()
    ))
}

async fn write_acls(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    changes: &[(ZnodePath, i32)],
    acl: &[Acl],
) -> Result<(), Error> {
    let mut progress = Progress::transient(client.context.ui);
    for (index, batch) in changes.chunks(BATCH).enumerate() {
        progress.count("changed", || {
            format!("{} of {} ACLs", index * BATCH, changes.len())
        });
        let requests = batch.iter().map(|(path, version)| Request::SetAcl {
            path: path.as_str(),
            acl,
            version: *version,
        });
        let results = client
            .request(Action::SetAcl, root, async |it, _| {
                it.call_all(requests, reply::nothing).await
            })
            .await?;
        for ((path, _), result) in batch.iter().zip(results) {
            if let Err(code) = result
                && (code != Code::NoNode || path == root)
            {
                return Err(client.error(Action::SetAcl, path, code.into()).await);
            }
        }
    }
    Ok(())
}

pub(super) async fn audit(client: &mut ZnodeClient<'_>, args: &SubtreeArgs) -> Result<(), Error> {
    let ui = client.context.ui;
    let settings = client
        .ask_admin_server(async |it| access_settings(it).await)
        .await?;
    match &settings {
        Some(it) if it.skips_acl => {
            ui.warning("the server runs with skipACL, so anyone may change or delete every znode");
        }
        Some(_) => {}
        None => ui.warning(
            "the AdminServer did not respond, so skipACL and the available schemes are unknown",
        ),
    }
    let missing_schemes = settings.map(|it| it.missing_schemes).unwrap_or_default();
    // Each ancestor with its ACL and the row that stands for it.
    let mut ancestors: Vec<(ZnodePath, Vec<Acl>, Option<usize>)> = Vec::new();
    if let Some(parent) = args.path.parent() {
        match client.session().await?.get_acl(parent.as_str()).await {
            Ok((acl, _)) => ancestors.push((parent, acl, None)),
            Err(SessionError::Server(Code::NoNode)) => {}
            Err(_) => ui.warning(&format!(
                "the ACL of {parent} cannot be read, so it is unknown who may delete {}",
                args.path
            )),
        }
    }
    let mut rows: Vec<AuditRow> = Vec::new();
    let refusals = read_acls(client, &args.path, true, &mut |path, acl, _| {
        ancestors.retain(|(it, ..)| path.is_within(it));
        let (parent_acl, parent_row) = ancestors
            .last()
            .map_or((&[][..], None), |(_, acl, row)| (acl, *row));
        let problems = acl_audit::problems(&path, &acl, parent_acl, &missing_schemes);
        let row = match parent_row.filter(|it| parent_acl == acl && rows[*it].problems == problems)
        {
            Some(row) => {
                rows[row].nodes += 1;
                Some(row)
            }
            None if problems.is_empty() => None,
            None => {
                rows.push(AuditRow {
                    path: path.to_string(),
                    acl: entries(&acl),
                    nodes: 1,
                    problems,
                });
                Some(rows.len() - 1)
            }
        };
        ancestors.push((path, acl, row));
    })
    .await?;
    if rows.is_empty() && args.output.is_human_readable() {
        ui.status("no readable ACL has a problem");
    } else {
        print_view(
            client.context,
            &args.output,
            &AuditView::new(rows, refusals.count),
        )?;
    }
    note_not_atomic(ui);
    refusals.report(client).await
}
