//! Reads the source files, and separates their code from their tests.

use std::fs;
use std::path::Path;

pub(crate) struct Source {
    pub(crate) path: String,
    pub(crate) text: String,
    /// The text without `#[cfg(test)]` items.
    pub(crate) code: String,
}

/// The words that follow `prefix` in the text.
pub(crate) fn named_after<'a>(text: &'a str, prefix: &'a str) -> impl Iterator<Item = &'a str> {
    let word = |rest: &'a str| rest.split(|c: char| !is_word(c)).next();
    text.split(prefix).skip(1).filter_map(word)
}

/// Whether the text contains `word`, other than as a suffix of a longer word or as a method.
pub(crate) fn contains_word(text: &str, word: &str) -> bool {
    let free = |(at, _): (usize, &str)| {
        let before = text[..at].chars().next_back();
        before.is_none_or(|c| !is_word(c) && c != '.')
    };
    text.match_indices(word).any(free)
}

pub(crate) fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

pub(crate) fn sources() -> Vec<Source> {
    let mut paths = Vec::new();
    walk(Path::new("src"), "rs", &mut paths);
    paths.into_iter().map(read).collect()
}

fn read(path: String) -> Source {
    let text = fs::read_to_string(&path).expect("a source can be read");
    let code = if is_test(&path) {
        String::new()
    } else {
        without_tests(&text)
    };
    Source { path, text, code }
}

pub(crate) fn is_test(path: &str) -> bool {
    let name = path.trim_end_matches(".rs");
    name.ends_with("/tests") || name.ends_with("_tests") || name.contains("/tests/")
}

/// The text without the items behind a `#[cfg(test)]`, as rustfmt lays them out.
pub(crate) fn without_tests(text: &str) -> String {
    let mut code = String::new();
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        let item = line.trim_start();
        if item == "#[cfg(test)]" {
            let indent = &line[..line.len() - item.len()];
            let ends = |rest: &str| rest == "}" || rest.ends_with(';') && !rest.starts_with(' ');
            lines.find(|line| line.strip_prefix(indent).is_some_and(ends));
        } else {
            code += line;
            code.push('\n');
        }
    }
    code
}

pub(crate) fn walk(dir: &Path, extension: &str, paths: &mut Vec<String>) {
    for entry in fs::read_dir(dir).expect("a directory can be read") {
        let path = entry.expect("an entry can be read").path();
        if path.is_dir() {
            walk(&path, extension, paths);
        } else if path.extension().is_some_and(|it| it == extension) {
            paths.push(path.display().to_string());
        }
    }
}

#[test]
fn test_code_is_distinguished_from_product_code() {
    let text = "a\n#[cfg(test)]\nmod tests;\nb\n#[cfg(test)]\nmod more {\n    c\n}\nd\n";
    assert_eq!(without_tests(text), "a\nb\nd\n");
    assert!(
        is_test("src/a/tests.rs") && is_test("src/a/tests/b.rs") && is_test("src/a/b_tests.rs")
    );
    assert!(!is_test("src/a/b.rs") && !is_test("src/contests.rs"));
}

#[test]
fn only_whole_words_match() {
    assert!(contains_word("use kube::Client;", "kube::"));
    assert!(!contains_word(
        "mykube::Client; attached.stdout()",
        "kube::"
    ));
    assert!(!contains_word("attached.stdout()", "stdout()"));
    assert!(contains_word("io::stdout()", "stdout()"));
    assert!(
        contains_word("println!(1)", "println!(") && !contains_word("eprintln!(1)", "println!(")
    );
}
