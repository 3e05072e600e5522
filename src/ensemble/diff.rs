//! Field-by-field diffs of intents and of Kubernetes objects.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use serde_json::Value;
use serde_json::json;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::init_limit::INIT_LIMIT;
use crate::ensemble::intent::protection::WHITELIST;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::redact;
use crate::ensemble::redact::REDACTED;
use crate::ensemble::setting_change::entry;
use crate::ensemble::settings;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::settings::definition::Secrecy;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::CPU;

/// The names by which a difference refers to fields.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Naming {
    /// The names that users type, such as `tls` and `env[TZ]`.
    #[default]
    User,
    /// The paths that programs rely on, such as `security.tls` and `env[7]`.
    Stored,
}

impl Ensemble {
    /// Returns one entry for each field that differs, with confidential values redacted.
    pub(crate) fn changes(&self, desired: &Self, naming: Naming) -> Vec<Difference> {
        let stored = compare(
            [self, desired].map(|it| json!(it)),
            ListMode::Atomic,
            redact_intent,
        );
        if naming == Naming::Stored || stored.is_empty() {
            return stored;
        }
        let named = compare(
            [self, desired].map(Self::shown_fields),
            ListMode::ByName,
            redact_fields,
        );
        // What the plugin records for itself has no other name.
        if named.is_empty() { stored } else { named }
    }

    /// Returns the fields of a file, with the state that a file only implies.
    fn shown_fields(&self) -> Value {
        let mut fields = self.fields();
        fields.retain(|_, value| value != "");
        if let (None, Some(default)) = (&self.cpu, &self.defaults.cpu) {
            fields.insert(CPU.field(), format!("{default} (default)").into());
        }
        let mut fields = Value::from(fields);
        if !self.config.contains_key(INIT_LIMIT) {
            let ticks = self.default_init_limit();
            fields[CONFIG.field()][INIT_LIMIT] = format!("{ticks} (default)").into();
        }
        let (stage, goal) = (self.security.stage(), self.security.final_stage());
        let towards = |now: &str, goal: &str| {
            if now == goal {
                now.to_owned()
            } else {
                format!("{now} (towards {goal})")
            }
        };
        fields[TLS.field()] = towards(stage.clients.as_str(), goal.clients.as_str()).into();
        fields["quorumTls"] = towards(stage.quorum.as_str(), goal.quorum.as_str()).into();
        if let Some(words) = self.defaults.config.get(WHITELIST)
            && !self.config.contains_key(WHITELIST)
        {
            fields[CONFIG.field()][WHITELIST] = format!("{words} (default)").into();
        }
        for (user, revision) in &self.security.sasl_users {
            if user != PLUGIN_USER || 1 < *revision {
                fields["users"][user] = format!("login revision {revision}").into();
            }
        }
        fields
    }
}

fn redact_intent(intent: &mut Value) {
    for setting in settings::all() {
        if let Secrecy::Confidential(pointer) = setting.secrecy
            && let Some(value) = intent.pointer_mut(pointer)
        {
            *value = setting.redacted(value);
        }
    }
}

fn redact_fields(fields: &mut Value) {
    for setting in settings::all() {
        if let Some(value) = fields.get_mut(setting.name.field()) {
            *value = setting.redacted(value);
        }
    }
}

/// Returns one entry for each leaf that differs between two objects. Lists are compared element by
/// element, and named elements are matched by name regardless of position.
pub fn differences(current: &Value, want: &Value) -> Vec<Difference> {
    compare(
        [align_by_name(current, want), want.clone()],
        ListMode::PerElement,
        |_| {},
    )
}

/// Like `differences`, for output: values that look like secrets are redacted.
pub(crate) fn object_changes(current: &Value, want: &Value, naming: Naming) -> Vec<Difference> {
    let (current, lists) = match naming {
        Naming::User => (current.clone(), ListMode::ByName),
        Naming::Stored => (align_by_name(current, want), ListMode::PerElement),
    };
    compare([current, want.clone()], lists, redact::object)
}

/// Reorders the named list elements of `current` to match `want`. Elements that are only in `current`
/// come last, and those only in `want` become null.
fn align_by_name(current: &Value, want: &Value) -> Value {
    match (current, want) {
        (Value::Object(current), Value::Object(want)) => {
            let below = |(key, value): (&String, &Value)| {
                let other = want.get(key).unwrap_or(&Value::Null);
                (key.clone(), align_by_name(value, other))
            };
            Value::Object(current.iter().map(below).collect())
        }
        (Value::Array(current), Value::Array(want)) if are_named(current) && are_named(want) => {
            let same = |wanted: &Value| {
                let same = current.iter().find(|it| it["name"] == wanted["name"]);
                same.map_or(Value::Null, |it| align_by_name(it, wanted))
            };
            let more = |it: &Value| want.iter().all(|wanted| it["name"] != wanted["name"]);
            let more = current.iter().filter(|it| more(it)).cloned();
            Value::Array(want.iter().map(same).chain(more).collect())
        }
        _ => current.clone(),
    }
}

fn are_named(list: &[Value]) -> bool {
    let names: BTreeSet<&str> = list.iter().filter_map(|it| it["name"].as_str()).collect();
    names.len() == list.len()
}

/// Compares the real values, and shows what `hide` leaves of them.
fn compare(pair: [Value; 2], lists: ListMode, hide: fn(&mut Value)) -> Vec<Difference> {
    let [(current, current_shown), (want, want_shown)] = pair.map(|mut value| {
        let real = leaves(&value, lists);
        hide(&mut value);
        (real, leaves(&value, lists))
    });
    let keys: BTreeSet<&String> = current.keys().chain(want.keys()).collect();
    let show = |real: Option<&String>, shown: Option<&String>| match (real, shown) {
        (None, _) => ABSENT.to_owned(),
        (_, None) => REDACTED.to_owned(),
        (_, Some(shown)) if shown.contains(REDACTED) => shown.clone(),
        (Some(real), _) => real.clone(),
    };
    keys.into_iter()
        .filter(|key| current.get(*key) != want.get(*key))
        .map(|key| Difference {
            field: key.clone(),
            have: show(current.get(key), current_shown.get(key)),
            want: show(want.get(key), want_shown.get(key)),
        })
        .collect()
}

/// The way lists are compared.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ListMode {
    /// As one value.
    Atomic,
    /// Element by element.
    PerElement,
    /// Objects by name or else by position, and other elements as one value.
    ByName,
}

impl ListMode {
    fn numbers(self, list: &[Value]) -> bool {
        match self {
            Self::Atomic => false,
            Self::PerElement => !list.is_empty(),
            Self::ByName => list.iter().any(Value::is_object) && !are_named(list),
        }
    }
}

/// One field in which two intents differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The dotted field path: `storage.claim.size`.
    pub(crate) field: String,
    /// The current value.
    pub(crate) have: String,
    /// The desired value.
    pub(crate) want: String,
}

/// What a difference shows for a field that does not exist.
pub(crate) const ABSENT: &str = "<none>";

impl std::fmt::Display for Difference {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "{}: {} -> {}",
            self.field,
            format_diff_value(&self.have),
            format_diff_value(&self.want)
        )
    }
}

/// Formats a value for one line of a diff. It is quoted if a part of it would be invisible or look like the diff's own syntax.
pub(crate) fn format_diff_value(value: &str) -> String {
    if value.contains(['\n', '\t']) || value.contains(" -> ") || value.trim() != value {
        Value::from(value).to_string()
    } else {
        value.to_owned()
    }
}

/// Returns the leaves of a JSON value by path. Keys that contain dots are put in brackets.
fn leaves(value: &Value, lists: ListMode) -> BTreeMap<String, String> {
    let mut leaves = BTreeMap::new();
    collect("", value, lists, &mut leaves);
    leaves
}

fn collect(path: &str, value: &Value, lists: ListMode, leaves: &mut BTreeMap<String, String>) {
    match value {
        Value::Object(map) if !map.is_empty() => {
            for (key, value) in map {
                collect(&entry(path, key), value, lists, leaves);
            }
        }
        Value::Array(list) if lists.numbers(list) => {
            for (index, value) in list.iter().enumerate() {
                collect(&format!("{path}[{index}]"), value, lists, leaves);
            }
        }
        Value::Array(list) if !list.is_empty() && lists == ListMode::ByName && are_named(list) => {
            for value in list {
                let name = value["name"].as_str().unwrap_or_default();
                collect(&format!("{path}[{name}]"), value, lists, leaves);
            }
        }
        Value::Null if lists != ListMode::Atomic => {}
        Value::String(text) => drop(leaves.insert(path.to_owned(), text.clone())),
        other => drop(leaves.insert(path.to_owned(), other.to_string())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn intent() -> Ensemble {
        Ensemble::new("zk".parse().unwrap())
    }

    #[test]
    fn objects_differ_by_their_leaves() {
        let object =
            |image: &str| serde_json::json!({"a": {"b/c.d": 1}, "list": [{"image": image}, {}]});
        let lines: Vec<String> = differences(&object("x"), &object("y"))
            .iter()
            .map(ToString::to_string)
            .collect();
        assert_eq!(lines, ["list[0].image: x -> y"]);
    }

    #[test]
    fn elements_are_compared_by_their_names() {
        let list = |names: &[&str]| {
            let element = |name| serde_json::json!({"name": name, "value": "1"});
            let list: Vec<Value> = names.iter().map(element).collect();
            serde_json::json!({"env": list, "args": ["x"]})
        };
        let lines = |current: &[&str], want: &[&str]| {
            let found = differences(&list(current), &list(want));
            let lines = found.iter().map(ToString::to_string);
            lines.collect::<Vec<String>>()
        };
        assert!(lines(&["b", "a"], &["a", "b"]).is_empty());
        let added = lines(&["x", "a", "b"], &["a", "b"]);
        assert_eq!(
            added,
            ["env[2].name: x -> <none>", "env[2].value: 1 -> <none>"]
        );
        let missing = lines(&["b"], &["a", "b"]);
        assert_eq!(
            missing,
            ["env[0].name: <none> -> a", "env[0].value: <none> -> 1"]
        );
    }

    #[test]
    fn differences_name_the_field() {
        let desired = Ensemble {
            image: "zookeeper:3.8.6".to_owned(),
            config: [
                ("tickTime".to_owned(), "500".to_owned()),
                ("a.b".to_owned(), "c".to_owned()),
            ]
            .into(),
            ..intent()
        };
        let lines: Vec<String> = intent()
            .changes(&desired, Naming::Stored)
            .iter()
            .map(ToString::to_string)
            .collect();
        assert_eq!(
            lines,
            [
                "config.tickTime: <none> -> 500",
                "config[a.b]: <none> -> (left out)",
                "image: docker.io/library/zookeeper:3.9.7 -> zookeeper:3.8.6"
            ]
        );
    }
}
