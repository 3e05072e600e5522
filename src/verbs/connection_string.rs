//! `connection-string`: prints an ensemble's client addresses in the format that the client
//! software expects. It has the flags and their defaults. `in_cluster`, `external` and
//! `third_party` find the addresses, and `tools::view::connection` renders the formats of `--for`.

mod application_secret;
mod certificate_check;
mod chroot;
mod endpoint_session;
mod external;
mod in_cluster;
mod login;
mod secure_session;
mod security;
mod security_advice;
mod session_timeout;
mod stored_tls;
mod third_party;
mod verify;

use std::time::Duration;

use clap::Args;
use clap::ValueEnum;
use tokio::time::Instant;

use crate::cluster::fault::Fault;
use crate::cluster::observe::minimal_pod_observation;
use crate::engine::Context;
use crate::ensemble::Chroot;
use crate::ensemble::ConnectString;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::duration::duration;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::security::existing_user_name;
use crate::flags::value_parsers;
use crate::flags::value_parsers::dns_name;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::TABLE_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::tools::cluster::client_services::ClientService;
use crate::tools::view::connection::Connection;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::tools::view::connection::objects;
use crate::tools::view::connection::software;
use crate::tools::view::connection::software::Software;
use crate::ui::Format;
use crate::ui::format::serialize;
use crate::ui::render;

/// Examples and required permissions of `connection-string`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "connection-string",
    group: Group::Look,
    place: 1,
    examples: &[
        (
            "Print the address of the client Service",
            "connection-string zk",
        ),
        (
            "Create a chroot, verify the connection and print the setting for Kafka",
            "connection-string zk --chroot /kafka --create-chroot --verify --for kafka",
        ),
        (
            "Print Kafka's settings for TLS and a login",
            "connection-string zk --for kafka --login kafka --tls-dir /etc/kafka/zk",
        ),
        (
            "Give an application's namespace a Secret with its address and login",
            "connection-string zk --login shop --chroot /shop --secret-namespace shop",
        ),
    ],
    needs: &[
        required("services", "list", "the Services of clients and servers"),
        required(
            "pods",
            "list",
            "the servers, with --servers, --create-chroot or --verify; their nodes, with --external",
        ),
        required(
            PORT_FORWARD,
            "get",
            "queries the servers, with --servers, --create-chroot or --verify; their session timeout, with --for",
        ),
        required(PORT_FORWARD, "create", "the same"),
        optional("configmaps", "get", "which clients the ensemble admits"),
    ],
    formats: TABLE_FORMATS,
};

/// Print the connection string for clients
///
/// Only the string is written to stdout. Without --servers or --external, it names the client
/// Service, which is reachable inside the cluster and does not change when servers are added or
/// removed. If the ensemble has TLS, it names the TLS port.
#[derive(Args, Debug)]
pub(crate) struct ConnectionStringArgs {
    /// Name of the ensemble [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    pub(crate) name: EnsembleName,
    /// List every server by its own address: the members of the committed configuration
    #[arg(long, conflicts_with = "external")]
    servers: bool,
    /// Use the external addresses of the load balancer or of the Kubernetes nodes
    #[arg(long, conflicts_with = "cluster_domain")]
    external: bool,
    /// The znode that clients use as their root
    #[arg(long, value_name = "PATH", value_parser = value_parsers::subtree)]
    chroot: Option<Chroot>,
    /// Create the missing znodes of the chroot: open to everyone at the top, else with the parent's ACL
    #[arg(long, requires = "chroot")]
    create_chroot: bool,
    /// Only show what --create-chroot or --secret-namespace would write
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
    /// The cluster's domain, to append to the Services' names: cluster.local
    #[arg(long, value_name = "DOMAIN", value_parser = dns_name)]
    cluster_domain: Option<String>,
    /// Print it in this client's configuration format
    #[arg(long = "for", value_enum, value_name = "FORM")]
    form: Option<ClientFormat>,
    /// Store it as a Secret in this namespace, with the password of --login, instead of printing it
    #[arg(long, value_name = "NAMESPACE", value_parser = value_parsers::secret_namespace, conflicts_with_all = ["form", "output", "show_password"])]
    secret_namespace: Option<String>,
    /// Open a session through every address first, and check its certificate; print nothing if one
    /// fails
    #[arg(long)]
    verify: bool,
    /// Wait until there is an external address, and with --verify until every address answers
    #[arg(long)]
    wait: bool,
    /// Maximum time to wait
    #[arg(long, default_value = "5m", value_name = "DURATION", value_parser = duration, requires = "wait")]
    timeout: Duration,
    /// Output format: json, yaml, wide, name, jsonpath=…, custom-columns=… [default: only the
    /// string]
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
    #[command(flatten)]
    security: SecurityArgs,
}

/// The flags for TLS and logins.
#[derive(Args, Debug)]
struct SecurityArgs {
    /// Use the plaintext port of an ensemble with --tls=both
    #[arg(long, conflicts_with = "tls_dir")]
    plaintext: bool,
    /// Directory in which the client finds the files of "tls client" [default: /etc/zookeeper/tls]
    #[arg(long, value_name = "DIR", value_parser = client_path)]
    tls_dir: Option<String>,
    /// Add the settings that log the client in as this user
    #[arg(long, value_name = "USER", value_parser = existing_user_name, required_if_eq("form", "jaas"))]
    login: Option<String>,
    /// Path at which a Java client finds the output of --for jaas
    #[arg(long, value_name = "PATH", default_value = "/etc/zookeeper/jaas.conf", value_parser = client_path, requires = "login")]
    jaas_file: String,
    /// Print the user's password instead of a reference to it
    #[arg(long, requires = "login")]
    show_password: bool,
}

/// Accepts only paths that need no quoting, because start scripts split JVM flags at spaces.
fn client_path(text: &str) -> Result<String, &'static str> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "/._-:@+".contains(c);
    if text.is_empty() || !text.chars().all(is_plain) {
        return Err("expected a path of letters, digits and the characters / . _ - : @ +");
    }
    Ok(text.to_owned())
}

/// `--for`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum ClientFormat {
    /// Kafka 3 and older: server.properties
    Kafka,
    /// Solr: solr.in.sh
    Solr,
    /// Solr Operator: part of a Solr cloud's manifest
    SolrOperator,
    /// Hbase: hbase-site.xml
    Hbase,
    /// Clickhouse: a file for config.d
    Clickhouse,
    /// Pinot: a component's configuration file
    Pinot,
    /// Pulsar: broker.conf
    Pulsar,
    /// Patroni: patroni.yaml
    Patroni,
    /// Druid: common.runtime.properties
    Druid,
    /// Spring Cloud: application.properties
    Spring,
    /// Flink: config.yaml
    Flink,
    /// Nifi: nifi.properties
    Nifi,
    /// Bookkeeper: a bookie's configuration file
    Bookkeeper,
    /// Curator: the string for connectString
    Curator,
    /// ZooKeeper's Java client: the string and the JVM flags
    Java,
    /// Any Java client: the JAAS file for a SASL login
    Jaas,
    /// Flink: the JAAS file for a SASL login
    FlinkJaas,
    /// Variables for a shell
    Env,
    /// A ConfigMap
    #[value(name = "configmap")]
    ConfigMap,
    /// A Secret
    Secret,
}

/// A connection string and the cluster state that it was derived from.
struct Resolved {
    string: ConnectString,
    /// The Services behind the addresses, and their pods.
    services: Vec<ClientService>,
    /// The observation, if the servers were probed.
    seen: Option<Observed>,
}

/// Prints the connection string.
///
/// # Errors
/// The ensemble does not exist, has no address of the requested kind, or fails verification.
/// Nothing is printed in these cases.
pub(crate) async fn run(
    context: &Context<'_>,
    mut args: ConnectionStringArgs,
) -> Result<Exit, Error> {
    validate_args(&args)?;
    if args.secret_namespace.is_some() {
        (args.form, args.security.show_password) = (Some(ClientFormat::Secret), true);
    }
    let began = Instant::now();
    let (found, intent) = futures::join!(
        Box::pin(resolve(context, &args)),
        minimal_pod_observation::intent(context.cluster, &args.name)
    );
    let mut found = found?;
    let security = Box::pin(security::resolve(context, &args, &found)).await?;
    let (text, notes) = text(context, &args, &found.string, &security.client)?;
    if let Some(namespace) = &args.secret_namespace
        && args.create_chroot
        && args.dry_run == DryRun::None
    {
        // A Secret that cannot be written must not leave a znode behind.
        let (string, client) = (&found.string, &security.client);
        Box::pin(application_secret::write(
            context,
            &args,
            namespace,
            string,
            client,
            DryRun::Server,
        ))
        .await?;
    }
    let chroot = found.string.chroot.clone();
    if args.create_chroot && !Box::pin(chroot::create(context, &args, &found, &security)).await? {
        // A dry run verifies the addresses without the znode that it did not create.
        found.string.chroot = Chroot::default();
    }
    if args.verify {
        let patience = args.timeout.saturating_sub(began.elapsed());
        Box::pin(verify::verify(context, &args, &found, &security, patience)).await?;
    }
    found.string.chroot = chroot;
    context.print_api_warnings();
    if let Some(namespace) = &args.secret_namespace {
        let (string, client) = (&found.string, &security.client);
        let done =
            application_secret::write(context, &args, namespace, string, client, args.dry_run);
        context.ui.data(&Box::pin(done).await?)?;
        if let Ok((Intent::Known(ensemble), _)) = &intent {
            application_secret::warn_unless_admitted(context, ensemble, namespace);
        }
    } else {
        context.ui.data(&text)?;
    }
    let admitted = match intent {
        Ok((Intent::Known(it), _)) => {
            Some(it.describe_admitted_clients(&context.cluster.namespace))
        }
        Ok((Intent::Absent, _)) => None,
        Ok((Intent::Unreadable(why), _)) => Some(format!("it is unknown who is admitted: {why}")),
        Err(Fault::Forbidden(denied)) => Some(format!(
            "it is unknown who is admitted; this right is missing: {}",
            denied.right
        )),
        Err(fault) => Some(format!("it is unknown who is admitted: {fault}")),
    };
    for note in admitted.into_iter().chain(notes) {
        context.ui.status(&format!("note: {note}"));
    }
    security_advice::print(context, &args, &found, &security);
    Box::pin(session_timeout::print_if_cut(context, &args, &found)).await;
    Ok(Exit::Success)
}

async fn resolve(context: &Context<'_>, args: &ConnectionStringArgs) -> Result<Resolved, Error> {
    if args.external {
        external::find(context, args).await
    } else if args.servers {
        Box::pin(in_cluster::resolve_servers(context, args)).await
    } else {
        in_cluster::resolve_client_service(context, args).await
    }
}

/// Rejects invalid combinations, before the cluster is touched.
fn validate_args(args: &ConnectionStringArgs) -> Result<(), Error> {
    let root = args
        .chroot
        .as_ref()
        .is_some_and(|chroot| chroot.path().is_none());
    if args.create_chroot && root {
        return Err(
            Error::new(Kind::Usage, "--create-chroot: the znode / always exists")
                .hint("--chroot /PATH names the znode to create"),
        );
    }
    if args.wait && !args.external && !args.verify {
        return Err(Error::new(
            Kind::Usage,
            "--wait waits for an external address, or until the verified addresses answer",
        )
        .hint("--external, --verify, or both"));
    }
    if args.security.show_password && !args.form.is_some_and(ClientFormat::holds_password) {
        return Err(Error::new(
            Kind::Usage,
            "--show-password: this format has no place for a password",
        )
        .hint("use --for jaas, env, secret, solr, clickhouse, patroni or druid"));
    }
    match (args.form.map(ClientFormat::software), &args.output) {
        (None, _) | (Some(_), Format::Table) | (Some(Err(_)), Format::Yaml | Format::Json) => {
            Ok(())
        }
        (Some(Err(_)), output) => Err(output.unsupported_error("json,yaml").into()),
        (Some(Ok(_)), _) => Err(Error::new(
            Kind::Usage,
            "--output cannot be used with --for, which has its own format",
        )
        .hint("--for configmap and --for secret can be shown as yaml or json")),
    }
}

/// Returns the text for stdout, and notes on anything that the format cannot express.
fn text(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    string: &ConnectString,
    security: &ClientSecurity,
) -> Result<(String, Vec<String>), Error> {
    let namespace = &context.cluster.namespace;
    let mut view = Connection::new(args.name.as_str(), namespace, string, args.external);
    view.security = security.clone();
    let object = |kind| {
        let object = objects::object(kind, &view, string);
        match args.output {
            Format::Json => serialize::json(&object),
            _ => serialize::yaml(&object),
        }
    };
    let text = match args.form.map(ClientFormat::software) {
        None => render(
            &view,
            &args.output,
            context.ui.headers(),
            context.ui.table_style(),
        )?,
        Some(Ok(software)) => {
            let rendered = software::render(software, string, security)
                .map_err(|misfit| Error::new(Kind::Refused, misfit.to_string()))?;
            return Ok((rendered.text, rendered.notes));
        }
        Some(Err(kind)) => object(kind)?,
    };
    let login = security.login.as_ref().filter(|_| args.form.is_some());
    let note = login.and_then(|it| software::password_note(Software::Env, it));
    Ok((text, Vec::from_iter(note)))
}

impl ClientFormat {
    fn is_jaas_file(self) -> bool {
        matches!(self, Self::Jaas | Self::FlinkJaas)
    }

    fn holds_password(self) -> bool {
        matches!(
            self,
            Self::Jaas
                | Self::FlinkJaas
                | Self::Env
                | Self::Secret
                | Self::Solr
                | Self::Clickhouse
                | Self::Patroni
                | Self::Druid
        )
    }

    /// The software with this format, or the kind of object.
    fn software(self) -> Result<Software, objects::Kind> {
        match self {
            Self::Kafka => Ok(Software::Kafka),
            Self::Solr => Ok(Software::Solr),
            Self::SolrOperator => Ok(Software::SolrOperator),
            Self::Hbase => Ok(Software::Hbase),
            Self::Clickhouse => Ok(Software::Clickhouse),
            Self::Pinot => Ok(Software::Pinot),
            Self::Pulsar => Ok(Software::Pulsar),
            Self::Patroni => Ok(Software::Patroni),
            Self::Druid => Ok(Software::Druid),
            Self::Spring => Ok(Software::Spring),
            Self::Flink => Ok(Software::Flink),
            Self::Nifi => Ok(Software::Nifi),
            Self::Bookkeeper => Ok(Software::Bookkeeper),
            Self::Curator => Ok(Software::Curator),
            Self::Java => Ok(Software::Java),
            Self::Jaas => Ok(Software::Jaas),
            Self::FlinkJaas => Ok(Software::FlinkJaas),
            Self::Env => Ok(Software::Env),
            Self::ConfigMap => Err(objects::Kind::ConfigMap),
            Self::Secret => Err(objects::Kind::Secret),
        }
    }
}
