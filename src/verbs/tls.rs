//! `tls`: shows and rotates an ensemble's certificates, and issues certificates for its clients.
//! It runs `tls status`, which `security::view::tls_status` renders. `rotate` and `client` have the
//! other subcommands.

mod client;
mod client_renewal;
mod rotate;

use clap::Args;
use clap::Subcommand;

use crate::cluster::observe::client_secrets::secret_registry;
use crate::cluster::observe::security_state::security_state;
use crate::cluster::observe::user_logins::Logins;
use crate::cluster::observe::user_logins::add_users;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::member_lookup;
use crate::engine::plan_output::print_view;
use crate::ensemble::EnsembleName;
use crate::ensemble::observed::Fact;
use crate::ensemble::settings::access::TLS;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::value_parsers;
use crate::health::checks::GROUPS;
use crate::health::checks::security;
use crate::health::finding::Finding;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::security::view::tls_status::TlsStatus;
use crate::text::text;
use crate::ui::Format;
use crate::workflow::permissions::READ_CERTIFICATES;
use crate::workflow::permissions::TLS_NEEDS;

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "tls",
    group: Group::Change,
    place: 6,
    examples: &[
        (
            "Show the certificate that each server presents",
            "tls status zk",
        ),
        (
            "Renew the servers' certificates without a restart",
            "tls rotate zk",
        ),
        ("Replace the CAs too", "tls rotate zk --ca"),
        (
            "Write a client certificate and the CA's certificate to a directory",
            "tls client zk kafka -o certs/",
        ),
        (
            "Store them in a Secret instead",
            "tls client zk kafka --secret",
        ),
        (
            "Store them in a Secret in the application's namespace",
            "tls client zk kafka --secret-name zookeeper-tls --secret-namespace kafka",
        ),
    ],
    needs: needs![TLS_NEEDS, RECORD_CHANGE],
    formats: STEP_FORMATS,
};

/// `tls status` only reads.
pub(crate) const STATUS: VerbSpec = VerbSpec::subcommand("tls.status", READ_CERTIFICATES);

/// Show and rotate an ensemble's certificates, and issue certificates for clients
///
/// The servers always use TLS among themselves. To turn it on or off for clients, use the --tls flag
/// of `create` or `update`.
#[derive(Args, Debug)]
#[command(about = "Show and rotate an ensemble's certificates", long_about)]
pub(crate) struct TlsArgs {
    #[command(subcommand)]
    command: TlsCommand,
}

#[derive(Subcommand, Debug)]
enum TlsCommand {
    Status(StatusArgs),
    Rotate(rotate::RotateArgs),
    Client(client::ClientArgs),
}

/// Show the certificate that each server presents, with its issuer, names and dates
#[derive(Args, Debug)]
struct StatusArgs {
    /// Name of the ensemble [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    name: EnsembleName,
    /// Output format: table, wide, json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
}

pub(crate) fn spec(args: &TlsArgs) -> &'static VerbSpec {
    match args.command {
        TlsCommand::Status(_) => &STATUS,
        _ => &VERB,
    }
}

pub(crate) async fn run(context: &Context<'_>, mut args: TlsArgs) -> Result<Exit, Error> {
    let (TlsCommand::Status(StatusArgs { name, .. })
    | TlsCommand::Rotate(rotate::RotateArgs { name, .. })
    | TlsCommand::Client(client::ClientArgs { name, .. })) = &mut args.command;
    member_lookup::resolve(context, name).await?;
    let name = &name.clone();
    let (mut seen, ensemble) = require_intent(context, name, "manage the certificates of").await?;
    let enable = text!(
        "to serve clients over TLS: {}",
        seen.advice(&TLS.enable("both"))
    );
    match &args.command {
        TlsCommand::Status(args) => {
            seen.inspection.registered_secrets = secret_registry(context.cluster, name).await.ok();
            Box::pin(add_users(context.cluster, &mut seen, Logins::InDoubt)).await;
            seen.inspection.security = security_state(context.cluster, &seen, true, None).await;
            let findings: Vec<Finding> = GROUPS
                .iter()
                .filter(|group| group.title == security::TITLE)
                .flat_map(|group| group.rules)
                .flat_map(|it| it.findings(&seen))
                .collect();
            print_view(
                context,
                &args.output,
                &TlsStatus::new(&seen, &ensemble.security, &findings, &context.ui.wording()),
            )?;
            if !ensemble.security.tls.is_on() {
                context.ui.hint(&enable);
            }
            if ensemble.security.stage().is_on()
                && seen
                    .inspection
                    .security()
                    .is_some_and(|it| matches!(it.certificates, Fact::Unknown))
            {
                context.ui.warning(
                    "the Secrets could not be read, so it is unknown what a server will present \
                     after a restart",
                );
            } else if let Some(why) = seen
                .inspection
                .security()
                .and_then(|it| it.clients.unknown_reason())
            {
                context
                    .ui
                    .warning(&format!("not every client Secret is examined: {why}"));
            }
        }
        TlsCommand::Rotate(args) if ensemble.security.stage().is_on() => {
            Box::pin(rotate::run(context, &seen, &ensemble, args)).await?;
        }
        TlsCommand::Client(args) if ensemble.security.tls.is_on() => {
            Box::pin(client::run(context, &ensemble, args)).await?;
        }
        _ => {
            let text = format!("ensemble {name} has no TLS for clients");
            return Err(Error::new(Kind::Refused, text).hint(enable));
        }
    }
    Ok(Exit::Success)
}
