//! The ways in which a setting turns text into a part of the intent. Most pair a function that
//! parses one value with a function that stores the result.

use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::settings::values::Edit;
use crate::text::Text;

pub(crate) trait Parser: Sync {
    /// Validates one value on its own. The error may be printed with that value.
    fn check(&self, text: &str) -> Result<(), Text>;

    /// Stores all values that were given, of which there is at least one.
    fn store(&self, ensemble: &mut Ensemble, texts: &[String]) -> Result<(), Text>;

    /// Returns the possible values with their meanings, if they can be listed.
    fn choices(&self) -> Vec<(&'static str, &'static str)> {
        Vec::new()
    }
}

type Parse<T> = fn(&str) -> Result<T, String>;

/// A single value.
pub(super) struct One<T>(pub(super) Parse<T>, pub(super) fn(&mut Ensemble, T));

impl<T> Parser for One<T> {
    fn check(&self, text: &str) -> Result<(), Text> {
        self.0(text).map(drop).map_err(Into::into)
    }

    fn store(&self, ensemble: &mut Ensemble, texts: &[String]) -> Result<(), Text> {
        for text in texts {
            self.1(ensemble, self.0(text)?);
        }
        Ok(())
    }
}

/// Values that replace a list.
pub(super) struct List<T>(pub(super) Parse<T>, pub(super) fn(&mut Ensemble, Vec<T>));

impl<T> Parser for List<T> {
    fn check(&self, text: &str) -> Result<(), Text> {
        self.0(text).map(drop).map_err(Into::into)
    }

    fn store(&self, ensemble: &mut Ensemble, texts: &[String]) -> Result<(), Text> {
        let items: Result<_, _> = texts.iter().map(|it| self.0(it)).collect();
        self.1(ensemble, items?);
        Ok(())
    }
}

/// Values that set or remove entries of a map, and leave the others.
pub(super) struct Edits(
    pub(super) Parse<Edit>,
    pub(super) fn(&mut Ensemble) -> &mut Labels,
);

impl Parser for Edits {
    fn check(&self, text: &str) -> Result<(), Text> {
        self.0(text).map(drop).map_err(Into::into)
    }

    fn store(&self, ensemble: &mut Ensemble, texts: &[String]) -> Result<(), Text> {
        let entries = self.1(ensemble);
        for text in texts {
            match self.0(text)? {
                (key, Some(value)) => entries.insert(key, value),
                (key, None) => entries.remove(&key),
            };
        }
        Ok(())
    }
}

/// One of several words, each with its help and its value.
pub(super) struct Choice<T: 'static>(
    pub(super) &'static [(&'static str, &'static str, T)],
    pub(super) fn(&mut Ensemble, T),
);

pub(super) const BOOLEAN: &[(&str, &str, bool)] = &[("true", "", true), ("false", "", false)];

impl<T: Copy> Choice<T> {
    fn parse(&self, text: &str) -> Result<T, String> {
        let found = self.0.iter().find(|it| it.0 == text);
        found.map(|it| it.2).ok_or_else(|| {
            let words: Vec<&str> = self.0.iter().map(|it| it.0).collect();
            format!("expected one of {}", words.join(", "))
        })
    }
}

impl<T: Copy + Sync> Parser for Choice<T> {
    fn check(&self, text: &str) -> Result<(), Text> {
        self.parse(text).map(drop).map_err(Into::into)
    }

    fn store(&self, ensemble: &mut Ensemble, texts: &[String]) -> Result<(), Text> {
        for text in texts {
            self.1(ensemble, self.parse(text)?);
        }
        Ok(())
    }

    fn choices(&self) -> Vec<(&'static str, &'static str)> {
        self.0.iter().map(|it| (it.0, it.1)).collect()
    }
}

/// Like `One` or `List`, for values that the other settings can rule out.
pub(super) struct Dependent<T, E>(
    pub(super) fn(&str) -> Result<T, E>,
    pub(super) fn(&mut Ensemble, Vec<T>) -> Result<(), Text>,
);

impl<T, E: Into<Text>> Parser for Dependent<T, E> {
    fn check(&self, text: &str) -> Result<(), Text> {
        self.0(text).map(drop).map_err(Into::into)
    }

    fn store(&self, ensemble: &mut Ensemble, texts: &[String]) -> Result<(), Text> {
        let items: Result<_, _> = texts.iter().map(|it| self.0(it)).collect();
        self.1(ensemble, items.map_err(Into::into)?)
    }
}

/// Values that may hold a password. They are validated only when they are stored, by a function
/// whose errors leave it out.
pub(super) struct Confidential(pub(super) fn(&mut Ensemble, &[String]) -> Result<(), Text>);

impl Parser for Confidential {
    fn check(&self, _: &str) -> Result<(), Text> {
        Ok(())
    }

    fn store(&self, ensemble: &mut Ensemble, texts: &[String]) -> Result<(), Text> {
        self.0(ensemble, texts)
    }
}

/// The content of a file, which has its own reader.
pub(super) struct FromFile;

impl Parser for FromFile {
    fn check(&self, _: &str) -> Result<(), Text> {
        Ok(())
    }

    fn store(&self, _: &mut Ensemble, _: &[String]) -> Result<(), Text> {
        Err("expected the content of a file".into())
    }
}
