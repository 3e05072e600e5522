//! The flags that are generated from the table of settings.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use clap::Arg;
use clap::ArgAction;
use clap::ArgMatches;
use clap::Args;
use clap::Command;
use clap::FromArgMatches;
use clap::ValueEnum;
use clap::builder::PossibleValue;

use crate::ensemble::intent::Ensemble;
use crate::ensemble::notation::Name;
use crate::ensemble::notation::Notation;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Flag;
use crate::ensemble::settings::definition::Kind;
use crate::ensemble::settings::definition::Reset;
use crate::ensemble::settings::definition::Setting;

/// The values of the settings that declare their own flag.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct GeneratedFlags(BTreeMap<&'static str, Vec<String>>);

impl GeneratedFlags {
    pub(super) fn has(&self, name: Name) -> bool {
        self.0.contains_key(name.flag)
    }

    /// Removes a boolean flag if it is false, and returns whether it was.
    pub(super) fn take_false(&mut self, flag: &str) -> bool {
        self.0.get(flag).is_some_and(|it| *it == ["false"]) && self.0.remove(flag).is_some()
    }

    pub(super) fn apply(&self, desired: &mut Ensemble) -> Result<(), String> {
        for Setting { name, flag, .. } in settings::all() {
            if let (Flag::Generated { set, .. }, Some(values)) = (flag, self.0.get(name.flag)) {
                set(desired, values).map_err(|why| {
                    if Notation::is_declarative() {
                        why
                    } else {
                        format!("{name}: {why}")
                    }
                })?;
            }
        }
        Ok(())
    }
}

fn argument(setting: &Setting) -> Option<Arg> {
    let Flag::Generated {
        help,
        heading,
        value_name,
        ..
    } = setting.flag
    else {
        return None;
    };
    let flag = Arg::new(setting.name.flag).long(setting.name.flag);
    let flag = flag.help(help).help_heading(heading).value_name(value_name);
    Some(match setting.kind {
        Kind::Boolean => flag
            .value_parser(["true", "false"])
            .num_args(0..=1)
            .require_equals(true)
            .default_missing_value("true"),
        Kind::List | Kind::Map => flag.action(ArgAction::Append),
        Kind::Text | Kind::Integer | Kind::Object => flag,
    })
}

impl Args for GeneratedFlags {
    fn augment_args(command: Command) -> Command {
        command.args(settings::all().filter_map(argument))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for GeneratedFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let mut flags = Self::default();
        flags.update_from_arg_matches(matches).map(|()| flags)
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        for setting in settings::all().filter(|it| matches!(it.flag, Flag::Generated { .. })) {
            if let Some(values) = matches.get_many::<String>(setting.name.flag) {
                self.0.insert(setting.name.flag, values.cloned().collect());
            }
        }
        Ok(())
    }
}

/// A value of `--unset`.
#[derive(Clone, Debug)]
pub(crate) struct Unset {
    value: PossibleValue,
    pub(super) reset: fn(&mut Ensemble),
}

impl ValueEnum for Unset {
    fn value_variants<'a>() -> &'a [Self] {
        static ALL: LazyLock<Vec<Unset>> = LazyLock::new(|| {
            let unset = |setting: &Setting| match setting.reset {
                Reset::To(default, reset) => Some(Unset {
                    value: PossibleValue::new(setting.name.flag).help(default),
                    reset,
                }),
                Reset::Unsupported => None,
            };
            settings::all().filter_map(unset).collect()
        });
        &ALL
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        Some(self.value.clone())
    }
}
