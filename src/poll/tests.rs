//! Tests of the polling interval and the deadline, with a paused clock.

use super::*;

#[tokio::test(start_paused = true)]
async fn looks_until_it_is_done() {
    let looks = Cell::new(0);
    let done: Result<i32, Ended> = until(Duration::from_secs(9), || async {
        looks.set(looks.get() + 1);
        Ok((looks.get() == 4).then_some(7))
    })
    .await;
    assert_eq!((done, looks.get()), (Ok(7), 4));
}

/// Returns the times of `count` polls in milliseconds. The polls in `changes` see a new state.
async fn poll_times(count: usize, changes: &[usize]) -> Vec<u128> {
    let (pace, began) = (Pace::default(), Instant::now());
    let (looks, seen) = (RefCell::new(Vec::new()), Cell::new(0));
    let done: Result<(), Ended> = until_with_pace(&pace, Duration::from_secs(99), || async {
        looks.borrow_mut().push(began.elapsed().as_millis());
        let number = looks.borrow().len();
        seen.set(seen.get() + usize::from(changes.contains(&number)));
        pace.record_state(seen.get().to_string());
        Ok((number == count).then_some(()))
    })
    .await;
    assert_eq!(done, Ok(()));
    looks.into_inner()
}

#[tokio::test(start_paused = true)]
async fn it_looks_less_often_until_something_changes() {
    let still = poll_times(20, &[]).await;
    assert_eq!(still[..4], [0, 150, 338, 573]);
    assert_eq!(still[19] - still[18], 1000);
    let changed = poll_times(20, &[19]).await;
    assert_eq!(changed[19] - changed[18], 150);
}

/// Returns the lengths of `count` waits in milliseconds, calling `tell` before each.
async fn waits(count: usize, tell: impl Fn(&Pace, usize)) -> Vec<u128> {
    let (pace, mut waits) = (
        Pace::with_notifications(futures::stream::pending().boxed()),
        Vec::new(),
    );
    for number in 0..count {
        let began = Instant::now();
        tell(&pace, number);
        pace.wait().await;
        waits.push(began.elapsed().as_millis());
    }
    waits
}

#[tokio::test(start_paused = true)]
async fn after_a_step_it_looks_at_once_and_then_as_after_a_change() {
    let fifth = |pace: &Pace, number| {
        if number == 4 {
            pace.skip_wait();
        }
    };
    assert_eq!(waits(7, fifth).await, [150, 300, 600, 1000, 5, 150, 300]);
}

#[tokio::test(start_paused = true)]
async fn it_waits_longer_only_while_the_end_is_far() {
    let first = |pace: &Pace, number| {
        if number == 0 {
            pace.relax();
        }
    };
    assert_eq!(waits(2, first).await, [600, 300]);
}

#[tokio::test(start_paused = true)]
async fn an_expected_change_speeds_up_polling_for_a_limited_time() {
    let waits = waits(44, |pace, _| pace.expect_change()).await;
    assert_eq!(waits[..3], [150, 250, 250]);
    assert_eq!(waits[40..], [250, 500, 1000, 1000]);
}

/// Returns the poll times in milliseconds, with notifications at `times`. With `ends`, the stream
/// then ends.
async fn notified_poll_times(count: usize, times: &'static [u64], ends: bool) -> Vec<u128> {
    let began = Instant::now();
    let tell = move |at: &u64| tokio::time::sleep_until(began + Duration::from_millis(*at));
    let notifications = futures::stream::iter(times).then(tell).boxed();
    let notifications = if ends {
        notifications
    } else {
        notifications.chain(futures::stream::pending()).boxed()
    };
    let (pace, looks) = (
        Pace::with_notifications(notifications),
        RefCell::new(Vec::new()),
    );
    let done: Result<(), Ended> = until_with_pace(&pace, Duration::from_secs(99), || async {
        looks.borrow_mut().push(began.elapsed().as_millis());
        Ok((looks.borrow().len() == count).then_some(()))
    })
    .await;
    assert_eq!(done, Ok(()));
    looks.into_inner()
}

#[tokio::test(start_paused = true)]
async fn notifications_end_the_wait_and_are_coalesced() {
    let quiet = notified_poll_times(7, &[], false).await;
    assert_eq!(quiet, [0, 150, 450, 1050, 2050, 3050, 4050]);
    let busy = notified_poll_times(7, &[1200, 1210, 1220, 2000], false).await;
    assert_eq!(busy, [0, 150, 450, 1050, 1200, 1350, 2000]);
}

#[tokio::test(start_paused = true)]
async fn only_a_poller_with_notifications_can_be_quiet() {
    let one = futures::stream::iter([()]).chain(futures::stream::pending());
    let (told, untold) = (Pace::with_notifications(one.boxed()), Pace::default());
    assert!(!told.is_quiet());
    for is_quiet in [false, true] {
        join(told.wait(), untold.wait()).await;
        assert_eq!((told.is_quiet(), untold.is_quiet()), (is_quiet, false));
    }
}

#[tokio::test(start_paused = true)]
async fn polling_continues_when_notifications_are_unavailable() {
    let none = notified_poll_times(5, &[], true).await;
    assert_eq!(none, poll_times(5, &[]).await);
}

#[tokio::test(start_paused = true)]
async fn a_step_that_hangs_ends_at_the_deadline() {
    let timeout = Duration::from_secs(9);
    let began = Instant::now();
    let ended: Result<(), Ended> = until(timeout, std::future::pending).await;
    assert_eq!(
        (ended, began.elapsed()),
        (Err(Ended::Deadline(timeout)), timeout)
    );
}
