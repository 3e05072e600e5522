//! `apply`: creates or changes ensembles so that they match their files.
//! It has the flags, and reads the environment variables for the Helm chart and `--release`.
//! `apply::workflow` does the work, and `apply::flags::ensemble_file` reads the files.

use std::path::PathBuf;

use clap::Args;

use crate::apply::flags::ensemble_file;
use crate::apply::flags::ensemble_file::EnsembleFile;
use crate::apply::workflow::options::ApplyFlags;
use crate::apply::workflow::outcome;
use crate::apply::workflow::permissions::APPLY_NEEDS;
use crate::apply::workflow::rounds;
use crate::apply::workflow::targets;
use crate::backup::workflow::schedule::copied_job;
use crate::cluster::api_client::env::Env;
use crate::cluster::observe::minimal_pod_observation;
use crate::engine::Context;
use crate::engine::invocation::Invocation;
use crate::engine::plan_output::naming;
use crate::engine::plan_output::print_view;
use crate::engine::service_address::where_clients_connect;
use crate::ensemble::declaration::Action;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::text::wording::Notation;
use crate::ui::Format;
use crate::view::steps::StepsView;

/// The environment variable that the chart sets to the ensemble's name. Hints then name its values.
const CHART_VARIABLE: &str = "KUBECTL_ZK_CHART";

/// The default of `--release`.
const RELEASE_VARIABLE: &str = "KUBECTL_ZK_RELEASE";

/// Examples and required permissions of `apply`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "apply",
    group: Group::Change,
    place: 0,
    examples: &[
        (
            "Create or change the ensemble of a file",
            "apply -f zk.yaml",
        ),
        (
            "Show the steps without running them",
            "apply -f zk.yaml --dry-run",
        ),
        (
            "Apply a directory from a pipeline, and never start without data",
            "apply -f ensembles --yes --bootstrap=false",
        ),
    ],
    needs: needs![APPLY_NEEDS, RECORD_CHANGE],
    formats: STEP_FORMATS,
};

/// Create or change an ensemble so that it matches a file
///
/// Changes size, settings, disks, TLS, users, backups and monitoring in a safe order, recreates missing
/// objects, and renews the certificates that are due. It fails if clients cannot work. A field that is
/// removed returns to its default. An unchanged file restarts nothing. If interrupted, run the same
/// command again to continue.
#[derive(Args, Debug)]
pub(crate) struct ApplyArgs {
    /// Ensemble file, directory of such files, or - for standard input (can be repeated)
    #[arg(short = 'f', long, required = true, value_name = "FILE", value_hint = clap::ValueHint::AnyPath)]
    filename: Vec<PathBuf>,
    /// Also read the subdirectories of a directory
    #[arg(short = 'R', long)]
    recursive: bool,
    #[command(flatten)]
    flags: ApplyFlags,
    /// Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
}

/// Applies each document. As in kubectl, one that fails does not keep back the others.
pub(crate) async fn run(invocation: &Invocation<'_>, mut args: ApplyArgs) -> Result<Exit, Error> {
    let env = Env::from_process();
    if let Some(name) = env.any(&[CHART_VARIABLE])
        && let Ok(context) = invocation.context().await
    {
        copied_job::check_apply(&context, name)?;
    }
    args.flags.release = args
        .flags
        .release
        .or(env.any(&[RELEASE_VARIABLE]).map(str::to_owned));
    let files = ensemble_file::read(&args.filename, args.recursive);
    if let Err(error) = &files
        && let Some(name) = env.any(&[CHART_VARIABLE]).and_then(|it| it.parse().ok())
        && !args.flags.is_dry_run()
        && let Ok(context) = invocation.context().await
    {
        Box::pin(outcome::after_failure(
            &context,
            &args.flags,
            &name,
            error,
            false,
            &mut Vec::new(),
        ))
        .await;
    }
    let files = files?;
    let Context { ui, cluster } = invocation.context().await?;
    let targets = targets::locate(cluster, invocation.connection.namespace.as_deref(), files)?;
    let mut exit = Exit::Success;
    for (index, (cluster, file)) in targets.iter().enumerate() {
        if 0 < index && matches!(args.output, Format::Yaml) {
            ui.data("---\n")?;
        }
        ui.skip_repeated_warnings();
        let context = &Context { ui, cluster };
        let result = Box::pin(apply(context, file, &args)).await;
        context.record_end(
            &file.name,
            result.as_ref().map_or_else(Error::exit, |()| Exit::Success),
        );
        let Err(error) = result else { continue };
        if index + 1 == targets.len()
            || matches!(
                error.kind,
                Kind::Interrupted | Kind::Terminated | Kind::BrokenPipe
            )
        {
            return Err(error);
        }
        let error = error.with_role_for(&VERB);
        error.print(ui);
        exit = error.exit();
    }
    Ok(exit)
}

async fn apply(context: &Context<'_>, file: &EnsembleFile, args: &ApplyArgs) -> Result<(), Error> {
    let notation = match Env::from_process().any(&[CHART_VARIABLE]) {
        Some(_) => Notation::Chart,
        None => Notation::File,
    };
    context.ui.reword(|it| {
        it.namespace = Some(context.cluster.namespace.clone());
        it.notation = notation;
    });
    let (changes, result) = Box::pin(rounds::run(
        context,
        file,
        &args.flags,
        naming(&args.output),
    ))
    .await;
    let subject = format!("ensemble/{}", file.name);
    // The workflows that change the servers have recorded their own steps.
    let others = changes.iter().filter(|it| it.subject != subject);
    for change in others.filter(|_| !args.flags.is_dry_run()) {
        context.record_step(&file.name, change);
    }
    let word = match changes.first() {
        None => "unchanged",
        Some(first) if first.action == Action::Create && first.subject == subject => "created",
        Some(_) => "configured",
    };
    let failure = result.as_ref().err().map(|it| context.ui.word(it));
    let mut view = StepsView::done(&file.name, &context.cluster.namespace, changes, failure);
    view.dry_run = args.flags.is_dry_run();
    let is_wanted = match args.output {
        Format::Json | Format::Yaml => true,
        _ => result.is_ok() && (view.dry_run || !args.output.is_human_readable()),
    };
    let printed = if is_wanted {
        print_view(context, &args.output, &view)
    } else {
        Ok(())
    };
    result.and(printed)?;
    let summary = format!("{subject} {word}{}", args.flags.dry_run.suffix());
    if args.output.is_human_readable() {
        context.ui.data(&(summary + "\n"))?;
    } else {
        context.ui.status(&summary);
    }
    if word == "created"
        && !view.dry_run
        && let Ok((Intent::Known(ensemble), ..)) =
            minimal_pod_observation::intent(context.cluster, &file.name).await
    {
        context
            .ui
            .status(&where_clients_connect(context, &ensemble)?);
    }
    Ok(())
}
