//! Words a command line for an ensemble's history. The global flags are left out, because they can
//! hold credentials, and so is each value that may be a secret.

use clap::Arg;
use clap::ArgMatches;
use clap::Command;
use clap::parser::ValueSource;

use crate::ensemble::redact;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Secrecy;
use crate::text::shell::quote_posix;

/// Returns the subcommands of `command` and their arguments, in the order in which they were typed.
pub(crate) fn recorded_command(command: &Command, matches: &ArgMatches) -> String {
    let mut words: Vec<String> = Vec::new();
    let (mut command, mut matches) = (command, matches);
    while let Some((name, inner)) = matches.subcommand()
        && let Some(subcommand) = command.find_subcommand(name)
    {
        (command, matches) = (subcommand, inner);
        words.push(name.to_owned());
        let is_typed = |id: &str| matches.value_source(id) == Some(ValueSource::CommandLine);
        let own = command.get_arguments().filter(|it| !it.is_global_set());
        let mut typed: Vec<&Arg> = own.filter(|it| is_typed(it.get_id().as_str())).collect();
        typed.sort_by_key(|it| matches.index_of(it.get_id().as_str()));
        words.extend(typed.into_iter().flat_map(|it| argument(it, matches)));
    }
    words.join(" ")
}

/// Returns one text for each of the argument's values.
fn argument(arg: &Arg, matches: &ArgMatches) -> Vec<String> {
    let flag = arg.get_long().map(|it| format!("--{it}"));
    if !arg.get_action().takes_values() {
        return Vec::from_iter(flag);
    }
    let is_confidential = settings::all().any(|it| {
        Some(it.name.flag) == arg.get_long() && matches!(it.secrecy, Secrecy::Confidential(_))
    });
    let separator = if arg.is_require_equals_set() {
        "="
    } else {
        " "
    };
    let prefix = flag.map(|it| it + separator).unwrap_or_default();
    let values = matches.get_raw(arg.get_id().as_str()).into_iter().flatten();
    values
        .map(|value| {
            if is_confidential {
                return format!("{prefix}{}", redact::REDACTED);
            }
            let value = redact::text(&value.to_string_lossy());
            format!("{prefix}{}", quote_posix(&value))
        })
        .collect()
}
