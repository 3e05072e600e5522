//! Recognises errors about `jute.maxbuffer`, ZooKeeper's record size limit, and computes the JVM
//! flags that raise the limit.

use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::set_jvm_flags;

/// The system property as a flag of the JVM.
const PROPERTY: &str = "-Djute.maxbuffer=";

/// ZooKeeper's default limit, in bytes.
pub(crate) const DEFAULT: u32 = 0xf_ffff;

/// A length this large indicates corruption. ZooKeeper keeps its data in memory, so no real record
/// is as long.
const IMPLAUSIBLE_LENGTH: u32 = 1 << 30;

/// The largest limit to suggest. ZooKeeper adds the allowance in 32-bit arithmetic, where twice 1
/// GiB overflows.
const MAX_LIMIT: u32 = 1 << 29;

/// Extracts the length of an oversized record from ZooKeeper's message
/// (`BinaryInputArchive.checkLength`).
pub(super) fn rejected_length(message: &str) -> Option<u32> {
    let words = ["Unreasonable length = ", "Len error "];
    let mut found = words.iter().filter_map(|words| message.split_once(words));
    let (_, rest) = found.next()?;
    let end = rest.find(|c: char| !c.is_ascii_digit());
    let number = rest.get(..end.unwrap_or(rest.len()))?.parse().ok()?;
    (number < IMPLAUSIBLE_LENGTH).then_some(number)
}

/// Returns the `--jvm-flags` argument that allows a record of `length` bytes and keeps the other
/// flags.
///
/// Records on disk may exceed `jute.maxbuffer` by `zookeeper.jute.maxbuffer.extrasize`, which
/// defaults to the same size again, but client requests and responses may not. The suggested limit
/// therefore ignores that allowance. It is twice the length, rounded up to a power of two, because
/// only the first oversized record is reported and others may be longer.
pub(crate) fn raise_limit(current: &str, length: u32) -> SettingChange {
    set_jvm_flags(&raised_jvm_flags(current, length)).urgent()
}

/// Returns the JVM flags with the limit raised for a record of `length` bytes.
pub(crate) fn raised_jvm_flags(current: &str, length: u32) -> String {
    let set = from_jvm_flags(current);
    let wanted = length.saturating_mul(2).min(MAX_LIMIT).next_power_of_two();
    let size = wanted.max(set.unwrap_or_default());
    let others = current
        .split_whitespace()
        .filter(|flag| !flag.starts_with(PROPERTY));
    let flags: Vec<String> = others
        .map(str::to_owned)
        .chain([format!("{PROPERTY}{size}")])
        .collect();
    flags.join(" ")
}

/// Returns the size of the largest request that servers with these JVM flags accept.
pub(crate) fn request_limit(flags: &str) -> u32 {
    from_jvm_flags(flags).unwrap_or(DEFAULT)
}

/// Returns the limit that the JVM flags set, if any.
pub(crate) fn from_jvm_flags(flags: &str) -> Option<u32> {
    let flags = flags.split_whitespace();
    let mut set = flags.filter_map(|flag| flag.strip_prefix(PROPERTY));
    parse(set.next_back()?)
}

/// Parses the property like Java's `Integer.getInteger`, which accepts hexadecimal and octal too.
pub(crate) fn parse(value: &str) -> Option<u32> {
    let prefixes = [("0x", 16), ("0X", 16), ("#", 16), ("0", 8), ("", 10)];
    let mut readings = prefixes.iter();
    let (digits, radix) =
        readings.find_map(|(prefix, radix)| Some((value.strip_prefix(prefix)?, *radix)))?;
    u32::from_str_radix(digits, radix).ok()
}

/// Returns the size of a string in ZooKeeper's encoding: a four-byte length followed by UTF-8.
pub(crate) fn encoded_size(text: &str) -> u64 {
    4 + text.len() as u64
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::ToText as _;

    #[test]
    fn lengths_that_may_be_records() {
        assert_eq!(
            rejected_length("Unreasonable length = 3000090"),
            Some(3_000_090)
        );
        assert_eq!(
            rejected_length("java.io.IOException: Len error 1048576\n"),
            Some(1 << 20)
        );
        assert_eq!(
            rejected_length("Unreasonable length = 1073741823"),
            Some(IMPLAUSIBLE_LENGTH - 1)
        );
        for noise in ["-5", "1073741824", "4294967296", ""] {
            assert_eq!(
                rejected_length(&format!("Unreasonable length = {noise}")),
                None
            );
        }
        assert_eq!(rejected_length("CRC check failed"), None);
    }

    #[test]
    fn values_are_read_as_java_reads_them() {
        for value in ["4194304", "0x400000", "#400000", "020000000"] {
            assert_eq!(from_jvm_flags(&format!("{PROPERTY}{value}")), Some(4 << 20));
        }
        assert_eq!((parse("4M"), parse("")), (None, None));
    }

    #[test]
    fn flags_that_let_it_pass() {
        let told = |current, length| raise_limit(current, length).to_text();
        assert_eq!(told("", 3_000_090), "--jvm-flags=-Djute.maxbuffer=8388608");
        assert_eq!(told("", 1 << 22), "--jvm-flags=-Djute.maxbuffer=8388608");
        assert_eq!(
            told(
                "-XX:+UseZGC  -Djute.maxbuffer=100 -Duser.timezone='s'",
                3_000_090
            ),
            r"--jvm-flags='-XX:+UseZGC -Duser.timezone='\''s'\'' -Djute.maxbuffer=8388608'"
        );
        // The pod may predate the current setting.
        assert_eq!(
            told("-Djute.maxbuffer=50000000", 3_000_090),
            "--jvm-flags=-Djute.maxbuffer=50000000"
        );
        assert_eq!(
            told("", IMPLAUSIBLE_LENGTH - 1),
            "--jvm-flags=-Djute.maxbuffer=536870912"
        );
    }
}
