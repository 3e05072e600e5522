//! Parses `s3://BUCKET/KEY` addresses.

use std::fmt;

use object_store::path::Path;

const SCHEME: &str = "s3://";

/// A file or a folder in a bucket.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Address {
    pub(super) bucket: String,
    /// Without a slash at either end.
    pub(crate) key: Path,
    /// Whether the address names the whole bucket or ends with a slash.
    pub(crate) is_folder: bool,
}

impl Address {
    /// Returns `None` if the text does not start with `s3://`, and an error if the rest is invalid.
    pub(crate) fn parse(text: &str) -> Result<Option<Self>, &'static str> {
        let Some(rest) = text.strip_prefix(SCHEME) else {
            return Ok(None);
        };
        let (bucket, key) = rest.split_once('/').unwrap_or((rest, ""));
        let is_allowed = |it: char| it.is_ascii_alphanumeric() || ".-_".contains(it);
        if !bucket.starts_with(|it: char| it.is_ascii_alphanumeric())
            || !bucket.chars().all(is_allowed)
        {
            return Err("expected s3://BUCKET/KEY");
        }
        let path = Path::parse(key).ok().filter(|_| !key.starts_with('/'));
        Ok(Some(Self {
            bucket: bucket.to_owned(),
            key: path.ok_or("its key has //, a part . or .., or a control character")?,
            is_folder: key.is_empty() || key.ends_with('/'),
        }))
    }

    /// Returns the address of a file in this folder.
    pub(crate) fn join(&self, name: &str) -> Self {
        let key = Path::parse(format!("{}/{name}", self.key));
        Self {
            bucket: self.bucket.clone(),
            key: key.unwrap_or_else(|_| self.key.clone().join(name)),
            is_folder: false,
        }
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ends = self.is_folder && !self.key.as_ref().is_empty();
        let end = if ends { "/" } else { "" };
        write!(f, "{SCHEME}{}/{}{end}", self.bucket, self.key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_folders_and_neither() {
        let of = |text| Address::parse(text).unwrap().unwrap();
        for (text, file) in [("s3://b", "s3://b/f"), ("s3://b/a c/", "s3://b/a c/f")] {
            assert!(of(text).is_folder);
            assert_eq!(of(text).join("f").to_string(), file);
        }
        assert!(!of("s3://b/a").is_folder);
        assert_eq!(of("s3://b/a/").to_string(), "s3://b/a/");
        assert_eq!(Address::parse("zk.tgz"), Ok(None));
        for wrong in ["", "/a", "b?x/a", "../a", "b//a", "b/a/../c"] {
            assert!(Address::parse(&format!("s3://{wrong}")).is_err(), "{wrong}");
        }
    }
}
