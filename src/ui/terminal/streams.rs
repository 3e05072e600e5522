//! Raw I/O on the standard streams, real or in memory.

use std::io;
use std::io::BufWriter;
use std::io::IsTerminal as _;
use std::io::Stdout;
use std::io::Write as _;

use tokio::sync::mpsc::Receiver;

use crate::ui::terminal::test_capture::Capture;

/// The most lines of stdin that are read before they are needed.
const READ_AHEAD: usize = 1024;

/// A standard stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stream {
    In,
    Out,
    Err,
}

/// The backend of the standard streams.
#[derive(Debug)]
pub(crate) enum Console {
    Process(BufWriter<Stdout>),
    Memory(Capture),
}

impl Console {
    pub(crate) fn process() -> Self {
        Self::Process(BufWriter::new(io::stdout()))
    }

    /// Writes and flushes, so that the output is visible before the program continues.
    pub(crate) fn write_out(&mut self, bytes: &[u8]) -> io::Result<()> {
        match self {
            Self::Process(out) => out.write_all(bytes).and_then(|()| out.flush()),
            Self::Memory(capture) => capture.write_out(bytes),
        }
    }

    /// Ignores errors, since there is nowhere left to report them.
    pub(crate) fn write_err(&mut self, text: &str) {
        match self {
            Self::Process(_) => drop(io::stderr().write_all(text.as_bytes())),
            Self::Memory(capture) => capture.write_err(text),
        }
    }

    /// Reads a line from stdin; empty at EOF.
    pub(crate) fn read_line(&mut self) -> io::Result<String> {
        match self {
            Self::Process(_) => {
                let mut line = String::new();
                io::stdin().read_line(&mut line)?;
                Ok(line)
            }
            Self::Memory(capture) => Ok(capture.read_line()),
        }
    }

    /// Returns the lines of stdin as they arrive. A thread reads them, so that waiting blocks nothing.
    pub(crate) fn lines(&self) -> io::Result<Receiver<io::Result<String>>> {
        let (sender, lines) = tokio::sync::mpsc::channel(READ_AHEAD);
        match self {
            Self::Process(_) => drop(std::thread::Builder::new().spawn(move || {
                let mut all = io::stdin().lines();
                all.all(|line| sender.blocking_send(line).is_ok())
            })?),
            Self::Memory(capture) => {
                for line in capture.take_answers() {
                    sender.try_send(Ok(line)).map_err(io::Error::other)?;
                }
            }
        }
        Ok(lines)
    }

    pub(crate) fn is_terminal(&self, stream: Stream) -> bool {
        match (self, stream) {
            (Self::Memory(capture), _) => capture.is_terminal(),
            (Self::Process(_), Stream::In) => io::stdin().is_terminal(),
            (Self::Process(_), Stream::Out) => io::stdout().is_terminal(),
            (Self::Process(_), Stream::Err) => io::stderr().is_terminal(),
        }
    }

    /// The terminal height in lines, or 24 without a terminal.
    pub(crate) fn height(&self) -> usize {
        let size = matches!(self, Self::Process(_)).then(terminal_size::terminal_size);
        size.flatten()
            .map_or(24, |(_, height)| usize::from(height.0))
    }

    /// The terminal width in columns, or 80 without a terminal.
    pub(crate) fn width(&self) -> usize {
        match self {
            Self::Process(_) => {
                terminal_size::terminal_size().map_or(80, |(width, _)| usize::from(width.0))
            }
            Self::Memory(capture) => capture.width(),
        }
    }
}
