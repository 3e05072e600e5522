//! What each setting declares about itself. No field has a default, so none can be forgotten.

use serde_json::Value;

use crate::ensemble::intent::Ensemble;
use crate::ensemble::notation::Name;
use crate::ensemble::redact;

/// A setting of an ensemble, which is a flag of `create` and a field of an ensemble file.
#[derive(Debug)]
pub(crate) struct Setting {
    pub(crate) name: Name,
    pub(crate) kind: Kind,
    pub(crate) flag: Flag,
    /// What a new ensemble gets without the flag, as the help of `create` describes it.
    pub(crate) default: Option<&'static str>,
    /// Returns the value as a file states it, which `export` and plans print.
    pub(crate) value: fn(&Ensemble) -> Value,
    pub(crate) reset: Reset,
    pub(crate) secrecy: Secrecy,
    /// Judges the change of this setting from the first ensemble to the second, if the values differ.
    pub(crate) effect: fn(&Ensemble, &Ensemble) -> Effect,
}

/// The type of the field. The flag of a list or a map can be repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Text,
    Integer,
    Boolean,
    List,
    Map,
    Object,
}

#[derive(Debug)]
pub(crate) enum Flag {
    /// The flag is a field of a struct in `flags`, which parses and applies it.
    InStruct,
    /// The flag is generated for `create`, `update` and the other verbs that take settings.
    Generated {
        help: &'static str,
        heading: &'static str,
        value_name: &'static str,
        /// Validates and stores the values, of which there is at least one.
        set: fn(&mut Ensemble, &[String]) -> Result<(), String>,
    },
}

/// What `--unset` does.
#[derive(Debug)]
pub(crate) enum Reset {
    /// The default as the help describes it, and the function that restores it.
    To(&'static str, fn(&mut Ensemble)),
    Unsupported,
}

#[derive(Debug)]
pub(crate) enum Secrecy {
    Public,
    /// Users may put a password into the value, which is stored at this JSON pointer.
    Confidential(&'static str),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    Harmless,
    /// Servers are restarted or removed, their disks change, or clients may lose access.
    Disrupts,
    /// More clients may be able to reach the servers.
    WidensAccess,
    /// A protection ends, which needs `--weaken-security`. The text completes "the file …".
    WeakensSecurity(&'static str),
}

impl Setting {
    /// Returns a value of this setting without the parts that look like secrets.
    pub(crate) fn redacted(&self, value: &Value) -> Value {
        let mut value = value.clone();
        match (&self.secrecy, &mut value) {
            (Secrecy::Public, _) => {}
            (Secrecy::Confidential("/config"), value) => redact::config(value),
            (_, Value::String(text)) => *text = redact::flags(text),
            (_, value) => redact::object(value),
        }
        value
    }
}

impl Effect {
    pub(super) fn when(self, condition: bool) -> Self {
        if condition { self } else { Self::Harmless }
    }
}

/// Whether an item of `old` is missing from `new`, or has another value there.
pub(super) fn loses<I: IntoIterator<Item: PartialEq>>(old: I, new: I) -> bool {
    let kept = Vec::from_iter(new);
    old.into_iter().any(|it| !kept.contains(&it))
}

/// Returns the choice that the last value names, in any case.
pub(super) fn one_of(choices: &[&str], values: &[String]) -> Result<String, String> {
    let found = choices.iter().find(|it| {
        values
            .last()
            .is_some_and(|value| it.eq_ignore_ascii_case(value))
    });
    found
        .map(ToString::to_string)
        .ok_or_else(|| format!("expected one of {}", choices.join(", ")))
}
