//! Files generated from the CLI definition: completion scripts, man pages, and the top of each
//! verb's page. These tests fail if a file is stale, and rewrite it with `UPDATE=1` (`make docs`).

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::path::PathBuf;

use clap::Arg;
use clap::Command;
use kubectl_zk::testing::command;

use crate::fake::World;
use crate::fake::command_lines::runnable_commands;

/// Ends every help text. A page needs it only once.
const POINTER_TO_OPTIONS: &str =
    "\n\nUse \"kubectl zk options\" for flags that every verb accepts.";

/// Marks the end of a page's generated part.
const END: &str = "<!-- Up to here written from the command line by `make docs`; what follows is written by hand. -->\n";

/// Asserts that a file has this text, or writes it if `UPDATE` is set.
#[track_caller]
pub(crate) fn assert_generated(path: &str, text: &str) {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    if std::env::var_os("UPDATE").is_some() {
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(&file, text).unwrap();
    }
    let there = fs::read_to_string(&file).unwrap_or_default();
    assert!(there == text, "{path} is stale: `make docs` writes it anew");
}

/// The same for a directory, which must contain no other files.
#[track_caller]
pub(crate) fn assert_generated_dir(folder: &str, files: &BTreeMap<String, String>) {
    for (name, text) in files {
        assert_generated(&format!("{folder}/{name}"), text);
    }
    let there = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)).unwrap();
    let there = there.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let more: Vec<String> = there.filter(|name| !files.contains_key(name)).collect();
    assert!(more.is_empty(), "{folder} has files of nobody: {more:?}");
}

#[tokio::test]
async fn scripts_for_shells() {
    let shells = [
        ("bash", "kubectl-zk.bash"),
        ("zsh", "_kubectl-zk"),
        ("fish", "kubectl-zk.fish"),
        ("powershell", "_kubectl-zk.ps1"),
    ];
    let mut files = BTreeMap::new();
    for (shell, file) in shells {
        let outcome = World::default().zk(&format!("completion {shell}")).await;
        files.insert(file.to_owned(), outcome.succeeded().stdout.clone());
    }
    assert_generated_dir("completions", &files);
}

#[test]
fn manual_pages() {
    let dir = tempfile::tempdir().unwrap();
    clap_mangen::generate_to(spelled(command()), dir.path()).unwrap();
    let pages = fs::read_dir(dir.path()).unwrap().map(|entry| {
        let entry = entry.unwrap();
        let text = fs::read_to_string(entry.path()).unwrap();
        (
            entry.file_name().into_string().unwrap(),
            with_version(&text),
        )
    });
    assert_generated_dir("docs/man", &pages.collect());
}

/// Names the program and its version in the footer, where `clap_mangen` names the verb.
fn with_version(page: &str) -> String {
    let title = page.lines().find(|it| it.starts_with(".TH ")).unwrap();
    let (name, _) = title.split_once(" 1 ").unwrap();
    let version = env!("CARGO_PKG_VERSION");
    page.replace(title, &format!(r#"{name} 1 "" "kubectl-zk {version}""#))
}

/// Adapts a command for its man page: a one-line name, and every flag.
fn spelled(command: Command) -> Command {
    let shown = |flag: Arg| {
        let hidden = flag.is_hide_set() && (!flag.is_global_set() || flag.get_id() == "cache_dir");
        flag.hide(hidden)
    };
    command
        .version(None::<&'static str>)
        .display_name("kubectl-zk")
        .mut_args(shown)
        .mut_subcommands(|verb| {
            let about = verb.get_about().map(ToString::to_string);
            let about = about.unwrap_or_default();
            let brief = about.lines().next().unwrap_or_default().to_owned();
            verb.about(brief).long_about(about)
        })
}

/// There is exactly one page per verb.
#[tokio::test]
async fn a_page_for_each_verb() {
    let mut files = BTreeMap::new();
    for verb in command().get_subcommands() {
        let name = verb.get_name();
        let path = format!("docs/commands/{name}.md");
        files.insert(format!("{name}.md"), head(verb).await + &by_hand(&path));
    }
    assert_generated_dir("docs/commands", &files);
}

/// The generated part of a verb's page: its help, and that of each subcommand.
async fn head(verb: &Command) -> String {
    let mut text = section("#", verb.get_name()).await;
    for (path, subcommand) in runnable_commands(verb) {
        if !subcommand.is_hide_set() {
            let help = section("##", &format!("{} {path}", verb.get_name())).await;
            text += &help.replace(POINTER_TO_OPTIONS, "");
        }
    }
    text + END
}

async fn section(level: &str, verb: &str) -> String {
    let help = World::default().zk(&format!("{verb} --help")).await;
    let help = &help.succeeded().stdout;
    let (about, usage) = help.split_once("\nUsage: ").unwrap();
    let about = about.trim().replace('<', "\\<");
    let usage = format!("Usage: {}", usage.trim_end());
    format!("{level} kubectl zk {verb}\n\n{about}\n\n```text\n{usage}\n```\n\n")
}

/// The part of a page after the generated one.
fn by_hand(path: &str) -> String {
    let file: PathBuf = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    let there = fs::read_to_string(file).unwrap_or_default();
    let after = there.split_once(END).map(|(_, after)| after.to_owned());
    after.unwrap_or_default()
}
