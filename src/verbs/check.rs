//! `check`: reports the result of every health check, including those that pass.
//! With `--pre`, it runs `workflow::create::preflight` instead. The checks are in `health::checks`,
//! and the output is in `view::check`.

use clap::Args;
use tokio::sync::oneshot;

use crate::engine::Context;
use crate::engine::member_lookup;
use crate::engine::observation_for_reports::Depth;
use crate::engine::observation_for_reports::observe_and_share;
use crate::engine::server_log::down_server_warnings;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::fail_on::ExitCodeFlags;
use crate::flags::preflight::PreflightFlags;
use crate::flags::value_parsers;
use crate::health::assess;
use crate::health::rule_outcomes::Outcome;
use crate::health::rule_outcomes::review;
use crate::rights::requirement::HEALTH_NEEDS;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Format;
use crate::ui::View;
use crate::ui::render;
use crate::view::check::CheckView;
use crate::workflow::admission::helper_pods;
use crate::workflow::admission::restarted_pods;
use crate::workflow::create::preflight::run_checks;

/// Examples and required permissions of `check`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "check",
    group: Group::Look,
    place: 1,
    examples: &[
        ("Show which checks pass and which fail", "check zk"),
        (
            "Show every check with its value and threshold",
            "check zk -o wide",
        ),
        (
            "Fail a pipeline on a warning or a critical finding",
            "check zk --fail-on warning",
        ),
        (
            "Run the preflight checks of `create` with these settings",
            "check zk --pre --replicas 5 --storage-class fast",
        ),
    ],
    needs: HEALTH_NEEDS,
    formats: &["wide", "json", "yaml", "jsonpath=", "custom-columns="],
};

/// Check an ensemble, and show the checks that have not passed
///
/// Covers more than `status`: disks, open files, slow writes, elections, and risky settings. A
/// group whose checks are all ok or skipped is shown as one line, unless you add -o wide.
#[derive(Args, Debug)]
#[command(about = "Check an ensemble", long_about)]
pub(crate) struct CheckArgs {
    /// Name of the ensemble [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_or_member)]
    pub(crate) name: Option<EnsembleName>,
    /// Run the preflight checks of `create` without creating anything; accepts the flags of
    /// `create` that describe an ensemble
    #[arg(long, requires = "name")]
    pre: bool,
    /// Run df and du in each server's pod, even if its data takes less than half of its disk; needs pods/exec
    #[arg(long, conflicts_with = "pre")]
    df: bool,
    #[command(flatten)]
    planned: PreflightFlags,
    /// Output format: table, wide, json, yaml, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
    #[command(flatten)]
    fails: ExitCodeFlags,
}

/// Checks an ensemble. With `--pre`, runs the preflight checks of `create` instead.
pub(crate) async fn run(context: &Context<'_>, args: CheckArgs) -> Result<Exit, Error> {
    let name = match args.name {
        Some(name) => name,
        None => member_lookup::sole_ensemble(context).await?,
    };
    if args.pre {
        let view = Box::pin(run_checks(context, &name, args.planned.0)).await?;
        return show(
            context,
            &view,
            &args.output,
            args.fails.fails_preflight(&view),
        );
    }
    let (sender, servers) = oneshot::channel();
    let depth = Depth::Volumes { always: args.df };
    let trials = async {
        let servers = servers.await.ok()?;
        Some(futures::join!(
            Box::pin(restarted_pods::try_restart(context, &servers)),
            Box::pin(helper_pods::try_existing(context, &servers))
        ))
    };
    let (seen, trials) = futures::join!(
        Box::pin(observe_and_share(context, &name, depth, Some(sender))),
        trials
    );
    let mut seen = seen?;
    (
        seen.inspection.next_pod_trial,
        seen.inspection.helper_trials,
    ) = trials.unwrap_or_default();
    let (reviewed, mut health) = (review(&seen), assess(&seen));
    let found = reviewed.iter().filter_map(|it| match &it.outcome {
        Outcome::Found(findings) => Some(findings.clone()),
        _ => None,
    });
    health.findings = found.flatten().collect();
    let view = CheckView::new(&seen, &health.summary, &reviewed, &context.ui.wording());
    let view = if args.output.is_human_readable() {
        view.with_log(&down_server_warnings(context, &seen, &health.findings).await)
    } else {
        view
    };
    show(
        context,
        &view,
        &args.output,
        args.fails.fails_health(&health),
    )
}

fn show(
    context: &Context<'_>,
    view: &impl View,
    output: &Format,
    fails: bool,
) -> Result<Exit, Error> {
    context.print_api_warnings();
    let text = render(view, output, context.ui.headers(), context.ui.table_style())?;
    context.ui.data(&text)?;
    Ok(if fails {
        Exit::Unhealthy
    } else {
        Exit::Success
    })
}
