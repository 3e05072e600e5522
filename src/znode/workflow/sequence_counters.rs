//! Drops the sequence counters that `znode cp` cannot keep, and warns of them.

use std::collections::HashMap;
use std::collections::HashSet;

use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::ui::Ui;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::guards;
use crate::znode::zookeeper::sequence_gaps;
use crate::znode::zookeeper::sequence_gaps::MAX_TOTAL_GAP;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::subtree_requests::Op;
use crate::zookeeper::snapshot::znode::parent;

/// Drops, with a warning, the counters of znodes in which the session may not create and delete a child.
pub(crate) async fn skip_forbidden(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    ops: &mut Vec<Op<'_>>,
) -> Result<(), Error> {
    let owner = |op: &Op<'_>| match op {
        Op::AdvanceCounter(child, _) => parent(child).map(ZnodePath::from_server),
        _ => None,
    };
    let owners: Vec<ZnodePath> = ops.iter().filter_map(owner).collect();
    let requests = owners
        .iter()
        .map(|it| Request::GetAcl { path: it.as_str() });
    let existing = client
        .request(Action::Read, root, async |it, _| {
            it.call_all(requests, reply::acl).await
        })
        .await?;
    let allows = |acl: &[Acl]| {
        [Acl::CREATE, Acl::DELETE]
            .iter()
            .all(|it| guards::may_be_granted(client, acl, *it))
    };
    let existing = existing
        .into_iter()
        .map(|it| it.is_ok_and(|(acl, stat)| stat.session().is_none() && allows(&acl)));
    let mut allowed: HashMap<&str, bool> =
        owners.iter().map(ZnodePath::prefix).zip(existing).collect();
    for op in ops.iter() {
        if let Op::Create(znode) = op
            && let Some(is_allowed) = allowed.get_mut(op.path())
        {
            *is_allowed = allows(&znode.acl);
        }
    }
    let is_forbidden = |it: &ZnodePath| allowed.get(it.prefix()) == Some(&false);
    let mut forbidden = owners.iter().filter(|it| is_forbidden(it));
    if let Some(first) = forbidden.next() {
        let ui = client.context.ui;
        ui.warning(&format!(
            "{} cannot be kept, so sequence numbers may repeat: this session may not create and \
             delete children of {:?}",
            count(1 + forbidden.count(), "sequence counter"),
            first.as_str()
        ));
        ui.hint(&format!(
            "to keep every counter, run the same command with {}",
            client.privileged_flags()
        ));
    }
    ops.retain(|op| !owner(op).is_some_and(|it| is_forbidden(&it)));
    Ok(())
}

/// Drops, with a warning, the largest gaps until the others take an acceptable time together.
pub(crate) fn limit_total(ui: &Ui, ops: &mut Vec<Op<'_>>) {
    let gaps = sequence_gaps::excessive(ops);
    if gaps.is_empty() {
        return;
    }
    for &(times, child) in gaps.iter().take(guards::SHOWN_PATHS) {
        let above = parent(child).filter(|it| !it.is_empty()).unwrap_or("/");
        ui.warning(&format!(
            "the numbers of sequential znodes below {above} begin again: {times} are missing, \
             which would take too long"
        ));
    }
    ui.warning(&format!(
        "{} cannot be kept, because one copy fills at most {MAX_TOTAL_GAP} missing numbers",
        count(gaps.len(), "sequence counter")
    ));
    ui.hint("`restore --path` keeps those counters, from a backup of the source");
    let skipped: HashSet<String> = gaps.iter().map(|it| it.1.to_owned()).collect();
    ops.retain(|op| !matches!(op, Op::AdvanceCounter(child, _) if skipped.contains(child)));
}
