//! Decides whether to use colour, from `--color` and the environment.

use std::env;
use std::str::FromStr;

/// `--color`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ColorChoice {
    /// Use colour if the terminal supports it and the environment allows it.
    #[default]
    Auto,
    /// Use colour even in a pipe.
    Always,
    /// Never use colour.
    Never,
}

/// An invalid value for `--color`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("must be one of auto, always, never")]
pub(crate) struct InvalidColorChoice;

/// Terminal settings from environment variables.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Environment {
    /// `TERM=dumb` or the legacy Windows console: no colour and no cursor movement.
    pub(crate) dumb: bool,
    /// `NO_COLOR` is set to any value, as in kubectl (<https://no-color.org>).
    pub(crate) no_color: bool,
    /// `CLICOLOR_FORCE` is set to a value other than 0.
    pub(crate) forced: bool,
}

impl FromStr for ColorChoice {
    type Err = InvalidColorChoice;

    fn from_str(text: &str) -> Result<Self, InvalidColorChoice> {
        match text {
            "auto" => Ok(Self::Auto),
            "always" => Ok(Self::Always),
            "never" => Ok(Self::Never),
            _ => Err(InvalidColorChoice),
        }
    }
}

impl Environment {
    pub(crate) fn from_process() -> Self {
        let old_console = cfg!(windows) && env::var_os("WT_SESSION").is_none();
        Self {
            dumb: old_console || env::var_os("TERM").is_some_and(|term| term == "dumb"),
            no_color: env::var_os("NO_COLOR").is_some(),
            forced: env::var_os("CLICOLOR_FORCE").is_some_and(|force| force != "0"),
        }
    }

    /// Precedence: `--color`, `NO_COLOR`, `CLICOLOR_FORCE`, then whether the terminal supports
    /// colour.
    pub(crate) fn allows(self, choice: ColorChoice, terminal: bool) -> bool {
        match choice {
            ColorChoice::Always => true,
            ColorChoice::Never => false,
            ColorChoice::Auto => !self.no_color && (self.forced || (terminal && !self.dumb)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn in_order() {
        let plain = Environment::default();
        let dumb = Environment {
            dumb: true,
            ..plain
        };
        let forced = Environment {
            forced: true,
            ..dumb
        };
        let no_color = Environment {
            no_color: true,
            ..forced
        };
        for (environment, on_terminal, in_pipe) in [
            (plain, true, false),
            (dumb, false, false),
            (forced, true, true),
            (no_color, false, false),
        ] {
            let auto = |terminal| environment.allows(ColorChoice::Auto, terminal);
            assert_eq!(
                (auto(true), auto(false)),
                (on_terminal, in_pipe),
                "{environment:?}"
            );
            for terminal in [true, false] {
                assert!(environment.allows(ColorChoice::Always, terminal));
                assert!(!environment.allows(ColorChoice::Never, terminal));
            }
        }
    }

    #[test]
    fn only_the_three_words() {
        assert_eq!("always".parse(), Ok(ColorChoice::Always));
        assert_eq!("never".parse(), Ok(ColorChoice::Never));
        assert_eq!("auto".parse(), Ok(ColorChoice::Auto));
        let error = "yes".parse::<ColorChoice>().unwrap_err();
        assert_eq!(error.to_string(), "must be one of auto, always, never");
    }
}
