//! The import graph between source files, and its cycles.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::collections::VecDeque;

use crate::sources::is_test;
use crate::sources::is_word;
use crate::sources::sources;

/// Each file's path and code, without tests.
pub(crate) struct ImportGraph(Vec<(String, String)>);

impl ImportGraph {
    pub(crate) fn read() -> Self {
        let sources = sources().into_iter();
        let code = sources.filter(|source| !is_test(&source.path));
        Self(code.map(|source| (source.path, source.code)).collect())
    }

    /// Which file imports which. A re-export is no edge; its users depend on the defining file.
    pub(crate) fn edges(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().flat_map(|(path, code)| {
            let uses = code
                .lines()
                .filter(|line| re_exported(line).is_none() && !is_comment(line));
            let paths = uses.flat_map(paths_in);
            let found = paths.filter_map(|used| self.file_of(&used, 5));
            found
                .filter(move |found| found != path)
                .map(move |found| (path.as_str(), found))
        })
    }

    /// The file that defines a path such as `ensemble::Observed`, following at most `ways`
    /// re-exports.
    fn file_of(&self, path: &str, ways: usize) -> Option<&str> {
        let parts: Vec<&str> = path.split("::").collect();
        let of = |length: usize| {
            let module = parts[..length].join("/");
            let place = format!("src/{module}.rs");
            let file = self.0.iter().find(|(path, _)| *path == place)?;
            Some((length, file))
        };
        let (length, (file, code)) = (1..=parts.len()).rev().find_map(of)?;
        let item = parts.get(length).copied().unwrap_or_default();
        let module = parts[..length].join("::");
        let passed_on = code
            .lines()
            .filter_map(re_exported)
            .find(|it| it.ends_with(&format!("::{item}")));
        match passed_on.filter(|_| 0 < ways && !item.is_empty()) {
            None => Some(file),
            Some(from) => match from.strip_prefix("crate::") {
                Some(path) => self.file_of(path, ways - 1),
                None => self.file_of(&format!("{module}::{from}"), ways - 1),
            },
        }
    }

    /// Returns each import cycle once.
    pub(crate) fn cycles(&self) -> Vec<Vec<String>> {
        let mut uses = BTreeMap::<&str, BTreeSet<&str>>::new();
        for (from, to) in self.edges() {
            uses.entry(from).or_default().insert(to);
        }
        let mut circles = Vec::<Vec<String>>::new();
        for from in uses.keys() {
            let known = circles.iter().flatten().any(|file| file == from);
            if let Some(way) = shortest_cycle(from, &uses).filter(|_| !known) {
                circles.push(way.into_iter().map(str::to_owned).collect());
            }
        }
        circles
    }
}

/// The shortest path from a file back to itself.
fn shortest_cycle<'a>(
    start: &'a str,
    uses: &BTreeMap<&'a str, BTreeSet<&'a str>>,
) -> Option<Vec<&'a str>> {
    let (mut ways, mut seen) = (VecDeque::from([vec![start]]), BTreeSet::new());
    while let Some(way) = ways.pop_front() {
        for next in uses.get(way[way.len() - 1]).into_iter().flatten() {
            match *next == start {
                true => return Some(way),
                false if seen.insert(*next) => ways.push_back([&way[..], &[next]].concat()),
                false => {}
            }
        }
    }
    None
}

/// The path that a line re-exports: `pub use crate::a::B;`.
fn re_exported(line: &str) -> Option<&str> {
    let line = line.trim_start();
    let path = line
        .strip_prefix("pub use ")
        .or_else(|| line.strip_prefix("pub(crate) use "))?;
    path.strip_suffix(';')
}

fn is_comment(line: &str) -> bool {
    line.trim_start().starts_with("//")
}

/// `a::b::C` of each `crate::a::b::C` in a line.
fn paths_in(line: &str) -> impl Iterator<Item = String> {
    let path = |rest: &str| {
        let end = rest
            .find(|c: char| !is_word(c) && c != ':')
            .unwrap_or(rest.len());
        rest[..end].trim_end_matches(':').to_owned()
    };
    line.split("crate::").skip(1).map(path)
}

#[test]
fn circles_are_found() {
    let file = |path: &str, code: &str| (path.to_owned(), code.to_owned());
    let files = ImportGraph(vec![
        file("src/a.rs", "pub mod c;\nuse crate::b::thing;"),
        file("src/a/c.rs", "fn f() { crate::a::g() }"),
        file("src/b.rs", "pub use crate::d::Thing;"),
        file("src/d.rs", "use crate::a::c;\nuse crate::d::own;"),
    ]);
    let circles = files.cycles();
    assert_eq!(
        circles,
        Vec::<Vec<String>>::new(),
        "a uses b, d uses c, c uses a, and b re-exports alone"
    );
    let mut knotted = files.0;
    knotted[0].1 += "\nuse crate::b::Thing;";
    let circles = ImportGraph(knotted).cycles();
    assert_eq!(
        circles,
        [["src/a.rs", "src/d.rs", "src/a/c.rs"]],
        "by way of what b re-exports"
    );
}
