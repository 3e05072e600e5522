//! Draws and erases the progress block at the end of stderr.

use crate::ui::terminal::streams::Console;

const CLEAR_BELOW: &str = "\u{1b}[J";

/// The console and its progress block. The cursor is never hidden, so the terminal needs no reset
/// however the process ends.
#[derive(Debug)]
pub(crate) struct Screen {
    pub(crate) console: Console,
    block: usize,
}

impl Screen {
    pub(crate) fn new(console: Console) -> Self {
        Self { console, block: 0 }
    }

    /// Erases the block, so that the next output does not mix with it.
    pub(crate) fn erase(&mut self) {
        if 0 < self.block {
            self.console.write_err(&self.erase_sequence());
            self.block = 0;
        }
    }

    /// Replaces the block in a single write, to avoid flicker.
    pub(crate) fn draw(&mut self, lines: &[String]) {
        let above = self.erase_sequence();
        let block: String = lines.iter().flat_map(|it| [it.as_str(), "\n"]).collect();
        self.console.write_err(&format!("{above}{block}"));
        self.block = lines.len();
    }

    /// Leaves the block on screen permanently.
    pub(crate) fn keep_block(&mut self) {
        self.block = 0;
    }

    fn erase_sequence(&self) -> String {
        match self.block {
            0 => String::new(),
            lines => format!("\u{1b}[{lines}A{CLEAR_BELOW}"),
        }
    }
}
