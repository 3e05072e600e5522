//! Predicts for `--dry-run` whether a server would allow a write, and fails or warns if not.
//! ZooKeeper has no dry run, so this only reads.

use futures::FutureExt as _;

use crate::cluster::server::admin_report::access_settings;
use crate::ensemble::security::SUPERUSER;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::guards;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Stat;

/// Fails as the request would if the deciding ACL excludes the session. Returns the `Stat` of the
/// znode with that ACL.
pub(super) async fn require_permission(
    client: &mut ZnodeClient<'_>,
    action: Action,
    path: &ZnodePath,
) -> Result<Stat, Error> {
    let guard = action.guarded_by(path);
    let (acl, stat) = match client.session().await?.get_acl(guard.as_str()).await {
        Ok(found) => found,
        Err(SessionError::Server(Code::NoAuth)) => {
            let text = format!(
                "a dry run must read the ACL of {:?}, and this session may not (NoAuth)",
                guard.as_str()
            );
            let error = Error::new(Kind::Cluster, text);
            return Err(client.with_access_hints(error, &guard).boxed_local().await);
        }
        Err(why) => return Err(client.error(Action::Read, &guard, why).await),
    };
    if guards::may_be_granted(client, &acl, action.permission()) {
        return Ok(stat);
    }
    let settings = client
        .ask_admin_server(async |it| access_settings(it).await)
        .await?;
    if settings.is_some_and(|it| it.skips_acl) {
        return Ok(stat);
    }
    let login = client.flags.login.as_deref();
    if let Some(user) = login.filter(|it| *it == SUPERUSER || client.seen.is_third_party()) {
        client.context.ui.warning(&format!(
            "the ACL of {:?} forbids this change, unless {user} is a superuser",
            guard.as_str()
        ));
        return Ok(stat);
    }
    Err(client.error(action, path, Code::NoAuth.into()).await)
}

/// Only warns, for the dry runs with which a reader lists what a change would affect.
pub(super) async fn warn_unless_permitted(
    client: &mut ZnodeClient<'_>,
    action: Action,
    path: &ZnodePath,
) {
    if let Err(error) = require_permission(client, action, path).boxed_local().await {
        client
            .context
            .ui
            .warning(&text!("the change may fail: {}", error));
    }
}
