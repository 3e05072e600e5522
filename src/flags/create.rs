//! The flags of `create` that describe an ensemble, and how they become an intent.

use clap::Args;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Size;
use crate::ensemble::intent;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::roles::MAX_OBSERVERS;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::error::Error;
use crate::error::Kind;
pub(crate) use crate::flags::unset::Unset;
pub use crate::flags::update::UpdateFlags;
use crate::flags::value_parsers::User;
use crate::flags::value_parsers::check_release;
use crate::flags::value_parsers::object_name;
use crate::flags::value_parsers::user;

/// The desired ensemble.
#[derive(Args, Debug, Default, PartialEq)]
pub struct EnsembleFlags {
    /// Number of voting servers, 1 to 9, preferably odd [default: 3]
    #[arg(long, value_name = "N")]
    pub replicas: Option<Size>,
    /// Number of additional, non-voting servers [default: 0]
    #[arg(long, value_name = "K", value_parser = clap::value_parser!(u8).range(0..=i64::from(MAX_OBSERVERS)))]
    pub observers: Option<u8>,
    /// StorageClass of the disks [default: the cluster's default]
    #[arg(long, value_name = "NAME", value_parser = object_name)]
    pub storage_class: Option<String>,
    /// Use no persistent disks; the data is lost with the pods
    #[arg(long, conflicts_with_all = ["storage", "storage_class"])]
    pub ephemeral: bool,
    /// User and group that own the data, or none to let the cluster choose [default: none on
    /// OpenShift, 1000 elsewhere]
    #[arg(long, value_name = "UID|none", value_parser = user, help_heading = "Pod options")]
    pub run_as_user: Option<User>,
    /// The flags shared with `update`.
    #[command(flatten)]
    pub change: UpdateFlags,
}

impl EnsembleFlags {
    /// Builds and validates the intent of a new ensemble.
    ///
    /// # Errors
    /// Fails on the first invalid flag or conflict between flags.
    pub fn intent(self, name: EnsembleName) -> Result<Ensemble, Error> {
        if let Some(key) = self.change.first_removed_key() {
            let text = format!("{key}- removes {key}, but there is nothing to remove yet");
            return Err(Error::new(Kind::Usage, text));
        }
        self.over(Ensemble::recommended(name))
    }

    /// Builds the intent with `usual` as the defaults, such as the settings from a backup. The
    /// disks are new, so they may be smaller.
    ///
    /// # Errors
    /// Fails on the first invalid flag or conflict between flags.
    pub fn over(self, mut usual: Ensemble) -> Result<Ensemble, Error> {
        usual.replicas = self.replicas.unwrap_or(usual.replicas);
        usual.observers = self.observers.unwrap_or(usual.observers);
        let kept = usual.placement.run_as_user;
        usual.placement.run_as_user = self.run_as_user.map_or(kept, |user| user.0);
        usual.storage = match usual.storage {
            _ if self.ephemeral => Storage::Ephemeral,
            Storage::Claim { size, class } => Storage::Claim {
                size,
                class: self.storage_class.or(class),
            },
            Storage::Ephemeral => Storage::Claim {
                size: intent::default_storage(),
                class: self.storage_class,
            },
        };
        if let Some(image) = &self.change.image {
            check_release(image).map_err(|error| Error {
                kind: Kind::Usage,
                ..error
            })?;
        }
        self.change.over(usual)
    }

    /// Returns the defaults that are left for the plugin to choose.
    pub(crate) fn omitted(&self) -> OmittedFlags {
        OmittedFlags {
            image: self.change.image.is_none(),
            user: self.run_as_user.is_none(),
            cpu: self.change.cpu.is_none(),
            security: self.change.security.omitted(),
            policy: self
                .change
                .policy
                .detection(false, PolicyDetection::Optional),
        }
    }

    /// Whether no flag was given: a name alone means the existing ensemble with that name.
    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

// Former public names, kept for compatibility.
#[doc(hidden)]
pub use self::UpdateFlags as Change;
