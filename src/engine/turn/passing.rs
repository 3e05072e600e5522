//! Faults of the API server that may pass, for a loop that tries again: the last one is why its time ran out. Must not know what
//! is tried.

use std::cell::RefCell;

use crate::cluster::Fault;
use crate::error::Error;
use crate::error::Kind;

/// The fault of the last try, if it may pass.
#[derive(Default)]
pub(crate) struct Passing(RefCell<Option<Fault>>);

impl Passing {
    /// What a try means for the loop: nothing yet, after a fault that may pass.
    ///
    /// # Errors
    /// Any other fault.
    pub(crate) fn tried<T>(&self, tried: Result<Option<T>, Fault>) -> Result<Option<T>, Error> {
        self.0.take();
        match tried {
            Err(fault) if fault.may_pass() => drop(self.0.replace(Some(fault))),
            tried => return Ok(tried?),
        }
        Ok(None)
    }

    /// The fault instead of a deadline that the user did not set.
    pub(crate) fn instead_of(&self, error: Error) -> Error {
        self.cause_of(&error).map_or(error, Error::from)
    }

    /// The deadline of `--timeout`, with the fault as its cause.
    pub(crate) fn behind(&self, error: Error) -> Error {
        let cause = self.cause_of(&error);
        cause.into_iter().fold(error, Error::caused_by)
    }

    fn cause_of(&self, error: &Error) -> Option<Fault> {
        self.0.take().filter(|_| error.kind == Kind::Deadline)
    }
}

#[cfg(test)]
mod tests {
    use std::error::Error as _;

    use super::*;

    fn after_a_fault() -> Passing {
        let passing = Passing::default();
        let fault = Fault::from(kube::Error::Service("broken".into()));
        assert!(matches!(passing.tried::<()>(Err(fault)), Ok(None)));
        passing
    }

    #[test]
    fn the_last_fault_explains_a_deadline_and_nothing_else() {
        let [late, refused] =
            [Kind::Deadline, Kind::Refused].map(|kind| move || Error::new(kind, ""));
        assert_eq!(after_a_fault().instead_of(late()).kind, Kind::Cluster);
        assert_eq!(after_a_fault().instead_of(refused()).kind, Kind::Refused);
        assert!(after_a_fault().behind(late()).source().is_some());
        let passed = after_a_fault();
        passed.tried::<()>(Ok(None)).unwrap();
        assert_eq!(passed.instead_of(late()).kind, Kind::Deadline);
    }
}
