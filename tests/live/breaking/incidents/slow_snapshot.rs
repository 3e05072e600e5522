//! A new leader writes a snapshot before it accepts followers, and they wait only for `initLimit`.
//! If that is too short, the elections repeat. Each raises the accepted epoch of the abandoned
//! leader, which later refuses a leader with a lower one.

use crate::breaking::incidents::on_call::OnCall;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;

/// Followers wait half a second for a new leader. The other limits count ticks too, and stay long
/// enough for a busy machine.
const CREATE: &str = "create zk --cpu=0 --memory=1Gi --storage=1Gi \
    --jvm-flags=-XX:TieredStopAtLevel=1 --config=tickTime=250 --config=initLimit=2 \
    --config=syncLimit=80 --config=maxSessionTimeout=60000";

/// A snapshot of this many znodes takes more than a second on a slow core.
const ZNODES_PER_STEP: u32 = 400_000;

/// A fast machine needs a larger tree. The heap holds this many steps.
const STEPS: u32 = 3;

const CURE: &str = "kubectl zk update zk --config initLimit=";

#[live_test(tier = full, area = load, minutes = 5)]
fn a_snapshot_outlasts_init_limit() {
    let namespace = Namespace::exclusive("slow-snapshot");
    namespace.zk(&CREATE.split(' ').collect::<Vec<_>>()).ok();
    let zk = namespace.ensemble("zk");
    let on_call = OnCall::begin(&zk);
    let steps = (1..=STEPS).find(|step| {
        zk.fill(&format!("/tree-{step}"), ZNODES_PER_STEP, 0);
        assert_warnings(&zk);
        let leader = zk.pod(zk.leader());
        namespace.kubectl(&["delete", "pod", &leader]).ok();
        election_fails(&zk)
    });
    let steps = steps.expect("every election succeeded");
    // A stranded server shows only once the others have a leader.
    on_call.may_uncover("epoch").recover();
    zk.assert_znodes(1..=3, steps * ZNODES_PER_STEP);
}

#[track_caller]
fn assert_warnings(zk: &Ensemble<'_>) {
    let check = zk.namespace.zk(&["check", "zk", "-o", "json"]).stdout;
    assert!(
        check.contains("short-init-limit") && check.contains(CURE),
        "{check}"
    );
    zk.roll("restart --dry-run")
        .exits_with(0)
        .stderr_contains(CURE);
    let lowered = zk.roll("update --config initLimit=1 --dry-run");
    lowered.exits_with(1).stderr_contains("--force");
}

/// Waits until the ensemble is healthy, or `status` advises a longer limit or a replacement.
#[track_caller]
fn election_fails(zk: &Ensemble<'_>) -> bool {
    await_some("the election succeeds, or status says why not", || {
        let status = zk.status();
        if status["verdict"] == "healthy" {
            return Some(false);
        }
        let step = status["nextStep"].to_string();
        (step.contains(CURE) || step.contains("kubectl zk replace zk")).then_some(true)
    })
}
