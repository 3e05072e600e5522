//! Passes the fields of a `spec` to the parsers of their settings, or to those of a backup schedule.

use std::num::NonZeroU32;

use serde_json::Value;

use crate::apply::flags::ensemble_file::problem::Problem;
use crate::apply::flags::ensemble_file::spec::BackupSpec;
use crate::apply::flags::ensemble_file::spec::Spec;
use crate::backup::COMPRESSIONS;
use crate::backup::ScheduleFlags;
use crate::backup::account_annotation;
use crate::backup::parse_cron;
use crate::backup::parse_store;
use crate::ensemble::duration::duration;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::ensemble::settings::quantity;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::settings::values::object_name;
use crate::error::Error;
use crate::flags::backup::S3EndpointFlags;
use crate::flags::backup::parse_endpoint_url;
use crate::flags::create::EnsembleFlags;
use crate::flags::update::UpdateFlags;
use crate::flags::value_parsers::at_least_one;
use crate::text::Text;
use crate::text::ToText;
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
    change.is_from_file = true;
    for setting in settings::all().filter(|it| it.name != POD_TEMPLATE) {
        let field = setting.name.field();
        let mut given = spec.settings.get(&field).map(values).unwrap_or_default();
        if setting.flag.value_name.is_none() {
            given.retain(|(_, value)| value == "true");
        }
        for (part, value) in &given {
            setting.parser.check(value).map_err(|why| {
                let mut problem = invalid_value(setting, value, &why).under(&field);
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

fn invalid_value(setting: &Setting, value: &str, why: &Text) -> Problem {
    let problem = Problem::new(why);
    if setting.name == REPLICAS && value == "0" {
        return problem.hint("a file cannot stop an ensemble; `scale` with --replicas 0 does");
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

/// Returns `None` without a schedule or a destination, but only if the other fields are valid.
pub(super) fn schedule(spec: &BackupSpec) -> Result<Option<ScheduleFlags>, Problem> {
    let cron = spec.schedule.as_ref().filter(|it| *it != "none");
    let schedule = parsed("schedule", cron, parse_cron)?;
    let to = parsed("to", spec.to.as_ref(), parse_store)?;
    let s3_secret = parsed("s3Secret", spec.s3_secret.as_ref(), object_name)?;
    let storage = spec.ephemeral_storage.as_ref();
    let ephemeral_storage = parsed("ephemeralStorage", storage, quantity::storage)?;
    let mut service_account_annotation = Vec::new();
    for (key, value) in &spec.service_account_annotations {
        let pair = parsed(key, Some(format!("{key}={value}")), account_annotation);
        service_account_annotation
            .extend(pair.map_err(|it| it.under("serviceAccountAnnotations"))?);
    }
    let keep = parsed("keep", spec.keep, at_least_one)?;
    let keep_days = parsed("keepDays", spec.keep_days, at_least_one)?;
    if let Some(given) = spec
        .compression
        .as_deref()
        .filter(|it| !COMPRESSIONS.contains(it))
    {
        let problem = Problem::new(format!("expected one of {}", COMPRESSIONS.join(", ")));
        return Err(with_meant_choice(problem, given, &COMPRESSIONS).under("compression"));
    }
    let url = parsed("s3Endpoint", spec.s3_endpoint.as_ref(), parse_endpoint_url)?;
    let timeout = parsed("timeout", spec.timeout.as_ref(), duration)?;
    Ok(schedule.zip(to).map(|(schedule, to)| ScheduleFlags {
        schedule,
        to,
        image: spec.image.clone(),
        s3_secret,
        ephemeral_storage,
        service_account_annotation,
        keep,
        keep_days,
        compression: spec.compression.clone(),
        endpoint: S3EndpointFlags { url },
        encrypt_to: spec.encrypt_to.clone(),
        timeout,
    }))
}

fn parsed<T, E: ToText>(
    field: &str,
    value: Option<impl ToString>,
    parser: fn(&str) -> Result<T, E>,
) -> Result<Option<T>, Problem> {
    let value = value.map(|it| parser(&it.to_string())).transpose();
    value.map_err(|why| Problem::new(&why).under(field))
}

pub(super) fn problem(error: Error) -> Problem {
    Problem {
        hints: error.hints,
        ..Problem::new(error.message)
    }
}

impl From<&ScheduleFlags> for BackupSpec {
    fn from(flags: &ScheduleFlags) -> Self {
        let recipients = flags.encrypt_to.iter();
        Self {
            schedule: Some(flags.schedule.clone()),
            to: Some(flags.to.to_string()),
            keep: flags.keep_count().map(NonZeroU32::get),
            keep_days: flags.keep_days.map(NonZeroU32::get),
            image: flags.image.clone(),
            compression: flags.compression.clone(),
            encrypt_to: recipients.map(|it| it.trim().to_owned()).collect(),
            s3_endpoint: flags.endpoint.url.as_ref().map(ToString::to_string),
            s3_secret: flags.s3_secret.clone(),
            ephemeral_storage: flags.ephemeral_storage.as_ref().map(ToString::to_string),
            service_account_annotations: flags.service_account_annotation.iter().cloned().collect(),
            timeout: flags.custom_timeout().map(|it| format!("{it}s")),
        }
    }
}
