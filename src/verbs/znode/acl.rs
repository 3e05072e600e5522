//! `znode acl get` and `audit`: print ACLs and their problems, which `znode::workflow::audit`
//! finds.

use crate::engine::plan_output::print_view;
use crate::error::Error;
use crate::verbs::znode::args::GetAclArgs;
use crate::verbs::znode::args::SubtreeArgs;
use crate::verbs::znode::list::note_walk;
use crate::znode::view::acls::AclList;
use crate::znode::view::acls::AclView;
use crate::znode::view::acls::AuditView;
use crate::znode::workflow::audit::audit_subtree;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::subtree_reader::read_acls;
use crate::zookeeper::acl_text;

pub(super) async fn get(client: &mut ZnodeClient<'_>, args: &GetAclArgs) -> Result<(), Error> {
    let mut items: Vec<AclView> = Vec::new();
    let refusals = read_acls(
        client,
        &args.path,
        args.recursive,
        &mut |path, acl, stat| {
            items.push(AclView {
                path: path.to_string(),
                acl: acl.iter().map(acl_text::format_entry).collect(),
                aversion: stat.aversion,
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
        note_walk(client.context.ui, &args.output);
    }
    refusals.report(client).await
}

pub(super) async fn audit(client: &mut ZnodeClient<'_>, args: &SubtreeArgs) -> Result<(), Error> {
    let ui = client.context.ui;
    let (rows, users, refusals) = audit_subtree(client, &args.path).await?;
    if rows.is_empty() && args.output.is_human_readable() {
        ui.status("no readable ACL has a problem");
    } else {
        print_view(
            client.context,
            &args.output,
            &AuditView::new(rows, refusals.count),
        )?;
    }
    users.report(client);
    note_walk(ui, &args.output);
    refusals.report(client).await
}
