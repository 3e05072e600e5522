//! Parses requests to the fake API server.

use std::collections::BTreeMap;
use std::fmt;

use http::Request;
use http::Response;
use kube::client::Body;
use serde_json::Value;
use serde_json::json;

use crate::fake::without_hash;

/// A parsed API request.
#[derive(Clone, Debug)]
pub(crate) struct ApiRequest {
    pub(crate) verb: &'static str,
    pub(crate) group: String,
    pub(crate) resource: String,
    pub(crate) namespace: Option<String>,
    pub(crate) name: Option<String>,
    pub(crate) query: BTreeMap<String, String>,
    pub(crate) body: Value,
    pub(crate) apply: bool,
}

impl ApiRequest {
    pub(crate) async fn read(request: Request<Body>) -> Self {
        let (head, body) = request.into_parts();
        let bytes = body.collect_bytes().await.unwrap();
        let kind = head.headers.get("content-type");
        let parts: Vec<&str> = head.uri.path().trim_matches('/').split('/').collect();
        let (group, rest) = match parts[..] {
            ["api", _, ref rest @ ..] => ("", rest),
            ["apis", group, _, ref rest @ ..] => (group, rest),
            // Version and discovery endpoints.
            ["version"] => ("", &["version", "server"][..]),
            ["apis"] => ("", &["discovery", "groups"][..]),
            ref other => panic!("no path of an API server: {other:?}"),
        };
        let (namespace, rest) = match rest {
            ["namespaces", namespace, rest @ ..] if !rest.is_empty() => {
                (Some((*namespace).to_owned()), rest)
            }
            rest => (None, rest),
        };
        let name = (1 < rest.len()).then(|| rest[1..].join("/"));
        Self {
            verb: verb(head.method.as_str(), name.is_some()),
            group: group.to_owned(),
            resource: rest[0].to_owned(),
            namespace,
            name,
            query: query(head.uri.query().unwrap_or_default()),
            body: serde_json::from_slice(&bytes).unwrap_or_default(),
            apply: kind.is_some_and(|kind| kind.as_bytes().starts_with(b"application/apply-patch")),
        }
    }

    pub(crate) fn is_mutating(&self) -> bool {
        !matches!(self.verb, "get" | "list") && !self.is_self_review()
    }

    /// Whether this is a `SelfSubject*` review, which changes nothing.
    pub(crate) fn is_self_review(&self) -> bool {
        self.resource.starts_with("selfsubject")
    }

    /// Whether this request reads or writes a history, or is for the Event of a change.
    pub(crate) fn is_for_history(&self) -> bool {
        let name = self.name.as_deref();
        let name = name.or(self.body["metadata"]["name"].as_str());
        let name = name.or(self.parameter("fieldSelector")).unwrap_or_default();
        match (self.verb, self.resource.as_str()) {
            ("create", "events") => true,
            ("get", "configmaps") if self.parameter("resourceVersion") == Some("0") => true,
            (_, resource) => resource == "configmaps" && name.ends_with(".history"),
        }
    }

    pub(crate) fn is_dry_run(&self) -> bool {
        self.query.contains_key("dryRun") || self.body["dryRun"].is_array()
    }

    /// Returns 403 for a watch request, so that the caller falls back to polling.
    pub(crate) fn denied_watch(&self) -> Option<Response<Body>> {
        self.parameter("watch")?;
        let status =
            json!({"kind": "Status", "status": "Failure", "reason": "Forbidden", "code": 403});
        let body = Body::from(status.to_string().into_bytes());
        Response::builder().status(403).body(body).ok()
    }

    /// Returns a response that reads as an empty object or list.
    pub(crate) fn empty_response(&self) -> Response<Body> {
        let body = match self.verb {
            "list" => json!({"metadata": {}, "items": []}),
            _ => json!({"metadata": {}}),
        };
        Response::new(Body::from(body.to_string().into_bytes()))
    }

    /// A query parameter.
    pub(crate) fn parameter(&self, name: &str) -> Option<&str> {
        self.query.get(name).map(String::as_str)
    }
}

/// Maps an HTTP method to its RBAC verb.
fn verb(method: &str, named: bool) -> &'static str {
    match (method, named) {
        ("GET", true) => "get",
        ("GET", false) => "list",
        ("POST", _) => "create",
        ("PATCH", _) => "patch",
        ("DELETE", _) => "delete",
        other => panic!("{other:?}"),
    }
}

fn query(text: &str) -> BTreeMap<String, String> {
    let pairs = text.split('&').filter_map(|pair| pair.split_once('='));
    let mut query: BTreeMap<String, String> = pairs
        .map(|(key, value)| (key.to_owned(), decoded(value)))
        .collect();
    // The same for every list.
    if query.get("limit").is_some_and(|limit| limit == "500") {
        query.remove("limit");
    }
    query
}

fn decoded(text: &str) -> String {
    let mut bytes = Vec::new();
    let mut rest = text.bytes();
    while let Some(byte) = rest.next() {
        bytes.push(match byte {
            b'+' => b' ',
            b'%' => {
                let digits = [rest.next().unwrap(), rest.next().unwrap()];
                u8::from_str_radix(std::str::from_utf8(&digits).unwrap(), 16).unwrap()
            }
            byte => byte,
        });
    }
    String::from_utf8(bytes).unwrap()
}

/// The form that snapshots show and faults match:
/// `patch statefulsets/zk-server-1 fieldManager=kubectl-zk force=false`.
impl fmt::Display for ApiRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.verb, self.resource)?;
        if let Some(name) = self
            .name
            .as_deref()
            .or(self.body["metadata"]["name"].as_str())
        {
            write!(f, "/{}", without_hash(name))?;
        }
        if self.namespace.as_deref() != Some("default") {
            write!(f, " in {}", self.namespace.as_deref().unwrap_or("all"))?;
        }
        for (key, value) in &self.query {
            write!(f, " {key}={}", value.replace("app.kubernetes.io/", ""))?;
        }
        let options = if self.body["deleteOptions"].is_object() {
            &self.body["deleteOptions"]
        } else {
            &self.body
        };
        if let Some(uid) = options["preconditions"]["uid"].as_str() {
            write!(f, " uid={}", without_hash(uid))?;
        }
        if let Some(seconds) = options["gracePeriodSeconds"].as_u64() {
            write!(f, " gracePeriodSeconds={seconds}")?;
        }
        if options["propagationPolicy"] == "Orphan" {
            write!(f, " propagationPolicy=Orphan")?;
        }
        if self.verb == "delete" && self.is_dry_run() {
            write!(f, " dryRun=All")?;
        }
        Ok(())
    }
}
