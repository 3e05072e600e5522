//! Lists the common flags that `-h` shows for each verb, and the headings under which `--help`
//! groups the others by topic.

use clap::Arg;
use clap::Command;

/// The flags that `-h` shows, for each verb whose full help exceeds two screens.
const COMMON: [(&str, &str); 12] = [
    ("adopt", "name observe undo save-to dry-run"),
    ("apply", "filename recursive dry-run timeout"),
    ("backup", "file before encrypt-to keep schedule to"),
    (
        "clone",
        "to-namespace to-context replicas with-credentials dry-run",
    ),
    (
        "connection-string",
        "servers external chroot for verify login",
    ),
    (
        "create",
        "replicas storage storage-class cpu memory image tls dry-run",
    ),
    ("diff", "filename image memory config output"),
    ("repair", "addresses quorum data lost dry-run"),
    ("restore", "from decrypt-with path undo dry-run"),
    ("scale", "replicas observers delete-data dry-run"),
    (
        "status",
        "all-namespaces selector output watch wait exit-code",
    ),
    ("update", "image storage cpu memory config tls undo dry-run"),
];

/// The headings in their order, each with the flags that belong to it without declaring it.
const TOPICS: [(&str, &str); 12] = [
    (
        "Server options",
        "replicas image storage storage-class replace-disks unset default-settings",
    ),
    (
        "Security options",
        "plaintext tls-dir jaas-file show-password delete-users weaken-security",
    ),
    ("Network options", "cluster-domain dns-delay"),
    ("Pod options", ""),
    ("JVM options", ""),
    ("Scheduling options", ""),
    ("Label and annotation options", ""),
    (
        "Backup options",
        "from s3-endpoint decrypt-with allow-inexact compression keep-days save-to no-backup",
    ),
    (
        "Backup job options",
        "s3-secret ephemeral-storage service-account-annotation",
    ),
    (
        "Subtree options",
        "to overwrite transactions except-session",
    ),
    ("Output options", "output no-headers sort-by with-identity"),
    ("Other options", ""),
];

/// Returns a test for the common flags of a verb, or `None` if it has so few that all are.
pub(crate) fn common_flags(verb: &Command) -> Option<impl Fn(&Arg) -> bool + use<>> {
    let (_, names) = COMMON
        .into_iter()
        .find(|(name, _)| *name == verb.get_name())?;
    Some(move |flag: &Arg| flag.is_positional() || flag.get_id() == "help" || is_among(flag, names))
}

/// Puts the common flags first, and each of the others under its heading.
pub(crate) fn grouped(verb: Command) -> Command {
    let Some(is_common) = common_flags(&verb) else {
        return verb;
    };
    let flags = verb.get_arguments().filter(|flag| !flag.is_positional());
    let mut places: Vec<_> = flags
        .map(|flag| {
            (
                (!is_common(flag)).then(|| topic(flag)),
                flag.get_id().clone(),
            )
        })
        .collect();
    places.sort_by_key(|(topic, _)| *topic);
    // clap lists the headings in the order of their flags, and `mut_arg` moves a flag to the end.
    places.into_iter().fold(verb, |verb, (topic, id)| {
        verb.mut_arg(id, |flag| {
            flag.help_heading(topic.map(|index| TOPICS[index].0))
        })
    })
}

/// Returns the index of a flag's heading in `TOPICS`.
fn topic(flag: &Arg) -> usize {
    let matches = |(heading, names): &(&str, &str)| match flag.get_help_heading() {
        Some(declared) => declared == *heading,
        None => is_among(flag, names),
    };
    TOPICS.iter().position(matches).unwrap_or(TOPICS.len() - 1)
}

fn is_among(flag: &Arg, names: &str) -> bool {
    names.split(' ').any(|name| flag.get_long() == Some(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::cli::arguments::Cli;

    #[test]
    fn the_tables_agree_with_the_verbs() {
        let program = Cli::definition();
        let flags = |verb| program.find_subcommand(verb).unwrap().get_arguments();
        let has = |verb, name| flags(verb).any(|flag| is_among(flag, name));
        for (verb, names) in COMMON {
            assert!(names.split(' ').all(|name| has(verb, name)), "{verb}");
            for heading in flags(verb).filter_map(Arg::get_help_heading) {
                assert!(TOPICS.iter().any(|it| it.0 == heading), "{heading}");
            }
        }
        for name in TOPICS.iter().flat_map(|it| it.1.split_whitespace()) {
            assert!(COMMON.iter().any(|it| has(it.0, name)), "{name}");
        }
    }
}
