//! `diff`: compares an ensemble's desired state with its actual objects.

use clap::Args;

use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::Compared;
use crate::cluster::change::compare::State;
use crate::cluster::fault::Fault;
use crate::engine::Context;
use crate::engine::ensemble_lookup::missing_permissions_hint;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::policy_detection::with_updated_policy_mode;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Permission;
use crate::ensemble::intent::network_policy::PolicyDetection;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::apply_to_intent::apply_update;
use crate::flags::create::Unset;
use crate::flags::create::UpdateFlags;
use crate::flags::disks::DiskFlags;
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
use crate::ui::Format;
use crate::ui::render;
use crate::view::diff::DiffView;
use crate::workflow::security::required_secrets;

/// Examples and required permissions of `diff`.
pub const VERB: VerbSpec = VerbSpec {
    name: "diff",
    group: Group::Look,
    place: 3,
    examples: &[
        ("Show changes made by others (drift)", "diff zk"),
        (
            "Show what an update would change",
            "diff zk --image docker.io/library/zookeeper:3.9.7",
        ),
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

/// Compare an ensemble's objects with its desired state, including changes made by others
///
/// With flags, shows what `update` with the same flags would change. Exits with 0 if nothing differs and with 1 if something
/// does, like `kubectl diff`.
#[derive(Args, Debug)]
pub struct DiffArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble_or_member)]
    pub name: EnsembleName,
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

/// Prints the differences, and exits with a failure if there are any.
pub async fn run(context: &Context<'_>, args: DiffArgs) -> Result<Exit, Error> {
    let seen = require_managed(context, &args.name, "diff").await?;
    let Some(current) = seen.ensemble() else {
        let text = format!("the intent of ensemble {} cannot be read", args.name);
        return Err(Error::new(Kind::Refused, text));
    };
    let detection = args
        .change
        .policy
        .detection(current.network_policy, PolicyDetection::None);
    let desired = apply_update(current.clone(), args.change, &args.unset, &args.disks)?;
    let desired = with_updated_policy_mode(context, desired, detection).await?;
    let desired = required_secrets::with_current_users(context, current, desired).await?;
    let mut compared = compare(context, &desired).await?;
    if args.disks.replace_disks || seen.is_moving_disks() {
        compared.extend(context.cluster.compare_disks(&desired).await?);
    }
    let shows = |it: &Compared| it.state != State::Differs || !it.fields.is_empty();
    let compared = compared.into_iter().filter(shows).collect();
    let view = DiffView::new(&seen, current.differences(&desired), compared);
    let differs = view.differs();
    context.ui.data(&render(
        &view,
        &args.output,
        true,
        context.ui.table_style(),
    )?)?;
    if differs {
        Ok(Exit::Failure)
    } else {
        Ok(Exit::Success)
    }
}

/// Compares by server-side dry run. That needs write permissions, so without them it falls back to
/// reading the objects.
async fn compare(context: &Context<'_>, desired: &Ensemble) -> Result<Vec<Compared>, Fault> {
    let asked = context
        .cluster
        .compare(desired, CompareMethod::DryRun { force: true });
    match Box::pin(asked).await {
        Err(fault) if fault.is_forbidden() => {
            let policies = ("networking.k8s.io", "networkpolicies");
            if desired.network_policy
                && !context
                    .cluster
                    .may("get", policies, Some(desired.name.to_string()))
                    .await?
            {
                context
                    .ui
                    .warning(&missing_permissions_hint(vec![Permission::new(
                        "get",
                        NETWORK_POLICIES,
                    )]));
            }
            Box::pin(context.cluster.compare(desired, CompareMethod::Reading)).await
        }
        asked => asked,
    }
}
