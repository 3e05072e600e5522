//! `create` is interrupted after its k-th request, for every k, and then rerun.

use kubectl_zk::testing::Exit;
use serde_json::Value;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::without_change;
use crate::sample::sample;

/// Returns all objects without their varying parts: UIDs, versions, times and the identity's random
/// bytes.
fn objects(world: &World) -> Vec<Value> {
    let uuid = uuid(world).unwrap_or_default();
    let mut objects = Vec::new();
    world.api.store(|store| {
        for (key, object) in &store.objects {
            let mut object = without_change(object.clone());
            for field in ["uid", "resourceVersion", "creationTimestamp"] {
                object["metadata"][field] = Value::Null;
            }
            if key.0 == "secrets" {
                object["data"] = Value::Null;
            }
            if key.0 == "services" && !key.2.contains("-peer-") {
                object["spec"]["clusterIP"] = Value::Null;
            }
            let text = object.to_string().replace(&uuid, "UUID");
            objects.push(serde_json::from_str(&text).unwrap());
        }
    });
    objects
}

/// The ensemble's UUID from the identity Secret.
fn uuid(world: &World) -> Option<String> {
    use base64::Engine as _;
    let secret = world.api.object("secrets", "zk-identity")?;
    let text = secret["data"]["ensemble"].as_str().unwrap();
    let bytes = base64::prelude::BASE64_STANDARD.decode(text).unwrap();
    Some(String::from_utf8(bytes).unwrap())
}

/// The identity, without the seal that it gets later.
fn secret(world: &World) -> Option<Value> {
    let mut data = world.api.object("secrets", "zk-identity")?["data"].take();
    data["founded"] = Value::Null;
    Some(data)
}

/// Runs `create` uninterrupted. Returns the objects, the number of requests, and the number before
/// the wait.
async fn whole() -> (Vec<Value>, usize, usize) {
    let world = World::default();
    world.zk("create zk").await.succeeded();
    (
        objects(&world),
        world.api.count(),
        world.api.requests_before_wait(),
    )
}

#[track_caller]
fn check(world: &World, wanted: &[Value], when: &str) {
    let objects = objects(world);
    for (object, wanted) in objects.iter().zip(wanted) {
        assert_eq!(object, wanted, "{when}");
    }
    assert_eq!(objects.len(), wanted.len(), "{when}");
}

#[tokio::test(start_paused = true)]
async fn run_again_it_makes_the_same_objects_and_keeps_the_identity() {
    let (wanted, requests, making) = whole().await;
    assert!(
        20 < making && making + 12 < requests,
        "{making} of {requests}"
    );
    for k in sample(10, 0..requests) {
        let world = World::default();
        world.api.fault(Trigger::After(k), ApiFault::Drop);
        let cut = world.zk("create zk --timeout 10s").await;
        // While it is only observing, it waits for the API server until the deadline.
        let patient = making <= k && cut.exit == Exit::Deadline;
        // The last five requests, from the list of NetworkPolicies on, only complete the printed status.
        let expected = if k + 5 < requests {
            Exit::Failure
        } else {
            Exit::Success
        };
        assert!(patient || cut.exit == expected, "after {k}: {cut}");
        let before = secret(&world);
        world.api.reset();
        world.zk("create zk").await.succeeded();
        check(&world, &wanted, &format!("cut off after {k} requests"));
        assert!(
            before.is_none() || secret(&world) == before,
            "another identity after {k}"
        );
    }
}

/// Also with a lost response to a request that took effect, and with a second interruption.
#[tokio::test(start_paused = true)]
async fn lost_answers_and_a_second_cut_change_nothing() {
    let (wanted, requests, making) = whole().await;
    for k in (1..=requests).step_by(5) {
        let world = World::default();
        world.api.fault(Trigger::At(k), ApiFault::DropResponse);
        let lost = world.zk("create zk").await;
        // If the `SelfSubjectReview` fails, the command uses the host name instead.
        let is_harmless = world
            .api
            .log()
            .lines()
            .nth(k - 1)
            .is_some_and(|it| it.starts_with("create selfsubjectreviews"));
        assert!(
            making < k || is_harmless || lost.exit == Exit::Failure,
            "at {k}: {lost}"
        );
        world.api.reset();
        world
            .api
            .fault(Trigger::After(requests - k), ApiFault::Drop);
        world.zk("create zk --timeout 10s").await;
        world.api.reset();
        world.zk("create zk").await.succeeded();
        check(
            &world,
            &wanted,
            &format!("the answer to request {k} was lost"),
        );
    }
}
