//! A ring of bytes for one producer and one consumer, without locks.
//!
//! An entry never wraps around: if it does not fit before the end of the memory, the lap ends early. So the producer
//! writes each entry in place, and the consumer gets many whole entries as one slice.
//!
//! ```text
//! read <= write    │ free │ entries │ free │            read > write    │ entries │ free │ entries │ unused │
//!                       read      write                                        write    read    lap_end
//! ```

#![allow(unsafe_code)]

use std::cell::UnsafeCell;
use std::slice;
use std::sync::Arc;
use std::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use std::sync::atomic::{AtomicU64, AtomicUsize};

#[derive(Debug)]
struct Ring {
    memory: Box<[UnsafeCell<u8>]>,
    write: AtomicUsize,
    read: AtomicUsize,
    lap_end: AtomicUsize,
    added: AtomicU64,
    refused: AtomicU64,
}

// SAFETY: the producer accesses only free bytes, and the consumer only entries. One side hands bytes
// to the other by storing `write` or `read` with `Release`. The other side loads that offset with `Acquire`.
unsafe impl Sync for Ring {}

impl Ring {
    #[inline(always)]
    fn start(&self) -> *mut u8 {
        UnsafeCell::raw_get(self.memory.as_ptr())
    }
}

/// A ring of `size` bytes. The kernel provides the memory when it is first used.
pub fn new(size: usize) -> (Producer, Consumer) {
    let zeros = Box::into_raw(vec![0u8; size].into_boxed_slice());
    let ring = Arc::new(Ring {
        // SAFETY: the pointer comes from a box, and `UnsafeCell<u8>` has the layout of `u8`.
        memory: unsafe { Box::from_raw(zeros as *mut [UnsafeCell<u8>]) },
        write: AtomicUsize::default(),
        read: AtomicUsize::default(),
        lap_end: AtomicUsize::default(),
        added: AtomicU64::default(),
        refused: AtomicU64::default(),
    });
    let producer = Producer {
        ring: Arc::clone(&ring),
        free: 0,
    };
    (producer, Consumer { ring, pending: 0 })
}

/// Reads how many entries the producer has added, and how many did not fit.
#[derive(Debug)]
pub struct RingCounts(Arc<Ring>);

impl RingCounts {
    pub fn added(&self) -> u64 {
        self.0.added.load(Relaxed)
    }

    pub fn refused(&self) -> u64 {
        self.0.refused.load(Relaxed)
    }
}

/// The side that adds entries.
#[derive(Debug)]
pub struct Producer {
    ring: Arc<Ring>,
    /// The number of bytes from `write` on that are known to be free.
    free: usize,
}

impl Producer {
    pub fn counts(&self) -> RingCounts {
        RingCounts(Arc::clone(&self.ring))
    }

    /// Adds an entry, or counts it as refused. `fill` gets `max_length` bytes, and returns how many it has used.
    #[inline(always)]
    pub fn add(&mut self, max_length: usize, fill: impl FnOnce(&mut [u8]) -> usize) {
        if max_length > self.free && !self.find_room(max_length) {
            return;
        }
        let ring = &*self.ring;
        let write = ring.write.load(Relaxed);
        // SAFETY: `free` bytes from `write` on are within the memory, and the consumer does not read them.
        let room = unsafe { slice::from_raw_parts_mut(ring.start().add(write), max_length) };
        let length = fill(room).min(max_length);
        self.free -= length;
        ring.added.store(ring.added.load(Relaxed) + 1, Relaxed);
        ring.write.store(write + length, Release);
    }

    /// Updates `free`, and begins a new lap if necessary. Returns whether `length` bytes are free.
    #[cold]
    fn find_room(&mut self, length: usize) -> bool {
        let ring = &*self.ring;
        let write = ring.write.load(Relaxed);
        let read = ring.read.load(Acquire);
        // One byte before `read` stays unused, because equal offsets mean that the ring is empty.
        if read > write {
            self.free = read - write - 1;
        } else {
            self.free = ring.memory.len() - write;
            if length > self.free && length < read {
                ring.lap_end.store(write, Relaxed);
                ring.write.store(0, Release);
                self.free = read - 1;
            }
        }
        if length > self.free {
            ring.refused.fetch_add(1, Relaxed);
        }
        length <= self.free
    }
}

/// The side that takes entries.
#[derive(Debug)]
pub struct Consumer {
    ring: Arc<Ring>,
    /// The number of bytes from `read` on that are known to be entries.
    pending: usize,
}

impl Consumer {
    /// The oldest entries, up to the end of their lap.
    pub fn pending(&mut self) -> &[u8] {
        let ring = &*self.ring;
        let write = ring.write.load(Acquire);
        let mut read = ring.read.load(Relaxed);
        let mut end = write;
        if read > write {
            let lap_end = ring.lap_end.load(Relaxed);
            if read < lap_end {
                end = lap_end;
            } else {
                read = 0;
                ring.read.store(0, Release);
            }
        }
        self.pending = end - read;
        // SAFETY: these bytes are entries. The producer does not touch them before `release`, which ends this borrow.
        unsafe { slice::from_raw_parts(ring.start().add(read), self.pending) }
    }

    /// Frees the first `length` bytes of what `pending` has returned.
    pub fn release(&mut self, length: usize) {
        let length = length.min(self.pending);
        self.pending -= length;
        self.ring.read.fetch_add(length, Release);
    }
}

#[cfg(test)]
mod tests {
    use std::thread;

    use super::*;
    use crate::rng::Rng;

    fn add(producer: &mut Producer, entry: &[u8]) {
        producer.add(entry.len(), |room| {
            room.copy_from_slice(entry);
            entry.len()
        });
    }

    #[test]
    fn a_full_ring_refuses_new_entries_and_keeps_the_old_ones() {
        let (mut producer, mut consumer) = new(10);
        for entry in [b"aaaa", b"bbbb", b"cccc"] {
            add(&mut producer, entry);
        }
        assert_eq!(consumer.pending(), b"aaaabbbb");
        consumer.release(4);
        add(&mut producer, b"dddd");
        add(&mut producer, b"eee");
        assert_eq!(consumer.pending(), b"bbbb");
        consumer.release(4);
        assert_eq!(consumer.pending(), b"eee");
        assert_eq!((producer.counts().added(), producer.counts().refused()), (3, 2));
    }

    #[test]
    fn entries_arrive_whole_and_in_order_while_both_threads_run() {
        const ENTRIES: u64 = 10_000;
        let (mut producer, mut consumer) = new(10_000);
        // An entry is its length, repeated as many times.
        let next_length = |rng: &mut Rng| 1 + rng.below(200) as u8;
        let producing = thread::spawn(move || {
            let counts = producer.counts();
            let mut rng = Rng::from_seed(1);
            for number in 0..ENTRIES {
                let length = next_length(&mut rng);
                while counts.added() == number {
                    add(&mut producer, &vec![length; length.into()]);
                }
            }
        });
        let mut rng = Rng::from_seed(1);
        for _ in 0..ENTRIES {
            let length = next_length(&mut rng);
            while consumer.pending().is_empty() {
                thread::yield_now();
            }
            assert_eq!(consumer.pending()[..length.into()], vec![length; length.into()]);
            consumer.release(length.into());
        }
        producing.join().unwrap();
        assert!(consumer.pending().is_empty());
    }
}
