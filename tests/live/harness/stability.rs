//! Asserts that an ensemble keeps its leader and its clients' sessions while a test disturbs it.

use std::time::Duration;
use std::time::Instant;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;
use crate::harness::writers::stall;

/// The duration of a soak test, from `MINUTES`.
pub(crate) fn soak_duration() -> Duration {
    Duration::from_secs(60 * std::env::var("MINUTES").map_or(30, |it| it.parse::<u64>().unwrap()))
}

impl Namespace {
    /// Creates the ensemble `zk` with the plugin's defaults, and without the tests' LimitRange.
    #[track_caller]
    pub(crate) fn create_with_defaults(&self, flags: &[&str]) -> Ensemble<'_> {
        self.kubectl(&["delete", "limitrange", "share"]).ok();
        self.zk(&[&["create", "zk"], flags].concat()).ok();
        self.ensemble("zk")
    }
}

impl Ensemble<'_> {
    /// Calls `disturb` repeatedly under a writer that waits `pause` milliseconds between its writes.
    /// Fails if there is an election, a session expires or a write is lost. Returns the longest
    /// stall in seconds.
    #[track_caller]
    pub(crate) fn assert_stable(
        &self,
        duration: Duration,
        pause: &str,
        mut disturb: impl FnMut(),
    ) -> f64 {
        let writing = self.start_writing(&["--pause", pause]);
        writing.await_more(2);
        let (epoch, start) = (self.epoch(), Instant::now());
        while start.elapsed() < duration {
            disturb();
            let elapsed = start.elapsed();
            assert_eq!(self.epoch(), epoch, "an election within {elapsed:?}");
        }
        writing.await_more(2);
        let (written, expired) = writing.stop_and_count_expired_sessions();
        assert_eq!(expired, 0, "sessions expired");
        println!("no election in {duration:?}: {}", self.verify(&written));
        stall(&written.journal(), 0)
    }

    /// The upper half of the newest zxid, which every election increments.
    #[track_caller]
    pub(crate) fn epoch(&self) -> u64 {
        await_some("a server reports its zxid", || {
            let srvr = self.namespace.zk(&["exec", self.name, "srvr"]).stdout;
            let epoch = |line: &str| {
                let (_, zxid) = line.split_once("Zxid: 0x")?;
                Some(u64::from_str_radix(zxid, 16).ok()? >> 32)
            };
            srvr.lines().filter_map(epoch).max()
        })
    }
}
