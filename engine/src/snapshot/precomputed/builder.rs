//! Turns the answers of a steered name into their compact form.

use std::mem;
use std::sync::Arc;

use crate::name_counters::NameCounters;
use crate::snapshot::answer::{Answer, Group};
use crate::snapshot::draw::Draw;
use crate::snapshot::precomputed::{Heap, Inline, Precomputed, Slot};
use crate::snapshot::sticky::Rendezvous;
use crate::wire::RECORD_HEAD_LENGTH;
use crate::wire::record::{RecordHead, data_length};

/// Builds the answers of one name after another, and reuses its memory.
#[derive(Debug, Default)]
pub struct Builder {
    record: RecordHead,
    own_heads: Vec<RecordHead>,
    slots: Vec<Slot>,
    data: Vec<u8>,
    sticky: Vec<Rendezvous<Slot>>,
    drawn: Vec<Answer>,
    is_by_network: bool,
    /// The answer that is being added has records that cannot simply be copied.
    needs_draw: bool,
}

impl Builder {
    /// Makes all answers of the name valid for one client network only.
    pub fn limit_to_network(&mut self) {
        self.is_by_network = true;
    }

    /// Adds the next answer of the name.
    pub fn add(&mut self, answer: Answer) {
        self.is_by_network |= answer.has_sticky_draw();
        let slot = self.store_answer(&answer);
        self.slots.push(slot);
        if mem::take(&mut self.needs_draw) {
            self.drawn.push(answer);
        }
    }

    /// Adds an answer whose records have the same head, and data of the same length. Returns `None`, and
    /// adds nothing, if the data is empty, or if earlier answers have data of another length.
    pub fn add_uniform<'r>(
        &mut self,
        record: RecordHead,
        rotated: bool,
        rdatas: impl Iterator<Item = &'r [u8]>,
    ) -> Option<()> {
        let slot = self.store_uniform(record, rotated, rdatas)?;
        self.slots.push(slot);
        Some(())
    }

    fn store_answer(&mut self, answer: &Answer) -> Slot {
        if answer.negative().is_some() || answer.is_alias() {
            return self.draw_slot();
        }
        match (answer.draw(), answer.groups()) {
            (_, []) => Slot::Data {
                first: self.record_count(),
                count: 0,
                rotated: false,
            },
            (_, [only]) => self.store_group(only),
            (Draw::Sticky(positions), groups) => {
                let members = positions.map(|&position| self.store_group(&groups[position]));
                self.store_sticky(members)
            }
            _ => self.draw_slot(),
        }
    }

    fn store_group(&mut self, group: &Group) -> Slot {
        let records: Vec<&[u8]> = group.records.iter().collect();
        match &group.draw {
            _ if group.cname => self.draw_slot(),
            Draw::Weight(_) => self.draw_slot(),
            Draw::All => self.store_records(&records, false),
            Draw::Rotate => self.store_records(&records, true),
            Draw::Sticky(positions) => {
                let members =
                    positions.map(|&position| self.store_records(&records[group.indexes_of(position)], true));
                self.store_sticky(members)
            }
        }
    }

    fn store_sticky(&mut self, members: Rendezvous<Slot>) -> Slot {
        self.sticky.push(members);
        Slot::Sticky(self.sticky.len() as u32 - 1)
    }

    fn store_records(&mut self, records: &[&[u8]], rotated: bool) -> Slot {
        let head: Option<&RecordHead> = records.first().and_then(|record| record.first_chunk());
        let shared_head = head.filter(|head| records.iter().all(|record| record.starts_with(*head)));
        let rdatas = records.iter().map(|record| &record[RECORD_HEAD_LENGTH..]);
        let slot = shared_head.and_then(|head| self.store_uniform(*head, rotated, rdatas));
        slot.unwrap_or_else(|| self.draw_slot())
    }

    /// The slot for records that cannot simply be copied. The slot refers to the whole answer that is being
    /// added, even if the records are only one member of a sticky list. That works because a query that draws
    /// from the whole answer gets the same member again.
    fn draw_slot(&mut self) -> Slot {
        self.needs_draw = true;
        Slot::Draw(self.drawn.len() as u32)
    }

    fn store_uniform<'r>(
        &mut self,
        record: RecordHead,
        rotated: bool,
        rdatas: impl Iterator<Item = &'r [u8]>,
    ) -> Option<Slot> {
        if self.data.is_empty() {
            self.record = record;
        }
        if data_length(&record) != data_length(&self.record) || data_length(&record) == 0 {
            return None;
        }
        let first = self.record_count();
        for rdata in rdatas {
            self.data.extend_from_slice(rdata);
        }
        let count = self.record_count() - first;
        if record == self.record {
            return Some(Slot::Data {
                first,
                count,
                rotated,
            });
        }
        // The members of a sticky list share their head.
        if self.own_heads.last() != Some(&record) {
            self.own_heads.push(record);
        }
        // The casts lose nothing: the snapshot format has only 16 bits for the numbers of answers and of records.
        Some(Slot::OwnHead {
            first,
            count: count as u16,
            rotated,
            head: (self.own_heads.len() - 1) as u16,
        })
    }

    /// Returns the answers that were added, which have the record type `kind`, and resets the builder for the
    /// next name.
    pub fn take(&mut self, kind: u16) -> Precomputed {
        // The head begins with the type. It is still unset if no answer has records to copy.
        self.record[..2].copy_from_slice(&kind.to_be_bytes());
        let is_by_network = mem::take(&mut self.is_by_network);
        let mut record_count = self.record_count();
        for answer in &mut self.drawn {
            record_count = answer.index_records(record_count);
        }
        let precomputed = match Inline::new(self.record, &self.slots, &self.data, is_by_network) {
            Some(inline) => Precomputed::Inline(inline),
            None => Precomputed::Heap(Arc::new(Heap {
                record: self.record,
                first_counter: NameCounters::END,
                record_count,
                own_heads: mem::take(&mut self.own_heads).into(),
                slots: self.slots[..].into(),
                data: self.data[..].into(),
                has_alias: self.drawn.iter().any(Answer::is_alias),
                is_by_network,
                sticky: mem::take(&mut self.sticky).into(),
                drawn: mem::take(&mut self.drawn).into(),
            })),
        };
        self.slots.clear();
        self.data.clear();
        precomputed
    }

    /// The number of records so far.
    fn record_count(&self) -> u32 {
        (self.data.len() / data_length(&self.record).max(1)) as u32
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::ip::Ip;
    use crate::rng::{Rng, mix};
    use crate::snapshot::precomputed::Selected;
    use crate::snapshot::records::{Records, record_head};
    use crate::snapshot::sticky::ClientNetwork;
    use crate::wire::kind;

    /// A group with `count` consecutive addresses.
    fn group(draw: Draw, first: u8, count: u8) -> Group {
        let rdatas: Vec<[u8; 4]> = (first..first + count).map(|last| [192, 0, 2, last]).collect();
        let records = Records::new(kind::A, 60, rdatas.iter().map(|rdata| &rdata[..])).unwrap();
        Group::new(draw, records, false)
    }

    /// An answer with `count` consecutive addresses.
    fn answer(draw: Draw, first: u8, count: u8) -> Answer {
        let group = (count > 0).then(|| group(draw, first, count));
        Answer::new(Draw::All, group.into_iter().collect())
    }

    fn written(selected: Selected<'_>, address: Ip) -> Vec<u8> {
        let mut out = Vec::new();
        match selected {
            Selected::Copy(records) => {
                out.resize(records.length(0), 0);
                records.write(b"", &mut out);
            }
            Selected::Draw(answer) => {
                let mut rng = Rng::from_seed(1);
                let selection = answer.select(0, ClientNetwork::of(address), &mut rng).unwrap();
                selection
                    .records(50, &mut rng, &mut None)
                    .for_each(|record| out.extend_from_slice(record));
            }
            Selected::Nothing => {}
        }
        out
    }

    #[test]
    fn each_answer_is_found_however_it_is_stored() {
        for (counts, inline) in [
            (vec![1, 1, 1, 1], true),
            (vec![0, 1, 0, 5, 2, 0, 0], true),
            (vec![1, 1, 1, 1, 1, 1, 1, 1], false),
            (vec![4, 5], false),
            (vec![200, 0, 3], false),
        ] {
            let mut builder = Builder::default();
            let mut first = 0;
            for &count in &counts {
                builder.add(answer(Draw::Rotate, first, count));
                first += count;
            }
            let precomputed = builder.take(kind::A);
            assert_eq!(
                matches!(precomputed, Precomputed::Inline(_)),
                inline,
                "{counts:?}"
            );
            assert_eq!(precomputed.count(), counts.len());
            let mut first = 0;
            for (number, &count) in counts.iter().enumerate() {
                let record_start = [&record_head(kind::A, 60, 4)[..], &[192, 0, 2]].concat();
                // For the second query the last record comes first.
                let order = (first..first + count).cycle().skip(usize::from(count.max(1) - 1));
                let expected: Vec<u8> = order
                    .take(usize::from(count))
                    .flat_map(|last| [&record_start[..], &[last]].concat())
                    .collect();
                assert_eq!(
                    written(precomputed.select(number as u16, Ip::v4(0), 1, 999), Ip::v4(0)),
                    expected,
                    "{counts:?}"
                );
                assert_eq!(precomputed.is_empty(number as u16), count == 0);
                first += count;
            }
        }
    }

    #[test]
    fn answers_for_one_network_stay_inline() {
        let mut builder = Builder::default();
        for is_by_network in [true, false] {
            if is_by_network {
                builder.limit_to_network();
            }
            builder.add(answer(Draw::All, 1, 1));
            let precomputed = builder.take(kind::A);
            assert!(matches!(precomputed, Precomputed::Inline(_)));
            assert_eq!(precomputed.is_by_network(), is_by_network);
        }
    }

    /// Draws from three members with different weights.
    fn sticky(first_key: u64) -> Draw {
        let keys = (first_key..).map(|number| mix(number) | 1);
        Draw::Sticky(Box::new(Rendezvous::new(keys.zip([500, 300, 200])).unwrap()))
    }

    /// Draws one of three pools: a sticky one, one that rotates, and one whose records cannot simply be copied.
    fn sticky_pools() -> Answer {
        let groups = [
            group(sticky(10), 1, 3),
            group(Draw::Rotate, 4, 2),
            group(Draw::by_weight([1].into_iter()), 6, 1),
        ];
        Answer::new(sticky(20), groups.into())
    }

    #[test]
    fn a_network_gets_the_same_member_from_the_compact_form() {
        let mut builder = Builder::default();
        builder.add(sticky_pools());
        let precomputed = builder.take(kind::A);
        assert!(precomputed.is_by_network());
        let answer = sticky_pools();
        let mut is_copied_by_last_octet = BTreeMap::new();
        for address in (0..500).map(|number| Ip::v4(number << 8)) {
            let expected = written(Selected::Draw(&answer), address);
            assert_eq!(written(precomputed.select(0, address, 0, 50), address), expected);
            let is_copied = precomputed.records(0, address, 50).is_some();
            is_copied_by_last_octet.insert(expected[expected.len() - 1], is_copied);
        }
        let expected = [(1, true), (2, true), (3, true), (5, true), (6, false)];
        assert_eq!(is_copied_by_last_octet, expected.into());
    }

    #[test]
    fn a_weighted_answer_does_not_affect_the_others() {
        let mut builder = Builder::default();
        let drawn = Draw::by_weight([1].into_iter());
        for draw in [Draw::All, drawn, Draw::Rotate] {
            builder.add(answer(draw, 7, 1));
        }
        let precomputed = builder.take(kind::A);
        let copied = [0, 1, 2].map(|number| precomputed.records(number, Ip::v4(0), 50).is_some());
        assert_eq!(copied, [true, false, true]);
        let responses =
            [0, 1, 2].map(|number| written(precomputed.select(number, Ip::v4(0), 0, 50), Ip::v4(0)));
        assert!(responses[0] == responses[1] && responses[1] == responses[2] && !responses[0].is_empty());
        builder.add(answer(Draw::All, 1, 1));
        assert_eq!(builder.take(kind::A).count(), 1);
    }
}
