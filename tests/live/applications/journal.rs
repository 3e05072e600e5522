//! The writes that an application acknowledged, and their comparison with its later content.

use std::collections::BTreeMap;
use std::fmt;

/// The lines that `testbed/apps/app load` printed: `record NAME`, `object NAME` or `failed …`.
pub(crate) struct Journal {
    lines: Vec<String>,
}

impl Journal {
    /// The load may be in the middle of its last line, which is then left out.
    pub(crate) fn parse(text: &str) -> Self {
        let whole = text.split_inclusive('\n');
        let lines = whole.filter_map(|line| line.strip_suffix('\n'));
        Self {
            lines: lines.map(str::to_owned).collect(),
        }
    }

    /// How many lines begin with these words.
    pub(crate) fn count(&self, words: &str) -> usize {
        let lines = self.lines.iter();
        lines.filter(|line| line.starts_with(words)).count()
    }

    /// Returns the acknowledged items that `app read` lacks, and those that it lists more than
    /// once.
    pub(crate) fn faults(&self, found: &str) -> Vec<String> {
        let mut counts = BTreeMap::<&str, usize>::new();
        for line in found.lines() {
            *counts.entry(line).or_default() += 1;
        }
        let acknowledged = self.lines.iter().filter(|it| !it.starts_with("failed "));
        let lost = acknowledged.filter(|line| !counts.contains_key(line.as_str()));
        let duplicates = counts.iter().filter(|(_, count)| 1 < **count);
        lost.map(|line| format!("{line} is missing"))
            .chain(duplicates.map(|(line, count)| format!("{line} is there {count} times")))
            .collect()
    }
}

impl fmt::Display for Journal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} records and {} objects were acknowledged, {} and {} failed",
            self.count("record "),
            self.count("object "),
            self.count("failed record "),
            self.count("failed object "),
        )
    }
}

#[test]
fn losses_and_duplicates_are_found() {
    let journal = Journal::parse("record a\nobject a\nfailed record b: late\nrecord c\nrecord d");
    assert!(journal.faults("object a\nrecord c\nrecord a\n").is_empty());
    assert_eq!(
        journal.faults("record a\nrecord b\nrecord c\nrecord c\n"),
        ["object a is missing", "record c is there 2 times"]
    );
}
