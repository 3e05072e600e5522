//! Detects the severity level of a server's log line. `ensemble::json_log` reads that of JSON lines.

use clap::ValueEnum;

use crate::ensemble::json_log;
use crate::ensemble::observed::trouble::error_cause_extraction::OUT_OF_MEMORY;

/// The number of leading words searched for the level. In the image's `logback.xml`, it follows the
/// date, the time, `[myid:1]` and a dash.
const WORDS_BEFORE: usize = 6;

/// How severe a line is, the most severe first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(crate) enum Level {
    /// Errors only
    Error,
    /// Warnings and errors
    Warn,
    /// Informational messages, warnings and errors
    Info,
    /// Debug messages and above
    Debug,
    /// Everything
    Trace,
}

impl Level {
    /// Returns the name used in ZooKeeper's logs.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Error => "ERROR",
            Self::Warn => "WARN",
            Self::Info => "INFO",
            Self::Debug => "DEBUG",
            Self::Trace => "TRACE",
        }
    }

    /// Parses the level of a line. Returns `None` for continuation lines, such as a stack trace.
    pub(crate) fn of(line: &str) -> Option<Self> {
        if let Some(level) = json_log::level(line) {
            let mut levels = Self::value_variants().iter().copied();
            return levels.find(|it| it.as_str() == level);
        }
        let words = line.split([' ', '[', ']']).filter(|word| !word.is_empty());
        let mut words = words.take(WORDS_BEFORE);
        let levels = Self::value_variants();
        words
            .find_map(|word| levels.iter().copied().find(|it| it.as_str() == word))
            .or_else(|| line.contains(OUT_OF_MEMORY).then_some(Self::Error))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn levels_as_the_images_write_them() {
        for (line, level) in [
            (
                "2026-12-18 21:13:04,123 [myid:1] - WARN  [main:o.a.z.s.q.QuorumPeer@1] - ERROR",
                Some(Level::Warn),
            ),
            (
                "2026-12-18 21:13:04,123 [myid:] - INFO  [main] - x",
                Some(Level::Info),
            ),
            (
                "[2026-12-18 21:13:04,123] ERROR x (org.apache.Zk)",
                Some(Level::Error),
            ),
            ("\tat java.base/java.lang.Thread.run(Thread.java:1)", None),
            ("java.io.IOException: WARNING", None),
            ("", None),
        ] {
            assert_eq!(Level::of(line), level, "{line}");
        }
    }
}
