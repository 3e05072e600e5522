//! Reads lines from a terminal, with editing, completion and a history. This is the only user of
//! `rustyline`. It holds the length of the history.
//!
//! The library blocks, so it has a thread of its own, and the caller can keep a session alive.

use std::cell::Cell;
use std::io;
use std::path::PathBuf;
use std::sync::mpsc;
use std::time::Duration;
use std::time::Instant;

use rustyline::Behavior;
use rustyline::CompletionType;
use rustyline::Config;
use rustyline::Editor;
use rustyline::completion::Completer;
use rustyline::error::ReadlineError;
use rustyline::history::FileHistory;
use rustyline::history::History as _;
use tokio::sync::Mutex;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::sync::mpsc::UnboundedSender;

use crate::ui::terminal::escape;

const HISTORY_LINES: usize = 1000;

/// Nobody reads a prompt and presses the first key in less time. The rest of a pasted line can take
/// longer, because each key is echoed.
const REACTION_TIME: Duration = Duration::from_millis(250);

/// The position of the text to replace, and the texts that can replace it.
pub(crate) type Completions = (usize, Vec<String>);

/// What the user has done at a prompt.
pub(crate) enum Typed {
    /// Enter. A paste can have several lines.
    Text(String),
    /// A line that was typed before its prompt, as in a paste that the terminal does not bracket.
    Ahead(String),
    /// Tab, after this text. The editor waits for the answer.
    Tab(String, mpsc::Sender<Completions>),
    /// Ctrl-C.
    Cancel,
    /// Ctrl-D.
    End,
    Failure(io::Error),
}

pub(crate) struct LineEditor {
    /// Each prompt, and whether the arrow keys can recall its line.
    prompts: mpsc::Sender<(String, bool)>,
    typed: Mutex<UnboundedReceiver<Typed>>,
    history_file: Option<PathBuf>,
    is_reading: Cell<bool>,
    /// The terminal's settings, which a signal during a prompt would leave changed.
    #[cfg(unix)]
    settings: Option<rustix::termios::Termios>,
}

impl LineEditor {
    pub(crate) fn new(history_file: Option<PathBuf>) -> io::Result<Self> {
        let (prompts, requests) = mpsc::channel::<(String, bool)>();
        let (sender, typed) = tokio::sync::mpsc::unbounded_channel();
        let file = history_file.clone();
        std::thread::Builder::new().spawn(move || {
            if let Err(error) = edit(&requests, &sender, file) {
                drop(sender.send(Typed::Failure(io::Error::other(error))));
            }
        })?;
        Ok(Self {
            prompts,
            typed: Mutex::new(typed),
            history_file,
            is_reading: Cell::new(false),
            #[cfg(unix)]
            settings: rustix::termios::tcgetattr(io::stdin()).ok(),
        })
    }

    /// Shows the prompt for a command. Call `next` until it returns something other than `Tab`.
    pub(crate) fn prompt(&self, text: &str) {
        drop(self.prompts.send((escape::name(text), true)));
    }

    /// It is safe to cancel.
    pub(crate) async fn next(&self) -> Typed {
        self.is_reading.set(true);
        let typed = self.typed.lock().await.recv().await;
        self.is_reading.set(matches!(typed, Some(Typed::Tab(..))));
        typed.unwrap_or(Typed::End)
    }

    /// Like `Ui::confirm`, but does not block.
    pub(crate) async fn confirm(&self, question: &str) -> bool {
        let prompt = format!("{} (y/N): ", escape::line(question));
        drop(self.prompts.send((prompt, false)));
        loop {
            match self.next().await {
                Typed::Tab(..) => {}
                Typed::Text(it) => return matches!(it.trim().to_lowercase().as_str(), "y" | "yes"),
                Typed::Ahead(_) | Typed::Cancel | Typed::End | Typed::Failure(_) => return false,
            }
        }
    }

    /// Adds a line to the history file. The shell works without that file, so a failure is ignored.
    pub(crate) fn remember(&self, line: &str) {
        if let Some(file) = &self.history_file
            && let Ok(config) = config()
        {
            drop(file.parent().map(std::fs::create_dir));
            let mut history = FileHistory::with_config(&config);
            drop(history.add(line).and_then(|_| history.append(file)));
        }
    }
}

#[cfg(unix)]
impl Drop for LineEditor {
    fn drop(&mut self) {
        if let Some(settings) = &self.settings {
            // The editor turns bracketed paste off only when it has read a line.
            if self.is_reading.get() {
                drop(io::Write::write_all(&mut io::stderr(), b"\x1b[?2004l\n"));
            }
            let now = rustix::termios::OptionalActions::Now;
            let _ = rustix::termios::tcsetattr(io::stdin(), now, settings);
        }
    }
}

fn config() -> rustyline::Result<Config> {
    let builder = Config::builder().max_history_size(HISTORY_LINES)?;
    let builder = builder.completion_type(CompletionType::List);
    Ok(builder.behavior(Behavior::PreferTerm).build())
}

fn edit(
    prompts: &mpsc::Receiver<(String, bool)>,
    typed: &UnboundedSender<Typed>,
    history_file: Option<PathBuf>,
) -> rustyline::Result<()> {
    let mut editor: Editor<Helper, FileHistory> = Editor::with_config(config()?)?;
    editor.set_helper(Some(Helper {
        typed: typed.clone(),
        first_key: Cell::default(),
    }));
    if let Some(file) = history_file {
        drop(editor.load_history(&file));
    }
    for (prompt, is_recalled) in prompts {
        let began = Instant::now();
        let read = editor.readline(&prompt);
        let first_key = editor.helper().and_then(|it| it.first_key.take());
        drop(typed.send(match read {
            Ok(text) => {
                if is_recalled {
                    editor.add_history_entry(&text)?;
                }
                if first_key.unwrap_or_else(Instant::now) - began < REACTION_TIME {
                    Typed::Ahead(text)
                } else {
                    Typed::Text(text)
                }
            }
            Err(ReadlineError::Interrupted | ReadlineError::Signal(_)) => Typed::Cancel,
            Err(ReadlineError::Eof) => Typed::End,
            Err(error) => return Err(error),
        }));
    }
    Ok(())
}

/// Passes each Tab on to the owner of the `LineEditor`, and notes when a line begins.
struct Helper {
    typed: UnboundedSender<Typed>,
    first_key: Cell<Option<Instant>>,
}

impl Completer for Helper {
    type Candidate = String;

    fn complete(
        &self,
        line: &str,
        cursor: usize,
        _: &rustyline::Context<'_>,
    ) -> rustyline::Result<Completions> {
        let (answer, answered) = mpsc::channel();
        drop(
            self.typed
                .send(Typed::Tab(line[..cursor].to_owned(), answer)),
        );
        Ok(answered.recv().unwrap_or_default())
    }
}

impl rustyline::hint::Hinter for Helper {
    type Hint = String;

    /// The editor calls this after every key. A line that is erased begins again.
    fn hint(&self, line: &str, _: usize, _: &rustyline::Context<'_>) -> Option<String> {
        let first_key = self.first_key.get().unwrap_or_else(Instant::now);
        self.first_key.set((!line.is_empty()).then_some(first_key));
        None
    }
}

impl rustyline::highlight::Highlighter for Helper {}

impl rustyline::validate::Validator for Helper {}

impl rustyline::Helper for Helper {}
