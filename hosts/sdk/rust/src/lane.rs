//! A thread that lends its stack and its thread-local state.
//!
//! A switch between threads costs as much as a whole step. So where the processor allows it, the
//! thread stays parked, and the caller runs each job in its place.

use std::io;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::Arc;
use std::thread::{self, JoinHandle};

type Job<'a> = &'a mut (dyn FnMut() + Send);

/// Any other order is the address of a [`Job`].
const IDLE: usize = 0;
const START: usize = 1;
const STOP: usize = 2;

/// The parked thread keeps this much of its stack, for itself and for signal handlers.
const RESERVED_STACK: usize = 64 << 10;

#[derive(Default)]
struct Shared {
    order: AtomicUsize,
    /// The top of the stack that jobs may use, and the thread pointer, which is 0 if unavailable.
    stack: AtomicUsize,
    locals: AtomicUsize,
}

pub struct Lane(Arc<Shared>, JoinHandle<()>);

impl Lane {
    /// All other calls must come from the same thread.
    pub fn spawn(name: &str) -> io::Result<Lane> {
        let (shared, owner) = (Arc::<Shared>::default(), thread::current());
        shared.order.store(START, SeqCst);
        let own = shared.clone();
        let builder = thread::Builder::new().name(name.into()).stack_size(8 << 20);
        let thread = builder.spawn(move || loop {
            match own.order.load(SeqCst) {
                IDLE => {
                    thread::park();
                    continue;
                }
                START => {
                    let here = 0u8;
                    let top = &here as *const u8 as usize - RESERVED_STACK;
                    own.stack.store(top & !15, SeqCst);
                    own.locals.store(processor::thread_pointer(), SeqCst);
                }
                STOP => return,
                // SAFETY: `run` waits until the order is done.
                job => unsafe { call(job) },
            }
            own.order.store(IDLE, SeqCst);
            owner.unpark();
        })?;
        let lane = Lane(shared, thread);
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
            // SAFETY: An idle thread only parks, which changes neither that stack nor its locals.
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
        self.0.order.store(order, SeqCst);
        self.1.thread().unpark();
    }

    fn wait(&self) {
        while self.0.order.load(SeqCst) != IDLE {
            thread::park();
        }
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
