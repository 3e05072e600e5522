//! Settings that `create` accepts without a warning.

use crate::fake::World;

#[tokio::test(start_paused = true)]
async fn booleans_in_any_case_and_the_keys_of_the_default_release() {
    for flags in [
        "--config reconfigEnabled=TRUE",
        "--config standaloneEnabled=False",
        "--config syncEnabled=FALSE",
        "--jvm-flags=-Dzookeeper.skipACL=NO",
        "--config fips-mode=FALSE --sasl",
        "--config multiRead.maxOps=5000 --config kerberos.shutdownTimeoutMs=1",
    ] {
        let said = World::default()
            .zk(&format!("create zk --dry-run=client {flags}"))
            .await;
        assert!(!said.succeeded().stderr.contains("warning"), "{said}");
    }
}
