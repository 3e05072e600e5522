//! Measures the time and memory of `status -A` for 20 to 1,000 ensembles of five servers each.
//!
//! Prints `ENSEMBLES FORMAT MS CPU_MS MB MB_BEFORE` for each size and format. The figures are
//! medians of five fresh processes; memory is the peak after and before the command. The responses
//! of the fake API server in `tests/cli` are recorded once and replayed from files, so that only
//! the plugin is measured. The ZooKeeper servers are the in-memory fakes of `tests/cli`.

#![expect(
    clippy::unwrap_used,
    clippy::panic,
    reason = "a benchmark panics on errors"
)]

mod ensembles;
#[expect(dead_code, reason = "only the tests use all of the fake cluster")]
#[path = "../../../tests/cli"]
mod cli_tests {
    pub(crate) mod fake;
}
mod measure;
mod replay;

use std::io::Write as _;
use std::path::Path;
use std::process::Command;

use crate::cli_tests::fake;
use crate::measure::Measured;

/// The numbers of ensembles to measure.
const SIZES: [usize; 5] = [20, 50, 100, 200, 1000];

/// The output formats to measure.
const FORMATS: [&str; 2] = ["table", "json"];

/// The number of processes per measurement.
const ROUNDS: usize = 5;

fn main() {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    match args[..] {
        ["record", ensembles, answers] => {
            ensembles::record(ensembles.parse().unwrap(), answers.as_ref());
        }
        ["status", ensembles, answers, format] => {
            let ensembles = ensembles.parse().unwrap();
            print_line(&measure::status(ensembles, answers.as_ref(), format).to_string());
        }
        _ => SIZES.into_iter().for_each(rows),
    }
}

/// Prints the rows of one number of ensembles.
fn rows(ensembles: usize) {
    let answers = tempfile::tempdir().unwrap();
    let (number, directory) = (ensembles.to_string(), answers.path());
    run_child(&["record", &number], directory, &[]);
    for format in FORMATS {
        let rounds = (0..ROUNDS).map(|_| run_child(&["status", &number], directory, &[format]));
        let measured: Vec<Measured> = rounds.map(|line| Measured::read(&line)).collect();
        print_line(&format!(
            "{ensembles} {format} {}",
            Measured::median(&measured)
        ));
    }
}

/// Runs this program in a child process and returns its output.
fn run_child(before: &[&str], directory: &Path, after: &[&str]) -> String {
    let mut command = Command::new(std::env::current_exe().unwrap());
    let output = command.args(before).arg(directory).args(after).output();
    let output = output.unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{before:?} {after:?}: {stderr}");
    String::from_utf8(output.stdout).unwrap()
}

fn print_line(line: &str) {
    let mut stdout = std::io::stdout();
    writeln!(stdout, "{line}").unwrap();
}
