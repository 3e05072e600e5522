//! The heap as flags of the JVM say it (JDK: the `java` command, "Extra Options"). Given twice, the last one
//! counts; `zkEnv.sh` puts `--heap` first. Knows nothing of memory.

/// The flags of the most that the heap may be, and of what it begins with.
const MOST: [&str; 2] = ["-Xmx", "-XX:MaxHeapSize="];
const FIRST: [&str; 2] = ["-Xms", "-XX:InitialHeapSize="];

const MEBIBYTE: i128 = 1 << 20;

/// What the JVM takes the most of the heap from where no flag gives it; `--heap` always does.
const OF_MEMORY: [&str; 4] = [
    "-XX:MaxRAMPercentage=",
    "-XX:MaxRAMFraction=",
    "-XX:MinRAMPercentage=",
    "-XX:MinRAMFraction=",
];

/// The JVM takes no smaller heap, in MiB.
const LEAST: i128 = 2;

/// A flag with which no server starts, or none for long.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("--jvm-flags {flag}: {why}")]
pub struct Unfit {
    /// As it was given.
    pub flag: String,
    /// What is wrong with it.
    pub why: String,
}

/// Checks the heap that these flags make, with `heap` MiB where they do not say, of which `limit` fit.
///
/// # Errors
/// The first flag that does not.
pub fn check(flags: &str, heap: i128, limit: i128) -> Result<(), Unfit> {
    let mut most = heap;
    for (names, is_most) in [(MOST, true), (FIRST, false)] {
        let Some((flag, size)) = last(flags, names) else {
            continue;
        };
        let unfit = |why: String| {
            let flag = flag.to_owned();
            Err(Unfit { flag, why })
        };
        match size {
            None => return unfit("is no size: use 512m, for example".to_owned()),
            Some(size) if limit < size => {
                return unfit(format!(
                    "leaves too little memory for the JVM itself: at most {limit}m of --memory can be heap"
                ));
            }
            Some(size) if is_most && size < LEAST => return unfit("is too small".to_owned()),
            Some(size) if is_most => most = size,
            Some(size) if most < size => {
                return unfit(format!("is more than the heap may be, {most}m"));
            }
            Some(_) => {}
        }
    }
    Ok(())
}

/// The most that these flags let the heap be, in MiB, if they say.
pub fn given(flags: &str) -> Option<i128> {
    last(flags, MOST)?.1
}

/// Removes the flags that set the maximum, so that `--heap` applies.
pub(crate) fn without_maximum(flags: &str) -> String {
    let others = flags
        .split_whitespace()
        .filter(|flag| !MOST.iter().any(|it| flag.starts_with(it)));
    others.collect::<Vec<&str>>().join(" ")
}

/// The flags that change nothing.
pub(crate) fn without_effect(flags: &str) -> impl Iterator<Item = &str> {
    let has_none = |flag: &str| OF_MEMORY.iter().any(|known| flag.starts_with(known));
    flags.split_whitespace().filter(move |it| has_none(it))
}

/// The last of these flags, and its size in MiB; none where that is no size.
fn last<'a>(flags: &'a str, names: [&str; 2]) -> Option<(&'a str, Option<i128>)> {
    let size = |flag: &'a str| {
        let text = names.iter().find_map(|name| flag.strip_prefix(name))?;
        Some((flag, mebibytes(text)))
    };
    flags.split_whitespace().rev().find_map(size)
}

/// `512m`, `4G`, `536870912`, rounded up.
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

    /// Of 1000 MiB, 900 can be heap; without a flag, 600 are.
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
            let said = check(flags, 600, 900).unwrap_err().to_string();
            assert_eq!(said, format!("--jvm-flags {flag}: {why}"));
        }
    }

    #[test]
    fn what_counts_without_a_size_alone() {
        let flags = "-XX:MaxRAMPercentage=75.0 -XX:+UseZGC -XX:MaxRAM=4g -XX:InitialRAMPercentage=5 -XX:MinRAMFraction=2";
        let found: Vec<&str> = without_effect(flags).collect();
        assert_eq!(found, ["-XX:MaxRAMPercentage=75.0", "-XX:MinRAMFraction=2"]);
    }
}
