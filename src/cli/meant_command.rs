//! Recognises command lines that follow the syntax of another tool, and builds the hint with the
//! one that was meant. It has the table of other tools' names for the plugin's flags.

use std::ffi::OsString;

use clap::Arg;
use clap::Command;

use crate::cli::complete::cursor::PartialLine;
use crate::ensemble::ServerId;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::flags::value_parsers;
use crate::zookeeper::four_letter::word::Word;

const SHELLS: [&str; 5] = ["bash", "sh", "/bin/bash", "/bin/sh", "zkCli.sh"];

/// Our flags, and the names that other tools have for them, without hyphens.
const FLAG_SYNONYMS: [(&str, &str); 7] = [
    (
        "replicas",
        "size servers nodes members voters instances count replicacount",
    ),
    (
        "storage",
        "disk disksize volumesize storagesize pvcsize capacity",
    ),
    ("memory", "ram memorylimit"),
    ("image", "version tag imagetag"),
    ("id", "pod member myid serverid"),
    ("tls", "ssl"),
    ("disruption-budget", "pdb"),
];

/// Returns our name for an unknown flag, whichever verb has it. A size with a unit is that of a disk.
pub(crate) fn flag_synonym(flag: &str, words: &[String]) -> Option<&'static str> {
    let name = flag.strip_prefix("--")?.replace('-', "").to_lowercase();
    let mut rest = words
        .iter()
        .flat_map(|it| it.split('='))
        .skip_while(|it| *it != flag);
    if name == "size"
        && rest
            .nth(1)
            .is_some_and(|it| it.ends_with(char::is_alphabetic))
    {
        return Some("storage");
    }
    let mut all = FLAG_SYNONYMS.into_iter();
    all.find_map(|(ours, theirs)| theirs.split(' ').any(|it| it == name).then_some(ours))
}

/// Returns the hint for an unexpected argument that is the value of the verb's main flag.
pub(crate) fn missing_flag(
    program: &Command,
    words: &[OsString],
    typed: &PartialLine<'_>,
    value: &str,
    render: impl Fn(Suggestion) -> String,
) -> Option<String> {
    let (verb, is_number) = (typed.command.get_name(), value.parse::<u8>().is_ok());
    let is_file = value.contains(['.', '/']);
    let long = match verb {
        "create" | "scale" if is_number => "replicas",
        "logs" | "replace" | "restart" if is_number => "id",
        "apply" if is_file => "filename",
        "restore" if is_file => "from",
        _ => return None,
    };
    let mut given = typed.given.iter();
    if value.starts_with('-') || given.any(|(flag, _)| flag.get_long() == Some(long)) {
        return None;
    }
    let mut corrected = words.to_vec();
    let place = words.iter().position(|word| word == value)?;
    corrected.insert(place, format!("--{long}").into());
    // With a second mistake the meaning is unclear, and a hint could lack a mistyped `--context`.
    program.clone().try_get_matches_from(corrected).ok()?;
    // The other verbs' flags may contain passwords, so they are not repeated.
    if verb != "scale" {
        return Some(format!("did you mean --{long} {value}?"));
    }
    let scale = command!(
        "kubectl zk scale {} --replicas {}",
        typed.value("name")?,
        value
    );
    let scale = scale.args(typed.given.iter().filter_map(own_flag));
    Some(render(scale.purpose("to change the number of voters")))
}

/// Returns the hint for an `exec` that asks for a shell, or lacks the ensemble's name.
pub(crate) fn mistaken_exec(
    typed: &PartialLine<'_>,
    render: impl Fn(Suggestion) -> String,
) -> Option<String> {
    let name = typed.value("name")?;
    match typed.value("words") {
        Some(shell) if SHELLS.contains(&shell) => {
            let exec = command!("kubectl exec -it {}", pod(name, typed.value("ids"))?);
            let exec = render(exec.purpose("for a shell in a server's pod"));
            Some(format!("{exec} -- {shell}"))
        }
        None if name.parse::<Word>().is_ok() => {
            let exec = command!("kubectl zk exec NAME {}", name);
            Some(render(exec.purpose("name the ensemble first")))
        }
        _ => None,
    }
}

/// Spells a flag of the verb, such as `--dry-run`, as it was given.
fn own_flag((flag, value): &(&Arg, String)) -> Option<String> {
    let long = flag.get_long().filter(|_| !flag.is_global_set())?;
    let equals = if value.is_empty() { "" } else { "=" };
    Some(format!("--{long}{equals}{value}"))
}

/// Returns the pod that `name` is, or that of a server of the ensemble with this name.
fn pod(name: &str, id: Option<&str>) -> Option<String> {
    let ordinal = name
        .rsplit('-')
        .next()
        .and_then(|end| end.parse::<u8>().ok());
    if name.starts_with("pod/") || ordinal.is_some() && (id.is_none() || name.contains("-server-"))
    {
        return Some(name.to_owned());
    }
    let id = id.and_then(|id| id.parse().ok());
    let ensemble = value_parsers::ensemble(name).ok()?;
    Some(ensemble.pod(id.unwrap_or(ServerId::any(1))))
}
