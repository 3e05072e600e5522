//! `monitoring`: prints the scrape configuration, the alerts and the dashboard for an ensemble.
//! It warns of objects that no Prometheus would select. `tools::view::monitoring` builds them.

use std::collections::BTreeSet;

use clap::Args;
use clap::ValueEnum;

use crate::cluster::Fault;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::manifest_output;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed::Intent;
use crate::ensemble::settings::access::METRICS;
use crate::ensemble::settings::values;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::value_parsers;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::text::text;
use crate::tools::cluster::prometheus_selectors::SELECTED_KINDS;
use crate::tools::cluster::prometheus_selectors::prometheus_matches;
use crate::tools::view::monitoring::dashboard;
use crate::tools::view::monitoring::objects;
use crate::tools::view::monitoring::rules;
use crate::tools::view::monitoring::scrape;
use crate::tools::workflow::monitoring;
use crate::ui::Format;
use crate::ui::format::serialize;

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "monitoring",
    group: Group::Look,
    place: 4,
    examples: &[
        (
            "Set up monitoring with kube-prometheus-stack",
            "monitoring zk --label release=prometheus | kubectl apply -f -",
        ),
        (
            "Print the alerts for a plain Prometheus",
            "monitoring zk --for prometheus-rules",
        ),
        (
            "Print the dashboard to import into Grafana",
            "monitoring zk --for grafana",
        ),
    ],
    needs: &[
        required("configmaps", "get", "the ensemble's settings"),
        optional("secrets", "get", "the dates of the certificates, with TLS"),
    ],
    formats: STEP_FORMATS,
};

/// Print alerts and a dashboard, with the configuration that scrapes their metrics
///
/// Prints a PodMonitor, a PrometheusRule and a ConfigMap for Grafana's sidecar, to pipe into `kubectl apply -f -`.
/// The rules stay valid when the ensemble is scaled.
#[derive(Args, Debug)]
#[command(about = "Print alerts and a dashboard", long_about)]
pub(crate) struct MonitoringArgs {
    /// Name of the ensemble [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    pub(crate) name: EnsembleName,
    /// Print a plain file instead of the objects
    #[arg(long = "for", value_enum, value_name = "FILE-KIND")]
    file: Option<PlainFile>,
    /// Add a label by which Prometheus selects the objects; can be repeated
    #[arg(long = "label", value_name = "KEY=VALUE", value_parser = label, conflicts_with = "file")]
    labels: Vec<(String, String)>,
    /// Output format of the objects: json, name, jsonpath=…, custom-columns=… [default: yaml]
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum PlainFile {
    /// A rule file for Prometheus
    PrometheusRules,
    /// A scrape configuration for Prometheus
    PrometheusScrape,
    /// A dashboard for Grafana
    Grafana,
}

fn label(text: &str) -> Result<(String, String), String> {
    let (key, value) = values::label(text)?;
    Ok((key, value.ok_or("expected KEY=VALUE")?))
}

pub(crate) async fn run(context: &Context<'_>, args: MonitoringArgs) -> Result<Exit, Error> {
    let (ui, name, namespace) = (context.ui, &args.name, &context.cluster.namespace);
    manifest_output::check(&args.output)?;
    if args.file.is_some() && !matches!(args.output, Format::Table | Format::Json | Format::Yaml) {
        return Err(args.output.unsupported_error("json,yaml").into());
    }
    let ensemble = read_intent(context, name).await?;
    if ensemble.has_metrics_disabled() {
        let update = context.look_up_advice(name, &METRICS.enable("true")).await;
        let text = format!("ensemble {name} has no metrics for Prometheus to scrape");
        return Err(Error::new(Kind::Refused, text)
            .hint(text!("to turn them on, with a rolling restart: {}", update)));
    }
    let has_rules = matches!(args.file, None | Some(PlainFile::PrometheusRules));
    let certificate_expiry = if has_rules && ensemble.security.tls.is_on() {
        certificate_expiry(context, name).await?
    } else {
        None
    };
    let target = monitoring::alert_target(namespace, &ensemble, certificate_expiry);
    monitoring::warn_of_obstacles(context, &ensemble).await;
    let file = match args.file {
        Some(PlainFile::PrometheusRules) => rules::rule_file(&target),
        Some(PlainFile::PrometheusScrape) => scrape::scrape_file(namespace, name),
        Some(PlainFile::Grafana) => dashboard::model(&target),
        None => {
            let labels = objects::object_labels(name, &args.labels);
            check_selection(context, &labels).await;
            ui.data(&manifest_output::render_documents(
                &objects::monitoring_documents(name, &target, &labels),
                &args.output,
                ui.headers(),
            )?)?;
            return Ok(Exit::Success);
        }
    };
    ui.data(&match (args.output, args.file) {
        (Format::Json, _) | (Format::Table, Some(PlainFile::Grafana)) => serialize::json(&file)?,
        _ => serialize::yaml(&file)?,
    })?;
    Ok(Exit::Success)
}

async fn read_intent(context: &Context<'_>, name: &EnsembleName) -> Result<Ensemble, Error> {
    let refusal = |why: &str, hint: Suggestion| {
        Error::new(
            Kind::Refused,
            format!("cannot print the monitoring of ensemble {name}: {why}"),
        )
        .hint(hint)
    };
    match minimal_pod_observation::intent(context.cluster, name)
        .await?
        .0
    {
        Intent::Known(ensemble) => Ok(*ensemble),
        Intent::Unreadable(why) => Err(refusal(&why, command!("kubectl zk status {}", name))),
        Intent::Absent => Err(match Box::pin(observe_pods(context.cluster, name)).await {
            Ok(Some(_)) => refusal(
                "kubectl zk does not manage it, so its labels and its metrics port are unknown",
                command!("kubectl zk top {}", name).purpose("for a live view"),
            ),
            _ => not_found_for_verb(context, name, VERB.needs).await,
        }),
    }
}

/// Warns if the expiry is unknown.
async fn certificate_expiry(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Option<i64>, Error> {
    let (expiry, why) = match monitoring::certificate_expiry(context, name).await {
        Ok(expiry) => (expiry, "no Secret has a certificate"),
        Err(fault) if fault.is_forbidden() => (None, "this right is missing: get secrets"),
        Err(fault) => return Err(fault.into()),
    };
    if expiry.is_none() {
        context.ui.warning(&format!(
            "the rules lack the alert for expiring certificates, because {why}"
        ));
    }
    Ok(expiry)
}

/// Warns of objects that no Prometheus would select, because prometheus-operator ignores those silently.
async fn check_selection(context: &Context<'_>, labels: &Labels) {
    let ui = context.ui;
    let all = match prometheus_matches(context.cluster, labels).await {
        Ok(all) => all,
        // The API server answers for an unknown group with plain text instead of a Status.
        Err(Fault::NotFound { .. } | Fault::Server { code: 404, .. }) => {
            ui.warning("this cluster has no Prometheus resource of prometheus-operator");
            return ui.hint(
                "--for prometheus-scrape, --for prometheus-rules and --for grafana print plain \
                 files",
            );
        }
        Err(_) => {
            return ui.status(
                "it is unknown whether a Prometheus selects these objects, because the Prometheus \
                 objects of all namespaces cannot be listed",
            );
        }
    };
    let mut hints: BTreeSet<String> = BTreeSet::new();
    for (kind, prefix) in SELECTED_KINDS {
        let candidates = || all.iter().filter(|it| it.kind == kind);
        let best = candidates()
            .filter(|it| it.labels_match && it.namespace_matches != Some(false))
            .max_by_key(|it| it.namespace_matches);
        if let Some(it) = best {
            let condition = it.namespace_matches.map_or(
                " if it selects this namespace, whose labels cannot be read",
                |_| "",
            );
            ui.status(&format!(
                "Prometheus {} selects the {kind}{condition}",
                it.prometheus
            ));
            continue;
        }
        ui.warning(&format!("no Prometheus would select the {kind}"));
        hints.extend(candidates().map(|it| {
            let prometheus = &it.prometheus;
            match &it.missing_labels {
                _ if it.namespace_matches == Some(false) => format!(
                    "the {prefix}NamespaceSelector of Prometheus {prometheus} excludes this \
                     namespace"
                ),
                Some(missing) => {
                    let flags: Vec<String> = missing
                        .iter()
                        .map(|(key, value)| format!("--label {key}={value}"))
                        .collect();
                    format!("for Prometheus {prometheus}, add {}", flags.join(" "))
                }
                None => {
                    format!("the {prefix}Selector of Prometheus {prometheus} excludes these labels")
                }
            }
        }));
    }
    for hint in hints {
        ui.hint(&hint);
    }
}
