//! Records a command in the history of each ensemble that it changes, and as Kubernetes Events.
//! It holds the interval at which an entry is renewed, and the timeout of a write.
//!
//! The writes run beside the command, so they neither delay a step nor fail it.

use std::time::Duration;

use futures::future::join;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::sync::oneshot;

use crate::cluster::Cluster;
use crate::cluster::Fault;
use crate::cluster::JournalNote;
use crate::cluster::News;
use crate::cluster::change::history;
use crate::cluster::change::lease_and_fencing::current_user;
use crate::ensemble::EnsembleName;
use crate::ensemble::announcement::LEASE_DURATION_SECS;
use crate::ensemble::history::HistoryEntry;
use crate::ensemble::history::Outcome;
use crate::error::Error;
use crate::error::Exit;
use crate::poll;
use crate::ui::Ui;

const RENEWAL_INTERVAL: Duration = Duration::from_secs(LEASE_DURATION_SECS.unsigned_abs() / 3);

/// It is short because a user who has interrupted the command is waiting.
const WRITE_TIMEOUT: Duration = Duration::from_secs(3);

/// Runs `work`, and records the steps that it reports to `notes`.
pub(crate) async fn recording(
    ui: &Ui,
    command: &str,
    notes: UnboundedReceiver<JournalNote>,
    work: impl Future<Output = Result<Exit, Error>>,
) -> Result<Exit, Error> {
    let (end, ended) = oneshot::channel();
    let work = async {
        let result = work.await;
        let _ = end.send(outcome(result.as_ref().map_or_else(Error::exit, |it| *it)));
        result
    };
    let (result, ()) = join(work, Box::pin(record(ui, command, notes, ended))).await;
    result
}

/// Makes one write after another, so that the last one has the outcome.
async fn record(
    ui: &Ui,
    command: &str,
    mut notes: UnboundedReceiver<JournalNote>,
    mut ended: oneshot::Receiver<Outcome>,
) {
    let mut records: Vec<Record> = Vec::new();
    let outcome = loop {
        let first = tokio::select! {
            biased;
            Some(note) = notes.recv() => Some(note),
            outcome = &mut ended => break outcome.unwrap_or(Outcome::Unknown),
            () = tokio::time::sleep(RENEWAL_INTERVAL), if !records.is_empty() => None,
        };
        let further = std::iter::from_fn(|| notes.try_recv().ok());
        for note in first.into_iter().chain(further) {
            let is_meant = |it: &Record| {
                it.name == note.name && it.cluster.namespace == note.cluster.namespace
            };
            let index = match records.iter().position(is_meant) {
                Some(index) => index,
                None if matches!(note.news, News::End(_)) => continue,
                None => {
                    records.push(Record::new(&note, command).await);
                    records.len() - 1
                }
            };
            match note.news {
                News::Step(step) => records[index].entry.add_step(&step),
                News::Gone => records[index].is_forgotten = true,
                News::End(outcome) => records.remove(index).end(ui, outcome).await,
            }
        }
        for record in &mut records {
            // The last write reports what is still failing.
            drop(record.write().await);
        }
    };
    for record in records {
        record.end(ui, outcome).await;
    }
}

pub(super) fn outcome(exit: Exit) -> Outcome {
    match exit {
        Exit::Success => Outcome::Succeeded,
        Exit::Interrupted | Exit::Terminated => Outcome::Interrupted,
        _ => Outcome::Failed,
    }
}

/// A command's entry in the history of one ensemble.
struct Record {
    cluster: Cluster,
    name: EnsembleName,
    key: String,
    entry: HistoryEntry,
    is_forgotten: bool,
    /// The outcome for which an Event has been sent.
    emitted: Option<Outcome>,
}

impl Record {
    async fn new(JournalNote { cluster, name, .. }: &JournalNote, command: &str) -> Self {
        let (key, now) = (history::new_key(cluster), cluster.api_time());
        let user = tokio::time::timeout(WRITE_TIMEOUT, current_user(cluster)).await;
        Self {
            cluster: cluster.clone(),
            name: name.clone(),
            key,
            entry: HistoryEntry::new(now, user.unwrap_or("unknown".to_owned()), command),
            is_forgotten: false,
            emitted: None,
        }
    }

    async fn end(mut self, ui: &Ui, outcome: Outcome) {
        self.entry.outcome = outcome;
        let [saved, emitted] = self.write().await;
        if let Err(why) = saved {
            let name = &self.name;
            ui.warning(&format!(
                "the history of ensemble {name} is not updated; {why}"
            ));
        }
        if let Err(why) = emitted {
            ui.status(&format!("note: no Event records this change; {why}"));
        }
    }

    /// Returns the results for the history and for the Event.
    async fn write(&mut self) -> [Result<(), String>; 2] {
        self.entry.seen = self.cluster.api_time();
        let is_news = self.emitted.replace(self.entry.outcome) != Some(self.entry.outcome);
        let (cluster, name, entry) = (&self.cluster, &self.name, &self.entry);
        let saved = attempt(async || {
            if self.is_forgotten {
                history::delete(cluster, name).await
            } else {
                history::save(cluster, name, &self.key, entry).await
            }
        });
        let emitted = attempt(async || {
            if is_news {
                history::emit_event(cluster, name, entry).await?;
            }
            Ok(())
        });
        join(saved, emitted).await.into()
    }
}

/// Repeats a write after a transient fault. Returns the reason for a failure.
async fn attempt(write: impl AsyncFn() -> Result<(), Fault>) -> Result<(), String> {
    let written = poll::within(WRITE_TIMEOUT, || async {
        Ok::<_, poll::Ended>(
            Some(write().await).filter(|it| !it.as_ref().is_err_and(Fault::is_transient)),
        )
    });
    match written.await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(Fault::Forbidden(denied))) if denied.right.is_named() => {
            Err(format!("this right is missing: {}", denied.right))
        }
        Ok(Err(fault)) => Err(fault.to_string()),
        Err(_) => Err("the API server did not accept the write in time".to_owned()),
    }
}
