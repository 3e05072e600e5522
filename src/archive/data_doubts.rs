//! Asks whether an ensemble's data is in doubt, so that an older copy may be the last good one.
//! It compares the trees of the servers for `backup` and `restore --discard`.

use crate::cluster::observe::data_comparison::compare_data;
use crate::cluster::observe::observe_any;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::data_comparison::Comparison;
use crate::health::finding::Finding;
use crate::health::impact::against_destroying_a_copy;
use crate::ui::Ui;

/// The result of comparing the servers' trees.
pub(crate) struct DataDoubts {
    /// The findings that forbid destroying a copy of the data.
    pub(crate) findings: Vec<Finding>,
    /// The reason why some trees were not compared.
    pub(crate) unknown: Option<String>,
}

impl DataDoubts {
    /// Observes an ensemble of any origin, for which the Role of `backup` is enough.
    pub(crate) async fn find(context: &Context<'_>, name: &EnsembleName) -> Self {
        let seen = observe_any(context.cluster, name, ProbeOptions::default());
        let unknown = match Box::pin(seen).await {
            Ok(Some(seen)) => return Box::pin(Self::of(context, seen)).await,
            Ok(None) => None,
            Err(fault) => Some(fault.to_string()),
        };
        Self {
            findings: Vec::new(),
            unknown,
        }
    }

    pub(crate) async fn of(context: &Context<'_>, mut seen: Observed) -> Self {
        let data = Box::pin(compare_data(context.cluster, &seen, true)).await;
        let leader = seen.leader().map(|(it, _)| it.id);
        let mut unknown: Vec<_> = seen.members.keys().copied().collect();
        unknown.retain(|id| {
            Some(*id) != leader && matches!(data.get(id), None | Some(Comparison::Unknown))
        });
        seen.inspection.data = Fact::Known(data);
        Self {
            findings: against_destroying_a_copy(&seen),
            unknown: (1 < seen.members.len() && !unknown.is_empty())
                .then(|| format!("there is no result for {}", servers(unknown.into_iter()))),
        }
    }

    /// Warns that a copy is about to be destroyed without a complete comparison.
    pub(crate) fn warn_if_unknown(&self, ui: &Ui) {
        if let Some(why) = self.unknown.as_ref().filter(|_| self.findings.is_empty()) {
            ui.warning(&format!(
                "continuing although the servers' trees could not be compared: {why}"
            ));
        }
    }
}
