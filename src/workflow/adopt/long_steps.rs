//! The steps of an adoption that wait for their own result: the DNS test, the backup and the resize.

use std::time::Duration;

use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::observe::object_facts;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::id_generation::change_id;
use crate::engine::lease::ChangeLease;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::adoption::Adoption;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::members::scale;
use crate::plan::members::scale::Goal;
use crate::plan::run_state::Run;
use crate::poll;
use crate::ui::Format;
use crate::workflow::adopt::options::AdoptOptions;
use crate::workflow::restore::safety_backup;

/// The time allowed for a new record to resolve. It exceeds the usual caching of a missing name.
const DNS_TIMEOUT: Duration = Duration::from_secs(90);

/// Adds a name to the source's headless Service, and resolves it from a pod. A DNS server that reads
/// only Endpoints, and not EndpointSlices, would never lead the old names to the new servers.
pub(super) async fn test_dns(
    context: &Context<'_>,
    options: &AdoptOptions,
    adoption: &Adoption,
) -> Result<(), Error> {
    let (cluster, source) = (context.cluster, &adoption.source);
    let Some(service) = source.headless_service() else {
        return Ok(());
    };
    // The Service's own name gets this address too, so it must be one of an old server.
    let pods = cluster.source_pods(source).await?;
    let mut selected = pods
        .iter()
        .filter(|(id, _)| source.services[service].servers.contains(id));
    let target = selected
        .find_map(|(_, pod)| Some((object_facts::pod(pod), pod.status.as_ref()?.pod_ip.clone()?)));
    let (old_pod, address) =
        target.ok_or_else(|| options.refusal("none of its pods is running"))?;
    let pod = cluster
        .joined_server(&source.name)
        .await?
        .unwrap_or(old_pod);
    let hostname = format!("test-{}", change_id()?);
    let host = format!("{hostname}.{service}.{}.svc", cluster.namespace);
    cluster
        .add_test_record(service, (Some(hostname), address))
        .await?;
    let resolved = poll::within(DNS_TIMEOUT, || async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        Ok::<_, Error>(Some(cluster.resolves(&pod, &host).await?).filter(|it| *it != Some(false)))
    })
    .await;
    cluster.delete_test_record(adoption).await?;
    match resolved {
        Ok(None) => context.ui.warning(&format!(
            "pod {} has no getent, so it is unknown whether DNS publishes EndpointSlices",
            pod.name
        )),
        Ok(Some(_)) => {}
        Err(error) if error.kind == Kind::Deadline => {
            return Err(options
                .refusal(&format!("{host} does not resolve in pod {}", pod.name))
                .hint(
                    "the cluster's DNS must publish the names in EndpointSlices, as CoreDNS does",
                ));
        }
        Err(error) => return Err(error),
    }
    Ok(())
}

pub(super) async fn back_up(context: &Context<'_>, options: &AdoptOptions) -> Result<(), Error> {
    let Some(folder) = &options.backup_folder else {
        return Ok(());
    };
    let taken = safety_backup::take(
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
    let drive = Drive {
        context,
        name: &ensemble.name,
        attempt: Attempt::members(),
        next: |seen: &Observed, run: &Run| scale::next(&goal, seen, run),
        desired: &Ensemble::clone,
        apply_options: ApplyOptions::default(),
        timeout: options.timeout,
        output: &Format::Table,
    };
    // Its hints name verbs that are refused during an adoption.
    Box::pin(drive.run(lease))
        .await
        .map(drop)
        .map_err(|error| Error {
            hints: Vec::new(),
            ..error
        })
}
