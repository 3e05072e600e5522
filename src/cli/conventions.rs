//! Gives every verb and subcommand the flags and spellings that they have in common:
//! `--no-headers`, and the table of aliases such as `ls` for `list`.

use std::any::TypeId;

use clap::Arg;
use clap::ArgAction;
use clap::ArgMatches;
use clap::Command;

use crate::ui::Format;

const NO_HEADERS: &str = "no_headers";

/// A command that has one name of a pair also accepts the other.
const SYNONYMS: [[&str; 2]; 2] = [["ls", "list"], ["rm", "delete"]];

/// The commands whose `-o` offers no table, not even `custom-columns`.
const WITHOUT_TABLES: [&str; 3] = ["exec", "logs", "watch"];

/// Adds the synonyms and `--no-headers` to a command and to all commands below it.
pub(crate) fn with_conventions(command: Command) -> Command {
    with_no_headers(with_synonyms(command)).mut_subcommands(with_conventions)
}

fn with_synonyms(command: Command) -> Command {
    let has = |name: &&str| {
        command.get_name() == *name || command.get_all_aliases().any(|it| it == *name)
    };
    let pairs = SYNONYMS.into_iter().filter(|pair| pair.iter().any(has));
    let missing: Vec<&str> = pairs.flatten().filter(|name| !has(name)).collect();
    command.aliases(missing)
}

fn with_no_headers(command: Command) -> Command {
    if WITHOUT_TABLES.contains(&command.get_name())
        || command.get_arguments().any(|it| it.get_id() == NO_HEADERS)
    {
        return command;
    }
    let is_format = |flag: &&Arg| flag.get_value_parser().type_id() == TypeId::of::<Format>();
    let Some(place) = command
        .get_arguments()
        .find(is_format)
        .map(Arg::get_display_order)
    else {
        return command;
    };
    command.arg(
        Arg::new(NO_HEADERS)
            .long("no-headers")
            .action(ArgAction::SetTrue)
            .help("Do not print the table's headers")
            .help_heading(None)
            .display_order(place),
    )
}

/// Returns whether the command line has `--no-headers`.
pub(crate) fn has_no_headers(matches: &ArgMatches) -> bool {
    match matches.subcommand() {
        Some((_, inner)) => has_no_headers(inner),
        None => matches!(matches.try_get_one::<bool>(NO_HEADERS), Ok(Some(true))),
    }
}
