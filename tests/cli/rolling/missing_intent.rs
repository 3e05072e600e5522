//! A missing or unreadable intent causes no changes.

use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::rolling::ensemble;
use crate::rolling::refusals::refused;

#[tokio::test(start_paused = true)]
async fn an_intent_that_cannot_be_read() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| {
        store.change("configmaps", "zk", |map| {
            map["data"]["ensemble.json"] = "{".into();
        });
    });
    for line in [
        "restart zk",
        "update zk",
        "replace zk --id 2 --yes",
        "diff zk",
    ] {
        let said = refused(&world, line).await;
        assert!(said.contains("cannot be read"), "{line}: {said}");
    }
}

/// An ensemble that has lost its intent is not mistaken for a manually created one.
#[tokio::test(start_paused = true)]
async fn an_intent_that_is_gone() {
    let world = ensemble(3, 0).await;
    world.api.store(|store| store.remove("configmaps", "zk"));
    for line in ["diff zk", "update zk", "restart zk"] {
        let said = refused(&world, line).await;
        let gone = "ConfigMap zk (the intent) is missing, but its StatefulSets exist";
        assert!(said.contains(gone), "{line}: {said}");
    }
}

/// Kubernetes empties a namespace one kind after another, here the intent first.
#[tokio::test(start_paused = true)]
async fn the_rest_goes_while_delete_looks() {
    for request in 1..16 {
        let world = ensemble(3, 0).await;
        world.api.store(|store| store.remove("configmaps", "zk"));
        world.api.reset();
        let empty = ApiFault::Meanwhile(|store| store.objects.clear());
        world.api.fault(Trigger::At(request), empty);
        let said = world.zk("delete zk --yes").await;
        let is_true = said.exit.code() == 0 || said.stderr.contains("not found");
        assert!(is_true, "{request}: {said}");
    }
}

/// The same while another verb lists the objects for the first time.
#[tokio::test(start_paused = true)]
async fn the_rest_goes_while_another_verb_looks() {
    let lines = ["restart zk --yes", "scale zk --replicas 5", "diff zk"];
    for (line, request) in lines.iter().flat_map(|it| (1..7).map(move |at| (it, at))) {
        let world = ensemble(3, 0).await;
        world.api.store(|store| store.remove("configmaps", "zk"));
        world.api.reset();
        let empty = ApiFault::Meanwhile(|store| store.objects.clear());
        world.api.fault(Trigger::At(request), empty);
        let said = world.zk(line).await;
        assert!(
            said.stderr.contains("not found"),
            "{line} {request}: {said}"
        );
    }
}
