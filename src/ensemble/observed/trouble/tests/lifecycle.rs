//! Tests for the lifecycle stages during startup and shutdown.

use super::*;

#[test]
fn stages_of_a_start() {
    let running = Pod {
        node: Some("n1".to_owned()),
        running: true,
        ..Pod::default()
    };
    let mut member = member(running);
    member.probe = Probe::Unreachable("refused".to_owned());
    assert_eq!(
        (member.stage(), trouble(&member, 0)),
        (Stage::Starting, None)
    );
    member.probe = Probe::NotServing;
    assert_eq!(member.stage(), Stage::Looking);
}

/// An unresponsive node does not stop its containers.
#[test]
fn stages_of_an_end() {
    let mut member = member(Pod {
        running: true,
        ready: true,
        deleting: true,
        ..Pod::default()
    });
    member.probe = Probe::Refused;
    assert_eq!(member.stage(), Stage::Stopping);
    member.probe = Probe::Unreachable("no answer".to_owned());
    assert!(matches!(member.stage(), Stage::Unreachable(_)));
    member.probe = Probe::Refused;
    member.pod.as_mut().unwrap().node_trouble = Some("node n1 is not ready".to_owned());
    assert!(matches!(member.stage(), Stage::Unreachable(_)));
}
