//! The interfaces of each release keep working. Each list in `tests/releases` states how it was
//! recorded.

mod command_line;
mod exit_codes;
mod json_output;
pub(crate) mod recorded;
mod stored_files;
mod unfinished_update;

use std::fs;

const RELEASES: [&str; 5] = ["2efd1db", "f68acf43", "34f17e07", "a5971786", "7c0efa9b"];

/// The `KEY: VALUE` lines of a release's fixture.
fn entries(release: &str, file: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    let text = fs::read_to_string(format!("tests/releases/{release}/{file}")).unwrap();
    let lines = text.leak().lines().filter(|line| !line.starts_with('#'));
    let entries: Vec<_> = lines.map(|line| line.split_once(": ").unwrap()).collect();
    assert!(!entries.is_empty(), "{release}/{file} is empty");
    entries.into_iter()
}
