//! Rotates the superuser's password without downtime.
//!
//! A server reads the password's digest only when it starts. The identity keeps the previous
//! password until every server has accepted the new one, and until then sessions send both.

use std::cell::Cell;
use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;
use secrecy::SecretString;

use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::cluster::change::restore_disk::record_in_identity;
use crate::cluster::change::secret_writes::write_secret;
use crate::cluster::server::access::Access;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::with_required_login;
use crate::engine::Context;
use crate::engine::client_session;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::ids_and_passwords::new_password;
use crate::engine::lease::ChangeLease;
use crate::engine::plan_output::require_complete_plan;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::engine::rolling_flags::warn_of_outage;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::security::SUPERUSER;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::credential_secrets::with_values;
use crate::manifest::identity_secret;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records::IdentityRecords;
use crate::plan::guard::restarts;
use crate::plan::rolling::restart;
use crate::poll::cancellation::interruptible;
use crate::workflow::change::Change;
use crate::workflow::change::Phases;
use crate::workflow::change::Preview;
use crate::workflow::credentials::acl_rewrite;
use crate::workflow::credentials::required_secrets;
use crate::zookeeper::acl_edit::AclEdit;
use crate::zookeeper::message::stat_and_acl::Acl;

/// The first rolling restart may only finish one that began before the password changed.
const RESTARTS: usize = 2;

const ACL_STEP: &str = "replace the old password in every ACL";

pub(crate) async fn rotate(
    context: &Context<'_>,
    seen: &Observed,
    timeout: Duration,
    dry_run: DryRun,
) -> Result<(), Error> {
    let name = &seen.name;
    required_secrets::require_restartable(context, seen).await?;
    let attempt = Attempt::of("change the superuser's password of");
    let drive = Drive::new(context, name, attempt, timeout, |seen, run| {
        restart::next(&restart::Targets::All, seen, run)
    });
    let goal = (ChangeGoal::superuser_rotation(), FenceScope::Servers);
    let change = Change::new(drive, goal, dry_run, "restarted");
    let (rotation, mut seen) = (Rotation::default(), seen.clone());
    for _ in 0..RESTARTS {
        let Some(result) = change.run(&rotation, &seen).await? else {
            return Ok(());
        };
        if rotation.is_accepted.get() {
            context.ui.status(&format!(
                "every server accepts only the new password in Secret {}",
                name.identity()
            ));
            return Ok(());
        }
        seen = result.seen;
    }
    let text = format!(
        "not every server of ensemble {name} accepts the new password, so Secret {} keeps both",
        name.identity()
    );
    Err(Error::new(Kind::Cluster, text)
        .hint(command!("kubectl zk status {}", name))
        .hint(RUN_AGAIN))
}

#[derive(Default)]
struct Rotation {
    /// Whether the identity has the new password.
    has_begun: Cell<bool>,
    /// Whether every server has accepted the new password.
    is_accepted: Cell<bool>,
}

impl Phases for Rotation {
    /// The first round has checked all servers, and no question may follow its first write.
    async fn check_servers(&self, change: &Change<'_>, preview: &Preview) -> Result<(), Error> {
        if self.has_begun.get() {
            return Ok(());
        }
        let foreseen = restarts(preview.seen.members.keys());
        change.check_servers(preview, &foreseen).await
    }

    async fn dry_run(
        &self,
        change: &Change<'_>,
        Preview { seen, plan }: Preview,
    ) -> Result<(), Error> {
        let context = change.drive.context;
        warn_of_outage(context, &seen, &plan.steps);
        let restarts = require_complete_plan(&seen, plan)?;
        let mut lines = vec![write_step(&seen.name)];
        lines.extend(restarts.iter().map(ToString::to_string));
        lines.push(ACL_STEP.to_owned());
        context.ui.data(&(lines.join("\n") + "\n"))?;
        let suffix = change.dry_run.suffix();
        context.ui.status(&format!("nothing was changed{suffix}"));
        Ok(())
    }

    async fn perform(
        &self,
        change: &Change<'_>,
        lease: &ChangeLease<'_>,
        _: &Preview,
    ) -> Result<DriveResult, Error> {
        let context = change.drive.context;
        let identity = begin(context, change.drive.name).await?;
        self.has_begun.set(true);
        let result = change.guard.run(&change.drive, lease).await?;
        if is_accepted_by_all(context, &result.seen, &identity).await? {
            let walk = Box::pin(replace_in_acls(context, &result.seen, &identity));
            interruptible(lease.hold_during(walk)).await?;
            let rotated = with_values(&identity, &[(PREVIOUS_PASSWORD, None)]);
            write_secret(context.cluster, Some(&identity), &rotated).await?;
            self.is_accepted.set(true);
        }
        Ok(result)
    }
}

fn write_step(name: &EnsembleName) -> String {
    format!("write a new password to Secret {}", name.identity())
}

/// A znode that the superuser created with the scheme `auth` has the hash of its password.
async fn replace_in_acls(
    context: &Context<'_>,
    seen: &Observed,
    identity: &Secret,
) -> Result<(), Error> {
    let [old, new] = [PREVIOUS_PASSWORD, PASSWORD].map(|key| {
        credential_secrets::text(identity, key).map(|it| identity_secret::digest_id(SUPERUSER, it))
    });
    let edit = |acl: &[Acl]| {
        AclEdit::Replace {
            old: old.as_deref()?,
            new: new.as_deref()?,
        }
        .apply(acl)
    };
    context.ui.status(ACL_STEP);
    acl_rewrite::rewrite(context, seen, "/", &edit).await
}

/// Writes a new password unless an interrupted rotation has, and returns the identity.
async fn begin(context: &Context<'_>, name: &EnsembleName) -> Result<Secret, Error> {
    let missing = || {
        Error::new(
            Kind::NotFound,
            format!("Secret {} is missing", name.identity()),
        )
        .hint(command!("kubectl zk create {}", name))
    };
    let identity: Secret = context
        .cluster
        .get(&name.identity())
        .await?
        .ok_or_else(missing)?;
    let keys = [PREVIOUS_PASSWORD, PASSWORD, identity_secret::DIGEST];
    if keys
        .iter()
        .all(|key| credential_secrets::text(&identity, key).is_some())
    {
        return Ok(identity);
    }
    // A restore then knows that other hashes under this name may be revoked ones.
    let records = IdentityRecords {
        deleted_users: [SUPERUSER.to_owned()].into(),
        ..IdentityRecords::default()
    };
    let identity = record_in_identity(context.cluster, name, &identity, &records).await?;
    let password = new_password()?;
    let digest = identity_secret::digest_id(SUPERUSER, &password);
    let previous = credential_secrets::text(&identity, PASSWORD);
    let rotated = with_values(
        &identity,
        &[
            (PASSWORD, Some(&password)),
            (identity_secret::DIGEST, Some(&digest)),
            (PREVIOUS_PASSWORD, previous),
        ],
    );
    context.ui.status(&write_step(name));
    Ok(write_secret(context.cluster, Some(&identity), &rotated).await?)
}

async fn is_accepted_by_all(
    context: &Context<'_>,
    seen: &Observed,
    identity: &Secret,
) -> Result<bool, Error> {
    let (cluster, dial) = (context.cluster, context.cluster.dial(&seen.namespace));
    let superuser =
        Vec::from_iter(credential_secrets::text(identity, PASSWORD).map(SecretString::from));
    for pod in seen.members.values().filter_map(|it| it.pod.as_ref()) {
        let failed = |why: String| {
            Error::new(
                Kind::Cluster,
                format!("cannot try the new password in pod {}", pod.name),
            )
            .caused_by(why)
            .hint(RUN_AGAIN)
        };
        let login = Login {
            superuser: superuser.clone(),
            ..Login::default()
        };
        let login = with_required_login(cluster, login, &seen.namespace, &pod.security).await?;
        let server = Access::new(&*dial, pod, acl_rewrite::REQUEST_TIMEOUT).with_login(&login);
        let mut session = client_session::open(server).await.map_err(failed)?;
        let is_accepted = session
            .is_superuser()
            .await
            .map_err(|why| failed(why.to_string()))?;
        drop(session.close().await);
        if !is_accepted {
            return Ok(false);
        }
    }
    Ok(true)
}
