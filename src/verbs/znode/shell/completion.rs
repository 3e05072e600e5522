//! Completes the commands, flags and paths of the shell. It holds the timeout for listing a znode.

use std::time::Duration;

use clap::Command;

use crate::ui::line_editor::Completions;
use crate::verbs::znode::args::znode_path;
use crate::verbs::znode::path_completion::matching_children;
use crate::verbs::znode::shell::grammar::Grammar;
use crate::verbs::znode::shell::grammar::ZNODE_PREFIX;
use crate::verbs::znode::shell::grammar::absolute;
use crate::znode::workflow::client::ZnodeClient;

/// The terminal takes no keys meanwhile.
const TIMEOUT: Duration = Duration::from_secs(3);

/// Completes the last word of `text`.
pub(super) async fn complete(
    client: &mut ZnodeClient<'_>,
    grammar: &Grammar,
    text: &str,
) -> Completions {
    let line = text.rsplit('\n').next().unwrap_or_default();
    let (before, word) = line.rsplit_once(' ').unwrap_or(("", line));
    let words = before.split_whitespace();
    let command = words.fold(&grammar.commands, |it, word| {
        it.find_subcommand(word).unwrap_or(it)
    });
    let takes_path = command.get_positionals().any(|it| it.get_id() == "znode");
    let path = word
        .strip_prefix(ZNODE_PREFIX)
        .or(takes_path.then_some(word));
    let Some(path) = path.filter(|_| !word.starts_with('-')) else {
        let found = names(command).filter(|it| it.starts_with(word));
        return (text.len() - word.len(), found.map(|it| it + " ").collect());
    };
    let begun = path.rsplit('/').next().unwrap_or_default();
    let children = async {
        let parent = format!("{}.", path.strip_suffix(begun)?);
        let parent = znode_path(&absolute(&grammar.directory(), &parent).ok()?).ok()?;
        let paths = matching_children(client.session().await.ok()?, &parent, begun).await?;
        let start = parent.prefix().len() + 1;
        Some(paths.iter().map(|it| it[start..].to_owned()).collect())
    };
    let found = tokio::time::timeout(TIMEOUT, children).await;
    (
        text.len() - begun.len(),
        found.ok().flatten().unwrap_or_default(),
    )
}

/// Returns a command's subcommands, or else its flags.
fn names(command: &Command) -> impl Iterator<Item = String> {
    let flags = command
        .get_arguments()
        .filter(|it| !it.is_hide_set() && !command.has_subcommands());
    let flags = flags.filter_map(|it| Some(format!("--{}", it.get_long()?)));
    command
        .get_subcommands()
        .map(|it| it.get_name().to_owned())
        .chain(flags)
}
