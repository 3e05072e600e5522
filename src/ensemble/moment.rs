//! A point in an ensemble's history, as `backup --before` names it.

use std::fmt;
use std::time::Duration;

use jiff::Timestamp;

/// A moment as the user gave it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RequestedMoment {
    Absolute(Moment),
    Age(Duration),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Moment {
    /// A time by the leader's clock.
    Time(Timestamp),
    Transaction(i64),
}

impl RequestedMoment {
    pub(crate) fn resolve(self, now: Timestamp) -> Moment {
        match self {
            Self::Absolute(moment) => moment,
            Self::Age(age) => Moment::Time(now.checked_sub(age).unwrap_or_default()),
        }
    }
}

impl Moment {
    /// Whether a transaction is at or after this moment. `time` is in milliseconds since 1970.
    pub(crate) fn is_reached_by(self, zxid: i64, time: i64) -> bool {
        match self {
            Self::Time(it) => it.as_millisecond() <= time,
            Self::Transaction(it) => it <= zxid,
        }
    }
}

impl fmt::Display for Moment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Time(time) => write!(f, "{time:.3}"),
            Self::Transaction(zxid) => write!(f, "transaction {zxid:#x}"),
        }
    }
}

/// The transactions from `first` to `last`, both included.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TransactionRange {
    pub(crate) first: i64,
    pub(crate) last: i64,
}

impl fmt::Display for TransactionRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:#x}-{:#x}", self.first, self.last)
    }
}

/// A moment in both of its forms.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LogPosition {
    pub(crate) zxid: i64,
    /// Milliseconds since 1970.
    pub(crate) time: i64,
}

impl LogPosition {
    pub(crate) fn formatted_time(self) -> String {
        Moment::Time(Timestamp::from_millisecond(self.time).unwrap_or_default()).to_string()
    }
}

impl fmt::Display for LogPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} (transaction {:#x})",
            self.formatted_time(),
            self.zxid
        )
    }
}
