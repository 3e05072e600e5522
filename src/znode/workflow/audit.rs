//! `znode acl audit`: judges the ACLs of a subtree, compares them with the users' Secrets, and
//! warns of `skipACL`. `zookeeper::acl_audit` has the rules.

use crate::cluster::server::admin_report::access_settings;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::znode::view::acls::AuditRow;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::guards;
use crate::znode::workflow::stale_hashes;
use crate::znode::workflow::subtree_reader::Refusals;
use crate::znode::workflow::subtree_reader::read_acls;
use crate::zookeeper::acl_audit;
use crate::zookeeper::acl_text;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::user_acls::KnownUsers;
use crate::zookeeper::user_acls::Mismatch;

pub(crate) async fn audit_subtree(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
) -> Result<(Vec<AuditRow>, UserAudit, Refusals), Error> {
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
    if let Some(parent) = root.parent() {
        match client.session().await?.get_acl(parent.as_str()).await {
            Ok((acl, _)) => ancestors.push((parent, acl, None)),
            Err(SessionError::Server(Code::NoNode)) => {}
            Err(_) => ui.warning(&format!(
                "the ACL of {parent} cannot be read, so it is unknown who may delete {root}"
            )),
        }
    }
    let mut users = UserAudit::default();
    if !client.seen.is_third_party() {
        (users.known, users.warning) =
            stale_hashes::read_users(client.context, &client.seen.name).await;
    }
    let mut rows: Vec<AuditRow> = Vec::new();
    let refusals = read_acls(client, root, true, &mut |path, acl, _| {
        ancestors.retain(|(it, ..)| path.is_within(it));
        let (parent_acl, parent_row) = ancestors
            .last()
            .map_or((&[][..], None), |(_, acl, row)| (acl, *row));
        let mut problems = acl_audit::problems(&path, &acl, parent_acl, &missing_schemes);
        problems.extend(users.judge(&path, &acl));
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
                    acl: acl.iter().map(acl_text::format_entry).collect(),
                    nodes: 1,
                    problems,
                });
                Some(rows.len() - 1)
            }
        };
        ancestors.push((path, acl, row));
    })
    .await?;
    Ok((rows, users, refusals))
}

/// The comparison of a subtree's ACLs with the users' Secrets.
#[derive(Default)]
pub(crate) struct UserAudit {
    known: KnownUsers,
    /// Why the comparison is incomplete.
    warning: Option<String>,
    has_digests: bool,
    /// The first subtrees in which a user has a stale hash.
    stale: Vec<(String, ZnodePath)>,
}

impl UserAudit {
    fn judge(&mut self, path: &ZnodePath, acl: &[Acl]) -> Vec<&'static str> {
        for entry in acl {
            self.has_digests |= entry.scheme == "digest";
            if acl_text::masked_user(entry).is_some_and(|it| self.known.digest_ids.contains_key(it))
            {
                let text = "the server hid some password hashes; --superuser compares them with the users' Secrets";
                self.warning.get_or_insert_with(|| text.to_owned());
            }
            if let Some((user, Mismatch::OtherPassword)) = self.known.mismatch(entry)
                && self.stale.len() < guards::SHOWN_PATHS
                && !self
                    .stale
                    .iter()
                    .any(|(it, top)| it == user && path.is_within(top))
            {
                self.stale.push((user.to_owned(), path.clone()));
            }
        }
        acl_audit::user_problems(acl, &self.known)
    }

    pub(crate) fn report(self, client: &ZnodeClient<'_>) {
        let context = client.context;
        if let Some(text) = self.warning.filter(|_| self.has_digests) {
            context.ui.warning(&text);
        }
        for (user, path) in self.stale {
            context
                .ui
                .hint(&stale_hashes::repair_hint(&client.seen.name, &user, &path));
        }
    }
}
