//! Observed values that may be unknown.

use std::borrow::Borrow;
use std::collections::BTreeMap;

/// An observed value that may be unknown, for example because a permission is missing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Fact<T> {
    /// The value was observed.
    Known(T),
    /// The value was not observed.
    #[default]
    Unknown,
}

impl<T> Fact<T> {
    pub(crate) fn known(&self) -> Option<&T> {
        match self {
            Self::Known(value) => Some(value),
            Self::Unknown => None,
        }
    }

    /// Iterates over a collection or an `Option`, if it is known. An empty result proves nothing.
    pub(crate) fn known_items<'a>(&'a self) -> impl Iterator<Item = <&'a T as IntoIterator>::Item>
    where
        &'a T: IntoIterator,
    {
        self.known().into_iter().flatten()
    }
}

impl<K: Ord, V> Fact<BTreeMap<K, V>> {
    /// Returns `None` if nothing is known about this key.
    pub(crate) fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.known()?.get(key)
    }
}

impl<T: PartialEq> Fact<T> {
    /// Whether the value is known and equals `value`.
    pub(crate) fn is(&self, value: &T) -> bool {
        matches!(self, Self::Known(known) if known == value)
    }
}
