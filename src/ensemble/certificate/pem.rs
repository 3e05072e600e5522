//! Reads PEM as the servers' pods do: a block may start anywhere, and white space does not count.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

/// It has no `Debug`, because it may hold a key.
pub(super) struct Block {
    pub(super) label: String,
    /// `None` if the block has no end, or is not base64.
    pub(super) der: Option<Vec<u8>>,
    /// Whether ZooKeeper's own reader accepts the block as it is.
    pub(super) is_tidy: bool,
}

pub(super) fn blocks(text: &[u8]) -> Vec<Block> {
    let text = String::from_utf8_lossy(text);
    let parts: Vec<&str> = text.split("-----BEGIN ").skip(1).collect();
    let block = |(index, part): (usize, &&str)| {
        let (label, rest) = part.split_once("-----")?;
        let complete = rest.split_once(&format!("-----END {label}-----"));
        Some(Block {
            label: label.to_owned(),
            der: complete.and_then(|(body, _)| {
                BASE64_STANDARD
                    .decode(body.split_ascii_whitespace().collect::<String>())
                    .ok()
            }),
            is_tidy: complete.is_some_and(|(body, after)| {
                body.starts_with(char::is_whitespace)
                    && !body.trim_start().contains([' ', '\t'])
                    && (after.contains(['\r', '\n']) || index + 1 == parts.len())
            }),
        })
    };
    parts.iter().enumerate().filter_map(block).collect()
}
