//! Runs `scale --replicas 0`, and the scale that starts a stopped ensemble. It has the refusals for
//! an ephemeral ensemble and an unfinished change, and the confirmation question.

use std::time::Duration;

use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::incident_hints::with_step;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::Size;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::observed::change_state::ChangeState;
use crate::ensemble::observed::change_state::classify_change;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::plan::guard::restarts;
use crate::plan::incident;
use crate::plan::rolling::stop_and_start::start;
use crate::plan::rolling::stop_and_start::stop;
use crate::plan::simulate::Plan;
use crate::plan::step::Step;
use crate::ui::Format;
use crate::workflow::change::Change;
use crate::workflow::change::Phases;
use crate::workflow::change::Preview;
use crate::workflow::credentials::required_secrets;

pub(crate) struct StartOrStop<'a> {
    pub(crate) context: &'a Context<'a>,
    /// The size of the ensemble to start, or `None` to stop it.
    pub(crate) size: Option<Size>,
    pub(crate) dry_run: DryRun,
    pub(crate) output: &'a Format,
    pub(crate) timeout: Duration,
}

impl StartOrStop<'_> {
    pub(crate) async fn run(&self, first: &Observed) -> Result<(), Error> {
        let (context, name) = (self.context, &first.name);
        let (drive, done) = if self.size.is_some() {
            (
                Drive::new(context, name, Attempt::of("start"), self.timeout, start),
                "started",
            )
        } else {
            (
                Drive::new(context, name, Attempt::of("stop"), self.timeout, stop),
                "stopped",
            )
        };
        let drive = Drive {
            output: self.output,
            ..drive
        };
        let goal = ChangeGoal::start_or_stop(self.size);
        let change = Change::new(drive, (goal, FenceScope::Servers), self.dry_run, done);
        match Box::pin(change.run(self, first)).await? {
            Some(result) => change.print_result(&result).await,
            None => Ok(()),
        }
    }
}

impl Phases for StartOrStop<'_> {
    /// Every server gets a new pod at the start, so a stop needs all that a restart needs.
    async fn check_servers(&self, change: &Change<'_>, preview: &Preview) -> Result<(), Error> {
        let seen = &preview.seen;
        let refusal = |why: &str| {
            let text = format!("cannot stop ensemble {}: {why}", seen.name);
            Error::new(Kind::Refused, text)
        };
        let is_unfinished = seen.change.as_ref().is_some_and(|it| {
            !it.aim.starts_or_stops() && classify_change(it, seen) != ChangeState::Over
        });
        if self.size.is_some() {
            Ok(())
        } else if seen.ensemble().is_some_and(Ensemble::is_ephemeral) {
            let delete = command!("kubectl zk delete {}", seen.name);
            Err(
                refusal("it is ephemeral, so its data would be lost with its pods")
                    .hint(delete.purpose("to give up the data")),
            )
        } else if is_unfinished || seen.updating {
            let error = refusal("a change is unfinished, and needs running servers");
            Err(with_step(error, incident::next_step(seen)))
        } else {
            let steps = restarts(seen.serving().map(|(it, _)| &it.id));
            let plan = Plan {
                steps: steps.clone(),
                waits: None,
            };
            let seen = seen.clone();
            change.check_servers(&Preview { seen, plan }, &steps).await
        }
    }

    /// Only the wait for the quorum follows the steps of a start.
    async fn dry_run(&self, change: &Change<'_>, mut preview: Preview) -> Result<(), Error> {
        preview.plan.waits = None;
        change.print_plan(preview)
    }

    async fn prepare(&self, Preview { seen, plan }: &Preview) -> Result<(), Error> {
        let context = self.context;
        if plan
            .steps
            .iter()
            .any(|it| matches!(it, Step::Suspend { .. }))
        {
            let question = format!(
                "Stop all servers of ensemble {} in namespace {}, context {}? Its clients lose their connections, and its disks are kept.",
                seen.name, context.cluster.namespace, context.cluster.context
            );
            context.confirm(&question, "changed")?;
        }
        if let Some(ensemble) = seen.ensemble().filter(|_| self.size.is_some()) {
            // A certificate may have expired meanwhile.
            required_secrets::ensure_certificates(context, ensemble).await?;
        }
        Ok(())
    }
}
