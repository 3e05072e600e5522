//! Any single damage to any accepted form gives the identical tree, a refusal, or "may lack data".
//! `DAMAGE_SEED` and `DAMAGE_CASES` (for each form) select other and more cases.

use std::fs;

use fastrand::Rng;
use kubectl_zk::testing::Kind;
use walkdir::WalkDir;

use crate::backup::samples::DISK;
use crate::backup::samples::OLD_DISK;
use crate::backup::samples::Scratch;
use crate::backup::samples::forms;
use crate::backup::samples::tree;
use crate::sample::is_exhaustive;

/// Returns a description, and the new bytes or `None` for a dangling link.
fn damage(random: &mut Rng, original: &[u8]) -> (String, Option<Vec<u8>>) {
    let mut bytes = original.to_vec();
    // Logs and tar archives are mostly zeros: aim near the other bytes.
    let used: Vec<usize> = (0..bytes.len()).filter(|at| bytes[*at] != 0).collect();
    let at = (used[random.usize(..used.len())] + random.usize(..16))
        .saturating_sub(8)
        .min(bytes.len() - 1);
    let sector = at / 512 * 512..(at / 512 * 512 + 512).min(bytes.len());
    let kind = [
        "flip", "flip", "flip", "flip", "byte", "cut", "cut", "zero", "drop", "insert", "empty",
        "link",
    ][random.usize(..12)];
    match kind {
        "flip" => bytes[at] ^= 1 << random.usize(..8),
        "byte" => bytes[at] = random.u8(..),
        "cut" => bytes.truncate(at),
        "zero" => bytes[sector].fill(0),
        "drop" => drop(bytes.remove(at)),
        "insert" => bytes.insert(at, b'\r'),
        _ => bytes.clear(),
    }
    (format!("{kind} at {at}"), (kind != "link").then_some(bytes))
}

#[test]
fn no_single_damage_changes_the_tree_silently() {
    let number = |name, default| std::env::var(name).map_or(default, |it| it.parse().unwrap());
    let seed = number("DAMAGE_SEED", 1);
    println!("DAMAGE_SEED={seed}");
    let mut random = Rng::with_seed(seed);
    let mut silent: Vec<String> = Vec::new();
    let [mut identical, mut refused, mut may_lack] = [0; 3];
    for (original, script) in forms() {
        let scratch = Scratch::new(original, &script);
        let out = scratch.path("out");
        let expected = tree(&out).unwrap();
        let files = WalkDir::new(&out)
            .sort_by_file_name()
            .into_iter()
            .map(|it| it.unwrap().into_path());
        let files: Vec<_> = files.filter(|it| it.is_file()).collect();
        for _ in 0..number("DAMAGE_CASES", if is_exhaustive() { 100 } else { 10 }) {
            let file = &files[random.usize(..files.len())];
            let whole = fs::read(file).unwrap();
            let (what, bytes) = damage(&mut random, &whole);
            fs::remove_file(file).unwrap();
            match bytes {
                Some(bytes) => fs::write(file, bytes).unwrap(),
                None => std::os::unix::fs::symlink("nowhere", file).unwrap(),
            }
            match tree(&out) {
                Ok(tree) if tree == expected => identical += 1,
                Ok(_) => silent.push(format!(
                    "{original}, `{script}`, {what} of {}",
                    file.display()
                )),
                Err(error) if error.kind == Kind::Usage => refused += 1,
                Err(_) => may_lack += 1,
            }
            fs::remove_file(file).unwrap();
            fs::write(file, whole).unwrap();
        }
    }
    println!(
        "seed {seed}, {} forms: {identical} identical, {refused} refused, {may_lack} may lack data",
        forms().len()
    );
    assert!(silent.is_empty(), "DATA LOSS: seed {seed}: {silent:#?}");
    assert!(0 < identical && 0 < refused && 0 < may_lack);
}

/// No checksum covers the names in a folder or in the extended headers of a tar archive.
#[test]
fn no_wrong_digit_in_a_file_name_changes_the_tree_silently() {
    let mut silent: Vec<String> = Vec::new();
    for disk in [DISK, OLD_DISK] {
        let scratch = Scratch::new(disk, "true");
        let folder = scratch.path("in/version-2");
        let expected = tree(&folder).unwrap();
        let names: Vec<String> = folder
            .read_dir()
            .unwrap()
            .map(|it| it.unwrap().file_name().into_string().unwrap())
            .collect();
        for name in &names {
            let digits = name.find('.').map_or(0..0, |dot| dot + 1..name.len());
            for (at, digit) in digits.flat_map(|at| (0..16).map(move |digit| (at, digit))) {
                let wrong = format!("{}{digit:x}{}", &name[..at], &name[at + 1..]);
                if names.contains(&wrong) {
                    continue;
                }
                fs::rename(folder.join(name), folder.join(&wrong)).unwrap();
                if tree(&folder).is_ok_and(|it| it != expected) {
                    silent.push(format!("{disk}: {name} as {wrong}"));
                }
                fs::rename(folder.join(wrong), folder.join(name)).unwrap();
            }
        }
    }
    assert!(silent.is_empty(), "DATA LOSS: {silent:#?}");
}

/// The first record decides a log's position, so its damage must not move the log out of sight.
#[test]
fn a_byte_missing_from_the_first_record_is_noticed() {
    let scratch = Scratch::new(DISK, "true");
    let log = scratch.path("in/version-2/log.100000011");
    let original = fs::read(&log).unwrap();
    for at in 16..60 {
        fs::write(&log, [&original[..at], &original[at + 1..]].concat()).unwrap();
        assert!(tree(scratch.path("in")).is_err(), "DATA LOSS: byte {at}");
    }
}
