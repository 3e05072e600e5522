//! The subtree `/sample`, which the Java client fills with awkward names and data.

use crate::znode::fixture::Fixture;
use crate::znode::java_client::OPEN;
use crate::znode::java_client::encode;

/// Returns paths relative to the root with their data, parents first.
pub(super) fn znodes() -> Vec<(String, Option<Vec<u8>>)> {
    let texts = [
        ("", "a parent with data"),
        ("/empty", ""),
        ("/empty/child", "null"),
        // A walk visits this after `/empty/child`, although `-` sorts before `/`.
        ("/empty-leaf", ""),
        ("/two words ", "two\r\nlines\n"),
        ("/-\"it's\" $HOME*", "\u{1b}[2J"),
        ("/..\\back:slash", "needle"),
        ("/größe-節点", "größe"),
        ("/zknode.data", "not the parent's data"),
        ("/Empty", "differs only in case"),
    ];
    let others = [
        ("/null".to_owned(), None),
        ("/binary".to_owned(), Some((0..=255).collect())),
        (
            "/large".to_owned(),
            Some((0..=250).cycle().take(200_000).collect()),
        ),
        (
            format!("/{}", "x".repeat(300)),
            Some(b"too long for a file name".to_vec()),
        ),
    ];
    texts
        .into_iter()
        .map(|(path, text)| (path.to_owned(), Some(text.into())))
        .chain(others)
        .collect()
}

/// Creates `znodes`, a queue with a gap, an ephemeral and a znode with another ACL.
pub(super) fn create(test: &Fixture<'_>) {
    let java = &test.java;
    for (path, data) in znodes() {
        java.ok(&[
            "create",
            &format!("/sample{path}"),
            &encode(data.as_deref()),
            "PERSISTENT",
            OPEN,
        ]);
    }
    java.create("/sample/queue", "");
    for _ in 0..3 {
        java.create_with("/sample/queue/item-", "job", "PERSISTENT_SEQUENTIAL", OPEN);
    }
    java.ok(&["delete", "/sample/queue/item-0000000000"]);
    java.set("/sample/queue", "changed once");
    java.create_with("/sample/lock", "held", "EPHEMERAL", OPEN);
    java.create_with(
        "/sample/read-only",
        "fixed",
        "PERSISTENT",
        "world:anyone:r,ip:10.0.0.0/8:wa",
    );
}
