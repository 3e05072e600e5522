//! The size of the served tree, and the forecast that follows from it.

use crate::ensemble::Observed;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::forecast::Timings;
use crate::ensemble::forecast::TreeSize;

impl Observed {
    /// Returns the largest tree that a server reports.
    pub(crate) fn tree_size(&self) -> Option<TreeSize> {
        let sizes = self.serving().filter_map(|(_, it)| {
            Some(TreeSize {
                znodes: it.znodes,
                bytes: it.monitor.as_ref()?.data_size?,
            })
        });
        sizes.max_by_key(|it| it.heap_bytes())
    }

    /// Returns `None` if no server reports the size of its tree, as is the case without a leader.
    /// The servers' timings count only if their metrics were observed.
    pub(crate) fn forecast(&self) -> Option<Forecast> {
        let metrics = self
            .members
            .keys()
            .filter_map(|id| self.inspection.metrics.get(id));
        let timings: Vec<Timings> = metrics.map(|it| it.timings).collect();
        Some(Forecast::new(self.tree_size()?, &timings))
    }
}
