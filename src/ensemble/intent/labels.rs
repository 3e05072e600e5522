//! The label and annotation keys and the selectors of all objects: the convention's
//! `name: zookeeper-pod` and `server: N`, and the Kubernetes recommended labels.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::intent::image;

/// Labels by key.
pub(crate) type Labels = BTreeMap<String, String>;

/// The label that names the ensemble (Kubernetes' recommended labels).
pub(crate) const INSTANCE: &str = "app.kubernetes.io/instance";

/// The label that names the application (Kubernetes' recommended labels). Services select by it and StatefulSets do not, so a
/// pod that loses it leaves its Services and keeps its controller.
pub(crate) const APPLICATION: &str = "app.kubernetes.io/name";

/// The value of [`APPLICATION`].
const ZOOKEEPER: &str = "zookeeper";

/// The label that names the tool.
pub(crate) const MANAGED_BY: &str = "app.kubernetes.io/managed-by";

/// The value of [`MANAGED_BY`] on the plugin's objects; also the field manager.
pub(crate) const MANAGER: &str = "kubectl-zk";

/// The annotation by which Helm recognises the objects of a release.
pub(crate) const HELM_RELEASE: &str = "meta.helm.sh/release-name";

/// The convention's label of a server's id.
pub(crate) const SERVER: &str = "server";

/// The convention's label of every pod: `name: zookeeper-pod`.
pub(crate) const NAME: &str = "name";

/// The value of [`NAME`].
pub(crate) const POD: &str = "zookeeper-pod";

/// Disk annotation: the ensemble's UUID, set once the ensemble has had a quorum.
pub(crate) const FOUNDED: &str = "kubectl-zk/founded";

/// Disk and identity annotation: the voter ids at the time of writing, such as `1,2,3`.
pub(crate) const VOTERS: &str = "kubectl-zk/voters";

/// Disk annotation: a copy of the intent, in case its ConfigMap is deleted.
pub(crate) const INTENT: &str = "kubectl-zk/intent";

/// Disk annotation: the namespace, and `SERVICE=ADDRESS` for each Service that `delete` removed.
pub(crate) const ADDRESSES: &str = "kubectl-zk/addresses";

/// Disk annotation: the UUID of the new ensemble, set while a backup is being written to the disk.
pub(crate) const RESTORING: &str = "kubectl-zk/restoring";

/// Disk annotation: the SHA-256 of the restored snapshot, set until `create` completes.
pub(crate) const RESTORED: &str = "kubectl-zk/restored";

/// Intent annotation: the ids of servers being removed, such as `4,5`. It is set from before they
/// are stopped until their removal is complete.
pub(crate) const LEAVING: &str = "kubectl-zk/leaving";

/// Intent annotation: `true` from when `update` writes the intent until all servers run with it.
pub(crate) const UPDATING: &str = "kubectl-zk/updating";

/// Intent annotation: the `Announcement` as JSON. On other objects it holds the id of the last
/// change that fenced them, so that a request planned earlier fails on the resource version.
pub(crate) const CHANGE: &str = "kubectl-zk/change";

/// Identity annotation: the names of the ensemble's other Secrets, separated by commas. It lets
/// verbs find them without permission to list Secrets.
pub(crate) const SECRETS: &str = "kubectl-zk/secrets";
/// Pod annotation: a timestamp, written to make the kubelet update mounted Secrets.
pub(crate) const REFRESHED: &str = "kubectl-zk/secrets-refreshed";
/// StatefulSet annotation: `true` from when `scale --replicas 0` stops the server until it is started.
pub(crate) const STOPPED: &str = "kubectl-zk/stopped";
/// StatefulSet annotation: a timestamp in Unix seconds, written to make the controller retry.
pub(crate) const RETRIED: &str = "kubectl-zk/retried";

/// Annotation of objects that are not managed by server-side apply: the user's labels and
/// annotations as JSON, recorded so that they can be removed later.
pub(crate) const ADDED: &str = "kubectl-zk/added";

/// Returns the labels of every object of the ensemble.
pub(crate) fn common(name: &EnsembleName) -> Labels {
    labels(&[
        (APPLICATION, ZOOKEEPER),
        (INSTANCE, name.as_str()),
        (MANAGED_BY, MANAGER),
    ])
}

/// Returns the common labels and the version label. The version changes with the image, so these
/// labels must not be used in selectors or claim templates, which are immutable.
pub(crate) fn versioned(ensemble: &Ensemble) -> Labels {
    let mut labels = common(&ensemble.name);
    if let Some(tag) = image::tag(&ensemble.image).filter(|tag| is_label_value(tag)) {
        labels.insert("app.kubernetes.io/version".to_owned(), tag.to_owned());
    }
    labels
}

/// Selects every pod of the ensemble.
pub(crate) fn selector(name: &EnsembleName) -> Labels {
    labels(&[(NAME, POD), (INSTANCE, name.as_str())])
}

/// Selects one server's pod.
pub(crate) fn server_selector(name: &EnsembleName, id: ServerId) -> Labels {
    let mut labels = selector(name);
    labels.insert(SERVER.to_owned(), id.to_string());
    labels
}

/// Returns the Service selector for these pods. An ensemble without a shutdown delay keeps the
/// selectors of the release that created it.
pub(crate) fn service_selector(ensemble: &Ensemble, mut pods: Labels) -> Labels {
    if ensemble.shutdown_delay_seconds.is_some() {
        pods.insert(APPLICATION.to_owned(), ZOOKEEPER.to_owned());
    }
    pods
}

/// Converts labels to a `LabelSelector`.
pub(crate) fn matching(labels: Labels) -> LabelSelector {
    LabelSelector {
        match_labels: Some(labels),
        ..LabelSelector::default()
    }
}

/// Builds the metadata of an applied object from `own` and the user's labels and annotations.
pub(crate) fn applied_metadata(ensemble: &Ensemble, name: String, own: Labels) -> ObjectMeta {
    ObjectMeta {
        annotations: Some(ensemble.annotations.clone()).filter(|it| !it.is_empty()),
        ..metadata(
            name,
            ensemble.labels.clone().into_iter().chain(own).collect(),
        )
    }
}

/// Builds the metadata of an object without field ownership, tracking the user's labels and
/// annotations in [`ADDED`].
pub(crate) fn tracked_metadata(ensemble: &Ensemble, name: String, own: Labels) -> ObjectMeta {
    with_user_metadata(ensemble, metadata(name, own))
}

/// Replaces the previously recorded user labels and annotations with the current ones.
pub(crate) fn with_user_metadata(ensemble: &Ensemble, mut metadata: ObjectMeta) -> ObjectMeta {
    let record = metadata
        .annotations
        .as_mut()
        .and_then(|it| it.remove(ADDED));
    let before: [Labels; 2] = record
        .and_then(|it| serde_json::from_str(&it).ok())
        .unwrap_or_default();
    let mut now = [ensemble.labels.clone(), ensemble.annotations.clone()];
    if now.iter().any(|it| !it.is_empty()) {
        let record = serde_json::to_string(&now).unwrap_or_default();
        now[1].insert(ADDED.to_owned(), record);
    }
    let fields = [&mut metadata.labels, &mut metadata.annotations];
    for ((field, before), now) in fields.into_iter().zip(before).zip(now) {
        let kept = field
            .take()
            .into_iter()
            .flatten()
            .filter(|(key, _)| !before.contains_key(key));
        *field = Some(kept.chain(now).collect()).filter(|all: &Labels| !all.is_empty());
    }
    metadata
}

/// The value of [`ADDED`].
pub(crate) fn user_metadata_record(metadata: &ObjectMeta) -> Option<&String> {
    metadata.annotations.as_ref()?.get(ADDED)
}

/// Builds object metadata from a name and labels.
pub(crate) fn metadata(name: String, labels: Labels) -> ObjectMeta {
    ObjectMeta {
        name: Some(name),
        labels: Some(labels),
        ..ObjectMeta::default()
    }
}

/// Whether `text` is a valid label or annotation key: `[DOMAIN/]NAME`.
pub(crate) fn is_label_key(text: &str) -> bool {
    match text.split_once('/') {
        Some((domain, name)) => is_object_name(domain) && is_label_value(name),
        None => is_label_value(text),
    }
}

/// Whether `text` is a valid object name (RFC 1123 subdomain).
pub(crate) fn is_object_name(text: &str) -> bool {
    let valid = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    let part = |part: &str| {
        !part.is_empty()
            && part.chars().all(valid)
            && !part.starts_with('-')
            && !part.ends_with('-')
    };
    text.len() <= 253 && text.split('.').all(part)
}

/// The label of monitoring objects with the ensemble's name. They lack the ensemble's own labels,
/// because the user manages them.
pub(crate) const MONITORS: &str = "kubectl-zk/monitors";

/// Annotation of an application's Secret: the ensemble whose address it has, as `NAMESPACE/NAME`.
pub(crate) const CONNECTS_TO: &str = "kubectl-zk/connects-to";

/// The label of the history with the ensemble's name. It lacks the ensemble's own labels, because
/// it is no part of the ensemble's state.
pub(crate) const HISTORY_OF: &str = "kubectl-zk/history-of";

/// Whether `text` is a valid namespace name (RFC 1123 label).
pub(crate) fn is_namespace(text: &str) -> bool {
    text.len() <= 63 && !text.contains('.') && is_object_name(text)
}

/// Whether `text` is a valid, non-empty label value.
pub(crate) fn is_label_value(text: &str) -> bool {
    let ends = |c: Option<char>| c.is_some_and(|c| c.is_ascii_alphanumeric());
    let valid = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    text.len() <= 63
        && text.chars().all(valid)
        && ends(text.chars().next())
        && ends(text.chars().last())
}

/// Formats a selector for `kubectl -l`: `name=zookeeper-pod,server=1`.
pub(crate) fn query(selector: &Labels) -> String {
    let terms = selector.iter();
    let terms: Vec<String> = terms.map(|(key, value)| format!("{key}={value}")).collect();
    terms.join(",")
}

fn labels(pairs: &[(&str, &str)]) -> Labels {
    pairs
        .iter()
        .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_is_a_label_only_where_it_can_be_one() {
        let mut ensemble = Ensemble::new("zk".parse().unwrap());
        assert_eq!(versioned(&ensemble)["app.kubernetes.io/version"], "3.9.7");
        for image in [
            "zookeeper",
            "r:5000/zookeeper",
            "zookeeper@sha256:0",
            "zookeeper:-x",
            "zookeeper:x_",
        ] {
            image.clone_into(&mut ensemble.image);
            assert_eq!(versioned(&ensemble), common(&ensemble.name), "{image}");
        }
    }

    #[test]
    fn only_what_was_added_is_taken_off() {
        let plain = Ensemble::new("zk".parse().unwrap());
        let mut more = plain.clone();
        (more.labels, more.annotations) = (labels(&[("team", "a")]), labels(&[("note", "b")]));
        let theirs = metadata("zk".to_owned(), labels(&[("note", "theirs")]));
        let both = with_user_metadata(&more, theirs.clone());
        assert_eq!(
            both.labels,
            Some(labels(&[("note", "theirs"), ("team", "a")]))
        );
        assert_eq!(with_user_metadata(&more, both.clone()), both);
        assert_eq!(with_user_metadata(&plain, both), theirs);
    }

    #[test]
    fn keys_and_names() {
        for key in ["a", "A_b.c", "example.com/a-b"] {
            assert!(is_label_key(key), "{key}");
        }
        for key in [
            "",
            "-x",
            "a//b",
            "/a",
            "a/",
            "Example.com/a",
            "a b",
            "a/b/c",
        ] {
            assert!(!is_label_key(key), "{key}");
        }
        assert!(is_object_name("a-1.b") && !is_object_name("Bad_Name") && !is_object_name("a..b"));
    }

    #[test]
    fn selectors_are_part_of_the_labels_of_the_pods_they_select() {
        let name: EnsembleName = "zk".parse().unwrap();
        let server = server_selector(&name, ServerId::try_from(2).unwrap());
        assert!(
            selector(&name)
                .iter()
                .all(|(key, value)| server.get(key) == Some(value))
        );
        assert!(!server.contains_key("app.kubernetes.io/version"));
    }
}
