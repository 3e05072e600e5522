//! `hack/retry`, which decides whether failed live tests run again.

#![cfg(unix)]
#![expect(clippy::unwrap_used, reason = "a test fails by it")]

use std::process::Command;

/// The output of a harness in which `a::one` and `b::two` failed, the latter with this message.
fn log(message: &str) -> String {
    format!(
        "running 3 tests
test a::one ... FAILED
test a::passes ... ok
test b::two ... FAILED

failures:

---- a::one stdout ----
waited in vain

---- b::two stdout ----
{message}

failures:
    a::one
    b::two

test result: FAILED. 1 passed; 2 failed
"
    )
}

/// Runs `hack/retry` with the test `fails` failing again. Returns whether it succeeded, and its
/// output.
fn retry(log: &str, fails: &str) -> (bool, String) {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, log).unwrap();
    let output = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/hack/retry"))
        .arg(file.path())
        .args(["sh", "-c", r#"echo "ran $1"; [ "$1" != "$0" ]"#, fails])
        .output()
        .unwrap();
    let printed = String::from_utf8(output.stdout).unwrap();
    (output.status.success(), printed)
}

#[test]
fn tests_that_pass_the_second_time_are_named_last_with_their_first_failure() {
    let (passes, printed) = retry(&log("exit code 124"), "none");
    assert!(passes);
    let lines: Vec<&str> = printed.lines().map(str::trim_end).collect();
    let expected = [
        "running again: a::one",
        "ran a::one",
        "running again: b::two",
        "ran b::two",
        "flaky: a::one",
        "    waited in vain",
        "",
        "flaky: b::two",
        "    exit code 124",
        "",
    ];
    assert_eq!(lines, expected);
}

#[test]
fn a_second_failure_fails_the_run() {
    let (passes, printed) = retry(&log("exit code 124"), "b::two");
    assert!(!passes && !printed.contains("flaky"), "{printed}");
    assert_eq!(printed.matches("ran b::two").count(), 1);
}

#[test]
fn nothing_runs_again_after_data_loss_or_two_leaders() {
    for message in [
        "DATA LOSS: a check of the data failed",
        "critical: servers 1 and 3 both claim to be the leader",
        r#"{"id":"two-leaders"}"#,
    ] {
        let (passes, printed) = retry(&log(message), "none");
        assert!(!passes && !printed.contains("ran "), "{printed}");
    }
}

#[test]
fn nothing_runs_again_where_the_harness_itself_failed() {
    let unfinished = log("exit code 124") + "running 6 tests\ntest c::three ... ok\n";
    let garbled = log("exit code 124").replace("one ... FAILED", "one ... text of another");
    for log in ["error: could not compile\n", &unfinished, &garbled] {
        let (passes, printed) = retry(log, "none");
        assert!(!passes && !printed.contains("ran "), "{printed}");
    }
}
