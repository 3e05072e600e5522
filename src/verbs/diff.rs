//! `diff`: compares an ensemble's desired state with its actual objects.

use clap::Args;

use crate::cluster::change::compare::By;
use crate::cluster::change::compare::Compared;
use crate::cluster::change::compare::State;
use crate::cluster::fault::Fault;
use crate::engine::Context;
use crate::engine::target::ours;
use crate::engine::target::unseen;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Right;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::ensemble::Change;
use crate::flags::ensemble::Unset;
use crate::flags::merge::over;
use crate::flags::parse;
use crate::rights::need::BUDGETS;
use crate::rights::need::DISKS;
use crate::rights::need::POLICIES;
use crate::rights::need::SETS;
use crate::rights::need::fails;
use crate::rights::need::less;
use crate::rights::verb::Group;
use crate::rights::verb::STEPS;
use crate::rights::verb::Verb;
use crate::ui::Format;
use crate::ui::render;
use crate::view::diff::DiffView;

/// Examples and required permissions of `diff`.
pub const VERB: Verb = Verb {
    name: "diff",
    group: Group::Look,
    place: 3,
    examples: &[
        ("Drift: what others have changed", "diff zk"),
        (
            "What an update would change",
            "diff zk --image docker.io/library/zookeeper:3.9.7",
        ),
    ],
    needs: &[
        fails("pods", "list", "the servers"),
        fails("configmaps", "list", "the intent"),
        fails(SETS, "list", "the existing servers"),
        fails(DISKS, "list", "whether everything can be seen"),
        fails("services", "list", "whether everything can be seen"),
        fails(BUDGETS, "list", "whether everything can be seen"),
        less(POLICIES, "get", "its current state, with --network-policy"),
    ],
    formats: STEPS,
};

/// Show how an ensemble's objects differ from its intent, including changes made by others
///
/// With flags, shows what `update` with the same flags would change. Exits with 0 if nothing differs and with 1 if something
/// does, like `kubectl diff`.
#[derive(Args, Debug)]
pub struct DiffArgs {
    /// The ensemble
    #[arg(value_parser = parse::ensemble)]
    pub name: EnsembleName,
    #[command(flatten)]
    change: Change,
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
    let seen = ours(context, &args.name, "diff").await?;
    let Some(have) = seen.ensemble() else {
        let text = format!("the intent of ensemble {} cannot be read", args.name);
        return Err(Error::new(Kind::Refused, text));
    };
    let desired = over(have.clone(), args.change, &args.unset)?;
    let compared = compare(context, &desired).await?;
    let shows = |it: &Compared| it.state != State::Differs || !it.fields.is_empty();
    let compared = compared.into_iter().filter(shows).collect();
    let view = DiffView::new(&seen, have.differences(&desired), compared);
    let differs = view.differs();
    context
        .ui
        .data(&render(&view, &args.output, true, context.ui.paper())?)?;
    if differs {
        Ok(Exit::Failure)
    } else {
        Ok(Exit::Success)
    }
}

/// Compares by server-side dry run. That needs write permissions, so without them it falls back to
/// reading the objects.
async fn compare(context: &Context<'_>, desired: &Ensemble) -> Result<Vec<Compared>, Fault> {
    let asked = context.cluster.compare(desired, By::DryRun { force: true });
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
                    .warning(&unseen(vec![Right::new("get", POLICIES)]));
            }
            Box::pin(context.cluster.compare(desired, By::Reading)).await
        }
        asked => asked,
    }
}
