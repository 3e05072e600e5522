//! Observes the ensemble for the driver: fully before a step, partially while waiting.

use std::cell::RefCell;

use crate::cluster::Fault;
use crate::cluster::observe::again::Again;
use crate::cluster::observe::again::Decided;
use crate::cluster::server::asking::Asking;
use crate::engine::Context;
use crate::engine::ask::PROBE;
use crate::engine::drive::memory::Memory;
use crate::engine::target::gone;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::error::Error;
use crate::plan::step::Next;
use crate::plan::step::Step;

pub(crate) struct Look<'a> {
    context: &'a Context<'a>,
    name: &'a EnsembleName,
    again: Again<'a>,
}

impl<'a> Look<'a> {
    pub(crate) fn new(context: &'a Context<'a>, name: &'a EnsembleName) -> Self {
        Self {
            context,
            name,
            again: Again::new(context.cluster, name, asking()),
        }
    }

    /// Observes everything, with the default probe timeout. Records a transient API fault in
    /// `memory` and returns `None` for it.
    pub(crate) async fn whole(&self, memory: &RefCell<Memory>) -> Result<Option<Observed>, Error> {
        let found = self.context.cluster.observe(self.name, Asking::default());
        self.there(memory, found.await)
    }

    /// Observes and runs the planner. Returns `None` after a transient API fault.
    pub(crate) async fn decided(
        &self,
        memory: &RefCell<Memory>,
        is_quiet: bool,
        decide: impl Fn(&Observed) -> Next,
    ) -> Result<Option<Decided<Next>>, Error> {
        let waits = |next: &Next| matches!(next, Next::Wait(reason) if reason.shows_in_pods());
        let shows = |next: &Next| matches!(next, Next::Do(Step::Restart { .. }));
        let decided = self.again.decided(is_quiet, decide, waits, shows).await;
        self.there(memory, decided)
    }

    fn there<T>(
        &self,
        memory: &RefCell<Memory>,
        found: Result<Option<T>, Fault>,
    ) -> Result<Option<T>, Error> {
        match found {
            Ok(Some(found)) => Ok(Some(found)),
            Ok(None) => Err(gone(self.context, self.name)),
            Err(fault) if fault.may_pass() => {
                memory.borrow_mut().last = fault.to_string();
                Ok(None)
            }
            Err(fault) => Err(fault.into()),
        }
    }
}

fn asking() -> Asking {
    Asking {
        deadline: PROBE,
        ..Asking::default()
    }
}
