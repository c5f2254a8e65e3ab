//! System calls that the standard library does not offer. The only other unsafe code is in `dnstap::ring`.
//!
//! ```text
//! sockets     open, bind, listen, socket options, socket addresses
//! datagrams   receive and send in batches
//! replies     answer a single datagram later
//! waiting     epoll, poll, eventfd
//! ```
//!
//! Each function is safe to call: every pointer that the kernel gets refers to a value that outlives the call, and is
//! passed with the length of that value.

#![allow(unsafe_code)]

mod datagrams;
mod replies;
mod sockets;
mod waiting;

use std::fs::File;
use std::io;
use std::mem::{MaybeUninit, zeroed};
use std::os::fd::AsRawFd;
use std::ptr::null_mut;

use libc::c_int;

pub use datagrams::Batch;
pub use replies::ReturnPath;
pub use sockets::{
    bound, dropped_datagrams, duplicate, listen, local_port, set_receive_buffer, set_receive_timeout,
};
pub use waiting::{Epoll, Event, Interest, Waker, is_readable, wait_for_any};

/// Converts the return value of a system call.
fn checked(returned: c_int) -> io::Result<c_int> {
    if returned < 0 {
        Err(io::Error::last_os_error())
    } else {
        Ok(returned)
    }
}

/// Repeats a call that was interrupted by a signal.
fn retried(mut call: impl FnMut() -> c_int) -> io::Result<c_int> {
    loop {
        match checked(call()) {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            result => return result,
        }
    }
}

/// Blocks all signals for this thread, and for threads that it starts, until this guard is dropped. Python
/// handles the signals.
pub struct SignalsBlocked(libc::sigset_t);

impl SignalsBlocked {
    /// Blocks the signals.
    pub fn new() -> Self {
        // SAFETY: both sets are local values. The zeroed set is filled before it is used.
        unsafe {
            let mut all_signals = zeroed();
            let mut previous_mask = zeroed();
            libc::sigfillset(&mut all_signals);
            libc::pthread_sigmask(libc::SIG_BLOCK, &all_signals, &mut previous_mask);
            Self(previous_mask)
        }
    }
}

impl Default for SignalsBlocked {
    fn default() -> Self {
        Self::new()
    }
}

impl Drop for SignalsBlocked {
    fn drop(&mut self) {
        // SAFETY: `new` has filled the set.
        unsafe { libc::pthread_sigmask(libc::SIG_SETMASK, &self.0, null_mut()) };
    }
}

/// The seconds since 1970, and the nanoseconds. This takes far fewer instructions than `SystemTime`.
#[inline(always)]
pub fn wall_clock() -> (u64, u32) {
    let mut now = MaybeUninit::uninit();
    // SAFETY: this clock always exists, so the call fills the local value.
    let now = unsafe {
        libc::clock_gettime(libc::CLOCK_REALTIME, now.as_mut_ptr());
        now.assume_init()
    };
    (now.tv_sec as u64, now.tv_nsec as u32)
}

/// Waits for an exclusive lock on the file, which lasts until the file is closed.
pub fn lock_file(file: &File) -> io::Result<()> {
    // SAFETY: no pointers.
    retried(|| unsafe { libc::flock(file.as_raw_fd(), libc::LOCK_EX) }).map(drop)
}

/// The limit of open file descriptors.
pub fn max_descriptors() -> usize {
    // SAFETY: a local value with two plain numbers, for which zero is valid.
    unsafe {
        let mut limit: libc::rlimit = zeroed();
        libc::getrlimit(libc::RLIMIT_NOFILE, &mut limit);
        usize::try_from(limit.rlim_cur).unwrap_or(usize::MAX)
    }
}
