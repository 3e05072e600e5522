//! [`Ui`]: what is printed on which stream. Knows the user's options; must not know shapes of data.

pub(crate) mod capture;
pub(crate) mod color;
pub(crate) mod console;
pub mod escape;
pub mod progress;
pub(crate) mod screen;
pub(crate) mod voice;

use std::error::Error;
use std::io;
use std::sync::Mutex;
use std::sync::MutexGuard;
use std::sync::PoisonError;

use crate::ui::format::table::Paper;
use crate::ui::format::wrap;
use crate::ui::terminal::capture::Capture;
use crate::ui::terminal::color::ColorChoice;
use crate::ui::terminal::color::Environment;
use crate::ui::terminal::console::Console;
use crate::ui::terminal::console::Stream;
use crate::ui::terminal::screen::Screen;

/// What the user wants of the terminal.
#[derive(Clone, Copy, Debug, Default)]
pub struct UiOptions {
    /// `--color`.
    pub color: ColorChoice,
    /// `--quiet`: no status and no progress. Warnings, hints, errors and prompts stay.
    pub quiet: bool,
    /// `--yes`: every question is answered.
    pub yes: bool,
}

/// The terminal. Every method takes it shared: a `Progress` may live beside it.
#[derive(Debug)]
pub struct Ui {
    pub(crate) options: UiOptions,
    environment: Environment,
    screen: Mutex<Screen>,
}

/// Why stdout could not be written.
#[derive(Debug, thiserror::Error)]
pub enum UiError {
    /// The reader went away, as in `… | head`: the end, but no failure.
    #[error("the reader of the output went away")]
    BrokenPipe,
    /// Anything else: a full disk.
    #[error("cannot write the output: {0}")]
    Write(#[source] io::Error),
}

/// Why a question has no answer.
#[derive(Debug, thiserror::Error)]
pub enum PromptError {
    /// There is no terminal to ask on.
    #[error("cannot ask for confirmation without a terminal; pass --yes to go ahead")]
    NotATerminal,
    /// stdin is broken.
    #[error("cannot read the answer: {0}")]
    Read(#[source] io::Error),
}

impl Ui {
    /// The process's own streams.
    pub fn new(options: UiOptions) -> Self {
        Self::with(options, Environment::of_process(), Console::process())
    }

    /// Streams in memory, for tests: no terminal, no options.
    pub fn capture() -> (Self, Capture) {
        Self::capture_with(UiOptions::default())
    }

    /// Streams in memory, with options.
    pub fn capture_with(options: UiOptions) -> (Self, Capture) {
        let capture = Capture::default();
        let console = Console::Memory(capture.clone());
        (
            Self::with(options, Environment::default(), console),
            capture,
        )
    }

    fn with(options: UiOptions, environment: Environment, console: Console) -> Self {
        let screen = Mutex::new(Screen::new(console));
        Self {
            options,
            environment,
            screen,
        }
    }

    /// Writes data to stdout unchanged: `render` has escaped it already.
    pub fn data(&self, text: &str) -> Result<(), UiError> {
        self.write(text.as_bytes())
    }

    /// Writes what a server said to stdout: verbatim, but on a terminal control characters are shown, not sent.
    pub fn bytes(&self, bytes: &[u8]) -> Result<(), UiError> {
        if self.stdout_is_terminal() {
            self.data(&escape::text(&String::from_utf8_lossy(bytes)))
        } else {
            self.write(bytes)
        }
    }

    /// Writes a line to stdout, after words that say whose it is, in the colour of that number. Control characters are shown.
    pub(crate) fn line_of(&self, number: usize, whose: &str, text: &str) -> Result<(), UiError> {
        let whose = voice::whose(number, whose, self.stdout_color());
        self.data(&format!("{whose}{}\n", escape::text(text)))
    }

    fn write(&self, bytes: &[u8]) -> Result<(), UiError> {
        let mut screen = self.screen();
        screen.erase();
        screen
            .console
            .write_out(bytes)
            .map_err(|error| match error.kind() {
                io::ErrorKind::BrokenPipe => UiError::BrokenPipe,
                _ => UiError::Write(error),
            })
    }

    /// Says on stderr what is going on; nothing when quiet.
    pub fn status(&self, text: &str) {
        if !self.options.quiet {
            self.say("", text);
        }
    }

    /// Warns on stderr: `Warning: …`.
    pub fn warning(&self, text: &str) {
        self.say("Warning:", text);
    }

    /// Says on stderr what to type next: `hint: …`.
    pub fn hint(&self, text: &str) {
        self.say("hint:", text);
    }

    /// Shows an error with its causes in kubectl's voice, then its hints.
    pub fn error(&self, error: &dyn Error, hints: &[String]) {
        let chain = voice::chain(error);
        let own = voice::is_kubectls_own(&chain);
        self.say(if own { "" } else { "error:" }, &chain);
        for hint in hints {
            self.hint(hint);
        }
    }

    /// Asks on stderr and reads the answer from stdin; only `y` and `yes` mean yes.
    ///
    /// It blocks: ask before anything listens to signals.
    pub fn confirm(&self, question: &str) -> Result<bool, PromptError> {
        if self.options.yes {
            return Ok(true);
        }
        let answer = self
            .ask(&format!("{question} (y/N):"))?
            .ok_or(PromptError::NotATerminal)?;
        Ok(matches!(answer.to_lowercase().as_str(), "y" | "yes"))
    }

    /// The same for any answer; none without a terminal, or with `--yes`.
    pub(crate) fn ask(&self, question: &str) -> Result<Option<String>, PromptError> {
        let prompt = format!("{} ", self.fitted("", question).trim_end());
        let mut screen = self.screen();
        if self.options.yes
            || !screen.console.is_terminal(Stream::In)
            || !screen.console.is_terminal(Stream::Err)
        {
            return Ok(None);
        }
        screen.erase();
        screen.console.write_err(&prompt);
        let answer = screen.console.read_line().map_err(PromptError::Read)?;
        Ok(Some(answer.trim().to_owned()))
    }

    /// Whether a person reads stdout.
    pub(crate) fn stdout_is_terminal(&self) -> bool {
        self.screen().console.is_terminal(Stream::Out)
    }

    /// Whether a person reads stderr.
    pub(crate) fn stderr_is_terminal(&self) -> bool {
        self.screen().console.is_terminal(Stream::Err)
    }

    /// Whether stdout may be coloured.
    pub(crate) fn stdout_color(&self) -> bool {
        self.environment
            .allows(self.options.color, self.stdout_is_terminal())
    }

    /// The terminal's width in columns; 80 where there is none.
    pub fn width(&self) -> usize {
        self.screen().console.width()
    }

    /// What is written on stdout.
    pub(crate) fn paper(&self) -> Paper {
        let width = self.stdout_is_terminal().then(|| self.width());
        Paper {
            color: self.stdout_color(),
            width,
        }
    }

    /// Whether stderr may be coloured.
    pub(crate) fn stderr_color(&self) -> bool {
        self.environment
            .allows(self.options.color, self.stderr_is_terminal())
    }

    /// Whether stderr is a terminal on which the cursor can move.
    pub(crate) fn can_redraw(&self) -> bool {
        self.stderr_is_terminal() && !self.environment.dumb
    }

    /// Draws a live block in the place of the one before it.
    pub(crate) fn redraw(&self, lines: &[String]) {
        self.screen().draw(lines);
    }

    /// Leaves a live block where it stands.
    pub(crate) fn settle(&self) {
        self.screen().settle();
    }

    fn say(&self, label: &str, text: &str) {
        let plain = voice::label(label, false);
        let line = self.fitted(&plain, text).replacen(
            label,
            voice::label(label, self.stderr_color()).trim_end(),
            1,
        );
        let mut screen = self.screen();
        screen.erase();
        screen.console.write_err(&line);
    }

    /// Escaped, each line ended, and on a terminal none too long.
    fn fitted(&self, label: &str, text: &str) -> String {
        let width = self.stderr_is_terminal().then(|| self.width());
        let labels = std::iter::once(label).chain(std::iter::repeat(""));
        let text = escape::text(text.trim_end());
        text.split('\n')
            .zip(labels)
            .map(|(line, label)| wrap::message(label, line, width))
            .collect()
    }

    fn screen(&self) -> MutexGuard<'_, Screen> {
        self.screen.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests;
