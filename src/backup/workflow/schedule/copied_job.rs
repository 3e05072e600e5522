//! Stops a Job that was copied to another namespace before it sends a request to the original.

use k8s_openapi::api::core::v1::ConfigMap;

use crate::cluster::api_client::env::Env;
use crate::cluster::api_client::in_cluster;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::observed::copied_namespace::reschedule;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::scheduled_backup_record::ScheduleRecord;
use crate::text::Text;
use crate::text::text;

/// Fails in a pod outside the namespace that the command names.
pub(crate) fn check_apply(context: &Context<'_>, name: &str) -> Result<(), Error> {
    match other_home(context) {
        Some(home) => Err(refusal(context, &home).hint(status_hint(name, &home))),
        None => Ok(()),
    }
}

/// Like `check_apply`, with the command that schedules the backups anew if the record can be read.
pub(crate) async fn check_backup(context: &Context<'_>, name: &EnsembleName) -> Result<(), Error> {
    let Some(home) = other_home(context) else {
        return Ok(());
    };
    let mut cluster = context.cluster.clone();
    let original = std::mem::replace(&mut cluster.namespace, home.clone());
    let record = cluster.get::<ConfigMap>(&name.backup_job()).await;
    let hint = match record.ok().and_then(|it| ScheduleRecord::read(&it?)?.flags) {
        Some(flags) => text!(
            "to back up the copy, schedule it anew: {}",
            reschedule(name, &flags, &original, &home)
        ),
        None => status_hint(name.as_str(), &home),
    };
    Err(refusal(context, &home).hint(hint))
}

fn other_home(context: &Context<'_>) -> Option<String> {
    let cluster = context.cluster;
    // With a kubeconfig, the pod is somebody's workstation.
    in_cluster::namespace(&Env::from_process())
        .filter(|it| cluster.context.is_empty() && *it != cluster.namespace)
}

fn refusal(context: &Context<'_>, home: &str) -> Error {
    let original = &context.cluster.namespace;
    let text = format!(
        "nothing was written: this Job was made for namespace {original}, but runs in namespace {home}"
    );
    Error::new(Kind::Refused, text)
}

fn status_hint(name: &str, home: &str) -> Text {
    command!("kubectl zk status {}", name)
        .purpose("for the commands that complete the copy")
        .in_namespace(home)
}
