//! Gives a fuzzer's bytes to the reader. Snapshots and logs get valid checksums, so that the code behind them is reached.

use std::fs;

use kubectl_zk::testing::ToText as _;
use kubectl_zk::testing::Ui;
use kubectl_zk::testing::read_tree;
use simd_adler32::adler32;

/// The end of a snapshot's tree, and of each checksum.
const END: &[u8] = b"\0\0\0\x01/";

/// Reads the input. Only a panic, a hang or an unbounded allocation is a fault.
pub(crate) fn read(parser: &str, bytes: &[u8]) -> Result<(), String> {
    let folder = tempfile::tempdir().unwrap();
    let (name, bytes) = match parser {
        "snapshot" => ("snapshot.0", seal_snapshot(bytes)),
        "log" => ("log.1", seal_log(bytes)),
        _ => ("archive", bytes.to_vec()),
    };
    let file = folder.path().join(name);
    fs::write(&file, bytes).unwrap();
    let path = if parser == "archive" {
        &file
    } else {
        folder.path()
    };
    read_tree(&Ui::capture().0, path, &mut drop).map_err(|error| error.to_text().unscoped())
}

fn seal_snapshot(bytes: &[u8]) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    let ends: Vec<usize> = (8..bytes.len())
        .filter(|at| bytes[*at..].starts_with(END))
        .collect();
    for at in ends.into_iter().skip(1).take(3) {
        let sum = u64::from(adler32(&&bytes[..at - 8]));
        bytes[at - 8..at].copy_from_slice(&sum.to_be_bytes());
    }
    bytes
}

fn seal_log(bytes: &[u8]) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    let mut at = 16;
    while let Some(length) = bytes.get(at + 8..at + 12)
        && let length @ 1.. = u32::from_be_bytes(length.try_into().unwrap()) as usize
        && let Some(record) = bytes.get(at + 12..at + 12 + length)
    {
        let sum = u64::from(adler32(&record));
        bytes[at..at + 8].copy_from_slice(&sum.to_be_bytes());
        at += 12 + length + 1;
    }
    bytes
}
