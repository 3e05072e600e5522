//! An error in one field of an ensemble file.

use std::fmt::Display;

use crate::apply::flags::ensemble_file::node::Content;
use crate::apply::flags::ensemble_file::node::Node;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
use crate::text::text;
use crate::text::wording::Notation;

/// A key with one of these includes its value by mistake, as in `{password:secret}`.
pub(super) const SEPARATORS: [char; 3] = [':', '=', ' '];

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Problem {
    /// The keys and indexes that lead to the field.
    pub(super) path: Vec<String>,
    pub(super) message: Text,
    pub(super) hints: Vec<Text>,
}

impl Problem {
    pub(super) fn new(message: impl Into<Text>) -> Self {
        Self {
            path: Vec::new(),
            message: message.into(),
            hints: Vec::new(),
        }
    }

    pub(super) fn hint(mut self, text: impl Into<Text>) -> Self {
        self.hints.push(text.into());
        self
    }

    /// Adds the enclosing key or index.
    pub(super) fn under(mut self, key: impl Display) -> Self {
        self.path.insert(0, key.to_string());
        self
    }

    /// Returns the line, and the parts of the field's name. A missing field has the line of its parent.
    pub(super) fn locate(&self, document: &Node) -> (u64, Vec<String>) {
        let (mut node, mut parts) = (document, Vec::new());
        for key in &self.path {
            let child = node.get(key).unwrap_or(node);
            parts.push(match node.content {
                Content::List(_) => format!("[{}]", child.index),
                _ => format!(".{:.320}", key.split(SEPARATORS).next().unwrap_or_default()),
            });
            node = child;
        }
        (node.line, parts)
    }

    /// Names the field of a `spec` that has no file.
    pub(super) fn in_spec(self) -> Error {
        let problem = self.under("spec");
        let field = problem.path.join(".");
        problem.at(&field)
    }

    pub(super) fn at(self, place: &str) -> Error {
        let in_file = |text: Text| text.in_notation(Notation::File);
        let error = Error::new(Kind::Usage, in_file(text!("{place}: {}", self.message)));
        self.hints.into_iter().map(in_file).fold(error, Error::hint)
    }
}
