//! `report`: collects a redacted support bundle for an ensemble.
//! It has the list of four-letter words, their timeout, and the limits on each log's size.
//! `archive` redacts and packs the entries, and `output` writes the file.

mod archive;
mod output;

use std::io;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use futures::future::join_all;
use jiff::Timestamp;

use crate::cluster::Fault;
use crate::cluster::observe::history;
use crate::cluster::observe::logs;
use crate::cluster::observe::logs::Container;
use crate::cluster::observe::logs::Tail;
use crate::cluster::observe::object_dump;
use crate::cluster::server::access::Access;
use crate::engine::Context;
use crate::engine::ensemble_lookup::missing_permissions_hint;
use crate::engine::four_letter::FourLetterClient;
use crate::engine::observation_for_reports::Depth;
use crate::engine::observation_for_reports::observe;
use crate::engine::output_path_checks::OutputKind;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::history::HistoryEntry;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::file_argument::write_error;
use crate::flags::value_parsers;
use crate::health::assess;
use crate::health::rule_outcomes::review;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::text::wording::Wording;
use crate::ui::Format;
use crate::ui::render;
use crate::verbs::report::archive::Archive;
use crate::view::check::CheckView;
use crate::view::history::ChangeHistory;
use crate::view::status::EnsembleStatus;
use crate::zookeeper::four_letter::word::Word;

/// The words sent to each server. None of them walks the data tree.
const WORDS: [Word; 6] = [
    Word::Srvr,
    Word::Mntr,
    Word::Conf,
    Word::Envi,
    Word::Cons,
    Word::Wchs,
];

const QUERY_TIMEOUT: Duration = Duration::from_secs(5);

/// Size limits for each log.
const MAX_LOG_LINES: i64 = 20_000;
const MAX_LOG_BYTES: i64 = 8 << 20;

/// Examples and required permissions of `report`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "report",
    group: Group::Look,
    place: 3,
    examples: &[("Collect diagnostics for a support request", "report zk")],
    needs: &[
        required("pods", "list", "the servers"),
        optional("pods/log", "get", "their logs"),
        optional(PORT_FORWARD, "get", WHY_PROBE),
        optional(PORT_FORWARD, "create", WHY_PROBE),
        optional("configmaps", "list", "intent, seal and settings"),
        optional(STATEFUL_SETS, "list", "their templates"),
        optional(DISKS, "list", "the disks"),
        optional("services", "list", "their addresses"),
        optional(BUDGETS, "list", "whether it limits a drain"),
        optional("events", "list", "what happened lately"),
    ],
    formats: &[],
};

/// Collect diagnostics for troubleshooting, in one file
///
/// Includes the ensemble's objects, events and history, the servers' logs and responses, and the output of
/// `status` and `check`. Secrets and values with password-like names are omitted. Review the file
/// before you share it.
#[derive(Args, Debug)]
#[command(about = "Collect diagnostics for troubleshooting", long_about)]
pub(crate) struct ReportArgs {
    /// Name of the ensemble [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    pub(crate) name: EnsembleName,
    /// Output file (a gzipped tar archive), directory, or - for standard output
    /// [default: NAME-report-TIME.tgz]
    #[arg(short = 'o', long, value_name = "FILE", value_hint = clap::ValueHint::FilePath)]
    file: Option<PathBuf>,
}

/// Collects and writes the report.
///
/// # Errors
/// The pods cannot be listed, the ensemble does not exist, or the file cannot be written.
pub(crate) async fn run(context: &Context<'_>, args: ReportArgs) -> Result<Exit, Error> {
    let (seen, history) = futures::join!(
        observe(context, &args.name, Depth::Diagnostics),
        history::entries(context.cluster, &args.name)
    );
    let seen = seen?;
    let now = Timestamp::from_second(seen.now).unwrap_or_default();
    let folder = format!("{}-report-{}", args.name, now.strftime("%Y%m%d-%H%M%S"));
    let (path, target) = output::destination(
        context.ui,
        args.file.unwrap_or_default(),
        &format!("{folder}.tgz"),
    )?;
    let report = Report {
        context,
        seen: &seen,
        archive: Archive::new(folder, seen.now.unsigned_abs()),
        missing: seen.missing_rights.clone(),
        faults: Vec::new(),
    };
    let bytes = report
        .collect(history)
        .await
        .map_err(|error| write_error(&path, error))?;
    if target == OutputKind::Stdout {
        context.ui.bytes(&bytes)?;
    } else {
        output::write(&path, target, &bytes).map_err(|error| write_error(&path, error))?;
        context.ui.status(&format!(
            "wrote {}: look through it before you send it",
            path.display()
        ));
    }
    Ok(Exit::Success)
}

/// A report under construction, with the items that could not be collected.
struct Report<'a> {
    context: &'a Context<'a>,
    seen: &'a Observed,
    archive: Archive,
    missing: Vec<Permission>,
    faults: Vec<String>,
}

impl Report<'_> {
    async fn collect(mut self, history: Result<Vec<HistoryEntry>, Fault>) -> io::Result<Vec<u8>> {
        self.add_health()?;
        self.add_versions().await?;
        self.add_history(history)?;
        self.add_objects().await?;
        let pods = self.seen.members.values();
        let pods: Vec<(ServerId, &Pod)> = pods
            .filter_map(|it| Some((it.id, it.pod.as_ref()?)))
            .collect();
        self.add_responses(&pods).await?;
        self.add_logs(&pods).await?;
        self.add_omissions()?;
        self.archive.finish()
    }

    /// Adds the output of `status` and `check`.
    fn add_health(&mut self) -> io::Result<()> {
        // The report is for others, so its fixes do not name this user's kubeconfig or context.
        let (health, wording) = (assess(self.seen), &Wording::default());
        let check = CheckView::new(self.seen, &health.summary, &review(self.seen), wording);
        let status = EnsembleStatus::new(self.seen, &health, wording);
        let wide = render(&status, &Format::Wide, true, false).map_err(io::Error::other)?;
        self.archive.text("status.txt", &wide)?;
        self.archive.json("status.json", &status)?;
        self.archive.json("check.json", &check)
    }

    async fn add_versions(&mut self) -> io::Result<()> {
        let server = self.context.cluster.version().await.unwrap_or_default();
        let versions = serde_json::json!({
            "kubectl-zk": env!("CARGO_PKG_VERSION"),
            "kubernetes": server["gitVersion"],
        });
        self.archive.yaml("versions.yaml", &versions)
    }

    fn add_history(&mut self, history: Result<Vec<HistoryEntry>, Fault>) -> io::Result<()> {
        let (cluster, name) = (self.context.cluster, &self.seen.name);
        match history {
            Ok(entries) if entries.is_empty() => {}
            Ok(entries) => {
                let view =
                    ChangeHistory::new(name, &cluster.namespace, entries, cluster.api_time());
                self.archive.json("history.json", &view)?;
            }
            Err(fault) => self.record_failure("list", "configmaps", &fault),
        }
        Ok(())
    }

    async fn add_objects(&mut self) -> io::Result<()> {
        for documents in object_dump::documents(self.context.cluster, self.seen).await {
            let kind = documents.resource.split('.').next().unwrap_or_default();
            match documents.list {
                Ok(list) => self.archive.yaml(&format!("objects/{kind}.yaml"), &list)?,
                Err(fault) => self.record_failure("list", documents.resource, &fault),
            }
        }
        Ok(())
    }

    async fn add_responses(&mut self, pods: &[(ServerId, &Pod)]) -> io::Result<()> {
        let dial = self.context.cluster.dial(&self.seen.namespace);
        let (context, seen) = (self.context, self.seen);
        // The end of some responses arrives a second late, so all servers are asked at once.
        let mut queries = Vec::new();
        for (id, pod) in pods {
            if let Probe::Forbidden(right) = &seen.members[id].probe {
                self.missing.push(right.clone());
                continue;
            }
            queries.extend(WORDS.map(|word| {
                let asker = FourLetterClient {
                    seen,
                    context,
                    server: Access::new(&*dial, *pod, context.cluster.patience.of(QUERY_TIMEOUT)),
                    id: *id,
                };
                async move { (id, word, asker.query(word).await) }
            }));
        }
        for (id, word, answer) in join_all(queries).await {
            match answer {
                Ok(answer) => {
                    let path = format!("servers/{id}/{}.txt", word.as_str());
                    self.archive
                        .text(&path, &String::from_utf8_lossy(&answer))?;
                }
                Err(error) => self.faults.push(error.message.unscoped()),
            }
        }
        Ok(())
    }

    /// Adds the logs of the current and any previous containers.
    async fn add_logs(&mut self, pods: &[(ServerId, &Pod)]) -> io::Result<()> {
        for (id, pod) in pods {
            for previous in [false, true] {
                let container = Container {
                    pod: &pod.name,
                    name: &pod.container,
                };
                let tail = Tail {
                    lines: MAX_LOG_LINES,
                    bytes: MAX_LOG_BYTES,
                    since: None,
                    previous,
                };
                let before = if previous { "-previous" } else { "" };
                match logs::log(self.context.cluster, container, tail).await {
                    Ok(log) => self.archive.text(&format!("logs/{id}{before}.log"), &log)?,
                    Err(Fault::Server { code: 400, .. }) if previous => {}
                    Err(fault) => self.record_failure("get", "pods/log", &fault),
                }
            }
        }
        Ok(())
    }

    fn record_failure(&mut self, right: &str, resource: &str, fault: &Fault) {
        if fault.is_forbidden() {
            self.missing.push(Permission::new(right, resource));
        } else {
            self.faults.push(format!("{resource}: {fault}"));
        }
    }

    /// Lists the omissions in `missing.txt` for the recipient, and as warnings for the sender.
    fn add_omissions(&mut self) -> io::Result<()> {
        let mut missing = std::mem::take(&mut self.faults);
        if !self.missing.is_empty() {
            missing.push(missing_permissions_hint(std::mem::take(&mut self.missing)));
        }
        for text in &missing {
            self.context.ui.warning(text);
        }
        if missing.is_empty() {
            Ok(())
        } else {
            self.archive
                .text("missing.txt", &(missing.join("\n") + "\n"))
        }
    }
}
