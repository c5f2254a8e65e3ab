//! Notices that queries are lost at a UDP socket, because they arrive faster than its thread answers them.
//!
//! A full socket loses the queries of all clients alike. Sending costs several times as much as receiving, so
//! a thread that drops the responses to a flood can keep up with a much larger flood. The thread drops
//! responses only while the kernel reports losses: a burst that fits into the socket is answered completely.

use std::os::fd::OwnedFd;
use std::time::{Duration, Instant};

use crate::counters::{Counts, Overload};
use crate::serve::syscalls::dropped_datagrams;

/// A batch with fewer datagrams has emptied the socket, so there is no need to ask the kernel for losses. With Linux's
/// default size, a full socket holds about a hundred queries or more.
const LARGE_BATCH_SIZE: usize = 64;
/// The kernel's counter includes datagrams with a wrong checksum, so fewer new losses than this do not mean overload.
const MIN_LOST_DATAGRAMS: u32 = 8;
/// For this long after a loss, large batches are treated as overload. A longer flood makes the socket overflow again,
/// which starts a new period.
const OVERLOAD_DURATION: Duration = Duration::from_secs(1);

/// The losses at one socket.
#[derive(Clone, Copy)]
pub struct Overflow {
    /// The kernel's counter when it was last read.
    dropped: u32,
    overloaded_until: Instant,
}

impl Overflow {
    /// Starts watching a socket. Earlier losses do not count, because the socket may come from an earlier process.
    pub fn of(socket: &OwnedFd) -> Self {
        Self {
            dropped: dropped_datagrams(socket).unwrap_or(0),
            overloaded_until: Instant::now(),
        }
    }

    /// Counts new losses, and returns `Some` if the socket is overloaded. Call it for each batch, with the number of
    /// datagrams in the batch as `received`.
    #[inline(always)]
    pub fn check(&mut self, socket: &OwnedFd, received: usize, counts: &Counts) -> Option<Overload> {
        if received < LARGE_BATCH_SIZE {
            return None;
        }
        let dropped = dropped_datagrams(socket).ok()?;
        self.update(dropped, Instant::now(), counts)
    }

    fn update(&mut self, dropped: u32, now: Instant, counts: &Counts) -> Option<Overload> {
        let lost = dropped.wrapping_sub(self.dropped);
        self.dropped = dropped;
        counts.count_overflowed(lost);
        if lost >= MIN_LOST_DATAGRAMS {
            self.overloaded_until = now + OVERLOAD_DURATION;
        }
        (now < self.overloaded_until).then_some(Overload::Socket)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::counters::Counters;

    #[test]
    fn overload_lasts_for_a_second_after_a_large_loss() {
        let counters = Counters::default();
        let counts = counters.for_thread();
        let start = Instant::now();
        let mut overflow = Overflow {
            dropped: u32::MAX,
            overloaded_until: start,
        };
        for (milliseconds, dropped, expected) in [
            (0, u32::MAX, false),
            (100, 49, true),
            (1099, 49, true),
            (1100, 49, false),
            (1200, 50, false),
            (1300, 99, true),
        ] {
            let now = start + Duration::from_millis(milliseconds);
            let overload = overflow.update(dropped, now, &counts);
            assert_eq!(overload.is_some(), expected, "{milliseconds}");
        }
        assert_eq!(counters.read().socket_overflowed, 100);
    }
}
