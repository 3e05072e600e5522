//! A suggested change of settings. It is shown as a command, or as an edit where a file manages the
//! ensemble, because the next `apply` would revert the command.

use std::fmt::Display;

use serde_json::Value;

use crate::ensemble::intent::name::EnsembleName;
use crate::ensemble::notation::Consent;
use crate::ensemble::notation::Name;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::ToText;
use crate::text::shell::is_plain;
use crate::text::shell::quote;
use crate::text::text;
use crate::text::wording::Notation;

/// Printed on its own, it has only its settings: `--memory 2Gi` or `memory: 2Gi`.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[must_use]
pub(crate) struct SettingChange {
    edits: Vec<(Name, Edit)>,
    consents: Vec<Consent>,
    is_urgent: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Edit {
    Set(String),
    /// The value that the flag has on its own.
    Implied(&'static str),
    SetList(Vec<String>),
    SetEntry(String, String),
    RemoveEntry(String),
    Unset,
}

impl Name {
    pub(crate) fn set(self, value: impl Display) -> SettingChange {
        self.edit(Edit::Set(value.to_string()))
    }

    /// Like `set`, for the value that a flag such as `--tls` has on its own.
    pub(crate) fn enable(self, value: &'static str) -> SettingChange {
        self.edit(Edit::Implied(value))
    }

    pub(crate) fn set_list(self, items: impl IntoIterator<Item = impl Display>) -> SettingChange {
        let items = items.into_iter().map(|it| it.to_string());
        self.edit(Edit::SetList(items.collect()))
    }

    pub(crate) fn set_entry(self, key: &str, value: impl Display) -> SettingChange {
        self.edit(Edit::SetEntry(key.to_owned(), value.to_string()))
    }

    pub(crate) fn remove_entry(self, key: &str) -> SettingChange {
        self.edit(Edit::RemoveEntry(key.to_owned()))
    }

    pub(crate) fn unset(self) -> SettingChange {
        self.edit(Edit::Unset)
    }

    fn edit(self, edit: Edit) -> SettingChange {
        SettingChange {
            edits: vec![(self, edit)],
            ..SettingChange::default()
        }
    }
}

impl SettingChange {
    pub(crate) fn and(mut self, other: impl Into<Option<Self>>) -> Self {
        let other = other.into().unwrap_or_default();
        self.edits.extend(other.edits);
        self.consents.extend(other.consents);
        self.is_urgent |= other.is_urgent;
        self
    }

    pub(crate) fn with(mut self, consent: impl Into<Option<Consent>>) -> Self {
        self.consents.extend(consent.into());
        self
    }

    /// Marks a cure that cannot wait for a commit, so that it always comes with a command.
    pub(crate) fn urgent(mut self) -> Self {
        self.is_urgent = true;
        self
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.edits.is_empty()
    }

    /// Says how to make the change. `is_declared` tells whether a file manages the ensemble.
    pub(crate) fn advice(&self, name: &EnsembleName, is_declared: bool) -> Text {
        if self.is_urgent || self.is_empty() {
            self.cure(name)
        } else if is_declared {
            self.file_edit()
        } else {
            Text::flags_or_file(self.command(name), self.file_edit())
        }
    }

    /// Returns the command for an emergency. It warns by itself if a file needs the change too, so
    /// only `apply` puts the edit before it.
    pub(crate) fn cure(&self, name: &EnsembleName) -> Text {
        let command = self.command(name);
        if self.is_empty() {
            return command.into();
        }
        let both = text!(
            "{}; to make the change at once: {}",
            self.file_edit(),
            command
        );
        Text::flags_or_file(command, both)
    }

    fn file_edit(&self) -> Text {
        let place = Text::by_notation(|notation| match notation {
            Notation::Flags => "the ensemble's file or chart values",
            Notation::File => "the ensemble's file",
            Notation::Chart => "the chart's values",
        });
        let edits = self.fields().map(|(field, value)| match value {
            Some(value) => format!("set spec.{field} to {value}"),
            None => format!("remove spec.{field}"),
        });
        let mut text = text!("{} in {}", Text::join(edits, " and "), place);
        for consent in &self.consents {
            text += text!(", and apply it with {}", consent);
        }
        text
    }

    /// Completes the advice to leave a flag out, which `update` takes to mean "keep the value".
    pub(crate) fn for_update(&self) -> Text {
        Text::flags_or_file(text!("; with update, add {}", self), "")
    }

    pub(crate) fn command(&self, name: &EnsembleName) -> Suggestion {
        let scales = self.edits.iter().any(|(name, _)| name.flag == "replicas");
        let verb = if scales { "scale" } else { "update" };
        let mut words = vec![command!("kubectl zk {} {}", verb, name).line()];
        words.extend(self.flags());
        Suggestion::quoted(words.join(" ")).args(self.consents.iter().map(|it| it.flag()))
    }

    /// Returns each flag with its quoted value.
    fn flags(&self) -> impl Iterator<Item = String> {
        self.edits.iter().flat_map(|(name, edit)| {
            let separator = if name.requires_equals { '=' } else { ' ' };
            let flag = |value: &String| format!("--{}{separator}{}", name.flag, quote(value));
            match edit {
                Edit::Set(value) => vec![flag(value)],
                Edit::Implied(_) => vec![format!("--{}", name.flag)],
                Edit::SetList(items) => items.iter().map(flag).collect(),
                Edit::SetEntry(key, value) => vec![flag(&format!("{key}={value}"))],
                Edit::RemoveEntry(key) => vec![flag(&format!("{key}-"))],
                Edit::Unset => vec![format!("--unset {}", name.flag)],
            }
        })
    }

    /// Returns each field with its value in YAML, or without one if it is to be removed.
    fn fields(&self) -> impl Iterator<Item = (String, Option<String>)> {
        let scalar = |text: &str| {
            if is_plain(text) {
                text.to_owned()
            } else {
                Value::from(text).to_string()
            }
        };
        self.edits.iter().map(move |(name, edit)| {
            let field = name.field();
            match edit {
                Edit::Set(value) => (field, Some(scalar(value))),
                Edit::Implied(value) => (field, Some(scalar(value))),
                Edit::SetList(items) => (field, Some(Value::from(&items[..]).to_string())),
                Edit::SetEntry(key, value) => (entry(&field, key), Some(scalar(value))),
                Edit::RemoveEntry(key) => (entry(&field, key), None),
                Edit::Unset => (field, None),
            }
        })
    }
}

/// Returns the path of a map's entry. A key with dots is put in brackets.
pub(super) fn entry(map: &str, key: &str) -> String {
    match (map.is_empty(), key.contains('.')) {
        (_, true) => format!("{map}[{key}]"),
        (true, false) => key.to_owned(),
        (false, false) => format!("{map}.{key}"),
    }
}

impl FromIterator<Self> for SettingChange {
    fn from_iter<I: IntoIterator<Item = Self>>(changes: I) -> Self {
        changes.into_iter().fold(Self::default(), Self::and)
    }
}

impl ToText for SettingChange {
    fn to_text(&self) -> Text {
        let line = |(field, value): (String, Option<String>)| {
            format!("{field}: {}", value.as_deref().unwrap_or("null"))
        };
        let fields = Text::join(self.fields().map(line), ", ");
        Text::flags_or_file(Text::join(self.flags(), " "), fields)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::wording::Wording;

    #[test]
    fn a_change_is_a_command_or_an_edit_and_an_urgent_one_is_both() {
        let change = Name::of("config")
            .set_entry("a.b", "*")
            .and(Name::plural("label").unset())
            .with(Consent::ReplaceDisks);
        let advice = |change: &SettingChange, notation: Notation, is_declared| {
            let wording = Wording {
                notation,
                ..Wording::default()
            };
            change
                .advice(&"zk".parse().unwrap(), is_declared)
                .render(&wording.in_namespace("demo"))
        };
        let command = "kubectl zk update zk --config 'a.b=*' --unset label --replace-disks -n demo";
        let edit = r#"set spec.config[a.b] to "*" and remove spec.labels in the"#;
        assert_eq!(advice(&change, Notation::Flags, false), command);
        assert_eq!(
            advice(&change, Notation::File, false),
            format!("{edit} ensemble's file, and apply it with --replace-disks")
        );
        assert_eq!(
            advice(&change, Notation::Chart, true),
            format!(
                "{edit} chart's values, and apply it with the chart value `replaceDisks: true`"
            )
        );
        let change = change.urgent();
        assert_eq!(advice(&change, Notation::Flags, true), command);
        let urgent = advice(&change, Notation::File, true);
        assert!(urgent.starts_with(edit) && urgent.ends_with(command));
    }
}
