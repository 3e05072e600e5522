//! Maps each argument of each verb to the values that tab completion offers, or to their source.

use clap::Arg;
use clap::ValueHint;

use crate::cli::complete::cluster_lookups::Candidate;
use crate::cli::complete::cluster_lookups::CandidateKind;
use crate::ensemble::Size;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::verbs;
use crate::verbs::ALL;
use crate::zookeeper::four_letter::word::Word;

/// The source of an argument's completion candidates.
pub(crate) enum ValueSource {
    /// Files, completed by the shell.
    Files,
    /// Directories, completed by the shell.
    Directories,
    /// The children of a znode.
    Znodes,
    /// A fixed list.
    Fixed(Vec<Candidate>),
    /// A lookup in the kubeconfig or the cluster.
    Lookup(CandidateKind),
}

/// Returns the candidate source for an argument of `command`, which is a verb or a subcommand.
/// `again` means that it already has a value.
pub(crate) fn source_for(command: &str, is_verb: bool, arg: &Arg, again: bool) -> ValueSource {
    let possible = arg.get_possible_values();
    if !possible.is_empty() {
        let known = possible.iter().filter(|value| !value.is_hide_set());
        let known = known.map(|value| {
            let meaning = value.get_help().map(ToString::to_string);
            Candidate::new(value.get_name(), meaning.unwrap_or_default())
        });
        return ValueSource::Fixed(known.collect());
    }
    match arg.get_value_hint() {
        ValueHint::AnyPath | ValueHint::FilePath => return ValueSource::Files,
        ValueHint::DirPath => return ValueSource::Directories,
        _ => {}
    }
    match arg.get_id().as_str() {
        "name" if arg.is_positional() => ValueSource::Lookup(ensembles(is_verb.then_some(command))),
        "znode" => ValueSource::Znodes,
        "id" | "ids" => ValueSource::Lookup(CandidateKind::Servers),
        "namespace" | "to_namespace" | "secret_namespace" => {
            ValueSource::Lookup(CandidateKind::Namespaces)
        }
        "storage-class" | "storage_class" => ValueSource::Lookup(CandidateKind::StorageClasses),
        "context" | "to_context" => ValueSource::Lookup(CandidateKind::Contexts),
        "cluster" => ValueSource::Lookup(CandidateKind::Clusters),
        "user" => ValueSource::Lookup(CandidateKind::Users),
        "words" => ValueSource::Fixed(words()),
        "verbs" => ValueSource::Fixed(names()),
        "replicas" | "current_replicas" => ValueSource::Fixed(sizes()),
        "output" if is_verb => ValueSource::Fixed(formats(command)),
        "output" => ValueSource::Fixed(subcommand_formats(command)),
        "color" => ValueSource::Fixed(plain_candidates(&["auto", "always", "never"])),
        // KIND, and then a name that cannot be completed.
        "holder" if !again => {
            ValueSource::Fixed(plain_candidates(&["user", "group", "serviceaccount"]))
        }
        _ => ValueSource::Fixed(Vec::new()),
    }
}

/// Read-only verbs and `clone` also accept third-party ensembles. `diff` and `monitoring` do not,
/// since they need the desired state.
fn ensembles(verb: Option<&str>) -> CandidateKind {
    let only_looks = |verb: &VerbSpec| {
        !verb.changes() && !matches!(verb.name, "diff" | "monitoring") || verb.name == "clone"
    };
    if verb.and_then(verbs::named).is_some_and(only_looks) {
        CandidateKind::AnyEnsembles
    } else {
        CandidateKind::Ensembles
    }
}

fn words() -> Vec<Candidate> {
    let word = |word: Word| Candidate::new(word.as_str(), word.meaning());
    Word::ALL.into_iter().map(word).collect()
}

fn names() -> Vec<Candidate> {
    let verb = |name| Candidate::new(name, "");
    let needing = ALL.iter().filter(|it| !it.needs.is_empty());
    needing.map(|it| verb(it.name)).collect()
}

fn sizes() -> Vec<Candidate> {
    let odd = (1..=9)
        .step_by(2)
        .filter_map(|voters| Size::try_from(voters).ok());
    odd.map(|size| {
        let meaning = match size.tolerance() {
            0 => "survives no failure".to_owned(),
            1 => "survives 1 failure".to_owned(),
            more => format!("survives {more} failures"),
        };
        Candidate::new(size.get().to_string(), meaning)
    })
    .collect()
}

/// The `-o` formats that a verb supports.
fn formats(verb: &str) -> Vec<Candidate> {
    plain_candidates(verbs::named(verb).map_or(&[], |verb| verb.formats))
}

/// The `-o` formats of a subcommand, which can differ from those of its verb.
fn subcommand_formats(subcommand: &str) -> Vec<Candidate> {
    let tables: &[&str] = match subcommand {
        "watch" => return plain_candidates(&["json"]),
        "status" => &["table", "wide"],
        "list" => &["table"],
        "ls" | "tree" | "find" | "du" | "show" => &["wide"],
        _ => &[],
    };
    plain_candidates(&[tables, STEP_FORMATS].concat())
}

fn plain_candidates(values: &[&str]) -> Vec<Candidate> {
    values
        .iter()
        .map(|value| Candidate::new(*value, ""))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    use clap::Command;
    use clap::CommandFactory as _;

    use crate::cli::arguments::Cli;

    /// The verb's help lists every format that is offered.
    #[test]
    fn formats_are_those_of_the_help() {
        for verb in Cli::command().get_subcommands() {
            let Some(output) = verb.get_arguments().find(|arg| arg.get_id() == "output") else {
                continue;
            };
            let help = output.get_help().unwrap().to_string();
            for format in formats(verb.get_name()) {
                assert!(help.contains(&format.value), "{format:?}: {help}");
            }
        }
    }

    /// A subcommand is offered exactly the formats that its help lists.
    #[test]
    fn formats_of_subcommands_are_those_of_the_help() {
        let program = Cli::command();
        let verbs = program.get_subcommands();
        let mut commands: Vec<_> = verbs.flat_map(Command::get_subcommands).collect();
        let is_format = |word: &&str| ALL.iter().any(|verb| verb.formats.contains(word));
        while let Some(command) = commands.pop() {
            commands.extend(command.get_subcommands());
            for output in command.get_arguments().filter(|it| it.get_id() == "output") {
                let help = output.get_help().unwrap().to_string();
                let words = help.split([' ', ',', ';', '.', '…', ']']);
                let mut listed: Vec<_> = words.filter(is_format).collect();
                let offered = subcommand_formats(command.get_name());
                let mut offered: Vec<_> = offered.iter().map(|it| it.value.as_str()).collect();
                listed.sort_unstable();
                offered.sort_unstable();
                assert_eq!(offered, listed, "{}", command.get_name());
            }
        }
    }
}
