//! Translates fields into command-line arguments, and messages about flags back into messages about fields.

use std::error::Error as _;

use clap::Arg;
use clap::ArgMatches;
use clap::Args as _;
use clap::Command;
use clap::FromArgMatches as _;
use clap::error::ContextKind;
use clap::error::ErrorKind;
use serde_json::Value;
use serde_json::json;

use crate::error::Error;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::flags::ensemble_file::problem::Problem;
use crate::flags::ensemble_file::spec::BackupSpec;
use crate::flags::ensemble_file::spec::Spec;
use crate::ui::format::spelling::nearest;

/// The phrases in which a flag has a value, or implies one.
const PHRASES: [(&str, &str); 9] = [
    ("need --to ", "need --to="),
    ("example --timeout ", "example --timeout="),
    ("add --tls", "add --tls=both"),
    ("use --tls,", "use --tls=both,"),
    ("use --sasl,", "use --sasl=true,"),
    ("implies --sasl", "implies --sasl=true"),
    ("--require-auth ", "--require-auth="),
    ("--service-type ", "--service-type="),
    ("example --image ", "example --image="),
];

/// The flags of `create` that describe an ensemble.
pub(super) fn command() -> Command {
    EnsembleFlags::augment_args(Command::new("spec").no_binary_name(true))
}

/// A flag's id is the name of its Rust field, which is plural if the flag can be repeated.
pub(super) fn field_of(flag: &Arg) -> String {
    camel_case(flag.get_id().as_str())
}

pub(super) fn choices(flag: &Arg) -> Vec<String> {
    flag.get_possible_values()
        .iter()
        .map(|it| it.get_name().to_owned())
        .collect()
}

fn camel_case(name: &str) -> String {
    let mut words = name.split(['-', '_']);
    let mut field = words.next().unwrap_or_default().to_owned();
    for mut letters in words.map(str::chars) {
        field.extend(letters.next().map(|it| it.to_ascii_uppercase()));
        field.extend(letters);
    }
    field
}

/// Returns a flag's value for each part of a field, with the part's index or key.
fn values(field: &Value) -> Vec<(Option<String>, String)> {
    let text = |it: &Value| it.as_str().map_or_else(|| it.to_string(), str::to_owned);
    match field {
        Value::Null => Vec::new(),
        Value::Array(items) => items
            .iter()
            .enumerate()
            .map(|(index, it)| (Some(index.to_string()), text(it)))
            .collect(),
        Value::Object(entries) => entries
            .iter()
            .map(|(key, it)| (Some(key.clone()), format!("{key}={}", text(it))))
            .collect(),
        scalar => vec![(None, text(scalar))],
    }
}

/// Parses the fields as the flags of `create`, except the pod template, whose flag names a file.
pub(super) fn parse(spec: &Spec) -> Result<EnsembleFlags, Problem> {
    let mut fields = json!(spec);
    fields["podTemplate"].take();
    let (_, matches) = parse_fields(&fields, &command())?;
    EnsembleFlags::from_arg_matches(&matches).map_err(Problem::new)
}

/// Returns the fields as arguments, and what `flags` made of them.
pub(super) fn parse_fields(
    fields: &Value,
    flags: &Command,
) -> Result<(Vec<String>, ArgMatches), Problem> {
    let mut given = Vec::new();
    for flag in flags.get_arguments() {
        let long = flag.get_long().unwrap_or_default();
        for (part, value) in values(&fields[field_of(flag)]) {
            if flag.get_action().takes_values() {
                given.push((format!("--{long}={value}"), flag, part, value));
            } else if value == "true" {
                given.push((format!("--{long}"), flag, part, value));
            }
        }
    }
    let mut parser = flags.clone();
    let error = match parser.try_get_matches_from_mut(given.iter().map(|it| &it.0)) {
        Ok(matches) => return Ok((given.into_iter().map(|it| it.0).collect(), matches)),
        Err(error) => error,
    };
    for (argument, flag, part, value) in given {
        if let Err(error) = parser.try_get_matches_from_mut([argument])
            && error.kind() != ErrorKind::MissingRequiredArgument
        {
            let mut problem = invalid_value(&error, flag, &value).under(field_of(flag));
            problem.path.extend(part);
            return Err(problem);
        }
    }
    Err(conflict(&error))
}

fn invalid_value(error: &clap::Error, flag: &Arg, value: &str) -> Problem {
    if let Some(why) = error.source() {
        return Problem::new(reword(&why.to_string()));
    }
    let choices = choices(flag);
    let problem = Problem::new(format!("expected one of {}", choices.join(", ")));
    let names = || choices.iter().map(String::as_str);
    match names()
        .find(|it| it.eq_ignore_ascii_case(value))
        .or_else(|| nearest(value, names()))
    {
        Some(meant) => problem.hint(format!("did you mean {meant}?")),
        None => problem,
    }
}

fn conflict(error: &clap::Error) -> Problem {
    let named = [ContextKind::InvalidArg, ContextKind::PriorArg];
    let named = named.map(|it| error.get(it).map(ToString::to_string).unwrap_or_default());
    let [one, other] = named.map(|it| reword(it.split([' ', ',']).next().unwrap_or_default()));
    Problem::new(format!("it cannot be used with {other}"))
        .hint("remove one of the two")
        .under(one)
}

/// Replaces the flags in a message with their fields. A command to type stays as it is.
pub(super) fn reword(message: &str) -> String {
    let message = message.split("; with update").next().unwrap_or_default();
    let (message, to_type) = message.split_at(message.find("kubectl ").unwrap_or(message.len()));
    let message = PHRASES.iter().fold(message.to_owned(), |text, (from, to)| {
        text.replace(from, to)
    });
    let word = |word: &str| {
        let Some(flag) = word.strip_prefix("--") else {
            return word.to_owned();
        };
        let end = flag.find(|it: char| !it.is_ascii_alphanumeric() && it != '-');
        let (long, rest) = flag.split_at(end.unwrap_or(flag.len()));
        let flags = command();
        let flag = flags.get_arguments().find(|it| it.get_long() == Some(long));
        flag.map_or_else(|| camel_case(long), field_of) + &rest.replacen('=', ": ", 1)
    };
    message
        .split_inclusive([' ', '\'', '('])
        .map(word)
        .collect::<String>()
        + to_type
}

/// Converts an error about flags.
pub(super) fn problem(error: &Error) -> Problem {
    let hints = error.hints.iter().map(|it| reword(it));
    hints.fold(Problem::new(reword(&error.message)), Problem::hint)
}

impl BackupSpec {
    /// Reads the arguments of `backup`, each of which is `--FLAG=VALUE`.
    pub(crate) fn from_arguments(arguments: &[String]) -> Result<Self, Error> {
        let (mut fields, mut encrypt_to) = (json!({}), Vec::new());
        for (flag, value) in arguments
            .iter()
            .filter_map(|it| it.strip_prefix("--")?.split_once('='))
        {
            match (flag, value.parse::<u32>()) {
                ("encrypt-to", _) => encrypt_to.push(value.to_owned()),
                ("keep" | "keep-days", Ok(number)) => fields[camel_case(flag)] = number.into(),
                _ => fields[camel_case(flag)] = value.into(),
            }
        }
        let others: Self = serde_json::from_value(fields).map_err(|error| {
            Error::new(
                Kind::Refused,
                "an ensemble file cannot describe this backup schedule",
            )
            .caused_by(error)
        })?;
        Ok(Self {
            encrypt_to,
            ..others
        })
    }
}
