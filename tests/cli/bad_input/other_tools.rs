//! A verb or a flag that another tool has leads to the command that does its job.

use crate::fake::World;

#[tokio::test(start_paused = true)]
async fn the_hint_fits_what_was_meant() {
    for (line, hint) in [
        ("stop zk", "kubectl zk scale NAME --replicas 0"),
        ("start zk", "kubectl zk scale NAME --replicas N"),
        ("zkcli zk", "kubectl zk shell NAME"),
        ("wait zk", "kubectl zk status NAME --wait"),
        ("create -f zk.yaml", "kubectl zk apply -f FILE"),
        ("update zk --filename zk.yaml", "kubectl zk apply -f FILE"),
        (
            "znode create zk /e --ephemeral",
            "an ephemeral znode would end",
        ),
    ] {
        let outcome = World::default().zk(line).await;
        assert!(outcome.stderr.contains(hint), "{line}: {outcome}");
    }
}
