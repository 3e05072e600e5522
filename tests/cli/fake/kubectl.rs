//! The kubectl commands with which users edit objects in the default namespace.

use std::collections::BTreeMap;

use serde_json::Value;
use serde_json::json;

use crate::fake::api_request::ApiRequest;
use crate::fake::objects::Store;
use crate::fake::objects::key;

impl Store {
    /// Runs `patch`, `scale`, `label`, `annotate` or `delete`, and lets new pods start.
    pub(crate) fn kubectl(&mut self, words: &[&str]) {
        let (mut operands, mut body) = (Vec::new(), Value::Null);
        let field = if words[0] == "label" {
            "labels"
        } else {
            "annotations"
        };
        let mut rest = words[1..].iter();
        while let Some(&word) = rest.next() {
            let mut value = || serde_json::from_str::<Value>(rest.next().unwrap()).unwrap();
            match (word, word.split_once('='), word.strip_suffix('-')) {
                ("-p", ..) => body = value(),
                ("--replicas", ..) => body = json!({"spec": {"replicas": value()}}),
                ("--cascade=orphan", ..) => body = json!({"propagationPolicy": "Orphan"}),
                _ if word.starts_with('-') => {}
                (_, Some((key, value)), _) => body["metadata"][field][key] = value.into(),
                (_, _, Some(key)) => body["metadata"][field][key] = Value::Null,
                _ => operands.push(word),
            }
        }
        for operand in &operands[usize::from(!operands[0].contains('/'))..] {
            let (kind, name) = operand.split_once('/').unwrap_or((operands[0], operand));
            let request = ApiRequest {
                verb: if words[0] == "delete" {
                    "delete"
                } else {
                    "patch"
                },
                group: String::new(),
                resource: format!("{}s", kind.split('.').next().unwrap())
                    .replace("policys", "policies"),
                namespace: Some("default".to_owned()),
                name: Some(name.to_owned()),
                query: BTreeMap::new(),
                body: body.clone(),
                apply: false,
            };
            let key = key(&request);
            let before = self.objects[&key].clone();
            assert_eq!(self.answer(&request).0, 200, "{words:?}");
            self.record_edit(
                &key,
                &before,
                !words.contains(&"--field-manager=kubectl-zk"),
            );
        }
        while !self.controllers.starting.is_empty() {
            self.tick();
        }
    }
}
