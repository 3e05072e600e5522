//! Parses YAML into values that keep their line, and the spelling of their numbers and booleans.
//! It adds the likely cause to a syntax error.

use std::fmt;

use serde::Deserialize;
use serde::Deserializer;
use serde::de;
use serde_json::Value;
use serde_saphyr::Spanned;

use crate::manifest::yaml_input;

#[derive(Clone, Debug)]
pub(super) struct Node {
    /// For the value of a field, this is the line of its key.
    pub(super) line: u64,
    /// The position of an item in its list, as it was written.
    pub(super) index: usize,
    pub(super) content: Content,
}

#[derive(Clone, Debug)]
pub(super) enum Content {
    /// A value and its text. The label `1.10` must not become `1.1`, nor the user `no` become `false`.
    Scalar(Value, String),
    List(Vec<Node>),
    Map(Vec<(String, Node)>),
}

impl Node {
    /// Parses the documents that are not empty.
    pub(super) fn documents(text: &str) -> Result<Vec<Self>, String> {
        // Concatenated files can each start with a byte order mark.
        let text = text
            .replace("\r\n", "\n")
            .replace('\r', "\n")
            .replace("\n\u{feff}", "\n");
        let source: Vec<char> = text.chars().collect();
        let parsed = yaml_input::documents_as::<Spanned<Parsed>>(&text)
            .map_err(|why| with_advice(why, &text))?;
        let documents = parsed.into_iter().map(|it| Self::new(it, &source));
        Ok(documents.filter(|it| !it.is_null()).collect())
    }

    fn new(parsed: Spanned<Parsed>, source: &[char]) -> Self {
        let span = parsed.defined.span();
        let spelling = || -> Option<String> {
            let rest = source.get(usize::try_from(span.offset()).ok()?..)?;
            Some(
                rest.get(..usize::try_from(span.len()).ok()?)?
                    .iter()
                    .collect(),
            )
        };
        let field = |(key, value): (Spanned<String>, Spanned<Parsed>)| {
            let line = key.defined.line();
            (
                key.value,
                Self {
                    line,
                    ..Self::new(value, source)
                },
            )
        };
        let content = match parsed.value {
            Parsed::Scalar(value) => {
                let text = value.as_str().map(str::to_owned).or_else(spelling);
                let text = text.unwrap_or_else(|| value.to_string());
                Content::Scalar(value, text)
            }
            Parsed::List(items) => Content::List(
                items
                    .into_iter()
                    .enumerate()
                    .map(|(index, it)| Self {
                        index,
                        ..Self::new(it, source)
                    })
                    .collect(),
            ),
            Parsed::Map(fields) => Content::Map(fields.into_iter().map(field).collect()),
        };
        Self {
            line: parsed.referenced.line(),
            index: 0,
            content,
        }
    }

    /// Returns a field by its name, or an item by its index.
    pub(super) fn get(&self, key: &str) -> Option<&Self> {
        match &self.content {
            Content::Scalar(..) => None,
            Content::List(items) => items.get(key.parse::<usize>().ok()?),
            Content::Map(fields) => fields.iter().find(|it| it.0 == key).map(|it| &it.1),
        }
    }

    /// Removes the innermost node on this path that exists. Returns false if there is none.
    pub(super) fn remove(&mut self, path: &[String]) -> bool {
        let Some((key, rest)) = path
            .split_first()
            .filter(|(key, _)| self.get(key).is_some())
        else {
            return false;
        };
        match &mut self.content {
            Content::Scalar(..) => {}
            Content::List(items) => {
                let mut positions = 0_usize..;
                items.retain_mut(|it| positions.next() != key.parse().ok() || it.remove(rest));
            }
            Content::Map(fields) => fields.retain_mut(|(name, it)| name != key || it.remove(rest)),
        }
        true
    }

    pub(super) fn string(&self, key: &str) -> Option<&str> {
        match &self.get(key)?.content {
            Content::Scalar(value, _) => value.as_str(),
            _ => None,
        }
    }

    pub(super) fn is_null(&self) -> bool {
        matches!(self.content, Content::Scalar(Value::Null, _))
    }

    pub(super) fn to_value(&self) -> Value {
        match &self.content {
            Content::Scalar(value, _) => value.clone(),
            Content::List(items) => items.iter().map(Self::to_value).collect(),
            Content::Map(fields) => fields
                .iter()
                .map(|(key, it)| (key.clone(), it.to_value()))
                .collect(),
        }
    }
}

/// Adds the likely cause to a syntax error.
fn with_advice(why: String, text: &str) -> String {
    let needs_quotes = ["`@'", "reference to unknown value", "not a finite number"];
    let advice = if needs_quotes.iter().any(|it| why.contains(it)) {
        "if the value is text, put it in quotes"
    } else if text.contains(":\u{a0}") {
        "replace each non-breaking space (U+00A0) with a space"
    } else if text.contains(": {{") {
        "if the file is a template, render it first"
    } else {
        return why;
    };
    format!("{why}; {advice}")
}

enum Parsed {
    Scalar(Value),
    List(Vec<Spanned<Self>>),
    Map(Vec<(Spanned<String>, Spanned<Self>)>),
}

impl<'de> Deserialize<'de> for Parsed {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(AnyValue)
    }
}

struct AnyValue;

impl<'de> de::Visitor<'de> for AnyValue {
    type Value = Parsed;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a YAML value")
    }

    fn visit_unit<E>(self) -> Result<Parsed, E> {
        Ok(Parsed::Scalar(Value::Null))
    }

    fn visit_bool<E>(self, value: bool) -> Result<Parsed, E> {
        Ok(Parsed::Scalar(value.into()))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Parsed, E> {
        Ok(Parsed::Scalar(value.into()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Parsed, E> {
        Ok(Parsed::Scalar(value.into()))
    }

    /// Helm prints a large integer as a float, such as `1e+06`.
    fn visit_f64<E>(self, value: f64) -> Result<Parsed, E> {
        let digits = value.to_string();
        Ok(Parsed::Scalar(
            digits.parse().unwrap_or(Value::String(digits)),
        ))
    }

    fn visit_str<E>(self, value: &str) -> Result<Parsed, E> {
        Ok(Parsed::Scalar(value.into()))
    }

    fn visit_seq<A: de::SeqAccess<'de>>(self, mut list: A) -> Result<Parsed, A::Error> {
        let items = std::iter::from_fn(|| list.next_element().transpose());
        items.collect::<Result<_, _>>().map(Parsed::List)
    }

    fn visit_map<A: de::MapAccess<'de>>(self, mut map: A) -> Result<Parsed, A::Error> {
        let fields = std::iter::from_fn(|| map.next_entry().transpose());
        fields.collect::<Result<_, _>>().map(Parsed::Map)
    }
}
