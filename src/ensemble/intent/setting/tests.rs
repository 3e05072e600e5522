//! Tests for accepted and rejected `zoo.cfg` settings.

use super::*;

#[track_caller]
fn refused(line: &str) -> String {
    parse([line]).unwrap_err().to_text().shown()
}

#[test]
fn the_words_that_are_asked_stay() {
    let told = refused("4lw.commands.whitelist=srvr,ruok");
    assert!(
        told.starts_with("4lw.commands.whitelist must include mntr, conf: "),
        "{told}"
    );
    for words in ["*", "conf, srvr,mntr"] {
        assert!(parse([format!("4lw.commands.whitelist={words}").as_str()]).is_ok());
    }
}

#[test]
fn values_that_no_server_starts_with() {
    for (line, wanted) in [
        (
            "maxClientCnxns=abc",
            "must be a number, 0 or more, not \"abc\"",
        ),
        ("tickTime=-1", "must be a number, 1 or more"),
        ("initLimit=0", "must be a number, 1 or more"),
        ("syncLimit=99999999999", "must be a number"),
        ("metricsProvider.httpPort=2181", "must be a port"),
        ("secureClientPort=0", "must be a port"),
        ("sslQuorum=yes", "must be true or false, not \"yes\""),
        (
            "readonlymode.enabled=true",
            "--jvm-flags=-Dreadonlymode.enabled=VALUE",
        ),
    ] {
        assert!(refused(line).contains(wanted), "{line}: {}", refused(line));
    }
    for line in [
        "maxClientCnxns=0",
        "syncEnabled=False",
        "minSessionTimeout=-1",
        "secureClientPort=2281",
    ] {
        assert!(parse([line]).is_ok(), "{line}");
    }
}

#[test]
fn documented_keys_are_known() {
    for key in [
        "syncEnabled",
        "enforceQuota",
        "fips-mode",
        "tcpKeepAlive",
        "snapshot.compression.method",
        "authProvider.sasl",
        "metricsProvider.httpsPort",
        "quorum.auth.enableSasl",
        "jvm.pause.monitor",
    ] {
        assert!(is_known(key), "{key}");
        assert!(
            parse([format!("{key}=true")].iter().map(String::as_str)).is_ok(),
            "{key}"
        );
    }
    assert_eq!(
        refused("sync.enabled=true"),
        "ZooKeeper has no setting sync.enabled, did you mean syncEnabled?"
    );
}

#[test]
fn every_fixed_key_is_refused_in_every_spelling() {
    for (key, instead) in FIXED {
        for key in [
            (*key).to_owned(),
            format!("zookeeper.{key}"),
            key.to_ascii_lowercase(),
        ] {
            assert!(refused(&format!("{key}=x")).contains(instead), "{key}");
        }
    }
    assert!(refused("server.4=a:1:2").contains("--replicas"));
}

#[test]
fn no_system_property_does_what_no_setting_may() {
    for flags in [
        "-Xss1m -Dzookeeper.forceSync=no",
        "-Dzookeeper.skipACL=yes",
        "-Dzookeeper.db.autocreate=true",
        "-Dzookeeper.snapshot.trust.empty",
    ] {
        let refused = check_jvm_flags(flags).unwrap_err().to_text().shown();
        assert!(refused.starts_with("zookeeper."), "{refused}");
    }
    for flags in [
        "-Dzookeeper.snapCount=many",
        "-Dzookeeper.4lw.commands.whitelist=ruok",
    ] {
        assert!(check_jvm_flags(flags).is_err(), "{flags}");
    }
    for flags in ["", "-Djute.maxbuffer=4194304 -Dzookeeper.snapCount=5"] {
        assert_eq!(check_jvm_flags(flags), Ok(()));
    }
}

#[test]
fn misspelt_keys_are_refused_and_unknown_ones_taken() {
    assert_eq!(
        refused("autopurge.purgeInteval=1"),
        "ZooKeeper has no setting autopurge.purgeInteval, did you mean autopurge.purgeInterval?"
    );
    assert_eq!(
        refused("ticktime=1"),
        "ZooKeeper has no setting ticktime, did you mean tickTime?"
    );
    assert!(parse(["my.own.thing=1"]).is_ok() && !is_known("my.own.thing"));
}

#[test]
fn passwords_do_not_go_into_a_config_map() {
    assert!(refused("ssl.keyStore.password=x").contains("readable in a ConfigMap"));
    assert!(parse(["ssl.keyStore.passwordPath=/x"]).is_ok());
}

#[test]
fn forms() {
    for line in [
        "",
        "a",
        "=b",
        "a b=c",
        "a=b\nserver.1=x",
        "a=\u{7}",
        "a\\=b",
    ] {
        assert!(
            matches!(parse([line]), Err(InvalidSetting::Form(_))),
            "{line:?}"
        );
    }
    assert_eq!(parse(["tickTime = 500"]).unwrap()["tickTime"], "500");
    assert!(parse(["tickTime=1", "tickTime=1"]).is_ok());
    assert!(matches!(
        parse(["tickTime=1", "tickTime=2"]),
        Err(InvalidSetting::Twice(_))
    ));
}

#[test]
fn the_users_settings_win() {
    let user = parse(["tickTime=500", "x.y=z"]).unwrap();
    let all = effective(&user);
    assert_eq!(
        (
            all["tickTime"].as_str(),
            all["x.y"].as_str(),
            all["syncLimit"].as_str()
        ),
        ("500", "z", "5")
    );
}

#[test]
fn dependent_settings_are_validated() {
    let user = |lines: &[&str]| parse(lines.iter().copied()).unwrap();
    let port = user(&["secureClientPort=2281", "serverCnxnFactory=x"]);
    let missing = check_consistency(&port, "").unwrap_err().to_text().shown();
    let wanted = "secureClientPort needs ssl.keyStore.location, which is not set";
    assert_eq!(missing, wanted);
    let flags = "-Xss1m -Dzookeeper.ssl.keyStore.location=/k.pem";
    assert_eq!(check_consistency(&port, flags), Ok(()));
    assert!(check_consistency(&user(&["sslQuorum=true"]), "").is_err());
    assert_eq!(check_consistency(&user(&["sslQuorum=false"]), ""), Ok(()));
    for (lines, why) in [
        (
            &["minSessionTimeout=60000"][..],
            "is 60000 and maxSessionTimeout only 40000",
        ),
        (&["tickTime=6000", "maxSessionTimeout=9000"], "is 12000 and"),
        (
            &["admin.serverPort=7000"],
            "and metricsProvider.httpPort are both 7000",
        ),
    ] {
        let told = check_consistency(&user(lines), "")
            .unwrap_err()
            .to_text()
            .shown();
        assert!(told.contains(why), "{told}");
    }
    let off = user(&["admin.enableServer=false", "metricsProvider.httpPort=8080"]);
    assert_eq!(check_consistency(&off, ""), Ok(()));
    let both = user(&["minSessionTimeout=60000", "maxSessionTimeout=60000"]);
    assert_eq!(check_consistency(&both, ""), Ok(()));
}
