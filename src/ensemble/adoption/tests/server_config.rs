//! Tests for reading the configuration of an old server.

use crate::ensemble::adoption::server_config::ServerConfig;

fn config(flags: &str, entries: &str) -> ServerConfig {
    let mut config = ServerConfig {
        working_directory: "/opt".to_owned(),
        flags: flags.split_whitespace().map(str::to_owned).collect(),
        ..ServerConfig::default()
    };
    config.add_entries(entries);
    config
}

#[test]
fn the_last_entry_wins_over_earlier_ones_and_over_flags() {
    let config = config(
        "-Dzookeeper.a=flag -Dzookeeper.b=1 -Dzookeeper.b=x=y -Dc=1 -Xmx1g",
        "a=first\r\na : la\\\n  st \n#c=2\nd=\n",
    );
    assert_eq!(
        ["a", "b", "c", "d"].map(|it| config.get(it)),
        [Some("last"), Some("x=y"), None, None]
    );
}

#[test]
fn a_flag_is_not_an_entry() {
    let config = config("-Dzookeeper.a=true", "b=TRUE\nc=yes");
    assert_eq!(
        ["a", "b", "c"].map(|it| config.is_true(it)),
        [true, true, false]
    );
    assert_eq!(
        ["a", "b", "c"].map(|it| config.has_true_entry(it)),
        [false, true, false]
    );
}

#[test]
fn data_directories_are_absolute() {
    for (entries, expected) in [
        ("dataDir=/a//b/", ["/a/b", "/a/b"]),
        ("dataDir=./a\ndataLogDir=", ["/opt/a", "/opt/a"]),
        ("dataDir=/a\ndataLogDir=b", ["/a", "/opt/b"]),
    ] {
        assert_eq!(config("", entries).data_directories(), expected);
    }
}

#[test]
fn members_may_have_id_zero_and_stand_among_other_numbered_keys() {
    let entries = "authProvider.1=Sasl\nserver.0=a:2888:3888\nserver.1=b:2888:3888:observer;2181";
    let members = config("", entries).members().unwrap();
    assert!(members.voters().map(|(id, _)| id.get()).eq([0]));
    assert!(members.observers().map(|(id, _)| id.get()).eq([1]));
}
