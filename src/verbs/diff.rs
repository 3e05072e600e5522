//! `diff`: compares an ensemble's desired state with its actual objects to show drift, or previews
//! an update or an ensemble file (`-f`). `cluster::change::compare` compares the objects, and
//! `apply::workflow::survey` the files.

use std::path::PathBuf;

use clap::Args;

use crate::apply::flags::ensemble_file;
use crate::apply::flags::ensemble_file::EnsembleFile;
use crate::apply::plan::Stage;
use crate::apply::view::DiffView;
use crate::apply::workflow::lookup::observe;
use crate::apply::workflow::permissions::SURVEY_NEEDS;
use crate::apply::workflow::survey::Mode;
use crate::apply::workflow::survey::Survey;
use crate::apply::workflow::targets;
use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::Compared;
use crate::cluster::change::compare::State;
use crate::cluster::change::compare::compare_with;
use crate::cluster::change::disk_move::compare_disks;
use crate::cluster::fault::Fault;
use crate::cluster::observe::access_review;
use crate::engine::Context;
use crate::engine::ensemble_lookup::missing_permissions_hint;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::invocation::Invocation;
use crate::engine::plan_output::naming;
use crate::engine::plan_output::print_view;
use crate::engine::policy_detection::with_updated_policy_mode;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::diff::Naming;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::apply_to_intent::apply_update;
use crate::flags::disks::DiskFlags;
use crate::flags::update::Unset;
use crate::flags::update::UpdateFlags;
use crate::flags::value_parsers;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::text::text;
use crate::text::wording::Notation;
use crate::ui::Format;
use crate::ui::render;
use crate::workflow::credentials::required_secrets;

/// Examples and required permissions of `diff`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "diff",
    group: Group::Look,
    place: 3,
    examples: &[
        ("Show changes made by others (drift)", "diff zk"),
        (
            "Show what an update would change",
            "diff zk --image docker.io/library/zookeeper:3.9.7",
        ),
        ("Show what applying a file would change", "diff -f zk.yaml"),
    ],
    needs: &[
        required("pods", "list", "the servers"),
        required("configmaps", "list", "the intent"),
        required(STATEFUL_SETS, "list", "the existing servers"),
        required(DISKS, "list", "whether everything can be seen"),
        required("services", "list", "whether everything can be seen"),
        required(BUDGETS, "list", "whether everything can be seen"),
        optional(
            NETWORK_POLICIES,
            "get",
            "its current state, with --network-policy",
        ),
    ],
    formats: STEP_FORMATS,
};

/// `diff -f`, which reads all that `apply` reads.
pub(crate) const WITH_FILE: VerbSpec = VerbSpec::subcommand("apply.diff", SURVEY_NEEDS);

/// Compare an ensemble's objects with its desired state, including changes made by others
///
/// With flags, shows what `update` with the same flags would change. Exits with 0 if nothing differs and with 1 if something
/// does, like `kubectl diff`. With -f, shows what `apply` would change, and an error exits with more than 1.
#[derive(Args, Debug)]
#[command(
    about = "Compare an ensemble's objects with its desired state",
    long_about
)]
pub(crate) struct DiffArgs {
    /// Name of the ensemble [default: those of the files, or else the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    pub(crate) name: EnsembleName,
    /// Ensemble file, directory of such files, or - for standard input (can be repeated)
    #[arg(short = 'f', long, conflicts_with = "name", value_name = "FILE", value_hint = clap::ValueHint::AnyPath)]
    pub(crate) filename: Vec<PathBuf>,
    /// Also read the subdirectories of a directory
    #[arg(short = 'R', long, conflicts_with = "name")]
    recursive: bool,
    #[command(flatten)]
    change: UpdateFlags,
    #[command(flatten)]
    disks: DiskFlags,
    /// Reset a flag to its default (can be repeated)
    #[arg(long, value_enum, value_name = "FLAG")]
    unset: Vec<Unset>,
    /// Output format: table, json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
}

pub(crate) fn spec(args: &DiffArgs) -> &'static VerbSpec {
    if args.filename.is_empty() {
        &VERB
    } else {
        &WITH_FILE
    }
}

pub(crate) async fn dispatch(invocation: &Invocation<'_>, args: DiffArgs) -> Result<Exit, Error> {
    if args.filename.is_empty() {
        return Box::pin(run(&invocation.context().await?, args)).await;
    }
    let namespace = invocation.connection.namespace.as_deref();
    let result =
        async { Box::pin(diff_files(&invocation.context().await?, namespace, &args)).await };
    // As in kubectl, exit code 1 means only that something differs.
    result.await.map_err(|error| match error.exit() {
        Exit::Failure => Error {
            kind: Kind::Usage,
            ..error
        },
        _ => error,
    })
}

async fn diff_files(
    context: &Context<'_>,
    namespace: Option<&str>,
    args: &DiffArgs,
) -> Result<Exit, Error> {
    if args.change != UpdateFlags::default()
        || !args.unset.is_empty()
        || args.disks.storage_class.is_some()
    {
        return Err(Error::new(
            Kind::Usage,
            "-f cannot be combined with flags that change a setting",
        )
        .hint("put the setting into the file"));
    }
    let files = ensemble_file::read(&args.filename, args.recursive)?;
    let (ui, mut exit) = (context.ui, Exit::Success);
    for (index, (cluster, file)) in targets::locate(context.cluster, namespace, files)?
        .iter()
        .enumerate()
    {
        ui.reword(|it| {
            it.namespace = Some(cluster.namespace.clone());
            it.notation = Notation::File;
        });
        let context = &Context { ui, cluster };
        let view = Box::pin(diff_file(context, file, naming(&args.output))).await?;
        if 0 < index && matches!(args.output, Format::Yaml) {
            ui.data("---\n")?;
        }
        print_view(context, &args.output, &view)?;
        if view.differs() {
            exit = Exit::Failure;
        }
    }
    Ok(exit)
}

async fn diff_file(
    context: &Context<'_>,
    file: &EnsembleFile,
    naming: Naming,
) -> Result<DiffView, Error> {
    let survey = Survey::take(
        context,
        file,
        observe(context, &file.name).await?,
        Mode::default(),
    )
    .await?;
    let mut intent = survey
        .origin()
        .changes(&survey.declaration.ensemble, naming);
    intent.retain(|it| it.field != "founders");
    let mut objects = Vec::new();
    if survey.seen.is_some() && survey.stages.contains(&Stage::Update) {
        objects = compare(context, &survey.settings(), naming, None).await?;
        objects.retain(|it| it.state != State::Differs || !it.fields.is_empty());
    }
    // A creation or an unfinished change has no field that shows it.
    let unlisted = survey
        .stages
        .iter()
        .filter(|it| **it == Stage::Create || intent.is_empty());
    let changes = unlisted
        .map(|it| survey.describe(*it, naming))
        .chain(
            survey
                .repairs()
                .into_iter()
                .filter(|it| objects.iter().all(|shown| shown.object != it.subject)),
        )
        .chain(survey.upkeep().cloned())
        .collect();
    Ok(DiffView::of_file(
        &file.name,
        &context.cluster.namespace,
        intent,
        objects,
        changes,
    ))
}

/// Prints the differences, and exits with a failure if there are any.
pub(crate) async fn run(context: &Context<'_>, args: DiffArgs) -> Result<Exit, Error> {
    if !args.filename.is_empty() {
        return Box::pin(diff_files(context, None, &args)).await;
    }
    let seen = require_managed(context, &args.name, "diff").await?;
    let Some(current) = seen.ensemble() else {
        let text = format!("the intent of ensemble {} cannot be read", args.name);
        return Err(Error::new(Kind::Refused, text));
    };
    if seen.updating {
        let status = command!("kubectl zk status {}", seen.name);
        context.ui.warning(&text!(
            "an update is not finished, so objects may still have the earlier settings; to see \
             how to continue or go back: {}",
            status
        ));
    }
    let detection = args
        .change
        .policy_detection(current.network_policy, PolicyDetection::None);
    let mut desired = apply_update(current.clone(), args.change, &args.unset, &args.disks)?;
    seen.take_back_implied(&mut desired);
    let desired = with_updated_policy_mode(context, desired, detection).await?;
    let desired = required_secrets::with_current_users(context, current, desired).await?;
    let naming = naming(&args.output);
    let unchanged = (desired == *current).then_some(&seen);
    let mut compared = compare(context, &desired, naming, unchanged).await?;
    if args.disks.replace_disks || seen.is_moving_disks() {
        compared.extend(compare_disks(context.cluster, &desired).await?);
    }
    let shows = |it: &Compared| it.state != State::Differs || !it.fields.is_empty();
    let compared = compared.into_iter().filter(shows).collect();
    let view = DiffView::new(&seen, current.changes(&desired, naming), compared);
    let differs = view.differs();
    context.ui.data(&render(
        &view,
        &args.output,
        context.ui.headers(),
        context.ui.table_style(),
    )?)?;
    if differs {
        Ok(Exit::Failure)
    } else {
        Ok(Exit::Success)
    }
}

/// Compares by server-side dry run. That needs write permissions, so without them it falls back to
/// reading the objects, which cannot foresee admission. `unchanged` is the ensemble if it has these settings.
async fn compare(
    context: &Context<'_>,
    desired: &Ensemble,
    naming: Naming,
    unchanged: Option<&Observed>,
) -> Result<Vec<Compared>, Fault> {
    let asked = compare_with(
        context.cluster,
        desired,
        CompareMethod::DryRun { force: true },
        naming,
    );
    match Box::pin(asked).await {
        Err(fault) if fault.is_forbidden() => {
            let policies = ("networking.k8s.io", "networkpolicies");
            if desired.network_policy
                && !access_review::may(
                    context.cluster,
                    "get",
                    policies,
                    Some(desired.name.to_string()),
                )
                .await?
            {
                context
                    .ui
                    .warning(&missing_permissions_hint(vec![Permission::new(
                        "get",
                        NETWORK_POLICIES,
                    )]));
            }
            let mut all = Box::pin(compare_with(
                context.cluster,
                desired,
                CompareMethod::Reading,
                naming,
            ))
            .await?;
            for Compared { object, fields, .. } in &mut all {
                fields.retain(|it| {
                    it.have == "<none>"
                        || !unchanged
                            .is_some_and(|seen| seen.is_rewritten_by_admission(object, &it.field))
                });
            }
            Ok(all)
        }
        asked => asked,
    }
}
