//! Tracks transient API faults in a retry loop, so that a timeout can report its cause.

use std::cell::RefCell;

use crate::cluster::Fault;
use crate::error::Error;
use crate::error::Kind;

/// The fault of the last attempt, if it was transient.
#[derive(Default)]
pub(crate) struct LastTransientFault(RefCell<Option<Fault>>);

impl LastTransientFault {
    /// Records a transient fault and maps it to `None`, so that the loop retries. Other faults are
    /// returned.
    pub(crate) fn record<T>(&self, tried: Result<Option<T>, Fault>) -> Result<Option<T>, Error> {
        self.0.take();
        match tried {
            Err(fault) if fault.is_transient() => drop(self.0.replace(Some(fault))),
            tried => return Ok(tried?),
        }
        Ok(None)
    }

    /// Replaces an internal timeout, which the user did not set, with the recorded fault.
    pub(crate) fn replace_timeout(&self, error: Error) -> Error {
        self.cause_of(&error).map_or(error, Error::from)
    }

    /// Attaches the recorded fault as the cause of an expired `--timeout`.
    pub(crate) fn attach_to_timeout(&self, error: Error) -> Error {
        let cause = self.cause_of(&error);
        cause.into_iter().fold(error, Error::caused_by)
    }

    fn cause_of(&self, error: &Error) -> Option<Fault> {
        self.0.take().filter(|_| error.kind == Kind::Deadline)
    }
}

#[cfg(test)]
mod tests {

    use super::*;

    fn after_a_fault() -> LastTransientFault {
        let last_fault = LastTransientFault::default();
        let fault = Fault::from(kube::Error::Service("broken".into()));
        assert!(matches!(last_fault.record::<()>(Err(fault)), Ok(None)));
        last_fault
    }

    #[test]
    fn the_last_fault_explains_a_deadline_and_nothing_else() {
        let [late, refused] =
            [Kind::Deadline, Kind::Refused].map(|kind| move || Error::new(kind, ""));
        assert_eq!(after_a_fault().replace_timeout(late()).kind, Kind::Cluster);
        assert_eq!(
            after_a_fault().replace_timeout(refused()).kind,
            Kind::Refused
        );
        assert!(after_a_fault().attach_to_timeout(late()).cause().is_some());
        let passed = after_a_fault();
        passed.record::<()>(Ok(None)).unwrap();
        assert_eq!(passed.replace_timeout(late()).kind, Kind::Deadline);
    }
}
