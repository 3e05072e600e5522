//! A shell with kubectl's completion in tmux, for tests that press keys and read the screen.

use std::fs;
use std::process::Command;
use std::time::Duration;

use crate::harness::subprocess::await_until;
use crate::harness::subprocess::poll_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// The wait before TAB is pressed again: several times the plugin's completion timeout.
const COMPLETION_WAIT: Duration = Duration::from_secs(6);

/// A shell, started without the user's configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shell {
    Bash,
    Zsh,
    Fish,
}

impl Shell {
    pub(crate) const ALL: [Self; 3] = [Self::Bash, Self::Zsh, Self::Fish];

    /// The name and content of its startup file.
    fn settings(self) -> (&'static str, &'static str) {
        match self {
            Self::Bash => (
                "bashrc",
                "PS1='ready> '\n. /usr/share/bash-completion/bash_completion\n. <(kubectl completion bash)\n",
            ),
            Self::Zsh => (
                ".zshrc",
                "PS1='ready> '\nautoload -Uz compinit && compinit -u\n. <(kubectl completion zsh)\n",
            ),
            Self::Fish => (
                "config.fish",
                "function fish_prompt; echo 'ready> '; end\nset fish_greeting\nkubectl completion fish | source\n",
            ),
        }
    }

    fn command(self, dir: &str) -> String {
        match self {
            Self::Bash => format!("bash --noprofile --rcfile {dir}/bashrc -i"),
            Self::Zsh => format!("ZDOTDIR={dir} zsh -i"),
            Self::Fish => format!("fish --no-config --init-command 'source {dir}/config.fish'"),
        }
    }
}

/// A terminal with a shell in it; closed when dropped.
pub(crate) struct Terminal {
    dir: tempfile::TempDir,
}

impl Terminal {
    /// Starts a shell whose PATH begins with a directory, on the bed, and waits for its prompt.
    pub(crate) fn start(shell: Shell, first_in_path: &str) -> Self {
        let new = Self {
            dir: tempfile::tempdir().unwrap(),
        };
        let dir = new.dir.path().display().to_string();
        let (file, text) = shell.settings();
        fs::write(new.dir.path().join(file), text).unwrap();
        let path = format!("{first_in_path}:{}", testbed::path());
        let start = format!(
            "env -i TERM=screen LANG=C.UTF-8 HOME={dir} PATH={path} KUBECONFIG={} {}",
            testbed::kubeconfig(),
            shell.command(&dir)
        );
        new.tmux(&["new-session", "-d", "-x", "150", "-y", "50", &start]);
        new.await_screen("ready>");
        new
    }

    pub(crate) fn resize(&self, columns: u16, rows: u16) {
        let [columns, rows] = [columns, rows].map(|it| it.to_string());
        self.tmux(&["resize-window", "-x", &columns, "-y", &rows]);
    }

    /// Types literal text.
    pub(crate) fn types(&self, text: &str) {
        self.tmux(&["send-keys", "-l", "--", text]);
    }

    /// Pastes text, in brackets if the program has asked for them.
    pub(crate) fn pastes(&self, text: &str) {
        self.tmux(&["set-buffer", "--", text]);
        self.tmux(&["paste-buffer", "-p"]);
    }

    /// Presses one key by tmux's name: `Tab`, `Enter`, `C-c`.
    pub(crate) fn presses(&self, key: &str) {
        self.tmux(&["send-keys", key]);
    }

    pub(crate) fn screen(&self) -> String {
        self.tmux(&["capture-pane", "-p"])
    }

    /// `1` if the cursor is visible, `0` if it is hidden.
    pub(crate) fn cursor(&self) -> String {
        let flag = self.tmux(&["display-message", "-p", "#{cursor_flag}"]);
        flag.trim().to_owned()
    }

    /// Presses TAB until this text appears. On a busy machine completion may time out and offer
    /// nothing.
    #[track_caller]
    pub(crate) fn completes(&self, text: &str) {
        for _ in 0..10 {
            self.presses("Tab");
            if poll_until(COMPLETION_WAIT, || self.screen().contains(text)) {
                return;
            }
        }
        panic!("TAB does not give {text:?}");
    }

    /// Waits until this is on the screen.
    #[track_caller]
    pub(crate) fn await_screen(&self, text: &str) {
        await_until(&format!("the screen shows {text:?}"), || {
            self.screen().contains(text)
        });
    }

    fn tmux(&self, args: &[&str]) -> String {
        run(self.command(args), None).ok()
    }

    fn command(&self, args: &[&str]) -> Command {
        let socket = self.dir.path().join("tmux");
        let mut tmux = testbed::admin("tmux");
        tmux.arg("-f/dev/null").arg("-S").arg(socket).args(args);
        tmux
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let screen = run(self.command(&["capture-pane", "-p"]), None);
            eprintln!("{}{}", screen.stdout.trim_end(), screen.stderr);
        }
        // The tmux server may not be running.
        run(self.command(&["kill-server"]), None);
    }
}
