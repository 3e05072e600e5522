//! Parses a line of the shell. It adapts the subcommands of `znode`: they lose NAME and the flags of
//! the session, their paths may be relative, and `create` gains `--ephemeral`. It also decides what
//! of a line the history file may hold.

use std::sync::Arc;
use std::sync::Mutex;
use std::sync::PoisonError;

use clap::Arg;
use clap::ArgAction;
use clap::ArgMatches;
use clap::Command;
use clap::FromArgMatches as _;
use clap::Subcommand;
use clap::error::ErrorKind;
use clap::parser::ValueSource;

use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::verbs::znode::ZnodeCommand;
use crate::verbs::znode::args::exact_znode_path;
use crate::verbs::znode::args::znode_path;
use crate::verbs::znode::shell::words;
use crate::zookeeper::message::stat_and_acl::Stat;

/// The arguments that are fixed when the shell starts.
const SESSION_ARGUMENTS: [&str; 6] = [
    "name",
    "login",
    "superuser",
    "password_file",
    "auth_scheme",
    "id",
];

/// The arguments that can hold data or a password.
const CONFIDENTIAL_ARGUMENTS: [&str; 2] = ["data", "acl"];

/// What precedes a znode among the operands of `cp`.
pub(super) const ZNODE_PREFIX: &str = "zk:";

#[derive(Subcommand, Debug)]
pub(super) enum Builtin {
    /// Change the znode at which relative paths begin
    Cd {
        /// Path of the znode
        #[arg(id = "znode", value_name = "PATH", value_parser = znode_path, default_value = "/")]
        path: ZnodePath,
    },
    /// Print the znode at which relative paths begin
    Pwd,
    /// End the session, and with it its ephemeral znodes
    #[command(alias = "quit")]
    Exit,
}

pub(super) enum Action {
    Znode(Box<ZnodeCommand>),
    Builtin(Builtin),
    Help(String),
    /// A `get` whose answer has arrived already.
    Print(Option<Vec<u8>>, Stat),
}

pub(super) struct Line {
    pub(super) action: Action,
    /// Whether it has `--yes`.
    pub(super) has_consent: bool,
    /// The line for the history file.
    pub(super) without_data: String,
}

impl Line {
    /// Returns the path if the line only prints a znode's data.
    pub(super) fn path_to_get(&self) -> Option<&str> {
        let Action::Znode(command) = &self.action else {
            return None;
        };
        match &**command {
            ZnodeCommand::Get(args) if args.output.is_human_readable() => Some(args.path.as_str()),
            _ => None,
        }
    }
}

/// The current znode, which the parsers of paths share.
#[derive(Clone, Default)]
struct Directory(Arc<Mutex<ZnodePath>>);

impl Directory {
    fn get(&self) -> ZnodePath {
        self.0
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }
}

pub(super) struct Grammar {
    pub(super) commands: Command,
    directory: Directory,
}

impl Grammar {
    pub(super) fn new() -> Self {
        let directory = Directory::default();
        let root =
            Builtin::augment_subcommands(ZnodeCommand::augment_subcommands(Command::new("")));
        let mut commands = root
            .no_binary_name(true)
            .subcommand_required(true)
            .help_template(
                "{subcommands}\n\n`help COMMAND` shows the flags of a command. \
                 Put quotes around a word with spaces.\n",
            )
            .mut_subcommands(|it| adapt(it, "", &directory));
        commands.build();
        Self {
            commands,
            directory,
        }
    }

    pub(super) fn directory(&self) -> ZnodePath {
        self.directory.get()
    }

    pub(super) fn change_directory(&self, path: ZnodePath) {
        *self
            .directory
            .0
            .lock()
            .unwrap_or_else(PoisonError::into_inner) = path;
    }

    /// Returns `None` for an empty line or a comment.
    pub(super) fn parse(&mut self, text: &str) -> Result<Option<Line>, Error> {
        let usage = |text: &str| Error::new(Kind::Usage, text.to_owned());
        let words = words::split(text).map_err(usage)?;
        if words.is_empty() {
            return Ok(None);
        }
        let matches = match self.commands.try_get_matches_from_mut(&words) {
            Ok(matches) => matches,
            Err(help) if help.kind() == ErrorKind::DisplayHelp => {
                return Ok(Some(Line {
                    action: Action::Help(help.to_string()),
                    has_consent: false,
                    without_data: String::new(),
                }));
            }
            Err(error) => return Err(usage_error(&error)),
        };
        let (names, leaf) = innermost(&matches);
        let is_typed = |id: &str| {
            leaf.ids().any(|it| it == id) && leaf.value_source(id) == Some(ValueSource::CommandLine)
        };
        let raw = |id: &str| leaf.try_get_raw(id).ok()??.next()?.to_str();
        if SESSION_ARGUMENTS.into_iter().any(is_typed) {
            return Err(
                usage("the login and the server are chosen when the shell starts")
                    .hint("exit, and give that flag to `shell`"),
            );
        }
        if matches!(names[..], ["create" | "set"])
            && [raw("data"), raw("filename")].contains(&Some("-"))
        {
            return Err(
                usage("standard input has the shell's commands, so it cannot have data")
                    .hint("use -f FILE"),
            );
        }
        let mut action = if Builtin::has_subcommand(names[0]) {
            Builtin::from_arg_matches(&matches).map(Action::Builtin)
        } else {
            ZnodeCommand::from_arg_matches(&matches).map(|it| Action::Znode(it.into()))
        }
        .map_err(|it| usage_error(&it))?;
        if let Action::Znode(command) = &mut action
            && let ZnodeCommand::Create(args) = &mut **command
        {
            args.is_ephemeral = is_typed("ephemeral_znode");
        }
        let kept: Vec<&str> = if CONFIDENTIAL_ARGUMENTS.into_iter().any(is_typed) {
            let ephemeral = is_typed("ephemeral_znode").then_some("-e");
            names
                .into_iter()
                .chain(ephemeral)
                .chain(raw("znode"))
                .collect()
        } else {
            words
        };
        Ok(Some(Line {
            action,
            has_consent: is_typed("yes"),
            without_data: kept
                .into_iter()
                .map(words::quote)
                .collect::<Vec<_>>()
                .join(" "),
        }))
    }
}

/// Returns the names of the subcommands, and the arguments of the last one.
fn innermost(mut matches: &ArgMatches) -> (Vec<&str>, &ArgMatches) {
    let mut names = Vec::new();
    while let Some((name, inner)) = matches.subcommand() {
        names.push(name);
        matches = inner;
    }
    (names, matches)
}

/// Keeps the first paragraph of clap's message, as one line.
fn usage_error(error: &clap::Error) -> Error {
    let text = match error.kind() {
        ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => "a subcommand is missing".to_owned(),
        _ => error.to_string(),
    };
    let lines = text.trim_start_matches("error: ").lines().map(str::trim);
    let lines: Vec<&str> = lines.take_while(|it| !it.is_empty()).collect();
    Error::new(Kind::Usage, lines.join(" "))
        .hint("`help` lists the commands, and `help COMMAND` shows the flags of one")
}

fn adapt(command: Command, parent: &str, directory: &Directory) -> Command {
    let name = command.get_name().to_owned();
    if command.has_subcommands() {
        return command.mut_subcommands(|it| adapt(it, &name, directory));
    }
    let mut command = command.override_usage(None::<&str>).mut_args(|arg| {
        let directory = directory.clone();
        let resolve = move |text: &str| absolute(&directory.get(), text);
        let is_optional = !arg.get_default_values().is_empty() && name != "cd";
        let arg = match arg.get_id().as_str() {
            "znode" if is_optional => arg.default_value("."),
            // The client has its ensemble already.
            "name" => arg.long("ensemble").required(false).default_value("zk"),
            "copy_from" => arg.help("A local file or directory, or a znode as zk:PATH"),
            "copy_to" => arg.required(true),
            _ => arg,
        };
        match (arg.get_id().as_str(), parent, name.as_str()) {
            ("znode", "", "create") => arg.value_parser(move |it: &str| {
                resolve(it).and_then(|path| znode_path(&path).map(|_| path))
            }),
            ("znode", "", "rm") | ("znode", "acl", "set") => {
                arg.value_parser(move |it: &str| exact_znode_path(&resolve(it)?))
            }
            ("znode", ..) => arg.value_parser(move |it: &str| znode_path(&resolve(it)?)),
            ("copy_from" | "copy_to", ..) => arg.value_parser(move |it: &str| {
                it.strip_prefix(ZNODE_PREFIX)
                    .map_or(Ok(it.to_owned()), |path| {
                        // As with cp, a file is copied into `.`, and does not replace it.
                        let slash = if matches!(path.rsplit('/').next(), Some("." | "..")) {
                            "/"
                        } else {
                            ""
                        };
                        resolve(&format!("{path}{slash}"))
                            .map(|path| format!("{ZNODE_PREFIX}{path}"))
                    })
            }),
            (id, ..) if SESSION_ARGUMENTS.contains(&id) => arg.hide(true),
            _ => arg,
        }
    });
    let flag = |id: &'static str| Arg::new(id).action(ArgAction::SetTrue);
    if command.get_arguments().any(|it| it.get_id() == "dry_run") {
        command = command.arg(
            flag("yes")
                .long("yes")
                .short('y')
                .help("Do not ask for confirmation"),
        );
    }
    if name == "create" {
        let ephemeral = flag("ephemeral_znode").long("ephemeral").short('e');
        let ephemeral = ephemeral.help("Delete the znode when the shell ends");
        command = command.arg(ephemeral.conflicts_with_all(["container", "ttl"]));
    }
    command
}

/// Resolves a path as a file system would. Other mistakes stay, so that they are reported.
pub(super) fn absolute(directory: &ZnodePath, text: &str) -> Result<String, String> {
    if text.is_empty() {
        return Err("a path must not be empty".to_owned());
    }
    let (mut path, rest) = match text.strip_prefix('/') {
        Some(rest) => (String::new(), rest),
        None => (directory.prefix().to_owned(), text),
    };
    for name in rest.split('/') {
        match name {
            "." => {}
            ".." => path.truncate(path.rfind('/').unwrap_or(0)),
            name => path.extend(["/", name]),
        }
    }
    Ok(if path.is_empty() {
        "/".to_owned()
    } else {
        path
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_resolved_as_in_a_file_system() {
        let directory = ZnodePath::from_server("/a/b");
        for (text, path) in [
            ("c", "/a/b/c"),
            (".", "/a/b"),
            ("../x/./y", "/a/x/y"),
            ("../../..", "/"),
            ("/", "/"),
            ("/x/..", "/"),
            ("c/", "/a/b/c/"),
            ("c//d", "/a/b/c//d"),
        ] {
            assert_eq!(absolute(&directory, text).unwrap(), path);
        }
        assert!(absolute(&directory, "").is_err());
    }

    #[test]
    fn the_history_file_gets_no_data_and_no_password() {
        let mut grammar = Grammar::new();
        for (line, kept) in [
            ("ls -R 'a b'", "ls -R 'a b'"),
            ("create a hunter2 --ephemeral", "create -e a"),
            ("set a hunter2 --version 3", "set a"),
            ("create a -p --acl digest:me:hunter2:r", "create a"),
            ("acl set a digest:me:hunter2:r", "acl set a"),
            ("find / --data hunter2", "find /"),
            ("set a hunter2 --help", ""),
        ] {
            assert_eq!(grammar.parse(line).unwrap().unwrap().without_data, kept);
        }
    }
}
