//! Runs a command line: connects to the cluster, runs the verb, and prints its error. `arguments`
//! parses it, `global_flags` has the flags of every verb, and `complete` answers the shell.

mod arguments;
mod complete;
mod completion_scripts;
mod conventions;
mod flag_topics;
mod global_flags;
mod help;
mod logging;
mod meant_command;
mod recorded_command;
mod usage_error;

use std::ffi::OsString;

use futures::FutureExt as _;

pub use crate::cli::arguments::Cli;
use crate::cli::arguments::CliCommand;
pub(crate) use crate::cli::arguments::Stop;
use crate::cli::complete::CompletionRequest;
use crate::cli::flag_topics::grouped;
use crate::cli::global_flags::Globals;
use crate::cli::help::options;
use crate::cli::help::with_help;
use crate::cli::logging::init_logging;
pub use crate::cli::logging::traced;
use crate::cluster::Cluster;
use crate::cluster::Connection;
use crate::cluster::Env;
use crate::cluster::ProbeTimeout;
use crate::cluster::connect;
use crate::engine::history;
use crate::engine::invocation::Invocation;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::text::shell::Shell;
use crate::ui::Ui;
use crate::ui::UiOptions;
use crate::verbs::Command;

/// Runs a command line and returns the exit status.
pub fn main(arguments: impl IntoIterator<Item = OsString>) -> Exit {
    if cfg!(windows) {
        Shell::on_windows(|name| std::env::var_os(name).is_some()).select();
    }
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
    let is_silent = matches!(&cli.command, CliCommand::Verb(it) if !it.may_prompt_for_login());
    let reach = async |connection| {
        if is_silent {
            connect_without_prompts(connection).await
        } else {
            connect_cluster(connection).await
        }
    };
    match runtime {
        Ok(runtime) => {
            let exit = runtime.block_on(cli.run(&ui, reach));
            // A spare connection may still wait for DNS.
            runtime.shutdown_background();
            exit
        }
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
    with_help(Cli::definition()).mut_subcommands(grouped)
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
        ui.set_headers(!self.no_headers);
        let result = match self.command {
            CliCommand::Verb(command) => {
                Box::pin(run_verb(ui, self.globals, command, &self.recorded, reach)).await
            }
            CliCommand::Completion(args) => completion_scripts::run(ui, args),
            CliCommand::Options => ui
                .data(&options(&Self::definition()))
                .map(|()| Exit::Success)
                .map_err(Error::from),
        };
        let exit = result.unwrap_or_else(|error| report_error(ui, &error));
        ui.print_final_advice();
        exit
    }
}

async fn run_verb(
    ui: &Ui,
    globals: Globals,
    command: Command,
    recorded: &str,
    connect: impl AsyncFn(Connection) -> Result<Cluster, Error>,
) -> Result<Exit, Error> {
    ui.set_verbose(0 < globals.verbosity);
    let (admin_port, has_default_timeout) = (globals.admin_port, globals.has_default_timeout);
    let probe_timeout = ProbeTimeout::told(globals.probe_timeout);
    let (journal, notes) = tokio::sync::mpsc::unbounded_channel();
    let connect = async |connection| {
        Ok(connect(connection)
            .await?
            .with_journal(journal.clone())
            .with_probe_timeout(probe_timeout.clone())
            .with_default_timeout(has_default_timeout)
            .with_admin_port(admin_port))
    };
    let connector = |connection| connect(connection).boxed_local();
    let invocation = Invocation::new(ui, globals.connection(), &connector);
    let verb = command.verb();
    ui.reword(|it| it.connection = invocation.connection.suggested_flags());
    let result = history::recording(ui, recorded, notes, command.run(&invocation)).await;
    invocation.print_api_warnings();
    result.map_err(|error| error.with_role_for(verb))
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
        error.print(ui);
    }
    error.exit()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_makes_sense() {
        with_help(Cli::definition()).debug_assert();
    }
}
