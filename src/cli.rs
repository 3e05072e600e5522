//! The command line: global flags, argument parsing and dispatch to the verbs.

mod arguments;
mod complete;
mod completion_scripts;
mod examples;
mod global_flags;
mod help;
mod logging;
mod usage_error;

use std::ffi::OsString;

use clap::CommandFactory as _;

pub use crate::cli::arguments::Cli;
pub(crate) use crate::cli::arguments::Stop;
use crate::cli::complete::CompletionRequest;
use crate::cli::help::options;
use crate::cli::help::with_help;
use crate::cli::logging::init_logging;
pub use crate::cli::logging::traced;
use crate::cluster::Cluster;
use crate::cluster::Connection;
use crate::cluster::Env;
use crate::cluster::ProbeTimeout;
use crate::cluster::connect;
use crate::cluster::namespace;
use crate::engine::Context;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::ui::Ui;
use crate::ui::UiOptions;
use crate::verbs::ALL;
use crate::verbs::Command;
use crate::verbs::backup;
use crate::verbs::create;
use crate::verbs::rbac;
use crate::verbs::version;

/// Runs a command line and returns the exit status.
pub fn main(arguments: impl IntoIterator<Item = OsString>) -> Exit {
    let arguments: Vec<OsString> = arguments.into_iter().collect();
    if let Some(question) = CompletionRequest::parse(&arguments) {
        return question.respond(connect_without_prompts);
    }
    let cli = match Cli::read(global_flags::normalize_bool_flags(arguments)) {
        Ok(cli) => cli,
        Err(stop) => return stop.show(&Ui::new(UiOptions::default())),
    };
    let ui = Ui::new(cli.ui_options());
    init_logging(cli.globals.verbosity, ui.stderr_color());
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build();
    // A client-side dry run works without a cluster, so it must not prompt for a login.
    let prints = matches!(&cli.command, Command::Create(it) if it.dry_run == DryRun::Client);
    let reach = async |connection| {
        if prints {
            connect_without_prompts(connection).await
        } else {
            connect_cluster(connection).await
        }
    };
    match runtime {
        Ok(runtime) => runtime.block_on(cli.run(&ui, reach)),
        Err(error) => report_error(
            &ui,
            &Error::new(Kind::Internal, "cannot start").caused_by(error),
        ),
    }
}

/// Returns the completion output if `arguments` (program name first) is a completion request.
pub async fn offered(
    arguments: &[OsString],
    reach: impl AsyncFnOnce(Connection) -> Result<Cluster, Error>,
) -> Option<String> {
    Some(CompletionRequest::parse(arguments)?.render(reach).await)
}

/// Returns the complete command definition, for documentation and completion.
pub fn command() -> clap::Command {
    with_help(Cli::command())
}

impl Stop {
    /// Prints the text or the error, and returns the exit status.
    pub fn show(self, ui: &Ui) -> Exit {
        match self {
            Self::Mistake(error) => report_error(ui, &error),
            Self::Told(text) => match ui.data(&text) {
                Ok(()) => Exit::Success,
                Err(error) => report_error(ui, &error.into()),
            },
        }
    }
}

impl Cli {
    /// Returns the terminal options set by the global flags.
    pub fn ui_options(&self) -> UiOptions {
        UiOptions {
            color: self.globals.color,
            quiet: self.globals.quiet,
            yes: self.globals.yes,
        }
    }

    /// Runs the verb and prints its error, if any. `reach` connects to the cluster when the verb
    /// needs one; tests pass an in-memory cluster.
    pub async fn run(
        self,
        ui: &Ui,
        reach: impl AsyncFn(Connection) -> Result<Cluster, Error>,
    ) -> Exit {
        // The verb's future is boxed because it is large.
        let verb = self.command.verb();
        match Box::pin(self.dispatch(ui, reach)).await {
            Ok(exit) => exit,
            Err(error) => report_error(ui, &error.with_role_for(verb)),
        }
    }

    async fn dispatch(
        self,
        ui: &Ui,
        reach: impl AsyncFn(Connection) -> Result<Cluster, Error>,
    ) -> Result<Exit, Error> {
        let Self { globals, command } = self;
        let patience = ProbeTimeout::told(globals.probe_timeout);
        let command = match command {
            Command::Create(args) if args.dry_run == DryRun::Client => {
                let connection = globals.connection();
                let namespace = connection.namespace.clone();
                let reach = async || reach(connection).await;
                return create::print(ui, *args, namespace.as_deref(), reach).await;
            }
            Command::Options => {
                ui.data(&options(&Self::command()))?;
                return Ok(Exit::Success);
            }
            Command::Version(args) => {
                let reach = async || reach(globals.connection()).await;
                return version::run(ui, &args, reach).await;
            }
            Command::Completion(args) => return completion_scripts::run(ui, args),
            Command::Backup(args) if args.offline().is_some() => {
                let namespace = || namespace(&globals.connection(), &Env::from_process());
                return backup::offline(ui, &args, namespace).await;
            }
            Command::Rbac(args) => {
                let namespace = || namespace(&globals.connection(), &Env::from_process());
                return rbac::run(ui, args, ALL, namespace);
            }
            command => command,
        };
        let admin_port = globals.admin_port;
        let connection = globals.connection();
        let cluster = &reach(connection.clone())
            .await?
            .with_probe_timeout(patience.clone())
            .with_admin_port(admin_port);
        let other = match &command {
            Command::Clone(args) => &reach(args.destination(connection))
                .await?
                .with_probe_timeout(patience),
            _ => cluster,
        };
        let (context, elsewhere) = (&Context { ui, cluster }, &Context { ui, cluster: other });
        let result = command.run(context, elsewhere).await;
        // Warnings are printed on failure too, since they may explain it.
        context.print_api_warnings();
        elsewhere.print_api_warnings();
        result
    }
}

/// Connects to the cluster selected by the flags, the kubeconfig and the environment.
async fn connect_cluster(connection: Connection) -> Result<Cluster, Error> {
    let env = Env::from_process();
    Ok(Cluster::new(connect(&connection, &env).await?))
}

/// Connects without prompting: credential plugins get no terminal.
async fn connect_without_prompts(connection: Connection) -> Result<Cluster, Error> {
    let env = Env::from_process().without_a_terminal();
    Ok(Cluster::new(connect(&connection, &env).await?))
}

fn report_error(ui: &Ui, error: &Error) -> Exit {
    if error.kind != Kind::BrokenPipe {
        ui.error(error, &error.hints);
    }
    error.exit()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_makes_sense() {
        with_help(Cli::command()).debug_assert();
    }
}
