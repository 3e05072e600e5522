//! Tests the filters of `znode find`, as they are written on the command line.

use clap::Args as _;
use clap::FromArgMatches as _;

use super::*;

/// Returns the names of the sample znodes that match.
fn found(line: &str, sessions: Option<BTreeSet<u64>>) -> String {
    let command = FilterFlags::augment_args(clap::Command::new("find").no_binary_name(true));
    let matches = command
        .try_get_matches_from(line.split_whitespace())
        .unwrap();
    let flags = &FilterFlags::from_arg_matches(&matches).unwrap();
    let filter = Filter {
        flags,
        sessions,
        now: Timestamp::from_second(100).unwrap(),
    };
    let mut names = Vec::new();
    // The last one was changed by a server whose clock is ahead.
    for (name, data, num_children, mtime, ephemeral_owner) in [
        ("null", None, 2, 0, 0),
        ("empty", Some(&b""[..]), 1, 40_000, 0),
        ("lock", Some(&b"\xffid=7"[..]), 0, 200_000, 9),
    ] {
        let data_length = data.map_or(0, <[u8]>::len).try_into().unwrap();
        let stat = Stat {
            mtime,
            ephemeral_owner,
            data_length,
            num_children,
            ..Stat::default()
        };
        let path = ZnodePath::from_server(format!("/app/{name}"));
        names.extend(filter.matches(&path, &stat, data).then_some(name));
    }
    names.join(" ")
}

#[test]
fn all_filters_must_match_and_bounds_are_inclusive() {
    for (line, expected) in [
        ("", "null empty lock"),
        ("--name *l*", "null lock"),
        ("--name *app*", ""),
        ("--name loc", ""),
        ("--data id=[0-9]", "lock"),
        ("--data ^$", "empty"),
        ("--min-size 5 --max-size 1Ki", "lock"),
        ("--max-size 0", "null empty"),
        ("--min-children 1", "null empty"),
        ("--max-children 1", "empty lock"),
        ("--older-than 1m", "null empty"),
        ("--newer-than 1m", "empty lock"),
        ("--ephemeral", "lock"),
        ("--name *l* --older-than 1m", "null"),
    ] {
        assert_eq!(found(line, None), expected, "{line}");
    }
}

#[test]
fn an_owner_matches_only_its_ephemerals() {
    assert_eq!(found("", Some([8, 9].into())), "lock");
    assert_eq!(found("", Some([0, 8].into())), "");
    assert_eq!(found("", Some([].into())), "");
}
