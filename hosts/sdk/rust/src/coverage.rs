//! Writes LCOV for `squall compare`, from the table that hosts/sdk/rust_coverage.py describes.

use std::error::Error;
use std::fmt::Write;
use std::fs::{self, File};
use std::os::raw::c_char;
use std::os::unix::fs::FileExt;

extern "C" {
    fn __llvm_profile_set_filename(name: *const c_char);
    fn __llvm_profile_begin_counters() -> *const i64;
    fn __llvm_profile_end_counters() -> *const i64;
}

/// The runtime would otherwise leave a file in the working directory when the process exits.
pub fn discard() {
    // SAFETY: The name is terminated, and the runtime copies it.
    unsafe { __llvm_profile_set_filename("/dev/null\0".as_ptr().cast()) }
}

pub fn write(directory: &str) -> Result<(), Box<dyn Error>> {
    // SAFETY: These are the ends of one array, and all nodes have stopped.
    let counters = unsafe {
        let first = __llvm_profile_begin_counters();
        std::slice::from_raw_parts(
            first,
            __llvm_profile_end_counters().offset_from(first) as usize,
        )
    };
    let mut lcov = String::new();
    for row in read_table()?.lines() {
        match row.split_once(',').filter(|_| row.starts_with("DA:")) {
            Some((line, sums)) => {
                let count = sums
                    .split('|')
                    .map(|sum| evaluate(sum, counters))
                    .fold(0, i64::max);
                writeln!(lcov, "{line},{count}")?;
            }
            None => writeln!(lcov, "{row}")?,
        }
    }
    Ok(fs::write(format!("{directory}/lcov"), lcov)?)
}

fn read_table() -> Result<String, Box<dyn Error>> {
    let (program, mut size) = (File::open("/proc/self/exe")?, [0; 8]);
    let end = program.metadata()?.len() - 8;
    program.read_exact_at(&mut size, end)?;
    let size = u64::from_le_bytes(size);
    let start = end.checked_sub(size).filter(|_| size > 0);
    let start = start.ok_or("the program has no table of its counters")?;
    let mut table = vec![0; size as usize];
    program.read_exact_at(&mut table, start)?;
    Ok(String::from_utf8(table)?)
}

fn evaluate(sum: &str, counters: &[i64]) -> i64 {
    let term = |(sign, place): (&str, &str)| {
        let count = counters[place.parse::<usize>().expect("a sign precedes a number")];
        if sign == "+" {
            count
        } else {
            -count
        }
    };
    let places = sum.split(['+', '-']).skip(1);
    sum.matches(['+', '-']).zip(places).map(term).sum()
}
