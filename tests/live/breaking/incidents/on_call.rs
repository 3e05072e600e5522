//! The person on call, who runs `status` and pastes its first command until the ensemble is healthy.

use std::fs;
use std::time::Duration;

use tempfile::TempDir;

use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Writing;
use crate::harness::ensemble::start_writing;
use crate::harness::namespace::PATIENT;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::poll_until;
use crate::harness::subprocess::run;
use crate::harness::terminal::Shell;
use crate::harness::terminal::Terminal;
use crate::harness::testbed;

const ROUNDS: usize = 6;

/// Longer than the timeouts of a chain of commands.
const COMMAND_DEADLINE: Duration = Duration::from_secs(1800);

/// What the shell prints after a command, before its exit code.
const ENDED: &str = "the line ended with ";

pub(super) struct OnCall<'a> {
    zk: &'a Ensemble<'a>,
    writing: Writing,
    /// The working directory, with `zk.yaml`, `key.txt` and the backups.
    folder: TempDir,
    recipient: String,
    /// The number of the newest backup.
    backup: u32,
    /// A word of the error with which a command may fail, because it uncovers the next fault.
    hidden_fault: Option<&'static str>,
}

/// Returns the sentence with this label, and the command below it.
fn step<'a>(text: &'a str, label: &str) -> Option<(&'a str, Option<&'a str>)> {
    let mut lines = text.lines().map(str::trim);
    let sentence = lines.find_map(|it| it.strip_prefix(label))?;
    Some((
        sentence,
        lines.next().filter(|it| it.starts_with("kubectl ")),
    ))
}

/// The first command of the findings, or of an error's hints.
fn first_command(text: &str) -> Option<&str> {
    let mut lines = text.lines().map(str::trim);
    lines.find_map(|line| {
        let start = line.find("kubectl ")?;
        (start == 0 || line.starts_with("hint: ")).then(|| &line[start..])
    })
}

fn is_over(status: &str) -> bool {
    status.starts_with("healthy ") && step(status, "next: ").is_none()
}

impl<'a> OnCall<'a> {
    /// Saves the ensemble's file and an encrypted backup, and starts a writer. The backup has none
    /// of its writes, so advice to restore it fails the test.
    #[track_caller]
    pub(super) fn begin(zk: &'a Ensemble<'a>) -> Self {
        let (folder, namespace) = (TempDir::new().unwrap(), zk.namespace);
        let mut keygen = testbed::shell("age-keygen -o key.txt && age-keygen -y key.txt");
        keygen.current_dir(folder.path());
        let recipient = run(keygen, None).ok().trim().to_owned();
        let backup = folder.path().join("backup-0").display().to_string();
        namespace
            .zk(&["backup", "zk", "-o", &backup, "--encrypt-to", &recipient])
            .ok();
        fs::write(
            folder.path().join("zk.yaml"),
            namespace.zk(&["export", "zk"]).ok(),
        )
        .unwrap();
        let writing = zk.start_writing(&["--pause", "200"]);
        writing.await_more(10);
        Self {
            zk,
            writing,
            folder,
            recipient,
            backup: 0,
            hidden_fault: None,
        }
    }

    /// Lets a command fail if its output has this word.
    pub(super) fn may_uncover(mut self, word: &'static str) -> Self {
        self.hidden_fault = Some(word);
        self
    }

    fn status(&self) -> String {
        let ran = self.zk.namespace.zk(&["status", "zk", PATIENT]);
        ran.stdout + &ran.stderr
    }

    #[track_caller]
    pub(super) fn await_symptom(&self, text: &str) {
        await_until(&format!("status says {text}"), || {
            self.status().contains(text)
        });
    }

    /// Follows the advice without an administrator. Every lost node is gone for good.
    #[track_caller]
    pub(super) fn recover(self) {
        self.recover_with(|_| false);
    }

    /// Follows the advice, and verifies the writes. `administrator` gets each request for help,
    /// and returns whether it could give it.
    #[track_caller]
    pub(super) fn recover_with(mut self, administrator: impl Fn(&str) -> bool) {
        await_until("status reports an incident", || !is_over(&self.status()));
        for round in 0..=ROUNDS {
            let text = self.status();
            println!("$ kubectl zk status zk\n{text}");
            if is_over(&text) {
                break;
            }
            assert!(round < ROUNDS, "the advice did not help in {ROUNDS} rounds");
            let next = step(&text, "next: ").unwrap_or_else(|| ("", first_command(&text)));
            let mut steps = [next].into_iter().chain(step(&text, "otherwise: "));
            let possible = steps.find(|(sentence, command)| {
                if sentence.contains("administrator") {
                    administrator(sentence)
                } else {
                    command.is_some()
                }
            });
            if let Some(line) =
                possible.map_or_else(|| Some(next.1.expect("no step can be taken")), |it| it.1)
            {
                self.paste(line);
            }
            // Kubernetes needs a moment to act on a change.
            poll_until(Duration::from_secs(60), || {
                let now = self.status();
                is_over(&now)
                    || step(&now, "next: ").unwrap_or_else(|| ("", first_command(&now))) != next
            });
        }
        // Recreated Services have addresses that the first writer does not know.
        start_writing(&self.zk.addresses(), "/afterwards", &[]).await_more(10);
        println!("{}", self.zk.verify(&self.writing.stop()));
    }

    fn fill_in(&mut self, line: &str) -> String {
        let mut words: Vec<String> = Vec::new();
        for word in line.split(' ') {
            assert!(!["--yes", "--force", "--confirm"].contains(&word), "{line}");
            let filled = match (words.last().map(String::as_str), word) {
                (Some("-f"), "FILE") => "zk.yaml".to_owned(),
                (flag, "FILE") => {
                    self.backup += u32::from(matches!(flag, Some("-o" | "--file")));
                    format!("backup-{}", self.backup)
                }
                (Some("--encrypt-to"), _) => self.recipient.clone(),
                (Some("--cpu-limit"), "CPU") => "2".to_owned(),
                (_, "KEY") => "key.txt".to_owned(),
                _ => word.to_owned(),
            };
            words.push(filled);
        }
        words.join(" ")
    }

    /// Runs a line on a terminal, and agrees to whatever it asks. It must succeed.
    #[track_caller]
    fn paste(&mut self, line: &str) {
        let line = self.fill_in(line);
        let terminal = Terminal::start(Shell::Bash, &testbed::path_with_plugin());
        terminal.resize(200, 300);
        let folder = self.folder.path().display();
        terminal.types(&format!(
            "cd {folder}; {line}; printf '\\n%s%s\\n' '{ENDED}' $?\n"
        ));
        let (mut code, mut answered) = (None, String::new());
        poll_until(COMMAND_DEADLINE, || {
            let screen = terminal.screen();
            for (question, answer) in [("(y/N):", "y\n"), ("the ensemble's name:", "zk\n")] {
                if screen != answered && screen.trim_end().ends_with(question) {
                    terminal.types(answer);
                    answered.clone_from(&screen);
                }
            }
            code = screen
                .lines()
                .find_map(|it| it.strip_prefix(ENDED)?.parse::<u8>().ok());
            code.is_some()
        });
        // The exit code of `status` is its verdict.
        let has_verdict = line.starts_with("kubectl zk status ") && code.is_some();
        let screen = terminal.screen();
        let uncovers = code == Some(1) && self.hidden_fault.is_some_and(|it| screen.contains(it));
        assert!(
            code == Some(0) || has_verdict || uncovers,
            "{line}: {code:?}"
        );
        println!("{}", screen.trim_end());
    }
}
