//! Builds the gzipped tar archive of `report` in memory, redacting secrets from every entry.

use std::io;

use flate2::Compression;
use flate2::write::GzEncoder;
use serde::Serialize;
use serde_json::Value;
use tar::Builder;
use tar::Header;

use crate::ensemble::redact;
use crate::ui::format::serialize;

pub(super) struct Archive {
    builder: Builder<GzEncoder<Vec<u8>>>,
    /// The top-level folder of all entries.
    folder: String,
    /// The entries' modification time, in Unix seconds.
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

    pub(super) fn text(&mut self, path: &str, text: &str) -> io::Result<()> {
        self.add(path, &redact::text(text))
    }

    /// Adds an object as YAML.
    pub(super) fn yaml(&mut self, path: &str, object: &impl Serialize) -> io::Result<()> {
        let text = serialize::yaml(&redacted(object)?).map_err(io::Error::other)?;
        self.add(path, &text)
    }

    /// Adds an object as JSON.
    pub(super) fn json(&mut self, path: &str, object: &impl Serialize) -> io::Result<()> {
        let text = serialize::json(&redacted(object)?).map_err(io::Error::other)?;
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

    pub(super) fn finish(self) -> io::Result<Vec<u8>> {
        self.builder.into_inner()?.finish()
    }
}

fn redacted(object: &impl Serialize) -> io::Result<Value> {
    let mut object = serde_json::to_value(object)?;
    redact::object(&mut object);
    Ok(object)
}
