//! Every command in the source's messages, the help and the manual parses. `World` checks the hints
//! that other tests print, which covers those that are assembled from parts.

use std::fs;
use std::path::Path;
use std::path::PathBuf;

use kubectl_zk::testing::ALL;
use regex::Regex;

use crate::conventions::assert_none;
use crate::fake::command_lines::command_of;
use crate::fake::command_lines::invalid_advice;
use crate::fake::command_lines::invalid_commands;

fn files(path: &Path) -> Vec<PathBuf> {
    match fs::read_dir(path) {
        Ok(entries) => entries.flat_map(|it| files(&it.unwrap().path())).collect(),
        Err(_) => vec![path.to_owned()],
    }
}

/// Checks what `extract` returns for each file with this extension, except for tests.
fn check_files(roots: &[&str], extension: &str, extract: fn(&str) -> String) {
    let (mut problems, mut count) = (Vec::new(), 0);
    for file in roots.iter().flat_map(|it| files(Path::new(it))) {
        let name = file.to_str().unwrap();
        if file.extension().is_some_and(|it| it == extension) && !name.contains("tests") {
            let text = extract(&fs::read_to_string(&file).unwrap());
            count += text.matches("kubectl zk ").count();
            problems.extend(
                invalid_commands(&text)
                    .iter()
                    .map(|it| format!("{name}: {it}")),
            );
        }
    }
    assert!(100 < count, "found only {count} commands");
    assert_none(&problems);
}

#[test]
fn commands_in_the_source_parse() {
    check_files(&["src"], "rs", |source| {
        let code = source.split("#[cfg(test)]\nmod tests {").next().unwrap();
        // A string ends a command, unless a final space shows that more is appended.
        code.replace(" [flags]", "")
            .replace("\\\"", "`")
            .replace("\\n", "\n")
            .replace(" \"", " …\n")
            .replace('"', "\n")
    });
}

#[test]
fn commands_in_the_manual_parse() {
    check_files(&["README.md", "docs", "chart", "examples"], "md", |page| {
        // Headings and captions are not advice.
        let skipped = Regex::new(r"(?m)^#.*|!\[[^\]]*").unwrap();
        skipped.replace_all(page, "").into_owned()
    });
}

#[test]
fn examples_in_the_help_parse() {
    for (_, line) in ALL.iter().flat_map(|verb| verb.examples) {
        assert_none(&invalid_commands(&format!("kubectl zk {line}")));
    }
}

#[test]
fn the_check_finds_each_kind_of_mistake() {
    let count =
        |hint: &str| invalid_advice(command_of(["status"]), "", &format!("hint: {hint}")).len();
    for hint in [
        "kubectl zk stauts zk",
        "kubectl zk user remove {name} {user}",
        "kubectl zk status {name} {flags} --superuser",
        "kubectl zk repair {name} --qorum{lost}",
        "kubectl zk repair zk --quorum --data",
        "kubectl zk replace zk -n default",
        "kubectl zk update NAME --tls=on",
        "kubectl zk status zk shows more",
        "see `kubectl zk scale --voters`",
        "add --superuser",
    ] {
        assert_eq!(count(hint), 1, "{hint}");
    }
    for hint in [
        "kubectl zk repair {name} --quorum{lost}",
        "kubectl zk scale NAME --replicas N, and wait",
        "kubectl zk rbac --for user 'a|b' | kubectl apply -f -",
        "see `kubectl zk scale --replicas`",
        "add --watch, or use scale --replicas",
    ] {
        assert_eq!(count(hint), 0, "{hint}");
    }
}
