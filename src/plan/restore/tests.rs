//! Tests the restore planner for every set of lost servers with a fault before every step, and each
//! refusal.

use super::*;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::fixture;

/// A model that performs the steps and tracks the actual disk contents.
struct World {
    change: Announcement,
    site: RestoreState,
    data: Data,
    /// The UUID of the staged data on the first disk. `active` is that of the data in use.
    beside: Option<String>,
    active: Option<String>,
}

fn giving_up(lost: impl IntoIterator<Item = u8>) -> ChangeGoal {
    ChangeGoal {
        servers: lost.into_iter().map(ServerId::any).collect(),
        ..ChangeGoal::of(Operation::Quorum)
    }
}

impl World {
    fn new(goal: ChangeGoal) -> Self {
        let old = || Some("old".to_owned());
        let disk = |id: u8| {
            (
                ServerId::any(id),
                Disk {
                    uid: id.to_string(),
                    founded: old(),
                    ..Disk::default()
                },
            )
        };
        let state = RestoreState {
            has_sets: true,
            pods: vec!["pod".to_owned()],
            disks: (1..=5).map(disk).collect(),
            identity: old(),
        };

        Self {
            change: Announcement {
                aim: goal,
                ..Announcement::unreadable()
            },
            site: state,
            data: Data::Unread,
            beside: None,
            active: old(),
        }
    }

    /// Performs one step. Returns `true` after the last.
    fn step(&mut self, fresh: String) -> bool {
        let next = next(&self.change, &self.site, &self.data);
        let (site, goal, first) = (&mut self.site, self.change.aim.clone(), ServerId::any(1));
        assert!(
            site.pods.is_empty() || matches!(next, Next::Stop | Next::Wait(_)),
            "{next:?} while servers run"
        );
        match next {
            Next::Stop => (site.has_sets, self.data) = (false, Data::Unread),
            Next::Wait(_) => {
                site.pods.clear();
                site.disks.retain(|_, it| !it.going);
            }
            Next::Read(ids) => {
                assert!(ids.is_disjoint(&goal.servers) && ids.len() + goal.servers.len() == 5);
                self.data = Data::Read;
            }
            Next::Drop(ids) => {
                let is_safe =
                    self.beside.is_some() && self.active == self.beside && !ids.contains(&first);
                assert!(
                    is_safe || ids.is_subset(&goal.servers) && self.data == Data::Read,
                    "{ids:?}"
                );
                site.disks
                    .iter_mut()
                    .for_each(|(id, it)| it.going |= ids.contains(id));
            }
            Next::Make => {
                assert!(!site.disks.contains_key(&first));
                site.disks.entry(first).or_default().uid = fresh;
                self.data = Data::Made;
            }
            Next::GiveUp => panic!("no disk was taken away"),
            Next::Send(disk) => {
                assert!(
                    self.change.seeded.is_none() && (disk != "1" || !goal.servers.contains(&first))
                );
                (self.beside, self.data) = (
                    Some(fresh.clone()),
                    Data::Sent(Seeded {
                        aim: goal,
                        disk,
                        uuid: fresh,
                    }),
                );
            }
            Next::Commit(seeded) => self.change.seeded = Some(seeded),
            Next::Swap(seeded) => {
                assert!(self.change.seeded.is_some() && self.beside.as_ref() == Some(&seeded.uuid));
                self.active.clone_from(&self.beside);
                site.disks.get_mut(&first).unwrap().founded = Some(seeded.uuid);
            }
            Next::Fence(uuid) => site.identity = Some(uuid),
            Next::Start(uuid) => {
                assert!(
                    uuid != "old" && site.identity == Some(uuid) && site.identity == self.active
                );
                assert!(site.disks.keys().eq([&first]));
                return true;
            }
        }
        false
    }
}

#[test]
fn a_recovery_finishes_despite_interruptions_and_returning_servers() {
    for (lost, cut, back) in
        (0..31).flat_map(|lost| (0..400).map(move |at| (lost, at / 20, at % 20)))
    {
        let mut world = World::new(giving_up((1..=5).filter(|id| lost >> (id - 1) & 1 == 1)));
        let ends = (0..40).any(|round| {
            if round == cut {
                world.data = Data::Unread;
            }
            if round == back {
                (world.site.has_sets, world.site.pods) = (true, vec!["pod".to_owned()]);
            }
            world.step(format!("new {round}"))
        });
        assert!(ends, "{lost:b} {cut} {back}");
    }
}

#[test]
fn a_disk_filled_from_another_backup_is_refilled() {
    let mut world = World::new(ChangeGoal::of(Operation::Restore));
    while world.change.seeded.is_none() {
        world.step("new".to_owned());
    }
    world.change.aim.desired = Some("another".to_owned());
    assert_eq!(
        next(&world.change, &world.site, &Data::Read),
        Next::Send("1".to_owned())
    );
}

#[test]
fn a_repair_does_not_fall_back_on_older_disks() {
    let mut world = World::new(giving_up([]));
    while world.change.seeded.is_none() {
        world.step("new".to_owned());
    }
    world.site.disks.pop_first();
    assert_eq!(
        next(&world.change, &world.site, &Data::Unread),
        Next::GiveUp
    );
}

#[test]
fn refusals() {
    let [one, two, three, nine] = [1, 2, 3, 9].map(ServerId::any);
    let mut seen = fixture::ensemble(3, 3);
    seen.disks = [one, two].into();
    let of = |seen: &Observed, lost: &[u8]| refusal(&giving_up(lost.iter().copied()), seen);
    assert_eq!(of(&seen, &[2, 3]), Some(Refusal::Serves(one)));
    seen.updating = true;
    assert_eq!(refusal(&ChangeGoal::of(Operation::Restore), &seen), None);
    seen.members
        .values_mut()
        .for_each(|it| it.probe = Probe::NotServing);
    assert_eq!(of(&seen, &[9]), Some(Refusal::Unknown(nine)));
    assert_eq!(of(&seen, &[2, 3]), Some(Refusal::Runs(two)));
    seen.members.values_mut().for_each(|it| it.pod = None);
    assert_eq!(of(&seen, &[2]), Some(Refusal::Unnamed(three)));
    assert_eq!(of(&seen, &[1, 2, 3]), Some(Refusal::NoneLeft));
    assert_eq!(of(&seen, &[2, 3]), None);
    seen.members.get_mut(&one).unwrap().probe = Probe::Unreachable(String::new());
    assert_eq!(of(&seen, &[2, 3]), Some(Refusal::Unreachable(one)));
    assert_eq!(
        refusal(&ChangeGoal::of(Operation::Restore), &seen),
        Some(Refusal::Unreachable(one))
    );
}

/// `World::step` asserts that only the first disk exists at startup, and that no disk declared lost
/// is written to.
#[test]
fn whichever_old_disk_comes_back_at_any_step() {
    for (lost, dead, back) in
        (0..31).flat_map(|lost| (0..100).map(move |at| (lost, 1 + at / 20, at % 20)))
    {
        let mut world = World::new(giving_up((1..=5).filter(|id| lost >> (id - 1) & 1 == 1)));
        let dead = ServerId::any(dead);
        let old = world.site.disks[&dead].clone();
        let ends = (0..40).any(|round| {
            if round == back {
                world.site.disks.entry(dead).or_insert(old.clone());
            }
            world.step(format!("new {round}"))
        });
        assert!(ends, "{lost:b} {dead} {back}");
    }
}

/// A single server starts by itself after an interruption, and clients may have written since.
#[test]
fn a_finished_restore_is_not_repeated_within_an_hour() {
    let (goal, mut seen) = (ChangeGoal::of(Operation::Restore), fixture::ensemble(1, 1));
    (seen.sealed, seen.now) = (Fact::Known(true), 10_000);
    let continues = [3_599, 3_600].map(|ago| {
        let (disk, uuid) = ("disk".to_owned(), "new".to_owned());
        let change = Announcement {
            aim: ChangeGoal::of(Operation::Create),
            seen: seen.now - ago,
            seeded: Some(Seeded {
                aim: goal.clone(),
                disk,
                uuid,
            }),
            ..Announcement::unreadable()
        };
        seen.change = Some(change);
        resumable_uuid(&goal, &seen, &RestoreState::default()).is_some()
    });
    assert_eq!(continues, [true, false]);
}
