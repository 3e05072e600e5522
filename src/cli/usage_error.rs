//! Translates clap's usage errors into the wording of kubectl (cobra and pflag). It adds hints for
//! a misspelt or unknown verb or flag, and has the table of other tools' names for the verbs.

use std::error::Error as _;
use std::ffi::OsString;

use clap::Command;
use clap::error::ContextKind;
use clap::error::ContextValue;
use clap::error::ErrorKind;

use crate::cli::complete::cursor;
use crate::cli::meant_command::flag_synonym;
use crate::cli::meant_command::missing_flag;
use crate::cli::meant_command::mistaken_exec;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::value_parsers::ensemble_or_member;
use crate::text::ToText as _;
use crate::text::wording::Wording;
use crate::ui::FormatError;
use crate::ui::nearest;

const PROGRAM: &str = "kubectl zk";

/// Other tools' names for our commands. They take precedence over spelling suggestions.
const VERB_SYNONYMS: [(&str, &str); 4] = [
    ("add", "create"),
    ("remove", "delete"),
    ("renew", "rotate"),
    ("upgrade", "update"),
];

const EPHEMERAL_ZNODE_HINT: &str = "an ephemeral znode would end with this command's session; \
    `shell` keeps its session, and its `create` has this flag";

const IMMUTABLE_HINT: &str =
    "it is fixed at creation: create another ensemble under a different name";

/// Converts the error with which `program` rejected `words` to a usage error with a hint.
pub(crate) fn usage_error(error: &clap::Error, program: &Command, words: &[OsString]) -> Error {
    let unknown = context_value(error, ContextKind::InvalidSubcommand);
    let is_unknown = error.kind() == ErrorKind::InvalidSubcommand;
    let known = words
        .iter()
        .skip(1)
        .take_while(|word| !is_unknown || *word != unknown.as_str());
    let (mut command, mut path) = (program, PROGRAM.to_owned());
    for word in known {
        if let Some(inner) = command.find_subcommand(word) {
            command = inner;
            path.extend([" ", inner.get_name()]);
        }
    }
    let verb = path[PROGRAM.len()..].trim_start();
    // The lenient parser of tab completion finds the global flags, with its cursor after the line.
    let texts = words
        .iter()
        .skip(1)
        .map(|it| it.to_string_lossy().into_owned());
    let texts = texts.chain([String::new()]).collect::<Vec<_>>();
    let mut built = program.clone();
    built.build();
    let typed = cursor::read(&built, &texts);
    let connection = cursor::connection(&typed).unwrap_or_default();
    let wording = Wording {
        namespace: connection.namespace.clone(),
        connection: connection.suggested_flags(),
        ..Wording::default()
    };
    let render = |command: Suggestion| command.to_text().render(&wording);
    let mut told = Error::new(Kind::Usage, message(error, &path));
    if verb.is_empty() && ["get", "ls", "list", "describe"].contains(&unknown.as_str()) {
        told = told.hint(render(
            command!("kubectl zk status").purpose("for ensembles"),
        ));
    }
    if let Some(commands) = for_missing_verb(&unknown).filter(|_| verb.is_empty()) {
        return commands.into_iter().map(render).fold(told, Error::hint);
    }
    if is_member_for_name(error) {
        told = with_member_hints(told, verb, render);
    }
    if let Some(hint) = znode_hint(error, verb) {
        return told.hint(render(hint));
    }
    let invalid = context_value(error, ContextKind::InvalidArg);
    let meant = match error.kind() {
        _ if verb == "exec" => mistaken_exec(&typed, render),
        ErrorKind::UnknownArgument => missing_flag(program, words, &typed, &invalid, render),
        _ => None,
    };
    if let Some(hint) = meant {
        return told.hint(hint);
    }
    if is_unknown && let Some(meant) = similar_command(command, &unknown) {
        return Error::new(
            Kind::Usage,
            format!("{}\n\nDid you mean this?\n\t{meant}", message(error, &path)),
        );
    }
    if let Some(other) = other_flag_hint(error, typed.command, &texts, render) {
        return told.hint(other);
    }
    if let Some(meant) = suggestion(error) {
        return told.hint(format!("did you mean {meant}?"));
    }
    match error.kind() {
        ErrorKind::MissingRequiredArgument
            if context_values(error, ContextKind::InvalidArg) == ["--replace-disks"] =>
        {
            told.hint(
                "a disk cannot change its class: add --replace-disks to move the servers to new \
                 disks, one at a time",
            )
        }
        ErrorKind::ValueValidation
            if matches!(verb, "znode set" | "znode rm" | "znode acl set")
                && argument_name(&context_value(error, ContextKind::InvalidArg)) == "--v" =>
        {
            told.hint("-v is the log level; the expected version of a znode is --version N")
        }
        ErrorKind::ValueValidation | ErrorKind::InvalidUtf8 => told,
        ErrorKind::InvalidValue if !context_values(error, ContextKind::ValidValue).is_empty() => {
            told
        }
        _ => told.hint(format!("see {path} --help")),
    }
}

/// Returns whether `pod/NAME` or `statefulset/NAME` was refused as the name of an ensemble.
fn is_member_for_name(error: &clap::Error) -> bool {
    let value = context_value(error, ContextKind::InvalidValue);
    argument_name(&context_value(error, ContextKind::InvalidArg)) == "NAME"
        && ensemble_or_member(&value).is_ok_and(|name| name.as_str().contains('/'))
}

fn message(error: &clap::Error, path: &str) -> String {
    let argument = context_value(error, ContextKind::InvalidArg);
    let flag = argument_name(&argument);
    match error.kind() {
        ErrorKind::InvalidSubcommand => format!(
            "unknown command {:?} for {path:?}",
            context_value(error, ContextKind::InvalidSubcommand)
        ),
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

/// Returns the command below `parent` that the user probably meant.
fn similar_command<'a>(parent: &'a Command, typed: &str) -> Option<&'a str> {
    let synonym = VERB_SYNONYMS.iter().find(|(word, _)| *word == typed);
    let visible = || {
        parent
            .get_subcommands()
            .filter(|it| !it.is_hide_set())
            .map(Command::get_name)
    };
    synonym
        .and_then(|(_, name)| parent.find_subcommand(name))
        .map(Command::get_name)
        .or_else(|| nearest(typed, visible()))
        .or_else(|| visible().find(|name| is_close(typed, name)))
}

/// Returns whether `typed` is a misspelling or an abbreviation of `known`. The measure that clap
/// uses also accepts unrelated words that share some letters.
fn is_close(typed: &str, known: &str) -> bool {
    let [typed, known] = [typed, known].map(|it| it.trim_start_matches('-').to_lowercase());
    nearest(&typed, [known.as_str()]).is_some() || 3 <= typed.len() && known.starts_with(&typed)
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

/// Returns the commands that do the job of a verb which other tools have.
fn for_missing_verb(typed: &str) -> Option<Vec<Suggestion>> {
    match typed {
        "wait" => Some(vec![
            command!("kubectl zk status NAME --wait").purpose("to wait until it is healthy"),
        ]),
        "stop" | "start" => Some(vec![
            command!("kubectl zk scale NAME --replicas 0").purpose("to stop it, and keep its data"),
            command!("kubectl zk scale NAME --replicas N").purpose("to start it at its size"),
        ]),
        _ => None,
    }
}

fn with_member_hints(error: Error, verb: &str, render: impl Fn(Suggestion) -> String) -> Error {
    let error = error.hint(format!(
        "{verb} takes the name of an ensemble, not of its pod or StatefulSet"
    ));
    if !matches!(verb, "restart" | "replace") {
        return error;
    }
    error.hint(render(
        command!("kubectl zk {} NAME --id N", verb).purpose("for one server"),
    ))
}

/// Returns the hint for an unknown flag that belongs to another tool or another verb.
fn other_flag_hint(
    error: &clap::Error,
    verb: &Command,
    words: &[String],
    render: impl Fn(Suggestion) -> String,
) -> Option<String> {
    let argument = context_value(error, ContextKind::InvalidArg);
    let synonym = flag_synonym(argument_name(&argument), words);
    let flag = synonym.map_or(argument, |it| format!("--{it}"));
    let mut own = verb.get_arguments().filter_map(clap::Arg::get_long);
    let command = match argument_name(&flag) {
        _ if error.kind() != ErrorKind::UnknownArgument => return None,
        _ if own.any(|it| Some(it) == synonym) => return Some(format!("did you mean {flag}?")),
        _ if synonym.is_some() && verb.get_name() != "update" => return None,
        "--replicas" => {
            command!("kubectl zk scale NAME --replicas N").purpose("to change the number of voters")
        }
        "--observers" => command!("kubectl zk scale NAME --observers N")
            .purpose("to change the number of observers"),
        "--storage-class" => {
            command!("kubectl zk update NAME --storage-class CLASS --replace-disks")
                .purpose("to change it")
        }
        // The verb `create` has this flag, so this is `znode create`.
        "--ephemeral" if verb.get_name() == "create" => {
            return Some(EPHEMERAL_ZNODE_HINT.to_owned());
        }
        "-f" | "--filename" if ["create", "update"].contains(&verb.get_name()) => {
            command!("kubectl zk apply -f FILE").purpose("for an ensemble file")
        }
        "--ephemeral" | "--run-as-user" => return Some(IMMUTABLE_HINT.to_owned()),
        _ => return None,
    };
    Some(render(command))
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
        ErrorKind::UnknownArgument => context_values(error, ContextKind::SuggestedArg)
            .pop()
            .filter(|flag| is_close(argument_name(&argument), flag)),
        ErrorKind::InvalidValue => context_values(error, ContextKind::SuggestedValue)
            .pop()
            .filter(|value| is_close(&context_value(error, ContextKind::InvalidValue), value)),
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
fn znode_hint(error: &clap::Error, verb: &str) -> Option<Suggestion> {
    let typed = match error.kind() {
        ErrorKind::InvalidSubcommand if verb.is_empty() => {
            context_value(error, ContextKind::InvalidSubcommand)
        }
        ErrorKind::ValueValidation
            if verb == "exec"
                && argument_name(&context_value(error, ContextKind::InvalidArg)) == "WORD" =>
        {
            context_value(error, ContextKind::InvalidValue)
        }
        ErrorKind::UnknownArgument | ErrorKind::ValueValidation
            if verb == "delete"
                && [ContextKind::InvalidArg, ContextKind::InvalidValue]
                    .into_iter()
                    .any(|it| context_value(error, it).starts_with('/')) =>
        {
            "rm".to_owned()
        }
        _ => return None,
    };
    let command = match typed.as_str() {
        "cli" | "zkcli" | "zkCli" | "zkCli.sh" => {
            return Some(command!("kubectl zk shell NAME").purpose("to read and change znodes"));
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
    Some(
        Suggestion::znode(command)
            .args(["NAME", "PATH"])
            .purpose("for znodes"),
    )
}
