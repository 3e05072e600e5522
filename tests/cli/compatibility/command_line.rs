//! Command lines that a release accepted still parse. Each is minimal, so it also fails if another
//! argument becomes required.

use clap::FromArgMatches as _;
use clap::error::ErrorKind;
use kubectl_zk::testing::Cli;
use kubectl_zk::testing::command;

use crate::compatibility::RELEASES;
use crate::compatibility::entries;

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
            let line = format!("{verb} {arguments}");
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
