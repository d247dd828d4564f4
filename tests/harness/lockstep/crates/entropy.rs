//! Prints what each way to the kernel's generator returns, on threads with the seeds 1, 1, 2 and none.

#[allow(dead_code)]
#[path = "../../../../hosts/sdk/rust/src/entropy.rs"]
mod entropy;

use std::collections::hash_map::RandomState;
use std::hash::{BuildHasher, Hasher};

extern "C" {
    fn getentropy(buffer: *mut u64, size: usize) -> i32;
    fn getrandom(buffer: *mut u64, size: usize, flags: u32) -> isize;
    fn syscall(number: i64, ...) -> i64;
}

const SYS_GETRANDOM: i64 = [278, 318][cfg!(target_arch = "x86_64") as usize];

fn draw(seed: Option<u64>) {
    seed.into_iter().for_each(entropy::seed_thread);
    let mut drawn = [RandomState::new().build_hasher().finish(), 0, 0, 0];
    // SAFETY: Each buffer has 8 bytes, and no system call has the number -1.
    unsafe {
        assert_eq!(getentropy(&mut drawn[1], 8), 0);
        assert_eq!(getrandom(&mut drawn[2], 8, 0), 8);
        assert_eq!(syscall(SYS_GETRANDOM, &mut drawn[3], 8usize, 0usize), 8);
        assert_eq!(syscall(-1), -1);
    }
    let error = std::io::Error::last_os_error();
    assert_eq!(error.kind(), std::io::ErrorKind::Unsupported);
    println!("{drawn:?}");
}

fn main() {
    for seed in [Some(1), Some(1), Some(2), None, None] {
        std::thread::spawn(move || draw(seed)).join().unwrap();
    }
}
