//! Detects StatefulSets that were relabelled as another ensemble's, which makes lookups by label
//! unreliable.

use crate::cluster::change::delete;
use crate::cluster::observe::observe;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::intent::labels;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;

/// Fails if the ensemble was relabelled. `verb` completes "cannot VERB ensemble zk".
pub(crate) async fn refuse_relabelled(
    context: &Context<'_>,
    name: &EnsembleName,
    verb: &str,
) -> Result<(), Error> {
    let Some((set, instance)) = delete::relabelled(context.cluster, name).await? else {
        return Ok(());
    };
    let seen = observe(context.cluster, name, ProbeOptions::default()).await?;
    let back = seen.as_ref().and_then(Observed::relabel_command);
    let label = labels::INSTANCE;
    let text = format!(
        "cannot {verb} ensemble {name}: StatefulSet {set} exists, but is labelled {label}={instance}: someone relabelled its objects"
    );
    let of_it = || {
        command!(
            "kubectl label --overwrite statefulset/{} {}={}",
            set,
            label,
            name
        )
    };
    Err(Error::new(Kind::Refused, text).hint(text!(
        "to restore the labels: {}",
        back.unwrap_or_else(of_it)
    )))
}
