//! Values that hold for a whole verb, such as the flags that its suggested commands need.
//!
//! Messages arise in every layer, also in conversions between types.
//! So these values are not passed down, but set while the verb's future is being polled.

use std::cell::RefCell;
use std::future::poll_fn;

/// Exchanges a value with the current one, which its module keeps in a thread-local variable.
type Swap<T> = fn(&RefCell<T>);

/// Makes this value the current one while `work` runs. Concurrent work keeps its own.
pub(crate) fn scoped<T, F: Future>(
    swap: Swap<T>,
    value: T,
    work: F,
) -> impl Future<Output = F::Output> {
    let (value, mut work) = (RefCell::new(value), Box::pin(work));
    poll_fn(move |task| {
        swap(&value);
        let poll = work.as_mut().poll(task);
        swap(&value);
        poll
    })
}

/// Like `scoped`, for a function.
pub(super) fn during<T, R>(swap: Swap<T>, value: T, work: impl FnOnce() -> R) -> R {
    let value = RefCell::new(value);
    swap(&value);
    let result = work();
    swap(&value);
    result
}
