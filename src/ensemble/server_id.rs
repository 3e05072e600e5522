//! Server ids: the convention's `server: N` label and ZooKeeper's `myid`.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::Deserialize;
use serde::Serialize;

/// A server id from 1 to 255 (ZooKeeper's administrator's guide, "myid"). Third-party ensembles may
/// also use 0.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, JsonSchema, Serialize, Deserialize,
)]
#[serde(try_from = "u8")]
pub struct ServerId(u8);

/// An error from parsing a server id.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a server id must be a number from {min} to 255, not {text:?}")]
pub struct InvalidServerId {
    text: String,
    min: u8,
}

impl ServerId {
    /// Creates an id from any number, including 0, as a server or a member list may report it.
    pub(crate) const fn any(number: u8) -> Self {
        Self(number)
    }

    /// The id as a plain number.
    pub(crate) fn get(self) -> u8 {
        self.0
    }
}

impl TryFrom<u8> for ServerId {
    type Error = InvalidServerId;

    fn try_from(number: u8) -> Result<Self, InvalidServerId> {
        match number {
            0 => Err(InvalidServerId {
                text: number.to_string(),
                min: 1,
            }),
            _ => Ok(Self(number)),
        }
    }
}

impl FromStr for ServerId {
    type Err = InvalidServerId;

    fn from_str(text: &str) -> Result<Self, InvalidServerId> {
        let digits = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
        let number = text.parse::<u8>().ok().filter(|_| digits);
        number.map(Self).ok_or_else(|| InvalidServerId {
            text: text.to_owned(),
            min: 0,
        })
    }
}

impl fmt::Display for ServerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_numbers_from_0_to_255() {
        for text in ["0", "1", "9", "255"] {
            assert_eq!(text.parse::<ServerId>().unwrap().to_string(), text);
        }
        for text in ["", "256", "-1", "+1", "one", " 1", "1 "] {
            assert!(text.parse::<ServerId>().is_err(), "{text:?}");
        }
    }

    #[test]
    fn an_error_states_the_range_that_applies() {
        let error = ServerId::try_from(0).unwrap_err().to_string();
        assert!(error.ends_with(r#"from 1 to 255, not "0""#), "{error}");
        let error = "256".parse::<ServerId>().unwrap_err().to_string();
        assert!(error.ends_with(r#"from 0 to 255, not "256""#), "{error}");
    }
}
