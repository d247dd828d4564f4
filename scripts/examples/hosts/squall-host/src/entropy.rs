//! Seeded random numbers, also for the keys of `HashMap`.
//!
//! The standard library takes those keys from `getrandom`, once per thread. This module replaces
//! that function, so the order of a map depends only on the seed and history of its own node.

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
