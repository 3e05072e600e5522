//! The flags of `apply` with their help and defaults, and the options that it gives to the
//! workflows of `create`, `scale` and `update`.

use std::time::Duration;

use clap::Args;
use clap::ValueEnum;
use clap::builder::NonEmptyStringValueParser;

use crate::apply::plan::consent::ANY;
use crate::apply::plan::consent::GivenFlags;
use crate::apply::plan::force;
use crate::engine::rolling_flags::RollingFlags;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Size;
use crate::ensemble::duration::duration;
use crate::ensemble::notation::Consent;
use crate::flags::dry_run::DryRun;
use crate::plan::members::scale::Goal;
use crate::plan::unattended::WaitLimits;
use crate::plan::unattended::down_before;
use crate::plan::unattended::ownership::is_own;
use crate::ui::Format;
use crate::workflow::admission::restarted_pods::MissingRights;
use crate::workflow::create::options::CreateOptions;
use crate::workflow::scale::ScaleOptions;
use crate::workflow::update::options::UpdateOptions;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Bootstrap {
    True,
    False,
    Always,
}

#[derive(Args, Clone, Debug)]
pub(crate) struct ApplyFlags {
    /// Allow deleting the users that the file does not list, or only the named ones
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = ANY, value_delimiter = ',', value_name = "USER")]
    delete_users: Vec<String>,
    /// Allow replacing the disks whose class or size cannot be changed in place
    #[arg(long)]
    pub(super) replace_disks: bool,
    /// Allow weakening TLS, logins, backups or the NetworkPolicy, or only one object, such as tls,
    /// backup, user/NAME or allowFrom/NAMESPACE (can be repeated)
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = ANY, value_name = "OBJECT")]
    weaken_security: Vec<String>,
    /// Continue even if connected clients are cut off, or the data is too large or cannot be examined,
    /// and do not try a new image first; with values, only if they name all settings that change (can be
    /// repeated)
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = ANY, value_name = "FIELD=VALUE", value_parser = force::parse)]
    force: Vec<String>,
    /// Take ownership of fields that other field managers own
    #[arg(long)]
    pub(super) force_conflicts: bool,
    /// Whether an ensemble that does not exist may be created without data; true allows it unless the
    /// file's backup destination has backups of it or cannot be read
    #[arg(long, value_enum, hide_possible_values = true, default_value = "true", num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "true|false|always")]
    pub(super) bootstrap: Bootstrap,
    /// Run unattended: create no ensemble, keep the emergency changes that an unchanged file would
    /// undo, and fail on any critical finding
    #[arg(long)]
    pub(super) scheduled: bool,
    /// Name of this deployment, such as a commit: wait for Secrets, revert an update with which no
    /// server serves, and let no retry or rollback reuse a consent [default: $KUBECTL_ZK_RELEASE]
    #[arg(long, value_name = "ID", value_parser = NonEmptyStringValueParser::new())]
    #[expect(clippy::doc_markdown, reason = "this is help text")]
    pub(crate) release: Option<String>,
    /// Only show the steps that would be taken, and change nothing
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    pub(crate) dry_run: DryRun,
    /// Maximum time for each step, and for the wait for another command
    #[arg(long, default_value = "15m", value_name = "DURATION", value_parser = duration)]
    pub(super) timeout: Duration,
}

impl ApplyFlags {
    pub(crate) fn is_dry_run(&self) -> bool {
        self.dry_run != DryRun::None
    }

    pub(super) fn consent(&self) -> GivenFlags<'_> {
        let users = self
            .delete_users
            .iter()
            .map(|it| (Consent::DeleteUsers, it.as_str()));
        let security = self
            .weaken_security
            .iter()
            .map(|it| (Consent::WeakenSecurity, it.as_str()));
        let disks = self.replace_disks.then_some((Consent::ReplaceDisks, ANY));
        GivenFlags {
            consents: users.chain(security).chain(disks).collect(),
            release: self.release.as_deref(),
            scheduled: self.scheduled,
        }
    }

    /// A `--force` with values counts only after `for_values`.
    pub(super) fn is_forced(&self) -> bool {
        self.force.iter().any(|it| it == ANY)
    }

    /// Returns the flags for the workflows that change the settings to these values.
    pub(super) fn for_values(&self, values: &[String]) -> Self {
        let mut flags = self.clone();
        if !values.is_empty() && values.iter().all(|it| self.force.contains(it)) {
            flags.force.push(ANY.to_owned());
        }
        flags
    }

    pub(super) fn is_unattended(&self) -> bool {
        self.scheduled || self.release.is_some()
    }

    /// Whether the run continues, unattended, an update that another run has begun.
    pub(super) fn is_retry(&self, seen: &Observed, desired: &Ensemble) -> bool {
        let release = seen.apply_history().and_then(|it| it.current_release());
        let has_begun = release.is_some() && release == self.release.as_deref();
        seen.is_updating_to(desired) && is_own(seen) && (self.scheduled || has_begun)
    }

    /// Retained disks start with their own settings, so that the guard of the update sees the servers.
    pub(super) fn for_create(&self, must_exist: bool) -> CreateOptions {
        CreateOptions {
            must_exist,
            dry_run: self.dry_run,
            force_conflicts: self.force_conflicts,
            ..CreateOptions::for_resume(None, None, self.timeout)
        }
    }

    pub(super) fn for_scale(
        &self,
        name: &EnsembleName,
        voters: Size,
        observers: u8,
    ) -> ScaleOptions {
        ScaleOptions {
            name: name.clone(),
            goal: Goal {
                voters,
                observers,
                delete_data: false,
            },
            current_replicas: None,
            force: self.is_forced(),
            dry_run: self.dry_run,
            force_conflicts: self.force_conflicts,
            output: Format::Table,
            timeout: self.timeout,
        }
    }

    pub(super) fn for_update(&self, seen: &Observed, desired: &Ensemble) -> UpdateOptions {
        let current = seen.ensemble().unwrap_or(desired);
        let how = RollingFlags::with_timeout(self.timeout).with_dry_run(self.dry_run);
        UpdateOptions {
            force: self.is_forced(),
            force_conflicts: self.force_conflicts,
            // A flag that stays in a pipeline must not replace a disk that was expanded by hand.
            replace_disks: self.replace_disks
                && (current.storage != desired.storage || seen.is_moving_disks()),
            sets_disk_size: current.disk_size() != desired.disk_size(),
            follows_changes: false,
            limits: WaitLimits {
                down_before: down_before(seen, self.is_retry(seen, desired)),
                is_retry: self.is_retry(seen, desired),
                reverts: self.is_unattended(),
            },
            missing_rights: MissingRights::Named,
            ..UpdateOptions::of_other_verb(seen.name.clone(), how)
        }
    }
}
