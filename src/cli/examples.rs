//! Renders the examples in each verb's `--help`. `docs/commands` has more, with their output.

use crate::verbs;

/// Returns a verb's examples as pairs of description and command line.
pub(crate) fn for_verb(verb: &str) -> &'static [(&'static str, &'static str)] {
    verbs::named(verb).map_or(&[], |verb| verb.examples)
}

/// Renders a verb's examples as a help section; empty if it has none.
pub(crate) fn paragraph(verb: &str) -> String {
    let lines = for_verb(verb)
        .iter()
        .map(|(what, line)| format!("  # {what}\n  kubectl zk {line}\n"));
    let lines: Vec<String> = lines.collect();
    if lines.is_empty() {
        String::new()
    } else {
        format!("Examples:\n{}\n", lines.join("\n"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use clap::CommandFactory as _;

    use crate::cli::arguments::Cli;

    /// Every verb has examples, and each of them parses.
    #[test]
    fn every_example_is_understood() {
        for verb in Cli::command().get_subcommands() {
            let name = verb.get_name();
            assert!(name == "options" || !for_verb(name).is_empty(), "{name}");
            for (_, line) in for_verb(name) {
                let typed = line.split(['|', '>']).next().unwrap().replace('\'', "");
                let words = std::iter::once("kubectl-zk").chain(typed.split_whitespace());
                assert!(Cli::read(words).is_ok(), "{line}");
            }
        }
    }
}
