//! Refuses an update after which the backup schedule or the chart's Job could no longer work, because
//! their plugin does not know the new settings.

use k8s_openapi::api::core::v1::ConfigMap;

use crate::cluster::observe::backup_schedule::existing_schedule;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::store;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::ToText as _;
use crate::text::text;
use crate::text::wording::Notation;

pub(super) async fn check(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<(), Error> {
    let (cluster, name, format) = (context.cluster, &seen.name, store::format(desired));
    if seen.ensemble().is_none_or(|it| format <= store::format(it)) {
        return Ok(());
    }
    let refusal = |why: &str| {
        Error::new(
            Kind::Refused,
            format!("cannot update ensemble {name} yet: {why}"),
        )
    };
    if let Some(history) = seen.apply_history()
        && history.chart_format.unwrap_or(1) < format
        && context.ui.wording().notation != Notation::Chart
        && let Some(file) = cluster.get::<ConfigMap>(&name.apply_job()).await?
    {
        let mut annotations = file.metadata.annotations.unwrap_or_default();
        let release = annotations
            .remove("meta.helm.sh/release-name")
            .unwrap_or("RELEASE".to_owned());
        let upgrade = command!("helm upgrade {} CHART --reset-then-reuse-values", release);
        let why = "its chart runs an earlier plugin, which cannot read the new settings";
        return Err(refusal(why).hint(text!(
            "first upgrade to the chart and the image of this version: {}",
            upgrade.for_helm(&cluster.namespace)
        )));
    }
    let schedule = Box::pin(existing_schedule(cluster, &cluster.namespace, desired)).await;
    let Some(access) = schedule
        .map(|it| it.access(name))
        .filter(|it| it.is_outdated)
    else {
        return Ok(());
    };
    let hint = match access.command(name) {
        Some(command) => command
            .purpose("first give them an image of this version, with another tag")
            .to_text(),
        None => "first run `backup --schedule` again, with an image of this version".into(),
    };
    Err(refusal(&access.problem().unwrap_or_default()).hint(hint))
}
