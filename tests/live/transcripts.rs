//! Replays the transcripts of the tour and the verbs on the real cluster, and compares the output.
//! `UPDATE=1` writes the actual output into the pages. `LIVE_ZOOKEEPER=3.9.6` runs the tour on that
//! release.

mod compare;
mod page;
mod release;

use std::fs;
use std::time::Duration;

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::command_within;
use crate::harness::subprocess::poll_until;
use crate::harness::subprocess::run_with_open_stdin;
use crate::harness::testbed;
use crate::transcripts::compare::is_same;
use crate::transcripts::page::Piece;
use crate::transcripts::page::ROOT;
use crate::transcripts::page::all;
use crate::transcripts::page::cut;
use crate::transcripts::page::join;
use crate::transcripts::release::on_release;

const TOUR: &str = "docs/tour.md";
const VERBS: &str = "tests/live/transcripts/verbs.md";

#[live_test(tier = gate, area = docs, minutes = 3)]
fn of_the_tour() {
    replay_page("tour", TOUR);
}

#[live_test(tier = full, area = docs, minutes = 9)]
fn of_the_verbs() {
    replay_page("verbs", VERBS);
}

#[test]
fn none_is_left_out() {
    assert_eq!(all(), [TOUR, VERBS], "the pages with transcripts");
}

/// The indented lines of a page's section, which are commands without output.
pub(crate) fn lines_below(page: &str, heading: &str) -> Vec<String> {
    let text = fs::read_to_string(format!("{ROOT}/{page}")).unwrap();
    let section = text.lines().skip_while(|line| *line != heading).skip(1);
    let section = section.take_while(|line| !line.starts_with('#'));
    section
        .filter_map(|line| Some(line.strip_prefix("    ")?.to_owned()))
        .collect()
}

/// Returns a page's fenced code blocks in this language.
pub(crate) fn code_blocks(page: &str, language: &str) -> Vec<String> {
    let text = fs::read_to_string(format!("{ROOT}/{page}")).unwrap();
    let blocks = text.split("```").skip(1).step_by(2);
    blocks
        .filter_map(|it| Some(it.strip_prefix(language)?.to_owned()))
        .collect()
}

/// Runs all commands of a page in one namespace, which the page calls `demo`.
fn replay_page(test: &str, path: &str) {
    let namespace = Namespace::new(test);
    let file = format!("{ROOT}/{path}");
    let mut pieces = cut(&fs::read_to_string(&file).unwrap());
    if let Some(release) = other_release() {
        assert!(!rewrites_pages(), "the pages show the default release");
        on_release(&mut pieces, &release);
    }
    let wrong: String = pieces
        .iter_mut()
        .map(|piece| replay_piece(&namespace, path, piece))
        .collect();
    if rewrites_pages() {
        fs::write(file, join(&pieces)).unwrap();
    }
    assert!(wrong.is_empty(), "{wrong}");
}

/// Runs one piece of a page, and returns any mismatch.
fn replay_piece(namespace: &Namespace, path: &str, piece: &mut Piece) -> String {
    match piece {
        Piece::Text(_) => {}
        Piece::Before(command) => drop(run_in_terminal(namespace, command).exits_with(0)),
        Piece::Command(command, shown) => {
            if let Err(said) = says(namespace, command, shown) {
                let wrong = format!("{path}: $ {command}\n{said}\n");
                *shown = said.lines().map(str::to_owned).collect();
                return wrong;
            }
        }
    }
    String::new()
}

/// Compares a command's output with the page, and returns it as the error if it differs. Read-only
/// commands are retried, as a probe may time out on a busy machine.
fn says(namespace: &Namespace, command: &str, shown: &[String]) -> Result<(), String> {
    let failed = shown.iter().any(|line| is_error(line));
    let mut said = String::new();
    let is_so = poll_until(retry_period(command), || {
        let run = run_in_terminal(namespace, command);
        said = normalize_output(namespace, &run.stdout);
        if command.starts_with("kubectl zk scale") || command.starts_with("kubectl zk repair") {
            said = said.split_inclusive('\n').map(mask_small_lag).collect();
        }
        is_same(shown, &said) && (run.code == Some(0)) != failed
    });
    if is_so { Ok(()) } else { Err(said) }
}

/// Masks a lag of up to six transactions, which the verb's last two sessions cause. A server that
/// has just started may not have applied them yet, even on an otherwise idle machine.
fn mask_small_lag(line: &str) -> String {
    match line.split_whitespace().collect::<Vec<_>>()[..] {
        [
            _,
            _,
            "serving",
            _,
            node,
            lag @ ("1" | "2" | "3" | "4" | "5" | "6"),
            ..,
        ] => line.replace(&format!("{node}     {lag}"), &format!("{node}     0")),
        _ => line.to_owned(),
    }
}

/// How long to retry a command. Mutating commands are never retried.
fn retry_period(command: &str) -> Duration {
    let verb = command.strip_prefix("kubectl zk ").unwrap_or_default();
    let verb = verb.split(' ').next().unwrap_or_default();
    let looks = [
        "check",
        "connection-string",
        "diff",
        "exec",
        "logs",
        "status",
    ];
    let is_piped = command.contains(" | ");
    if looks.contains(&verb) && !is_piped && !rewrites_pages() {
        Duration::from_secs(60)
    } else {
        Duration::ZERO
    }
}

/// Whether to rewrite the pages.
fn rewrites_pages() -> bool {
    std::env::var_os("UPDATE").is_some()
}

/// The release of ZooKeeper that is asked for in place of the default one.
fn other_release() -> Option<String> {
    std::env::var("LIVE_ZOOKEEPER")
        .ok()
        .filter(|release| !release.is_empty())
}

/// Whether a line is an error from the plugin or the API server.
fn is_error(line: &str) -> bool {
    line.starts_with("error: ") || line.starts_with("Error from server")
}

/// Runs a command in a dumb terminal, and confirms every prompt.
fn run_in_terminal(namespace: &Namespace, command: &str) -> Run {
    let plugin = std::path::Path::new(env!("CARGO_BIN_EXE_kubectl-zk"))
        .parent()
        .unwrap();
    let command = command.replace("-n demo", &format!("-n {}", namespace.name));
    // Allow for slow probes on a busy machine.
    let command = command.replace("kubectl zk ", "kubectl zk --probe-timeout 10s ");
    let scratch = tempfile::NamedTempFile::new().unwrap();
    // Long enough for a rolling restart on a busy machine.
    let mut terminal = command_within("900", "script");
    terminal
        .env("PATH", format!("{}:{}", plugin.display(), testbed::path()))
        .env("HOME", "/nonexistent")
        .env("KUBECONFIG", testbed::kubeconfig())
        .env("TERM", "dumb")
        .env("SHELL", "/bin/sh")
        .env("SCRATCH", scratch.path())
        .args(["--quiet", "--return", "--command"])
        .arg(format!("stty rows 50 cols 1000; {command}"))
        .arg("/dev/null");
    run_with_open_stdin(terminal, "y\n")
}

/// Normalizes terminal output to the form that pages use.
fn normalize_output(namespace: &Namespace, said: &str) -> String {
    let said = said.replace("\r\n", "\n").replace(&namespace.name, "demo");
    // Put the answer after the prompt, wherever the terminal echoed it.
    let said = said.strip_prefix("y\n").unwrap_or(&said);
    let said = said.replace("^D\u{8}\u{8}", "");
    said.replace("(y/N): ", "(y/N): y\n")
}
