//! Runs subprocesses under a deadline, asserts on their output, and polls for conditions.

use std::ffi::OsStr;
use std::io::Write as _;
use std::os::unix::process::CommandExt as _;
use std::process::Child;
use std::process::ChildStdin;
use std::process::Command;
use std::process::Output;
use std::process::Stdio;
use std::time::Duration;
use std::time::Instant;

/// How long any command may take before it is killed: far beyond what any takes on a busy machine.
const DEADLINE: &str = "240";

/// The timeout of a wait, allowing for a busy machine.
pub(crate) const PATIENCE: Duration = Duration::from_secs(180);

/// The minimum pause between polls. After a slow poll it is twice that poll's duration, to limit
/// the load.
const PACE: Duration = Duration::from_millis(500);
const LONGEST_PACE: Duration = Duration::from_secs(2);

/// A finished command's exit code and output.
#[derive(Debug)]
pub(crate) struct Run {
    what: String,
    /// None where a signal ended it.
    pub(crate) code: Option<i32>,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

/// A command with a clean environment and the default deadline.
pub(crate) fn command(program: impl AsRef<OsStr>) -> Command {
    command_within(DEADLINE, program)
}

/// A command that is killed after so many seconds.
pub(crate) fn command_within(seconds: &str, program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new("timeout");
    command.args(["--signal=KILL", seconds]).arg(program);
    command
        .env_clear()
        .env("AWS_EC2_METADATA_DISABLED", "true")
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    command
}

/// The same command, killed after so many seconds.
pub(crate) fn killed_after(seconds: &str, command: &Command) -> Command {
    let mut words = command.get_args().skip(2);
    let mut killed = command_within(seconds, words.next().unwrap());
    killed.args(words).envs(
        command
            .get_envs()
            .filter_map(|(name, value)| Some((name, value?))),
    );
    killed
}

/// The same command as a direct child, so that a signal reaches it without delay.
pub(crate) fn without_deadline(command: &Command) -> Command {
    let mut words = command.get_args().skip(2);
    let mut direct = Command::new(words.next().unwrap());
    let variables = command
        .get_envs()
        .filter_map(|(name, value)| Some((name, value?)));
    direct
        .args(words)
        .env_clear()
        .envs(variables)
        .stdin(Stdio::null());
    direct
}

/// Runs it, with `input` if there is any.
pub(crate) fn run(mut command: Command, input: Option<&str>) -> Run {
    let Some(input) = input else {
        let output = command.output().unwrap();
        return end(&command, &output);
    };
    let (child, stdin) = told(&mut command, input);
    drop(stdin);
    finish(&command, child)
}

/// Runs a command with this input and keeps stdin open, as a terminal would wait two more seconds
/// after EOF.
pub(crate) fn run_with_open_stdin(mut command: Command, typed: &str) -> Run {
    let (child, stdin) = told(&mut command, typed);
    let ended = finish(&command, child);
    drop(stdin);
    ended
}

fn told(command: &mut Command, input: &str) -> (Child, ChildStdin) {
    let mut child = command.stdin(Stdio::piped()).spawn().unwrap();
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(input.as_bytes()).unwrap();
    (child, stdin)
}

/// A command that runs.
pub(crate) struct Running {
    command: Command,
    child: Child,
}

impl Running {
    /// Starts it, in a process group of its own.
    pub(crate) fn start(mut command: Command) -> Self {
        let child = command.process_group(0).spawn().unwrap();
        Self { command, child }
    }

    /// Waits for the command to exit.
    pub(crate) fn end(self) -> Run {
        finish(&self.command, self.child)
    }

    pub(crate) fn is_over(&mut self) -> bool {
        self.child.try_wait().unwrap().is_some()
    }

    /// Kills it, if it has not ended.
    #[track_caller]
    pub(crate) fn kill(self) -> Run {
        self.signal("-KILL");
        self.end()
    }

    /// Sends SIGTERM to the command, which must still be running.
    #[track_caller]
    pub(crate) fn stop(mut self) -> Run {
        assert!(!self.is_over());
        self.signal("-TERM");
        self.end()
    }

    /// The bytes that it has written so far, to any file descriptor.
    pub(crate) fn bytes_written(&self) -> u64 {
        let of =
            |path: String| std::fs::read_to_string(format!("/proc/{path}")).unwrap_or_default();
        let command = of(format!("{0}/task/{0}/children", self.child.id()));
        let counts = of(format!("{}/io", command.trim()));
        let count = counts
            .lines()
            .find_map(|it| it.strip_prefix("wchar: ")?.parse().ok());
        count.unwrap_or(0)
    }

    /// Sends it a signal: `-STOP`.
    #[track_caller]
    pub(crate) fn signal(&self, signal: &str) {
        let group = format!("-{}", self.child.id());
        let kill = Command::new("kill").args([signal, "--", &group]).status();
        assert!(kill.unwrap().success());
    }
}

/// Sends SIGTERM to a child.
#[track_caller]
pub(crate) fn terminate(child: &Child) {
    let mut kill = Command::new("kill");
    kill.args(["-TERM", &child.id().to_string()]);
    assert!(kill.status().unwrap().success());
}

/// Waits for a child and collects its output.
pub(crate) fn finish(command: &Command, child: Child) -> Run {
    end(command, &child.wait_with_output().unwrap())
}

fn end(command: &Command, output: &Output) -> Run {
    let words = command.get_args().skip(2).map(OsStr::to_string_lossy);
    Run {
        what: words.collect::<Vec<_>>().join(" "),
        code: output.status.code(),
        stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}

impl Run {
    /// Asserts success and returns stdout.
    #[track_caller]
    pub(crate) fn ok(self) -> String {
        self.exits_with(0).stdout
    }

    /// Asserts the exit code.
    #[track_caller]
    pub(crate) fn exits_with(self, code: i32) -> Self {
        assert_eq!(
            self.code,
            Some(code),
            "{}\n{}\n{}",
            self.what,
            self.stdout,
            self.stderr
        );
        self
    }

    /// Asserts that stderr contains this text.
    #[track_caller]
    pub(crate) fn stderr_contains(self, text: &str) -> Self {
        assert!(
            self.stderr.contains(text),
            "{}: no {text:?} in\n{}",
            self.what,
            self.stderr
        );
        self
    }
}

impl Run {
    /// The line that says why it failed.
    pub(crate) fn error(&self) -> &str {
        let begins = [
            "error: ",
            "Error from server",
            "Unable to connect",
            "The connection to",
        ];
        let why = |line: &str| begins.iter().any(|words| line.starts_with(words));
        self.stderr.lines().find(|it| why(it)).unwrap_or_default()
    }

    /// The commands that its hints suggest.
    pub(crate) fn hinted(&self) -> Vec<String> {
        let hints = self
            .stderr
            .lines()
            .filter_map(|line| line.strip_prefix("hint: "));
        let command = |hint: &str| Some(hint[hint.find("kubectl ")?..].to_owned());
        hints.filter_map(command).collect()
    }
}

/// Polls until the condition holds, and panics with `what` on timeout.
#[track_caller]
pub(crate) fn await_until(what: &str, so: impl FnMut() -> bool) {
    assert!(poll_until(PATIENCE, so), "waited in vain until {what}");
}

/// Polls until there is a value and returns it, as a second poll might not find it.
#[track_caller]
pub(crate) fn await_some<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let mut found = None;
    await_until(what, || {
        found = look();
        found.is_some()
    });
    found.unwrap()
}

/// Asserts that the condition holds for this many seconds.
#[track_caller]
pub(crate) fn stays(what: &str, seconds: u64, mut so: impl FnMut() -> bool) {
    let broken = poll_until(Duration::from_secs(seconds), || !so());
    assert!(!broken, "it did not stay so that {what}");
}

/// Polls until the condition holds, and returns whether it did in time. The cluster, the servers
/// and the terminals send this process no notifications.
pub(crate) fn poll_until(time: Duration, mut so: impl FnMut() -> bool) -> bool {
    let began = Instant::now();
    while began.elapsed() < time {
        let looked = Instant::now();
        if so() {
            return true;
        }
        std::thread::sleep((looked.elapsed() * 2).clamp(PACE, LONGEST_PACE));
    }
    so()
}
