//! The interfaces of release 2efd1db keep working. Each list in `tests/releases/2efd1db`
//! states how it was recorded.

mod command_line;
mod exit_codes;
mod json_output;
mod roles;
mod rust_api;

/// The `KEY: VALUE` lines of a fixture.
fn entries(fixture: &str) -> impl Iterator<Item = (&str, &str)> {
    let lines = fixture.lines().filter(|line| !line.starts_with('#'));
    lines.map(|line| line.split_once(": ").unwrap())
}
