//! Runs the fuzz target on real files, and on every input with which `hack/fuzz` has found a fault.

#[path = "../../fuzz/input.rs"]
mod input;

use std::fs;

use crate::backup::samples::DISK;
use crate::backup::samples::Scratch;

/// A target that refused everything would never reach the code behind the checksums.
#[test]
fn the_target_accepts_real_files() {
    let disk = Scratch::new(DISK, "true");
    assert!(input::read("archive", &fs::read(DISK).unwrap()));
    let snapshot = fs::read(disk.path("in/version-2/snapshot.0")).unwrap();
    assert!(input::read("snapshot", &snapshot));
    assert!(!input::read("snapshot", &snapshot[..100]));
}
