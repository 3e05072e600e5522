//! Completes an ensemble file with its defaults, and asks the cluster for those that are undecided.

use ring::digest::SHA256;
use ring::digest::digest;

use crate::apply::flags::ensemble_file::EnsembleFile;
use crate::apply::flags::ensemble_file::Spec;
use crate::cluster::change::admission_dry_run::default_storage_class;
use crate::engine::Context;
use crate::engine::cluster_defaults::fit_cpu_request;
use crate::engine::cluster_defaults::with_cluster_defaults;
use crate::engine::policy_detection::with_updated_policy_mode;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::declaration::APPLIED;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::formatting::hex;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::variable_defaults::OmittedFlags;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::servers::STORAGE_CLASS;
use crate::ensemble::store::file_defaults::FileDefaults;
use crate::ensemble::store::file_defaults::Policy;
use crate::ensemble::store::file_defaults::Requests;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::external_service::Stated;
use crate::flags::security::protect;
use crate::text::text;

/// Returns the state that the file declares, and `record` with the file's hash and defaults. For a
/// file that has been applied, it sends no request.
pub(crate) async fn resolve(
    context: &Context<'_>,
    file: &EnsembleFile,
    current: Option<&Ensemble>,
    record: Option<&AppliedRecord>,
) -> Result<(Declaration, AppliedRecord), Error> {
    let (name, spec) = (&file.name, &file.spec);
    let omitted = spec.flags()?.omitted();
    let unreadable = |error| unreadable_defaults(name, error);
    let (declaration, defaults) = if let Some(current) = current {
        let mut defaults = FileDefaults::of(current, record).map_err(unreadable)?;
        forget_stated(&mut defaults, spec, omitted, record.is_none());
        let draft = declare(spec, defaults.base(current).map_err(unreadable)?, current)?.ensemble;
        Box::pin(choose_missing(
            context,
            &mut defaults,
            omitted,
            current,
            draft,
        ))
        .await?;
        (
            declare(spec, defaults.base(current).map_err(unreadable)?, current)?,
            defaults,
        )
    } else {
        let mut new = spec.over(Ensemble::recommended(name.clone()))?;
        Stated::by(&spec.flags()?.change).complete(None, &mut new.ensemble)?;
        new.ensemble = Box::pin(with_cluster_defaults(
            context,
            protect(new.ensemble)?,
            omitted,
        ))
        .await?;
        let mut defaults = FileDefaults::of(&new.ensemble, None).map_err(unreadable)?;
        forget_stated(&mut defaults, spec, omitted, record.is_none());
        (new, defaults)
    };
    let record = AppliedRecord {
        file: hash(spec),
        defaults: defaults.to_record().map_err(unreadable)?,
        ..record.cloned().unwrap_or_default()
    };
    Ok((declaration, record))
}

pub(super) fn hash(spec: &Spec) -> String {
    let mut fields = serde_json::to_value(spec).unwrap_or_default();
    fields.sort_all_objects();
    hex(&digest(&SHA256, fields.to_string().as_bytes()).as_ref()[..10])
}

fn forget_stated(defaults: &mut FileDefaults, spec: &Spec, omitted: OmittedFlags, is_first: bool) {
    if is_first && (!omitted.metrics || spec.monitoring.is_some()) {
        defaults.disable_metrics();
    }
    defaults.image.take_if(|_| !omitted.image);
    defaults.requests.take_if(|_| !omitted.cpu);
    defaults
        .allow_from
        .take_if(|_| spec.get::<Vec<String>>(ALLOW_FROM).is_some());
    defaults
        .storage_class
        .take_if(|_| spec.get::<String>(STORAGE_CLASS).is_some());
    defaults.policy.take_if(|policy| match omitted.policy {
        PolicyDetection::None => true,
        PolicyDetection::Required => policy.mode.is_none(),
        PolicyDetection::Optional => false,
    });
}

/// Applies the file to the defaults of an existing ensemble. Refuses what cannot change.
pub(crate) fn declare(
    spec: &Spec,
    base: Ensemble,
    current: &Ensemble,
) -> Result<Declaration, Error> {
    let mut declaration = spec.over(base)?;
    let desired = &mut declaration.ensemble;
    let (field, value, why) = if desired.is_ephemeral() != current.is_ephemeral() {
        (
            "ephemeral",
            current.is_ephemeral().to_string(),
            "its data cannot move between pods and disks",
        )
    } else if desired.placement.run_as_user != current.placement.run_as_user {
        let user = current.placement.run_as_user;
        (
            "runAsUser",
            user.map_or("none".to_owned(), |it| it.to_string()),
            "the present user owns its data",
        )
    } else {
        Stated::by(&spec.flags()?.change).complete(Some(current), desired)?;
        desired.keep_history_of(current);
        return Ok(declaration);
    };
    let text = format!(
        "cannot change spec.{field} of ensemble {}: {why}",
        current.name
    );
    Err(Error::new(Kind::Refused, text).hint(format!(
        "set `{field}: {value}` in the file; any other value needs a new ensemble"
    )))
}

/// Chooses the defaults of fields that have just been removed from the file.
async fn choose_missing(
    context: &Context<'_>,
    defaults: &mut FileDefaults,
    omitted: OmittedFlags,
    current: &Ensemble,
    mut draft: Ensemble,
) -> Result<(), Error> {
    if omitted.image {
        defaults.image = Some(draft.image.clone());
    }
    if omitted.cpu && defaults.requests.is_none() {
        let cpu = fit_cpu_request(context, &draft).await.map_err(|fault| {
            Error::from(fault).hint(
                "the default CPU request depends on the namespace; to state one, set spec.cpu",
            )
        })?;
        defaults.requests = Some(Requests { cpu });
    }
    if draft.named_storage_class().is_none()
        && let Some(present) = current.named_storage_class()
    {
        defaults.storage_class = Some(default_class(context, &draft, present).await?);
    }
    if omitted.policy != PolicyDetection::None && defaults.policy.is_none() {
        // The present mode tells whether clients depend on the ensemble's own policy.
        draft.network_policy_mode = match current.network_policy_mode {
            // A field that was removed from the file returns to the default.
            None | Some(PolicyMode::Open)
                if current.is_protected() && omitted.policy == PolicyDetection::Optional =>
            {
                Some(draft.default_policy_mode())
            }
            present => present,
        };
        let detected = with_updated_policy_mode(context, draft, PolicyDetection::Required).await?;
        defaults.policy = Some(Policy::of(&detected));
    }
    Ok(())
}

/// Names the cluster's default class, because any disk matches an intent without a class. A Role
/// cannot read StorageClasses, so this submits a claim as a dry run.
async fn default_class(
    context: &Context<'_>,
    draft: &Ensemble,
    present: &str,
) -> Result<String, Error> {
    let keep = format!("to keep the disks, set `storageClass: {present}` in the file");
    let class = default_storage_class(context.cluster, draft).await;
    let class = class.map_err(|fault| Error::from(fault).hint(keep.clone()))?;
    class.ok_or_else(|| {
        let text = format!(
            "the file of ensemble {} names no StorageClass, and the cluster has no default",
            draft.name
        );
        Error::new(Kind::Refused, text).hint(keep)
    })
}

pub(crate) fn unreadable_defaults(name: &EnsembleName, cause: serde_json::Error) -> Error {
    let text = format!("cannot read the defaults that apply recorded for ensemble {name}");
    let forget = command!("kubectl annotate configmap {} {}-", name.intent(), APPLIED);
    Error::new(Kind::Refused, text).caused_by(cause).hint(text!(
        "use the plugin version that wrote them, or discard them: {}",
        forget
    ))
}
