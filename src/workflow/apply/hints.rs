//! Rewords the hints that suggest a change which the next `apply` would revert.

use crate::error::Error;

pub(super) fn for_file(mut error: Error) -> Error {
    for hint in &mut error.hints {
        if let Some(text) = reworded(hint) {
            *hint = text;
        }
    }
    error
}

fn reworded(hint: &str) -> Option<String> {
    let (advice, command) = hint.split_once("kubectl zk update ")?;
    let (_name, flags) = command.rsplit_once(" -n ")?.0.split_once(' ')?;
    match flags {
        _ if flags.contains("--undo") => {
            Some("correct or revert the file, and apply it again".to_owned())
        }
        "--force" | "--force-conflicts" | "--replace-disks" => None,
        _ => Some(format!(
            "{advice}apply a file with the equivalent of {flags}"
        )),
    }
}
