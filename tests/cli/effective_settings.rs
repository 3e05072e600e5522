//! A setting takes effect, or is refused.

use kubectl_zk::testing::Exit;

use crate::fake::World;
use crate::security::created;

async fn assert_invalid(world: &World, flags: &str, why: &str) {
    world.api.reset();
    let said = world.zk(&format!("update zk --yes {flags}")).await;
    assert!(
        said.exit == Exit::Usage && said.stderr.contains(why),
        "{flags}: {said}"
    );
    assert_eq!(world.api.changes(), "");
}

/// Edits the stored settings, which can thus get what only an earlier version accepted.
pub(crate) fn store_setting(world: &World, valid: &str, invalid: &str) {
    world.api.store(|store| {
        store.change("configmaps", "zk", |it| {
            let stored = &mut it["data"]["ensemble.json"];
            assert!(stored.as_str().unwrap().contains(valid), "{stored}");
            *stored = stored.as_str().unwrap().replace(valid, invalid).into();
        });
    });
}

#[tokio::test(start_paused = true)]
async fn an_invisible_character_is_named() {
    let world = created("").await;
    for (flags, character) in [
        (
            "--config '4lw.commands.whitelist=srvr,\u{a0}mntr,conf'",
            "U+00A0",
        ),
        (
            "--config 'serverCnxnFactory=org\u{200b}.example.Factory'",
            "U+200B",
        ),
        ("--jvm-flags=-Duser.timezone=\u{feff}UTC", "U+FEFF"),
    ] {
        assert_invalid(&world, flags, character).await;
    }
}

#[tokio::test(start_paused = true)]
async fn an_update_restores_a_whitelist_that_hides_mntr() {
    let world = created("--config 4lw.commands.whitelist=srvr,mntr,conf").await;
    store_setting(&world, "srvr,mntr", "srvr,\u{a0}mntr");
    for id in 1..=3 {
        world
            .servers
            .change(&format!("zk-server-{id}-0"), |it| it.unlisted = &["mntr"]);
    }
    world.zk("restart zk --yes").await.failed();
    world
        .zk("update zk --yes --force-conflicts --config 4lw.commands.whitelist-")
        .await
        .succeeded();
}
