//! Validates the syntax of label selectors (apimachinery's `labels.Parse`), so that a malformed one
//! is rejected before any request.

use crate::ensemble::settings::values::label;
use crate::ensemble::settings::values::label_key;

/// Validates a selector and returns it unchanged.
pub(crate) fn selector(text: &str) -> Result<String, String> {
    if text.trim().is_empty() {
        return Ok(String::new());
    }
    for requirement in requirements(text) {
        check(requirement.trim())?;
    }
    Ok(text.to_owned())
}

/// Splits a selector at the commas outside parentheses.
fn requirements(text: &str) -> Vec<&str> {
    let mut inside = false;
    text.split(|c| {
        inside = c == '(' || inside && c != ')';
        c == ',' && !inside
    })
    .collect()
}

fn check(requirement: &str) -> Result<(), String> {
    if let Some((key, values)) = split_set_requirement(requirement) {
        return values
            .iter()
            .try_for_each(|value| check_key_value(key, value));
    }
    if let Some(key) = requirement.strip_prefix('!') {
        return label_key(key.trim()).map(|_| ());
    }
    if let Some((key, number)) = requirement.split_once(['<', '>']) {
        return check_comparison(requirement, key, number);
    }
    match requirement.split_once('=') {
        Some((key, value)) => check_key_value(
            key.strip_suffix('!').unwrap_or(key),
            value.strip_prefix('=').unwrap_or(value),
        ),
        None if requirement.is_empty() || requirement.contains([' ', '(', ')']) => {
            Err(syntax_error(requirement))
        }
        None => label_key(requirement).map(|_| ()),
    }
}

/// Splits `KEY in (A,B)` or `KEY notin (A,B)` into the key and the values.
fn split_set_requirement(requirement: &str) -> Option<(&str, Vec<&str>)> {
    let (left, values) = requirement.strip_suffix(')')?.split_once('(')?;
    let left = left.trim_end();
    let key = left.strip_suffix(" notin").or(left.strip_suffix(" in"))?;
    Some((key, values.split(',').collect()))
}

fn check_key_value(key: &str, value: &str) -> Result<(), String> {
    let key = label_key(key.trim())?;
    label(&format!("{key}={}", value.trim())).map(|_| ())
}

fn check_comparison(requirement: &str, key: &str, number: &str) -> Result<(), String> {
    label_key(key.trim())?;
    match number.trim().parse::<i64>() {
        Ok(_) => Ok(()),
        Err(_) => Err(syntax_error(requirement)),
    }
}

fn syntax_error(requirement: &str) -> String {
    format!(
        "{requirement:?} is not a requirement: KEY, !KEY, KEY=VALUE, KEY!=VALUE, KEY in (A,B), KEY notin (A,B), KEY>N or KEY<N"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_selectors_are_accepted() {
        for text in [
            "",
            "a",
            "!a",
            "a=",
            "a=b",
            "a==b",
            "a != b",
            "x.y/z=b,c",
            "a in (b, c),d notin (e)",
            "a>1,b<2",
        ] {
            assert_eq!(selector(text).as_deref(), Ok(text));
        }
    }

    #[test]
    fn invalid_selectors_are_refused() {
        for text in [
            ",", "a,", "=b", "a b", "a in b", "a in (b", "a=b c", "a=b=c", "a>x", "a/b/c=d", "!",
            "a=(b)",
        ] {
            assert!(selector(text).is_err(), "{text}");
        }
    }
}
