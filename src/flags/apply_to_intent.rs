//! Applies flags to an intent. Omitted flags change nothing.

use std::collections::BTreeMap;

use crate::ensemble::Ensemble;
use crate::ensemble::Quantity;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::harmful_settings;
use crate::ensemble::intent::ineffective_settings;
use crate::ensemble::intent::jvm_flags;
use crate::ensemble::intent::pod_template::PodTemplate;
use crate::ensemble::intent::setting;
use crate::ensemble::notation::Notation;
use crate::ensemble::settings::access::check_routing;
use crate::ensemble::settings::pods::DISRUPTION_BUDGET;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::settings::values::Edit;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::config_file;
use crate::flags::disks::DiskFlags;
use crate::flags::external_service::Stated;
use crate::flags::file_argument;
use crate::flags::generated::Unset;
use crate::flags::pod_template;
use crate::flags::update::UpdateFlags;
use crate::flags::value_parsers::check_image;

impl UpdateFlags {
    /// Returns the other flags if one is `--disruption-budget=false`.
    pub(crate) fn besides_dropping_budget(&self) -> Option<Self> {
        let mut rest = self.clone();
        rest.generated
            .take_false(DISRUPTION_BUDGET.flag)
            .then_some(rest)
    }

    /// Applies the flags to `current` and validates the result.
    ///
    /// # Errors
    /// Fails on the first invalid flag or conflict between flags.
    pub(crate) fn over(self, current: Ensemble) -> Result<Ensemble, Error> {
        let before = current.clone();
        let (mut desired, stated) = (current, Stated::by(&self));
        let heap = self.jvm_flags.is_some() || self.memory.is_some() || self.heap.is_some();
        let sets = self.config_file.is_some() || !self.config.is_empty();
        set_some(&mut desired.pod_template, self.read_pod_template()?);
        self.generated.apply(&mut desired).map_err(usage_error)?;
        self.apply_settings(&mut desired.config)?;
        if let Some(name) = &self.service_account {
            desired.pod_template = Some(PodTemplate::with_service_account(
                desired.pod_template.as_ref(),
                name,
            ));
        }
        if let Some(size) = self.storage {
            set_disk_size(&mut desired.storage, size)?;
        }
        if let Some(flags) = self.jvm_flags {
            jvm_flags::check(&flags).map_err(usage_error)?;
            setting::check_jvm_flags(&flags).map_err(usage_error)?;
            desired.jvm_flags = flags;
        }
        set(&mut desired.image, self.image);
        set(&mut desired.memory, self.memory);
        set_some(
            &mut desired.image_pull_policy,
            self.image_pull_policy.map(Into::into),
        );
        if let Some(request) = self.cpu {
            desired.set_cpu_request(Some(request).filter(|it| 0 < it.millis()));
        }
        set_some(&mut desired.cpu_limit, self.cpu_limit);
        set_some(&mut desired.heap, self.heap);
        set_list(&mut desired.image_pull_secrets, self.image_pull_secrets);
        set(&mut desired.service.kind, self.service_type.map(Into::into));
        apply_edits(&mut desired.service.annotations, self.service_annotations);
        set_list(
            &mut desired.service.source_ranges,
            self.load_balancer_source_ranges,
        );
        let placement = &mut desired.placement;
        set(
            &mut placement.anti_affinity,
            self.anti_affinity.map(Into::into),
        );
        set_list(&mut placement.topology_keys, self.topology_keys);
        set_some(&mut placement.topology_spread, self.topology_spread);
        apply_edits(&mut placement.node_selector, self.node_selector);
        set_list(&mut placement.tolerations, self.tolerations);
        set_some(&mut placement.priority_class, self.priority_class);
        set_some(&mut desired.shutdown_delay_seconds, self.shutdown_delay);
        apply_edits(&mut desired.labels, self.labels);
        apply_edits(&mut desired.annotations, self.annotations);
        apply_edits(&mut desired.pod_labels, self.pod_labels);
        apply_edits(&mut desired.pod_annotations, self.pod_annotations);
        self.policy.apply(&mut desired)?;
        self.security.apply(&mut desired)?;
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
        if !Notation::is_declarative() {
            ineffective_settings::check(&before, &desired).map_err(usage_error)?;
        }
        Ok(desired)
    }

    /// Returns the first key that a `KEY-` argument removes.
    pub(super) fn first_removed_key(&self) -> Option<&str> {
        let edits = [
            &self.service_annotations,
            &self.node_selector,
            &self.labels,
            &self.annotations,
            &self.pod_labels,
            &self.pod_annotations,
        ];
        let edits = edits.into_iter().flatten();
        let mut keys = edits
            .filter(|(_, value)| value.is_none())
            .map(|(key, _)| key.as_str());
        keys.next()
            .or_else(|| self.config.iter().find_map(|line| parse_removal(line)))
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

    /// Applies `--config-file` and then `--config`, where `KEY-` removes a setting.
    fn apply_settings(&self, config: &mut BTreeMap<String, String>) -> Result<(), Error> {
        if let Some(path) = &self.config_file {
            config.extend(config_file::read(path)?);
        }
        let flags = self.config.iter().map(String::as_str);
        let set = flags.clone().filter(|line| parse_removal(line).is_none());
        for (key, value) in set.clone().filter_map(|line| line.split_once('=')) {
            setting::check_characters(key.trim(), value).map_err(usage_error)?;
        }
        config.extend(setting::parse(set).map_err(usage_error)?);
        // The start script writes these itself.
        config.retain(|key, value| !setting::is_enforced(key, value));
        for key in flags.filter_map(parse_removal) {
            config.remove(key);
        }
        Ok(())
    }
}

/// Returns the key of a `KEY-` argument.
fn parse_removal(line: &str) -> Option<&str> {
    let key = line.strip_suffix('-')?;
    (!key.is_empty() && !key.contains('=')).then_some(key)
}

/// Sets the disk size. Fails for ephemeral storage.
fn set_disk_size(storage: &mut Storage, desired: Quantity) -> Result<(), Error> {
    match storage {
        Storage::Claim { size, .. } => {
            *size = desired;
            Ok(())
        }
        Storage::Ephemeral => Err(Error::new(
            Kind::Usage,
            format!(
                "{STORAGE} sets the size of a disk, but this ensemble keeps its data in its pods"
            ),
        )),
    }
}

fn set<T>(field: &mut T, desired: Option<T>) {
    if let Some(desired) = desired {
        *field = desired;
    }
}

fn set_some<T>(field: &mut Option<T>, desired: Option<T>) {
    if desired.is_some() {
        *field = desired;
    }
}

fn set_list<T>(field: &mut Vec<T>, desired: Vec<T>) {
    if !desired.is_empty() {
        *field = desired;
    }
}

fn apply_edits(field: &mut BTreeMap<String, String>, edits: Vec<Edit>) {
    for (key, value) in edits {
        match value {
            Some(value) => drop(field.insert(key, value)),
            None => drop(field.remove(&key)),
        }
    }
}

fn usage_error(error: impl std::fmt::Display) -> Error {
    Error::new(Kind::Usage, error.to_string())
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
    disks.apply(&mut current)?;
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
