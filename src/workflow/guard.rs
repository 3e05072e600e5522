//! Gathers the evidence for `plan::guard`, and acts on its review. It examines the data and the
//! clients only if a change takes something away, and the findings only if it touches a server.
//! `served_data`, `connected_clients`, `network` and `findings` observe, and `verdict` words the
//! review's refusals. This file has the time for which an examination of the data stays valid for a
//! restart.

mod connected_clients;
mod election;
mod findings;
pub(crate) mod network;
mod served_data;
pub(crate) mod verdict;

use std::cell::Cell;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::Instant;

use crate::cluster::observe::inheritance;
use crate::cluster::observe::inheritance::inheritance_of;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::driver::Track;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::lease::ChangeLease;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Version;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::data_profile::DataProfile;
use crate::error::Error;
use crate::error::Kind;
use crate::health::danger::Setting;
use crate::health::impact;
use crate::plan::guard::Data;
use crate::plan::guard::Evidence;
use crate::plan::guard::Review;
use crate::plan::guard::Transition;
use crate::plan::guard::change_of;
use crate::plan::guard::count_connections;
use crate::plan::guard::election::Election;
use crate::plan::guard::restarts;
use crate::plan::guard::review;
use crate::plan::step::Step;
use crate::text::Text;
use crate::text::text;
use crate::workflow::guard::served_data::Examined;
use crate::workflow::guard::verdict::Route;
use crate::workflow::guard::verdict::Verdict;

/// The time for which an examination of the data clears a restart.
const CLEARANCE: Duration = Duration::from_secs(15);

/// The guard of one command.
pub(crate) struct Guard<'a> {
    context: &'a Context<'a>,
    action: &'a str,
    route: Route,
    /// The desired state to which the command updates the objects, if it does.
    wanted: Option<&'a Ensemble>,
    /// The warnings that were printed, which a later check does not repeat.
    warned: RefCell<BTreeSet<Text>>,
    /// The damaged certificate Secrets that the command replaces before it starts a pod.
    reissued: RefCell<BTreeSet<String>>,
    /// Whether an election was forecast. A later forecast would repeat it with other figures.
    has_forecast: Cell<bool>,
}

/// Checks the findings for a restore, which recreates all servers from the intent.
pub(crate) async fn check_restore(
    context: &Context<'_>,
    seen: &Observed,
    goal: &ChangeGoal,
    action: &str,
) -> Result<(), Error> {
    let guard = Guard::new(context, action, Route::Pending).updating_to(seen.ensemble());
    guard
        .check_findings(seen, &restarts(seen.members.keys()), goal)
        .await
}

/// Checks the settings of an ensemble that is created on the disks of a deleted one.
pub(crate) fn check_retained(
    context: &Context<'_>,
    retained: &Ensemble,
    wanted: &Ensemble,
) -> Result<(), Error> {
    let evidence = Evidence {
        version: Version::of_image(&retained.image),
        ..Evidence::default()
    };
    let why = Error::new(Kind::Refused, "no server is running");
    let data = (DataProfile::default(), Some(why));
    let guard = Guard::new(context, "create", Route::RetainedDisks);
    let review = guard.judge(
        &Transition::between(retained, wanted),
        evidence,
        &data,
        false,
    )?;
    guard.warn(review.warnings);
    Ok(())
}

/// Checks the settings of an ensemble that takes over the data which `source` serves with `running`.
pub(crate) async fn check_adoption(
    context: &Context<'_>,
    source: &EnsembleName,
    running: &Ensemble,
    wanted: &Ensemble,
) -> Result<(), Error> {
    let transition = Transition::between(running, wanted);
    let data = Box::pin(served_data::examine_source(context, source, &transition)).await;
    let guard = Guard::new(context, "move the data to", Route::Adoption);
    let review = guard.judge(&transition, Evidence::default(), &data, false)?;
    guard.warn(review.warnings);
    Ok(())
}

impl<'a> Guard<'a> {
    /// `action` completes "cannot ACTION ensemble zk".
    pub(crate) fn new(context: &'a Context<'a>, action: &'a str, route: Route) -> Self {
        Self {
            context,
            action,
            route,
            wanted: None,
            warned: RefCell::default(),
            reissued: RefCell::default(),
            has_forecast: Cell::default(),
        }
    }

    pub(crate) fn updating_to(self, wanted: Option<&'a Ensemble>) -> Self {
        Self { wanted, ..self }
    }

    /// Refuses a harmful transition of a running ensemble, and warns of its side effects. Returns
    /// the review, whose doubts the caller may put to the user.
    pub(crate) async fn check(
        &self,
        seen: &Observed,
        transition: &Transition,
    ) -> Result<Review, Error> {
        let verdict = self.verdict(transition);
        verdict.require_possible(&review(transition, &Evidence::default()))?;
        if seen.leader().is_some() {
            verdict.require_agreement()?;
        }
        let mut data = Box::pin(served_data::examine(self.context, seen, transition)).await;
        let update = seen.ensemble().zip(self.wanted);
        let access = Box::pin(network::find_change(self.context, update)).await;
        let of_all = access.is_some()
            || transition.lowers_any(&[Setting::MaxClientCnxns, Setting::MaxCnxns]);
        let clients = connected_clients::list(self.context, seen, transition, self.route, of_all);
        let clients = Box::pin(clients).await.map_err(|error| {
            error.hint(text!(
                "run the same command again when it answers, or {}",
                verdict.way_to_insist()
            ))
        })?;
        count_connections(&mut data.0, &clients);
        let mut unreachable = Vec::new();
        if let Some(change) = access.filter(|_| !clients.is_empty()) {
            unreachable = Box::pin(network::impacts(
                self.context,
                &change,
                &clients,
                self.route.is_undo(),
            ))
            .await;
        }
        let evidence = Evidence {
            clients,
            inherited_services: Box::pin(self.inherited_services(seen, transition)).await,
            version: seen.serving().filter_map(|(_, it)| it.version).max(),
            ..Evidence::default()
        };
        let is_stored = |it: &Ensemble| {
            Transition::between(it, &transition.wanted)
                .needing_znodes()
                .is_empty()
        };
        let is_pending = self.route == Route::Pending
            || !transition.needing_znodes().is_empty() && seen.ensemble().is_some_and(is_stored);
        let mut review = self.judge(transition, evidence, &data, is_pending)?;
        review.clients.extend(unreachable);
        if let Some(wanted) = self.wanted {
            let latent = impact::new_latent_findings(seen, wanted);
            review.warnings.extend(latent.into_iter().map(|it| it.what));
        }
        Box::pin(verdict.require_clients_served(&review)).await?;
        self.warn(review.warnings.clone());
        Ok(review)
    }

    /// Checks the settings with which these steps would start servers, and the present findings.
    pub(crate) async fn check_steps(
        &self,
        seen: &Observed,
        steps: &[Step],
        goal: &ChangeGoal,
    ) -> Result<(), Error> {
        for transition in Transition::of_steps(seen, steps) {
            Box::pin(self.check(seen, &transition)).await?;
        }
        self.check_findings(seen, steps, goal).await
    }

    /// Refuses the steps that a present finding makes harmful, and warns of a long election.
    pub(crate) async fn check_findings(
        &self,
        seen: &Observed,
        steps: &[Step],
        goal: &ChangeGoal,
    ) -> Result<(), Error> {
        let change = change_of(seen, steps, goal, self.wanted);
        let observed = findings::observe(self.context, seen.clone(), &change, &self.reissued);
        let detailed = Box::pin(observed).await;
        self.warn(findings::check(detailed, &change, self.action, self.route)?);
        // A restore stops all servers, and says so itself.
        if let Some(caused) = Election::of(seen, steps, self.wanted)
            && !goal.verb.reseeds_data()
            && !self.has_forecast.replace(true)
        {
            self.warn(Box::pin(election::warnings(self.context, seen, &caused)).await);
        }
        Ok(())
    }

    /// Checks the findings again if the steps delete data, because a prompt can stay open for long.
    /// Unlike `run`, it compares the trees of departing servers while they still serve.
    pub(crate) async fn recheck_deletions(
        &self,
        seen: &Observed,
        steps: &[Step],
        goal: &ChangeGoal,
    ) -> Result<(), Error> {
        if change_of(seen, steps, goal, self.wanted).erased.is_empty() {
            return Ok(());
        }
        let now = Box::pin(require_managed(self.context, &seen.name, self.action)).await?;
        self.check_findings(&now, steps, goal).await
    }

    /// Runs a rollout. It checks the findings again before each step whose harm would not stop the
    /// rollout by itself. It also examines the data again before each restart that lowers a setting:
    /// until the last server has restarted, clients can still write what needs it.
    pub(crate) async fn run(
        &self,
        drive: &Drive<'_>,
        lease: &ChangeLease<'_>,
    ) -> Result<DriveResult, Error> {
        self.run_tracked(drive, lease, &|_, _| Ok(None)).await
    }

    /// Like `run`, and records the progress of an update.
    pub(crate) async fn run_tracked(
        &self,
        drive: &Drive<'_>,
        lease: &ChangeLease<'_>,
        track: Track<'_>,
    ) -> Result<DriveResult, Error> {
        let cleared: RefCell<Option<(Step, Instant)>> = RefCell::default();
        let (goal, checked) = (lease.change().aim, RefCell::new(None));
        let is_cleared = async |seen: &Observed, step: &Step| {
            let steps = std::slice::from_ref(step);
            let change = change_of(seen, steps, &goal, self.wanted);
            let has_secrets = seen
                .ensemble()
                .is_some_and(|it| it.security.has_client_credentials());
            if (!change.erased.is_empty() || has_secrets && change.starts_pods())
                && checked.replace(Some(step.clone())).as_ref() != Some(step)
            {
                self.check_findings(seen, steps, &goal).await?;
                return Ok(false);
            }
            let is_recent = |(last, at): &(Step, Instant)| last == step && at.elapsed() < CLEARANCE;
            if matches!(step, Step::Restart { serves: false, .. })
                || cleared.borrow().as_ref().is_some_and(is_recent)
            {
                return Ok(true);
            }
            let transition = Transition::of_steps(seen, steps).pop();
            let Some(transition) = transition.filter(|it| !it.needing_znodes().is_empty()) else {
                return Ok(true);
            };
            let data = Box::pin(served_data::examine(self.context, seen, &transition)).await;
            self.judge(&transition, Evidence::default(), &data, true)?;
            cleared.replace(Some((step.clone(), Instant::now())));
            Ok::<bool, Error>(false)
        };
        Box::pin(drive.run_checked(lease, track, is_cleared)).await
    }

    async fn inherited_services(&self, seen: &Observed, transition: &Transition) -> Vec<String> {
        if !transition.closes_plaintext_port() {
            return Vec::new();
        }
        let cluster = self.context.cluster;
        let heirs = inheritance::heirs(cluster).await;
        let found = inheritance_of(cluster, seen, &heirs).await.ok().flatten();
        found.map(|it| it.client_services()).unwrap_or_default()
    }

    /// Reviews the transition, and refuses if it endangers the data.
    fn judge(
        &self,
        transition: &Transition,
        evidence: Evidence,
        (data, unexamined): &Examined,
        is_pending: bool,
    ) -> Result<Review, Error> {
        let evidence = Evidence {
            data: Data::Served(data.clone()),
            ..evidence
        };
        let (verdict, review) = (self.verdict(transition), review(transition, &evidence));
        verdict.require_fit(&review, data, is_pending)?;
        if let Some(why) = unexamined {
            self.warn(verdict.require_verified(why)?);
        }
        self.warn(review.mismatches.iter().map(|it| it.problem.clone()));
        Ok(review)
    }

    fn verdict<'t>(&'t self, transition: &'t Transition) -> Verdict<'t> {
        Verdict {
            context: self.context,
            action: self.action,
            route: self.route,
            transition,
        }
    }

    fn warn(&self, warnings: impl IntoIterator<Item = impl Into<Text>>) {
        for warning in warnings.into_iter().map(Into::into) {
            if self.warned.borrow_mut().insert(warning.clone()) {
                self.context.ui.warning(&warning);
            }
        }
    }
}
