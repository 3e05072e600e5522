//! Tests the text of quotas.

use super::*;

#[test]
fn limits_are_written_and_read_back() {
    for (text, [count, bytes, hard_count, hard_bytes]) in [
        ("count=5,bytes=-1", [Some(5), None, None, None]),
        ("count=-1,bytes=0", [None, Some(0), None, None]),
        (
            "count=-1,bytes=7=;byteHardLimit=-1;countHardLimit=3",
            [None, Some(7), Some(3), None],
        ),
        (
            "count=1,bytes=-1=;byteHardLimit=5000000000;countHardLimit=-1",
            [Some(1), None, None, Some(5_000_000_000)],
        ),
    ] {
        let quota = Quota {
            count,
            bytes,
            hard_count,
            hard_bytes,
        };
        assert_eq!(quota.to_string(), text);
        assert_eq!(Quota::parse(text.as_bytes()), quota);
    }
}

#[test]
fn other_data_sets_no_limit() {
    for data in [&b""[..], b"\xff", b"count,bytes=", b"counter=1,bytes=many"] {
        assert_eq!(Quota::parse(data), Quota::default());
    }
}
