//! Logs the sessions of `connection-string --verify` and `--create-chroot` in as the user of
//! `--login`.

use secrecy::ExposeSecret as _;

use crate::cluster::Cluster;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::with_required_login;
use crate::engine::client_session::credentials_error;
use crate::engine::client_session::describe_session_error;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::error::Error;
use crate::tools::view::connection::client_security::PasswordLogin;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::security::Security;

impl Security {
    /// The user as whom sessions log in, and its password.
    pub(super) fn user(&self) -> Option<(&PasswordLogin, &str)> {
        let password = self.password.as_ref()?.expose_secret();
        Some((self.client.login.as_ref()?, password))
    }

    /// Returns why the plugin cannot use the login of `--login`, if it cannot.
    pub(super) fn login_obstacle(&self, args: &ConnectionStringArgs) -> Option<String> {
        let user = args.security.login.as_ref()?;
        match (&self.client.login, &self.password) {
            (Some(_), Some(_)) => None,
            (Some(login), None) => Some(format!("Secret {} cannot be read", login.secret)),
            (None, _) => Some(format!(
                "user {user} logs in with its certificate, which the plugin does not read"
            )),
        }
    }

    /// Returns the plugin's own credentials, if a server requires any that the user's do not replace.
    pub(super) async fn required_login<'s>(
        &self,
        cluster: &Cluster,
        servers: impl IntoIterator<Item = &'s ServerSecurity>,
    ) -> Result<Login, Error> {
        let satisfied = self
            .user()
            .and_then(|(it, _)| it.sasl.then_some(AuthScheme::Sasl));
        let mut servers = servers.into_iter();
        let Some(server) =
            servers.find(|it| it.require_auth.is_some() && it.require_auth != satisfied)
        else {
            return Ok(Login::default());
        };
        with_required_login(cluster, Login::default(), &cluster.namespace, server)
            .await
            .map_err(credentials_error)
    }

    pub(super) async fn log_in(&self, session: &mut ServerSession) -> Result<(), String> {
        if let Some((login, password)) = self.user() {
            let user = &login.user;
            let failed =
                |why| format!("user {user} cannot log in: {}", describe_session_error(why));
            if login.sasl {
                session.auth_sasl(user, password).await.map_err(failed)?;
            }
            if login.digest {
                session.auth_digest(user, password).await.map_err(failed)?;
            }
        }
        Ok(())
    }
}
