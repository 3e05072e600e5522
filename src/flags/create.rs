//! The flags of `create` that describe an ensemble, and how they become an intent.

use clap::Arg;
use clap::Args;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Size;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::roles::MAX_OBSERVERS;
use crate::ensemble::intent::security_settings::JAAS_FLAG;
use crate::ensemble::intent::setting::keys::SYSTEM_PROPERTIES;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::ensemble::settings;
use crate::ensemble::settings::access::EXTERNAL_TRAFFIC_POLICY;
use crate::ensemble::settings::access::METRICS;
use crate::ensemble::settings::servers::default_storage;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::security::SecurityFlags;
use crate::flags::security::protect;

use crate::ensemble::settings::values::User;
use crate::ensemble::settings::values::object_name;
use crate::ensemble::settings::values::user;
pub(crate) use crate::flags::update::UpdateFlags;
use crate::flags::value_parsers::check_release;

/// The desired ensemble.
#[derive(Args, Clone, Debug, Default, PartialEq)]
pub(crate) struct EnsembleFlags {
    /// Number of voting servers, 1 to 9, preferably odd
    #[arg(long, value_name = "N")]
    pub(crate) replicas: Option<Size>,
    /// Number of additional, non-voting servers
    #[arg(long, value_name = "K", value_parser = clap::value_parser!(u8).range(0..=i64::from(MAX_OBSERVERS)))]
    pub(crate) observers: Option<u8>,
    /// StorageClass of the disks
    #[arg(long, value_name = "NAME", value_parser = object_name)]
    pub(crate) storage_class: Option<String>,
    /// Use no persistent disks; the data is lost with the pods
    #[arg(long, conflicts_with_all = ["storage", "storage_class"])]
    pub(crate) ephemeral: bool,
    /// User and group that own the data, or none to let the cluster choose
    #[arg(long, value_name = "UID|none", value_parser = user, help_heading = "Pod options")]
    pub(crate) run_as_user: Option<User>,
    /// The flags shared with `update`.
    #[command(flatten)]
    pub(crate) change: UpdateFlags,
}

/// Adds a setting's default to the help of its flag. Only a new ensemble gets the defaults: the
/// other verbs keep the existing value.
pub(crate) fn with_default(flag: Arg) -> Arg {
    let setting = settings::all().find(|it| flag.get_long() == Some(it.name.flag));
    match flag.get_help().zip(setting.and_then(|it| it.default)) {
        Some((help, default)) => {
            let help = format!("{help} [default: {default}]");
            flag.help(help)
        }
        None => flag,
    }
}

impl EnsembleFlags {
    /// Builds and validates the intent of a new ensemble. `was_external` is true if one of that name
    /// already has an external Service, which then needs no named clients.
    ///
    /// # Errors
    /// Fails on the first invalid flag or conflict between flags.
    pub(crate) fn intent(self, name: EnsembleName, was_external: bool) -> Result<Ensemble, Error> {
        if let Some(key) = self.change.first_removed_key() {
            let text = format!("{key}- removes {key}, but there is nothing to remove yet");
            return Err(Error::new(Kind::Usage, text));
        }
        let mut usual = Ensemble::recommended(name);
        if let Some(kind) = self.change.service_type.filter(|_| was_external) {
            usual.service.kind = kind.into();
        }
        protect(self.over(usual)?)
    }

    /// Builds the intent with `usual` as the defaults, such as the settings from a backup. The
    /// disks are new, so they may be smaller.
    ///
    /// # Errors
    /// Fails on the first invalid flag or conflict between flags.
    pub(crate) fn over(self, mut usual: Ensemble) -> Result<Ensemble, Error> {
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
                size: default_storage(),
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

    /// Applies the flags to the settings on retained disks. `described` is the ensemble that they
    /// describe on their own, with its security settings and network policy already decided.
    pub(crate) fn over_retained(
        &self,
        described: &Ensemble,
        retained: &Ensemble,
    ) -> Result<Ensemble, Error> {
        let (mut flags, mut base) = (self.clone(), retained.clone());
        let change = &mut flags.change;
        // The files have been read, and a pipe cannot be read again.
        change.config_file = None;
        change.config = described
            .config
            .iter()
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        // A JAAS file needs the volume in the retained pod template.
        let keeps_jaas = change.pod_template.is_none() && !change.security.names_sasl();
        if change.pod_template.take().is_some() {
            base.pod_template.clone_from(&described.pod_template);
        }
        if let Some(given) = &mut change.jvm_flags {
            *given = with_omitted_properties(given, &retained.jvm_flags, keeps_jaas);
        }
        let mut security = described.security.clone();
        // Without the retained JAAS file, a required SASL login has implied the plugin's own users.
        if change
            .jvm_flags
            .as_ref()
            .unwrap_or(&retained.jvm_flags)
            .contains(JAAS_FLAG)
            && !change.security.names_sasl()
        {
            security.sasl_users.clear();
        }
        change.security = SecurityFlags::default();
        base.security.clone_from(&security);
        if !described.network_policy {
            base.allow_from.clear();
        }
        let mut merged = flags.over(base)?;
        merged.security = security;
        merged.network_policy = described.network_policy;
        merged.network_policy_mode = described.network_policy_mode;
        Ok(merged)
    }

    /// Returns the defaults that are left for the plugin to choose.
    pub(crate) fn omitted(&self) -> OmittedFlags {
        OmittedFlags {
            image: self.change.image.is_none(),
            user: self.run_as_user.is_none(),
            cpu: self.change.cpu.is_none(),
            traffic_policy: !self.change.generated.has(EXTERNAL_TRAFFIC_POLICY),
            metrics: !self.change.generated.has(METRICS),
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

/// Adds ZooKeeper's own system properties from `retained`, unless `given` sets them. If
/// `keeps_jaas`, the locations of the JAAS file and of the Kerberos configuration count among them.
fn with_omitted_properties(given: &str, retained: &str, keeps_jaas: bool) -> String {
    fn key(flag: &str) -> Option<&str> {
        flag.strip_prefix("-D")?.split('=').next()
    }
    let is_omitted = |name: &str| {
        (name.starts_with("zookeeper.")
            || name.starts_with("jute.")
            || SYSTEM_PROPERTIES.contains(&name)
            || keeps_jaas
                && ["java.security.auth.login.config", "java.security.krb5.conf"].contains(&name))
            && given.split_whitespace().all(|it| key(it) != Some(name))
    };
    let kept = retained
        .split_whitespace()
        .filter(|it| key(it).is_some_and(is_omitted));
    let all: Vec<&str> = kept.chain([given]).filter(|it| !it.is_empty()).collect();
    all.join(" ")
}
