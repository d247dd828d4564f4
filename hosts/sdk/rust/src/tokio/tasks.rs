//! Finds where tasks wait, in the replay that Squall inspects. A suspended future has no stack. But
//! when it is polled again, the innermost future clones the waker, and that call has one.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::task::{Context, RawWaker, RawWakerVTable, Waker};
use std::time::Duration;

use crate::{effect, json, life, now, stack};

thread_local! {
    /// Each waiting task by its address, with the time of its latest poll.
    static TASKS: RefCell<BTreeMap<usize, (Duration, Waker)>> = RefCell::default();
    static CAPTURED: Cell<Option<String>> = const { Cell::new(None) };
    static REPORTING: Cell<bool> = const { Cell::new(false) };
}

static CAPTURING: RawWakerVTable = RawWakerVTable::new(capture, |_| {}, |_| {}, |_| {});

fn capture(_: *const ()) -> RawWaker {
    CAPTURED.with(|captured| captured.set(Some(stack::capture())));
    RawWaker::new(std::ptr::null(), &CAPTURING)
}

/// Wakes all tasks, so that each reports itself. The node cannot continue afterwards.
pub fn begin_report() {
    REPORTING.with(|reporting| reporting.set(true));
    TASKS.with(|tasks| {
        tasks
            .borrow()
            .values()
            .for_each(|task| task.1.wake_by_ref())
    });
}

pub fn reporting() -> bool {
    REPORTING.with(Cell::get)
}

/// Calls `poll`, which returns whether the task has to wait.
pub fn observe(id: usize, context: &mut Context, poll: impl FnOnce(&mut Context) -> bool) {
    if !life::is_replay() {
        poll(context);
        return;
    }
    let known = TASKS.with(|tasks| tasks.borrow_mut().remove(&id));
    if !reporting() {
        if poll(context) {
            TASKS.with(|tasks| {
                tasks
                    .borrow_mut()
                    .insert(id, (now(), context.waker().clone()))
            });
        }
        return;
    }
    // SAFETY: The functions of the table ignore their pointer.
    let waker = unsafe { Waker::from_raw(RawWaker::new(std::ptr::null(), &CAPTURING)) };
    poll(&mut Context::from_waker(&waker));
    if let (Some((since, _)), Some(stack)) = (known, CAPTURED.with(Cell::take)) {
        let waited = now().saturating_sub(since).as_millis() as u64;
        effect("task", json!({"waited_ms": waited, "stack": stack}));
    }
}
