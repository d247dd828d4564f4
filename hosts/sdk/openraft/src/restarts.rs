//! Graceful shutdowns, and slow or failing stores. After a stop, openraft starts on the same stores.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::io;
use std::panic::Location;
use std::time::Duration;

use squall_host::tokio::{preempt, sleep};
use squall_host::{now, random, Start};

const FAIL_ONE_IN: u64 = 8;

thread_local! {
    static FAILING_UNTIL: Cell<Duration> = const { Cell::new(Duration::ZERO) };
    /// Whether the current instance of openraft was given a reason to stop.
    static MAY_STOP: Cell<bool> = const { Cell::new(false) };
    static SLOW: Cell<bool> = const { Cell::new(false) };
    /// With `flaky_store`, the earliest time of the next error, and the longest election timeout.
    static FLAKY: Cell<Option<(Duration, Duration)>> = const { Cell::new(None) };
    static LAST_CALLS: RefCell<BTreeMap<&'static Location<'static>, Duration>> = RefCell::default();
}

pub fn begin(start: &Start) {
    SLOW.set(start.flag("slow_calls"));
    let timeout = start.timing("election_max_ms");
    let flaky = start.flag("store_errors") && start.flag("flaky_store");
    FLAKY.set(flaky.then_some((now() + timeout, timeout)));
}

/// With `slow_calls`, other tasks may run during any call that openraft awaits.
pub async fn linger() {
    match SLOW.get().then(|| random() % 8) {
        Some(0) => sleep(Duration::from_millis(random() % 8)).await,
        Some(_) => preempt().await,
        None => {}
    }
}

/// Only the first call of its kind for a while can fail, so that frequent calls hide no rare one.
fn flakes(place: &'static Location<'static>) -> Option<()> {
    let (earliest, timeout) = FLAKY.get()?;
    let last = LAST_CALLS.with_borrow_mut(|all| all.insert(place, now()));
    let rare = now() >= earliest && last.is_none_or(|last| now() > last + 2 * timeout);
    (rare && random() % FAIL_ONE_IN == 0).then(|| FLAKY.set(Some((now() + 15 * timeout, timeout))))
}

/// Fails at random with `flaky_store`, or during the action `store_error`. This crate calls it before
/// each write. Call it in your log reader and snapshot builder too, where failing has no effect.
#[track_caller]
pub fn store_error() -> io::Result<()> {
    let provoked = now() < FAILING_UNTIL.get() && random() % FAIL_ONE_IN == 0;
    if provoked || flakes(Location::caller()).is_some() {
        allow_stop(true);
        return Err(io::Error::other("injected by Squall"));
    }
    Ok(())
}

pub fn fail_stores_for(period: Duration) {
    FAILING_UNTIL.set(now() + period);
}

pub fn allow_stop(allowed: bool) {
    MAY_STOP.set(allowed);
}

/// A fatal error is no panic, so this makes an unprovoked one fail `no-crash`.
pub fn check_stop(event: &str, error: impl Display) {
    assert!(MAY_STOP.get(), "openraft {event}: {error}");
}
