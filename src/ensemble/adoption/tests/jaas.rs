//! Tests for reading and writing JAAS files.

use crate::ensemble::adoption::jaas::parse_jaas;

const FILE: &str = r#"
// Commented { Module required; };
Server {
  /* user_gone="x"
     }; */
  org.apache.zookeeper.server.auth.DigestLoginModule required
  user_plain=word debug = true
  user_marks = "//{};=/* */" // user_gone="x"
  "user_Quoted.1"="a\"b\\c\r\n\t";
};
"Client"{Other optional;com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true;};
"#;

#[test]
fn comments_quotes_and_escapes_are_read() {
    let sections = parse_jaas(FILE).unwrap();
    assert_eq!(sections.keys().collect::<Vec<_>>(), ["Client", "Server"]);
    let users = sections["Server"].users();
    assert_eq!(
        users.keys().collect::<Vec<_>>(),
        ["Quoted.1", "marks", "plain"]
    );
    assert_eq!(
        users.values().collect::<Vec<_>>(),
        ["a\"b\\c\r\n\t", "//{};=/* */", "word"]
    );
    assert!(sections["Client"].uses_kerberos() && !sections["Server"].uses_kerberos());
    assert!(parse_jaas("// nothing").unwrap().is_empty());
}

#[test]
fn a_written_section_has_the_same_options() {
    let section = &parse_jaas(FILE).unwrap()["Server"];
    let text = section.to_digest_section("QuorumServer");
    assert!(
        parse_jaas(&text).unwrap()["QuorumServer"] == *section,
        "{text}"
    );
    // In Java, a line break ends a quoted string.
    assert_eq!(text.matches(['\n', '\r']).count(), 3, "{text}");
}

#[test]
fn malformed_files_are_rejected() {
    for text in [
        "Server",
        "Server { M required;",
        "Server { M required; }",
        "Server { M; };",
        "Server { M required user_a; };",
        "Server { M required a b c; };",
        "Server { M required; }; rest",
    ] {
        assert!(parse_jaas(text).is_none(), "{text}");
    }
}
