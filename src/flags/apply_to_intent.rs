//! Applies the flags of `create` and `update` to an intent (the desired state), including
//! `--unset`, and validates the result, such as a smaller disk. Omitted flags change nothing.

use crate::ensemble::Ensemble;
use crate::ensemble::intent::harmful_settings;
use crate::ensemble::intent::ineffective_settings;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::pod_template::PodTemplate;
use crate::ensemble::intent::security_settings::JAAS_FLAG;
use crate::ensemble::intent::setting;
use crate::ensemble::settings;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::access::NETWORK_POLICY;
use crate::ensemble::settings::access::NODE_PORTS;
use crate::ensemble::settings::access::REQUIRE_AUTH;
use crate::ensemble::settings::access::SASL;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::settings::access::check_routing;
use crate::ensemble::settings::definition;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::pods::DISRUPTION_BUDGET;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::HEAP;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::servers::MEMORY;
use crate::ensemble::settings::table::servers::set_storage_class;
use crate::ensemble::settings::values::removed_key;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::config_file;
use crate::flags::disks::DiskFlags;
use crate::flags::external_service::Stated;
use crate::flags::file_argument;
use crate::flags::pod_template;
use crate::flags::security::check_security;
use crate::flags::update::Unset;
use crate::flags::update::UpdateFlags;
use crate::flags::value_parsers::check_image;
use crate::text::ToText;
use crate::text::text;

impl UpdateFlags {
    /// Returns the other flags if one is `--disruption-budget=false`.
    pub(crate) fn besides_dropping_budget(&self) -> Option<Self> {
        let mut rest = self.clone();
        rest.set(DISRUPTION_BUDGET, None);
        (self.get(DISRUPTION_BUDGET) == Some("false")).then_some(rest)
    }

    /// Whether a required SASL login turns SASL on, as it does without a JAAS file of the user's.
    pub(super) fn implies_sasl(&self) -> bool {
        !self.has(SASL) && self.get(REQUIRE_AUTH) == Some("sasl")
    }

    /// Returns whether the mode of the NetworkPolicy must be detected. `if_omitted` applies without
    /// its flags, and `has_policy` says whether the settings that they change already have a policy.
    pub(crate) fn policy_detection(
        &self,
        has_policy: bool,
        if_omitted: PolicyDetection,
    ) -> PolicyDetection {
        match self.get(NETWORK_POLICY) {
            Some("auto") => PolicyDetection::Required,
            Some(_) => PolicyDetection::None,
            None if self.has(ALLOW_FROM) && !has_policy => PolicyDetection::Required,
            None => if_omitted,
        }
    }

    /// Stores the values of the selected settings, without checking them against each other.
    pub(crate) fn store(
        &self,
        desired: &mut Ensemble,
        is_selected: fn(&Setting) -> bool,
    ) -> Result<(), Error> {
        for Setting { name, parser, .. } in settings::all().filter(|it| is_selected(it)) {
            if self.has(*name) {
                parser
                    .store(desired, self.all(*name))
                    .map_err(usage_error)?;
            }
        }
        Ok(())
    }

    /// Applies the flags to `current` and validates the result.
    ///
    /// # Errors
    /// Fails on the first invalid flag or conflict between flags.
    pub(crate) fn over(self, current: Ensemble) -> Result<Ensemble, Error> {
        let before = current.clone();
        let (mut desired, stated) = (current, Stated::by(&self));
        let heap = [JVM_FLAGS, MEMORY, HEAP].into_iter().any(|it| self.has(it));
        let sets = self.config_file.is_some() || self.has(CONFIG);
        self.store_changeable(&mut desired)?;
        if self.get(NETWORK_POLICY) == Some("false") && !desired.allow_from.is_empty() {
            return Err(unrestricted_clients());
        }
        check_security(&desired)?;
        check_image(&desired.image)?;
        desired.validate().map_err(usage_error)?;
        stated.complete(Some(&before), &mut desired)?;
        check_routing(&desired).map_err(usage_error)?;
        // A value that an earlier version accepted must not block an unrelated change.
        harmful_settings::check(&before, &desired).map_err(usage_error)?;
        if sets {
            setting::check_consistency(&desired.effective_config(), &desired.jvm_flags)
                .map_err(usage_error)?;
        }
        if heap {
            desired.check_jvm_heap().map_err(usage_error)?;
        }
        desired.inherit_init_limit(&before);
        // A file is compared with the stored settings later.
        if !self.is_from_file {
            ineffective_settings::check(&before, &desired).map_err(usage_error)?;
        }
        Ok(desired)
    }

    /// Stores the settings that an existing ensemble can change. Flags override the files.
    fn store_changeable(&self, desired: &mut Ensemble) -> Result<(), Error> {
        if let Some(template) = self.read_pod_template()? {
            desired.pod_template = Some(template);
        }
        // The settings have the mode that an unfinished migration leads to.
        if !self.has(TLS) {
            let mode = desired.security.final_stage().clients;
            desired.security = desired.security.with_client_tls(mode);
        }
        self.store(desired, |it| !it.flag.is_for_creation && it.name != CONFIG)?;
        if self.implies_sasl() && !desired.jvm_flags.contains(JAAS_FLAG) {
            desired.security.set_sasl(true);
        }
        // The keys of zoo.cfg come last, because --metrics removes one.
        if let Some(path) = &self.config_file {
            desired.config.extend(config_file::read(path)?);
        }
        self.store(desired, |it| it.name == CONFIG)?;
        // The start script writes these itself.
        desired
            .config
            .retain(|key, value| !setting::is_enforced(key, value));
        Ok(())
    }

    /// Returns the first key that a `KEY-` argument removes. For a node port, that means "any".
    pub(super) fn first_removed_key(&self) -> Option<&str> {
        let maps =
            settings::all().filter(|it| it.kind == definition::Kind::Map && it.name != NODE_PORTS);
        maps.flat_map(|it| self.all(it.name))
            .find_map(|it| removed_key(it))
    }

    /// Reads `--pod-template`. Only one flag can read standard input.
    fn read_pod_template(&self) -> Result<Option<PodTemplate>, Error> {
        let files = [&self.config_file, &self.pod_template]
            .into_iter()
            .flatten();
        match files
            .filter(|path| file_argument::is_standard_input(path))
            .count()
        {
            2 => Err(Error::new(
                Kind::Usage,
                "only one of --config-file and --pod-template can read standard input",
            )),
            _ => self
                .pod_template
                .as_deref()
                .map(pod_template::read)
                .transpose(),
        }
    }
}

fn unrestricted_clients() -> Error {
    let text = text!(
        "{} would remove the restriction of {}",
        NETWORK_POLICY.set(false),
        ALLOW_FROM
    );
    Error::new(Kind::Usage, text).hint(text!(
        "to admit every client, leave out {}{}",
        ALLOW_FROM,
        ALLOW_FROM.unset().for_update()
    ))
}

#[expect(clippy::needless_pass_by_value, reason = "`map_err` passes a value")]
fn usage_error(error: impl ToText) -> Error {
    Error::new(Kind::Usage, &error)
}

/// Resets the `unset` flags and then applies `change`. Rejects a smaller disk unless it may be
/// replaced, because Kubernetes cannot shrink a PersistentVolumeClaim.
pub(crate) fn apply_update(
    mut current: Ensemble,
    change: UpdateFlags,
    unset: &[Unset],
    disks: &DiskFlags,
) -> Result<Ensemble, Error> {
    let size = current
        .disk_size()
        .filter(|_| !disks.replace_disks)
        .cloned();
    let before = current.clone();
    set_storage_class(&mut current, Vec::from_iter(disks.storage_class.clone()))
        .map_err(usage_error)?;
    for flag in unset {
        (flag.reset)(&mut current);
    }
    let mut desired = change.over(current)?;
    desired.inherit_init_limit(&before);
    match (size, desired.disk_size()) {
        (Some(before), Some(after)) if *after < before => Err(Error::new(
            Kind::Usage,
            format!("a disk of {before} cannot shrink to {after}"),
        )
        .hint("add --replace-disks to move the servers to smaller disks, one at a time")),
        _ => Ok(desired),
    }
}
