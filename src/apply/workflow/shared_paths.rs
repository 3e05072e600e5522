//! Gives a user the znodes of a path that another user has, or had. ACLs are not inherited, so it adds
//! the user wherever the other has an entry in the subtree.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Secret;

use crate::engine::Context;
use crate::engine::lease::ChangeLease;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::announcement::user_goal::UserGoal;
use crate::ensemble::apply_history::PendingShare;
use crate::ensemble::declaration::Declaration;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::user_records;
use crate::workflow::change::LeaseRequest;
use crate::workflow::change::Release;
use crate::workflow::credentials::acl_rewrite;
use crate::workflow::credentials::user_paths;
use crate::workflow::credentials::user_paths::PathAcls;
use crate::zookeeper::acl_edit;
use crate::zookeeper::message::stat_and_acl::Acl;

pub(crate) type Shares = BTreeSet<PendingShare>;

pub(super) struct Share<'a> {
    pub(super) user: &'a str,
    pub(super) path: &'a str,
    owners: Vec<String>,
    is_new: bool,
}

/// Returns the shares that are due. `users` are the ensemble's. A user who has the path already gets
/// the znodes of all its owners if the share was `planned` as new, and of deleted ones if `inherits`.
pub(super) async fn find<'a>(
    context: &Context<'_>,
    seen: &Observed,
    declaration: &'a Declaration,
    (users, acls): (&BTreeSet<String>, &PathAcls),
    planned: &Shares,
    inherits: bool,
) -> Result<Vec<Share<'a>>, Error> {
    let mut all = Vec::new();
    for (user, own) in &declaration.users {
        for (path, acl) in own
            .iter()
            .filter_map(|it| Some((it.path()?, acls.get(it.path()?)?)))
        {
            let mut is_due = !user_paths::has_entry(acl, user);
            let shares = |owner: &str| {
                declaration.users.get(owner).map_or(inherits, |theirs| {
                    theirs.iter().any(|it| it.path() == Some(path))
                })
            };
            let is_new = is_due
                || planned
                    .iter()
                    .any(|it| it.is_new && it.user == *user && it.path == path);
            let owners = acl.iter().filter_map(|it| user_paths::owner(it, users));
            let owners: Vec<String> = owners
                .filter(|it| it != user && (is_new || shares(it)))
                .map(str::to_owned)
                .collect();
            if owners.is_empty() {
                continue;
            }
            if !is_due {
                let mut note = |_: &str, acl: &[Acl]| {
                    is_due |= acl_edit::share(acl, &owners, user, &[]).is_some();
                };
                Box::pin(acl_rewrite::visit(context, seen, path, &mut note)).await?;
            }
            all.extend(is_due.then_some(Share {
                user,
                path,
                owners,
                is_new,
            }));
        }
    }
    Ok(all)
}

impl Share<'_> {
    pub(super) fn pending(&self) -> PendingShare {
        PendingShare {
            user: self.user.to_owned(),
            path: self.path.to_owned(),
            is_new: self.is_new,
        }
    }

    pub(super) fn is_in(&self, shares: &Shares) -> bool {
        shares
            .iter()
            .any(|it| it.user == self.user && it.path == self.path)
    }

    /// Holds the lease, so that the user keeps its password meanwhile.
    pub(super) async fn apply(
        &self,
        context: &Context<'_>,
        seen: &Observed,
        ensemble: &Ensemble,
    ) -> Result<(), Error> {
        let Self { user, path, .. } = *self;
        let goal = ChangeGoal::of_user(&UserGoal {
            user: user.to_owned(),
            action: UserAction::Create(None),
        });
        let work = async {
            let identity: Secret = context
                .cluster
                .get(&seen.name.identity())
                .await?
                .unwrap_or_default();
            let secret = context.cluster.get(&seen.name.user_secret(user)).await?;
            let Some(secret) = secret
                .filter(|_| user_records::remaining_users(&seen.name, &identity).contains(user))
            else {
                return Ok(());
            };
            context.ui.status(&format!(
                "give user {user} the permissions of the other users of {path}"
            ));
            let identities =
                user_paths::identities(ensemble, user, &user_records::digest_ids(user, &secret));
            let edit = |acl: &[Acl]| acl_edit::share(acl, &self.owners, user, &identities);
            match Box::pin(acl_rewrite::rewrite(context, seen, path, &edit)).await {
                Err(error) if error.kind == Kind::Refused => {
                    context.ui.warning(&format!(
                        "clients keep creating znodes in {path} that do not admit user {user}; \
                         apply the file again once they have its login"
                    ));
                    Ok(())
                }
                result => result,
            }
        };
        let work = async |lease: &ChangeLease<'_>| lease.hold_during(Box::pin(work)).await;
        let request = LeaseRequest::new(context, &seen.name, goal, Attempt::members());
        request.hold(work, Release::HandBack).await
    }
}
