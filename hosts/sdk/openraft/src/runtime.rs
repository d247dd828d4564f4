use std::future::Future;
use std::io;
use std::time::Duration;

use openraft::{AsyncRuntime, Instant, TokioInstant, TokioRuntime as Tokio};
use squall_host::tokio::{gate, sleep, spawn, timeout, Timed};

/// openraft's tokio runtime, except that Squall reorders and stalls its tasks, and knows its timers.
#[derive(Debug)]
pub struct Runtime;

impl AsyncRuntime for Runtime {
    type JoinError = tokio::task::JoinError;
    type JoinHandle<T: Send + 'static> = tokio::task::JoinHandle<T>;
    type Sleep = Timed<tokio::time::Sleep>;
    type Instant = TokioInstant;
    type TimeoutError = tokio::time::error::Elapsed;
    type Timeout<R, T: Future<Output = R> + Send> = Timed<tokio::time::Timeout<T>>;
    type ThreadLocalRng = <Tokio as AsyncRuntime>::ThreadLocalRng;
    type Mpsc = <Tokio as AsyncRuntime>::Mpsc;
    type Watch = <Tokio as AsyncRuntime>::Watch;
    type Oneshot = <Tokio as AsyncRuntime>::Oneshot;
    type Mutex<T: Send + 'static> = <Tokio as AsyncRuntime>::Mutex<T>;

    fn spawn<T: Future<Output: Send> + Send + 'static>(task: T) -> Self::JoinHandle<T::Output> {
        spawn(task)
    }

    /// A real thread would not repeat.
    async fn spawn_blocking<F, T>(work: F) -> io::Result<T>
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        gate("storage").await;
        Ok(work())
    }

    fn sleep(duration: Duration) -> Self::Sleep {
        sleep(duration)
    }

    fn sleep_until(end: TokioInstant) -> Self::Sleep {
        sleep(end.saturating_duration_since(TokioInstant::now()))
    }

    fn timeout<R, F: Future<Output = R> + Send>(limit: Duration, task: F) -> Self::Timeout<R, F> {
        timeout(limit, task)
    }

    fn timeout_at<R, F: Future<Output = R> + Send>(
        end: TokioInstant,
        task: F,
    ) -> Self::Timeout<R, F> {
        timeout(end.saturating_duration_since(TokioInstant::now()), task)
    }

    fn is_panic(error: &Self::JoinError) -> bool {
        error.is_panic()
    }

    fn thread_rng() -> Self::ThreadLocalRng {
        Tokio::thread_rng()
    }

    fn new(_threads: usize) -> Self {
        Runtime
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, _task: F) -> T {
        panic!("fatal error: squall: a node cannot block on a future; await it")
    }
}
