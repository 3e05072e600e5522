//! The order of the stages, and the changes that weaken security.

use super::*;
use crate::ensemble::intent::network_policy::ClientSource;

fn size(voters: u8) -> Size {
    Size::try_from(voters).unwrap()
}

fn ensemble((voters, observers): (u8, u8)) -> Ensemble {
    Ensemble::new("zk".parse().unwrap()).scaled(size(voters), observers)
}

fn order(from: (u8, u8), to: (u8, u8), updates: bool, condition: Condition) -> String {
    let mut desired = ensemble(to);
    if updates {
        desired.image = "other".to_owned();
    }
    let word = |stage| match stage {
        Stage::Create => "create".to_owned(),
        Stage::Update => "update".to_owned(),
        Stage::Scale(voters, observers) => format!("{voters}+{observers}"),
    };
    let words: Vec<String> = stages(&ensemble(from), &desired, condition)
        .into_iter()
        .map(word)
        .collect();
    words.join(" ")
}

#[test]
fn an_update_restarts_the_fewest_servers_that_keep_a_quorum() {
    for (from, to, expected) in [
        ((1, 0), (5, 0), "3+0 update 5+0"),
        ((1, 0), (3, 0), "3+0 update"),
        ((1, 0), (2, 0), "update 2+0"),
        ((3, 0), (5, 2), "update 5+2"),
        ((5, 0), (3, 0), "3+0 update"),
        ((3, 0), (1, 0), "update 1+0"),
        ((3, 2), (3, 0), "3+0 update"),
        ((3, 2), (5, 0), "update 5+0"),
    ] {
        assert_eq!(order(from, to, true, Condition::default()), expected);
    }
    assert_eq!(order((1, 0), (5, 0), false, Condition::default()), "5+0");
    assert_eq!(order((5, 0), (5, 0), false, Condition::default()), "");
}

#[test]
fn an_update_that_may_cure_the_servers_comes_first() {
    let idle = Condition::default();
    for condition in [
        Condition {
            failed_voter: Some(1),
            ..idle
        },
        Condition {
            is_updating: true,
            ..idle
        },
        Condition {
            lacks_quorum: true,
            ..idle
        },
        Condition {
            creation: Creation::Starting,
            ..idle
        },
    ] {
        assert_eq!(order((1, 0), (3, 0), true, condition), "update 3+0");
    }
}

#[test]
fn an_unfinished_scale_goes_back_for_an_update() {
    let stuck = Condition {
        scaling_from: Some((size(3), 0)),
        ..Condition::default()
    };
    assert_eq!(order((5, 0), (5, 0), false, stuck), "5+0");
    assert_eq!(order((5, 0), (5, 0), true, stuck), "3+0 update 5+0");
}

#[test]
fn only_a_wider_address_range_weakens_the_policy() {
    let admitting = |range: &str| Ensemble {
        network_policy: true,
        allow_from: vec![ClientSource::Cidr(range.to_owned())],
        ..ensemble((3, 0))
    };
    for (range, weakens) in [
        ("10.1.2.0/24", false),
        ("10.0.0.0/8", true),
        ("10.2.0.0/16", true),
        ("a01::/32", true),
    ] {
        let found =
            crate::ensemble::settings::weakenings(&admitting("10.1.0.0/16"), &admitting(range));
        assert_eq!(
            found.values().any(|it| *it == "widens allowFrom"),
            weakens,
            "{range}"
        );
    }
}
