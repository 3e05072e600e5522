//! Observes the users' Secrets, and tries SASL logins with their passwords to learn what the
//! servers have loaded. Lists the known keys of a user's Secret.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream;
use k8s_openapi::api::core::v1::Secret;

use crate::cluster::Cluster;
use crate::cluster::observe::security_state;
use crate::cluster::observe::user_lockout;
use crate::cluster::server::access::Access;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::user_logins::LoginResults;
use crate::ensemble::observed::user_logins::PasswordProblem;
use crate::ensemble::observed::user_logins::PasswordRotation;
use crate::ensemble::observed::user_logins::UserLogin;
use crate::ensemble::observed::user_logins::UserSecret;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::NEXT_PASSWORD;
use crate::manifest::credential_secrets::PASSWORD_REVISION;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::credential_secrets::USERNAME;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records;
use crate::observation::object_facts;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;

/// The users that are examined at once. Each login takes one of the connections that a server
/// allows per address.
const CONCURRENCY: usize = 4;

const KNOWN_KEYS: [&str; 5] = [
    USERNAME,
    PASSWORD,
    NEXT_PASSWORD,
    PREVIOUS_PASSWORD,
    PASSWORD_REVISION,
];

/// The SASL logins to try. Each one opens a session, which is a write.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Logins {
    /// Those whose Secret another tool has written, or that changed after the server started.
    InDoubt,
    All,
}

/// Adds the users that the intent or the observed identity lists.
pub(crate) async fn add_users(cluster: &Cluster, seen: &mut Observed, logins: Logins) {
    let Some(ensemble) = seen.ensemble() else {
        return;
    };
    let registered = seen.inspection.registered_secrets.as_ref();
    let registered = registered.into_iter().flat_map(|it| &it.names);
    let mut names: BTreeSet<String> = registered
        .filter_map(|it| seen.name.user_of_secret(it))
        .collect();
    names.extend(ensemble.security.sasl_users.keys().cloned());
    let needed = names
        .iter()
        .any(|it| it != PLUGIN_USER)
        .then(|| seen.name.identity());
    let identity = security_state::secrets(cluster, &seen.namespace, needed).await;
    let identity = identity.ok().and_then(|it| it.into_values().next());
    let each = stream::iter(names)
        .map(|user| observe_user(cluster, seen, ensemble, identity.as_ref(), user, logins));
    let users = each.buffered(CONCURRENCY).collect().await;
    seen.inspection.users = Fact::Known(users);
}

async fn observe_user(
    cluster: &Cluster,
    seen: &Observed,
    ensemble: &Ensemble,
    identity: Option<&Secret>,
    user: String,
    logins: Logins,
) -> (String, UserLogin) {
    let found =
        security_state::secrets(cluster, &seen.namespace, [seen.name.user_secret(&user)]).await;
    let found = found.map(|it| it.into_values().next());
    let results = match &found {
        Ok(Some(secret)) => try_sasl_logins(cluster, seen, &user, secret, logins).await,
        _ => LoginResults::new(),
    };
    let lockout = match (identity, &found) {
        (Some(identity), Ok(Some(secret))) => {
            let examines = logins == Logins::All || has_foreign_password(secret);
            Fact::Known(
                Box::pin(user_lockout::lockout(
                    cluster, seen, identity, &user, secret, examines,
                ))
                .await,
            )
        }
        (None, _) if user != PLUGIN_USER => Fact::Unknown,
        _ => Fact::Known(None),
    };
    let is_deleting = identity.is_some_and(|it| user_records::deleting_users(it).contains(&user));
    let summary = found.map(|it| it.map(|secret| summarize(&secret, ensemble)));
    let secret = summary.map_or(Fact::Unknown, Fact::Known);
    (
        user,
        UserLogin {
            secret,
            results,
            is_deleting,
            lockout,
        },
    )
}

/// Logs in at the serving servers whose pods list the user.
pub(crate) async fn try_sasl_logins(
    cluster: &Cluster,
    seen: &Observed,
    user: &str,
    secret: &Secret,
    logins: Logins,
) -> LoginResults {
    let Some(password) = credential_secrets::text(secret, PASSWORD) else {
        return LoginResults::new();
    };
    let dial = cluster.dial(&seen.namespace);
    let pods = seen
        .serving()
        .filter_map(|(it, _)| Some((it.id, it.pod.as_ref()?)));
    let tries = pods
        .filter(|(_, pod)| pod.security.sasl_users.contains_key(user))
        .filter(|(_, pod)| logins == Logins::All || !was_read_at_start(secret, pod))
        .map(|(id, pod)| {
            let server = Access::new(&*dial, pod, cluster.deadline());
            async move { (id, accepts(server, user, password).await) }
        });
    join_all(tries).await.into_iter().collect()
}

/// A server answers a SASL request even if it requires a certificate for all others.
async fn accepts(server: Access<'_>, user: &str, password: &str) -> Result<bool, String> {
    let mut session = server.session().await.map_err(|why| why.to_string())?;
    match session.auth_sasl(user, password).await {
        Ok(()) => {
            drop(session.close().await);
            Ok(true)
        }
        Err(SessionError::Server(Code::AuthFailed)) => Ok(false),
        Err(why) => Err(why.to_string()),
    }
}

/// Whether another tool has written the password.
fn has_foreign_password(secret: &Secret) -> bool {
    let writes = secret.metadata.managed_fields.iter().flatten();
    writes
        .filter(|it| it.manager.as_deref() != Some(labels::MANAGER))
        .filter_map(|it| it.fields_v1.as_ref())
        .any(|it| {
            ["/f:data/f:password", "/f:stringData/f:password"]
                .iter()
                .any(|path| it.0.pointer(path).is_some())
        })
}

/// Whether only the plugin has written the Secret, and did so before the pod was created. Both times
/// are from the API server's clock.
fn was_read_at_start(secret: &Secret, pod: &Pod) -> bool {
    let writes = secret
        .metadata
        .managed_fields
        .as_deref()
        .unwrap_or_default();
    !writes.is_empty()
        && writes.iter().all(|write| {
            let times = write.time.as_ref().zip(pod.created);
            write.manager.as_deref() == Some(labels::MANAGER)
                && times.is_some_and(|(written, created)| written.0.as_second() <= created)
        })
}

pub(crate) fn summarize(secret: &Secret, ensemble: &Ensemble) -> UserSecret {
    let text = |key| credential_secrets::text(secret, key);
    let password = credential_secrets::bytes(secret, PASSWORD);
    let keys = secret.data.iter().flat_map(BTreeMap::keys);
    UserSecret {
        is_own: object_facts::is_ours(&secret.metadata, &ensemble.name),
        problem: PasswordProblem::of(password, ensemble.security.has_sasl()),
        has_property: text(PASSWORD).is_some_and(|it| it.contains("${")),
        revision: credential_secrets::password_revision(secret),
        rotation: PasswordRotation {
            has_next: text(NEXT_PASSWORD).is_some(),
            has_previous: text(PREVIOUS_PASSWORD).is_some(),
        },
        other_keys: keys
            .filter(|it| !KNOWN_KEYS.contains(&it.as_str()))
            .cloned()
            .collect(),
    }
}
