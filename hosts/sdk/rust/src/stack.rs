//! Stacks for the step that Squall inspects. They have only addresses, which Squall looks up in the
//! program's debug information. Rust 1.63 lacks `std::backtrace`.

use std::ffi::c_void;
use std::fmt::Write;

extern "C" {
    fn _Unwind_Backtrace(
        visit: extern "C" fn(*mut c_void, *mut c_void) -> i32,
        state: *mut c_void,
    ) -> i32;
    fn _Unwind_GetIP(context: *mut c_void) -> usize;
    static __executable_start: u8;
    static etext: u8;
}

const FRAMES_MAX: usize = 60;

extern "C" fn add_frame(context: *mut c_void, state: *mut c_void) -> i32 {
    const CONTINUE: i32 = 0;
    const END: i32 = 5;
    // SAFETY: `capture` passes its own vector, and the unwinder a valid context.
    let (addresses, address) =
        unsafe { (&mut *state.cast::<Vec<usize>>(), _Unwind_GetIP(context)) };
    addresses.push(address);
    if addresses.len() < FRAMES_MAX {
        CONTINUE
    } else {
        END
    }
}

/// Returns the frames of the caller that lie in a position-independent program, innermost first.
pub fn capture() -> String {
    let mut addresses = Vec::<usize>::new();
    // SAFETY: The vector outlives the call, and only the addresses of the linker's symbols are used.
    let code = unsafe {
        _Unwind_Backtrace(add_frame, std::ptr::addr_of_mut!(addresses).cast());
        std::ptr::addr_of!(__executable_start) as usize..std::ptr::addr_of!(etext) as usize
    };
    let program = std::env::current_exe().unwrap_or_default();
    let mut text = String::new();
    addresses.retain(|address| code.contains(address));
    for (number, address) in addresses.iter().enumerate() {
        // A return address may already belong to the next line.
        let offset = address - code.start - 1;
        let _ = writeln!(text, "  #{number} ? ({}+{offset:#x})", program.display());
    }
    text
}
