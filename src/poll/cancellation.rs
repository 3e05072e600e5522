//! Cancels a wait at its deadline or on a signal: Ctrl-C (SIGINT) or SIGTERM.

use std::time::Duration;

#[cfg(unix)]
use futures::FutureExt as _;

/// The reason why a wait was cancelled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Ended {
    /// The deadline passed.
    #[error("timed out after {0:?}")]
    Deadline(Duration),
    /// Ctrl-C.
    #[error("interrupted")]
    Interrupted,
    /// SIGTERM.
    #[error("terminated")]
    #[cfg_attr(not(unix), expect(dead_code, reason = "only Unix has SIGTERM"))]
    Terminated,
}

/// Waits for SIGINT or SIGTERM.
#[cfg(unix)]
pub(crate) async fn signal() -> Ended {
    let Some([mut interrupt, mut terminate]) = listeners() else {
        return std::future::pending().await;
    };
    if let Some(ended) = take_pending_signal() {
        return ended;
    }
    let ended = tokio::select! {
        _ = interrupt.recv() => Ended::Interrupted,
        _ = terminate.recv() => Ended::Terminated,
    };
    // Consume the signal, so that the next wait does not see it again.
    take_pending_signal();
    ended
}

/// Waits for Ctrl-C.
#[cfg(not(unix))]
pub(crate) async fn signal() -> Ended {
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

/// Takes a signal that arrived between two waits. After the first wait, signals no longer terminate
/// the process by default.
#[cfg(unix)]
fn take_pending_signal() -> Option<Ended> {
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

/// Runs `work` until it ends or a signal arrives.
pub(crate) async fn interruptible<T, E: From<Ended>>(
    work: impl Future<Output = Result<T, E>>,
) -> Result<T, E> {
    tokio::select! {
        result = work => result,
        ended = signal() => Err(ended.into()),
    }
}
