//! Determines whether the cursor of a partial command line is at a verb, a flag or a value.
//!
//! Works on clap's argument definitions alone, without special cases for any verb.

use crate::cli::global_flags::Globals;
use crate::cli::global_flags::normalize_bool_flags;
use crate::cluster::Connection;

use std::ffi::OsString;

use clap::Arg;
use clap::ArgAction;
use clap::Args as _;
use clap::Command;
use clap::FromArgMatches as _;

/// The command line up to the cursor.
pub(crate) struct PartialLine<'a> {
    /// The verb's command, or the root command if no verb has been typed.
    pub(crate) command: &'a Command,
    pub(crate) position: Position<'a>,
    /// The preceding arguments with their values. A bare boolean flag has an empty value.
    pub(crate) given: Vec<(&'a Arg, String)>,
}

impl PartialLine<'_> {
    /// The last value of an argument.
    pub(crate) fn value(&self, id: &str) -> Option<&str> {
        let mut given = self.given.iter().rev();
        let (_, value) = given.find(|(arg, _)| arg.get_id() == id)?;
        Some(value)
    }
}

/// The kind of word at the cursor.
#[derive(Debug)]
pub(crate) enum Position<'a> {
    Verb,
    Flag,
    /// A value of this argument.
    Value {
        /// The flag, or the positional argument.
        arg: &'a Arg,
        /// The part of the value typed so far.
        typed: String,
        /// Text to prepend to each candidate, such as the `-o` of `-ojson`. Empty after `=`,
        /// because kubectl's (cobra's) shell scripts add that part themselves.
        prefix: String,
    },
    /// A word that belongs to no argument.
    Unknown,
}

/// Parses the words after the program name; the last one is at the cursor. `root` must have been
/// built.
pub(crate) fn read<'a>(root: &'a Command, words: &[String]) -> PartialLine<'a> {
    let (last, before) = match words.split_last() {
        Some((last, before)) => (last.as_str(), before),
        None => ("", &[][..]),
    };
    let mut walk = LineParser::new(root);
    for word in before {
        walk.consume(word);
    }
    let at = walk.classify(last);
    let (command, given) = (walk.command, walk.given);
    PartialLine {
        command,
        position: at,
        given,
    }
}

/// The parser state between two words.
struct LineParser<'a> {
    command: &'a Command,
    /// The flag that expects values, and the number it has received.
    pending: Option<(&'a Arg, usize)>,
    positionals: usize,
    only_values: bool,
    given: Vec<(&'a Arg, String)>,
}

impl<'a> LineParser<'a> {
    fn new(root: &'a Command) -> Self {
        Self {
            command: root,
            pending: None,
            positionals: 0,
            only_values: false,
            given: Vec::new(),
        }
    }

    /// Processes a word before the cursor.
    fn consume(&mut self, word: &str) {
        if let Some((arg, had)) = self.expected(word) {
            self.given.push((arg, word.to_owned()));
            self.pending = (had + 1 < value_range(arg).1).then_some((arg, had + 1));
        } else if word == "--" && !self.only_values {
            self.only_values = true;
        } else if self.is_flag(word) {
            self.consume_flag(word);
        } else if self.command.has_subcommands() {
            // Unknown words are skipped, so `help VERB` selects the verb.
            self.command = self.command.find_subcommand(word).unwrap_or(self.command);
        } else {
            self.consume_positional(word);
        }
    }

    /// Returns the pending flag if `word` is one of its values. Another flag ends its optional
    /// values.
    fn expected(&mut self, word: &str) -> Option<(&'a Arg, usize)> {
        let (arg, had) = self.pending.take()?;
        let enough = value_range(arg).0 <= had;
        (!enough || !self.is_flag(word)).then_some((arg, had))
    }

    fn consume_flag(&mut self, word: &str) {
        let Some((arg, rest)) = self.flag(word) else {
            return;
        };
        if rest.is_none() && takes_next_word(arg) {
            self.pending = Some((arg, 0));
        } else {
            let value = rest.map_or("", |(_, value)| value);
            self.given.push((arg, value.to_owned()));
        }
    }

    fn consume_positional(&mut self, word: &str) {
        let Some(arg) = self.positional() else {
            return;
        };
        self.given.push((arg, word.to_owned()));
        if value_range(arg).1 == 1 {
            self.positionals += 1;
        }
    }

    /// Classifies the word at the cursor.
    fn classify(&mut self, word: &str) -> Position<'a> {
        if let Some((arg, _)) = self.expected(word) {
            return value(arg, word, "");
        }
        if self.is_flag(word) || (word == "-" && !self.only_values) {
            return match self.flag(word) {
                Some((arg, Some((prefix, typed)))) if takes_value(arg) => value(arg, typed, prefix),
                _ => Position::Flag,
            };
        }
        if self.command.has_subcommands() {
            return Position::Verb;
        }
        match self.positional() {
            Some(arg) => value(arg, word, ""),
            None => Position::Unknown,
        }
    }

    fn is_flag(&self, word: &str) -> bool {
        !self.only_values && word.starts_with('-') && 1 < word.len()
    }

    fn positional(&self) -> Option<&'a Arg> {
        self.command.get_positionals().nth(self.positionals)
    }

    /// Returns the flag in `word` and, if a value is attached, the candidate prefix and the value
    /// so far.
    fn flag<'w>(&self, word: &'w str) -> Option<(&'a Arg, Option<(&'w str, &'w str)>)> {
        if let Some(long) = word.strip_prefix("--") {
            let (name, typed) = match long.split_once('=') {
                Some((name, typed)) => (name, Some(("", typed))),
                None => (long, None),
            };
            let mut flags = self.command.get_arguments();
            let arg = flags.find(|arg| arg.get_long() == Some(name))?;
            return Some((arg, typed));
        }
        self.short(word)
    }

    /// Parses `-n`, `-nNAME`, `-n=NAME` or `-qn NAME`. Returns the first flag that takes a value,
    /// or else the last flag.
    fn short<'w>(&self, word: &'w str) -> Option<(&'a Arg, Option<(&'w str, &'w str)>)> {
        let mut found = None;
        for (at, letter) in word.char_indices().skip(1) {
            let mut flags = self.command.get_arguments();
            let arg = flags.find(|arg| arg.get_short() == Some(letter))?;
            found = Some((arg, None));
            if takes_value(arg) {
                let (before, typed) = word.split_at(at + letter.len_utf8());
                let typed = match typed.strip_prefix('=') {
                    Some(value) => Some(("", value)),
                    None => Some((before, typed)).filter(|_| !typed.is_empty()),
                };
                return Some((arg, typed));
            }
        }
        found
    }
}

fn value<'a>(arg: &'a Arg, typed: &str, prefix: &str) -> Position<'a> {
    Position::Value {
        arg,
        typed: typed.to_owned(),
        prefix: prefix.to_owned(),
    }
}

fn takes_value(arg: &Arg) -> bool {
    0 < value_range(arg).1
}

/// Whether the flag takes its value from the next word. `--dry-run`, for example, requires `=`.
fn takes_next_word(arg: &Arg) -> bool {
    0 < value_range(arg).0 && !arg.is_require_equals_set()
}

/// Returns the minimum and maximum number of values per occurrence.
fn value_range(arg: &Arg) -> (usize, usize) {
    let many = matches!(arg.get_action(), ArgAction::Append) && arg.is_positional();
    match arg.get_num_args() {
        Some(range) if many => (range.min_values(), usize::MAX),
        Some(range) => (range.min_values(), range.max_values()),
        None => (0, 0),
    }
}

/// Returns the connection that the global flags on the line describe.
pub(crate) fn connection(typed: &PartialLine<'_>) -> Option<Connection> {
    let reader =
        Globals::augment_args(Command::new("flags").no_binary_name(true)).args_override_self(true);
    let global = typed.given.iter().filter(|(arg, _)| arg.is_global_set());
    let flags = global.filter_map(|(arg, value)| {
        let long = arg.get_long()?;
        // A boolean flag may have a value: `--insecure-skip-tls-verify=false`.
        Some(if arg.get_action().takes_values() || !value.is_empty() {
            format!("--{long}={value}")
        } else {
            format!("--{long}")
        })
    });
    let flags: Vec<OsString> = flags.map(OsString::from).collect();
    let matches = reader
        .try_get_matches_from(normalize_bool_flags(flags))
        .ok()?;
    Some(Globals::from_arg_matches(&matches).ok()?.connection())
}

#[cfg(test)]
mod tests;
