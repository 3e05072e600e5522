//! How `apply` and `diff` report an invalid file. The reader's own tests are in `apply::flags::ensemble_file`.

use kubectl_zk::testing::Exit;

use crate::apply::applied;
use crate::apply::apply;
use crate::apply::document;
use crate::apply::with_file;
use crate::fake::World;

#[tokio::test(start_paused = true)]
async fn a_mistake_in_a_later_document_changes_nothing() {
    let world = World::default();
    let second = document("replica: 3").replace("name: zk", "name: other");
    let text = format!("{}---\n{second}", document(""));
    for command in ["apply --yes", "diff"] {
        let outcome = with_file(&world, command, &text).await;
        assert_eq!(outcome.exit, Exit::Usage, "{outcome}");
        for part in [
            "line 9: spec.replica: unknown field",
            "did you mean replicas?",
        ] {
            assert!(outcome.stderr.contains(part), "{outcome}");
        }
    }
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn a_new_harmful_setting_or_old_release_is_refused() {
    for world in [World::default(), applied("").await] {
        for (spec, why) in [
            (
                "config: {leaderServes: false}",
                "leaderServes=no cannot be set",
            ),
            (
                "jvmFlags: -Dzookeeper.electionAlg=1",
                "electionAlg=1 cannot be set",
            ),
            ("image: 'zookeeper:3.7.2'", "is too old"),
        ] {
            let outcome = apply(&world, spec, "--yes").await;
            assert!(outcome.stderr.contains(why), "{outcome}");
            assert_eq!(world.api.applied_changes(), "");
        }
    }
}
