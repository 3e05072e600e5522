//! An ensemble's `jute.maxbuffer`, and the command that raises it. Also estimates the size of a
//! znode's child list from an assumed length of names.

use std::fmt;

use crate::ensemble::Observed;
use crate::ensemble::max_buffer_errors;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::inspection::AdminReport;
use crate::ensemble::observed::inspection::Znode;
use crate::health::danger::record_limits;
use crate::health::resource_limits::update_advice;
use crate::health::running;
use crate::text::Text;

/// The assumed bytes per child in a list that could not be measured. Corresponds to a long name.
const ASSUMED_NAME: u64 = 50;

/// The largest message that the servers accept.
#[derive(Clone, Copy, Debug)]
pub(super) struct MaxBuffer {
    pub(super) bytes: u32,
    /// The largest transaction that they can read.
    pub(super) readable: u64,
    /// Whether ZooKeeper's default is assumed, because neither an intent nor a server gives the
    /// value.
    is_assumed: bool,
}

impl MaxBuffer {
    /// Returns the smallest value that a server runs with.
    pub(super) fn of(seen: &Observed) -> Self {
        let known = match (seen.ensemble(), &seen.inspection.admins) {
            (Some(_), _) => running::servers(seen)
                .values()
                .map(|settings| record_limits(settings).0)
                .min(),
            (None, Fact::Known(reports)) => reports.values().filter_map(|it| it.max_buffer).min(),
            (None, Fact::Unknown) => None,
        };
        let bytes = known.unwrap_or(max_buffer_errors::DEFAULT);
        let readable = running::servers(seen)
            .values()
            .map(|it| record_limits(it).1)
            .min();
        Self {
            bytes,
            readable: readable.unwrap_or(2 * u64::from(bytes)),
            is_assumed: known.is_none(),
        }
    }
}

impl fmt::Display for MaxBuffer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let default = if self.is_assumed { "the default " } else { "" };
        write!(f, "{default}jute.maxbuffer of {} bytes", self.bytes)
    }
}

/// The size of a znode's child list in bytes: measured, or else estimated.
pub(super) fn list_size(znode: &Znode) -> u64 {
    znode.list_size.unwrap_or(znode.children * ASSUMED_NAME)
}

/// Returns the command that raises the limit to fit the largest observed message, or `None` without
/// an intent or during an unfinished update.
///
/// All findings suggest the same command, so running them in sequence never lowers the limit.
pub(super) fn raise_buffer_command(seen: &Observed) -> Option<Text> {
    let mut sizes = Vec::new();
    if let Fact::Known(znodes) = &seen.inspection.znodes {
        sizes.extend(znodes.seen.iter().map(|it| it.size.max(list_size(it))));
    }
    if let Fact::Known(reports) = &seen.inspection.admins {
        let reports = reports.values();
        let follows_memory = seen.ensemble()?.reads_more_with_more_memory();
        let ephemeral = |it: &AdminReport| {
            if follows_memory {
                0
            } else {
                it.ephemeral_bytes
            }
        };
        sizes.extend(reports.map(|it| it.watch_bytes.max(ephemeral(it))));
    }
    let largest = u32::try_from(sizes.into_iter().max()?).unwrap_or(u32::MAX);
    // Cap the size so that its double, a power of two, fits in 32 bits.
    let flag = max_buffer_errors::raise_limit(&seen.ensemble()?.jvm_flags, largest.min(1 << 30));
    update_advice(seen, flag)
}
