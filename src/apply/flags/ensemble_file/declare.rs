//! Turns a `spec` into the desired state, with the validation of the flags.

use std::collections::BTreeMap;

use serde_json::json;

use crate::apply::flags::ensemble_file::fields;
use crate::apply::flags::ensemble_file::problem::Problem;
use crate::apply::flags::ensemble_file::spec::BackupSpec;
use crate::apply::flags::ensemble_file::spec::ClientCertificateSpec;
use crate::apply::flags::ensemble_file::spec::MonitoringSpec;
use crate::apply::flags::ensemble_file::spec::Spec;
use crate::apply::flags::ensemble_file::spec::UserSpec;
use crate::backup::ScheduleFlags;
use crate::ensemble::Ensemble;
use crate::ensemble::certificate::client_secret::DEFAULT_DAYS;
use crate::ensemble::certificate::client_secret::MAX_DAYS;
use crate::ensemble::chroot::Chroot;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::intent::harmful_settings;
use crate::ensemble::intent::ineffective_settings;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::settings;
use crate::ensemble::settings::access::SERVICE_TYPE;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::IMAGE;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::values;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::flags::pod_template;
use crate::flags::security::existing_user_name;
use crate::flags::security::user_name;

impl Spec {
    /// Returns the equivalent flags of `create`, without the pod template.
    pub(crate) fn flags(&self) -> Result<EnsembleFlags, Error> {
        fields::settings(self).map_err(Problem::in_spec)
    }

    pub(crate) fn schedule(&self) -> Result<Option<ScheduleFlags>, Error> {
        let schedule = self.backup.as_ref().map(backup).transpose();
        schedule.map_err(|it| it.under("backup").in_spec())
    }

    /// Returns the desired state. `base` has the values of omitted fields.
    pub(crate) fn over(&self, base: Ensemble) -> Result<Declaration, Error> {
        self.declare(base).map_err(Problem::in_spec)
    }

    pub(super) fn declare(&self, mut base: Ensemble) -> Result<Declaration, Problem> {
        let mut flags = fields::settings(self)?;
        // An ensemble may keep an old release, a harmful setting or an external Service, so only
        // `apply` can judge those.
        let stored = flags
            .change
            .store(&mut base, |it| [IMAGE, SERVICE_TYPE].contains(&it.name));
        stored.map_err(fields::problem)?;
        flags.change.set(IMAGE, None);
        base.config
            .extend(self.get::<Labels>(CONFIG).unwrap_or_default());
        base.metrics_disabled &= self.monitoring.is_none();
        base.jvm_flags = self.get(JVM_FLAGS).unwrap_or(base.jvm_flags);
        if let Some(template) = self.get(POD_TEMPLATE).filter(|it| *it != json!({})) {
            let template = pod_template::parse(template);
            base.pod_template =
                Some(template.map_err(|it| fields::problem(it).under("podTemplate"))?);
        }
        let backup = self.backup.as_ref().map(backup).transpose();
        let monitoring = self.monitoring.as_ref().map(monitoring).transpose();
        let declared = Declaration {
            ensemble: flags.over(base).map_err(fields::problem)?,
            users: by_name(&self.users, user).map_err(|it| it.under("users"))?,
            client_certificates: by_name(&self.client_certificates, certificate)
                .map_err(|it| it.under("clientCertificates"))?,
            monitoring: monitoring.map_err(|it| it.under("monitoring"))?,
        };
        backup.map_err(|it| it.under("backup"))?;
        if !declared.client_certificates.is_empty() && !declared.ensemble.security.tls.is_on() {
            return Err(Problem::new("client certificates need TLS")
                .hint("add tls: both")
                .under("clientCertificates"));
        }
        Ok(declared)
    }
}

/// Refuses a harmful or misplaced setting, unless the ensemble already has it.
pub(crate) fn check_new_settings(
    current: Option<&Ensemble>,
    desired: &Ensemble,
) -> Result<(), Error> {
    let new = Ensemble::new(desired.name.clone());
    let is_new = |key: &String| {
        desired.config.contains_key(key) && !current.unwrap_or(&new).config.contains_key(key)
    };
    if let Some(field) = settings::all().map(|it| it.name.field()).find(is_new) {
        let text = format!(
            "spec.config.{field} of ensemble {} is not a setting of ZooKeeper",
            desired.name
        );
        return Err(Error::new(Kind::Usage, text).hint(format!(
            "correct its indentation, so that it becomes spec.{field}"
        )));
    }
    let old = current.unwrap_or(&new);
    harmful_settings::check(old, desired).map_err(|why| {
        Error::new(Kind::Usage, why).hint(format!(
            "remove it from spec.config or spec.jvmFlags of ensemble {}",
            desired.name
        ))
    })?;
    ineffective_settings::check(old, desired).map_err(|why| Error::new(Kind::Usage, why))
}

fn by_name<T, V>(
    items: &[T],
    parse: impl Fn(&T) -> Result<(String, V), Problem>,
) -> Result<BTreeMap<String, V>, Problem> {
    let mut parsed = BTreeMap::new();
    for (index, item) in items.iter().enumerate() {
        let (name, value) = parse(item).map_err(|it| it.under(index))?;
        if parsed.insert(name.clone(), value).is_some() {
            return Err(Problem::new(format!("{name} is listed twice"))
                .hint("merge the two items")
                .under(index));
        }
    }
    Ok(parsed)
}

fn user(user: &UserSpec) -> Result<(String, Vec<Chroot>), Problem> {
    let name = existing_user_name(&user.name).map_err(|why| Problem::new(why).under("name"))?;
    let mut paths = Vec::new();
    for (index, path) in user.paths.iter().enumerate() {
        let path = path
            .parse::<Chroot>()
            .map_err(|why| Problem::new(&why).under(index).under("paths"))?;
        if !paths.contains(&path) {
            paths.push(path);
        }
    }
    Ok((name, paths))
}

fn certificate(client: &ClientCertificateSpec) -> Result<(String, u32), Problem> {
    let name = user_name(&client.name).map_err(|why| Problem::new(why).under("name"))?;
    match client.days.unwrap_or(DEFAULT_DAYS) {
        days @ 1..=MAX_DAYS => Ok((name, days)),
        _ => Err(Problem::new(format!("expected a number from 1 to {MAX_DAYS}")).under("days")),
    }
}

fn backup(backup: &BackupSpec) -> Result<ScheduleFlags, Problem> {
    if let Some(index) = backup
        .encrypt_to
        .iter()
        .position(|it| !it.trim().starts_with("age1"))
    {
        return Err(
            Problem::new("expected a public age key, which starts with age1")
                .hint(
                    "keep the private key out of this file; age-keygen -y KEY_FILE prints its \
                     public key",
                )
                .under(index)
                .under("encryptTo"),
        );
    }
    let Some(flags) = fields::schedule(backup)? else {
        return Err(
            Problem::new("backups need a schedule and a destination").hint(
                "write backup: {schedule: \"@daily\", to: pvc/CLAIM}, or leave out backup to have \
                 none",
            ),
        );
    };
    flags.check_with_image().map_err(fields::problem)?;
    Ok(flags)
}

fn monitoring(monitoring: &MonitoringSpec) -> Result<Labels, Problem> {
    for (key, value) in &monitoring.labels {
        values::label(&format!("{key}={value}"))
            .map_err(|why| Problem::new(why).under(key).under("labels"))?;
    }
    Ok(monitoring.labels.clone())
}
