//! Invalid input is rejected with a reason, before any request to the cluster.

mod choices;
mod connection_string;
mod key_values;
mod kubeconfigs;
mod names;
mod numbers;
mod other_tools;
mod output;
mod unknown_commands;

use std::fmt::Write as _;

use crate::fake::World;

/// Asserts that each command line exits with 2, prints its error only to stderr, and sends no
/// request.
async fn refused(cases: &[(&str, &str)]) {
    let mut wrong = String::new();
    for (line, error) in cases {
        let world = World::default();
        let outcome = world.run_words(&split(line), |_| ()).await;
        let said = outcome.to_string();
        let expected = format!("exit 2\n--- stdout\n--- stderr\n{error}\n\n");
        let asked = (world.api.log(), world.servers.queries());
        if said != expected || asked != (String::new(), Vec::new()) {
            let _ = writeln!(wrong, "{line}\n{said}and asked {asked:?}, not\n{error}");
        }
    }
    assert!(wrong.is_empty(), "\n{wrong}");
}

/// Splits a command line. Text in single quotes is one argument, with `\n` as a newline.
pub(crate) fn split(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    for (number, part) in line.split('\'').enumerate() {
        if number % 2 == 1 {
            words.push(part.replace("\\n", "\n"));
        } else {
            words.extend(part.split_whitespace().map(str::to_owned));
        }
    }
    words
}
