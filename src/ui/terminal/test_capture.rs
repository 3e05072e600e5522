//! In-memory standard streams, for tests.

use std::collections::VecDeque;
use std::io;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::MutexGuard;
use std::sync::PoisonError;

/// The recorded output and scripted input of a `Ui`. Clones share the same streams.
#[derive(Clone, Debug, Default)]
pub struct Capture {
    memory: Arc<Mutex<Memory>>,
}

#[derive(Debug, Default)]
struct Memory {
    stdout: Vec<u8>,
    stderr: String,
    answers: VecDeque<String>,
    terminal: Option<usize>,
    broken: bool,
}

impl Capture {
    /// Returns stdout so far, with invalid UTF-8 replaced.
    pub fn stdout(&self) -> String {
        String::from_utf8_lossy(&self.memory().stdout).into_owned()
    }

    /// Returns the raw bytes of stdout so far.
    pub fn stdout_bytes(&self) -> Vec<u8> {
        self.memory().stdout.clone()
    }

    /// Returns stderr so far.
    pub fn stderr(&self) -> String {
        self.memory().stderr.clone()
    }

    /// Queues a line for stdin. An empty queue reads as EOF.
    pub fn answer(&self, line: &str) {
        self.memory().answers.push_back(line.to_owned());
    }

    /// Makes all three streams behave as a terminal of this width.
    pub fn pretend_terminal(&self, width: usize) {
        self.memory().terminal = Some(width);
    }

    /// Simulates the reader closing stdout.
    #[cfg(test)]
    pub(crate) fn break_pipe(&self) {
        self.memory().broken = true;
    }

    pub(crate) fn write_out(&self, bytes: &[u8]) -> io::Result<()> {
        let mut memory = self.memory();
        if memory.broken {
            return Err(io::ErrorKind::BrokenPipe.into());
        }
        memory.stdout.extend_from_slice(bytes);
        Ok(())
    }

    pub(crate) fn write_err(&self, text: &str) {
        self.memory().stderr.push_str(text);
    }

    pub(crate) fn read_line(&self) -> String {
        self.memory().answers.pop_front().unwrap_or_default()
    }

    pub(crate) fn take_answers(&self) -> VecDeque<String> {
        std::mem::take(&mut self.memory().answers)
    }

    pub(crate) fn is_terminal(&self) -> bool {
        self.memory().terminal.is_some()
    }

    pub(crate) fn width(&self) -> usize {
        self.memory().terminal.unwrap_or(80)
    }

    fn memory(&self) -> MutexGuard<'_, Memory> {
        self.memory.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
