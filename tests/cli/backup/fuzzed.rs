//! Runs the target of `hack/fuzz` on known inputs.

#[path = "../../fuzz/input.rs"]
mod input;

use std::fs;

use crate::backup::samples::DISK;
use crate::backup::samples::Scratch;

/// A target that refused everything would never reach the code behind the checksums.
#[test]
fn the_target_reads_real_files_to_their_end() {
    let disk = Scratch::new(DISK, "true");
    input::read("archive", &fs::read(DISK).unwrap()).unwrap();
    let snapshot = fs::read(disk.path("in/version-2/snapshot.0")).unwrap();
    // The logs are looked for only after the snapshot has been read to its end.
    let is_read = |bytes: &[u8]| {
        input::read("snapshot", bytes)
            .unwrap_err()
            .contains("no transaction log")
    };
    assert!(is_read(&snapshot));
    assert!(!is_read(&snapshot[..100]));
}
