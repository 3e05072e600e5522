//! Translates fields into command-line arguments, so that both share their validation.

use std::error::Error as _;

use clap::Arg;
use clap::ArgMatches;
use clap::Args as _;
use clap::Command;
use clap::FromArgMatches as _;
use clap::error::ContextKind;
use clap::error::ContextValue;
use clap::error::ErrorKind;
use serde_json::Value;
use serde_json::json;

use crate::apply::flags::ensemble_file::problem::Problem;
use crate::apply::flags::ensemble_file::spec::BackupSpec;
use crate::apply::flags::ensemble_file::spec::Spec;
use crate::ensemble::intent::voter_count::InvalidSize;
use crate::ensemble::notation::Name;
use crate::ensemble::notation::camel_case;
use crate::ensemble::settings;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::manifest::scheduled_backup_record::ACCOUNT_ANNOTATIONS;
use crate::ui::format::spelling::nearest;

/// The flags of `create` that describe an ensemble.
pub(super) fn command() -> Command {
    EnsembleFlags::augment_args(Command::new("spec").no_binary_name(true))
}

pub(super) fn field_of(flag: &Arg) -> String {
    let long = flag.get_long().unwrap_or_default();
    let mut names = settings::all()
        .map(|it| it.name)
        .chain([ACCOUNT_ANNOTATIONS]);
    names
        .find(|it| it.flag == long)
        .map_or_else(|| camel_case(long), Name::field)
}

pub(super) fn choices(flag: &Arg) -> Vec<String> {
    flag.get_possible_values()
        .iter()
        .map(|it| it.get_name().to_owned())
        .collect()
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
    Err(conflict(&error, &parser))
}

fn invalid_value(error: &clap::Error, flag: &Arg, value: &str) -> Problem {
    match error.source() {
        Some(why) if why.is::<InvalidSize>() && value == "0" => return Problem::new(why).hint(
            "a file cannot stop an ensemble; `scale` with --replicas 0 prints the commands that do",
        ),
        Some(why) => return Problem::new(why),
        None => {}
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

fn conflict(error: &clap::Error, flags: &Command) -> Problem {
    let field = |kind: ContextKind| {
        let named = match error.get(kind)? {
            ContextValue::Strings(all) => all.first()?.clone(),
            one => one.to_string(),
        };
        flags
            .get_arguments()
            .find(|it| it.to_string() == named)
            .map(field_of)
    };
    let [one, other] =
        [ContextKind::InvalidArg, ContextKind::PriorArg].map(|it| field(it).unwrap_or_default());
    Problem::new(format!("it cannot be used with {other}"))
        .hint("remove one of the two")
        .under(one)
}

pub(super) fn problem(error: Error) -> Problem {
    Problem {
        hints: error.hints,
        ..Problem::new(error.message)
    }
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
                _ if flag == ACCOUNT_ANNOTATIONS.flag => {
                    let (key, value) = value.split_once('=').unwrap_or_default();
                    fields[ACCOUNT_ANNOTATIONS.field()][key] = value.into();
                }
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
