//! Parses ZooKeeper's version numbers, and says which releases have bugs that lose data.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::intent::image;

/// A ZooKeeper version such as `3.9.5`, without the commit or build date.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, JsonSchema, Serialize)]
#[serde(into = "String")]
#[schemars(extend("pattern" = "^[0-9]+\\.[0-9]+\\.[0-9]+$"))]
pub(crate) struct Version(pub u8, pub u8, pub u8);

/// The text does not begin with three numbers.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} does not begin with a version such as 3.9.5")]
pub(crate) struct InvalidVersion(String);

impl Version {
    /// The version in an image's tag, if it begins with one: `registry:5000/zookeeper:3.9.5-jre17@sha256:…`.
    pub(crate) fn of_image(image: &str) -> Option<Self> {
        image::release(image)?.parse().ok()
    }

    /// Whether this version can lose committed transactions because of defects fixed in 3.8.5 and
    /// 3.9.4 (ZOOKEEPER-4785, 4394, 4643, 4646, 4712, 4925), or because its release line is no
    /// longer maintained.
    pub(crate) fn has_data_loss_bugs(self) -> bool {
        self < Self(3, 8, 5) || (Self(3, 9, 0)..Self(3, 9, 4)).contains(&self)
    }
}

impl FromStr for Version {
    type Err = InvalidVersion;

    fn from_str(text: &str) -> Result<Self, InvalidVersion> {
        let end = text
            .find(|c: char| c != '.' && !c.is_ascii_digit())
            .unwrap_or(text.len());
        let mut parts = text[..end].split('.').map(str::parse::<u8>);
        match (parts.next(), parts.next(), parts.next()) {
            (Some(Ok(major)), Some(Ok(minor)), Some(Ok(patch))) => Ok(Self(major, minor, patch)),
            _ => Err(InvalidVersion(text.to_owned())),
        }
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.0, self.1, self.2)
    }
}

impl From<Version> for String {
    fn from(version: Version) -> Self {
        version.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_and_tags() {
        for (text, version) in [
            ("3.9.5-293c8", Version(3, 9, 5)),
            ("3.6.3--64", Version(3, 6, 3)),
            ("3.8.0-${x}", Version(3, 8, 0)),
        ] {
            assert_eq!(text.parse(), Ok(version));
        }
        assert!("3.9".parse::<Version>().is_err() && "x".parse::<Version>().is_err());
        assert_eq!(
            Version::of_image("r:5000/z:3.9.5-jre@sha256:0"),
            Some(Version(3, 9, 5))
        );
    }

    #[test]
    fn releases_that_lose_data() {
        let having = [Version(3, 7, 2), Version(3, 8, 4), Version(3, 9, 3)];
        let mended = [Version(3, 8, 5), Version(3, 9, 4), Version(3, 9, 5)];
        assert!(having.into_iter().all(Version::has_data_loss_bugs));
        assert!(!mended.into_iter().any(Version::has_data_loss_bugs));
    }

    #[test]
    fn versions_of_every_build_are_read() {
        for (text, expected) in [
            (
                "3.9.5-293c895a8d966a3ecb92872be4a1daf87d725da2, built on 2026-02-11 20:18 UTC",
                Some((3, 9, 5)),
            ),
            (
                "3.6.3--6401e4ad2087061bc6b9f80dec2d69f2e3c8660a, built on 04/08/2021 16:35 GMT",
                Some((3, 6, 3)),
            ),
            ("3.8.0-${mvngit.commit.id}, built on", Some((3, 8, 0))),
            ("3.10.0", Some((3, 10, 0))),
            ("3.9", None),
            ("", None),
            ("a.b.c", None),
            ("3.9.é", None),
        ] {
            assert_eq!(
                text.parse().ok(),
                expected.map(|(a, b, c)| Version(a, b, c)),
                "{text:?}"
            );
        }
    }
}
