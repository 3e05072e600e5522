//! Files generated from the CLI definition: completion scripts and man pages. These tests fail if a
//! file is stale, and rewrite it with `UPDATE=1` (`make docs`).

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use clap::Arg;
use clap::Command;
use kubectl_zk::testing::command;

use crate::fake::World;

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

#[test]
fn the_page_of_commands_has_an_example_for_each_verb() {
    let page = include_str!("../../docs/commands.md");
    let has_example = |verb: &&str| {
        let mut sections = page.split("\n## ");
        let section = sections.find(|it| it.lines().next() == Some(verb));
        section.is_some_and(|it| it.contains(&format!("kubectl zk {verb}")))
    };
    let program = command();
    let verbs = program.get_subcommands().map(Command::get_name);
    let missing: Vec<&str> = verbs.filter(|verb| !has_example(verb)).collect();
    assert!(missing.is_empty(), "{missing:?}");
}
