//! Translates clap's errors into the wording of kubectl (cobra and pflag).

use std::error::Error as _;

use clap::error::ContextKind;
use clap::error::ContextValue;
use clap::error::ErrorKind;

use crate::error::Error;
use crate::error::Kind;
use crate::ui::FormatError;
use crate::ui::nearest;
use crate::verbs::ALL;

/// Other tools' names for our verbs. They take precedence over spelling suggestions.
const VERB_SYNONYMS: [(&str, &str); 2] = [("remove", "delete"), ("upgrade", "update")];

/// Flags that users try on the wrong verb, each with a hint.
const MISPLACED_FLAGS: [(&str, &str); 5] = [
    (
        "--replicas",
        "kubectl zk scale changes the number of voters",
    ),
    (
        "--observers",
        "kubectl zk scale changes the number of observers",
    ),
    (
        "--storage-class",
        "kubectl zk update changes it, with --replace-disks",
    ),
    ("--ephemeral", IMMUTABLE_HINT),
    ("--run-as-user", IMMUTABLE_HINT),
];

const IMMUTABLE_HINT: &str =
    "it is fixed at creation: create another ensemble under a different name";

/// Converts a clap error to a usage error with a hint. `verb` is the verb that was typed, if any.
pub(crate) fn usage_error(error: &clap::Error, verb: Option<&str>) -> Error {
    if let (
        ErrorKind::InvalidSubcommand,
        Some(verb @ ("tls" | "user" | "znode" | "znode acl" | "znode quota")),
    ) = (error.kind(), verb)
    {
        let typed = context_value(error, ContextKind::InvalidSubcommand);
        return Error::new(
            Kind::Usage,
            format!("unknown command {typed:?} for \"kubectl zk {verb}\""),
        )
        .hint(format!("see {}", help_command(Some(verb))));
    }
    let told = Error::new(Kind::Usage, message(error));
    if let Some(hint) = znode_hint(error, verb) {
        return told.hint(hint);
    }
    if let Some(other) = misplaced_flag_hint(error) {
        return told.hint(other);
    }
    if let Some(meant) = suggestion(error) {
        return told.hint(format!("did you mean {meant}?"));
    }
    match error.kind() {
        ErrorKind::MissingRequiredArgument if context_values(error, ContextKind::InvalidArg) == ["--replace-disks"] => {
            told.hint("a disk cannot change its class: add --replace-disks to move the servers to new disks, one at a time")
        }
        ErrorKind::InvalidSubcommand
            if !context_values(error, ContextKind::SuggestedSubcommand).is_empty() =>
        {
            told
        }
        ErrorKind::ValueValidation | ErrorKind::InvalidUtf8 => told,
        ErrorKind::InvalidValue if !context_values(error, ContextKind::ValidValue).is_empty() => {
            told
        }
        _ => told.hint(format!("see {}", help_command(verb))),
    }
}

fn help_command(verb: Option<&str>) -> String {
    match verb {
        Some(verb) => format!("kubectl zk {verb} --help"),
        None => "kubectl zk --help".to_owned(),
    }
}

fn message(error: &clap::Error) -> String {
    let argument = context_value(error, ContextKind::InvalidArg);
    let flag = argument_name(&argument);
    match error.kind() {
        ErrorKind::InvalidSubcommand => unknown_command(error),
        ErrorKind::UnknownArgument => unknown(&argument),
        ErrorKind::InvalidValue if context_value(error, ContextKind::InvalidValue).is_empty() => {
            format!("flag needs an argument: {flag}")
        }
        ErrorKind::InvalidValue | ErrorKind::ValueValidation => invalid(error, flag),
        ErrorKind::TooManyValues => format!(
            "{flag} takes no value, but was given {:?}",
            context_value(error, ContextKind::InvalidValue)
        ),
        ErrorKind::ArgumentConflict => conflict(error, flag),
        ErrorKind::MissingRequiredArgument => {
            missing(&context_values(error, ContextKind::InvalidArg))
        }
        ErrorKind::MissingSubcommand => "a command is required".to_owned(),
        ErrorKind::InvalidUtf8 => "an argument is not UTF-8".to_owned(),
        _ => error
            .to_string()
            .lines()
            .next()
            .unwrap_or_default()
            .trim_start_matches("error: ")
            .to_owned(),
    }
}

fn unknown_command(error: &clap::Error) -> String {
    let verb = context_value(error, ContextKind::InvalidSubcommand);
    let told = format!("unknown command {verb:?} for \"kubectl zk\"");
    let same = VERB_SYNONYMS.iter().find(|(word, _)| *word == verb);
    let near = same.map(|(_, same)| *same);
    let near = match near.or_else(|| nearest(&verb, ALL.iter().map(|verb| verb.name))) {
        Some(near) => vec![near.to_owned()],
        None => context_values(error, ContextKind::SuggestedSubcommand),
    };
    if near.is_empty() {
        told
    } else {
        format!("{told}\n\nDid you mean this?\n\t{}", near.join("\n\t"))
    }
}

fn unknown(argument: &str) -> String {
    let mut letters = argument.chars();
    match (letters.next(), letters.next()) {
        (Some('-'), Some('-')) => format!("unknown flag: {argument}"),
        (Some('-'), Some(letter)) => format!("unknown shorthand flag: '{letter}' in {argument}"),
        _ => format!("unexpected argument {argument:?}"),
    }
}

fn invalid(error: &clap::Error, flag: &str) -> String {
    let valid = context_values(error, ContextKind::ValidValue);
    let why = match error.source() {
        Some(why) if why.is::<FormatError>() => return why.to_string(),
        Some(why) => why.to_string(),
        None => format!("must be one of {}", valid.join(", ")),
    };
    let value = context_value(error, ContextKind::InvalidValue);
    if flag.starts_with('-') {
        format!("invalid argument {value:?} for {flag:?} flag: {why}")
    } else {
        why
    }
}

fn conflict(error: &clap::Error, flag: &str) -> String {
    let others = context_values(error, ContextKind::PriorArg);
    let others: Vec<&str> = others.iter().map(|other| argument_name(other)).collect();
    format!("{flag} cannot be used with {}", others.join(", "))
}

fn missing(arguments: &[String]) -> String {
    let names: Vec<&str> = arguments
        .iter()
        .map(|argument| argument_name(argument))
        .collect();
    match names[..] {
        [flag] if flag.starts_with('-') => format!("required flag {flag} not set"),
        [name] if arguments[0].ends_with("...") => {
            format!("at least one {name} is required, got 0")
        }
        [name] => format!("exactly one {name} is required, got 0"),
        _ => format!("{} are required", names.join(" and ")),
    }
}

/// Returns the hint for an unknown flag that belongs to another verb.
fn misplaced_flag_hint(error: &clap::Error) -> Option<&'static str> {
    let argument = context_value(error, ContextKind::InvalidArg);
    let is_unknown = error.kind() == ErrorKind::UnknownArgument;
    let mut known = MISPLACED_FLAGS.iter().filter(|_| is_unknown);
    known
        .find(|(flag, _)| *flag == argument_name(&argument))
        .map(|(_, what)| *what)
}

/// Returns the flag or value that the user probably meant.
fn suggestion(error: &clap::Error) -> Option<String> {
    let format = error
        .source()
        .and_then(|why| why.downcast_ref::<FormatError>());
    if let Some(near) = format.and_then(FormatError::meant) {
        return Some(format!("-o {near}"));
    }
    let argument = context_value(error, ContextKind::InvalidArg);
    let negated = |value: &str| value == "false" && argument_name(&argument) == "--wait";
    match error.kind() {
        ErrorKind::TooManyValues if negated(&context_value(error, ContextKind::InvalidValue)) => {
            Some("--no-wait".to_owned())
        }
        ErrorKind::UnknownArgument if ["both", "only", "off"].contains(&argument.as_str()) => {
            Some(format!("--tls={argument}"))
        }
        ErrorKind::UnknownArgument => context_values(error, ContextKind::SuggestedArg).pop(),
        ErrorKind::InvalidValue => context_values(error, ContextKind::SuggestedValue).pop(),
        _ => None,
    }
}

/// Strips clap's notation: `--selector <LABELS>` becomes `--selector`; `[NAME]` and `<NAME>...`
/// become `NAME`.
fn argument_name(argument: &str) -> &str {
    if argument.starts_with('-') {
        argument.split([' ', '=', '[']).next().unwrap_or_default()
    } else {
        argument
            .trim_end_matches('.')
            .trim_matches(['<', '>', '[', ']'])
    }
}

fn context_value(error: &clap::Error, kind: ContextKind) -> String {
    context_values(error, kind)
        .into_iter()
        .next()
        .unwrap_or_default()
}

fn context_values(error: &clap::Error, kind: ContextKind) -> Vec<String> {
    match error.get(kind) {
        Some(ContextValue::String(text)) => vec![text.clone()],
        Some(ContextValue::Strings(texts)) => texts.clone(),
        _ => Vec::new(),
    }
}

/// Points to `znode` if one of zkCli's commands was typed as a verb or as a four-letter word.
fn znode_hint(error: &clap::Error, verb: Option<&str>) -> Option<String> {
    let typed = match error.kind() {
        ErrorKind::InvalidSubcommand => context_value(error, ContextKind::InvalidSubcommand),
        ErrorKind::ValueValidation
            if verb == Some("exec")
                && argument_name(&context_value(error, ContextKind::InvalidArg)) == "WORD" =>
        {
            context_value(error, ContextKind::InvalidValue)
        }
        ErrorKind::UnknownArgument | ErrorKind::ValueValidation
            if verb == Some("delete")
                && [ContextKind::InvalidArg, ContextKind::InvalidValue]
                    .into_iter()
                    .any(|it| context_value(error, it).starts_with('/')) =>
        {
            "rm".to_owned()
        }
        _ => return None,
    };
    let command = match typed.as_str() {
        "shell" | "cli" | "zkcli" | "zkCli" | "zkCli.sh" => {
            return Some("to read and change znodes: kubectl zk znode --help".to_owned());
        }
        "ls" | "tree" | "get" | "set" | "create" | "edit" | "rm" | "cp" | "find" | "du"
        | "watch" => &typed,
        "list" => "ls",
        "cat" => "get",
        "delete" => "rm",
        "deleteall" | "rmr" => "rm -r",
        "getAcl" => "acl get",
        "setAcl" => "acl set",
        // `stat` is also a four-letter word, so only the path after it is an error.
        path if path.starts_with('/') => "stat",
        _ => return None,
    };
    Some(format!("for znodes: kubectl zk znode {command} NAME PATH"))
}
