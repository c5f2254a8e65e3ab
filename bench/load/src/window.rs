//! The unanswered queries, found by the IDs of their responses.

use std::time::{Duration, Instant};

/// The maximum number of unanswered queries: half of all IDs, so that each slot has at least two.
pub const MAX_OUTSTANDING: usize = 1 << 15;

/// An unanswered query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SentQuery {
    /// The index of its question.
    pub question: usize,
    /// When it was sent.
    pub at: Instant,
}

#[derive(Clone, Copy)]
struct Slot {
    generation: u16,
    sent: Option<SentQuery>,
}

/// A fixed number of slots. The low bits of an ID are the slot, the others its generation, so that a late response to a
/// lost query does not match the next query of the slot.
pub struct Window {
    slots: Vec<Slot>,
    free: Vec<u16>,
    slot_bits: u32,
}

impl Window {
    /// A window for 1 to `MAX_OUTSTANDING` queries.
    pub fn of(size: usize) -> Self {
        let size = size.clamp(1, MAX_OUTSTANDING);
        Self {
            slots: vec![
                Slot {
                    generation: 0,
                    sent: None
                };
                size
            ],
            free: (0..size as u16).rev().collect(),
            slot_bits: size.next_power_of_two().trailing_zeros(),
        }
    }

    /// How many more queries can be sent.
    pub fn free(&self) -> usize {
        self.free.len()
    }

    /// The number of unanswered queries.
    pub fn under_way(&self) -> usize {
        self.slots.len() - self.free.len()
    }

    /// Adds a query and returns the ID to send it with; `None` if all slots are in use.
    pub fn open(&mut self, sent: SentQuery) -> Option<u16> {
        let slot = self.free.pop()?;
        self.slots[usize::from(slot)].sent = Some(sent);
        Some(self.slots[usize::from(slot)].generation << self.slot_bits | slot)
    }

    /// Removes and returns the unanswered query with this ID.
    pub fn close(&mut self, id: u16) -> Option<SentQuery> {
        let number = id & ((1 << self.slot_bits) - 1);
        let slot = self.slots.get_mut(usize::from(number))?;
        let current_id = slot.generation << self.slot_bits | number;
        if id != current_id {
            return None;
        }
        let sent = slot.sent.take()?;
        slot.generation = slot.generation.wrapping_add(1);
        self.free.push(number);
        Some(sent)
    }

    /// Removes the queries that were sent longer than `timeout` ago, and returns their number.
    pub fn give_up(&mut self, now: Instant, timeout: Duration) -> u64 {
        let mut lost = 0;
        for (number, slot) in self.slots.iter_mut().enumerate() {
            if slot.sent.is_some_and(|sent| now - sent.at > timeout) {
                slot.sent = None;
                slot.generation = slot.generation.wrapping_add(1);
                self.free.push(number as u16);
                lost += 1;
            }
        }
        lost
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sent(question: usize) -> SentQuery {
        SentQuery {
            question,
            at: Instant::now(),
        }
    }

    #[test]
    fn an_answer_finds_its_query_once() {
        for size in [1, 2, 3, 192, MAX_OUTSTANDING] {
            let mut window = Window::of(size);
            let queries: Vec<SentQuery> = (0..size).map(sent).collect();
            let ids: Vec<Option<u16>> = queries.iter().map(|&query| window.open(query)).collect();
            assert_eq!((window.free(), window.open(sent(0))), (0, None), "{size}");
            for (query, id) in queries.iter().zip(ids) {
                let id = id.unwrap_or_default();
                assert_eq!(window.close(id), Some(*query));
                assert_eq!(window.close(id), None, "it was answered");
            }
            assert_eq!((window.free(), window.under_way()), (size, 0));
        }
    }

    #[test]
    fn unknown_ids_match_nothing() {
        let mut window = Window::of(3);
        let sent = window.open(sent(0));
        for id in (0..=u16::MAX).filter(|&id| Some(id) != sent) {
            assert_eq!(window.close(id), None, "{id}");
        }
        assert_eq!(window.under_way(), 1);
    }

    #[test]
    fn a_late_response_does_not_match_the_next_query() {
        let mut window = Window::of(1);
        let timeout = Duration::from_millis(250);
        let first = sent(0);
        let old = window.open(first);
        assert_eq!(window.give_up(first.at + timeout, timeout), 0);
        assert_eq!(window.give_up(first.at + timeout * 2, timeout), 1);
        let new = window.open(sent(1));
        assert_ne!(old, new);
        assert_eq!(old.and_then(|id| window.close(id)), None);
        assert_eq!(
            new.and_then(|id| window.close(id)).map(|query| query.question),
            Some(1)
        );
    }

    #[test]
    fn generations_wrap_around() {
        let mut window = Window::of(MAX_OUTSTANDING);
        for question in 0..5 {
            let id = window.open(sent(question)).unwrap_or_default();
            assert_eq!(window.close(id).map(|query| query.question), Some(question));
        }
    }
}
