//! Every finding ID has a rule, a section in `docs/findings.md`, and a test.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use kubectl_zk::testing::GROUPS;
use kubectl_zk::testing::Rule;
use kubectl_zk::testing::all;

/// The directory of the rules and their tests.
const CHECKS: &str = "src/health/checks";

const PAGE: &str = "docs/findings.md";

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

/// All sources below a folder, as one text.
fn sources(folder: &Path) -> String {
    let entries = fs::read_dir(folder).unwrap();
    let paths = entries.map(|entry| entry.unwrap().path());
    let texts = paths.map(|path| {
        if path.is_dir() {
            sources(&path)
        } else {
            fs::read_to_string(&path).unwrap()
        }
    });
    texts.collect()
}

fn is_kebab_case(id: &str) -> bool {
    let is_word = |word: &str| !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase());
    id.split('-').all(is_word)
}

#[test]
fn ids_are_unique_and_written_alike() {
    let ids: BTreeSet<&str> = all().map(|rule| rule.id).collect();
    assert_eq!(
        ids.len(),
        all().count(),
        "two rules have the same id: {ids:?}"
    );
    let odd: Vec<&&str> = ids.iter().filter(|id| !is_kebab_case(id)).collect();
    assert!(odd.is_empty(), "not in kebab-case: {odd:?}");
}

/// GitHub derives a heading's anchor from its text, and numbers duplicates.
#[test]
fn the_page_has_a_section_for_each_rule() {
    let page = read(PAGE);
    let heads = page.lines().filter_map(|line| line.strip_prefix("### "));
    let sections: Vec<String> = heads.map(|head| format!("{PAGE}#{head}")).collect();
    let anchors: Vec<String> = all().map(Rule::anchor).collect();
    assert_eq!(sections, anchors, "in the order of {CHECKS}.rs");
    let titles: Vec<&str> = GROUPS.iter().map(|group| group.title).collect();
    let groups: Vec<&str> = page
        .lines()
        .filter_map(|line| line.strip_prefix("## "))
        .collect();
    assert_eq!(groups, titles);
    let mut groups = page.lines().filter_map(|line| line.strip_prefix("## "));
    let is_named = |group: &str, id: &str| group.to_lowercase().replace(' ', "-") == id;
    let taken = groups.find(|group| all().any(|rule| is_named(group, rule.id)));
    assert_eq!(taken, None, "the anchor of a rule");
}

#[test]
fn each_section_begins_with_the_severity() {
    let page = read(PAGE);
    let head = |rule: &Rule| format!("### {}\n\n**{}**", rule.id, rule.severity.as_str());
    let other = all().filter(|rule| !page.contains(&head(rule)));
    let other: Vec<&str> = other.map(|rule| rule.id).collect();
    assert!(other.is_empty(), "{PAGE} says otherwise of {other:?}");
}

/// A rule's test has the ID before the message: `"server-down: server 3: it does not answer"`.
#[test]
fn each_rule_has_a_test() {
    let sources = sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join(CHECKS));
    let tested = |rule: &Rule| sources.contains(&format!("\"{}: ", rule.id));
    let untested = all().filter(|rule| !tested(rule));
    let untested: Vec<&str> = untested.map(|rule| rule.id).collect();
    assert!(untested.is_empty(), "no test names {untested:?}");
}
