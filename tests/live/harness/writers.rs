//! Runs two writers throughout a change: one on the servers that remain, and one on the client
//! Service.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;
use std::time::Instant;

use serde_json::Value;

use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Writing;
use crate::harness::ensemble::start_writing;
use crate::harness::subprocess::await_until;

/// Slow enough to leave the servers time for other things, and to read everything back at once: a write costs three servers some
/// 3 ms of processor. The writers of `make chaos` pause for 5 ms.
const PACE: [&str; 2] = ["--pause", "100"];

/// The number of further acknowledgements that show progress.
const PROGRESS_WRITES: usize = 10;

/// Both writers.
pub(crate) struct Writers<'a> {
    zk: &'a Ensemble<'a>,
    both: [(&'static str, Writing); 2],
    /// When the last lap began, and after how many lines of each journal.
    lap: Cell<(Instant, [usize; 2])>,
}

impl Ensemble<'_> {
    /// Starts both writers. The servers in `stay` must exist, at the same addresses, throughout.
    #[track_caller]
    pub(crate) fn start_writers(&self, stay: impl IntoIterator<Item = u8>) -> Writers<'_> {
        let service = format!("{}-client", self.name);
        let service = self.namespace.field("service", &service, ".spec.clusterIP");
        let list = stay.into_iter().map(|id| self.address(id)).collect();
        let writers = Writers {
            zk: self,
            both: [
                ("list", start_writing(&list, "/a", &PACE)),
                ("Service", start_writing(&[service].into(), "/b", &PACE)),
            ],
            lap: Cell::new((Instant::now(), [0; 2])),
        };
        writers.lap("start");
        writers
    }
}

impl Ensemble<'_> {
    /// Waits until all servers have the same digest, and fails on a lasting mismatch.
    #[track_caller]
    fn has_same_data(&self, servers: &[u8]) {
        await_until("all servers have the same digest of all data", || {
            let noted: Vec<Noted> = servers.iter().map(|id| self.digests(*id)).collect();
            let same = is_same(&noted);
            same.unwrap_or_else(|zxid| {
                panic!("DATA LOSS: data differs from {zxid:x} on: {noted:x?}")
            })
        });
    }

    /// A server's digests. Empty while it is too busy to respond.
    fn digests(&self, id: u8) -> Noted {
        let id = format!("--id={id}");
        first_noted(&self.namespace.zk(&["exec", self.name, "hash", &id]).stdout)
    }
}

/// The tree digests that a server has recorded by zxid, one per 128 transactions.
type Noted = BTreeMap<u64, String>;

/// Parses the response to `hash`, keeping the first digest per zxid. A server that reapplies
/// transactions records them again with the digest of later data.
fn first_noted(said: &str) -> Noted {
    let digest = |line: &str| {
        let (zxid, digest) = line.split_once(": ")?;
        Some((u64::from_str_radix(zxid, 16).ok()?, digest.to_owned()))
    };
    let mut noted = Noted::new();
    for (zxid, digest) in said.lines().filter_map(digest) {
        if *noted.entry(zxid).or_insert_with(|| digest.clone()) != digest {
            println!("transaction {zxid:x} was applied twice");
        }
    }
    noted
}

#[test]
fn of_a_transaction_that_was_applied_twice_the_first_digest_counts() {
    let twice = first_noted("80: 1\n100: 2\n80: 7\n100: 8\n180: 3\n");
    assert_eq!(twice, first_noted("80: 1\n100: 2\n180: 3\n"));
    assert_eq!(twice.len(), 3);
}

/// Whether the servers agree on their newest common digest.
///
/// An isolated mismatch is tolerated. A server that syncs a snapshot under write load does not
/// learn how far the snapshot is ahead of its zxid, so its digests are not comparable for as long
/// as the leader took to write it (`Learner.syncWithLeader`: `DataTree`'s digest of a snapshot is
/// on disk only). Real divergence shows in all later digests, as they are sums over all znodes.
///
/// # Errors
/// Returns the first zxid of two consecutive mismatches.
fn is_same(noted: &[Noted]) -> Result<bool, u64> {
    let zxids: BTreeSet<u64> = noted.iter().flat_map(|it| it.keys().copied()).collect();
    let at = |zxid: u64| -> Vec<&String> { noted.iter().filter_map(|it| it.get(&zxid)).collect() };
    let agree = |zxid: u64| at(zxid).windows(2).all(|pair| pair[0] == pair[1]);
    let shared: Vec<u64> = zxids
        .iter()
        .copied()
        .filter(|zxid| 1 < at(*zxid).len())
        .collect();
    let odd = |zxid: &u64| !agree(*zxid);
    for zxid in shared.iter().filter(|zxid| odd(zxid)) {
        println!("the digests noted at {zxid:x} differ");
    }
    if let Some(pair) = shared.windows(2).find(|pair| pair.iter().all(odd)) {
        return Err(pair[0]);
    }
    let last = zxids.iter().rfind(|zxid| at(**zxid).len() == noted.len());
    Ok(last.is_some_and(|zxid| agree(*zxid)))
}

#[test]
fn one_digest_in_between_may_differ_and_no_other() {
    let noted = |digests: &str| -> Noted {
        let digests = digests.chars().map(String::from);
        (1..)
            .zip(digests)
            .filter(|(_, digest)| digest != " ")
            .collect()
    };
    let same = |all: &[&str]| {
        let all: Vec<Noted> = all.iter().map(|digests| noted(digests)).collect();
        is_same(&all)
    };
    assert_eq!(same(&["abc", "abc", " bcd"]), Ok(true));
    assert_eq!(same(&["abcde", "axcxe"]), Ok(true));
    assert_eq!(same(&["abc", "abx"]), Ok(false));
    assert_eq!(same(&["abc", "   d"]), Ok(false));
    assert_eq!(same(&["abcd", "axyd"]), Err(2));
    assert_eq!(same(&["abcd", "  xy", "abcd"]), Err(3));
    assert_eq!(same(&["abcd ", "axyde", "    e"]), Err(2));
}

impl Writers<'_> {
    /// Waits until both writers have made progress.
    #[track_caller]
    pub(crate) fn await_more(&self) {
        for (_, writing) in &self.both {
            writing.await_more(PROGRESS_WRITES);
        }
    }

    /// Prints the duration of the last change, and its longest write stall.
    #[track_caller]
    pub(crate) fn lap(&self, what: &str) {
        let (began, from) = self.lap.get();
        let took = began.elapsed().as_secs_f64();
        self.await_more();
        let journals = [0, 1].map(|which| self.both[which].1.written.journal());
        let [list, service] = [0, 1].map(|which| stall(&journals[which], from[which]));
        println!("{what}: {took:.1} s; longest stall: list {list:.2} s, Service {service:.2} s");
        let lines = journals.map(|journal| journal.lines().count());
        self.lap.set((Instant::now(), lines));
    }

    /// Stops both writers, and verifies their writes through every server.
    #[track_caller]
    pub(crate) fn stop(self, what: &str) {
        let servers = self.zk.ids();
        self.zk.has_same_data(&servers);
        for (by, writing) in self.both {
            let written = writing.stop();
            let numbers = servers.iter().map(|id| self.zk.verify_at(*id, &written));
            let numbers: Vec<String> = numbers.collect();
            println!("{what}, {by}: {}", numbers[0].trim());
        }
    }
}

/// The longest time between two acknowledgements, in seconds, from this line of a journal on.
pub(crate) fn stall(journal: &str, from: usize) -> f64 {
    let lines = journal.lines().skip(from.saturating_sub(1));
    let known = lines.filter(|line| !line.contains("unknown"));
    let at = |line: &str| serde_json::from_str::<Value>(line).ok()?["ms"].as_u64();
    let times: Vec<u64> = known.filter_map(at).collect();
    let gaps = times.windows(2).map(|pair| pair[1] - pair[0]);
    Duration::from_millis(gaps.max().unwrap_or(0)).as_secs_f64()
}
