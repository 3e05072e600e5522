//! Parses the command line, and assembles clap's definition of all verbs and flags.

use std::ffi::OsString;

use clap::ArgMatches;
use clap::CommandFactory as _;
use clap::FromArgMatches as _;
use clap::Parser;
use clap::Subcommand;
use clap::error::ErrorKind;
use clap::parser::ValueSource;

use crate::cli::conventions::has_no_headers;
use crate::cli::conventions::with_conventions;
use crate::cli::flag_topics::grouped;
use crate::cli::global_flags::Globals;
use crate::cli::help::abridged;
use crate::cli::help::with_help;
use crate::cli::recorded_command::recorded_command;
use crate::cli::usage_error::usage_error;
use crate::error::Error;
use crate::verbs::Command;
use crate::verbs::completion::CompletionArgs;

/// Create and run Apache ZooKeeper ensembles on Kubernetes
#[derive(Parser, Debug)]
#[command(
    name = "kubectl-zk",
    bin_name = "kubectl zk",
    version,
    disable_help_subcommand = true,
    arg_required_else_help = true,
    subcommand_required = true
)]
pub struct Cli {
    #[command(flatten)]
    pub(crate) globals: Globals,
    #[command(subcommand)]
    pub(crate) command: CliCommand,
    #[arg(skip)]
    pub(crate) no_headers: bool,
    /// The command line as the history records it.
    #[arg(skip)]
    pub(crate) recorded: String,
}

/// A verb, or a command that describes the command line itself.
#[derive(Subcommand, Debug)]
pub(crate) enum CliCommand {
    #[command(flatten)]
    Verb(Command),
    Completion(CompletionArgs),
    /// Print the flags that every verb accepts
    Options,
}

/// The reason why parsing produced no command to run.
#[derive(Debug)]
pub enum Stop {
    /// The help or version text that was requested.
    Told(String),
    /// The command line is invalid.
    Mistake(Error),
}

impl Cli {
    /// Returns all commands and flags, including those that no verb declares itself.
    pub(crate) fn definition() -> clap::Command {
        with_conventions(Self::command())
    }

    /// Parses a command line, program name first. `help VERB` is the same as `VERB --help`.
    ///
    /// # Errors
    /// The command line is invalid, or requests help or the version.
    pub fn read(arguments: impl IntoIterator<Item = impl Into<OsString>>) -> Result<Self, Stop> {
        let mut words: Vec<OsString> = arguments.into_iter().map(Into::into).collect();
        if words.get(1).is_some_and(|word| word == "help") {
            words.remove(1);
            words.push("--help".into());
        }
        let mut command = with_help(Self::definition());
        let read = command
            .try_get_matches_from_mut(&words)
            .and_then(|matches| {
                Ok(Self {
                    recorded: recorded_command(&command, &matches),
                    ..Self::from_matches(&matches, &words)?
                })
            });
        read.map_err(|error| match error.kind() {
            ErrorKind::DisplayHelp => Stop::Told(Self::help(&words).unwrap_or(error).to_string()),
            ErrorKind::DisplayVersion | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => {
                Stop::Told(error.to_string())
            }
            _ => Stop::Mistake(usage_error(&error, &command, &words)),
        })
    }

    /// Parses a request for help again, with the layout that other command lines need not build.
    fn help(words: &[OsString]) -> Option<clap::Error> {
        let mut command = Self::definition();
        if !words.iter().any(|word| word == "--help") {
            command = command.mut_subcommands(abridged);
        }
        let command = with_help(command).mut_subcommands(grouped);
        command.try_get_matches_from(words).err()
    }

    /// Also tells `znode` how the log level was spelt, which clap does not record.
    fn from_matches(matches: &ArgMatches, words: &[OsString]) -> Result<Self, clap::Error> {
        let mut cli = Self::from_arg_matches(matches)?;
        cli.no_headers = has_no_headers(matches);
        cli.globals.has_default_timeout = has_default_timeout(matches);
        let is_long =
            |word: &OsString| word == "--v" || word.as_encoded_bytes().starts_with(b"--v=");
        if let CliCommand::Verb(Command::Znode(args)) = &mut cli.command
            && matches.value_source("verbosity") == Some(ValueSource::CommandLine)
            && !words.iter().any(is_long)
        {
            args.short_verbosity = Some(cli.globals.verbosity);
        }
        Ok(cli)
    }
}

fn has_default_timeout(matches: &ArgMatches) -> bool {
    match matches.subcommand() {
        Some((_, inner)) => has_default_timeout(inner),
        None => {
            matches.ids().any(|id| id == "timeout")
                && matches.value_source("timeout") == Some(ValueSource::DefaultValue)
        }
    }
}
