//! Checks that the index of the manual lists every page, and that every link has a target.

use std::fs;
use std::path::Path;

use crate::sources::walk;

#[test]
fn the_index_lists_every_page() {
    let index = fs::read_to_string("docs/README.md").expect("the index can be read");
    let pages = pages();
    let names = pages.iter().filter_map(|it| it.strip_prefix("docs/"));
    let missing: Vec<&str> = names
        .filter(|it| *it != "README.md")
        .filter(|name| !links(&index).any(|it| it == *name))
        .collect();
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn every_link_has_a_target() {
    let mut broken = Vec::new();
    for page in pages() {
        let text = fs::read_to_string(&page).expect("a page can be read");
        let without_target = links(&text).filter(|link| !exists(Path::new(&page), link));
        broken.extend(without_target.map(|link| format!("{page}: {link}")));
    }
    assert!(broken.is_empty(), "{broken:#?}");
}

fn pages() -> Vec<String> {
    let mut pages = Vec::from(["README.md", "CHANGELOG.md", "CONTRIBUTING.md"].map(String::from));
    for directory in ["docs", "image", "krew", "testbed", "tests"] {
        walk(Path::new(directory), "md", &mut pages);
    }
    pages
}

/// Returns the targets of the links within the repository.
fn links(text: &str) -> impl Iterator<Item = &str> {
    let rests = text.split("](").skip(1);
    rests
        .filter_map(|rest| Some(rest.split_once(')')?.0))
        .filter(|link| !link.contains("://"))
}

fn exists(page: &Path, link: &str) -> bool {
    let (target, fragment) = match link.split_once('#') {
        None => return page.with_file_name(link).exists(),
        Some(("", fragment)) => (page.to_owned(), fragment),
        Some((file, fragment)) => (page.with_file_name(file), fragment),
    };
    let text = fs::read_to_string(target).unwrap_or_default();
    let mut headings = text.lines().filter(|line| line.starts_with('#'));
    headings.any(|heading| anchor(heading) == fragment)
}

/// Returns the anchor that GitHub gives a heading.
fn anchor(heading: &str) -> String {
    let title = heading.trim_start_matches(['#', ' ']).to_lowercase();
    let is_dropped = |c: char| !c.is_alphanumeric() && !" -_".contains(c);
    title.replace(is_dropped, "").replace(' ', "-")
}
