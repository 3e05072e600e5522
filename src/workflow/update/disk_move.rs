//! The part of an update that `--replace-disks` adds: finds the old disks, checks that they can be
//! given up, asks for confirmation, and records the move.
//! It lists the rights of a move, and refuses to shrink a disk unasked or below its data's size.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;

use crate::cluster::change::admission_dry_run::default_storage_class;
use crate::cluster::change::disk_move::class_of;
use crate::cluster::change::disk_move::compare_disks;
use crate::cluster::change::disk_move::create_marker;
use crate::cluster::change::disk_move::disks_to_replace;
use crate::cluster::change::disk_move::is_larger;
use crate::cluster::change::disk_move::remove_marker;
use crate::cluster::change::lease_and_fencing;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::cluster::change::trials::is_trial_gone;
use crate::cluster::change::update::requested_quantity;
use crate::cluster::observe::observe;
use crate::cluster::server::probe_options::Depth;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::lease::ChangeLease;
use crate::engine::lease::require_turn;
use crate::engine::quorum_wait;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::Storage;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::settings::servers::STORAGE_CLASS;
use crate::ensemble::suggestion::command;
use crate::ensemble::suggestion::scale_command;
use crate::error::Error;
use crate::health::checks::disk_forecast::smallest_disk;
use crate::plan::quota_room::claim_usage;
use crate::plan::rolling::move_disks::OldDisks;
use crate::plan::step::Step;
use crate::poll;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::Need;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::required;
use crate::text::Text;
use crate::text::text;
use crate::text::wording::Notation;
use crate::workflow::permissions::require_permissions;
use crate::workflow::temporary_pod::remove_disk_trial;
use crate::workflow::update::disk_trial;
use crate::workflow::update::disk_trial::Trial;
use crate::workflow::update::disk_trial::refusal;
use crate::workflow::update::options::UpdateOptions;
use crate::workflow::update::options::continue_hint;

/// The rights without which a move would stop halfway.
pub(crate) const DISK_MOVE_NEEDS: &[Need] = &[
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
fn role(context: &Context<'_>) -> &'static str {
    match context.ui.wording().notation {
        Notation::Flags => "update replace restore",
        Notation::File | Notation::Chart => "apply",
    }
}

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
    if let Some(Storage::Claim {
        class: Some(present),
        ..
    }) = seen.ensemble().map(|it| &it.storage)
        && let Storage::Claim {
            class: class @ None,
            size,
        } = &mut named.storage
    {
        require_permissions(context, desired, &[DISK_MOVE_NEEDS], role(context)).await?;
        let default = default_storage_class(context.cluster, desired).await?;
        let default = default.ok_or_else(|| {
            refusal(&desired.name, "the cluster has no default StorageClass")
                .hint(text!("name a class with {}", STORAGE_CLASS))
        })?;
        // An interrupted rollback has already named the default class in the intent.
        let is_going_back = seen
            .change
            .as_ref()
            .is_some_and(|it| it.aim.verb == Operation::Undo && it.aim.replaces_disks());
        if default == *present && !is_going_back {
            let name = &desired.name;
            let why = format!(
                "the previous settings name no class, and the default is now {present}, the class to leave"
            );
            let back = command!(
                "kubectl zk update {} --storage-class CLASS --storage {} --replace-disks",
                name,
                size
            );
            let hint = text!("name the class to go back to: {}", back);
            return Err(refusal(name, &why).hint(hint));
        }
        *class = Some(default);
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
            disks_to_replace(context.cluster, desired).await?
        } else {
            Vec::new()
        };
        let is_old = |voter| old.iter().any(|(id, _)| *id == voter);
        if desired.replicas.get() < 3 && desired.replicas.ids().any(is_old) {
            return Err(too_few_voters(desired));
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
        require_permissions(context, desired, &[DISK_MOVE_NEEDS], role(context)).await?;
        self.check_shrink(seen)?;
        self.check_fit(seen).await?;
        self.warn_of_retained_disks(seen);
        // Another trial counts against the quotas, but its command may still be running.
        let confirms_first = !options.how.is_dry_run()
            && !is_trial_gone(context.cluster, &options.name)
                .await
                .unwrap_or(false);
        if confirms_first {
            if let Some(change) =
                lease_and_fencing::announced(context.cluster, &options.name).await?
            {
                require_turn(&change, context.cluster.lease_mode, context.cluster.now())?;
            }
            self.confirm(steps)?;
            remove_disk_trial(context, &options.name).await?;
            poll::within(options.how.timeout, || {
                disk_trial::poll_removal(context, &options.name)
            })
            .await?;
        }
        let usage: Vec<_> = self.old.iter().map(|(_, it)| claim_usage(it)).collect();
        let trial = Box::pin(disk_trial::prepare(context, seen, desired, &usage)).await?;
        if options.how.is_dry_run() {
            if trial.is_some() {
                context
                    .ui
                    .status("before these steps, a temporary claim and pod try a new disk");
            }
        } else if !confirms_first {
            self.confirm(steps)?;
        }
        Ok(trial)
    }

    /// Like `check`, but asks nothing and leaves the trial of a killed move in place.
    pub(super) async fn check_ahead(&self, seen: &Observed) -> Result<(), Error> {
        if self.old.is_empty() {
            return Ok(());
        }
        require_permissions(
            self.context,
            self.desired,
            &[DISK_MOVE_NEEDS],
            role(self.context),
        )
        .await?;
        self.check_shrink(seen)?;
        self.check_fit(seen).await?;
        if is_trial_gone(self.context.cluster, &seen.name).await? {
            let usage: Vec<_> = self.old.iter().map(|(_, it)| claim_usage(it)).collect();
            Box::pin(disk_trial::prepare(
                self.context,
                seen,
                self.desired,
                &usage,
            ))
            .await?;
        }
        Ok(())
    }

    fn warn_of_retained_disks(&self, seen: &Observed) {
        let roles = self.desired.roles();
        let retained: Vec<ServerId> = seen
            .disks
            .iter()
            .copied()
            .filter(|id| !roles.contains_key(id))
            .collect();
        if retained.is_empty() {
            return;
        }
        let command = self
            .options
            .command()
            .flag("--storage", self.smaller_size());
        self.context.ui.warning(&text!(
            "retained disks are not replaced; after a scale brings back {}: {}",
            servers(retained.into_iter()),
            command
        ));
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
                remove_disk_trial(context, &options.name).await?;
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
        Box::pin(quorum_wait::mark_synced_disks(context, seen)).await?;
        if let Some(trial) = trial {
            trial
                .run(context, lease, desired, options.how.timeout)
                .await?;
        }
        match create_marker(context.cluster, desired, options.name.disk_move()).await {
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
                let command = seen.continue_update_command();
                context.ui.warning(&text!(
                    "the move to new disks is not finished; to continue: {}",
                    command
                ));
            }
            return Ok(!seen.is_moving_disks());
        }
        match compare_disks(context.cluster, desired).await?.first() {
            None => Ok(true),
            Some(claim) => {
                let why = format!(
                    "{} was created with another class or size while this command was running",
                    claim.object
                );
                Err(refusal(&options.name, &why).hint(continue_hint(options)))
            }
        }
    }

    /// Removes the record of the move, unless another command has taken over.
    pub(super) async fn remove_record(&self, lease: &ChangeLease<'_>) -> Result<(), Error> {
        let (name, id) = (&self.options.name, lease.id());
        let fence = Some(lease.fence_token(&id));
        match remove_marker(self.context.cluster, name, &name.disk_move(), fence).await {
            Err(fault) if !fault.is_stale() => Err(fault.into()),
            _ => Ok(()),
        }
    }

    /// Returns the new size if an old disk is larger.
    fn smaller_size(&self) -> Option<&Quantity> {
        self.desired
            .disk_size()
            .filter(|size| self.old.iter().any(|(_, it)| is_larger(it, size)))
    }

    /// Refuses to begin a shrink that no flag asks for. A claim may have been expanded by hand.
    fn check_shrink(&self, seen: &Observed) -> Result<(), Error> {
        let is_continued = seen.is_moving_disks()
            && seen.ensemble().map(|it| &it.storage) == Some(&self.desired.storage);
        let is_asked = self.options.sets_disk_size || self.options.undo || is_continued;
        let sizes = self.old.iter().filter_map(|(_, it)| requested_quantity(it));
        match self.smaller_size().zip(sizes.max()) {
            Some((size, largest)) if !is_asked => {
                let why = format!(
                    "a disk of {largest} would shrink to {size}, the size in the ensemble's settings"
                );
                Err(refusal(&self.options.name, &why)
                    .hint(text!("to keep its size, add {}", STORAGE.set(largest)))
                    .hint(text!("to shrink it, add {}", STORAGE.set(size))))
            }
            _ => Ok(()),
        }
    }

    /// Refuses if the data does not fit, or if its size is unknown and a disk shrinks. The data may
    /// exceed even the old size, because some classes do not enforce it.
    async fn check_fit(&self, seen: &Observed) -> Result<(), Error> {
        let Self {
            context, desired, ..
        } = *self;
        let Some(size) = desired.disk_size() else {
            return Ok(());
        };
        let name = &desired.name;
        let probes = ProbeOptions {
            depth: Depth::Full,
            ..ProbeOptions::default()
        };
        let measured = Box::pin(observe(context.cluster, name, probes)).await?;
        let unmeasured = self.old.iter().filter_map(|(id, claim)| {
            let files = || measured.as_ref()?.response_of(*id)?.monitor.as_ref()?.disk;
            (is_larger(claim, size) && files().is_none()).then_some(*id)
        });
        let unmeasured: Vec<ServerId> = unmeasured.collect();
        if !unmeasured.is_empty() {
            context.ui.warning(&format!(
                "it is unknown whether the files of {} fit into {size}: neither `dirs` nor the \
                 AdminServer reported their size",
                servers(unmeasured.into_iter())
            ));
        }
        match measured.and_then(|it| smallest_disk(&it, desired)) {
            Some((needed, files)) if size.mebibytes() < needed => {
                let why = format!(
                    "the data does not fit into {size}: a server needs {needed}Mi for {files}"
                );
                let roomy = Quantity::from_mebibytes((2 * needed + 1023) / 1024 * 1024);
                let instead = if self.options.undo {
                    ", replace --undo with --storage-class and"
                } else {
                    ""
                };
                Err(refusal(name, &why).hint(text!(
                    "to leave room for growth{instead}: {}",
                    STORAGE.set(roomy)
                )))
            }
            // A move that is continued during an election was checked when it began.
            None if self.smaller_size().is_some()
                && !(seen.is_moving_disks() && seen.ensemble() == Some(desired)) =>
            {
                let status = command!("kubectl zk status {}", name);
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
        if let Storage::Claim { size, class } = &self.desired.storage {
            for (id, claim) in &self.old {
                ui.status(&format!(
                    "{}: {} {} -> {} {size}",
                    self.options.name.claim(*id),
                    class_of(claim).unwrap_or("<none>"),
                    requested_quantity(claim).map_or_else(|| "<none>".to_owned(), String::from),
                    class.as_deref().unwrap_or("<default>"),
                ));
            }
        }
        let question = format!(
            "Move {} of ensemble {} in namespace {}, context {}, to new disks? EACH OLD DISK WILL BE DELETED, and its server copies the data from the others.",
            servers(self.old.iter().map(|(id, _)| *id)),
            self.options.name,
            cluster.namespace,
            cluster.context,
        );
        self.context.confirm(&question, "changed")
    }
}

fn too_few_voters(desired: &Ensemble) -> Error {
    let Ensemble { name, replicas, .. } = desired;
    let scale_down = Text::flags_or_file(
        scale_command(name, replicas, 0).args(["--delete-data"]),
        REPLICAS.set(replicas).advice(name, true),
    );
    refusal(
        name,
        "with fewer than three voters, no majority has the data while one disk is replaced",
    )
    .hint(text!(
        "add servers for the duration: {}",
        REPLICAS.set(3).cure(name)
    ))
    .hint("then run the same command again")
    .hint(text!("afterwards, remove them: {}", scale_down))
}
