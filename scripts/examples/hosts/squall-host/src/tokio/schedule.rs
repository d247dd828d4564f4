//! Scheduling points and stalls. With one thread, tokio runs tasks in the order in which they wake.
//! At a scheduling point, others may overtake a task, as they would on several threads.

use std::cell::RefCell;
use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use ::tokio::task::JoinHandle;

use super::tasks;
use crate::entropy::Generator;
use crate::{integer, now, random, stalled, Value};

const YIELD_ONE_IN: u64 = 4;
/// A delay is halved up to this often, so that most are far below the limit.
const HALVINGS: u64 = 8;

struct ThreadStall {
    generator: Generator,
    one_in: u64,
    max_ms: u64,
}

thread_local! {
    static STALL: RefCell<Option<ThreadStall>> = const { RefCell::new(None) };
    /// These tasks wake at their deadlines, and whenever a stall begins or ends.
    static WAITING: RefCell<Vec<(Duration, Waker)>> = const { RefCell::new(Vec::new()) };
}

/// Like `tokio::spawn`, with a scheduling point wherever the task starts or resumes.
pub fn spawn<T: Send + 'static>(task: impl Future<Output = T> + Send + 'static) -> JoinHandle<T> {
    let (mut task, mut point) = (Box::pin(task), Point::default());
    let id = std::ptr::addr_of!(*task) as usize;
    ::tokio::spawn(poll_fn(move |context| {
        let mut result = Poll::Pending;
        if tasks::reporting() || point.poll(context).is_ready() {
            tasks::observe(id, context, |context| {
                result = task.as_mut().poll(context);
                result.is_pending()
            });
        }
        result
    }))
}

/// A scheduling point. Syncs and reads from connections include one.
pub async fn preempt() {
    let mut point = Point::default();
    poll_fn(|context| point.poll(context)).await
}

/// Waits while this part of the node is stalled. Await `gate("apply")` before applying an entry.
pub async fn gate(part: &str) {
    poll_fn(|context| wait(part, Duration::MAX, context)).await
}

/// A scheduling point that can be passed repeatedly.
#[derive(Default)]
pub struct Point {
    until: Option<Duration>,
}

impl Point {
    pub fn poll(&mut self, context: &mut Context) -> Poll<()> {
        let arrives = self.until.is_none();
        let until = *self.until.get_or_insert_with(|| now() + delay());
        if arrives && random() % YIELD_ONE_IN == 0 {
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        wait("threads", until, context).map(|()| self.until = None)
    }
}

fn delay() -> Duration {
    STALL
        .with(|stall| {
            let mut stall = stall.borrow_mut();
            let ThreadStall {
                generator,
                one_in,
                max_ms,
            } = stall.as_mut()?;
            let micros = generator.below(max_ms.saturating_mul(1000)) >> generator.below(HALVINGS);
            (generator.below(*one_in) == 0).then_some(Duration::from_micros(micros))
        })
        .unwrap_or_default()
}

fn wait(part: &str, until: Duration, context: &Context) -> Poll<()> {
    if now() >= until || !stalled(part) {
        return Poll::Ready(());
    }
    WAITING.with(|waiting| waiting.borrow_mut().push((until, context.waker().clone())));
    Poll::Pending
}

/// Takes the body of a `stall` message.
pub fn stall(body: &Value) {
    if body["part"] == "threads" {
        let active = (body["on"] == true).then(|| ThreadStall {
            generator: Generator(integer(body, "seed")),
            one_in: integer(body, "one_in"),
            max_ms: integer(body, "max_ms"),
        });
        STALL.with(|stall| stall.replace(active));
    }
    wake_until(Duration::MAX);
}

/// Returns when the next delayed task continues.
pub fn next() -> Option<Duration> {
    WAITING.with(|waiting| waiting.borrow().iter().map(|task| task.0).min())
}

pub fn wake_due() {
    wake_until(now());
}

fn wake_until(time: Duration) {
    for (until, waker) in WAITING.with(RefCell::take) {
        if until <= time {
            waker.wake();
        } else {
            WAITING.with(|waiting| waiting.borrow_mut().push((until, waker)));
        }
    }
}

/// Rust 1.63 lacks `std::future::poll_fn`.
pub fn poll_fn<T>(poll: impl FnMut(&mut Context) -> Poll<T> + Unpin) -> impl Future<Output = T> {
    struct Polled<F>(F);

    impl<T, F: FnMut(&mut Context) -> Poll<T> + Unpin> Future for Polled<F> {
        type Output = T;

        fn poll(mut self: Pin<&mut Self>, context: &mut Context) -> Poll<T> {
            (self.0)(context)
        }
    }

    Polled(poll)
}
