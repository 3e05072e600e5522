//! The flags of `create` that describe an ensemble, and how they become an intent.

use clap::Arg;
use clap::ArgMatches;
use clap::Args;
use clap::Command;
use clap::FromArgMatches;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::security_settings::JAAS_FLAG;
use crate::ensemble::intent::setting::keys::SYSTEM_PROPERTIES;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::ensemble::intent::variable_defaults::OmittedSecurity;
use crate::ensemble::settings;
use crate::ensemble::settings::access::EXTERNAL_TRAFFIC_POLICY;
use crate::ensemble::settings::access::METRICS;
use crate::ensemble::settings::access::REQUIRE_AUTH;
use crate::ensemble::settings::access::SASL;
use crate::ensemble::settings::access::SERVICE_TYPE;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::settings::access::TLS_NAMES;
use crate::ensemble::settings::access::TLS_SECRET;
use crate::ensemble::settings::pods::RUN_AS_USER;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::CPU;
use crate::ensemble::settings::servers::IMAGE;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::servers::default_storage;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::security::protect;
use crate::flags::update::UpdateFlags;
use crate::flags::value_parsers::check_release;

/// The settings of a new ensemble, including those that `update` cannot change.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct EnsembleFlags {
    pub(crate) change: UpdateFlags,
}

impl Args for EnsembleFlags {
    fn augment_args(command: Command) -> Command {
        UpdateFlags::add_arguments(command, true)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for EnsembleFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let change = UpdateFlags::read(matches, true);
        Ok(Self { change })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|read| *self = read)
    }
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
        if was_external {
            self.change
                .store(&mut usual, |it| it.name == SERVICE_TYPE)?;
        }
        protect(self.over(usual)?)
    }

    /// Builds the intent with `usual` as the defaults, such as the settings from a backup. The
    /// disks are new, so they may be smaller.
    ///
    /// # Errors
    /// Fails on the first invalid flag or conflict between flags.
    pub(crate) fn over(self, mut usual: Ensemble) -> Result<Ensemble, Error> {
        if usual.is_ephemeral() {
            usual.storage = Storage::Claim {
                size: default_storage(),
                class: None,
            };
        }
        self.change
            .store(&mut usual, |it| it.flag.is_for_creation)?;
        if let Some(image) = self.change.get(IMAGE) {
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
        let entries = described.config.iter();
        change.set(CONFIG, entries.map(|(key, value)| format!("{key}={value}")));
        // A JAAS file needs the volume in the retained pod template.
        let keeps_jaas = change.pod_template.is_none() && !change.has(SASL);
        if change.pod_template.take().is_some() {
            base.pod_template.clone_from(&described.pod_template);
        }
        let completed = |given| with_omitted_properties(given, &retained.jvm_flags, keeps_jaas);
        change.set(JVM_FLAGS, self.change.get(JVM_FLAGS).map(completed));
        let mut security = described.security.clone();
        // Without the retained JAAS file, a required SASL login has implied the plugin's own users.
        if change
            .get(JVM_FLAGS)
            .unwrap_or(&retained.jvm_flags)
            .contains(JAAS_FLAG)
            && !change.has(SASL)
        {
            security.sasl_users.clear();
        }
        for name in [TLS, TLS_SECRET, TLS_NAMES, SASL, REQUIRE_AUTH] {
            change.set(name, None);
        }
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
        let omits = |name| !self.change.has(name);
        OmittedFlags {
            image: omits(IMAGE),
            user: omits(RUN_AS_USER),
            cpu: omits(CPU),
            traffic_policy: omits(EXTERNAL_TRAFFIC_POLICY),
            metrics: omits(METRICS),
            security: OmittedSecurity {
                tls: omits(TLS),
                sasl: omits(SASL) && !self.change.implies_sasl(),
                require_auth: omits(REQUIRE_AUTH),
            },
            policy: self
                .change
                .policy_detection(false, PolicyDetection::Optional),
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
