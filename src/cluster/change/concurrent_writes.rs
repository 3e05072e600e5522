//! Sends writes that do not depend on each other in one round trip, up to a batch size.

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

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::time::Duration;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_error_cancels_no_write_and_starts_no_further_batch() {
        let objects: Vec<_> = (0..2 * BATCH).collect();
        let written = RefCell::new(Vec::new());
        let began = tokio::time::Instant::now();
        let result = write_all(&objects, async |&object| {
            if object == 0 {
                return Err(Fault::Tls("refused".to_owned()));
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
            written.borrow_mut().push(object);
            Ok(())
        })
        .await;
        assert!(matches!(result, Err(Fault::Tls(_))));
        assert_eq!(written.take(), objects[1..BATCH]);
        assert_eq!(began.elapsed(), Duration::from_secs(1));
    }
}
