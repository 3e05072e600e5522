//! The patterns of `znode cp --exclude`.

use std::path::is_separator;
use std::str::FromStr;

use glob::MatchOptions;
use glob::Pattern;
use glob::PatternError;

/// As in `.gitignore`, a pattern with a slash before its end matches a path from the source, and any other matches a name.
#[derive(Clone, Debug)]
pub(crate) struct Exclusion {
    pattern: Pattern,
    is_path: bool,
}

impl FromStr for Exclusion {
    type Err = PatternError;

    fn from_str(text: &str) -> Result<Self, PatternError> {
        let text = text.trim_end_matches('/');
        Ok(Self {
            pattern: text
                .trim_start_matches("./")
                .trim_start_matches('/')
                .parse()?,
            is_path: text.contains('/'),
        })
    }
}

impl Exclusion {
    /// `path` is relative to the source.
    pub(crate) fn matches(&self, path: &str) -> bool {
        let options = MatchOptions {
            require_literal_separator: true,
            ..MatchOptions::new()
        };
        let name = path.rsplit(is_separator).next().unwrap_or(path);
        self.pattern
            .matches_with(if self.is_path { path } else { name }, options)
    }
}
