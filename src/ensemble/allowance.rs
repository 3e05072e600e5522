//! The time that fixed timeouts gain when the heap can hold more data than the default heap: twice
//! the difference between the two forecasts, because a forecast can be off by that factor.
//! Each further GiB of memory adds 12 s to a wait for a snapshot, 25 s to one for a start, and 37 s
//! to one for a full sync. The pods' grace period is fixed: a stopping server writes no snapshot.

use std::time::Duration;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::observed::Pod;
use crate::ensemble::settings::servers::default_heap_mebibytes;
use crate::ensemble::settings::servers::default_memory;

/// The additional seconds for one server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Allowance {
    pub(crate) snapshot: u32,
    pub(crate) start: u32,
    pub(crate) full_sync: u32,
}

impl Allowance {
    fn for_heap(mebibytes: i128) -> Self {
        let beyond = mebibytes - default_heap_mebibytes(&default_memory());
        let forecast = Forecast::for_heap_of(beyond.max(0));
        let twice = |it: Duration| u32::try_from((it * 2).as_secs()).unwrap_or(u32::MAX);
        Self {
            snapshot: twice(forecast.snapshot),
            start: twice(forecast.start),
            full_sync: twice(forecast.full_sync()),
        }
    }

    /// Returns the additional time of a `--timeout` in which all servers may sync in turn.
    fn for_servers(self, count: usize) -> Duration {
        let count = u32::try_from(count).unwrap_or(u32::MAX);
        seconds(self.full_sync.saturating_mul(count))
    }
}

pub(crate) fn seconds(count: u32) -> Duration {
    Duration::from_secs(count.into())
}

impl Pod {
    /// A pod does not show its heap, so this assumes the default share of its memory.
    pub(crate) fn allowance(&self) -> Allowance {
        Allowance::for_heap(self.memory_limit.as_ref().map_or(0, default_heap_mebibytes))
    }
}

impl Ensemble {
    pub(crate) fn allowance(&self) -> Allowance {
        Allowance::for_heap(self.effective_heap_mebibytes())
    }

    pub(crate) fn timeout_allowance(&self) -> Duration {
        let servers = self.replicas.ids().count() + usize::from(self.observers);
        self.allowance().for_servers(servers)
    }
}

impl Observed {
    /// Returns the largest allowance of the running pods. The intent may ask for more memory than
    /// any node has, and that must not delay its correction.
    pub(crate) fn allowance(&self) -> Allowance {
        let pods = self.members.values().filter_map(|it| it.pod.as_ref());
        let running = pods.filter(|it| it.running);
        running.map(Pod::allowance).max().unwrap_or_default()
    }

    pub(crate) fn timeout_allowance(&self) -> Duration {
        self.allowance().for_servers(self.members.len())
    }
}
