//! `port-forward`: gives an ensemble an address on this machine, which outlasts its pods.
//! It has the flags. `relay` chooses a server for each connection, and `command`
//! runs the user's command with `ZOOKEEPER` set.

mod command;
mod relay;

use std::ffi::OsString;

use clap::Args;

use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::server::local_port::LocalPort;
use crate::engine::Context;
use crate::engine::client_session::refuse_standalone;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::member_lookup;
use crate::ensemble::EnsembleName;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::value_parsers;
use crate::poll;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::verbs::port_forward::relay::Relay;

const WHY_FORWARD: &str = "finds a server that serves, and carries the connections";

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "port-forward",
    group: Group::Look,
    place: 1,
    examples: &[
        (
            "Listen on a free port, and print the address",
            "port-forward zk",
        ),
        ("Listen on a port of your choice", "port-forward zk 4711"),
        (
            "Run tests that find the address in $ZOOKEEPER",
            "port-forward zk -- make test",
        ),
    ],
    needs: &[
        required("pods", "list", "the servers"),
        required(PORT_FORWARD, "get", WHY_FORWARD),
        required(PORT_FORWARD, "create", WHY_FORWARD),
        DISCOVER_UNMANAGED,
    ],
    formats: &[],
};

/// Give an ensemble an address on this machine
///
/// Each connection goes to a server that serves at that moment, so clients keep their sessions
/// through restarts and scales. If the ensemble has --tls, the address leads to the TLS port.
#[derive(Args, Debug)]
pub(crate) struct PortForwardArgs {
    /// Name of the ensemble [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    pub(crate) name: EnsembleName,
    /// Port to listen on, at 127.0.0.1 [default: a free one]
    #[arg(value_parser = |it: &str| it.parse::<u16>().map_err(|_| "expected only the local port, as a number"))]
    port: Option<u16>,
    /// Command to run with the address in $ZOOKEEPER; its end and its exit code are the plugin's
    #[arg(last = true, value_hint = clap::ValueHint::CommandName)]
    command: Vec<OsString>,
    /// Lead to the plaintext port of an ensemble with TLS
    #[arg(long)]
    plaintext: bool,
}

/// # Errors
/// The port is in use, no server serves at the start, or the command cannot be started.
pub(crate) async fn run(context: &Context<'_>, args: PortForwardArgs) -> Result<Exit, Error> {
    let (ui, mut name, mut port) = (context.ui, args.name, args.port);
    if let (None, Ok(number)) = (port, name.as_str().parse()) {
        (name, port) = (member_lookup::sole_ensemble(context).await?, Some(number));
    }
    let (name, port) = (&name, port.unwrap_or_default());
    let listener = LocalPort::listen(port).await.map_err(|why| {
        Error::new(Kind::Internal, format!("cannot listen on port {port}"))
            .caused_by(why)
            .hint(command!("kubectl zk port-forward {}", name).purpose("for a free port"))
    })?;
    let Some(seen) = observe_pods(context.cluster, name).await? else {
        return Err(not_found_for_verb(context, name, VERB.needs).await);
    };
    refuse_standalone(context, &seen, "forward connections").await?;
    let pods = || seen.members.values().filter_map(|it| it.pod.as_ref());
    let has_only_tls = pods().any(|it| it.tls.is_some());
    if args.plaintext && has_only_tls {
        let text = format!("the servers of ensemble {name} answer only with TLS");
        return Err(Error::new(Kind::Refused, text).hint("omit --plaintext"));
    }
    let relay = Relay {
        context,
        name,
        uses_tls: !args.plaintext && pods().any(|it| it.security.tls.is_on()),
    };
    drop(relay.connect(&seen, 0).await?);
    context.print_api_warnings();
    ui.skip_repeated_warnings();
    let address = listener.address;
    let kind = if relay.uses_tls || has_only_tls {
        "TLS"
    } else {
        "plaintext"
    };
    ui.status(&format!(
        "forwarding from {address} to the {kind} port of ensemble {name}"
    ));
    let work = async {
        if let [program, arguments @ ..] = &args.command[..] {
            return command::run(program, arguments, address).await;
        }
        ui.data(&format!("{address}\n"))?;
        // A signal is the ordinary end.
        Ok(Error::from(poll::signal().await).exit())
    };
    tokio::select! {
        result = work => result,
        never = relay.serve(listener) => match never {},
    }
}
