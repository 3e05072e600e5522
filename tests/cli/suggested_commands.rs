//! The flags that a suggested command repeats. `fake::second_context` checks that all of them do.

use crate::fake::World;

#[tokio::test(start_paused = true)]
async fn repeat_the_cluster_and_the_user_but_no_credential() {
    let flags = "--context it's --kubeconfig /k --server https://me:sec/ret@api:6443 --token secret \
                 --client-key /secret --as jane --as-group a --as-group b";
    let world = World::with_zk().await;
    let deleted = world.zk(&format!("delete zk --yes {flags}")).await;
    let cluster = r"--kubeconfig /k --context 'it'\''s' --server https://api:6443";
    let cluster = format!("{cluster} --token TOKEN --client-key FILE");
    let user = "--as jane --as-group a --as-group b";
    let hint = format!("--delete-data -n default {cluster} {user}`");
    assert!(deleted.succeeded().stderr.contains(&hint), "{deleted}");

    // An administrator cannot grant a Role as the user who lacks it.
    world.api.deny("list pods");
    let denied = world.zk(&format!("status zk {flags}")).await;
    let hint = format!("-n default {cluster} | kubectl apply -f - {cluster}\n");
    assert!(denied.failed().stderr.contains(&hint), "{denied}");
}
