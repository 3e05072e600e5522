//! Faults to inject into API requests, and their triggers.

use std::time::Duration;

use serde_json::Value;
use serde_json::json;

use crate::fake::api_request::ApiRequest;
use crate::fake::objects::Store;

/// A fault to inject into a request.
#[derive(Clone, Debug)]
pub(crate) enum ApiFault {
    /// An error of this code and reason.
    Status(u16, &'static str),
    /// An error with this code and message.
    Message(u16, &'static str),
    /// RBAC denies the request.
    Forbidden,
    /// Server-side apply without `force`: this manager owns this field.
    FieldConflict(&'static str, &'static str),
    /// The connection breaks.
    Drop,
    /// The connection breaks after the request was carried out.
    DropResponse,
    /// The request is neither carried out nor answered.
    Hangs,
    /// The request is carried out at once, and its response is delayed by this long.
    Slow(Duration),
    /// Another client deletes the object first.
    Gone,
    /// Another client changes the store first; then the request is served.
    Meanwhile(fn(&mut Store)),
}

/// Selects the requests that a fault applies to.
#[derive(Clone, Debug)]
pub(crate) enum Trigger {
    /// Every request with this prefix.
    Always(&'static str),
    /// The first request with this prefix.
    Once(&'static str),
    /// The request with this number, counted from 1.
    At(usize),
    /// Every request after this many.
    After(usize),
}

impl Trigger {
    /// Whether the trigger matches this request, which is the `number`th.
    pub(crate) fn matches(&self, asked: &ApiRequest, number: usize) -> bool {
        match self {
            Self::Always(words) | Self::Once(words) => asked.to_string().starts_with(words),
            Self::At(at) => *at == number,
            Self::After(after) => *after < number,
        }
    }
}

impl ApiFault {
    /// Whether the fault can apply to this kind of request.
    pub(crate) fn fits(&self, asked: &ApiRequest) -> bool {
        match self {
            Self::FieldConflict(..) => asked.apply && asked.parameter("force") != Some("true"),
            _ => true,
        }
    }

    /// Returns the response, or `None` if the connection breaks.
    pub(crate) fn answer(&self, asked: &ApiRequest) -> Option<(u16, Value)> {
        match self {
            Self::Status(code, reason) => Some(status(*code, reason, "not now")),
            Self::Message(403, words) => Some(status(403, "Forbidden", words)),
            Self::Message(code, words) => Some(status(*code, "InternalError", words)),
            Self::Gone => Some(status(404, "NotFound", "it is gone")),
            Self::Forbidden => Some(status(403, "Forbidden", &forbidden(asked))),
            Self::FieldConflict(manager, field) => Some(owned(manager, field)),
            Self::Drop | Self::DropResponse | Self::Hangs | Self::Slow(_) | Self::Meanwhile(_) => {
                None
            }
        }
    }
}

/// Builds a `Status` error response.
pub(crate) fn status(code: u16, reason: &str, message: &str) -> (u16, Value) {
    let status = json!({"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure", "message": message, "reason": reason, "code": code});
    (code, status)
}

fn owned(manager: &str, field: &str) -> (u16, Value) {
    let message =
        format!("Apply failed with 1 conflict: conflict with \"{manager}\" using v1: {field}");
    let (code, mut status) = status(409, "Conflict", &message);
    let cause = json!({"reason": "FieldManagerConflict", "message": format!("conflict with \"{manager}\" using v1"), "field": field});
    status["details"] = json!({"causes": [cause]});
    (code, status)
}

fn forbidden(asked: &ApiRequest) -> String {
    let ApiRequest {
        verb,
        resource,
        group,
        namespace,
        name,
        ..
    } = asked;
    let name = name
        .as_deref()
        .map(|name| name.split_once('/').unwrap_or((name, "")));
    let (object, resource) = match name {
        None => (resource.clone(), resource.clone()),
        Some((name, "")) => (format!("{resource} \"{name}\""), resource.clone()),
        Some((name, part)) => (
            format!("{resource} \"{name}\""),
            format!("{resource}/{part}"),
        ),
    };
    let place = match namespace {
        Some(namespace) => format!("in the namespace \"{namespace}\""),
        None => "at the cluster scope".to_owned(),
    };
    format!(
        "{object} is forbidden: User \"dev\" cannot {verb} resource \"{resource}\" in API group \"{group}\" {place}"
    )
}
