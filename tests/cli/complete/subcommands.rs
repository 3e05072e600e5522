//! Completion in the subcommands of `tls` and `user`.

use crate::complete::tab;
use crate::complete::values;
use crate::fake::World;

#[tokio::test(start_paused = true)]
async fn names_flags_and_values() {
    let world = World::with_zk().await;
    for (verb, subcommands) in [
        ("tls", &["status", "rotate", "client"][..]),
        ("user", &["create", "list", "passwd", "delete"]),
    ] {
        assert_eq!(values(&world, &format!("{verb} ")).await, subcommands);
        for subcommand in subcommands {
            world.api.reset();
            assert_eq!(
                values(&world, &format!("{verb} {subcommand} ")).await,
                ["zk"]
            );
            assert_eq!(
                world.api.count(),
                1,
                "third-party ensembles are not looked up"
            );
            assert_eq!(
                tab(&world, &format!("{verb} {subcommand} zk ")).await,
                ":4\n"
            );
            assert_eq!(
                tab(&world, &format!("{verb} {subcommand} -n other ")).await,
                ":4\n"
            );
        }
    }
    for (line, expected) in [
        ("tls rotate zk --dr", "--drop-old-ca --dry-run"),
        ("user passwd zk --su", "--superuser"),
        (
            "tls status zk -o ",
            "table wide json yaml name jsonpath= custom-columns=",
        ),
        (
            "user list zk -o ",
            "table json yaml name jsonpath= custom-columns=",
        ),
        (
            "tls rotate zk -o ",
            "json yaml name jsonpath= custom-columns=",
        ),
        ("update zk --tls=", "both only off"),
        ("create zk --tls --require-auth ", "sasl x509 none"),
    ] {
        assert_eq!(values(&world, line).await.join(" "), expected, "{line}");
    }
    assert_eq!(tab(&world, "tls client zk app -o ").await, ":16\n");
}
