//! Keeps `restore --path` consistent with the change lease and the users' Secrets.

use crate::archive::manifest::Manifest;
use crate::backup::cluster::known_users::known_users;
use crate::backup::workflow::restore::current_access::CurrentAccess;
use crate::backup::workflow::restore::helper_pod::RERUN_HINT;
use crate::cluster::observe::minimal_pod_observation::listed_announcement;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Operation;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;
use crate::workflow::credentials::acl_rewrite;
use crate::zookeeper::snapshot::acl_repair::AclRepair;
use crate::zookeeper::snapshot::acl_repair::Evidence;
use crate::zookeeper::snapshot::acl_usage::AclUsage;
use crate::zookeeper::snapshot::subtree_comparison::Verdict;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::user_acls::KnownUsers;

pub(super) struct SubtreeAccess<'a> {
    context: &'a Context<'a>,
    /// The ACLs that are written, after their repair.
    usage: AclUsage,
    /// A path above all of those znodes.
    root: String,
    /// The users that those ACLs match.
    users: KnownUsers,
}

impl<'a> SubtreeAccess<'a> {
    /// Repairs the ACLs that will be written, and prints who is affected. `source_path` returns
    /// the path that a znode has in the backup.
    pub(super) async fn repair(
        context: &'a Context<'a>,
        seen: &Observed,
        manifest: Option<&Manifest>,
        wanted: &mut [DesiredZnode],
        verdicts: &[Verdict],
        source_path: impl Fn(&str) -> String,
    ) -> Result<Self, Error> {
        let root = wanted.first().map(|it| it.path.clone()).unwrap_or_default();
        let written = wanted
            .iter_mut()
            .zip(verdicts)
            .filter(|(_, it)| it.writes_acl());
        let written: Vec<&mut DesiredZnode> = written.map(|(it, _)| it).collect();
        let mut before = AclUsage::default();
        for znode in &written {
            before.add_znode(&source_path(&znode.path), &znode.acl);
        }
        let (mut usage, mut users) = (AclUsage::default(), KnownUsers::default());
        if seen.maker.is_none() && !before.by_name.is_empty() {
            users = known_users(context.cluster, &seen.name).await?.users;
            let access = CurrentAccess::of_backup(context, seen, &before, manifest).await?;
            access.print();
            let repair = access.repair();
            for znode in written {
                if let Some(acl) = repair.apply(&znode.acl) {
                    znode.acl = acl.into();
                }
                usage.add_znode(&znode.path, &znode.acl);
            }
        }
        Ok(Self {
            context,
            usage,
            root,
            users,
        })
    }

    /// Fails if the users have changed since the repair.
    pub(super) async fn require_current(&self, name: &EnsembleName) -> Result<(), Error> {
        if self.changed_users(name).await?.is_none() {
            return Ok(());
        }
        let text = format!("nothing was restored: the users of ensemble {name} have just changed");
        Err(Error::new(Kind::Refused, text).hint(RERUN_HINT))
    }

    /// Applies a change of the users that overlapped with the writes, and may have missed some.
    pub(super) async fn catch_up(&self, seen: &Observed) -> Result<(), Error> {
        let Some(users) = self.changed_users(&seen.name).await? else {
            return Ok(());
        };
        let repair = AclRepair::new(&users, &self.usage, |_, entry, _| {
            match self.users.mismatch(entry) {
                Some(_) => Evidence::InUse,
                None => Evidence::Nothing,
            }
        });
        let root = if self.root.is_empty() {
            "/"
        } else {
            &self.root
        };
        Box::pin(acl_rewrite::rewrite(self.context, seen, root, &|acl| {
            repair.apply(acl)
        }))
        .await
    }

    async fn changed_users(&self, name: &EnsembleName) -> Result<Option<KnownUsers>, Error> {
        if self.usage.by_name.is_empty() {
            return Ok(None);
        }
        let users = known_users(self.context.cluster, name).await?.users;
        Ok((users != self.users).then_some(users))
    }
}

/// Fails if the announced change would discard the znodes or miss their ACLs. Clients may write
/// during any other change. `outcome` starts the error message.
pub(super) async fn require_no_conflict(
    context: &Context<'_>,
    name: &EnsembleName,
    outcome: &str,
) -> Result<(), Error> {
    let announced = listed_announcement(context.cluster, name).await?;
    let Some(change) = announced.filter(|it| {
        it.aim.verb.reseeds_data() || it.aim.verb == Operation::Delete || it.aim.changes_logins()
    }) else {
        return Ok(());
    };
    let told = change.describe(context.cluster.now());
    let error = Error::new(Kind::Refused, format!("{outcome} ensemble {name}: {told}"));
    let finish = change
        .aim
        .suggestion(name)
        .map(|it| text!("wait for that change, or finish it: {}", it));
    Err(finish.into_iter().fold(error, Error::hint))
}
