//! Observes the ensemble for the driver: fully before a step, partially while waiting.

use std::cell::RefCell;

use crate::cluster::Fault;
use crate::cluster::observe::observe;
use crate::cluster::observe::poller::Decided;
use crate::cluster::observe::poller::Poller;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::driver::state::DriverState;
use crate::engine::ensemble_lookup::deleted_error;
use crate::engine::four_letter::STARTUP_PROBE_TIMEOUT;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::error::Error;
use crate::plan::step::Next;
use crate::plan::step::Step;

pub(crate) struct DriverPoller<'a> {
    context: &'a Context<'a>,
    name: &'a EnsembleName,
    poller: Poller<'a>,
}

impl<'a> DriverPoller<'a> {
    pub(crate) fn new(context: &'a Context<'a>, name: &'a EnsembleName) -> Self {
        Self {
            context,
            name,
            poller: Poller::new(context.cluster, name, probe_options()),
        }
    }

    /// Observes everything, with the default probe timeout. Records a transient API fault in
    /// `state` and returns `None` for it.
    pub(crate) async fn observe_fully(
        &self,
        state: &RefCell<DriverState>,
    ) -> Result<Option<Observed>, Error> {
        let found = observe(self.context.cluster, self.name, ProbeOptions::default());
        self.require_found(state, found.await)
    }

    /// Observes and runs the planner. Returns `None` after a transient API fault.
    pub(crate) async fn observe_and_decide(
        &self,
        state: &RefCell<DriverState>,
        is_quiet: bool,
        decide: impl Fn(&Observed) -> Next,
    ) -> Result<Option<Decided<Next>>, Error> {
        let waits = |next: &Next| matches!(next, Next::Wait(reason) if reason.shows_in_pods());
        let shows = |next: &Next| matches!(next, Next::Do(Step::Restart { .. }));
        let decided = self.poller.decided(is_quiet, decide, waits, shows).await;
        self.require_found(state, decided)
    }

    fn require_found<T>(
        &self,
        state: &RefCell<DriverState>,
        found: Result<Option<T>, Fault>,
    ) -> Result<Option<T>, Error> {
        match found {
            Ok(Some(found)) => Ok(Some(found)),
            Ok(None) => Err(deleted_error(self.name)),
            Err(fault) if fault.is_transient() => {
                state.borrow_mut().last = fault.to_string();
                Ok(None)
            }
            Err(fault) => Err(fault.into()),
        }
    }
}

fn probe_options() -> ProbeOptions {
    ProbeOptions {
        deadline: STARTUP_PROBE_TIMEOUT,
        ..ProbeOptions::default()
    }
}
