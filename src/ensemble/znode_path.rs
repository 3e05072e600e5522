//! The absolute path of a znode.
//!
//! Validation follows `org.apache.zookeeper.common.PathUtils.validatePath` of ZooKeeper 3.9.

use std::fmt;
use std::str::FromStr;

/// The subtree that ZooKeeper itself maintains.
pub(crate) const RESERVED: &str = "/zookeeper";

/// A znode's path. The default is the root, which is stored as the empty string, as in a snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct ZnodePath(String);

impl ZnodePath {
    /// Wraps a path from a server or a snapshot. It is not validated, because such a znode exists whatever its name.
    pub(crate) fn from_server(path: impl Into<String>) -> Self {
        Self(Some(path.into()).filter(|it| it != "/").unwrap_or_default())
    }

    pub(crate) fn as_str(&self) -> &str {
        if self.is_root() { "/" } else { &self.0 }
    }

    /// Returns the path as a prefix for those of its descendants, so it is empty for the root.
    pub(crate) fn prefix(&self) -> &str {
        &self.0
    }

    pub(crate) fn is_root(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the znode is `/zookeeper` or one of its descendants.
    pub(crate) fn is_reserved(&self) -> bool {
        is_below(&self.0, RESERVED)
    }

    /// Whether the znode is `other` or one of its descendants.
    pub(crate) fn is_within(&self, other: &Self) -> bool {
        is_below(&self.0, &other.0)
    }

    /// Returns the last segment, which is empty for the root.
    pub(crate) fn name(&self) -> &str {
        self.0.rsplit('/').next().unwrap_or_default()
    }

    pub(crate) fn parent(&self) -> Option<Self> {
        self.0
            .rsplit_once('/')
            .map(|(parent, _)| Self(parent.to_owned()))
    }

    /// Appends one segment, which must be a valid name.
    pub(crate) fn child(&self, name: &str) -> Result<Self, InvalidZnodePath> {
        check_segment(name, 1).map(|()| Self(format!("{}/{name}", self.0)))
    }

    /// Returns the paths from the top down, without the root: `/a` and `/a/b` for `/a/b`.
    pub(crate) fn with_ancestors(&self) -> impl Iterator<Item = &str> {
        let ends = self
            .0
            .match_indices('/')
            .map(|(at, _)| at)
            .chain([self.0.len()]);
        ends.skip(1).map(|end| &self.0[..end])
    }
}

/// Whether `path` is at or below `ancestor`. The root is the empty string.
pub(crate) fn is_below(path: &str, ancestor: &str) -> bool {
    path.strip_prefix(ancestor)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

impl fmt::Display for ZnodePath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// An error from parsing a path. Positions are in characters and start at 1.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum InvalidZnodePath {
    /// The path is empty or does not start with a slash.
    #[error("a path must begin with /")]
    Relative,
    /// The path ends with a slash.
    #[error("a path must not end with /")]
    TrailingSlash,
    /// The path has two consecutive slashes.
    #[error("a path must not contain an empty znode (// at {0})")]
    EmptyNode(usize),
    /// A path segment is `.` or `..`.
    #[error("a path must not contain a znode named {node} (at {at})")]
    DotNode {
        /// The segment.
        node: &'static str,
        /// The position of the segment.
        at: usize,
    },
    /// The path has a character that ZooKeeper rejects.
    #[error("ZooKeeper does not accept the character U+{code:04X} (at {at})")]
    Character {
        /// The code point.
        code: u32,
        /// The position of the character.
        at: usize,
    },
}

impl FromStr for ZnodePath {
    type Err = InvalidZnodePath;

    fn from_str(text: &str) -> Result<Self, InvalidZnodePath> {
        let Some(names) = text.strip_prefix('/') else {
            return Err(InvalidZnodePath::Relative);
        };
        if names.is_empty() {
            return Ok(Self::default());
        }
        if names.ends_with('/') {
            return Err(InvalidZnodePath::TrailingSlash);
        }
        let mut at = 2;
        for name in names.split('/') {
            check_segment(name, at)?;
            at += name.chars().count() + 1;
        }
        Ok(Self(text.to_owned()))
    }
}

/// Validates the path segment that starts at position `at`.
fn check_segment(name: &str, at: usize) -> Result<(), InvalidZnodePath> {
    match name {
        "" => Err(InvalidZnodePath::EmptyNode(at)),
        "." => Err(InvalidZnodePath::DotNode { node: ".", at }),
        ".." => Err(InvalidZnodePath::DotNode { node: "..", at }),
        _ => match name
            .chars()
            .zip(at..)
            .find(|(c, _)| *c == '/' || is_forbidden_char(*c))
        {
            Some((c, at)) => Err(InvalidZnodePath::Character { code: c.into(), at }),
            None => Ok(()),
        },
    }
}

/// Java uses UTF-16, so a character above U+FFFF is a surrogate pair, which ZooKeeper rejects.
fn is_forbidden_char(c: char) -> bool {
    matches!(c, '\0'..='\u{1f}' | '\u{7f}'..='\u{9f}' | '\u{e000}'..='\u{f8ff}' | '\u{fff0}'..)
}

#[cfg(test)]
mod tests;
