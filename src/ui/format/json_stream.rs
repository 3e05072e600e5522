//! Prints documents with very many rows without holding their text in memory.

use std::io;
use std::io::BufWriter;
use std::io::Write;

use serde::Serialize;
use serde_json::ser::PrettyFormatter;

use crate::ui::Ui;
use crate::ui::UiError;
use crate::ui::terminal::escape;

/// Prints the same text as `serialize::json` returns.
pub(crate) fn json(ui: &Ui, value: &impl Serialize) -> Result<(), UiError> {
    let mut output = BufWriter::with_capacity(64 << 10, Escaped(ui));
    let mut serializer =
        serde_json::Serializer::with_formatter(&mut output, PrettyFormatter::with_indent(b"    "));
    let written = value.serialize(&mut serializer).map_err(io::Error::from);
    written
        .and_then(|()| output.flush())
        .map_err(|error| error.downcast().unwrap_or_else(UiError::Write))?;
    ui.data("\n")
}

/// `serde_json` writes whole characters, and `BufWriter` never splits a write.
struct Escaped<'a>(&'a Ui);

impl Write for Escaped<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0
            .data(&escape::json(&String::from_utf8_lossy(bytes)))
            .map_err(io::Error::other)?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
