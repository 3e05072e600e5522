//! Distinguishes an unresponsive server from a proxy that loses multiplexed streams, by repeating
//! the query on a dedicated port-forward.

use std::time::Duration;

use crate::cluster::server::access::Access;
use crate::cluster::server::stream::Stream;
use crate::zookeeper::four_letter::query::QueryError;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::word::Word;

/// A server's response to a four-letter word.
type Response = Result<Vec<u8>, QueryError>;

/// Returns the response to `srvr`, and whether it came over `shared`. After `timeout`, the query
/// is also sent on a dedicated stream. Both run concurrently, so an unresponsive server costs no
/// extra time.
pub(super) async fn srvr(
    server: &Access<'_>,
    shared: Box<dyn Stream>,
    timeout: Option<Duration>,
) -> (Response, bool) {
    let deadline = server.deadline();
    let alone = async {
        tokio::time::sleep(timeout?).await;
        let said = query_word(server.client().await.ok()?, Word::Srvr, deadline).await;
        is_answer(&said).then_some(said)
    };
    tokio::select! {
        biased;
        said = query_word(shared, Word::Srvr, deadline) => (said, true),
        Some(said) = alone => {
            server.stop_multiplexing();
            (said, false)
        }
    }
}

/// Stops multiplexing if a shared stream failed or stayed silent, and the server then answered `alone`. A stream that the server
/// closed does not count: it does that when an address has too many connections.
pub(super) fn detect_lost_stream(server: &Access<'_>, shared: &QueryError, alone: &Response) {
    if matches!(shared, QueryError::TimedOut | QueryError::Broken(_)) && is_answer(alone) {
        server.stop_multiplexing();
    }
}

fn is_answer(said: &Response) -> bool {
    matches!(
        said,
        Ok(_) | Err(QueryError::NotServing | QueryError::NotWhitelisted)
    )
}
