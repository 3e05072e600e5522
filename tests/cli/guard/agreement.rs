//! A change on which servers must agree is refused with the stages that lead there.

use super::*;

#[tokio::test(start_paused = true)]
async fn the_printed_stages_lead_to_the_settings() {
    let sasl = "--config quorum.auth.enableSasl=true --config quorum.auth.learnerRequireSasl=true \
                --config quorum.auth.serverRequireSasl=true";
    for (before, change, stages) in [
        ("--config tickTime=10000", "--config tickTime-", 2),
        ("", "--config tickTime=10000", 2),
        ("--config tickTime=3000", "--config tickTime-", 0),
        ("", sasl, 3),
        (
            sasl,
            "--config quorum.auth.learnerRequireSasl- --config quorum.auth.serverRequireSasl-",
            2,
        ),
    ] {
        let world = created(before).await;
        let line = format!("update zk --yes {change}");
        let first = world.zk(&line).await;
        let printed = first
            .stderr
            .lines()
            .filter(|it| it.starts_with("hint: stage"));
        let printed = printed
            .filter_map(|it| it.split_once("kubectl zk "))
            .collect::<Vec<_>>();
        assert_eq!(printed.len(), stages, "{change}: {first}");
        for (_, stage) in printed {
            world.zk(stage).await.succeeded();
        }
        let again = world.zk(&line).await;
        assert!(
            again.succeeded().stderr.contains("unchanged"),
            "{change}: {again}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_single_server_needs_no_stages() {
    let world = World::default();
    world.servers.set_members(Members::new(1, 0, 1));
    world
        .zk("create zk --replicas 1 --config tickTime=10000")
        .await
        .succeeded();
    world
        .zk("update zk --config tickTime- --yes")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn an_unfinished_stage_does_not_count() {
    let world = created("--config tickTime=10000").await;
    world
        .servers
        .respond_with("zk_uptime\t851386", "zk_uptime\t1".to_owned());
    world
        .zk("update zk --config tickTime=2000 --config syncLimit=5 --timeout 1m")
        .await;
    assert_refused(
        &world,
        "update zk --config tickTime- --config syncLimit-",
        "stage 1 of 2",
    )
    .await;
}
