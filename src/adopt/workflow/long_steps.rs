//! The steps of an adoption that wait for their own result: the DNS test, the image pull, the
//! backup and the resize. It holds the timeouts for DNS and for scheduling the pod that pulls.

use std::time::Duration;

use tokio::time::Instant;

use crate::adopt::cluster::trials::add_test_record;
use crate::adopt::cluster::trials::delete_trials;
use crate::adopt::manifest::trials::TRIAL;
use crate::adopt::manifest::trials::dns_test_service;
use crate::adopt::manifest::trials::image_puller;
use crate::adopt::workflow::options::AdoptOptions;
use crate::backup::take_safety_backup;
use crate::cluster::fault::Fault;
use crate::cluster::observe::adoption::joined_server;
use crate::cluster::observe::adoption::source_pods;
use crate::cluster::server::running_config;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::ids_and_passwords::change_id;
use crate::engine::lease::ChangeLease;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::Method;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::observation::object_facts;
use crate::observation::temporary_pod::Stage;
use crate::plan::members::scale;
use crate::plan::members::scale::Goal;
use crate::poll;
use crate::text::Text;
use crate::text::text;
use crate::workflow::temporary_pod::TemporaryPod;

/// The time allowed for a new record to resolve. It exceeds the usual caching of a missing name.
const DNS_TIMEOUT: Duration = Duration::from_secs(90);

/// The time allowed for the pod that pulls the image to get a node.
const SCHEDULING_TIMEOUT: Duration = Duration::from_secs(30);

/// Publishes a name as the old pods' names will be published, and resolves it from a pod.
pub(super) async fn test_dns(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let (cluster, adoption) = (context.cluster, ensemble.adoption_record());
    let pods = source_pods(cluster, &adoption.source).await?;
    let target = pods
        .iter()
        .find_map(|(_, pod)| Some((object_facts::pod(pod), pod.status.as_ref()?.pod_ip.clone()?)));
    let (old_pod, address) =
        target.ok_or_else(|| options.refusal("none of its pods is running"))?;
    let pod = joined_server(cluster, &adoption.source.name)
        .await?
        .unwrap_or(old_pod);
    let hostname = format!("test-{}", change_id()?);
    let host = format!(
        "{hostname}.{}.{}.svc",
        ensemble.name.adoption(),
        cluster.namespace
    );
    // Names that move one by one leave the Service its selector, so Kubernetes owns its Endpoints.
    let uses_endpoints = adoption.method != Method::Seats || adoption.pod_names.is_some();
    delete_trials(cluster, &ensemble.name, &adoption).await?;
    let denial = add_test_record(
        cluster,
        dns_test_service(ensemble, &hostname),
        (Some(hostname), address),
        uses_endpoints,
    )
    .await?;
    let resolved = poll::within(DNS_TIMEOUT, || async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        Ok::<_, Error>(
            Some(running_config::resolves(cluster, &pod, &host).await?)
                .filter(|it| *it != Some(false)),
        )
    })
    .await;
    delete_trials(cluster, &ensemble.name, &adoption).await?;
    match resolved {
        Ok(None) => context.ui.warning(&format!(
            "pod {} has no getent, so it is unknown whether DNS can lead the old pods' names to \
             other servers",
            pod.name
        )),
        Ok(Some(_)) => {}
        Err(error) if error.kind == Kind::Deadline => {
            let hint = match denial {
                Some(fault) => without_endpoints(&fault),
                None if uses_endpoints => {
                    "the cluster's DNS must publish the names in the EndpointSlices or the \
                     Endpoints of a headless Service"
                        .into()
                }
                None => "if the cluster's DNS reads only Endpoints, as kube-dns does, first set \
                    quorumListenOnAllIPs=true on the old servers"
                    .into(),
            };
            return Err(options
                .refusal(&format!("{host} does not resolve in pod {}", pod.name))
                .hint(hint));
        }
        Err(error) => return Err(error),
    }
    Ok(())
}

pub(super) fn without_endpoints(denial: &Fault) -> Text {
    text!(
        "the old pods' names are not published as Endpoints, which kube-dns needs and CoreDNS does not: {denial}; this Role has the rights: {}",
        command!("kubectl zk rbac adopt")
    )
}

/// Runs an idle pod with the new image, so that clients need not wait for the pull.
pub(super) async fn pull_image(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
    pod: &TemporaryPod<'_>,
) -> Result<(), Error> {
    delete_trials(context.cluster, &ensemble.name, &ensemble.adoption_record()).await?;
    let puller = image_puller(ensemble, &change_id()?);
    let skipped = match pod.start_in_set(&puller, TRIAL).await {
        Ok(()) => await_pull(pod, options.timeout).await?,
        Err(fault) => Some(fault.to_string()),
    };
    pod.remove().await?;
    if let Some(why) = skipped {
        context.ui.warning(&format!(
            "the image is pulled only after the old server has stopped: {why}"
        ));
    }
    Ok(())
}

/// Returns the reason if the pull is skipped.
async fn await_pull(pod: &TemporaryPod<'_>, timeout: Duration) -> Result<Option<String>, Error> {
    let began = Instant::now();
    pod.wait(timeout, async |(stage, why)| match stage {
        Stage::Gone | Stage::Unassigned | Stage::Unschedulable
            if SCHEDULING_TIMEOUT < began.elapsed() =>
        {
            let why = "the pod that would pull it now was not admitted or found no node";
            Ok(Some(Some(why.to_owned())))
        }
        Stage::CannotPull => Err(Error::new(Kind::Cluster, why)
            .hint("the old server still serves; a later run accepts another --image")),
        // The kubelet creates a container only after it has pulled the image.
        Stage::RetriesStart | Stage::CannotStart | Stage::Runs | Stage::Done | Stage::Failed => {
            Ok(Some(None))
        }
        _ => Ok(None),
    })
    .await
}

pub(super) async fn back_up(context: &Context<'_>, options: &AdoptOptions) -> Result<(), Error> {
    let Some(folder) = &options.backup_folder else {
        return Ok(());
    };
    let taken = take_safety_backup(
        context,
        &options.source,
        folder,
        "-before-adopt",
        options.timeout,
    )
    .await;
    taken.map_err(|error| {
        error.hint("--save-to names another directory, and --no-backup continues without a backup")
    })
}

/// Runs the planner of `scale`. The disks that it deletes are those of temporary servers.
pub(super) async fn resize(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
    lease: &ChangeLease<'_>,
) -> Result<(), Error> {
    let goal = Goal {
        voters: ensemble.replicas,
        observers: ensemble.observers,
        delete_data: true,
    };
    let (name, timeout) = (&ensemble.name, options.timeout);
    let drive = Drive::new(context, name, Attempt::members(), timeout, |seen, run| {
        scale::next(goal, seen, run)
    });
    // Its hints name verbs that are refused during an adoption.
    Box::pin(drive.run(lease))
        .await
        .map(drop)
        .map_err(|error| Error {
            hints: Vec::new(),
            ..error
        })
}
