//! Chooses a client's TLS and login settings for `connection-string` from the flags, the servers'
//! settings and the schemes that the client supports. It has the default directory of TLS files.

use k8s_openapi::api::core::v1::Secret;
use secrecy::SecretString;

use crate::engine::Context;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::ensemble::settings::access::SASL;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets;
use crate::manifest::identity_secret::PASSWORD;
use crate::text::text;
use crate::tools::cluster::client_services::endpoints;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::tools::view::connection::client_security::PasswordLogin;
use crate::tools::view::connection::client_security::TlsFiles;
use crate::verbs::connection_string::ClientFormat;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Resolved;

const DEFAULT_TLS_DIR: &str = "/etc/zookeeper/tls";

/// The security settings of both ends of a connection.
pub(super) struct Security {
    pub(super) client: ClientSecurity,
    /// The settings of each pod, which differ during an update. Empty if they were not read.
    pub(super) servers: Vec<ServerSecurity>,
    /// The password of `--login`, if its Secret is readable.
    pub(super) password: Option<SecretString>,
}

pub(super) async fn resolve(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
) -> Result<Security, Error> {
    let (name, flags) = (&args.name, &args.security);
    let is_managed = found.services.iter().all(|it| it.is_ours);
    if !is_managed && (flags.login.is_some() || flags.tls_dir.is_some()) {
        let text =
            format!("the plugin does not manage the users and certificates of ensemble {name}");
        return Err(Error::new(Kind::Refused, text).hint("leave out --login and --tls-dir"));
    }
    let is_tls = found.services.iter().any(|it| it.is_tls);
    if is_tls && !found.services.iter().all(|it| it.is_tls) {
        let text = format!("only some Services of ensemble {name} have a TLS port");
        return Err(Error::new(Kind::Refused, text).hint("finish the update, or add --plaintext"));
    }
    if !is_tls && flags.tls_dir.is_some() {
        let update = context.look_up_advice(name, &TLS.enable("both")).await;
        let text = format!("ensemble {name} has no TLS");
        return Err(Error::new(Kind::Refused, text)
            .hint(text!("leave out --tls-dir, or turn it on: {}", update)));
    }
    // The bare string of a plaintext ensemble takes a single request.
    let is_bare = args.form.is_none() && flags.login.is_none() && !flags.plaintext && !args.verify;
    let servers = if is_managed && (is_tls || !is_bare) {
        server_settings(context, args, found).await?
    } else {
        Vec::new()
    };
    let requires_certificate = requires(&servers, AuthScheme::X509);
    if requires_certificate && flags.plaintext {
        let text = format!("ensemble {name} requires a client certificate, which needs TLS");
        return Err(Error::new(Kind::Refused, text).hint("leave out --plaintext"));
    }
    if flags.plaintext && admits_by_certificate(&servers) && (flags.login.is_some() || args.verify)
    {
        let text = format!(
            "without TLS, ensemble {name} admits only the logins of its own JAAS \
             file, which the plugin can neither print nor verify"
        );
        return Err(Error::new(Kind::Refused, text)
            .hint("leave out --plaintext, or both --login and --verify"));
    }
    let mut login = password_login(context, args, &servers, is_tls).await?;
    let mut password = None;
    if let Some(login) = &mut login {
        password = read_password(context, args, login).await?;
        login.shown_password = password.clone().filter(|_| flags.show_password);
    }
    let tls = is_tls.then(|| TlsFiles {
        directory: flags
            .tls_dir
            .as_deref()
            .unwrap_or(DEFAULT_TLS_DIR)
            .to_owned(),
        client_certificate: requires_certificate
            || flags.login.is_some() && (login.is_none() || admits_by_certificate(&servers)),
    });
    Ok(Security {
        client: ClientSecurity { tls, login },
        servers,
        password,
    })
}

pub(super) fn admits_by_certificate(servers: &[ServerSecurity]) -> bool {
    servers
        .iter()
        .any(|it| it.plugin_login() == Some(AuthScheme::X509))
}

pub(super) fn requires(servers: &[ServerSecurity], scheme: AuthScheme) -> bool {
    servers.iter().any(|it| it.require_auth == Some(scheme))
}

/// Reads the settings from the pods. Only `--login` cannot do without them.
async fn server_settings(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
) -> Result<Vec<ServerSecurity>, Error> {
    if let Some(seen) = &found.seen {
        let pods = seen.members.values().filter_map(|it| it.pod.as_ref());
        return Ok(pods.map(|it| it.security.clone()).collect());
    }
    let mut servers = Vec::new();
    for service in &found.services {
        match endpoints(context.cluster, service).await {
            Ok(pods) => servers.extend(pods.into_iter().map(|it| it.security)),
            Err(fault) if args.security.login.is_some() => return Err(fault.into()),
            Err(_) => {}
        }
    }
    Ok(servers)
}

/// Returns `None` without `--login`, and for a client that can only log in with its certificate.
async fn password_login(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    servers: &[ServerSecurity],
    is_tls: bool,
) -> Result<Option<PasswordLogin>, Error> {
    use ClientFormat as For;
    let name = &args.name;
    let Some(user) = &args.security.login else {
        return Ok(None);
    };
    if servers.is_empty() {
        let text = format!("ensemble {name} has no pod that shows which logins it accepts");
        let status = command!("kubectl zk status {}", name);
        return Err(Error::new(Kind::Cluster, text).hint(status));
    }
    let has_sasl = servers.iter().any(|it| it.has_sasl);
    let (digest, sasl) = match args.form {
        Some(For::Clickhouse | For::SolrOperator) => (true, false),
        // These keep the digest login beside SASL, because their ACLs use it.
        Some(For::Solr | For::Druid | For::Patroni) => {
            (true, has_sasl && requires(servers, AuthScheme::Sasl))
        }
        // Helix does not count a session as connected after a DIGEST-MD5 login.
        Some(For::Pinot) if is_tls => return Ok(None),
        Some(For::Pinot) => {
            let text = "Pinot can log in only with a client certificate, which needs TLS";
            let hint = if args.security.plaintext {
                "leave out --plaintext".into()
            } else {
                context.look_up_advice(name, &TLS.enable("both")).await
            };
            return Err(Error::new(Kind::Refused, text).hint(hint));
        }
        _ if has_sasl => (false, true),
        None | Some(For::Java | For::Curator | For::Env | For::ConfigMap | For::Secret) => {
            (true, false)
        }
        Some(form) if is_tls && !form.is_jaas_file() => return Ok(None),
        Some(_) if servers.iter().any(|it| it.has_own_jaas) => {
            let text = format!(
                "ensemble {name} has its own JAAS file, whose users the plugin does not know"
            );
            return Err(Error::new(Kind::Refused, text).hint(
                "leave out --login, and name the client's JAAS file in \
                 -Djava.security.auth.login.config",
            ));
        }
        Some(_) => {
            let text = format!("this login needs SASL, which ensemble {name} does not have");
            let update = context.look_up_advice(name, &SASL.enable("true")).await;
            return Err(Error::new(Kind::Refused, text).hint(update));
        }
    };
    Ok(Some(PasswordLogin {
        user: user.clone(),
        secret: name.user_secret(user),
        digest,
        sasl,
        jaas_file: args.security.jaas_file.clone(),
        shown_password: None,
    }))
}

/// Fails if the user does not exist. Only `--show-password` needs the right to read the Secret.
async fn read_password(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    login: &PasswordLogin,
) -> Result<Option<SecretString>, Error> {
    let (name, PasswordLogin { user, secret, .. }) = (&args.name, login);
    let stored: Option<Secret> = match context.cluster.get(secret).await {
        Ok(stored) => stored,
        Err(fault) if fault.is_forbidden() && !args.security.show_password => return Ok(None),
        Err(fault) => return Err(Error::from(fault).with_other_role("user")),
    };
    let password = stored
        .as_ref()
        .and_then(|it| credential_secrets::text(it, PASSWORD));
    password.map(|it| Some(it.into())).ok_or_else(|| {
        let text = format!(
            "ensemble {name} has no user {user}: Secret {secret} is missing or has no password"
        );
        let create = command!("kubectl zk user create {} {}", name, user);
        Error::new(Kind::NotFound, text).hint(create)
    })
}
