//! What ends a wait from outside: its deadline, or a signal. Must not know what is waited for.

use std::time::Duration;

#[cfg(unix)]
use futures::FutureExt as _;

/// Why the loop ended before it was done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Ended {
    /// The deadline passed.
    #[error("it was not done within {0:?}")]
    Deadline(Duration),
    /// Ctrl-C.
    #[error("interrupted")]
    Interrupted,
    /// TERM.
    #[error("terminated")]
    Terminated,
}

/// Waits for a signal that wants us to end.
#[cfg(unix)]
pub async fn signal() -> Ended {
    let Some([mut interrupt, mut terminate]) = listeners() else {
        return std::future::pending().await;
    };
    if let Some(ended) = missed() {
        return ended;
    }
    let ended = tokio::select! {
        _ = interrupt.recv() => Ended::Interrupted,
        _ = terminate.recv() => Ended::Terminated,
    };
    // It is heard now.
    missed();
    ended
}

/// Waits for a signal that wants us to end.
#[cfg(not(unix))]
pub async fn signal() -> Ended {
    drop(tokio::signal::ctrl_c().await);
    Ended::Interrupted
}

#[cfg(unix)]
fn listeners() -> Option<[tokio::signal::unix::Signal; 2]> {
    use tokio::signal::unix;
    let [interrupt, terminate] =
        [unix::SignalKind::interrupt(), unix::SignalKind::terminate()].map(unix::signal);
    Some([interrupt.ok()?, terminate.ok()?])
}

/// A signal that came between two waits. After the first wait, it no longer ends the process by itself.
#[cfg(unix)]
fn missed() -> Option<Ended> {
    static KEPT: std::sync::Mutex<Option<[tokio::signal::unix::Signal; 2]>> =
        std::sync::Mutex::new(None);
    let mut kept = KEPT.lock().ok()?;
    *kept = kept.take().or_else(listeners);
    let came = kept.as_mut()?.each_mut().map(|it| {
        tokio::task::unconstrained(it.recv())
            .now_or_never()
            .is_some()
    });
    match came {
        [true, _] => Some(Ended::Interrupted),
        [_, true] => Some(Ended::Terminated),
        _ => None,
    }
}
