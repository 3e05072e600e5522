//! The chroot suffix of a connection string: the znode that a client sees as its root.

use serde::Deserialize;
use serde::Serialize;
use std::fmt;
use std::str::FromStr;

pub(crate) use crate::ensemble::znode_path::InvalidZnodePath as InvalidChroot;
use crate::ensemble::znode_path::ZnodePath;

/// A valid chroot. The default, also written `/`, gives clients the whole tree.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) struct Chroot(ZnodePath);

impl Chroot {
    /// Returns the path, or `None` for the root.
    pub(crate) fn path(&self) -> Option<&str> {
        Some(self.0.prefix()).filter(|path| !path.is_empty())
    }

    /// Returns the znodes that must exist, parents first: `/a` and `/a/b` for `/a/b`.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = &str> {
        self.0.with_ancestors()
    }
}

impl FromStr for Chroot {
    type Err = InvalidChroot;

    fn from_str(text: &str) -> Result<Self, InvalidChroot> {
        text.parse().map(Self)
    }
}

/// Formats the suffix of a connection string, which is empty for the root.
impl TryFrom<String> for Chroot {
    type Error = InvalidChroot;

    fn try_from(text: String) -> Result<Self, InvalidChroot> {
        text.parse()
    }
}

impl From<Chroot> for String {
    fn from(chroot: Chroot) -> Self {
        chroot.path().unwrap_or("/").to_owned()
    }
}

impl fmt::Display for Chroot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.prefix())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_paths_are_accepted() {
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
    fn invalid_paths_are_refused() {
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
    fn the_root_means_no_chroot() {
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
