//! Passes the fields of a `spec` to the parsers of their settings, and those of a backup schedule to the
//! flags with which its CronJob stores it.

use std::error::Error as _;

use clap::Arg;
use clap::CommandFactory as _;
use clap::builder::PossibleValue;
use serde_json::Value;
use serde_json::json;

use crate::apply::flags::ensemble_file::problem::Problem;
use crate::apply::flags::ensemble_file::spec::BackupSpec;
use crate::apply::flags::ensemble_file::spec::Spec;
use crate::backup::ScheduleFlags;
use crate::ensemble::notation::camel_case;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::ensemble::settings::servers::REPLICAS;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::flags::update::UpdateFlags;
use crate::manifest::scheduled_backup_record::ACCOUNT_ANNOTATIONS;
use crate::ui::format::spelling::nearest;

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

/// Checks each field with the parser of its setting. The pod template has its own.
pub(super) fn settings(spec: &Spec) -> Result<EnsembleFlags, Problem> {
    let mut change = UpdateFlags::default();
    for setting in settings::all().filter(|it| it.name != POD_TEMPLATE) {
        let field = setting.name.field();
        let mut given = spec.settings.get(&field).map(values).unwrap_or_default();
        if setting.flag.value_name.is_none() {
            given.retain(|(_, value)| value == "true");
        }
        for (part, value) in &given {
            setting.parser.check(value).map_err(|why| {
                let mut problem = invalid_value(setting, value, why).under(&field);
                problem.path.extend(part.clone());
                problem
            })?;
        }
        change.set(setting.name, given.into_iter().map(|it| it.1));
    }
    for setting in settings::all().filter(|it| change.has(it.name)) {
        if let Some(other) = setting.flag.conflicts.iter().find(|it| change.has(**it)) {
            return Err(
                Problem::new(format!("it cannot be used with {}", other.field()))
                    .hint("remove one of the two")
                    .under(setting.name.field()),
            );
        }
    }
    Ok(EnsembleFlags { change })
}

fn invalid_value(setting: &Setting, value: &str, why: String) -> Problem {
    let problem = Problem::new(why);
    if setting.name == REPLICAS && value == "0" {
        return problem.hint(
            "a file cannot stop an ensemble; `scale` with --replicas 0 prints the commands that do",
        );
    }
    let choices: Vec<&str> = setting.parser.choices().iter().map(|it| it.0).collect();
    with_meant_choice(problem, value, &choices)
}

fn with_meant_choice(problem: Problem, value: &str, choices: &[&str]) -> Problem {
    let names = || choices.iter().copied();
    match names()
        .find(|it| it.eq_ignore_ascii_case(value))
        .or_else(|| nearest(value, names()))
    {
        Some(meant) => problem.hint(format!("did you mean {meant}?")),
        None => problem,
    }
}

/// Returns the field of `spec.backup` that stands for a flag of `backup`.
pub(super) fn field_of(flag: &Arg) -> String {
    match flag.get_long().unwrap_or_default() {
        long if long == ACCOUNT_ANNOTATIONS.flag => ACCOUNT_ANNOTATIONS.field(),
        long => camel_case(long),
    }
}

/// Returns the arguments of a schedule, each of which is valid on its own.
pub(super) fn schedule(backup: &BackupSpec) -> Result<Vec<String>, Problem> {
    let flags = ScheduleFlags::command().mut_args(|it| it.required(false));
    let (fields, mut arguments) = (json!(backup), Vec::new());
    for flag in flags.get_arguments() {
        for (part, value) in values(&fields[field_of(flag)]) {
            let argument = format!("--{}={value}", flag.get_long().unwrap_or_default());
            if let Err(error) = flags.clone().try_get_matches_from([&argument]) {
                let possible = flag.get_possible_values();
                let choices: Vec<&str> = possible.iter().map(PossibleValue::get_name).collect();
                let why = error.source().map_or_else(
                    || format!("expected one of {}", choices.join(", ")),
                    ToString::to_string,
                );
                let problem = with_meant_choice(Problem::new(why), &value, &choices);
                let mut problem = problem.under(field_of(flag));
                problem.path.extend(part);
                return Err(problem);
            }
            arguments.push(argument);
        }
    }
    Ok(arguments)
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
