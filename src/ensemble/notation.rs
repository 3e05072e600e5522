//! Names settings and consents as the user writes them: as flags, as fields of an ensemble file, or
//! as values of the chart.
//! It also lists the consents, such as `--force` and `--weaken-security`.

use serde_json::json;

use crate::text::Text;
use crate::text::ToText;
use crate::text::shell::quote;
use crate::text::wording::Notation;

/// The name of a setting. It is printed as `--cpu-limit` or as `cpuLimit`.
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

impl ToText for Name {
    fn to_text(&self) -> Text {
        Text::flags_or_file(format!("--{}", self.flag), self.field())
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
    pub(crate) fn list(all: &[Self]) -> Text {
        Text::by_notation(|notation| match notation {
            Notation::Chart => Text::join(all, " and "),
            Notation::Flags | Notation::File => Text::join(all, " "),
        })
    }

    /// Returns the flags or the line of the chart's values that allow only these objects.
    pub(crate) fn limited_to(self, objects: &[impl AsRef<str>], notation: Notation) -> String {
        let (flag, objects) = (self.flag(), objects.iter().map(AsRef::as_ref));
        match (notation, self) {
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

    /// Returns the words that suggest `--force` for only these changes.
    pub(crate) fn limited_force(changes: &[String], notation: Notation) -> String {
        let words = Self::Force.limited_to(changes, notation);
        match notation {
            Notation::Chart => format!("the chart value `{words}`"),
            Notation::Flags | Notation::File => words,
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

impl ToText for Consent {
    fn to_text(&self) -> Text {
        let flag = self.flag();
        let words = Text::by_notation(|notation| match (notation, self) {
            (Notation::Flags | Notation::File, _) => flag.to_owned(),
            (_, Self::Force | Self::ForceConflicts) => format!("{flag} in a manual run of `apply`"),
            _ => format!("the chart value `{}: true`", camel_case(flag)),
        });
        match self {
            Self::Force => Text::force(words),
            _ => words,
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
