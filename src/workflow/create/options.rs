//! The options of `create` other than the intent.

use std::time::Duration;

use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::flags::create::EnsembleFlags;
use crate::flags::dry_run::DryRun;
use crate::ui::Format;

/// The options that are not part of the intent.
pub(crate) struct CreateOptions {
    /// Only the name was given.
    pub(crate) name_only: bool,
    /// The flags, if they are to be applied to the settings on retained disks.
    pub(crate) flags: Option<Box<EnsembleFlags>>,
    /// The settings for which an existing ensemble keeps the defaults that it was created with.
    pub(crate) omitted: OmittedFlags,
    /// The UUID of the data to start with: of a restored backup, or of the old data after `restore --undo`.
    pub(crate) restored: Option<String>,
    /// Set when resuming, so that an ensemble deleted in the meantime is not recreated.
    pub(crate) must_exist: bool,
    pub(crate) discard_data: bool,
    pub(crate) dry_run: DryRun,
    pub(crate) with_identity: bool,
    pub(crate) force_conflicts: bool,
    /// The output format, or `None` to print nothing to standard output.
    pub(crate) output: Option<Format>,
    pub(crate) wait: bool,
    pub(crate) timeout: Duration,
}

impl CreateOptions {
    /// Returns the options for resuming with a plain `create NAME`.
    pub(crate) fn for_resume(
        restored: Option<String>,
        output: Option<Format>,
        timeout: Duration,
    ) -> Self {
        Self {
            name_only: true,
            flags: None,
            omitted: OmittedFlags::default(),
            restored,
            must_exist: true,
            discard_data: false,
            dry_run: DryRun::None,
            with_identity: false,
            force_conflicts: false,
            output,
            wait: true,
            timeout,
        }
    }
}
