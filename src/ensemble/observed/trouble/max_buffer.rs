//! `jute.maxbuffer`, the longest record that `ZooKeeper` reads: what it says of a longer one, and the flags that let it pass.
//! Knows no server.

use crate::ensemble::shell;

/// The system property as a flag of the JVM.
const PROPERTY: &str = "-Djute.maxbuffer=";

/// Its value unless the system property is set.
pub(crate) const DEFAULT: u32 = 0xf_ffff;

/// No record is as long: `ZooKeeper` keeps its data in memory, and would read noise where such a length stands.
const ABSURD: u32 = 1 << 30;

/// The largest possible value: `ZooKeeper` adds the allowance to it in 32 bits, where twice a gibibyte is negative.
const MOST: u32 = 1 << 29;

/// How long the record is that was too long to be read, in `ZooKeeper`'s words (`BinaryInputArchive.checkLength`).
pub(super) fn length(said: &str) -> Option<u32> {
    let words = ["Unreasonable length = ", "Len error "];
    let mut found = words.iter().filter_map(|words| said.split_once(words));
    let (_, rest) = found.next()?;
    let end = rest.find(|c: char| !c.is_ascii_digit());
    let number = rest.get(..end.unwrap_or(rest.len()))?.parse().ok()?;
    (number < ABSURD).then_some(number)
}

/// The flag of `kubectl zk update` that lets a record of that length pass, with all other flags that are set.
///
/// What is read from a disk may be longer than `jute.maxbuffer` by `zookeeper.jute.maxbuffer.extrasize`, which is the same
/// size again unless it was set to less; what clients send and receive may not. So the suggested size ignores that
/// allowance, but leaves room of its own, as only the first record that is too long is reported, and others may be longer:
/// the next power of two above twice the length.
pub(crate) fn flag(have: &str, length: u32) -> String {
    format!("--jvm-flags={}", shell::word(&raised(have, length)))
}

/// The value of that flag.
pub(crate) fn raised(have: &str, length: u32) -> String {
    let set = among(have);
    let wanted = length.saturating_mul(2).min(MOST).next_power_of_two();
    let size = wanted.max(set.unwrap_or_default());
    let others = have
        .split_whitespace()
        .filter(|flag| !flag.starts_with(PROPERTY));
    let flags: Vec<String> = others
        .map(str::to_owned)
        .chain([format!("{PROPERTY}{size}")])
        .collect();
    flags.join(" ")
}

/// What the flags of the JVM set it to.
pub(crate) fn among(flags: &str) -> Option<u32> {
    let flags = flags.split_whitespace();
    let mut set = flags.filter_map(|flag| flag.strip_prefix(PROPERTY));
    parse(set.next_back()?)
}

/// A value of the system property, which `ZooKeeper` reads with Java's `Integer.getInteger`: it may be hexadecimal or octal.
pub(crate) fn parse(value: &str) -> Option<u32> {
    let prefixes = [("0x", 16), ("0X", 16), ("#", 16), ("0", 8), ("", 10)];
    let mut readings = prefixes.iter();
    let (digits, radix) =
        readings.find_map(|(prefix, radix)| Some((value.strip_prefix(prefix)?, *radix)))?;
    u32::from_str_radix(digits, radix).ok()
}

/// The bytes that a path or a name takes in a list in `ZooKeeper`'s encoding: a length of four bytes, and its UTF-8.
pub(crate) fn encoded_size(text: &str) -> u64 {
    4 + text.len() as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lengths_that_may_be_records() {
        assert_eq!(length("Unreasonable length = 3000090"), Some(3_000_090));
        assert_eq!(
            length("java.io.IOException: Len error 1048576\n"),
            Some(1 << 20)
        );
        assert_eq!(length("Unreasonable length = 1073741823"), Some(ABSURD - 1));
        for noise in ["-5", "1073741824", "4294967296", ""] {
            assert_eq!(length(&format!("Unreasonable length = {noise}")), None);
        }
        assert_eq!(length("CRC check failed"), None);
    }

    #[test]
    fn values_are_read_as_java_reads_them() {
        for value in ["4194304", "0x400000", "#400000", "020000000"] {
            assert_eq!(among(&format!("{PROPERTY}{value}")), Some(4 << 20));
        }
        assert_eq!((parse("4M"), parse("")), (None, None));
    }

    #[test]
    fn flags_that_let_it_pass() {
        let told = |have, length| flag(have, length);
        assert_eq!(told("", 3_000_090), "--jvm-flags=-Djute.maxbuffer=8388608");
        assert_eq!(told("", 1 << 22), "--jvm-flags=-Djute.maxbuffer=8388608");
        assert_eq!(
            told("-XX:+UseZGC  -Djute.maxbuffer=100 -Dit='s'", 3_000_090),
            r"--jvm-flags='-XX:+UseZGC -Dit='\''s'\'' -Djute.maxbuffer=8388608'"
        );
        // The pod may be older than what is set by now.
        assert_eq!(
            told("-Djute.maxbuffer=50000000", 3_000_090),
            "--jvm-flags=-Djute.maxbuffer=50000000"
        );
        assert_eq!(
            told("", ABSURD - 1),
            "--jvm-flags=-Djute.maxbuffer=536870912"
        );
    }
}
