//! Logic shared by the verbs: finding the target ensemble, acquiring the change lease, driving a
//! plan, and waiting for a quorum.
//! This file has only a verb's `Context`, which confirms a change, reports its steps for the history,
//! and fits `--timeout` to the heap.

pub(crate) mod assumptions;
pub(crate) mod client_session;
pub(crate) mod cluster_defaults;
pub(crate) mod detailed_inspection;
pub(crate) mod driver;
pub(crate) mod ensemble_lookup;
pub(crate) mod executor;
pub(crate) mod file_warning;
pub(crate) mod four_letter;
pub(crate) mod history;
pub(crate) mod ids_and_passwords;
pub(crate) mod incident_hints;
pub(crate) mod invocation;
pub(crate) mod last_transient_fault;
pub(crate) mod lease;
pub(crate) mod leftover_hints;
pub(crate) mod manifest_output;
pub(crate) mod member_lookup;
pub(crate) mod observation_for_reports;
pub(crate) mod output_path_checks;
pub(crate) mod plan_output;
pub(crate) mod pod_references;
pub(crate) mod policy_detection;
pub(crate) mod private_file;
pub(crate) mod quorum_wait;
pub(crate) mod refusal_hints;
pub(crate) mod relabelled_error;
pub(crate) mod rolling_flags;
pub(crate) mod server_log;
pub(crate) mod service_address;
pub(crate) mod stale_servers;
pub(crate) mod startup_failure;
pub(crate) mod system_acls;
pub(crate) mod unmanaged_error;
mod user_znodes;

use std::fmt::Display;
use std::time::Duration;

use k8s_openapi::api::core::v1::ConfigMap;

use crate::cluster::Cluster;
use crate::cluster::JournalNote;
use crate::cluster::News;
use crate::ensemble::Observed;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::intent::name::EnsembleName;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::store::applied_record;
use crate::error::Error;
use crate::error::Exit;
use crate::poll::Pace;
use crate::text::Text;
use crate::text::text;
use crate::ui::Ui;

/// The terminal and the cluster connection that are passed to a verb.
pub(crate) struct Context<'a> {
    /// The terminal.
    pub(crate) ui: &'a Ui,
    /// The cluster.
    pub(crate) cluster: &'a Cluster,
}

impl Context<'_> {
    /// Shows the API server's warnings.
    pub(crate) fn print_api_warnings(&self) {
        for warning in self.cluster.warnings.drain() {
            self.ui.warning(&warning);
        }
    }

    /// Asks for confirmation, and fails unless the user agrees. `done` completes "nothing was DONE".
    pub(crate) fn confirm(&self, question: &str, done: &str) -> Result<(), Error> {
        let agrees = self.ui.confirm(question)?;
        agrees.then_some(()).ok_or_else(|| Error::declined(done))
    }

    /// Adds a step to this command's entry in the ensemble's history. A command without a step gets
    /// no entry. The text must hold no secret.
    pub(crate) fn record_step(&self, name: &EnsembleName, step: impl Display) {
        self.note(name, News::Step(step.to_string()));
    }

    /// Deletes the history when the command ends, because the ensemble's data is gone.
    pub(crate) fn forget_history(&self, name: &EnsembleName) {
        self.note(name, News::Gone);
    }

    /// Ends the entry for one of several ensembles that a command changes.
    pub(crate) fn record_end(&self, name: &EnsembleName, exit: Exit) {
        self.note(name, News::End(history::outcome(exit)));
    }

    fn note(&self, name: &EnsembleName, news: News) {
        if let Some(journal) = &self.cluster.journal {
            drop(journal.send(JournalNote {
                cluster: self.cluster.clone(),
                name: name.clone(),
                news,
            }));
        }
    }

    /// Fits a wait to the ensemble's heap. Returns the forecast for its data, if a server has reported its size.
    pub(crate) fn fit_wait(&self, pace: &Pace, seen: &Observed) -> Option<Forecast> {
        pace.allow(self.cluster.extra_time(seen.timeout_allowance()));
        self.cluster.track_forecast(seen)
    }

    /// Returns `--timeout`, with the allowance for the ensemble's heap if it is the default.
    pub(crate) fn fit_timeout(&self, timeout: Duration, seen: &Observed) -> Duration {
        timeout + self.cluster.extra_time(seen.timeout_allowance())
    }

    /// Whether a file manages the ensemble, or `None` if its intent cannot be read. Some Roles may
    /// only get ConfigMaps, and others may only list them.
    pub(crate) async fn is_declared(&self, name: &EnsembleName) -> Option<bool> {
        let intent = if let Ok(intent) = self.cluster.get(&name.intent()).await {
            intent
        } else {
            let maps: Vec<ConfigMap> = self.cluster.list_of_ensemble(name).await.ok()?;
            maps.into_iter()
                .find(|it| it.metadata.name == Some(name.intent()))
        };
        Some(intent.as_ref().and_then(applied_record).is_some())
    }

    /// Like `Observed::advice`, for a caller that has not read the ensemble's intent.
    pub(crate) async fn look_up_advice(&self, name: &EnsembleName, change: &SettingChange) -> Text {
        let [edit, command] = [true, false].map(|it| change.advice(name, it));
        if self.ui.word(&edit) == self.ui.word(&command) {
            return command;
        }
        match Box::pin(self.is_declared(name)).await {
            Some(true) => edit,
            Some(false) => command,
            None => text!("{}, or if it has neither: {}", edit, command),
        }
    }
}
