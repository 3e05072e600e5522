//! Progress display: a block redrawn in place on a terminal. A pipe gets only failures and the
//! waits that last, or every change with `-v 1`.
//! It holds the spinner, the delay before progress appears, and the update intervals.

use std::time::Duration;
use std::time::Instant;

use crate::ui::Ui;
use crate::ui::format::table::Tone;
use crate::ui::terminal::escape;

/// Operations faster than this show no progress on a terminal (jj's `INITIAL_DELAY`).
const DELAY: Duration = Duration::from_millis(250);

/// The update interval of a counter on a terminal.
const TERMINAL_INTERVAL: Duration = Duration::from_millis(500);

/// How long a command is silent before a pipe gets its progress.
const PIPE_INTERVAL: Duration = Duration::from_secs(10);

/// The spinner frames, one per update. ASCII works on every terminal.
const SPINNER: [char; 4] = ['|', '/', '-', '\\'];

/// The progress of one item, such as a server.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Line {
    /// The item's name, which identifies it across updates.
    pub(crate) label: String,
    /// The current state.
    pub(crate) state: String,
    /// Whether the item is complete.
    pub(crate) done: bool,
    /// Whether the item is stuck and needs intervention.
    pub(crate) bad: bool,
}

/// A progress display. Its last state stays on screen when it is dropped, unless it is transient.
#[derive(Debug)]
pub(crate) struct Progress<'a> {
    ui: &'a Ui,
    began: Instant,
    delay: Duration,
    frames: usize,
    /// The line that a pipe got last for each label.
    printed: Vec<Line>,
    /// When this display began, or anything was last printed.
    silent_since: tokio::time::Instant,
    counted: Instant,
    /// Chosen once, because detecting a terminal takes a system call.
    count_interval: Duration,
    is_transient: bool,
}

impl<'a> Progress<'a> {
    /// Creates a display on stderr. On a terminal, it appears after 250 ms.
    pub(crate) fn new(ui: &'a Ui) -> Self {
        Self::with_delay(ui, DELAY)
    }

    /// Like [`Self::new`], but the lines are erased from a terminal at the end.
    pub(crate) fn transient(ui: &'a Ui) -> Self {
        let mut progress = Self::new(ui);
        progress.is_transient = true;
        progress
    }

    fn with_delay(ui: &'a Ui, delay: Duration) -> Self {
        Self {
            ui,
            began: Instant::now(),
            delay,
            frames: 0,
            printed: Vec::new(),
            silent_since: tokio::time::Instant::now(),
            counted: Instant::now(),
            count_interval: if ui.can_redraw() {
                TERMINAL_INTERVAL
            } else {
                PIPE_INTERVAL
            },
            is_transient: false,
        }
    }

    /// Updates a counter line, at a limited rate.
    pub(crate) fn count(&mut self, label: &str, state: impl FnOnce() -> String) {
        if self.counted.elapsed() < self.count_interval {
            return;
        }
        self.counted = Instant::now();
        self.show(&[Line {
            label: label.to_owned(),
            state: state(),
            ..Line::default()
        }]);
    }

    /// Shows the current state. Call it after every observation, even if nothing changed.
    pub(crate) fn update(&mut self, lines: &[Line]) {
        self.update_with(lines, |line| !line.done);
    }

    /// Like [`Self::update`], with the reason for a wait below the lines. In a pipe, the reason
    /// stands for them.
    pub(crate) fn wait(&mut self, mut lines: Vec<Line>, reason: &str) {
        let waiting = Line {
            label: "waiting".to_owned(),
            state: reason.to_owned(),
            ..Line::default()
        };
        lines.push(waiting.clone());
        self.update_with(&lines, |line| *line == waiting);
    }

    fn update_with(&mut self, lines: &[Line], is_awaited: impl Fn(&Line) -> bool) {
        if self.ui.can_redraw() || self.ui.is_verbose() {
            self.show(lines);
            return;
        }
        let last_message = *self.ui.last_message();
        if self.silent_since < last_message {
            // The wait after another step is a new one, even if it has the same reason.
            self.silent_since = last_message;
            self.printed.retain(|line| line.bad);
        }
        let lasts = PIPE_INTERVAL <= self.silent_since.elapsed();
        for line in lines.iter().filter(|it| it.bad || lasts && is_awaited(it)) {
            self.print_if_changed(line);
        }
    }

    fn show(&mut self, lines: &[Line]) {
        if self.ui.options.quiet {
            return;
        }
        if !self.ui.can_redraw() {
            for line in lines {
                self.print_if_changed(line);
            }
        } else if self.delay <= self.began.elapsed() {
            self.frames += 1;
            self.ui.redraw(&self.block(lines));
        }
    }

    fn print_if_changed(&mut self, line: &Line) {
        let same = |said: &Line| said.label == line.label && said.state == line.state;
        if !self.printed.iter().any(same) {
            self.ui.status(&format!("{}: {}", line.label, line.state));
            self.silent_since = tokio::time::Instant::now();
        }
        self.printed.retain(|said| said.label != line.label);
        self.printed.push(line.clone());
    }

    fn block(&self, lines: &[Line]) -> Vec<String> {
        let (width, color) = (self.ui.width(), self.ui.stderr_color());
        let longest = lines.iter().map(|line| columns(&line.label)).max();
        let label_width = longest.unwrap_or_default();
        let show = |line: &Line| {
            let gap = " ".repeat(label_width - columns(&line.label) + 3);
            let (mark, elapsed) = self.mark_and_elapsed(line);
            let plain = format!("{mark} {}{gap}{}{elapsed}", line.label, line.state);
            let plain = escape::line(&plain);
            let tone = if color { line.tone() } else { Tone::Plain };
            let style = tone.style();
            format!("{style}{}{style:#}", truncate(&plain, width))
        };
        lines.iter().map(show).collect()
    }

    /// Returns a line's status mark and elapsed time, so that colour is never the only signal.
    fn mark_and_elapsed(&self, line: &Line) -> (char, String) {
        let seconds = self.began.elapsed().as_secs();
        match line {
            Line { bad: true, .. } => ('!', String::new()),
            Line { done: true, .. } => ('*', String::new()),
            _ => (
                SPINNER[self.frames % SPINNER.len()],
                format!("   {seconds}s"),
            ),
        }
    }
}

impl Drop for Progress<'_> {
    fn drop(&mut self) {
        if self.is_transient && 0 < self.frames {
            self.ui.redraw(&[]);
        }
        self.ui.keep_progress();
    }
}

impl Line {
    fn tone(&self) -> Tone {
        match self {
            Self { bad: true, .. } => Tone::Bad,
            Self { done: true, .. } => Tone::Good,
            _ => Tone::Plain,
        }
    }
}

/// Truncates text to one terminal line. A wrapped line would be redrawn in the wrong place.
fn truncate(text: &str, width: usize) -> String {
    let mut left = width.saturating_sub(1);
    let fits = |c: &char| {
        let fit = columns(c.encode_utf8(&mut [0; 4])) <= left;
        left = left.saturating_sub(columns(c.encode_utf8(&mut [0; 4])));
        fit
    };
    text.chars().take_while(fits).collect()
}

/// Returns an upper bound on the display width. Non-ASCII characters count as wide, since a short
/// line is better than a wrapped one.
fn columns(text: &str) -> usize {
    text.chars().map(|c| if c.is_ascii() { 1 } else { 2 }).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::ui::Capture;
    use crate::ui::UiOptions;

    fn line(label: &str, state: &str) -> Line {
        Line {
            label: label.to_owned(),
            state: state.to_owned(),
            done: state == "ready",
            bad: state == "failed",
        }
    }

    fn terminal(width: usize) -> (Ui, Capture) {
        let (ui, capture) = Ui::capture();
        capture.pretend_terminal(width);
        (ui, capture)
    }

    #[tokio::test(start_paused = true)]
    async fn a_pipe_gets_a_wait_that_lasts_once_for_each_step() {
        let (ui, capture) = Ui::capture();
        let mut progress = Progress::new(&ui);
        for (step, seconds) in [("quick", 9), ("quick", 9), ("slow", 60), ("slow", 11)] {
            ui.status(step);
            for _ in 0..seconds {
                progress.wait(vec![line("server 1", "starting")], "no quorum");
                tokio::time::advance(Duration::from_secs(1)).await;
            }
        }
        insta::assert_snapshot!(capture.stderr(), @"
        quick
        quick
        slow
        waiting: no quorum
        slow
        waiting: no quorum
        ");
    }

    #[tokio::test(start_paused = true)]
    async fn a_pipe_gets_a_failure_at_once_and_a_changing_state_at_intervals() {
        let (ui, capture) = Ui::capture();
        let mut progress = Progress::new(&ui);
        for second in 0..25 {
            let changing = line("server 1", &format!("second {second}"));
            progress.update(&[
                changing,
                line("server 2", "ready"),
                line("server 3", "failed"),
            ]);
            tokio::time::advance(Duration::from_secs(1)).await;
        }
        insta::assert_snapshot!(capture.stderr(), @"
        server 3: failed
        server 1: second 10
        server 1: second 20
        ");
    }

    #[test]
    fn a_verbose_pipe_gets_a_line_for_each_change() {
        let (ui, capture) = Ui::capture();
        ui.set_verbose(true);
        let mut progress = Progress::new(&ui);
        progress.update(&[line("server 1", "starting"), line("server 2", "starting")]);
        progress.update(&[line("server 1", "starting"), line("server 2", "starting")]);
        progress.update(&[line("server 1", "ready"), line("server 2", "starting")]);
        drop(progress);
        insta::assert_snapshot!(capture.stderr(), @r#"
        server 1: starting
        server 2: starting
        server 1: ready
        "#);
    }

    #[test]
    fn a_terminal_gets_one_block_redrawn() {
        let (ui, capture) = terminal(80);
        let mut progress = Progress::with_delay(&ui, Duration::ZERO);
        progress.update(&[line("server 1", "starting"), line("server 12", "failed")]);
        progress.update(&[line("server 1", "ready"), line("server 12", "failed")]);
        drop(progress);
        insta::assert_snapshot!(capture.stderr().replace('\u{1b}', "^"), @"
        / server 1    starting   0s
        ^[31m! server 12   failed^[0m
        ^[2A^[J^[32m* server 1    ready^[0m
        ^[31m! server 12   failed^[0m
        ");
    }

    #[test]
    fn messages_appear_above_the_progress_block() {
        let (ui, capture) = terminal(80);
        let mut progress = Progress::with_delay(&ui, Duration::ZERO);
        progress.update(&[line("server 1", "starting")]);
        ui.status("sealed");
        ui.data("x").unwrap();
        drop(progress);
        let tail = "starting   0s\u{1b}[0m\n\u{1b}[1A\u{1b}[Jsealed\n";
        let tail = tail.replace("\u{1b}[0m", "");
        assert!(capture.stderr().ends_with(&tail), "{:?}", capture.stderr());
    }

    #[test]
    fn a_line_never_wraps() {
        for text in ["abcdefghijkl", "日本語日本語日本語"] {
            for width in 0..12 {
                assert!(columns(&truncate(text, width)) <= width.saturating_sub(1));
            }
        }
        assert_eq!(truncate("abcdef", 4), "abc");
        assert_eq!(truncate("日本語", 6), "日本");
        assert_eq!(truncate("日ab", 4), "日a");
    }

    #[test]
    fn a_short_operation_shows_no_progress() {
        let (ui, capture) = terminal(80);
        let mut progress = Progress::with_delay(&ui, Duration::from_secs(3600));
        progress.update(&[line("server 1", "ready")]);
        drop(progress);
        assert_eq!(capture.stderr(), "");
    }

    #[test]
    fn quiet_suppresses_progress() {
        let quiet = true;
        let (ui, capture) = Ui::capture_with(UiOptions {
            quiet,
            ..UiOptions::default()
        });
        Progress::new(&ui).update(&[line("server 1", "ready")]);
        capture.pretend_terminal(80);
        Progress::with_delay(&ui, Duration::ZERO).update(&[line("server 1", "ready")]);
        assert_eq!(capture.stderr(), "");
    }
}
