//! Seeded random numbers, also for the keys of `HashMap`.
//!
//! The standard library takes those keys from `getrandom`, once per thread. This module replaces
//! that function, so the order of a map depends only on the seed and history of its own node. It
//! also replaces `getentropy` and `syscall`, the other ways to the kernel's generator.

use std::cell::RefCell;
use std::fs::File;
use std::io::Read;

/// SplitMix64.
pub struct Generator(pub u64);

impl Generator {
    pub fn draw(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let bits = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        bits ^ (bits >> 31)
    }

    pub fn below(&mut self, limit: u64) -> u64 {
        self.draw() % limit.max(1)
    }
}

thread_local!(static SYSTEM: RefCell<Option<Generator>> = const { RefCell::new(None) });

/// Must precede the thread's first `HashMap`.
pub fn seed_thread(seed: u64) {
    SYSTEM.with(|system| system.replace(Some(Generator(seed))));
    // The keys are drawn now, because a lazy global draws only in the first node of a process.
    let _ = std::collections::hash_map::RandomState::new();
}

/// Threads without a node still get the kernel's random numbers.
#[no_mangle]
unsafe extern "C" fn getrandom(buffer: *mut u8, size: usize, _flags: u32) -> isize {
    if size == 0 {
        return 0;
    }
    // SAFETY: The caller provides `size` writable bytes, which the first statement initializes.
    buffer.write_bytes(0, size);
    let bytes = std::slice::from_raw_parts_mut(buffer, size);
    let filled = SYSTEM.with(|system| match &mut *system.borrow_mut() {
        Some(generator) => {
            bytes.fill_with(|| generator.below(256) as u8);
            Ok(())
        }
        None => File::open("/dev/urandom")?.read_exact(bytes),
    });
    filled.map_or(-1, |()| size as isize)
}

#[no_mangle]
unsafe extern "C" fn getentropy(buffer: *mut u8, size: usize) -> i32 {
    getrandom(buffer, size, 0).min(0) as i32
}

/// The crate `getrandom` before 0.3, and so `rand` before 0.9, calls `syscall` instead. On these
/// processors, Linux passes variadic integers like fixed ones.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
#[cfg(not(target_feature = "crt-static"))]
#[cfg(any(target_arch = "x86_64", target_arch = "aarch64"))]
#[no_mangle]
unsafe extern "C" fn syscall(number: i64, a: i64, b: i64, c: i64, d: i64, e: i64, f: i64) -> i64 {
    use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
    extern "C" {
        fn dlsym(handle: isize, name: *const u8) -> usize;
    }
    const RTLD_NEXT: isize = -1;
    const SYS_GETRANDOM: i64 = [278, 318][cfg!(target_arch = "x86_64") as usize];
    // A lock would call this function.
    static ORIGINAL: AtomicUsize = AtomicUsize::new(0);

    if number == SYS_GETRANDOM {
        return getrandom(a as *mut u8, b as usize, c as u32) as i64;
    }
    if ORIGINAL.load(Relaxed) == 0 {
        ORIGINAL.store(dlsym(RTLD_NEXT, b"syscall\0".as_ptr()), Relaxed);
    }
    // SAFETY: This is the type of the C library's function.
    let original: Option<unsafe extern "C" fn(i64, ...) -> i64> =
        std::mem::transmute(ORIGINAL.load(Relaxed));
    original.expect("the C library has syscall")(number, a, b, c, d, e, f)
}
