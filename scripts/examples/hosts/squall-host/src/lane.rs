//! A thread that lends its stack and its thread-local state.
//!
//! A switch between threads costs as much as a whole step. So where the processor allows it, the
//! thread keeps waiting, and the caller runs each job in its place.

use std::io;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Condvar, Mutex};
use std::thread::{self, JoinHandle};

type Job<'a> = &'a mut (dyn FnMut() + Send);

/// Any other order is the address of a [`Job`].
const IDLE: usize = 0;
const START: usize = 1;
const STOP: usize = 2;

/// The waiting thread keeps this much of its stack, for itself and for signal handlers.
const RESERVED_STACK: usize = 64 << 10;

#[derive(Default)]
struct Shared {
    /// The thread cannot wait with `thread::park`, because its jobs may use that too.
    order: Mutex<usize>,
    changed: Condvar,
    /// The top of the stack that jobs may use, and the thread pointer, which is 0 if unavailable.
    stack: AtomicUsize,
    locals: AtomicUsize,
}

impl Shared {
    /// Releases the lock only while it waits, so whoever sees `IDLE` may borrow the thread.
    fn obey(&self) {
        let mut order = self.order.lock().expect("no job unwinds");
        loop {
            match *order {
                IDLE => {
                    order = self.changed.wait(order).expect("no job unwinds");
                    continue;
                }
                START => {
                    let here = 0u8;
                    let top = &here as *const u8 as usize - RESERVED_STACK;
                    self.stack.store(top & !15, SeqCst);
                    self.locals.store(processor::thread_pointer(), SeqCst);
                }
                STOP => return,
                // SAFETY: `run` waits until the order is done.
                job => unsafe { call(job) },
            }
            *order = IDLE;
            self.changed.notify_all();
        }
    }
}

pub struct Lane(Arc<Shared>, JoinHandle<()>);

impl Lane {
    pub fn spawn(name: &str) -> io::Result<Lane> {
        let shared = Arc::<Shared>::default();
        let own = shared.clone();
        let builder = thread::Builder::new().name(name.into()).stack_size(8 << 20);
        let lane = Lane(shared, builder.spawn(move || own.obey())?);
        lane.order(START);
        lane.wait();
        Ok(lane)
    }

    /// The job must not unwind.
    pub fn run<T: Send>(&mut self, job: impl FnOnce() -> T + Send) -> T {
        let (mut job, mut result) = (Some(job), None);
        let mut job: Job = &mut || result = job.take().map(|job| job());
        let job = &mut job as *mut Job as usize;
        match (self.0.locals.load(SeqCst), self.0.stack.load(SeqCst)) {
            (0, _) => {
                self.order(job);
                self.wait();
            }
            // SAFETY: An idle thread only waits, which changes neither that stack nor its locals.
            (locals, stack) => unsafe { processor::squall_call_on(job, call, locals, stack) },
        }
        result.expect("the job has run")
    }

    /// Returns after the destructors of the thread-local state.
    pub fn stop(self) {
        self.order(STOP);
        self.1.join().expect("no job unwinds");
    }

    fn order(&self, order: usize) {
        *self.0.order.lock().expect("no job unwinds") = order;
        self.0.changed.notify_all();
    }

    fn wait(&self) {
        let order = self.0.order.lock().expect("no job unwinds");
        drop(self.0.changed.wait_while(order, |order| *order != IDLE));
    }
}

type Call = unsafe extern "C" fn(usize);

unsafe extern "C" fn call(job: usize) {
    (*(job as *mut Job))()
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod processor {
    extern "C" {
        fn getauxval(kind: u64) -> u64;
        pub fn squall_call_on(job: usize, call: super::Call, locals: usize, stack: usize);
    }

    // A backtrace ends here, because the caller's frames are on another stack.
    std::arch::global_asm!(
        ".pushsection .text; .globl squall_call_on; squall_call_on:",
        ".cfi_startproc; .cfi_undefined rip",
        "push rbp; push rbx; mov rbp, rsp; rdfsbase rbx",
        "wrfsbase rdx; mov rsp, rcx; call rsi",
        "wrfsbase rbx; mov rsp, rbp; pop rbx; pop rbp; ret",
        ".cfi_endproc; .popsection",
    );

    pub fn thread_pointer() -> usize {
        const AT_HWCAP2: u64 = 26;
        const FSGSBASE: u64 = 2;
        let mut pointer = 0;
        // SAFETY: The kernel has enabled the instruction, which only reads a register.
        unsafe {
            if getauxval(AT_HWCAP2) & FSGSBASE != 0 {
                std::arch::asm!("rdfsbase {}", out(reg) pointer);
            }
        }
        pointer
    }
}

#[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
mod processor {
    pub unsafe fn squall_call_on(_: usize, _: super::Call, _: usize, _: usize) {
        unreachable!("there is no thread pointer")
    }

    pub fn thread_pointer() -> usize {
        0
    }
}
