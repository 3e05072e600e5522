//! Adapts clap's help output to kubectl's conventions. It has the headings of the verb list, the
//! top-level examples, the limit on examples in `-h`, and the output of `options`.

use std::any::TypeId;
use std::num::NonZeroU32;
use std::time::Duration;

use clap::Arg;
use clap::ArgAction;
use clap::Command;

use crate::cli::flag_topics::common_flags;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::rights::verb_spec::Group;
use crate::verbs;

/// The headings of the verb list, in order.
const GROUPS: [(&str, Group); 3] = [
    ("Management commands", Group::Change),
    ("Inspection and client commands", Group::Look),
    ("Other commands", Group::Other),
];

const EXAMPLES: &str = "\
Examples:
  # Create an ensemble of three servers, and wait for its quorum
  kubectl zk create zk

  # Show its health, its problems and how to fix them
  kubectl zk status zk

  # Send a four-letter word to each of its servers
  kubectl zk exec zk srvr";

const OPTIONS: &str = "Use \"kubectl zk options\" for flags that every verb accepts.";

/// The number of examples that `-h` shows.
const SHORT_EXAMPLES: usize = 3;

/// Adds the help texts. Only `options` lists the global flags.
pub(crate) fn with_help(command: Command) -> Command {
    let verbs = verb_list(&command);
    command
        .mut_args(|flag| {
            let hidden = flag.is_hide_set() || flag.is_global_set();
            flag.hide(hidden)
        })
        .args_override_self(true)
        .mut_subcommands(|verb| {
            let about = verb.get_long_about().or(verb.get_about()).cloned();
            let verb = verb.about(about.unwrap_or_default()).mut_args(|flag| {
                let hyphens = flag.is_allow_hyphen_values_set() || takes_a_number(&flag);
                flag.allow_hyphen_values(hyphens)
            });
            let end = verb.get_after_help().cloned().unwrap_or_else(|| {
                let examples = paragraph(for_verb(verb.get_name()));
                format!("{examples}{OPTIONS}").into()
            });
            with_help_flag(verb).after_help(end)
        })
        .disable_help_flag(true)
        .arg(help_flag())
        .help_template(format!(
            "{{about}}\n\n{verbs}{EXAMPLES}\n\nUsage:\n  kubectl zk VERB [NAME] [flags]\n\nUse \
             \"kubectl zk VERB --help\" for more information about a verb.\n{OPTIONS}\n"
        ))
}

/// Shortens a long help for `-h`: to the summary, the common flags and the first examples.
/// [`with_help`] completes it.
pub(crate) fn abridged(verb: Command) -> Command {
    let Some(is_common) = common_flags(&verb) else {
        return verb;
    };
    let name = verb.get_name();
    let examples = for_verb(name);
    let examples = paragraph(examples.get(..SHORT_EXAMPLES).unwrap_or(examples));
    let end = format!("{examples}Use \"kubectl zk {name} --help\" for all flags and details.");
    verb.long_about(None::<&str>)
        .after_help(end)
        .mut_args(|flag| {
            let hidden = flag.is_hide_set() || !is_common(&flag);
            flag.hide(hidden)
        })
}

/// Adds `-h, --help` without hiding the global flags, for completion.
pub(crate) fn with_help_flags(command: Command) -> Command {
    with_help_flag(command)
}

/// Gives a command and its subcommands the help flag and the pointer to `options`.
fn with_help_flag(part: Command) -> Command {
    part.mut_subcommands(with_help_flag)
        .disable_help_flag(true)
        .arg(help_flag())
        .args_override_self(true)
        .after_help(OPTIONS)
}

/// Numeric flags accept values that start with a hyphen, so that their parser can report what is
/// wrong with the value.
fn takes_a_number(flag: &Arg) -> bool {
    let numbers = [
        TypeId::of::<Duration>(),
        TypeId::of::<Quantity>(),
        TypeId::of::<ServerId>(),
        TypeId::of::<Size>(),
        TypeId::of::<NonZeroU32>(),
        TypeId::of::<i32>(),
        TypeId::of::<i64>(),
        TypeId::of::<u32>(),
        TypeId::of::<u64>(),
        TypeId::of::<usize>(),
    ];
    let parsed = flag.get_value_parser().type_id();
    !flag.is_positional() && numbers.iter().any(|it| parsed == *it)
}

/// Both spellings use clap's compact layout.
fn help_flag() -> Arg {
    Arg::new("help")
        .short('h')
        .long("help")
        .action(ArgAction::HelpShort)
        .help("Print help")
}

/// Renders the output of the `options` verb.
pub(crate) fn options(command: &Command) -> String {
    let flags = command.get_arguments().filter(|flag| flag.is_global_set());
    Command::new("options")
        .disable_help_flag(true)
        .args(flags.cloned())
        .help_template("The following options can be passed to any command:\n\n{options}\n")
        .render_help()
        .to_string()
}

/// Renders the grouped list of verbs.
fn verb_list(command: &Command) -> String {
    let groups = GROUPS.iter().map(|(title, of)| {
        let verbs = group(command, *of).into_iter();
        let lines: String = verbs.map(|verb| line(command, verb)).collect();
        format!("{title}:\n{lines}\n")
    });
    groups.collect()
}

/// Returns the visible verbs of a group, in display order.
fn group(command: &Command, of: Group) -> Vec<&Command> {
    let place = |verb: &Command| {
        let known = verbs::named(verb.get_name()).filter(|known| known.group == of)?;
        Some(known.place)
    };
    let told = |verb: &Command| !verb.is_hide_set() && place(verb).is_some();
    let mut verbs: Vec<&Command> = command.get_subcommands().filter(|it| told(it)).collect();
    verbs.sort_by_key(|it| place(it));
    verbs
}

fn line(command: &Command, verb: &Command) -> String {
    let names = command.get_subcommands().map(Command::get_name);
    let width = names.map(str::len).max().unwrap_or_default();
    format!("  {:width$}   {}\n", verb.get_name(), summary(verb))
}

/// Returns the summary of a verb. One with a longer description declares it as `about`.
pub(crate) fn summary(verb: &Command) -> String {
    let about = verb.get_about().map(ToString::to_string);
    about.unwrap_or_default()
}

/// Returns a verb's examples as pairs of description and command line.
pub(crate) fn for_verb(verb: &str) -> &'static [(&'static str, &'static str)] {
    verbs::named(verb).map_or(&[], |verb| verb.examples)
}

/// Renders a verb's examples as a help section; empty if it has none.
fn paragraph(examples: &[(&str, &str)]) -> String {
    let lines = examples
        .iter()
        .map(|(what, line)| format!("  # {what}\n  kubectl zk {line}\n"));
    let lines: Vec<String> = lines.collect();
    if lines.is_empty() {
        String::new()
    } else {
        format!("Examples:\n{}\n", lines.join("\n"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use clap::CommandFactory as _;

    use crate::cli::arguments::Cli;

    /// Every verb has examples, and each of them parses.
    #[test]
    fn every_example_is_understood() {
        for verb in Cli::command().get_subcommands() {
            let name = verb.get_name();
            assert!(name == "options" || !for_verb(name).is_empty(), "{name}");
            for (_, line) in for_verb(name) {
                let typed = line.split(['|', '<', '>']).next().unwrap();
                let typed = typed.replace('\'', "");
                let words = std::iter::once("kubectl-zk").chain(typed.split_whitespace());
                assert!(Cli::read(words).is_ok(), "{line}");
            }
        }
    }
}
