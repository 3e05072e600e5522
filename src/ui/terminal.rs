//! [`Ui`] writes data, warnings, hints, errors and prompts to the appropriate streams. It asks for
//! confirmation (y/N), and applies `--quiet`.

pub(crate) mod color;
pub(crate) mod escape;
pub(crate) mod messages;
pub(crate) mod progress;
pub(crate) mod progress_redraw;
pub(crate) mod streams;
pub(crate) mod test_capture;

use std::collections::BTreeSet;
use std::error::Error;
use std::io;
use std::sync::Mutex;
use std::sync::MutexGuard;
use std::sync::PoisonError;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering;

use tokio::sync::mpsc::Receiver;
use tokio::time::Instant;

use crate::text::Text;
use crate::text::ToText;
use crate::text::wording::Wording;
use crate::ui::format::table::TableStyle;
use crate::ui::format::wrap;
use crate::ui::terminal::color::ColorChoice;
use crate::ui::terminal::color::Environment;
use crate::ui::terminal::progress_redraw::Screen;
use crate::ui::terminal::streams::Console;
use crate::ui::terminal::streams::Stream;
use crate::ui::terminal::test_capture::Capture;

/// The user's terminal options.
#[derive(Clone, Copy, Debug, Default)]
pub struct UiOptions {
    /// `--color`.
    pub(crate) color: ColorChoice,
    /// `--quiet`: no status, no progress and no table after a change. Warnings, hints, errors and prompts stay.
    pub(crate) quiet: bool,
    /// `--yes`: confirms every prompt.
    pub(crate) yes: bool,
}

/// The terminal. All methods take `&self`, so that it can be used while a `Progress` borrows it.
#[derive(Debug)]
pub struct Ui {
    pub(crate) options: UiOptions,
    headers: AtomicBool,
    environment: Environment,
    screen: Mutex<Screen>,
    /// When the last message was printed.
    last_message: Mutex<Instant>,
    /// Whether a pipe gets every change of progress.
    is_verbose: AtomicBool,
    /// What the user must still do after the command.
    final_hints: Mutex<Vec<String>>,
    /// The warning and the hint with which the command ends.
    final_warning: Mutex<Option<(String, String)>>,
    /// The warnings so far, if repeated ones are skipped.
    warned: Mutex<Option<BTreeSet<String>>>,
    assumes_yes: AtomicBool,
    wording: Mutex<Wording>,
}

/// Why stdout could not be written.
#[derive(Debug, thiserror::Error)]
pub enum UiError {
    /// The reader closed the pipe, as in `… | head`. The command ends without failing.
    #[error("the reader of the output went away")]
    BrokenPipe,
    /// Any other error, such as a full disk.
    #[error("cannot write the output: {0}")]
    Write(#[source] io::Error),
}

/// A failure to prompt the user.
#[derive(Debug, thiserror::Error)]
pub(crate) enum PromptError {
    /// There is no terminal to ask on.
    #[error("cannot ask for confirmation without a terminal; pass --yes to go ahead")]
    NotATerminal,
    /// Reading stdin failed.
    #[error("cannot read the answer: {0}")]
    Read(#[source] io::Error),
}

impl Ui {
    /// Uses the process's standard streams.
    pub fn new(options: UiOptions) -> Self {
        Self::with(options, Environment::from_process(), Console::process())
    }

    /// Uses in-memory streams and default options, for tests.
    pub fn capture() -> (Self, Capture) {
        Self::capture_with(UiOptions::default())
    }

    /// Uses in-memory streams and the given options.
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
            headers: AtomicBool::new(true),
            environment,
            screen,
            last_message: Mutex::new(Instant::now()),
            is_verbose: AtomicBool::default(),
            final_hints: Mutex::default(),
            final_warning: Mutex::default(),
            warned: Mutex::default(),
            assumes_yes: AtomicBool::default(),
            wording: Mutex::default(),
        }
    }

    /// Writes data to stdout unchanged: `render` has escaped it already.
    pub fn data(&self, text: &str) -> Result<(), UiError> {
        self.write(text.as_bytes())
    }

    /// Like `data`, for very many lines, which are written in chunks.
    pub(crate) fn lines(&self, lines: impl Iterator<Item = String>) -> Result<(), UiError> {
        let mut lines = lines.peekable();
        while lines.peek().is_some() {
            self.data(&lines.by_ref().take(10_000).collect::<String>())?;
        }
        Ok(())
    }

    /// Writes a server's response to stdout verbatim, except that control characters are escaped on
    /// a terminal.
    pub fn bytes(&self, bytes: &[u8]) -> Result<(), UiError> {
        if self.stdout_is_terminal() {
            self.data(&escape::text(&String::from_utf8_lossy(bytes)))
        } else {
            self.write(bytes)
        }
    }

    /// Writes an escaped line to stdout after the prefix `whose`. `number` selects the prefix's
    /// colour.
    pub(crate) fn prefixed_line(
        &self,
        number: usize,
        whose: &str,
        text: &str,
    ) -> Result<(), UiError> {
        let whose = messages::colored_prefix(number, whose, self.stdout_color());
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

    /// Returns how this command's messages are worded.
    pub(crate) fn wording(&self) -> Wording {
        self.wording
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    /// Changes the wording of all later messages, including the error that ends the command.
    pub(crate) fn reword(&self, change: impl FnOnce(&mut Wording)) {
        change(&mut self.wording.lock().unwrap_or_else(PoisonError::into_inner));
    }

    /// Returns the words of a text, for output that is not a message.
    pub(crate) fn word(&self, text: &(impl ToText + ?Sized)) -> String {
        text.to_text().render(&self.wording())
    }

    /// Prints a status message to stderr, unless `--quiet` is set.
    pub fn status(&self, text: &(impl ToText + ?Sized)) {
        if !self.options.quiet {
            self.print_message("", &self.word(text));
        }
    }

    /// Warns on stderr: `Warning: …`.
    pub(crate) fn warning(&self, text: &(impl ToText + ?Sized)) {
        self.print_advice("Warning:", &self.word(text));
    }

    fn print_advice(&self, prefix: &str, text: &str) {
        let mut warned = self.warned.lock().unwrap_or_else(PoisonError::into_inner);
        if warned.as_mut().is_none_or(|it| it.insert(text.to_owned())) {
            self.print_message(prefix, text);
        }
    }

    /// Prints each warning and hint from now on only once, for a command that repeats its checks.
    pub(crate) fn skip_repeated_warnings(&self) {
        *self.warned.lock().unwrap_or_else(PoisonError::into_inner) = Some(BTreeSet::new());
    }

    /// Skips confirmations, while a command does what the user has confirmed as a whole.
    pub(crate) fn assume_yes(&self, assumes: bool) {
        self.assumes_yes.store(assumes, Ordering::Relaxed);
    }

    /// Keeps a warning and its hint for the end of the command, where a long output cannot bury
    /// them. They replace an earlier pair.
    pub(crate) fn warn_at_end(&self, warning: impl Into<Text>, hint: impl Into<Text>) {
        if let Ok(mut kept) = self.final_warning.lock() {
            *kept = Some((self.word(&warning.into()), self.word(&hint.into())));
        }
    }

    /// Drops what `warn_at_end` kept, because the command has removed its cause.
    pub(crate) fn withdraw_final_warning(&self) {
        if let Ok(mut kept) = self.final_warning.lock() {
            *kept = None;
        }
    }

    /// Keeps a hint for the end of the command, in the present wording.
    pub(crate) fn hint_at_end(&self, hint: impl Into<Text>) {
        if let Ok(mut kept) = self.final_hints.lock() {
            kept.push(self.word(&hint.into()));
        }
    }

    /// Prints what `hint_at_end` and `warn_at_end` kept.
    pub(crate) fn print_final_advice(&self) {
        if let Ok(mut kept) = self.final_hints.lock() {
            for hint in kept.drain(..) {
                self.hint(&hint);
            }
        }
        if let Ok(Some((warning, hint))) = self.final_warning.lock().map(|mut it| it.take()) {
            self.warning(&warning);
            self.hint(&hint);
        }
    }

    /// Prints a suggested next step to stderr: `hint: …`.
    pub(crate) fn hint(&self, text: &(impl ToText + ?Sized)) {
        self.print_advice("hint:", &self.word(text));
    }

    /// Prints an error and its causes in kubectl's style, followed by the hints.
    pub(crate) fn error(&self, message: &Text, cause: Option<&dyn Error>, hints: &[Text]) {
        let chain = messages::with_causes(self.word(message), cause);
        let own = messages::has_standard_prefix(&chain);
        self.print_message(if own { "" } else { "error:" }, &chain);
        for hint in hints {
            self.print_message("hint:", &self.word(hint));
        }
    }

    /// Prompts on stderr and reads the answer from stdin; only `y` and `yes` confirm.
    ///
    /// This blocks, so call it before installing signal handlers.
    pub(crate) fn confirm(&self, question: &str) -> Result<bool, PromptError> {
        if self.has_consent() {
            return Ok(true);
        }
        let answer = self
            .prompt(&format!("{question} (y/N):"))?
            .ok_or(PromptError::NotATerminal)?;
        Ok(matches!(answer.to_lowercase().as_str(), "y" | "yes"))
    }

    /// Whether `confirm` agrees without asking, so that nobody would read what precedes its question.
    pub(crate) fn has_consent(&self) -> bool {
        self.options.yes || self.assumes_yes.load(Ordering::Relaxed)
    }

    /// Prompts for a line of text. Returns `None` without a terminal, or with `--yes`.
    pub(crate) fn prompt(&self, question: &str) -> Result<Option<String>, PromptError> {
        let prompt = format!("{} ", self.format_message("", question).trim_end());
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

    /// Returns the number of lines on a screen, if stdout is a terminal.
    pub(crate) fn screen_height(&self) -> Option<usize> {
        self.stdout_is_terminal()
            .then(|| self.screen().console.height())
    }

    pub(crate) fn input_lines(&self) -> io::Result<Receiver<io::Result<String>>> {
        self.screen().console.lines()
    }

    pub(crate) fn stdin_is_terminal(&self) -> bool {
        self.screen().console.is_terminal(Stream::In)
    }

    pub(crate) fn stdout_is_terminal(&self) -> bool {
        self.screen().console.is_terminal(Stream::Out)
    }

    pub(crate) fn stderr_is_terminal(&self) -> bool {
        self.screen().console.is_terminal(Stream::Err)
    }

    /// Whether stdout may be coloured.
    pub(crate) fn stdout_color(&self) -> bool {
        self.environment
            .allows(self.options.color, self.stdout_is_terminal())
    }

    /// The terminal width in columns, or 80 without a terminal.
    pub fn width(&self) -> usize {
        self.screen().console.width()
    }

    /// Whether tables have headers, which `--no-headers` turns off.
    pub(crate) fn headers(&self) -> bool {
        self.headers.load(Ordering::Relaxed)
    }

    pub(crate) fn set_headers(&self, headers: bool) {
        self.headers.store(headers, Ordering::Relaxed);
    }

    /// Returns the table style for stdout.
    pub(crate) fn table_style(&self) -> TableStyle {
        let width = self.stdout_is_terminal().then(|| self.width());
        TableStyle {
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

    pub(crate) fn is_dumb_terminal(&self) -> bool {
        self.environment.dumb
    }

    /// Sets whether a pipe gets every change of progress, instead of only the waits that last.
    pub(crate) fn set_verbose(&self, is_verbose: bool) {
        self.is_verbose.store(is_verbose, Ordering::Relaxed);
    }

    fn is_verbose(&self) -> bool {
        self.is_verbose.load(Ordering::Relaxed)
    }

    fn last_message(&self) -> MutexGuard<'_, Instant> {
        self.last_message
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// Replaces the progress block.
    pub(crate) fn redraw(&self, lines: &[String]) {
        self.screen().draw(lines);
    }

    /// Leaves the progress block on screen permanently.
    pub(crate) fn keep_progress(&self) {
        self.screen().keep_block();
    }

    fn print_message(&self, label: &str, text: &str) {
        *self.last_message() = Instant::now();
        let plain = messages::label(label, false);
        let line = self.format_message(&plain, text).replacen(
            label,
            messages::label(label, self.stderr_color()).trim_end(),
            1,
        );
        let mut screen = self.screen();
        screen.erase();
        screen.console.write_err(&line);
    }

    /// Escapes a message, ends each line with a newline, and wraps it on a terminal.
    fn format_message(&self, label: &str, text: &str) -> String {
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
