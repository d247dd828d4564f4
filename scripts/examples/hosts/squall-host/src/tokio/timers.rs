//! Timers that wake their node exactly when they are due. tokio does not reveal the deadlines of
//! its own timers, so those need the polling of `tick_ms`.

use std::cell::RefCell;
use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use ::tokio::time::{self, Instant, Sleep, Timeout};

use crate::now;

#[derive(Default)]
struct Timers {
    /// When the runtime began, on the node's clock.
    origin: Duration,
    deadlines: Vec<Duration>,
}

thread_local!(static TIMERS: RefCell<Timers> = RefCell::default());

pub fn begin() {
    TIMERS.with(|timers| timers.borrow_mut().origin = now());
}

/// Returns the earliest deadline in the future.
pub fn next() -> Option<Duration> {
    let now = now();
    TIMERS.with(|timers| {
        let deadlines = &timers.borrow().deadlines;
        deadlines.iter().copied().filter(|due| *due > now).min()
    })
}

/// Like `tokio::time::sleep`, but exact.
pub fn sleep(duration: Duration) -> Timed<Sleep> {
    Timed::new(duration, time::sleep(duration))
}

/// Like `tokio::time::sleep_until`, but exact.
pub fn sleep_until(deadline: Instant) -> Timed<Sleep> {
    sleep(deadline.saturating_duration_since(Instant::now()))
}

/// Like `tokio::time::timeout`, but exact.
pub fn timeout<F: Future>(limit: Duration, task: F) -> Timed<Timeout<F>> {
    Timed::new(limit, time::timeout(limit, task))
}

/// A future whose node takes a step at its deadline, unless it was dropped.
pub struct Timed<F> {
    future: Pin<Box<F>>,
    due: Duration,
}

impl<F> Timed<F> {
    fn new(delay: Duration, future: F) -> Self {
        let due = TIMERS.with(|timers| {
            let Timers { origin, deadlines } = &mut *timers.borrow_mut();
            // tokio rounds a deadline up to whole milliseconds since its start.
            let nanos = (now() - *origin).saturating_add(delay).as_nanos();
            let millis = u64::try_from((nanos + 999_999) / 1_000_000).unwrap_or(u64::MAX);
            let due = *origin + Duration::from_millis(millis);
            deadlines.push(due);
            due
        });
        let future = Box::pin(future);
        Timed { future, due }
    }
}

impl<F: Future> Future for Timed<F> {
    type Output = F::Output;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context) -> Poll<F::Output> {
        self.future.as_mut().poll(context)
    }
}

impl<F> Drop for Timed<F> {
    fn drop(&mut self) {
        // A timer may be dropped with the thread-local state of a killed node.
        let _ = TIMERS.try_with(|timers| {
            let deadlines = &mut timers.borrow_mut().deadlines;
            let at = deadlines.iter().position(|due| *due == self.due);
            at.map(|at| deadlines.swap_remove(at))
        });
    }
}
