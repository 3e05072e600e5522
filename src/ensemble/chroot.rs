//! The chroot suffix of a connection string: the znode that a client sees as its root.
//!
//! Validation follows `org.apache.zookeeper.common.PathUtils.validatePath` of ZooKeeper 3.9.

use std::fmt;
use std::str::FromStr;

/// A valid chroot. The default, also written `/`, gives clients the whole tree.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Chroot(String);

/// An error from parsing a chroot. Positions are in characters and start at 1.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidChroot {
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

impl Chroot {
    /// Returns the path, or `None` for the root.
    pub fn path(&self) -> Option<&str> {
        Some(self.0.as_str()).filter(|path| !path.is_empty())
    }

    /// Returns the znodes that must exist, parents first: `/a` and `/a/b` for `/a/b`.
    pub fn nodes(&self) -> impl Iterator<Item = &str> {
        let ends = self.0.match_indices('/').map(|(at, _)| at).skip(1);
        let whole = self.path().map(str::len);
        ends.chain(whole).map(|end| &self.0[..end])
    }
}

impl FromStr for Chroot {
    type Err = InvalidChroot;

    fn from_str(text: &str) -> Result<Self, InvalidChroot> {
        let Some(names) = text.strip_prefix('/') else {
            return Err(InvalidChroot::Relative);
        };
        if names.is_empty() {
            return Ok(Self::default());
        }
        if names.ends_with('/') {
            return Err(InvalidChroot::TrailingSlash);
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
fn check_segment(name: &str, at: usize) -> Result<(), InvalidChroot> {
    match name {
        "" => Err(InvalidChroot::EmptyNode(at)),
        "." => Err(InvalidChroot::DotNode { node: ".", at }),
        ".." => Err(InvalidChroot::DotNode { node: "..", at }),
        _ => match name.chars().zip(at..).find(|(c, _)| is_forbidden_char(*c)) {
            Some((c, at)) => Err(InvalidChroot::Character { code: c.into(), at }),
            None => Ok(()),
        },
    }
}

/// Java uses UTF-16, so a character above U+FFFF is a surrogate pair, which ZooKeeper rejects.
fn is_forbidden_char(c: char) -> bool {
    matches!(c, '\0'..='\u{1f}' | '\u{7f}'..='\u{9f}' | '\u{e000}'..='\u{f8ff}' | '\u{fff0}'..)
}

/// Formats the suffix of a connection string, which is empty for the root.
impl fmt::Display for Chroot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_validate_path_takes() {
        for text in [
            "/a",
            "/a/b/c",
            "/kafka",
            "/...",
            "/a..",
            "/..a",
            "/.a/b.",
            "/a b",
            "/a,b:1",
            "/é",
            "/日本",
            "/\u{a0}",
            "/\u{d7ff}",
            "/\u{f900}",
            "/\u{ffef}",
            "/zookeeper",
        ] {
            let chroot: Chroot = text.parse().unwrap();
            assert_eq!(
                (chroot.path(), chroot.to_string()),
                (Some(text), text.to_owned())
            );
        }
    }

    #[test]
    fn what_validate_path_refuses() {
        for (text, why) in [
            ("", "a path must begin with /"),
            ("a", "a path must begin with /"),
            ("a/b", "a path must begin with /"),
            (" /a", "a path must begin with /"),
            ("/a/", "a path must not end with /"),
            ("//", "a path must not end with /"),
            ("//a", "a path must not contain an empty znode (// at 2)"),
            ("/a//b", "a path must not contain an empty znode (// at 4)"),
            ("/.", "a path must not contain a znode named . (at 2)"),
            ("/./a", "a path must not contain a znode named . (at 2)"),
            ("/a/.", "a path must not contain a znode named . (at 4)"),
            ("/..", "a path must not contain a znode named .. (at 2)"),
            ("/é/../b", "a path must not contain a znode named .. (at 4)"),
            (
                "/a\0",
                "ZooKeeper does not accept the character U+0000 (at 3)",
            ),
            (
                "/\u{1}",
                "ZooKeeper does not accept the character U+0001 (at 2)",
            ),
            (
                "/a/b\n",
                "ZooKeeper does not accept the character U+000A (at 5)",
            ),
            (
                "/\u{1f}",
                "ZooKeeper does not accept the character U+001F (at 2)",
            ),
            (
                "/\u{7f}",
                "ZooKeeper does not accept the character U+007F (at 2)",
            ),
            (
                "/\u{9f}",
                "ZooKeeper does not accept the character U+009F (at 2)",
            ),
            (
                "/\u{e000}",
                "ZooKeeper does not accept the character U+E000 (at 2)",
            ),
            (
                "/\u{f8ff}",
                "ZooKeeper does not accept the character U+F8FF (at 2)",
            ),
            (
                "/\u{fff0}",
                "ZooKeeper does not accept the character U+FFF0 (at 2)",
            ),
            (
                "/\u{ffff}",
                "ZooKeeper does not accept the character U+FFFF (at 2)",
            ),
            (
                "/😀",
                "ZooKeeper does not accept the character U+1F600 (at 2)",
            ),
        ] {
            let error = text.parse::<Chroot>().unwrap_err();
            assert_eq!(error.to_string(), why, "{text:?}");
        }
    }

    #[test]
    fn the_root_is_none() {
        let root: Chroot = "/".parse().unwrap();
        assert_eq!((root.path(), root.to_string()), (None, String::new()));
        assert_eq!(root.nodes().count(), 0);
        assert_eq!(root, Chroot::default());
    }

    #[test]
    fn every_node_on_the_way() {
        let chroot: Chroot = "/a/bé/c".parse().unwrap();
        assert_eq!(
            chroot.nodes().collect::<Vec<_>>(),
            ["/a", "/a/bé", "/a/bé/c"]
        );
    }
}
