//! Distinguishes an unresponsive server from a proxy that loses multiplexed streams, by repeating
//! the query on a dedicated port-forward.

use std::time::Duration;

use crate::cluster::server::access::Access;
use crate::cluster::server::stream::Stream;
use crate::zookeeper::four_letter::ask::Silence;
use crate::zookeeper::four_letter::ask::ask;
use crate::zookeeper::four_letter::word::Word;

/// A server's response to a four-letter word.
type Said = Result<Vec<u8>, Silence>;

/// Returns the response to `srvr`, and whether it came over `shared`. After `patience`, the query
/// is also sent on a dedicated stream. Both run concurrently, so an unresponsive server costs no
/// extra time.
pub(super) async fn srvr(
    server: &Access<'_>,
    shared: Box<dyn Stream>,
    patience: Option<Duration>,
) -> (Said, bool) {
    let deadline = server.deadline();
    let alone = async {
        tokio::time::sleep(patience?).await;
        let said = ask(server.client().await.ok()?, Word::Srvr, deadline).await;
        is_answer(&said).then_some(said)
    };
    tokio::select! {
        biased;
        said = ask(shared, Word::Srvr, deadline) => (said, true),
        Some(said) = alone => {
            server.stop_multiplexing();
            (said, false)
        }
    }
}

/// Stops multiplexing if a shared stream failed or stayed silent, and the server then answered `alone`. A stream that the server
/// closed does not count: it does that when an address has too many connections.
pub(super) fn compare(server: &Access<'_>, shared: &Silence, alone: &Said) {
    if matches!(shared, Silence::TimedOut | Silence::Broken(_)) && is_answer(alone) {
        server.stop_multiplexing();
    }
}

fn is_answer(said: &Said) -> bool {
    matches!(
        said,
        Ok(_) | Err(Silence::NotServing | Silence::NotWhitelisted)
    )
}
