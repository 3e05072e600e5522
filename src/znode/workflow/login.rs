//! Collects the credentials for `--login` and `--superuser`, and opens a session with them, by
//! digest or SASL. It holds the connect timeout and the request timeout of `znode` commands.

use std::time::Duration;

use secrecy::ExposeSecret as _;
use secrecy::SecretString;

use crate::cluster::observe::client_secrets::client_key_pair;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::OpenSessionError;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::LoginPolicy;
use crate::cluster::server::logins::superuser_login;
use crate::cluster::server::logins::with_required_login;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::observed::Pod;
use crate::ensemble::security::SUPERUSER;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument;
use crate::manifest::identity_secret;
use crate::znode::flags::PasswordScheme;
use crate::znode::flags::SessionFlags;
use crate::zookeeper::acl_edit::names_user;
use crate::zookeeper::acl_edit::x509_id;
use crate::zookeeper::acl_text;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::session::ConnectOptions;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The timeout of each request. A server can need many seconds for a huge child list.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(crate) struct SessionCredentials {
    /// The superuser's passwords and the client certificate.
    login: Login,
    /// The user and its passwords, the current one first.
    user: Option<(String, Vec<SecretString>)>,
    scheme: Option<PasswordScheme>,
    /// Whether a third-party server was seen to require SASL.
    needs_sasl: bool,
    /// The session to ask for, if it is not an ordinary new one.
    pub(super) session: Option<ConnectOptions>,
}

impl SessionCredentials {
    pub(crate) async fn read(
        context: &Context<'_>,
        seen: &Observed,
        flags: &SessionFlags,
    ) -> Result<Self, Error> {
        let (cluster, name) = (context.cluster, &seen.name);
        let needs_sasl = seen.serving().any(|(_, it)| it.needs_sasl);
        let mut credentials = Self {
            scheme: flags.auth_scheme,
            needs_sasl,
            ..Self::default()
        };
        if flags.superuser {
            credentials.login.superuser = passwords(context, flags, &name.identity()).await?;
        }
        if let Some(user) = &flags.login {
            let has_tls = seen
                .members
                .values()
                .filter_map(|it| it.pod.as_ref())
                .all(|it| it.security.tls.is_on());
            if has_tls && flags.auth_scheme.is_none() {
                credentials.login.certificate =
                    Box::pin(client_key_pair(cluster, name, user)).await;
            }
            match passwords(context, flags, &name.user_secret(user)).await {
                Err(error)
                    if error.kind == Kind::NotFound && credentials.login.certificate.is_some() => {}
                passwords => credentials.user = Some((user.clone(), passwords?)),
            }
        }
        Ok(credentials)
    }

    /// Returns the superuser's credentials if the user may read them.
    pub(crate) async fn superuser(context: &Context<'_>, name: &EnsembleName) -> Option<Self> {
        let login = superuser_login(context.cluster, name, LoginPolicy::Required)
            .await
            .ok()?;
        Some(Self {
            login,
            ..Self::default()
        })
    }

    /// Returns the schemes and ids that these credentials match at a managed server.
    pub(crate) fn identities(
        &self,
        flags: &SessionFlags,
        pod: &Pod,
    ) -> Vec<(&'static str, String)> {
        let user = flags.login.as_deref().unwrap_or(SUPERUSER);
        let passwords = self
            .user
            .as_ref()
            .map_or(&self.login.superuser, |(_, passwords)| passwords);
        let digests = passwords.iter().map(|it| {
            (
                "digest",
                identity_secret::digest_id(user, it.expose_secret()),
            )
        });
        let sasl =
            (self.user.is_some() && pod.security.has_sasl).then(|| ("sasl", user.to_owned()));
        digests
            .chain(sasl)
            .chain(
                self.login
                    .certificate
                    .as_ref()
                    .map(|_| ("x509", x509_id(user))),
            )
            .collect()
    }

    /// Whether a server would match an ACL entry with these credentials of `user`.
    pub(crate) fn matches(&self, user: &str, pod: &Pod, entry: &Acl) -> bool {
        // A hash of another length is hidden or of another algorithm, and cannot be compared.
        let may_match = |password: &SecretString| {
            let id = identity_secret::digest_id(user, password.expose_secret());
            id == entry.id || id.len() != entry.id.len() && !acl_text::has_invalid_hash(entry)
        };
        match entry.scheme.as_str() {
            "auth" => true,
            _ if !names_user(entry, user) => false,
            "x509" => self.login.certificate.is_some(),
            "sasl" => self.uses_sasl(pod),
            _ => {
                self.scheme != Some(PasswordScheme::Sasl)
                    && self.user.iter().flat_map(|(_, it)| it).any(may_match)
            }
        }
    }

    fn uses_sasl(&self, pod: &Pod) -> bool {
        self.user.is_some()
            && self
                .scheme
                .map_or(pod.security.has_sasl || self.needs_sasl, |it| {
                    it == PasswordScheme::Sasl
                })
    }

    /// Opens a session that sees every acknowledged write. After an inner error, another server is worth trying.
    pub(crate) async fn open(
        &self,
        context: &Context<'_>,
        pod: &Pod,
    ) -> Result<Result<ServerSession, OpenSessionError>, Error> {
        let cluster = context.cluster;
        let uses_sasl = self.uses_sasl(pod);
        let login = match pod.security.require_auth {
            Some(AuthScheme::Sasl) if uses_sasl => self.login.clone(),
            _ if pod.security.plugin_login() == Some(AuthScheme::X509)
                && self.login.certificate.is_some() =>
            {
                self.login.clone()
            }
            _ => with_required_login(
                cluster,
                self.login.clone(),
                &cluster.namespace,
                &pod.security,
            )
            .await
            .map_err(|fault| Error::from(fault).with_other_role("znode"))?,
        };
        let dial = cluster.dial(&cluster.namespace);
        let opened = async {
            let mut session = Access::new(&*dial, pod, cluster.patience.of(CONNECT_TIMEOUT))
                .with_login(&login)
                .with_session(self.session.as_ref())
                .session()
                .await?;
            if let Some((user, passwords)) = &self.user {
                if let Some(password) = passwords.first().filter(|_| uses_sasl) {
                    session.auth_sasl(user, password.expose_secret()).await?;
                }
                for password in passwords
                    .iter()
                    .filter(|_| self.scheme != Some(PasswordScheme::Sasl))
                {
                    session.auth_digest(user, password.expose_secret()).await?;
                }
            }
            session.sync("/").await?;
            session.keep_alive(REQUEST_TIMEOUT);
            Ok(session)
        };
        match opened.await {
            Err(OpenSessionError::Session(
                why @ SessionError::Server(Code::AuthFailed | Code::SessionClosedRequireSaslAuth),
            )) => {
                let hint = if uses_sasl {
                    "check the user and the password; servers read their SASL users only when they start"
                } else {
                    "add --login USER --password-file FILE --auth-scheme sasl"
                };
                Err(Error::new(Kind::Refused, "cannot log in")
                    .caused_by(why)
                    .hint(hint))
            }
            opened => Ok(opened),
        }
    }
}

async fn passwords(
    context: &Context<'_>,
    flags: &SessionFlags,
    secret: &str,
) -> Result<Vec<SecretString>, Error> {
    if let Some(path) = &flags.password_file {
        let text = file_argument::read_text(path)?;
        let password = text.trim_end_matches(['\r', '\n']);
        if password.is_empty() {
            return Err(Error::new(
                Kind::Usage,
                format!("{} has no password", file_argument::display_name(path)),
            ));
        }
        return Ok(vec![password.into()]);
    }
    match logins::passwords(context.cluster, &context.cluster.namespace, secret).await {
        Ok((current, previous)) => Ok([current].into_iter().chain(previous).collect()),
        Err(fault) if fault.is_not_found() => Err(Error::new(
            Kind::NotFound,
            format!("cannot log in: Secret {secret} does not exist"),
        )
        .hint("for a login that kubectl zk does not manage, add --password-file FILE")),
        Err(fault) => Err(fault.into()),
    }
}
