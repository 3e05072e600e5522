//! The part of an update that `--replace-disks` adds: finds the old disks, checks that they can be
//! given up, asks for confirmation, and records the move.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;

use crate::cluster::change::disk_move::class_of;
use crate::cluster::change::disk_move::is_larger;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::cluster::change::quota_room::claim_usage;
use crate::cluster::server::probe_options::Depth;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::lease::ChangeLease;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::Storage;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::apply_to_intent::disk_size;
use crate::manifest;
use crate::plan::disk_fit;
use crate::plan::rolling::move_disks::OldDisks;
use crate::plan::step::Step;
use crate::poll;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::Need;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::required;
use crate::workflow::restore::preflight::require_permissions;
use crate::workflow::update::disk_trial;
use crate::workflow::update::disk_trial::Trial;
use crate::workflow::update::disk_trial::refusal;
use crate::workflow::update::options::UpdateOptions;
use crate::workflow::update::options::continue_hint;

/// The rights without which a move would stop halfway.
const NEEDS: &[Need] = &[
    required(DISKS, "delete", "the old disks"),
    required(DISKS, "create", "the trial"),
    required("pods", "create", "the trial"),
    required("pods", "delete", "releases an old disk"),
    required(STATEFUL_SETS, "delete", "the old claim templates"),
    required(STATEFUL_SETS, "create", "the new claim templates"),
    required("configmaps", "create", "the record of the move"),
    required("configmaps", "delete", "the record of the move"),
];

/// The verbs whose Role grants those rights. That of `update` alone cannot delete a disk.
const ROLE: &str = "update replace restore";

/// The disks that one command replaces. There are none without `--replace-disks`.
pub(super) struct DiskMove<'a> {
    context: &'a Context<'a>,
    options: &'a UpdateOptions,
    desired: &'a Ensemble,
    old: Vec<(ServerId, PersistentVolumeClaim)>,
}

/// Names the default class in a move from a named class back to the default, because any claim
/// matches an intent without a class.
pub(super) async fn with_named_class(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<Ensemble, Error> {
    let mut named = desired.clone();
    if let Some(Storage::Claim { class: Some(_), .. }) = seen.ensemble().map(|it| &it.storage)
        && let Storage::Claim {
            class: class @ None,
            ..
        } = &mut named.storage
        && let Some(mut claim) = manifest::disk_trial::claim(desired)
    {
        require_permissions(context, desired, &[NEEDS], ROLE).await?;
        claim.metadata.name = Some(format!("{}-default", desired.name.disk_trial()));
        let admitted = context.cluster.as_admitted(&claim).await?;
        let default = class_of(&admitted).ok_or_else(|| {
            refusal(&desired.name, "the cluster has no default StorageClass")
                .hint("name a class with --storage-class")
        })?;
        *class = Some(default.to_owned());
    }
    Ok(named)
}

impl<'a> DiskMove<'a> {
    /// Finds the old disks. Refuses if the other voters could not keep the data meanwhile.
    pub(super) async fn find(
        context: &'a Context<'a>,
        options: &'a UpdateOptions,
        seen: &Observed,
        desired: &'a Ensemble,
    ) -> Result<Self, Error> {
        // The lease of an unfinished adoption refuses the update.
        let old = if options.replace_disks && seen.unfinished_adoption().is_none() {
            context.cluster.disks_to_replace(desired).await?
        } else {
            Vec::new()
        };
        let is_old = |voter| old.iter().any(|(id, _)| *id == voter);
        if desired.replicas.get() < 3 && desired.replicas.ids().any(is_old) {
            return Err(too_few_voters(context, desired));
        }
        Ok(Self {
            context,
            options,
            desired,
            old,
        })
    }

    pub(super) fn old_disks(&self) -> OldDisks {
        let all = self.old.iter();
        all.map(|(id, claim)| (*id, claim.metadata.uid.clone().unwrap_or_default()))
            .collect()
    }

    /// Makes the checks that need no trial and, except in a dry run, asks for confirmation.
    pub(super) async fn check(
        &self,
        seen: &Observed,
        steps: &[Step],
    ) -> Result<Option<Trial>, Error> {
        let Self {
            context,
            options,
            desired,
            ..
        } = *self;
        if self.old.is_empty() {
            return Ok(None);
        }
        require_permissions(context, desired, &[NEEDS], ROLE).await?;
        self.check_fit(seen).await?;
        if !options.how.is_dry_run() {
            // The trial of a killed command counts against the quotas.
            disk_trial::remove(context, &options.name).await?;
            poll::within(options.how.timeout, || {
                disk_trial::poll_removal(context, &options.name)
            })
            .await?;
        }
        let usage: Vec<_> = self.old.iter().map(|(_, it)| claim_usage(it)).collect();
        let trial = Box::pin(disk_trial::prepare(context, seen, desired, &usage)).await?;
        let roles = desired.roles();
        let retained: Vec<ServerId> = seen
            .disks
            .iter()
            .copied()
            .filter(|id| !roles.contains_key(id))
            .collect();
        if !retained.is_empty() {
            context.ui.warning(&format!(
                "retained disks are not replaced; after a scale brings back {}: {}",
                servers(retained.into_iter()),
                context.in_namespace(&options.command())
            ));
        }
        if !options.how.is_dry_run() {
            self.confirm(steps)?;
        } else if trial.is_some() {
            context
                .ui
                .status("before these steps, a temporary claim and pod try a new disk");
        }
        Ok(trial)
    }

    /// Removes what a killed move has left, runs the trial, and records the move.
    pub(super) async fn begin(
        &self,
        lease: &ChangeLease<'_>,
        seen: &Observed,
        trial: Option<&Trial>,
    ) -> Result<(), Error> {
        let Self {
            context,
            options,
            desired,
            ..
        } = *self;
        for leftover in seen.disk_move_leftovers() {
            if leftover == options.name.disk_trial() {
                disk_trial::remove(context, &options.name).await?;
            } else {
                self.remove_record(lease).await?;
            }
        }
        if self.old.is_empty() {
            return Ok(());
        }
        // After an election, two runs of one move would choose different disks. So this run
        // preempts the other, and makes its delayed requests conflict.
        if lease.change().continued {
            lease.reannounce(lease.change()).await?;
            lease.fence(FenceScope::All).await?;
        }
        if let Some(trial) = trial {
            trial
                .run(context, lease, desired, options.how.timeout)
                .await?;
        }
        match context
            .cluster
            .create_marker(desired, options.name.disk_move())
            .await
        {
            Err(fault) if !fault.is_already_exists() => Err(fault.into()),
            _ => Ok(()),
        }
    }

    /// Returns whether the update may be recorded as complete. Warns if it leaves a move unfinished.
    pub(super) async fn is_complete(&self, seen: &Observed) -> Result<bool, Error> {
        let Self {
            context,
            options,
            desired,
            ..
        } = *self;
        if !options.replace_disks {
            if seen.is_moving_disks() {
                let command = context.in_namespace(&seen.continue_update_command());
                context.ui.warning(&format!(
                    "the move to new disks is not finished; to continue: {command}"
                ));
            }
            return Ok(!seen.is_moving_disks());
        }
        match context.cluster.compare_disks(desired).await?.first() {
            None => Ok(true),
            Some(claim) => {
                let why = format!(
                    "{} was created with another class or size while this command was running",
                    claim.object
                );
                Err(refusal(&options.name, &why).hint(continue_hint(context, options)))
            }
        }
    }

    /// Removes the record of the move, unless another command has taken over.
    pub(super) async fn remove_record(&self, lease: &ChangeLease<'_>) -> Result<(), Error> {
        let (name, id) = (&self.options.name, lease.id());
        let fence = Some(lease.fence_token(&id));
        match self
            .context
            .cluster
            .remove_marker(name, &name.disk_move(), fence)
            .await
        {
            Err(fault) if !fault.is_stale() => Err(fault.into()),
            _ => Ok(()),
        }
    }

    /// Refuses a smaller disk unless the data is known to fit.
    async fn check_fit(&self, seen: &Observed) -> Result<(), Error> {
        let Self {
            context, desired, ..
        } = *self;
        let shrinks = |size: &&Quantity| self.old.iter().any(|(_, it)| is_larger(it, size));
        let Some(size) = disk_size(desired).filter(shrinks) else {
            return Ok(());
        };
        let name = &desired.name;
        let probes = ProbeOptions {
            depth: Depth::Full,
            ..ProbeOptions::default()
        };
        let measured = Box::pin(context.cluster.observe(name, probes)).await?;
        match measured.and_then(|it| disk_fit::needed(&it, desired)) {
            Some(needed) if size.mebibytes() < needed.mebibytes => {
                let why = format!(
                    "the data does not fit into {size}: a server needs {}Mi for {}",
                    needed.mebibytes, needed.why
                );
                let roomy = Quantity::from_mebibytes((2 * needed.mebibytes + 1023) / 1024 * 1024);
                Err(refusal(name, &why)
                    .hint(format!("to leave room for growth: --storage {roomy}")))
            }
            // A move that is continued during an election was checked when it began.
            None if !(seen.is_moving_disks() && seen.ensemble() == Some(desired)) => {
                let status = context.in_namespace(&format!("kubectl zk status {name}"));
                Err(refusal(name, "no server reports the size of the data").hint(status))
            }
            _ => Ok(()),
        }
    }

    fn confirm(&self, steps: &[Step]) -> Result<(), Error> {
        let (ui, cluster) = (self.context.ui, self.context.cluster);
        for step in steps {
            ui.status(&format!("  {step}"));
        }
        let question = format!(
            "Move {} of ensemble {} in namespace {}, context {}, to new disks? EACH OLD DISK WILL BE DELETED, and its server copies the data from the others.",
            servers(self.old.iter().map(|(id, _)| *id)),
            self.options.name,
            cluster.namespace,
            cluster.context,
        );
        if ui.confirm(&question)? {
            Ok(())
        } else {
            Err(Error::new(Kind::Refused, "nothing was changed"))
        }
    }
}

fn too_few_voters(context: &Context<'_>, desired: &Ensemble) -> Error {
    let Ensemble { name, replicas, .. } = desired;
    let scale =
        |to: &str| context.in_namespace(&format!("kubectl zk scale {name} --replicas {to}"));
    refusal(
        name,
        "with fewer than three voters, no majority has the data while one disk is replaced",
    )
    .hint(format!("add servers for the duration: {}", scale("3")))
    .hint("then run the same command again")
    .hint(format!(
        "afterwards, remove them: {}",
        scale(&format!("{replicas} --delete-data"))
    ))
}
