//! Normalizes kubeconfig text to match Go's parsing: null and empty strings count as absent, and
//! base64 may contain line breaks (`sigs.k8s.io/yaml`, `encoding/json`, `encoding/base64`).

use serde_json::Map;
use serde_json::Value;
use serde_saphyr::DuplicateKeyPolicy;

/// The lists of a kubeconfig, each with the key that its entries have besides `name`.
const LISTS: [(&str, &str); 3] = [
    ("clusters", "cluster"),
    ("users", "user"),
    ("contexts", "context"),
];

/// Keys that only Go tools read.
const IGNORED_KEYS: [&str; 2] = ["extensions", "preferences"];

/// Rewrites the text for a parser that takes null and empty strings for values, and that refuses a repeated key, of which
/// kubectl takes the last. Returns nothing if no change is needed, or if the text is not YAML. A text with a number is rewritten
/// only for a repeated key: the number may be a string whose digits only the original text preserves.
pub(crate) fn normalize(text: &str) -> Option<String> {
    let strict = serde_saphyr::from_str(text);
    let repeats_a_key = strict.is_err();
    let last_wins = serde_saphyr::options! { duplicate_keys: DuplicateKeyPolicy::LastWins };
    let read: Value = strict
        .or_else(|_| serde_saphyr::from_str_with_options(text, last_wins))
        .ok()?;
    let mut config = read.clone();
    let all = config.as_object_mut()?;
    drop_unused_fields(all);
    for (list, entry) in LISTS {
        let entries = all.get_mut(list).and_then(Value::as_array_mut);
        for named in entries.into_iter().flatten() {
            if named.is_null() {
                *named = Value::Object(Map::new());
            }
            if let Some(named) = named.as_object_mut() {
                normalize_entry(named, entry);
            }
        }
    }
    (repeats_a_key || (config != read && !has_number(&config))).then(|| config.to_string())
}

fn has_number(value: &Value) -> bool {
    match value {
        Value::Array(items) => items.iter().any(has_number),
        Value::Object(fields) => fields.values().any(has_number),
        value => value.is_number(),
    }
}

fn normalize_entry(named: &mut Map<String, Value>, entry: &str) {
    drop_unused_fields(named);
    named.entry("name").or_insert_with(|| "".into());
    let Some(fields) = named.get_mut(entry).and_then(Value::as_object_mut) else {
        return;
    };
    drop_unused_fields(fields);
    fields.retain(|_, value| value.as_str() != Some(""));
    if entry == "context" {
        fields.entry("cluster").or_insert_with(|| "".into());
    }
    for (key, value) in fields.iter_mut() {
        match (key.as_str(), value) {
            (key, Value::String(text)) if key.ends_with("-data") => {
                text.retain(|letter| !matches!(letter, '\r' | '\n'));
            }
            ("auth-provider", Value::Object(provider)) => {
                drop_unused_fields(provider);
                provider.entry("name").or_insert_with(|| "".into());
                provider.values_mut().for_each(replace_nulls);
            }
            ("exec", Value::Object(exec)) => {
                drop_unused_fields(exec);
                exec.retain(|_, value| value.as_str() != Some(""));
                exec.values_mut().for_each(replace_nulls);
            }
            ("as-user-extra", Value::Object(extra)) => {
                drop_unused_fields(extra);
                extra.values_mut().for_each(replace_nulls);
            }
            (_, value) => replace_nulls(value),
        }
    }
}

/// Removes null fields and ignored keys.
fn drop_unused_fields(fields: &mut Map<String, Value>) {
    fields.retain(|key, value| !value.is_null() && !IGNORED_KEYS.contains(&key.as_str()));
}

/// Replaces null by an empty string in lists and maps of strings.
fn replace_nulls(value: &mut Value) {
    let inner: Box<dyn Iterator<Item = &mut Value>> = match value {
        Value::Array(items) => Box::new(items.iter_mut()),
        Value::Object(fields) => Box::new(fields.values_mut()),
        _ => return,
    };
    for value in inner {
        if value.is_null() {
            *value = "".into();
        }
        replace_nulls(value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn read(text: &str) -> Value {
        serde_json::from_str(&normalize(text).unwrap()).unwrap()
    }

    #[test]
    fn ordinary_yaml_is_not_rewritten() {
        let usual = "clusters: [{name: a, cluster: {server: 'https://a'}}]\ncurrent-context: 012\n";
        let number = "users: [{name: a, user: {password: 012345678901234567890, token: ~}}]";
        for text in [usual, number, "clusters: {", ""] {
            assert_eq!(normalize(text), None);
        }
    }

    #[test]
    fn null_and_empty_are_absent() {
        let text = "current-context: null\npreferences: {}\nusers:\n- name: a\n  user: {client-certificate: '', client-key: ~, token: t, auth-provider: {config: ~}}\n- name: b\n  user: null\n- ~\n";
        let auth = json!({"token": "t", "auth-provider": {"name": ""}});
        let users = json!([{"name": "a", "user": auth}, {"name": "b"}, {"name": ""}]);
        assert_eq!(read(text), json!({ "users": users }));
    }

    #[test]
    fn a_plugin_gets_its_empty_texts() {
        let text = "users: [{name: a, user: {exec: {command: c, installHint: ~, args: [~, ''], env: [{name: A, value: ~}, {name: B, value: ''}]}}}]";
        let env = json!([{"name": "A", "value": ""}, {"name": "B", "value": ""}]);
        let exec = json!({"command": "c", "args": ["", ""], "env": env});
        assert_eq!(read(text)["users"][0]["user"]["exec"], exec);
    }

    #[test]
    fn impersonation_has_lists_of_texts() {
        let text = "users: [{name: a, user: {as-groups: [~], as-user-extra: {a: ~, b: [~]}}}]";
        let user = json!({"as-groups": [""], "as-user-extra": {"b": [""]}});
        assert_eq!(read(text)["users"][0]["user"], user);
    }

    #[test]
    fn base64_may_have_line_breaks() {
        let text = "clusters:\n- name: a\n  cluster:\n    certificate-authority-data: |\n      YWJj\n      ZGVm\n";
        let data = &read(text)["clusters"][0]["cluster"]["certificate-authority-data"];
        assert_eq!(data, "YWJjZGVm");
    }
}
