//! The JSON fields and finding ids of each release still exist. Schemas are compared by the values
//! that they describe, so definitions may be renamed and regrouped.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fs;
use std::slice;

use kubectl_zk::testing::all;
use serde_json::Value;
use serde_json::json;

use crate::compatibility::RELEASES;
use crate::compatibility::entries;

#[test]
fn every_finding_id_exists() {
    for release in RELEASES {
        let ids = entries(release, "findings.txt").flat_map(|(_, ids)| ids.split(' '));
        let missing = ids.filter(|id| all().all(|rule| rule.id != *id));
        assert_eq!(missing.collect::<Vec<_>>(), [""; 0], "{release}");
    }
}

#[test]
fn every_field_keeps_its_type_and_values() {
    for release in RELEASES {
        let found = entries(release, "schemas.txt").flat_map(|(name, old)| {
            let old = serde_json::from_str(old).unwrap();
            // Other tests hold these files equal to the code.
            let current = fs::read(format!("docs/schemas/{name}.schema.json")).unwrap();
            let current = serde_json::from_slice(&current).unwrap();
            breaks(name, &Schema::new(&old), &Schema::new(&current))
        });
        assert_eq!(found.collect::<Vec<_>>(), [""; 0], "{release}");
    }
}

#[test]
fn the_comparison_reports_breaks_and_accepts_regrouping() {
    let old = entries("2efd1db", "schemas.txt")
        .find(|(name, _)| *name == "steps")
        .unwrap()
        .1;
    let parse = |text: &str| serde_json::from_str::<Value>(text).unwrap();
    let compare = |new: &Value| breaks("", &Schema::new(&parse(old)), &Schema::new(new));
    for (from, to, expected) in [
        (r#""error":"#, r#""failure":"#, ".error: removed"),
        (r#","force"]"#, "]", ".steps[].force: now optional"),
        (
            r#""observer""#,
            r#""other""#,
            r#".steps[].join.*: lost "observer""#,
        ),
        (r#""null"]"#, r#""null","array"]"#, ".error: changed type"),
    ] {
        assert_eq!(compare(&parse(&old.replace(from, to))), [expected]);
    }
    let mut new = parse(old);
    let step = new["$defs"]["Step"].as_object_mut().unwrap();
    let variants = json!({"allOf": [{"oneOf": step.remove("oneOf")}]});
    let added = json!({"properties": {"action": {"const": "added"}}});
    step.insert("anyOf".to_owned(), json!([added, variants]));
    assert_eq!(compare(&new), [""; 0]);
}

/// The subschemas of `root` that all apply to one value.
#[derive(Clone)]
struct Schema<'a> {
    root: &'a Value,
    parts: Vec<&'a Value>,
}

impl<'a> Schema<'a> {
    fn new(root: &'a Value) -> Self {
        Self {
            root,
            parts: vec![root],
        }
    }

    /// Resolves `$ref` and `allOf`, and returns a schema for each choice in `oneOf` and `anyOf`.
    /// The parts before `index` are already resolved.
    fn variants(mut self, index: usize) -> Vec<Self> {
        let Some(&part) = self.parts.get(index) else {
            return vec![self];
        };
        if let Some(target) = part["$ref"].as_str() {
            self.parts.push(self.root.pointer(&target[1..]).unwrap());
        }
        self.parts.extend(list(&part["allOf"]));
        let mut variants = vec![self];
        for choices in [&part["oneOf"], &part["anyOf"]]
            .into_iter()
            .filter_map(Value::as_array)
        {
            for base in std::mem::take(&mut variants) {
                variants.extend(choices.iter().map(|choice| Self {
                    root: base.root,
                    parts: [&base.parts[..], &[choice]].concat(),
                }));
            }
        }
        variants
            .into_iter()
            .flat_map(|it| it.variants(index + 1))
            .collect()
    }

    /// The values of these keywords that every part allows.
    fn allowed(&self, keywords: &[&str]) -> BTreeSet<String> {
        let lists = self
            .parts
            .iter()
            .flat_map(|part| keywords.iter().filter_map(|key| part.get(key)));
        let sets = lists.map(|it| {
            list(it)
                .iter()
                .map(Value::to_string)
                .collect::<BTreeSet<_>>()
        });
        sets.reduce(|a, b| &a & &b).unwrap_or_default()
    }

    /// The schemas of fields (`.name`), array items (`[]`) and map values (`.*`).
    fn children(&self) -> BTreeMap<String, Self> {
        let mut children = BTreeMap::new();
        for &part in &self.parts {
            let fields = part["properties"].as_object().into_iter().flatten();
            let fields = fields.map(|(name, it)| (format!(".{name}"), it));
            let others = [("[]", "items"), (".*", "additionalProperties")];
            let others = others.map(|(name, key)| (name.to_owned(), &part[key]));
            for (name, child) in fields.chain(others.into_iter().filter(|it| it.1.is_object())) {
                let empty = Self {
                    root: self.root,
                    parts: Vec::new(),
                };
                children.entry(name).or_insert(empty).parts.push(child);
            }
        }
        children
    }

    fn requires(&self, child: &str) -> bool {
        let mut required = self.parts.iter().flat_map(|part| list(&part["required"]));
        required.any(|name| name.as_str() == child.strip_prefix('.'))
    }
}

fn list(value: &Value) -> &[Value] {
    match value {
        Value::Null => &[],
        Value::Array(items) => items,
        one => slice::from_ref(one),
    }
}

/// Lists the incompatible changes. Each old variant is compared with the closest new one.
fn breaks(path: &str, old: &Schema<'_>, new: &Schema<'_>) -> Vec<String> {
    let (old, new) = (old.clone().variants(0), new.clone().variants(0));
    let allowed = |variants: &[Schema<'_>], keywords: &[&str]| -> BTreeSet<String> {
        variants
            .iter()
            .flat_map(|it| it.allowed(keywords))
            .collect()
    };
    let lost = &allowed(&old, &["const", "enum"]) - &allowed(&new, &["const", "enum"]);
    let mut found: Vec<String> = lost.iter().map(|it| format!("{path}: lost {it}")).collect();
    let types = allowed(&old, &["type"]);
    let current = allowed(&new, &["type"]);
    // The ensemble file is an input, so it may accept more types.
    let is_widened = path.starts_with("ensemble.spec.") && types.is_subset(&current);
    if !types.is_empty() && types != current && !is_widened {
        found.push(format!("{path}: changed type"));
    }
    for old in &old {
        let candidates = new.iter().map(|new| child_breaks(path, old, new));
        found.extend(candidates.min_by_key(Vec::len).unwrap());
    }
    found
}

fn child_breaks(path: &str, old: &Schema<'_>, new: &Schema<'_>) -> Vec<String> {
    let current = new.children();
    let compare = |(name, child): (String, Schema<'_>)| match current.get(&name) {
        None => vec![format!("{path}{name}: removed")],
        Some(_) if old.requires(&name) && !new.requires(&name) => {
            vec![format!("{path}{name}: now optional")]
        }
        Some(now) => breaks(&format!("{path}{name}"), &child, now),
    };
    old.children().into_iter().flat_map(compare).collect()
}
