//! Names settings and consents as the user writes them: as flags, as fields of an ensemble file, or
//! as values of the chart.

use std::cell::RefCell;
use std::fmt;
use std::fmt::Display;

use serde_json::json;

use crate::ensemble::ambient;
use crate::ensemble::shell::quote;

/// The form in which the running verb received its settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Notation {
    #[default]
    Flags,
    File,
    Chart,
}

thread_local! {
    static CURRENT: RefCell<Notation> = RefCell::default();
    static FORCIBLE: RefCell<Vec<String>> = RefCell::default();
}

/// Makes every message of `work` that suggests `--force` limit it to these values.
pub(crate) fn limiting_force<F: Future>(
    values: Vec<String>,
    work: F,
) -> impl Future<Output = F::Output> {
    ambient::scoped(|it| FORCIBLE.with(|now| now.swap(it)), values, work)
}

impl Notation {
    pub(crate) fn current() -> Self {
        CURRENT.with_borrow(|it| *it)
    }

    pub(crate) fn is_declarative() -> bool {
        Self::current() != Self::Flags
    }

    /// Uses this notation in the messages of `work`.
    pub(crate) fn apply_to<F: Future>(self, work: F) -> impl Future<Output = F::Output> {
        ambient::scoped(|it| CURRENT.with(|now| now.swap(it)), self, work)
    }

    /// Like `apply_to`, for a function.
    pub(crate) fn during<T>(self, work: impl FnOnce() -> T) -> T {
        ambient::during(|it| CURRENT.with(|now| now.swap(it)), self, work)
    }
}

/// The name of a setting. It is displayed as `--cpu-limit` or as `cpuLimit`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Name {
    /// The flag without its dashes.
    pub(crate) flag: &'static str,
    is_plural: bool,
    pub(super) requires_equals: bool,
}

impl Name {
    pub(crate) const fn of(flag: &'static str) -> Self {
        Self {
            flag,
            is_plural: false,
            requires_equals: false,
        }
    }

    /// Names a repeatable flag whose field is its plural, as with `--label` and `labels`.
    pub(crate) const fn plural(flag: &'static str) -> Self {
        Self {
            is_plural: true,
            ..Self::of(flag)
        }
    }

    /// Names a flag whose value must follow an equals sign, as in `--tls=only`.
    pub(crate) const fn with_equals(flag: &'static str) -> Self {
        Self {
            requires_equals: true,
            ..Self::of(flag)
        }
    }

    /// Returns the field in the `spec` of an ensemble file.
    pub(crate) fn field(self) -> String {
        camel_case(self.flag) + if self.is_plural { "s" } else { "" }
    }
}

impl Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match Notation::current() {
            Notation::Flags => write!(f, "--{}", self.flag),
            Notation::File | Notation::Chart => f.write_str(&self.field()),
        }
    }
}

/// The user's permission for a change that is otherwise refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Consent {
    DeleteUsers,
    ReplaceDisks,
    WeakenSecurity,
    Force,
    ForceConflicts,
}

impl Consent {
    pub(crate) fn list(all: &[Self]) -> String {
        let separator = match Notation::current() {
            Notation::Chart => " and ",
            Notation::Flags | Notation::File => " ",
        };
        all.iter()
            .map(Self::to_string)
            .collect::<Vec<_>>()
            .join(separator)
    }

    /// Returns the flags or the line of the chart's values that allow only these objects.
    pub(crate) fn limited_to(self, objects: &[impl AsRef<str>]) -> String {
        let (flag, objects) = (self.flag(), objects.iter().map(AsRef::as_ref));
        match (Notation::current(), self) {
            (Notation::Chart, Self::ReplaceDisks) => format!("{}: true", camel_case(flag)),
            (Notation::Chart, _) => format!(
                "{}: {}",
                camel_case(flag),
                json!(objects.collect::<Vec<_>>())
            ),
            (_, Self::ReplaceDisks) => flag.to_owned(),
            _ => objects
                .map(|it| format!("{flag}={}", quote(it)))
                .collect::<Vec<_>>()
                .join(" "),
        }
    }

    pub(crate) fn flag(self) -> &'static str {
        match self {
            Self::DeleteUsers => "--delete-users",
            Self::ReplaceDisks => "--replace-disks",
            Self::WeakenSecurity => "--weaken-security",
            Self::Force => "--force",
            Self::ForceConflicts => "--force-conflicts",
        }
    }
}

impl Display for Consent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (flag, values) = (self.flag(), FORCIBLE.with_borrow(Vec::clone));
        match self {
            Self::Force if !values.is_empty() => match Notation::current() {
                Notation::Chart => write!(f, "the chart value `{}`", self.limited_to(&values)),
                Notation::Flags | Notation::File => f.write_str(&self.limited_to(&values)),
            },
            _ if Notation::current() != Notation::Chart => f.write_str(flag),
            Self::Force | Self::ForceConflicts => write!(f, "{flag} in a manual run of `apply`"),
            _ => write!(f, "the chart value `{}: true`", camel_case(flag)),
        }
    }
}

pub(crate) fn camel_case(name: &str) -> String {
    let mut words = name.trim_start_matches('-').split(['-', '_']);
    let mut field = words.next().unwrap_or_default().to_owned();
    for mut letters in words.map(str::chars) {
        field.extend(letters.next().map(|it| it.to_ascii_uppercase()));
        field.extend(letters);
    }
    field
}
