//! Validates the schedule of a CronJob in the dialect of Kubernetes (`robfig/cron` v3), and refuses one that never runs.
//! It holds the ranges of the cron fields and the macros, such as `@daily`, for `--schedule`.

use std::collections::BTreeSet;

use regex::Regex;

const MACROS: [&str; 7] = [
    "@hourly",
    "@daily",
    "@midnight",
    "@weekly",
    "@monthly",
    "@yearly",
    "@annually",
];

/// The length of each month in a leap year.
const MONTH_LENGTHS: [usize; 12] = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

const MINUTE: Field = Field::new("minute", 0, 59, "");
const HOUR: Field = Field::new("hour", 0, 23, "");
const DAY: Field = Field::new("day of the month", 1, 31, "");
const MONTH: Field = Field::new(
    "month",
    1,
    12,
    "jan feb mar apr may jun jul aug sep oct nov dec",
);
const WEEKDAY: Field = Field::new("day of the week", 0, 6, "sun mon tue wed thu fri sat");

/// Parses five fields, or a macro such as `@daily`.
pub(crate) fn schedule(text: &str) -> Result<String, String> {
    if text.contains("TZ=") {
        return Err(
            "Kubernetes takes no time zone in a schedule; give the time in the cluster's zone, \
             usually UTC"
                .to_owned(),
        );
    }
    if text.starts_with('@') {
        check_macro(text)?;
    } else {
        check_fields(text)?;
    }
    Ok(text.to_owned())
}

fn check_macro(text: &str) -> Result<(), String> {
    if let Some(interval) = text.strip_prefix("@every ") {
        let go_duration = Regex::new(r"^\+?(([0-9]+\.?[0-9]*|\.[0-9]+)(h|m|[mnuµ]?s))+$");
        if go_duration.is_ok_and(|it| it.is_match(interval)) {
            return Ok(());
        }
        return Err("@every needs a duration in h, m or s, as in \"@every 36h\"".to_owned());
    }
    match MACROS
        .iter()
        .find(|it| it.eq_ignore_ascii_case(text.trim()))
    {
        Some(known) if *known == text => Ok(()),
        Some(known) => Err(format!(
            "Kubernetes has no such schedule; did you mean {known}?"
        )),
        None => Err(format!(
            "Kubernetes has no such schedule; use five fields, or one of {}",
            MACROS.join(", ")
        )),
    }
}

fn check_fields(text: &str) -> Result<(), String> {
    let fields: Vec<&str> = text.split_whitespace().collect();
    let [minute, hour, day, month, weekday] = fields[..] else {
        return Err("five fields are needed, as in \"0 3 * * *\", or @daily".to_owned());
    };
    MINUTE.values(minute)?;
    HOUR.values(hour)?;
    let earliest = DAY.values(day)?.pop_first().unwrap_or(1);
    let months = MONTH.values(month)?;
    WEEKDAY.values(weekday)?;
    // If both kinds of day are restricted, the job runs when either of them matches.
    let any_weekday = weekday
        .split(',')
        .any(|it| ["*", "?", "*/1", "?/1"].contains(&it));
    if any_weekday && months.iter().all(|it| MONTH_LENGTHS[it - 1] < earliest) {
        return Err(format!(
            "it would never run, because month {month} has no day {earliest}; the fields are minute, hour, day, month and weekday, as in \"0 3 28 2 *\""
        ));
    }
    Ok(())
}

struct Field {
    name: &'static str,
    min: usize,
    max: usize,
    /// The names of the values from `min` on, separated by spaces.
    aliases: &'static str,
}

impl Field {
    const fn new(name: &'static str, min: usize, max: usize, aliases: &'static str) -> Self {
        Self {
            name,
            min,
            max,
            aliases,
        }
    }

    /// Expands a list of values, ranges and steps.
    fn values(&self, text: &str) -> Result<BTreeSet<usize>, String> {
        let name = self.name;
        let mut values = BTreeSet::new();
        for item in text.split(',').filter(|it| !it.is_empty()) {
            let (range, step) = item.split_once('/').unwrap_or((item, "1"));
            let (first, last) = match range.split_once('-') {
                Some((first, last)) => (self.value(first)?, self.value(last)?),
                None if range == "*" || range == "?" => (self.min, self.max),
                None if item.contains('/') => (self.value(range)?, self.max),
                None => (self.value(range)?, self.value(range)?),
            };
            if last < first {
                let (min, max) = (self.min, self.max);
                return Err(format!(
                    "the range {range} of the {name} runs backwards; did you mean {first}-{max},{min}-{last}?"
                ));
            }
            let Ok(step @ 1..) = step.parse() else {
                return Err(format!(
                    "the step of the {name} must be a number, 1 or more, not {step:?}"
                ));
            };
            values.extend((first..=last).step_by(step));
        }
        if values.is_empty() {
            return Err(format!("the {name} has no value; use * for all"));
        }
        Ok(values)
    }

    fn value(&self, text: &str) -> Result<usize, String> {
        let Self {
            name,
            min,
            max,
            aliases,
        } = *self;
        let alias = aliases
            .split_whitespace()
            .position(|it| it.eq_ignore_ascii_case(text));
        match alias.map(|index| min + index).or(text.parse().ok()) {
            Some(value) if (min..=max).contains(&value) => Ok(value),
            Some(value) => Err(format!("the {name} is {min} to {max}, not {value}")),
            None => Err(format!("the {name} is {min} to {max}, not {text:?}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn schedules_that_run_are_accepted() {
        for text in [
            "@daily",
            "@every 1h30m",
            "*/90 0-23/6 1,31 JAN-12 0-6",
            "59 3 ? * sun",
            "0 3 29 2 *",
            "0 3 31 2 mon",
            "0 3 31 2/1 *",
        ] {
            assert_eq!(schedule(text).as_deref(), Ok(text));
        }
    }

    #[test]
    fn other_schedules_are_refused_with_the_cause() {
        for (text, cause) in [
            ("0 24 * * *", "the hour is 0 to 23, not 24"),
            ("0 3 1,0 * *", "the day of the month is 1 to 31, not 0"),
            ("0 3 * * 5-7/2", "the day of the week is 0 to 6, not 7"),
            ("a b c d e", "the minute is 0 to 59, not \"a\""),
            ("0 3 L * *", "not \"L\""),
            ("0 22-2 * * *", "did you mean 22-23,0-2?"),
            ("*/0 * * * *", "the step of the minute"),
            (", * * * *", "has no value"),
            ("0 3 31 2 *", "month 2 has no day 31"),
            ("0 3 31 apr,jun ?", "would never run"),
            ("@DAILY", "did you mean @daily?"),
            ("@reboot", "one of @hourly"),
            ("@every 1d", "in h, m or s"),
            ("CRON_TZ=UTC 0 3 * * *", "no time zone"),
        ] {
            let error = schedule(text).unwrap_err();
            assert!(error.contains(cause), "{text}: {error}");
        }
    }
}
