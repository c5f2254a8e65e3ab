//! Waits for file descriptors, and wakes waiting threads.

use std::io;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};

use libc::c_int;

use crate::serve::syscalls::{checked, retried};

/// Waits for many descriptors.
pub struct Epoll(OwnedFd);

/// An event of epoll. Its field `u64` has the `number` that was passed to `Epoll::add` for the descriptor.
pub type Event = libc::epoll_event;

/// What to wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Interest {
    /// Data to read.
    pub read: bool,
    /// Space to write.
    pub write: bool,
}

impl Interest {
    /// Data to read.
    pub const READ: Self = Self {
        read: true,
        write: false,
    };

    fn event(self, number: u64) -> Event {
        let read = if self.read { libc::EPOLLIN } else { 0 };
        let write = if self.write { libc::EPOLLOUT } else { 0 };
        Event {
            events: (read | write) as u32,
            u64: number,
        }
    }
}

impl Epoll {
    /// An instance without any descriptors.
    pub fn new() -> io::Result<Self> {
        // SAFETY: no pointers. The returned descriptor is new, and no one else owns it.
        unsafe {
            let raw = checked(libc::epoll_create1(libc::EPOLL_CLOEXEC))?;
            Ok(Self(OwnedFd::from_raw_fd(raw)))
        }
    }

    /// Adds a descriptor. It stays registered until it is closed or removed.
    pub fn add(&self, descriptor: RawFd, number: u64, interest: Interest) -> io::Result<()> {
        self.control(libc::EPOLL_CTL_ADD, descriptor, interest.event(number))
    }

    /// Changes what to wait for.
    pub fn change(&self, descriptor: RawFd, number: u64, interest: Interest) -> io::Result<()> {
        self.control(libc::EPOLL_CTL_MOD, descriptor, interest.event(number))
    }

    /// Removes a descriptor that stays open.
    pub fn remove(&self, descriptor: RawFd) -> io::Result<()> {
        self.control(libc::EPOLL_CTL_DEL, descriptor, Interest::READ.event(0))
    }

    fn control(&self, operation: c_int, descriptor: RawFd, mut event: Event) -> io::Result<()> {
        // SAFETY: `event` lives through the call, which keeps no pointer to it.
        checked(unsafe { libc::epoll_ctl(self.0.as_raw_fd(), operation, descriptor, &mut event) }).map(drop)
    }

    /// Waits up to `milliseconds` (-1: no limit) and returns the numbers of the ready descriptors.
    pub fn wait<'e>(
        &self,
        events: &'e mut [Event],
        milliseconds: c_int,
    ) -> io::Result<impl Iterator<Item = u64> + use<'e>> {
        let events_pointer = events.as_mut_ptr();
        let max_events = events.len() as c_int;
        // SAFETY: `events_pointer` points to `max_events` events that live through the call.
        let count = retried(|| unsafe {
            libc::epoll_wait(self.0.as_raw_fd(), events_pointer, max_events, milliseconds)
        })?;
        Ok(events[..count as usize].iter().map(|event| event.u64))
    }
}

/// Waits until one of the descriptors is readable.
///
/// Unlike an `Epoll`, this registers nothing in the kernel that would make each datagram more expensive.
pub fn wait_for_any<const N: usize>(descriptors: [RawFd; N]) -> io::Result<()> {
    let mut poll_entries = descriptors.map(|fd| libc::pollfd {
        fd,
        events: libc::POLLIN,
        revents: 0,
    });
    // SAFETY: `poll_entries` has N elements and lives through the call.
    retried(|| unsafe { libc::poll(poll_entries.as_mut_ptr(), N as libc::nfds_t, -1) }).map(drop)
}

/// Whether a read from the descriptor would return at once.
pub fn is_readable(descriptor: RawFd) -> io::Result<bool> {
    let mut poll_entry = libc::pollfd {
        fd: descriptor,
        events: libc::POLLIN,
        revents: 0,
    };
    // SAFETY: one entry, which lives through the call.
    retried(|| unsafe { libc::poll(&mut poll_entry, 1, 0) }).map(|ready_count| ready_count > 0)
}

/// An eventfd for waking threads. After `wake` it stays readable, so it also wakes threads that begin to wait later.
pub struct Waker(OwnedFd);

impl Waker {
    /// A waker that is not yet readable.
    pub fn new() -> io::Result<Self> {
        // SAFETY: no pointers. The returned descriptor is new, and no one else owns it.
        unsafe {
            let raw = checked(libc::eventfd(0, libc::EFD_CLOEXEC | libc::EFD_NONBLOCK))?;
            Ok(Self(OwnedFd::from_raw_fd(raw)))
        }
    }

    /// Makes the waker readable until it is cleared.
    pub fn wake(&self) {
        let increment = 1u64;
        // SAFETY: eight bytes of a local value that lives through the call.
        let _ =
            retried(|| unsafe { libc::write(self.0.as_raw_fd(), (&raw const increment).cast(), 8) as c_int });
    }

    /// Makes the waker unreadable.
    pub fn clear(&self) {
        let mut value = 0u64;
        // SAFETY: eight bytes of a local value that lives through the call.
        let _ = retried(|| unsafe { libc::read(self.0.as_raw_fd(), (&raw mut value).cast(), 8) as c_int });
    }
}

impl AsRawFd for Waker {
    fn as_raw_fd(&self) -> RawFd {
        self.0.as_raw_fd()
    }
}
