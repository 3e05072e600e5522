//! Prints the hints of `connection-string` on how to get the files that a client's TLS and login
//! settings refer to, and warns if the settings will not be enough.

use crate::engine::Context;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::text::text;
use crate::tools::cluster::client_services::Exposure;
use crate::verbs::connection_string::ClientFormat;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Resolved;
use crate::verbs::connection_string::security::Security;
use crate::verbs::connection_string::security::admits_by_certificate;
use crate::verbs::connection_string::security::requires;

pub(super) fn print(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    security: &Security,
) {
    if args.form.is_some_and(ClientFormat::is_jaas_file) {
        return;
    }
    if args.form.is_some() {
        print_file_hints(context, args, security);
    } else if !security.client.is_empty() {
        context.ui.status(
            "note: the string alone is not enough: --for prints a client's settings for TLS and \
             logins",
        );
    }
    if security.client.tls.is_some() {
        warn_of_tls(context, args, found, security);
    }
    if args.form == Some(ClientFormat::Solr) && security.client.sasl_login().is_some() {
        context.ui.warning(
            "Solr's security policy forbids a SASL login: add SOLR_SECURITY_MANAGER_ENABLED=false \
             to solr.in.sh, or use --require-auth x509",
        );
    }
    let admits_certificates = admits_by_certificate(&security.servers);
    let has_login = security.client.sasl_login().is_some()
        || admits_certificates && security.client.has_certificate();
    if requires(&security.servers, AuthScheme::Sasl) && !has_login {
        let remedy = match args.form {
            Some(ClientFormat::Clickhouse | ClientFormat::Patroni | ClientFormat::SolrOperator)
                if admits_certificates =>
            {
                "add --login USER for a certificate"
            }
            _ if admits_certificates => {
                "name the client's JAAS file in -Djava.security.auth.login.config, or add --login USER for a certificate"
            }
            Some(ClientFormat::Clickhouse) => {
                "ClickHouse has no SASL, but works with --require-auth x509"
            }
            Some(ClientFormat::Pinot) => {
                "Pinot cannot use SASL DIGEST-MD5, but works with --require-auth x509"
            }
            Some(ClientFormat::SolrOperator) => "the Solr Operator has no setting for it",
            _ => "add --login USER",
        };
        context.ui.warning(&format!(
            "ensemble {} closes sessions without a SASL login: {remedy}",
            args.name
        ));
    }
}

fn print_file_hints(context: &Context<'_>, args: &ConnectionStringArgs, security: &Security) {
    let name = &args.name;
    let user = args.security.login.as_deref().unwrap_or("USER");
    let hint = |purpose: &str, command: &Suggestion| {
        context.ui.hint(&text!("{purpose}: {}", command));
    };
    if let Some(tls) = &security.client.tls {
        let directory = &tls.directory;
        hint(
            "to write the TLS files (or a Secret, with --secret instead of -o)",
            &command!("kubectl zk tls client {} {} -o {}", name, user, directory),
        );
    }
    match security.client.sasl_login() {
        Some(_) if args.form == Some(ClientFormat::Patroni) => context
            .ui
            .status("note: for SASL, Patroni needs the Python package pure-sasl"),
        Some(login) if args.secret_namespace.is_some() => context.ui.status(&format!(
            "note: mount the Secret's key jaas.conf at {}",
            login.jaas_file
        )),
        Some(login) => hint(
            &format!("to print {}", login.jaas_file),
            &command!(
                "kubectl zk connection-string {} --for {} --login {} --show-password",
                name,
                if args.form == Some(ClientFormat::Flink) {
                    "flink-jaas"
                } else {
                    "jaas"
                },
                user
            ),
        ),
        None => {}
    }
}

fn warn_of_tls(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    security: &Security,
) {
    let ui = context.ui;
    if security.servers.is_empty() && args.form.is_some() {
        ui.warning(
            "no pod could be read, so these settings assume that the ensemble has no \
             --require-auth",
        );
    }
    if security.servers.iter().any(|it| !it.tls.is_on()) {
        ui.warning("not every server has TLS: until the update is finished, use --plaintext");
    }
    if args.form == Some(ClientFormat::SolrOperator) {
        let remedy = if admits_by_certificate(&security.servers) {
            "the ensemble must admit plaintext clients, which its --require-auth does not"
        } else if found.services.iter().any(|it| it.plaintext.is_none()) {
            "the ensemble needs the plaintext port of --tls=both"
        } else {
            "use --plaintext"
        };
        ui.warning(&format!(
            "the Solr Operator's init container may not get the TLS files \
             (apache/solr-operator#717); if it fails, {remedy}"
        ));
    }
    let mut services = found.services.iter();
    let uses_nodes =
        args.external && services.any(|it| matches!(it.exposure, Exposure::NodePort(_)));
    let has_other_domain = args
        .cluster_domain
        .as_ref()
        .is_some_and(|it| it != "cluster.local");
    if (uses_nodes || has_other_domain) && !args.verify {
        ui.status(
            "note: the servers' certificate has these hosts only if --tls-name added them; \
             --verify checks it",
        );
    }
}
