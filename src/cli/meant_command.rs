//! Recognises command lines that follow the syntax of another tool, and builds the one that was meant.

use clap::Arg;

use crate::cli::complete::cursor::PartialLine;
use crate::ensemble::ServerId;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::flags::value_parsers;
use crate::zookeeper::four_letter::word::Word;

const SHELLS: [&str; 5] = ["bash", "sh", "/bin/bash", "/bin/sh", "zkCli.sh"];

/// Returns the hint for a line that was rejected because of the argument `invalid`.
pub(crate) fn meant_command(
    verb: &str,
    typed: &PartialLine<'_>,
    invalid: &str,
    render: impl Fn(Suggestion) -> String,
) -> Option<String> {
    let name = typed.value("name")?;
    let is_size = invalid.parse::<u8>().is_ok() && typed.value("replicas").is_none();
    match verb {
        "scale" if is_size => {
            let scale = command!("kubectl zk scale {} --replicas {}", name, invalid);
            let scale = scale.args(typed.given.iter().filter_map(own_flag));
            Some(render(scale.purpose("to change the number of voters")))
        }
        // The other flags of `create` may contain passwords, so they are not repeated.
        "create" if is_size => Some(format!("did you mean --replicas {invalid}?")),
        "exec" => match typed.value("words") {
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
        },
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
    if name.starts_with("pod/") || name.ends_with("-0") {
        return Some(name.to_owned());
    }
    let id = id.and_then(|id| id.parse().ok());
    let ensemble = value_parsers::ensemble(name).ok()?;
    Some(ensemble.pod(id.unwrap_or(ServerId::any(1))))
}
