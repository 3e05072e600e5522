//! The sequential round trips of each command that only reads, and of an `apply` that changes nothing.
//! From a laptop, each costs 20 to 100 ms. Before you accept a higher number, try to send the new request beside an existing one.

use crate::conventions::fixture::Effect;
use crate::conventions::fixture::Fixture;
use crate::conventions::fixture::run_cases;

#[test]
fn reading_commands_keep_their_number() {
    let mut rows = Vec::new();
    run_cases(|zk, case| {
        if case.effect == Effect::Reads
            && let count @ 1.. = zk.round_trips(&case.line)
        {
            rows.push(format!("{}: {count}", case.line));
        }
        Ok(())
    });
    let count = Fixture::new("applied").round_trips("apply -f DIR/zk.yaml");
    rows.push(format!("apply of an unchanged file: {count}"));
    insta::assert_snapshot!(rows.join("\n"), @r"
    tls status NAME: 17
    user list NAME: 14
    status NAME: 7
    check NAME: 18
    logs NAME: 2
    top NAME: 7
    connection-string NAME --chroot PATH: 1
    exec NAME ruok: 3
    history NAME: 2
    report NAME -o /dev/null: 34
    export NAME: 8
    diff NAME: 8
    monitoring NAME: 3
    backup diff DIR/zk.tgz NAME: 14
    znode ls NAME PATH: 7
    znode tree NAME PATH: 10
    znode get NAME PATH: 6
    znode stat NAME PATH: 7
    znode find NAME PATH --older-than 7d: 12
    znode du NAME PATH: 14
    znode acl get NAME PATH: 8
    znode acl audit NAME PATH: 16
    znode quota get NAME PATH: 15
    shell NAME: 7
    version: 1
    apply of an unchanged file: 17
    ");
}
