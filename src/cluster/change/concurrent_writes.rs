//! Sends writes that do not depend on each other in one round trip.

use futures::future::join_all;

use crate::cluster::fault::Fault;

/// Enough for the Services of three servers. Each concurrent request needs a connection.
const BATCH: usize = 7;

/// Writes the objects in batches, and stops after the first batch with an error. It cancels no
/// write, because one that was preempted must still roll itself back.
pub(super) async fn write_all<'a, K, T, F>(
    objects: &'a [K],
    write: impl Fn(&'a K) -> F,
) -> Result<Vec<T>, Fault>
where
    F: Future<Output = Result<T, Fault>>,
{
    let mut results = Vec::new();
    for batch in objects.chunks(BATCH) {
        for result in join_all(batch.iter().map(&write)).await {
            results.push(result?);
        }
    }
    Ok(results)
}
