//! Writes LCOV for `squall compare`. hosts/sdk/build-rust supplies the counters and the tools.

use std::ffi::CString;
use std::fs::File;
use std::io;
use std::os::raw::c_char;
use std::process::Command;

extern "C" {
    fn __llvm_profile_set_filename(name: *const c_char);
    fn __llvm_profile_write_file() -> i32;
}

/// The runtime would otherwise leave a file in the working directory when the process exits.
pub fn discard() {
    // SAFETY: The name is terminated, and the runtime copies it.
    unsafe { __llvm_profile_set_filename("/dev/null\0".as_ptr().cast()) }
}

pub fn write(directory: &str) -> io::Result<()> {
    let (raw, indexed) = (format!("{directory}/raw"), format!("{directory}/indexed"));
    let name = CString::new(raw.as_str())?;
    // SAFETY: As above, and all nodes have stopped.
    unsafe {
        __llvm_profile_set_filename(name.as_ptr());
        __llvm_profile_write_file();
    }
    discard();
    Command::new(env!("SQUALL_LLVM_PROFDATA"))
        .args(["merge", "--sparse", "--output", &indexed, &raw])
        .status()?;
    Command::new(env!("SQUALL_LLVM_COV"))
        .args(["export", "--format=lcov", "--num-threads=1"])
        .args(["--skip-functions", "--skip-branches"])
        // Each crate would otherwise put its own directory before the relative names.
        .args(["--compilation-dir=.", "--ignore-filename-regex=^/"])
        .args(["--instr-profile", &indexed])
        .arg(std::env::current_exe()?)
        .stdout(File::create(format!("{directory}/lcov"))?)
        .status()?;
    std::fs::remove_file(raw).and(std::fs::remove_file(indexed))
}
