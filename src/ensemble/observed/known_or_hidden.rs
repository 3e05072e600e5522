//! Observed values that may be unknown.

/// An observed value that may be unknown, for example because a permission is missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fact<T> {
    /// The value was observed.
    Known(T),
    /// The value was not observed.
    Unknown,
}

impl<T: PartialEq> Fact<T> {
    /// Whether the value is known and equals `value`.
    pub(crate) fn is(&self, value: &T) -> bool {
        matches!(self, Self::Known(known) if known == value)
    }
}
