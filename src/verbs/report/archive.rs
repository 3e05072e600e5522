//! A gzipped tar archive, made in memory, in which every text is free of secrets. Must not know what the texts are about.

use std::io;

use flate2::Compression;
use flate2::write::GzEncoder;
use serde::Serialize;
use serde_json::Value;
use tar::Builder;
use tar::Header;

use crate::ui::format::value;
use crate::view::clean;

/// The archive.
pub(super) struct Archive {
    builder: Builder<GzEncoder<Vec<u8>>>,
    /// The folder in which all files are.
    folder: String,
    /// When they were written, in seconds since 1970.
    time: u64,
}

impl Archive {
    pub(super) fn new(folder: String, time: u64) -> Self {
        Self {
            builder: Builder::new(GzEncoder::new(Vec::new(), Compression::default())),
            folder,
            time,
        }
    }

    /// Adds a text.
    pub(super) fn text(&mut self, path: &str, text: &str) -> io::Result<()> {
        self.add(path, &clean::text(text))
    }

    /// Adds an object as YAML.
    pub(super) fn yaml(&mut self, path: &str, object: &impl Serialize) -> io::Result<()> {
        let text = value::yaml(&cleaned(object)?).map_err(io::Error::other)?;
        self.add(path, &text)
    }

    /// Adds an object as JSON.
    pub(super) fn json(&mut self, path: &str, object: &impl Serialize) -> io::Result<()> {
        let text = value::json(&cleaned(object)?).map_err(io::Error::other)?;
        self.add(path, &text)
    }

    fn add(&mut self, path: &str, text: &str) -> io::Result<()> {
        let mut header = Header::new_gnu();
        header.set_size(text.len() as u64);
        header.set_mode(0o600);
        header.set_mtime(self.time);
        let path = format!("{}/{path}", self.folder);
        self.builder.append_data(&mut header, path, text.as_bytes())
    }

    /// Its bytes.
    pub(super) fn finished(self) -> io::Result<Vec<u8>> {
        self.builder.into_inner()?.finish()
    }
}

fn cleaned(object: &impl Serialize) -> io::Result<Value> {
    let mut object = serde_json::to_value(object)?;
    clean::object(&mut object);
    Ok(object)
}
