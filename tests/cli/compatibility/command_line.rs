//! Command lines that a release accepted still parse. Each is minimal, so it also fails if another
//! argument becomes required.

use clap::FromArgMatches as _;
use clap::error::ErrorKind;
use kubectl_zk::testing::Cli;
use kubectl_zk::testing::command;

use crate::compatibility::RELEASES;
use crate::compatibility::entries;

/// These flags were recorded with a value that the release refused only after parsing.
const VALID_VALUES: [(&str, &str); 4] = [
    ("--external-traffic-policy", "Local"),
    ("--ip-family-policy", "SingleStack"),
    ("--log-level", "warn"),
    ("--node-port", "client=30181"),
];

#[test]
fn every_verb_argument_and_flag_is_accepted() {
    let rejected = RELEASES.map(rejected_lines).concat();
    assert!(rejected.is_empty(), "{}", rejected.concat());
}

fn rejected_lines(release: &str) -> Vec<String> {
    let mut parser = command();
    let mut rejected = Vec::new();
    let (verbs, groups): (Vec<_>, Vec<_>) =
        entries(release, "command-lines.txt").partition(|it| it.0.starts_with("zk"));
    for (verb, variants) in verbs {
        let variants = groups
            .iter()
            .fold(variants.to_owned(), |text, (name, flags)| {
                text.replace(name, flags)
            });
        for arguments in variants.split('|') {
            let mut line = format!("{verb} {arguments}");
            for (flag, value) in VALID_VALUES {
                line = line.replace(&format!("{flag} zk"), &format!("{flag} {value}"));
            }
            let parsed = parser.try_get_matches_from_mut(line.split_whitespace());
            if let Err(error) = parsed.and_then(|matches| Cli::from_arg_matches(&matches))
                && ![ErrorKind::DisplayHelp, ErrorKind::DisplayVersion].contains(&error.kind())
            {
                rejected.push(format!("{release}: {line}: {error}"));
            }
        }
    }
    rejected
}
