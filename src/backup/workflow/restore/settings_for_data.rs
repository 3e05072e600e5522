//! Checks that an ensemble's settings suit the restored data. A new ensemble's settings are raised,
//! and an unsuitable existing ensemble is refused.
//! It also checks the disk's free space, and warns about the applications found in the data.

use crate::cluster::server::disk_usage_and_cleanup;
use crate::engine::Context;
use crate::engine::pod_references;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::intent::heap_flags;
use crate::ensemble::intent::init_limit::INIT_LIMIT;
use crate::ensemble::max_buffer_errors;
use crate::ensemble::observed::Pod;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::HEAP;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::servers::MEMORY;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::update::UpdateFlags;
use crate::health::danger;
use crate::health::danger::Mismatch;
use crate::health::danger::Setting;
use crate::health::danger::Severity;
use crate::health::sizing;
use crate::health::sizing::problems;
use crate::manifest;
use crate::plan::guard;
use crate::plan::guard::Data;
use crate::plan::guard::Evidence;
use crate::plan::guard::Review;
use crate::plan::guard::Transition;
use crate::text::Text;
use crate::text::text;
use crate::ui::Ui;
use crate::workflow::admission::next_pods;
use crate::workflow::admission::restarted_pods::trial_pod;

/// Raises the settings of a new ensemble. A size that the user gave in `flags` is never changed.
pub(super) fn adapt_settings(
    ui: &Ui,
    data: &DataProfile,
    ensemble: &Ensemble,
    flags: &ExplicitSettings,
) -> Result<Ensemble, Error> {
    let ensemble = &mut ensemble.clone();
    ensemble.size_init_limit();
    let Review {
        mismatches,
        warnings,
        ..
    } = review(data, ensemble);
    let (explicit, free): (Vec<Mismatch>, Vec<Mismatch>) = mismatches
        .into_iter()
        .partition(|it| flags.0.contains(&it.setting));
    if explicit.iter().any(|it| Severity::Unusable <= it.severity) {
        let hint = text!("use {}", sizing::change(data, ensemble, &explicit));
        return Err(refusal(ensemble, &explicit).hint(hint));
    }
    if !explicit.is_empty() {
        ui.warning(&text!(
            "{}; consider {}",
            problems(&explicit),
            sizing::change(data, ensemble, &explicit)
        ));
    }
    if !free.is_empty() {
        ui.warning(&text!(
            "{}, so the ensemble gets {}",
            problems(&free),
            sizing::change(data, ensemble, &free)
        ));
    }
    for warning in warnings {
        ui.warning(&warning);
    }
    Ok(sizing::resolved(data, ensemble, &free))
}

/// The settings that the user gave on the command line.
pub(super) struct ExplicitSettings(pub(super) Vec<Setting>);

impl ExplicitSettings {
    pub(super) fn of(flags: &UpdateFlags) -> Self {
        let jvm_flags = flags.get(JVM_FLAGS).unwrap_or_default();
        let has_memory =
            flags.has(MEMORY) || flags.has(HEAP) || heap_flags::max_from_flags(jvm_flags).is_some();
        let mut entries = flags.all(CONFIG).iter().filter_map(|it| it.split_once('='));
        let has_init_limit = entries.any(|(key, _)| key.trim() == INIT_LIMIT);
        let given = [
            max_buffer_errors::from_jvm_flags(jvm_flags).map(|_| Setting::MaxBuffer),
            has_memory.then_some(Setting::Memory),
            flags.has(STORAGE).then_some(Setting::Storage),
            has_init_limit.then_some(Setting::InitLimit),
        ];
        Self(given.into_iter().flatten().collect())
    }
}

/// Refuses an existing ensemble for a mismatch of at least this severity, and warns of the others.
pub(super) fn require_settings(
    context: &Context<'_>,
    data: &DataProfile,
    ensemble: &Ensemble,
    severity: Severity,
) -> Result<(), Error> {
    let Review {
        mismatches,
        warnings,
        ..
    } = review(data, ensemble);
    let update = update_command(data, ensemble);
    if mismatches.iter().any(|it| severity <= it.severity) {
        return Err(refusal(ensemble, &mismatches).hint(text!("run this first: {}", update)));
    }
    if !mismatches.is_empty() {
        context
            .ui
            .warning(&text!("{}; consider: {}", problems(&mismatches), update));
    }
    for warning in warnings {
        context.ui.warning(&warning);
    }
    Ok(())
}

pub(super) fn update_command(data: &DataProfile, ensemble: &Ensemble) -> Text {
    let flags = sizing::change(data, ensemble, &review(data, ensemble).mismatches);
    flags.command(&ensemble.name).into()
}

/// Refuses if the first disk lacks space for both the old and the new data. Without `pods/exec`,
/// only the helper pod can detect that, after the servers have stopped.
pub(super) async fn require_free_space(
    context: &Context<'_>,
    data: &DataProfile,
    seen: &Observed,
) -> Result<(), Error> {
    let first = seen
        .members
        .get(&ServerId::any(1))
        .and_then(|it| it.pod.as_ref());
    let Some(pod) = first.filter(|it| it.running) else {
        return Ok(());
    };
    let pod = Pod {
        mounts: vec!["/data".to_owned()],
        ..pod.clone()
    };
    let volumes = disk_usage_and_cleanup::volumes(context.cluster, &pod)
        .await
        .unwrap_or_default();
    let needed = danger::disk_to_start(data);
    let Some(volume) = volumes
        .first()
        .filter(|it| i128::from(it.available >> 20) < needed)
    else {
        return Ok(());
    };
    let name = &seen.name;
    let text = format!(
        "the data does not fit ensemble {name}: the disk of server 1 has {}Mi free, and {needed}Mi are needed",
        volume.available >> 20
    );
    let size = (i128::from(volume.used >> 20) + needed) * 2 / 1024 + 1;
    Err(Error::new(Kind::Refused, text)
        .hint(text!(
            "run this first: {}",
            seen.advice(&STORAGE.set(format!("{size}Gi")).urgent())
        ))
        .hint(
            command!("kubectl zk restore {} --discard", name)
                .purpose("or delete the data from before an earlier restore"),
        ))
}

/// Refuses a pod template with which no server could start, such as one whose Secret is missing.
pub(crate) async fn require_references(
    context: &Context<'_>,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let pod = Box::new(
        trial_pod(manifest::build(ensemble).stateful_sets.first(), None).unwrap_or_default(),
    );
    next_pods::require_consistent(context, ensemble, &pod).await?;
    for warning in pod_references::check(context, None, ensemble, &[&pod]).await? {
        context.ui.warning(&warning);
    }
    Ok(())
}

/// Warns about the effects of a full restore on the applications found in the data.
pub(super) fn warn_of_applications(ui: &Ui, data: &DataProfile) {
    for application in &data.applications {
        ui.warning(&application.full_restore_warning());
    }
}

fn refusal(ensemble: &Ensemble, mismatches: &[Mismatch]) -> Error {
    let text = format!(
        "the data does not fit ensemble {}: {}",
        ensemble.name,
        problems(mismatches)
    );
    Error::new(Kind::Refused, text)
}

fn review(data: &DataProfile, ensemble: &Ensemble) -> Review {
    let evidence = Evidence {
        data: Data::Restored(data.clone()),
        ..Evidence::default()
    };
    guard::review(&Transition::between(ensemble, ensemble), &evidence)
}
