//! Writes and removes the objects that `monitoring` prints, as an ensemble file declares.

use std::time::Duration;

use serde_json::Value;
use serde_json::json;

use crate::cluster::observe::client_secrets::secret_registry;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Change;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::labels::MONITORS;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
use crate::tools::Lookup;
use crate::tools::alert_target;
use crate::tools::apply_monitoring_object;
use crate::tools::certificate_expiry;
use crate::tools::delete_monitoring_object;
use crate::tools::monitoring_documents;
use crate::tools::monitoring_object;
use crate::tools::object_labels;
use crate::tools::warn_of_obstacles;

/// The annotation with the declared labels as JSON. It marks the objects that `apply` wrote.
const DECLARED_LABELS: &str = "kubectl-zk/declared-labels";

#[derive(Default)]
struct Comparison {
    writes: Vec<(Action, Value)>,
    /// The objects whose CRD is not installed.
    skipped: Vec<String>,
}

pub(crate) async fn changes(
    context: &Context<'_>,
    _seen: Option<&Observed>,
    declaration: &Declaration,
    record: Option<&AppliedRecord>,
) -> Result<Vec<Change>, Error> {
    if declaration.monitoring.is_none() && !record.is_some_and(|it| it.monitoring) {
        return Ok(Vec::new());
    }
    let Comparison { writes, skipped } = compare(context, declaration).await?;
    if !skipped.is_empty() {
        context.ui.warning(&format!(
            "skipping {}, because this cluster lacks the CRDs of prometheus-operator",
            skipped.join(" and ")
        ));
        context.ui.hint(
            &command!(
                "kubectl zk monitoring {} --for prometheus-rules",
                declaration.ensemble.name
            )
            .purpose("for a plain Prometheus"),
        );
    }
    Ok(writes
        .iter()
        .map(|(action, document)| Change {
            action: *action,
            subject: subject(document),
            detail: String::new(),
        })
        .collect())
}

/// Compares again, because an alert contains the expiry of certificates that may just have been issued.
pub(crate) async fn apply(
    context: &Context<'_>,
    declaration: &Declaration,
    changes: &[Change],
    _timeout: Duration,
) -> Result<(), Error> {
    if declaration.monitoring.is_none() && changes.is_empty() {
        return Ok(());
    }
    for (action, document) in compare(context, declaration).await?.writes {
        if action == Action::Delete {
            delete_monitoring_object(context.cluster, &document).await?;
            context
                .ui
                .status(&format!("deleted {}", subject(&document)));
        } else {
            apply_monitoring_object(context.cluster, &document).await?;
            context.ui.status(&format!("wrote {}", subject(&document)));
        }
    }
    if declaration.monitoring.is_some() {
        warn_of_obstacles(context, &declaration.ensemble).await;
    }
    Ok(())
}

/// Returns the labels of the objects that `apply` wrote. Objects that the user applied stay the user's.
pub(crate) async fn current(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<Option<Labels>, Error> {
    let Some(ensemble) = seen.ensemble() else {
        return Ok(None);
    };
    // Only the dashboard exists without the CRDs.
    let [.., dashboard] = documents(context, ensemble, &Labels::new(), None);
    Ok(
        match monitoring_object(context.cluster, &dashboard).await? {
            Lookup::Found(live) => declared_labels(&live),
            Lookup::Missing | Lookup::UnknownKind => None,
        },
    )
}

/// Says how to remove the objects that outlive a deleted ensemble. One that cannot be read may exist.
pub(crate) async fn leftovers_hint(context: &Context<'_>, ensemble: &Ensemble) -> Option<Text> {
    let mut kinds = Vec::new();
    for document in documents(context, ensemble, &Labels::new(), None) {
        if let Ok(Lookup::Found(_)) | Err(_) = monitoring_object(context.cluster, &document).await {
            kinds.extend(document["kind"].as_str().map(str::to_lowercase));
        }
    }
    kinds.first()?;
    let what = if kinds.iter().any(|it| it == "prometheusrule") {
        "its alerts stay, and will fire"
    } else {
        "its monitoring objects stay"
    };
    let remove = command!(
        "kubectl delete {} -l {}={}",
        kinds.join(","),
        MONITORS,
        ensemble.name
    );
    Some(remove.purpose(format!("{what}; to remove them")).into())
}

async fn compare(context: &Context<'_>, declaration: &Declaration) -> Result<Comparison, Error> {
    let (ensemble, is_declared) = (&declaration.ensemble, declaration.monitoring.is_some());
    let name = &ensemble.name;
    let mut expiry = if is_declared && ensemble.security.tls.is_on() {
        certificate_expiry(context, name).await?
    } else {
        None
    };
    if expiry.is_some() && ensemble.security.admits_by_certificate() {
        // Nothing renews the client Secrets in other namespaces.
        let clients = secret_registry(context.cluster, name).await?.expiry;
        expiry = clients.into_values().chain(expiry).min();
    }
    let labels = declaration.monitoring.clone().unwrap_or_default();
    let mut result = Comparison::default();
    for document in documents(context, ensemble, &labels, expiry) {
        let action = match monitoring_object(context.cluster, &document).await? {
            Lookup::Found(live) if !is_declared => declared_labels(&live).map(|_| Action::Delete),
            _ if !is_declared => None,
            Lookup::UnknownKind => {
                result.skipped.push(subject(&document));
                None
            }
            Lookup::Missing => Some(Action::Create),
            Lookup::Found(live) if live["metadata"]["labels"][MONITORS] != name.as_str() => {
                let object = subject(&document);
                let text = format!("{object} exists, and does not belong to ensemble {name}");
                let hint = command!("kubectl describe {}", object).purpose("to see whose it is");
                return Err(Error::new(Kind::Refused, text).hint(hint));
            }
            Lookup::Found(live) => ["metadata", "spec", "data"]
                .iter()
                .any(|part| !contains(&live[part], &document[part]))
                .then_some(Action::Update),
        };
        result.writes.extend(action.map(|it| (it, document)));
    }
    Ok(result)
}

fn documents(
    context: &Context<'_>,
    ensemble: &Ensemble,
    labels: &Labels,
    expiry: Option<i64>,
) -> [Value; 3] {
    let target = alert_target(&context.cluster.namespace, ensemble, expiry);
    let all = object_labels(&ensemble.name, &Vec::from_iter(labels.clone()));
    monitoring_documents(&ensemble.name, &target, &all).map(|mut document| {
        document["metadata"]["annotations"][DECLARED_LABELS] = json!(labels).to_string().into();
        document
    })
}

fn declared_labels(live: &Value) -> Option<Labels> {
    serde_json::from_str(live["metadata"]["annotations"][DECLARED_LABELS].as_str()?).ok()
}

/// Whether `live` has every field of `desired`. The API server and other tools add more.
fn contains(live: &Value, desired: &Value) -> bool {
    match (live, desired) {
        (_, Value::Object(fields)) => fields.iter().all(|(key, it)| contains(&live[key], it)),
        (Value::Array(have), Value::Array(want)) => {
            have.len() == want.len()
                && have
                    .iter()
                    .zip(want)
                    .all(|(have, want)| contains(have, want))
        }
        _ => live == desired,
    }
}

fn subject(document: &Value) -> String {
    let [kind, name] = [&document["kind"], &document["metadata"]["name"]]
        .map(|it| it.as_str().unwrap_or_default());
    format!("{}/{name}", kind.to_lowercase())
}
