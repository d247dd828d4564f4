//! Writes LCOV for `squall compare`. hosts/sdk/build-rust supplies the counters and the tools.

use std::error::Error;
use std::ffi::CString;
use std::fs;
use std::os::raw::c_char;
use std::process::{Command, Stdio};

extern "C" {
    fn __llvm_profile_set_filename(name: *const c_char);
    fn __llvm_profile_write_file() -> i32;
}

/// The runtime would otherwise leave a file in the working directory when the process exits.
pub fn discard() {
    // SAFETY: The name is terminated, and the runtime copies it.
    unsafe { __llvm_profile_set_filename("/dev/null\0".as_ptr().cast()) }
}

pub fn write(directory: &str) -> Result<(), Box<dyn Error>> {
    let (raw, indexed) = (format!("{directory}/raw"), format!("{directory}/indexed"));
    let name = CString::new(raw.as_str())?;
    // SAFETY: As above, and all nodes have stopped.
    let status = unsafe {
        __llvm_profile_set_filename(name.as_ptr());
        __llvm_profile_write_file()
    };
    discard();
    if status != 0 {
        return Err(format!("cannot write {raw}").into());
    }
    run(Command::new(env!("SQUALL_LLVM_PROFDATA"))
        .args(["merge", "--sparse", "--output", &indexed, &raw]))?;
    let lcov = run(Command::new(env!("SQUALL_LLVM_COV"))
        .args(["export", "--format=lcov", "--num-threads=1"])
        .args(["--skip-functions", "--skip-branches"])
        // Each crate would otherwise put its own directory before the relative names.
        .args(["--compilation-dir=.", "--ignore-filename-regex=^/"])
        .args(["--instr-profile", &indexed])
        .arg(std::env::current_exe()?))?;
    fs::write(format!("{directory}/lcov"), lcov)?;
    Ok(fs::remove_file(raw).and(fs::remove_file(indexed))?)
}

/// Returns the output of a tool only if it succeeds, because partial counts would mislead.
fn run(tool: &mut Command) -> Result<Vec<u8>, String> {
    let problem = match tool.stderr(Stdio::inherit()).output() {
        Ok(done) if done.status.success() => return Ok(done.stdout),
        Ok(done) => done.status.to_string(),
        Err(problem) => problem.to_string(),
    };
    Err(format!("{:?} failed: {problem}", tool.get_program()))
}
