//! Starts a helper pod for the length of one step, waits for it, and removes it.
//! It has the timeout of that cleanup.

use std::cell::Cell;
use std::cell::RefCell;
use std::time::Duration;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use tokio::time::Instant;

use crate::cluster::Fault;
use crate::cluster::change::apply::one_object::apply_one;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::disk_move::create_dependent;
use crate::cluster::change::disk_move::create_marker;
use crate::cluster::change::disk_move::remove_marker;
use crate::cluster::change::restore_disk::create_helper_pod;
use crate::cluster::change::restore_disk::delete_helper_pod;
use crate::cluster::change::trials::remove_trial;
use crate::cluster::change::trials::with_trial_claim;
use crate::cluster::observe::failure_causes::start_event;
use crate::engine::Context;
use crate::engine::last_transient_fault::LastTransientFault;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::trials::shrunk;
use crate::observation::object_facts;
use crate::observation::temporary_pod::PodState;
use crate::observation::temporary_pod::Stage;
use crate::observation::temporary_pod::state_of;
use crate::poll;
use crate::poll::Pace;

/// The time for a removal whose result is ignored. It is short because the user may have pressed Ctrl-C.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(5);

/// The time within which a pod usually starts, or exits after receiving all data.
const FAST_POLL_PERIOD: Duration = Duration::from_secs(4);

/// The object through which a pod is deleted. It depends on the rights of the verb.
#[derive(Clone, Copy)]
enum Owner {
    /// A ConfigMap, because a Role for one ensemble does not name the pod.
    Trial,
    /// Another ConfigMap, which owns a claim too.
    DiskTrial,
    /// A StatefulSet with this label, for a Role that cannot create pods.
    Set(&'static str),
    /// The pod of a restore has no owner, and the Role names it.
    Nobody,
}

/// One pod at a time, which one of the `start` methods or `try_out` creates.
pub(crate) struct TemporaryPod<'a> {
    context: &'a Context<'a>,
    ensemble: &'a EnsembleName,
    /// An owner is set before the request, because one that fails may still have created it.
    owner: Cell<Option<Owner>>,
    /// The metadata of the pod or its StatefulSet, and the container that does the work.
    created: RefCell<(ObjectMeta, String)>,
}

impl<'a> TemporaryPod<'a> {
    pub(crate) fn new(context: &'a Context<'a>, ensemble: &'a EnsembleName) -> Self {
        Self {
            context,
            ensemble,
            owner: Cell::default(),
            created: RefCell::default(),
        }
    }

    /// Runs a pod until it has ended or cannot start. At the deadline, returns its last state.
    pub(crate) async fn try_out(
        &self,
        ensemble: &Ensemble,
        mut pod: Pod,
        timeout: Duration,
    ) -> Result<PodState, Error> {
        let (cluster, marker) = (self.context.cluster, self.ensemble.image_trial());
        self.owner.set(Some(Owner::Trial));
        remove_marker(cluster, self.ensemble, &marker, None).await?;
        let owner = create_marker(cluster, ensemble, marker.clone()).await?;
        // The pod of a killed trial may still be terminating, so each has a name of its own.
        let version = owner.metadata.resource_version.as_deref().unwrap_or("0");
        pod.metadata.name = Some(format!("{marker}-{version}"));
        let create = |pod| create_dependent(cluster, &owner, pod);
        let created = match create(shrunk(pod.clone())).await {
            // A LimitRange or a policy may demand more than the small pod has.
            Err(fault) if fault.is_rejection() => create(pod.clone()).await?,
            created => created?,
        };
        self.record(created.metadata, pod.spec.as_ref());
        let last = Cell::new(None);
        let settled = self.wait(timeout, async |(stage, why): PodState| {
            if stage.is_starting() || matches!(stage, Stage::PullFails | Stage::Runs) {
                last.set(Some((stage, why)));
                return Ok(None);
            }
            Ok(Some((stage, why)))
        });
        match settled.await {
            Err(error) if error.kind == Kind::Deadline => last.take().ok_or(error),
            result => result,
        }
    }

    pub(crate) async fn start_with_claim(
        &self,
        ensemble: &Ensemble,
        pod: &Pod,
        claim: &PersistentVolumeClaim,
    ) -> Result<(), Fault> {
        let (cluster, marker) = (self.context.cluster, self.ensemble.disk_trial());
        self.owner.set(Some(Owner::DiskTrial));
        let owner = create_marker(cluster, ensemble, marker).await?;
        create_dependent(cluster, &owner, claim.clone()).await?;
        let created = create_dependent(cluster, &owner, pod.clone()).await?;
        self.record(created.metadata, pod.spec.as_ref());
        Ok(())
    }

    /// The StatefulSet and its pod must have `label`, with a value that no other attempt has.
    pub(crate) async fn start_in_set(
        &self,
        set: &StatefulSet,
        label: &'static str,
    ) -> Result<(), Fault> {
        let cluster = self.context.cluster;
        let pod = set.spec.as_ref().and_then(|it| it.template.spec.as_ref());
        self.owner.set(Some(Owner::Set(label)));
        self.record(set.metadata.clone(), pod);
        apply_one(cluster, set, ApplyOptions::default()).await?;
        Ok(())
    }

    /// Starts the helper pod of a restore.
    pub(crate) async fn start_alone(&self, pod: &Pod) -> Result<(), Fault> {
        let created = create_helper_pod(self.context.cluster, pod).await?;
        self.owner.set(Some(Owner::Nobody));
        self.record(created.metadata, pod.spec.as_ref());
        Ok(())
    }

    /// Takes the container from the manifest, because admission may add others before it.
    fn record(&self, metadata: ObjectMeta, manifest: Option<&PodSpec>) {
        let first = manifest.and_then(|it| it.containers.first());
        let container = first.map(|it| it.name.clone()).unwrap_or_default();
        self.created.replace((metadata, container));
    }

    pub(crate) fn uid(&self) -> String {
        self.created.borrow().0.uid.clone().unwrap_or_default()
    }

    /// Shows `judge` the pod's state until it returns a value. A read of the pod is retried
    /// after a transient fault.
    pub(crate) async fn wait<T>(
        &self,
        timeout: Duration,
        judge: impl AsyncFn(PodState) -> Result<Option<T>, Error>,
    ) -> Result<T, Error> {
        let (pace, began) = (Pace::default(), Instant::now());
        let last_fault = LastTransientFault::default();
        let round = || async {
            if began.elapsed() < FAST_POLL_PERIOD {
                pace.hurry();
            }
            match last_fault.record(Box::pin(self.state()).await.map(Some))? {
                Some(state) => judge(state).await,
                None => Ok(None),
            }
        };
        let result = poll::until_with_pace(&pace, timeout, round).await;
        result.map_err(|error| last_fault.attach_to_timeout(error))
    }

    async fn state(&self) -> Result<PodState, Fault> {
        let (cluster, (created, container)) = (self.context.cluster, self.created.borrow().clone());
        let name = created.name.unwrap_or_default();
        let is_own = |pod: &Pod| pod.metadata.uid == created.uid;
        let pod = match self.owner.get() {
            Some(Owner::Set(label)) => {
                let attempt = created.labels.and_then(|mut it| it.remove(label));
                let selector = format!("{label}={}", attempt.unwrap_or_default());
                cluster.list_labelled(&selector).await?.pop()
            }
            Some(Owner::Nobody) => cluster.get(&name).await?.filter(is_own),
            // The container of a pod that is being deleted ends with an error that says nothing.
            Some(Owner::Trial) => {
                let is_alive = |pod: &Pod| is_own(pod) && pod.metadata.deletion_timestamp.is_none();
                cluster.listed(&name).await?.filter(is_alive)
            }
            _ => cluster.listed(&name).await?.filter(is_own),
        };
        let Some(pod) = pod else {
            return Ok((Stage::Gone, "someone else deleted its pod".to_owned()));
        };
        let (namespace, now) = (&cluster.namespace, cluster.now());
        let mut facts = object_facts::pod(&pod);
        facts.event = start_event(cluster, namespace, &facts, now).await;
        let seen = Observed::new(self.ensemble.clone(), namespace.clone(), now);
        let state = state_of(&pod, &container, &facts, &seen);
        match (self.owner.get(), state.0, facts.last_end) {
            (Some(Owner::DiskTrial), ..) => with_trial_claim(cluster, self.ensemble, state).await,
            // The log of a program that is not our script is cut to its cause.
            (Some(Owner::Trial), Stage::Failed | Stage::Stopped, Some(end)) => {
                Ok((state.0, end.why().to_owned()))
            }
            _ => Ok(state),
        }
    }

    /// Starts the deletion of what was started, if anything was.
    pub(crate) async fn remove(&self) -> Result<(), Error> {
        let (cluster, name) = (self.context.cluster, self.ensemble);
        match self.owner.get() {
            Some(Owner::Trial) => {
                let marker = name.image_trial();
                remove_marker(cluster, name, &marker, None).await?;
            }
            Some(Owner::DiskTrial) => remove_disk_trial(self.context, name).await?,
            Some(Owner::Set(label)) => {
                // The StatefulSet of a later attempt has the same name, and must stay.
                let own = self.created.borrow().0.clone();
                let name = own.name.clone().unwrap_or_default();
                let attempt = |it: &ObjectMeta| it.labels.as_ref()?.get(label).cloned();
                let is_own = |it: &StatefulSet| attempt(&it.metadata) == attempt(&own);
                cluster.delete_if(&name, is_own).await?;
            }
            Some(Owner::Nobody) => delete_helper_pod(cluster, name, &self.uid(), false).await?,
            None => {}
        }
        self.owner.set(None);
        Ok(())
    }

    /// Removes the pod however `work` ends. The next run removes what this cannot.
    pub(crate) async fn remove_after<T>(&self, work: impl Future<Output = T>) -> T {
        let result = work.await;
        let _ = tokio::time::timeout(CLEANUP_TIMEOUT, Box::pin(self.remove())).await;
        result
    }
}

/// Starts the deletion of any run's trial of a disk, if there is one.
pub(crate) async fn remove_disk_trial(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<(), Error> {
    if let Some(volume) = remove_trial(context.cluster, name).await? {
        context.ui.warning(
            &command!("kubectl get persistentvolume {}", volume)
                .purpose(
                    "the trial's volume remains if its reclaim policy is Retain; an administrator \
                     can check",
                )
                .as_administrator(),
        );
    }
    Ok(())
}
