//! Tests which logins are taken from the source's JAAS file.

use serde_json::json;

use crate::adopt::plan::source_logins::SourceLogins;
use crate::ensemble::adoption::jaas::parse_jaas;
use crate::ensemble::adoption::server_config::ServerConfig;

const FILE: &str = "
Client { Krb5LoginModule required; };
Server { Digest required user_Kafka_1=one; };
Other { Digest required user_other=two; };
QuorumServer { Digest required user_peer=three; };
QuorumLearner { Digest required username=peer password=three; };
";

fn logins(jaas: &str, entries: &str, has_quorum_sasl: bool) -> Result<SourceLogins, String> {
    let mut config = ServerConfig {
        jaas: Some(jaas.to_owned()),
        ..ServerConfig::default()
    };
    config.add_entries(entries);
    SourceLogins::of(&config, has_quorum_sasl)
}

#[test]
fn users_come_from_the_section_that_the_server_uses() {
    assert!(!logins("", "", false).unwrap().are_needed());
    for (entries, users) in [
        ("", json!({"Kafka_1": "one"})),
        ("sasl.serverconfig=Other", json!({"other": "two"})),
    ] {
        let found = logins(FILE, entries, false).unwrap();
        assert_eq!((json!(found.users), found.quorum), (users, None));
    }
}

#[test]
fn the_quorum_sections_get_their_default_names() {
    for (entries, user) in [
        ("", "peer"),
        ("quorum.auth.server.saslLoginContext=Other", "other"),
    ] {
        let sections = parse_jaas(&logins(FILE, entries, true).unwrap().quorum.unwrap()).unwrap();
        assert_eq!(
            sections["QuorumServer"].users().keys().collect::<Vec<_>>(),
            [user]
        );
        assert_eq!(sections["QuorumLearner"].options["password"], "three");
    }
}

#[test]
fn a_refusal_names_no_password() {
    for (jaas, expected) in [
        ("Server { M required user_a=hunter2", "cannot be parsed"),
        ("Server { Krb5LoginModule required; };", "Kerberos"),
        ("QuorumLearner { Krb5LoginModule required; };", "Kerberos"),
        (
            r#"Server { M required user_a="${hunter2}"; };"#,
            "system properties",
        ),
        (r#"Server { M required user_a=""; };"#, "empty password"),
        (r#"Server { M required "user_a/b"=hunter2; };"#, "a/b"),
    ] {
        let reason = logins(jaas, "", true).err().unwrap();
        assert!(
            reason.contains(expected) && !reason.contains("hunter2"),
            "{reason}"
        );
    }
}
