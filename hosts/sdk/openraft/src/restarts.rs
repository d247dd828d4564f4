//! Graceful shutdowns and storage errors. After either, openraft starts again on the same stores.

use std::cell::Cell;
use std::fmt::Display;
use std::io;
use std::time::Duration;

use squall_host::{now, random};

const FAIL_ONE_IN: u64 = 8;

thread_local! {
    static FAILING_UNTIL: Cell<Duration> = const { Cell::new(Duration::ZERO) };
    /// Whether the current instance of openraft was given a reason to stop.
    static MAY_STOP: Cell<bool> = const { Cell::new(false) };
}

/// Fails at random during the action `store_error`. This crate calls it before each write. Call it
/// in your log reader and snapshot builder too, where they could fail without any effect.
pub fn store_error() -> io::Result<()> {
    if now() < FAILING_UNTIL.get() && random() % FAIL_ONE_IN == 0 {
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
