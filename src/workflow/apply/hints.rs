//! Rewords the hints that suggest a change which the next `apply` would revert, or a flag that
//! `apply` does not have.

use crate::error::Error;

/// The flags of `update` that shared checks suggest, and that are fields in a file.
const SETTINGS: [&str; 8] = [
    "--allow-from",
    "--config",
    "--heap",
    "--image",
    "--jvm-flags",
    "--memory",
    "--pod-template",
    "--storage",
];

pub(super) fn for_file(mut error: Error) -> Error {
    for hint in &mut error.hints {
        if let Some(text) = reworded(hint) {
            *hint = text;
        }
    }
    error
}

fn reworded(hint: &str) -> Option<String> {
    if !hint.contains("kubectl ") && SETTINGS.iter().any(|flag| hint.contains(flag)) {
        return Some(format!("{hint}; put the equivalent into the file"));
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_belongs_in_the_file() {
        assert_eq!(
            reworded("add --storage 9Gi").as_deref(),
            Some("add --storage 9Gi; put the equivalent into the file")
        );
        assert_eq!(reworded("add --force"), None);
    }
}
