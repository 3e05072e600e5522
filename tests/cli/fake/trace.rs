//! Captures the `-v9` trace per thread, and so per test. It is enabled in every test from the first
//! command on, because `tracing` would disable a callsite that another thread reaches without a
//! subscriber.

use std::cell::RefCell;
use std::io;
use std::io::Write;
use std::sync::LazyLock;

use kubectl_zk::testing::traced;
use tracing::Level;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt as _;

thread_local! {
    static TOLD: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

static ON: LazyLock<()> = LazyLock::new(|| {
    let subscriber = tracing_subscriber::fmt()
        .with_max_level(Level::TRACE)
        .with_writer(|| Trace)
        .finish()
        .with(traced(9).unwrap().parse::<Targets>().unwrap());
    tracing::subscriber::set_global_default(subscriber).unwrap();
});

struct Trace;

impl Write for Trace {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        TOLD.with_borrow_mut(|told| told.extend_from_slice(bytes));
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Starts capturing.
pub(crate) fn on() {
    LazyLock::force(&ON);
}

/// Returns this test's trace so far.
pub(crate) fn captured() -> String {
    TOLD.with_borrow(|told| String::from_utf8_lossy(told).into_owned())
}
