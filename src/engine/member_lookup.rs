//! Finds the ensemble that a pod or a StatefulSet belongs to, for a name such as `pod/NAME`,
//! or the only one of the namespace for an omitted name.
//! It also suggests the command that was meant if an object's name is given for an ensemble's.

use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::observe_all;
use crate::cluster::observe::third_party::observe_all_third_party;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::ObjectRef;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
use crate::text::ToText as _;
use crate::text::text;

/// The cause of a "not found" error whose name is that of one of an ensemble's objects.
#[derive(Debug, thiserror::Error)]
#[error("that is a {kind} of ensemble {ensemble}")]
pub(crate) struct ObjectName {
    kind: &'static str,
    ensemble: String,
    server: Option<ServerId>,
}

impl ObjectName {
    pub(crate) fn find(seen: &Observed, name: &str) -> Option<Self> {
        let has_pod = |it: &&Member| it.pod.as_ref().is_some_and(|pod| pod.name == name);
        let (kind, server) = if let Some(member) = seen.members.values().find(has_pod) {
            ("pod", Some(member.id))
        } else {
            let mut kinds = ["Pod", "StatefulSet", "Service", "PersistentVolumeClaim"].into_iter();
            let kind = kinds.find(|it| seen.is_managed() && seen.name.owns(it, name))?;
            (kind, seen.name.server_of(kind, name))
        };
        Some(Self {
            kind,
            ensemble: seen.name.to_string(),
            server,
        })
    }

    /// Returns the command that was probably meant. It only reads, because a change that was meant
    /// for one object must not be repeated on its whole ensemble.
    pub(crate) fn meant_command(&self, verb: &str, words: &[&str]) -> Text {
        let same = command!("kubectl zk {} {}", verb, self.ensemble).args(words);
        let command = match verb {
            "exec" | "logs" => same.flag("--id", self.server),
            "restart" => same.args(["--dry-run"]).flag("--id", self.server),
            "check" | "top" | "connection-string" | "export" => same,
            _ => command!("kubectl zk status {}", self.ensemble),
        };
        command.purpose("name the ensemble instead").to_text()
    }
}

/// Replaces an omitted name, `pod/NAME` or `statefulset/NAME` with the name of its ensemble. Any
/// other name stays as it is, without a request.
pub(crate) async fn resolve(context: &Context<'_>, name: &mut EnsembleName) -> Result<(), Error> {
    if name.as_str() == EnsembleName::SOLE {
        *name = Box::pin(sole_ensemble(context)).await?;
    } else if let Some((kind, member)) = name.as_str().split_once('/') {
        *name = Box::pin(ensemble_of(context, kind, member)).await?;
    }
    Ok(())
}

/// Returns the namespace's only ensemble.
pub(crate) async fn sole_ensemble(context: &Context<'_>) -> Result<EnsembleName, Error> {
    let (cluster, namespace) = (context.cluster, &context.cluster.namespace);
    let scope = Scope {
        namespace: Some(namespace.clone()),
        ..Scope::default()
    };
    let mut all = observe_all(cluster, &scope, ProbeOptions::nobody()).await?;
    all.extend(
        Box::pin(observe_all_third_party(
            cluster,
            &scope,
            ProbeOptions::default(),
        ))
        .await?,
    );
    let names: Vec<&str> = all.iter().map(|it| it.name.as_str()).collect();
    match all.as_slice() {
        [one] => Ok(one.name.clone()),
        [] => Err(Error::new(
            Kind::NotFound,
            format!("no ensemble found in namespace {namespace:?}"),
        )
        .hint(command!("kubectl zk status -A").in_cluster())),
        _ => Err(Error::new(
            Kind::Usage,
            format!("name one of the ensembles: {}", names.join(", ")),
        )),
    }
}

async fn ensemble_of(context: &Context<'_>, kind: &str, name: &str) -> Result<EnsembleName, Error> {
    let cluster = context.cluster;
    let is_named = |member: &Member| match (kind, &member.pod) {
        ("pod", pod) => pod.as_ref().is_some_and(|it| it.name == name),
        (_, pod) => {
            member.workload.as_ref().is_some_and(|it| it.name == name)
                || pod.as_ref().and_then(Pod::owner_ref)
                    == Some(ObjectRef::new("statefulset", name))
        }
    };
    let owner = |all: &[Observed]| {
        // A third-party ensemble has the name of its StatefulSet, also when that has no pods.
        all.iter()
            .find(|it| {
                it.members.values().any(is_named)
                    || kind != "pod" && it.is_third_party() && it.name.as_str() == name
            })
            .map(|it| it.name.clone())
    };
    let scope = Scope {
        namespace: Some(cluster.namespace.clone()),
        ..Scope::default()
    };
    let labelled = Box::pin(observe_all(cluster, &scope, ProbeOptions::nobody())).await?;
    if let Some(ensemble) = owner(&labelled) {
        return Ok(ensemble);
    }
    let third_party = Box::pin(observe_all_third_party(
        cluster,
        &scope,
        ProbeOptions::nobody(),
    ))
    .await?;
    let ensemble = owner(&third_party).ok_or_else(|| {
        Error::new(
            Kind::NotFound,
            format!(
                "no ensemble in namespace {:?} has a {kind} named {name:?}",
                cluster.namespace
            ),
        )
        .hint(command!("kubectl zk status"))
    })?;
    if labelled.iter().any(|it| hides(it, &ensemble)) {
        let text = format!(
            "{kind}/{name} belongs to the third-party ensemble {ensemble}, but another ensemble has the same name, and the command would act on that one"
        );
        let status = command!("kubectl zk status {}", ensemble);
        return Err(Error::new(Kind::Refused, text).hint(text!("to see the other: {}", status)));
    }
    Ok(ensemble)
}

/// Whether a lookup of the third-party ensemble's name would find this one, which has other data.
fn hides(labelled: &Observed, third_party: &EnsembleName) -> bool {
    let change = labelled.change.as_ref();
    let source = change.and_then(|it| it.aim.adopted_source());
    labelled.name == *third_party && source != Some(third_party.as_str())
}
