//! Holds a session with many ephemeral znodes across server restarts, until SIGTERM.

use std::time::Duration;

use kubectl_zk::testing::Batch;
use kubectl_zk::testing::CreateMode;
use tokio::signal::unix::SignalKind;
use tokio::signal::unix::signal;
use tokio::time::sleep;

use crate::client::Client;
use crate::fill::create;

/// The number of znodes per request.
const AT_ONCE: u32 = 500;

/// A client whose test has failed ends by itself after this time.
const LONGEST: Duration = Duration::from_secs(900);

/// Creates `path` with so many ephemeral children whose names have `length` characters, and closes the session at TERM.
pub(crate) async fn hold(
    mut client: Client,
    path: &str,
    count: u32,
    length: usize,
) -> Result<String, String> {
    let mut term = signal(SignalKind::terminate()).map_err(|error| error.to_string())?;
    let mut batch = Batch::default();
    create(&mut batch, path, &[], CreateMode::Persistent);
    for number in 1..=count {
        let child = format!("{path}/{number:0length$}");
        create(&mut batch, &child, &[], CreateMode::Ephemeral);
        if number == count || number.is_multiple_of(AT_ONCE) {
            let batch = std::mem::take(&mut batch);
            match client.session().await.multi(&batch).await {
                Ok(None) => {}
                other => return Err(format!("node {number}: {other:?}")),
            }
        }
    }
    let keep_alive = async {
        loop {
            let answer = client.session().await.exists(path).await;
            if let Err(why) = answer {
                client.leave(&why);
            }
            tokio::select! {
                _ = term.recv() => break,
                () = sleep(Duration::from_secs(1)) => {}
            }
        }
    };
    let kept = tokio::time::timeout(LONGEST, keep_alive).await;
    kept.map_err(|_| "it was never told to close".to_owned())?;
    client.close().await;
    Ok(format!("held {count} nodes"))
}
