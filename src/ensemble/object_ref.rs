//! References to Kubernetes objects, written `kind/name` as by `kubectl get -o name`.

use std::fmt;

/// The kind and name of an object. Public structs store it as text, and have accessors that return
/// this type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ObjectRef<'a> {
    /// The kind in lower case, with or without its API group: `service`, `statefulset.apps`.
    pub(crate) kind: &'a str,
    pub(crate) name: &'a str,
}

impl<'a> ObjectRef<'a> {
    pub(crate) fn new(kind: &'a str, name: &'a str) -> Self {
        Self { kind, name }
    }

    pub(crate) fn parse(text: &'a str) -> Option<Self> {
        let (kind, name) = text.split_once('/')?;
        Some(Self { kind, name })
    }

    /// Returns the name if the object is of this kind.
    pub(crate) fn name_if(self, kind: &str) -> Option<&'a str> {
        (self.kind == kind).then_some(self.name)
    }
}

impl fmt::Display for ObjectRef<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.kind, self.name)
    }
}
