//! The flags of an ensemble's settings, which are generated from the table of settings. `create`
//! applies them to the defaults, and `update` to the current intent.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::LazyLock;

use clap::Arg;
use clap::ArgAction;
use clap::ArgMatches;
use clap::Args;
use clap::Command;
use clap::FromArgMatches;
use clap::ValueEnum;
use clap::builder::PossibleValue;
use clap::builder::PossibleValuesParser;
use clap::value_parser;

use crate::ensemble::Ensemble;
use crate::ensemble::notation::Name;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Kind;
use crate::ensemble::settings::definition::Reset;
use crate::ensemble::settings::definition::SERVER;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::pods::POD_TEMPLATE;

const CONFIG_FILE: &str = "config-file";

/// The settings that the user has stated, as flags or as the fields of an ensemble file.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct UpdateFlags {
    /// Each setting's values, which have passed the check of its parser.
    values: BTreeMap<Name, Vec<String>>,
    pub(crate) config_file: Option<PathBuf>,
    pub(crate) pod_template: Option<PathBuf>,
    pub(crate) is_from_file: bool,
}

impl UpdateFlags {
    pub(crate) fn has(&self, name: Name) -> bool {
        self.values.contains_key(&name)
    }

    pub(crate) fn all(&self, name: Name) -> &[String] {
        self.values.get(&name).map_or(&[], Vec::as_slice)
    }

    /// Returns the value of a setting that has only one.
    pub(crate) fn get(&self, name: Name) -> Option<&str> {
        self.all(name).last().map(String::as_str)
    }

    /// Replaces the values of a setting. Without any, it is no longer stated.
    pub(crate) fn set(&mut self, name: Name, values: impl IntoIterator<Item = String>) {
        match Vec::from_iter(values) {
            none if none.is_empty() => self.values.remove(&name),
            values => self.values.insert(name, values),
        };
    }

    /// Adds the flags of the settings that a verb accepts to its command.
    pub(super) fn add_arguments(command: Command, creates: bool) -> Command {
        let config_file = Arg::new(CONFIG_FILE)
            .long(CONFIG_FILE)
            .value_name("FILE")
            .value_parser(value_parser!(PathBuf))
            .help("File with zoo.cfg settings, or - for standard input; --config overrides it")
            .help_heading(SERVER);
        command
            .args(accepted(creates).map(argument))
            .arg(config_file)
    }

    /// Reads the flags that `add_arguments` has added.
    pub(super) fn read(matches: &ArgMatches, creates: bool) -> Self {
        let mut flags = Self {
            values: BTreeMap::new(),
            is_from_file: false,
            config_file: matches.get_one(CONFIG_FILE).cloned(),
            pod_template: matches.get_one(POD_TEMPLATE.flag).cloned(),
        };
        for Setting { name, flag, .. } in accepted(creates).filter(|it| it.name != POD_TEMPLATE) {
            if flag.value_name.is_some() {
                flags.set(
                    *name,
                    matches.get_many(name.flag).into_iter().flatten().cloned(),
                );
            } else if matches.get_flag(name.flag) {
                flags.set(*name, [true.to_string()]);
            }
        }
        flags
    }
}

fn accepted(creates: bool) -> impl Iterator<Item = &'static Setting> {
    settings::all().filter(move |it| creates || !it.flag.is_for_creation)
}

fn argument(setting: &'static Setting) -> Arg {
    let Setting {
        name,
        kind,
        flag,
        parser,
        ..
    } = setting;
    let mut argument = Arg::new(name.flag)
        .long(name.flag)
        .help(flag.help)
        .help_heading(flag.heading)
        .conflicts_with_all(flag.conflicts.iter().map(|it| it.flag));
    let Some(value_name) = flag.value_name else {
        return argument.action(ArgAction::SetTrue);
    };
    argument = argument
        .value_name(value_name)
        .allow_hyphen_values(flag.allows_hyphen);
    if matches!(kind, Kind::List | Kind::Map) {
        argument = argument
            .action(ArgAction::Append)
            .help(format!("{} (can be repeated)", flag.help));
    }
    if let Some(value) = flag.implicit_value {
        argument = argument
            .num_args(0..=1)
            .require_equals(true)
            .default_missing_value(value);
    }
    let described = |(word, help): (&'static str, &'static str)| match help {
        "" => PossibleValue::new(word),
        help => PossibleValue::new(word).help(help),
    };
    match parser.choices() {
        _ if *name == POD_TEMPLATE => argument.value_parser(value_parser!(PathBuf)),
        none if none.is_empty() => argument.value_parser(|text: &str| {
            parser
                .check(text)
                .map(|()| text.to_owned())
                .map_err(|why| why.unscoped())
        }),
        choices => argument.value_parser(PossibleValuesParser::new(
            choices.into_iter().map(described),
        )),
    }
}

impl Args for UpdateFlags {
    fn augment_args(command: Command) -> Command {
        Self::add_arguments(command, false)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for UpdateFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        Ok(Self::read(matches, false))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|read| *self = read)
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
