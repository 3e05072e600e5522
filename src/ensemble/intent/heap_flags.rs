//! Parses and validates heap sizes in JVM flags (JDK: the `java` command, "Extra Options"). The
//! last occurrence of a flag wins, and `zkEnv.sh` puts `--heap` first.

use crate::ensemble::notation::Name;
use crate::text::Text;
use crate::text::text;

const MAX_HEAP_FLAGS: [&str; 2] = ["-Xmx", "-XX:MaxHeapSize="];
const INITIAL_HEAP_FLAGS: [&str; 2] = ["-Xms", "-XX:InitialHeapSize="];

const MEBIBYTE: i128 = 1 << 20;

/// Flags that derive the maximum heap from the available memory. They apply only without an
/// explicit maximum, which `--heap` always sets.
const RAM_RATIO_FLAGS: [&str; 4] = [
    "-XX:MaxRAMPercentage=",
    "-XX:MaxRAMFraction=",
    "-XX:MinRAMPercentage=",
    "-XX:MinRAMFraction=",
];

/// The smallest heap that the JVM accepts, in MiB.
const MIN_HEAP_MIB: i128 = 2;

/// Validates the heap flags. `heap` is the size that applies without a flag, and `limit` the
/// largest that fits, both in MiB.
///
/// # Errors
/// Names the first flag with which a server would fail to start or run out of memory.
pub(crate) fn check(flags: &str, heap: i128, limit: i128) -> Result<(), Text> {
    let mut most = heap;
    for (names, is_most) in [(MAX_HEAP_FLAGS, true), (INITIAL_HEAP_FLAGS, false)] {
        let Some((flag, size)) = last_size_flag(flags, names) else {
            continue;
        };
        let unfit = |why: Text| Err(text!("{} {flag}: {}", Name::of("jvm-flags"), why));
        match size {
            None => return unfit("is no size: use 512m, for example".into()),
            Some(size) if limit < size => {
                return unfit(text!(
                    "leaves too little memory for the JVM itself: at most {limit}m of {} can be heap",
                    Name::of("memory")
                ));
            }
            Some(size) if is_most && size < MIN_HEAP_MIB => {
                return unfit("is too small".into());
            }
            Some(size) if is_most => most = size,
            Some(size) if most < size => {
                return unfit(text!("is more than the heap may be, {most}m"));
            }
            Some(_) => {}
        }
    }
    Ok(())
}

/// Returns the maximum heap size in MiB, if the flags set one.
pub(crate) fn max_from_flags(flags: &str) -> Option<i128> {
    last_size_flag(flags, MAX_HEAP_FLAGS)?.1
}

/// Removes the flags that set the maximum, so that `--heap` applies.
pub(crate) fn without_maximum(flags: &str) -> String {
    let others = flags
        .split_whitespace()
        .filter(|flag| !MAX_HEAP_FLAGS.iter().any(|it| flag.starts_with(it)));
    others.collect::<Vec<&str>>().join(" ")
}

/// Replaces the flags that set the maximum by one for `mebibytes`.
pub(crate) fn with_maximum(flags: &str, mebibytes: i128) -> String {
    format!("{} -Xmx{mebibytes}m", without_maximum(flags))
        .trim_start()
        .to_owned()
}

/// Returns the flags that have no effect because `--heap` sets the maximum.
pub(crate) fn ineffective_flags(flags: &str) -> impl Iterator<Item = &str> {
    let has_none = |flag: &str| RAM_RATIO_FLAGS.iter().any(|known| flag.starts_with(known));
    flags.split_whitespace().filter(move |it| has_none(it))
}

/// Returns the last flag that starts with one of `names`, with its size in MiB if that can be
/// parsed.
fn last_size_flag<'a>(flags: &'a str, names: [&str; 2]) -> Option<(&'a str, Option<i128>)> {
    let size = |flag: &'a str| {
        let text = names.iter().find_map(|name| flag.strip_prefix(name))?;
        Some((flag, mebibytes(text)))
    };
    flags.split_whitespace().rev().find_map(size)
}

/// Converts `512m`, `4G` or `536870912` to MiB, rounding up.
fn mebibytes(text: &str) -> Option<i128> {
    let last = text.chars().next_back()?.to_ascii_lowercase();
    let (digits, unit) = match "kmgt".find(last) {
        Some(at) => (
            &text[..text.len() - 1],
            1024_i128.pow(u32::try_from(at).ok()? + 1),
        ),
        None => (text, 1),
    };
    let number = match digits.strip_prefix("0x") {
        Some(hex) => u64::from_str_radix(hex, 16),
        None => digits.parse(),
    };
    Some((i128::from(number.ok()?) * unit + MEBIBYTE - 1) / MEBIBYTE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes() {
        for (text, size) in [
            ("512m", Some(512)),
            ("4G", Some(4096)),
            ("1048577", Some(2)),
            ("262144k", Some(256)),
            ("0x20000000", Some(512)),
            ("0xFFg", Some(255 << 10)),
            ("99999999999t", Some(99_999_999_999 << 20)),
            ("", None),
            ("m", None),
            ("4Q", None),
            ("-1m", None),
            ("1Gi", None),
            ("1.5g", None),
        ] {
            assert_eq!(mebibytes(text), size, "{text}");
        }
    }

    /// With 1000 MiB of memory, the heap is 600 MiB by default and 900 MiB at most.
    #[test]
    fn a_heap_that_does_not_fit() {
        for flags in [
            "",
            "-Xmx900m",
            "-XX:+UseZGC -Xms600m",
            "-Xmx4g -Xmx700m",
            "-Xmx900m -Xms900m",
            "-Xmnotes",
        ] {
            assert_eq!(check(flags, 600, 900), Ok(()), "{flags}");
        }
        let much =
            "leaves too little memory for the JVM itself: at most 900m of --memory can be heap";
        for (flags, flag, why) in [
            ("-Xmx4G", "-Xmx4G", much),
            (
                "-Xmx512m -XX:MaxHeapSize=901m",
                "-XX:MaxHeapSize=901m",
                much,
            ),
            ("-Xms2g", "-Xms2g", much),
            ("-Xms601m", "-Xms601m", "is more than the heap may be, 600m"),
            (
                "-XX:InitialHeapSize=500m -Xmx400m",
                "-XX:InitialHeapSize=500m",
                "is more than the heap may be, 400m",
            ),
            ("-Xmx0", "-Xmx0", "is too small"),
            ("-Xmx", "-Xmx", "is no size: use 512m, for example"),
        ] {
            let said = check(flags, 600, 900).unwrap_err().shown();
            assert_eq!(said, format!("--jvm-flags {flag}: {why}"));
        }
    }

    #[test]
    fn ineffective_ram_ratio_flags_are_found() {
        let flags = "-XX:MaxRAMPercentage=75.0 -XX:+UseZGC -XX:MaxRAM=4g -XX:InitialRAMPercentage=5 -XX:MinRAMFraction=2";
        let found: Vec<&str> = ineffective_flags(flags).collect();
        assert_eq!(found, ["-XX:MaxRAMPercentage=75.0", "-XX:MinRAMFraction=2"]);
    }
}
