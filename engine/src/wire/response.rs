//! Writes a response of limited size. A record set, which is all records with the same name and type, is added
//! completely or not at all (RFC 2181 section 9).

use crate::wire::QUESTION_AT;
use crate::wire::opt::Opt;
use crate::wire::query::Header;
use crate::wire::record::PrecomputedRecords;

/// The largest offset that a compression pointer can refer to. Such a pointer replaces a name that is already in the
/// message by its offset (RFC 1035 section 4.1.4).
const MAX_POINTER_OFFSET: usize = 0x3FFF;

/// The section of a record, and its index in the counts of the header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Section {
    /// The requested records.
    Answer = 1,
    /// Name servers of a delegation, or the SOA record of a negative answer.
    Authority = 2,
    /// Records that the client will probably need next.
    Additional = 3,
}

/// The owner name of records. Usually the name is already in the message, so a pointer is enough.
#[derive(Clone, Copy, Debug)]
pub enum Owner<'a> {
    /// A compression pointer.
    Pointer([u8; 2]),
    /// An uncompressed name.
    Full(&'a [u8]),
}

impl<'a> Owner<'a> {
    /// A pointer to the name at the offset `position`, or the full `name` if that offset is too large for a pointer.
    pub fn at(position: usize, name: &'a [u8]) -> Self {
        if position <= MAX_POINTER_OFFSET {
            // The two highest bits mark a pointer. The other 14 are the offset.
            Self::Pointer([0xC0 | (position >> 8) as u8, position as u8])
        } else {
            Self::Full(name)
        }
    }

    fn as_bytes(&self) -> &[u8] {
        match self {
            Self::Pointer(pointer) => pointer,
            Self::Full(name) => name,
        }
    }

    /// The length in bytes.
    pub fn length(&self) -> usize {
        self.as_bytes().len()
    }
}

/// A pointer to the name in the question.
pub const QUESTION_POINTER: [u8; 2] = [0xC0, QUESTION_AT as u8];

/// A response that is being written into a reusable buffer.
pub struct Response<'a> {
    /// The message so far. `finish` completes its header.
    out: &'a mut Vec<u8>,
    /// The largest length of the message without the OPT record.
    limit: usize,
    /// The number of questions, and of the records in each section.
    counts: [u16; 4],
    /// A required record set did not fit. The response gets the flag TC, and the client retries over TCP.
    truncated: bool,
}

impl<'a> Response<'a> {
    /// Starts with the query's header and question (or only the header, if there is no question). `limit` is the
    /// largest length of the message without the OPT record.
    pub fn begin(out: &'a mut Vec<u8>, header_and_question: &[u8], limit: usize) -> Self {
        out.clear();
        out.extend_from_slice(header_and_question);
        let counts = [u16::from(header_and_question.len() > QUESTION_AT), 0, 0, 0];
        Self {
            out,
            limit,
            counts,
            truncated: false,
        }
    }

    /// Adds a record set and returns its offset, or `None` if it does not fit.
    ///
    /// Records are bytes with type, class, TTL, length and data. After a required record set did not fit, no further
    /// ones are added.
    pub fn add<'r>(
        &mut self,
        section: Section,
        owner: Owner<'_>,
        records: impl Iterator<Item = &'r [u8]>,
    ) -> Option<usize> {
        let start = self.out.len();
        let mut count = 0;
        for record in records {
            self.out.extend_from_slice(owner.as_bytes());
            self.out.extend_from_slice(record);
            count += 1;
            if self.truncated || self.out.len() > self.limit {
                self.out.truncate(start);
                return None;
            }
        }
        self.counts[section as usize] += count;
        Some(start)
    }

    /// Adds a record set that must not be missing: if it does not fit, the response is truncated.
    pub fn require<'r>(
        &mut self,
        section: Section,
        owner: Owner<'_>,
        records: impl Iterator<Item = &'r [u8]>,
    ) -> Option<usize> {
        let start = self.add(section, owner, records);
        self.truncated |= start.is_none();
        start
    }

    /// Adds precomputed records to the answer section. If they do not fit, the response is truncated.
    pub fn require_precomputed(
        &mut self,
        owner: Owner<'_>,
        records: PrecomputedRecords<'_>,
    ) -> Option<usize> {
        let start = self.out.len();
        self.truncated |= start + records.length(owner.length()) > self.limit;
        if self.truncated {
            return None;
        }
        self.out.resize(start + records.length(owner.length()), 0);
        records.write(owner.as_bytes(), &mut self.out[start..]);
        self.counts[Section::Answer as usize] += records.count as u16;
        Some(start)
    }

    /// Whether a required record set did not fit.
    pub fn truncated(&self) -> bool {
        self.truncated
    }

    /// Sets TC.
    pub fn truncate(&mut self) {
        self.truncated = true;
    }

    /// The number of bytes left for records.
    pub fn spare(&self) -> usize {
        self.limit.saturating_sub(self.out.len())
    }

    /// Removes all records after the question. Returns the message as it was, and the number of records in
    /// each section.
    pub fn take_records(&mut self, question_end: usize) -> (Vec<u8>, [u16; 3]) {
        let [_, counts @ ..] = self.counts;
        let message = self.out.clone();
        self.out.truncate(question_end);
        self.counts[1..].fill(0);
        (message, counts)
    }

    /// The message so far.
    pub fn bytes(&self) -> &[u8] {
        self.out
    }

    /// Adds the OPT record, for which `limit` leaves enough space, and completes the header.
    pub fn finish(mut self, header: &Header, code: u8, authoritative: bool, opt: Option<Opt<'_>>) {
        if let Some(opt) = opt {
            let spare = self.limit.saturating_sub(self.out.len());
            opt.write(self.out, code, spare);
            self.counts[Section::Additional as usize] += 1;
        }
        // The header has six 16-bit fields (RFC 1035 section 4.1.1): id, flags with the code, and the four counts. They
        // are composed in registers and written in two pieces.
        let [questions, answer, authority, additional] = self.counts;
        // The first byte of the flags has, from its highest bit: QR, four bits of opcode, AA, TC and RD.
        let is_response = 0x80;
        let flags = is_response
            | header.opcode << 3
            | u8::from(authoritative) << 2
            | u8::from(self.truncated) << 1
            | u8::from(header.recursion_desired);
        // The header has the lower four bits of the code. The OPT record has the upper ones.
        let first_eight_bytes = u64::from(header.id) << 48
            | u64::from(flags) << 40
            | u64::from(code & 0x0F) << 32
            | u64::from(questions) << 16
            | u64::from(answer);
        if let Some(header_bytes) = self.out.first_chunk_mut::<QUESTION_AT>() {
            header_bytes[..8].copy_from_slice(&first_eight_bytes.to_be_bytes());
            let last_four_bytes = u32::from(authority) << 16 | u32::from(additional);
            header_bytes[8..].copy_from_slice(&last_four_bytes.to_be_bytes());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::record::RecordHead;

    const RECORD: &[u8] = b"\x00\x01\x00\x01\x00\x00\x00\x3c\x00\x04\x01\x01\x01\x01";
    const OWNER: Owner<'_> = Owner::Pointer([0xC0, 0x0C]);

    #[test]
    fn a_record_set_is_added_completely_or_not_at_all() {
        let mut out = Vec::new();
        let mut response = Response::begin(&mut out, &[0; 12], 12 + 16);
        assert_eq!(
            response.add(Section::Answer, OWNER, [RECORD, RECORD].into_iter()),
            None
        );
        assert_eq!(response.bytes().len(), 12);
        assert_eq!(
            response.add(Section::Answer, OWNER, [RECORD].into_iter()),
            Some(12)
        );
    }

    #[test]
    fn after_truncation_nothing_is_added() {
        let mut out = Vec::new();
        let mut response = Response::begin(&mut out, &[0; 12], 12 + 16);
        assert_eq!(
            response.require(Section::Answer, OWNER, [RECORD, RECORD].into_iter()),
            None
        );
        assert!(response.truncated());
        assert_eq!(
            response.add(Section::Additional, OWNER, [RECORD].into_iter()),
            None
        );
    }

    const HEAD: RecordHead = [0, 1, 0, 1, 0, 0, 0, 60, 0, 1];

    #[test]
    fn precomputed_records_are_rotated_and_limited() {
        for (rotation, max_count, expected) in [
            (0, 9, [1, 2, 3].as_slice()),
            (1, 9, &[3, 1, 2]),
            (4, 2, &[3, 1]),
            (2, 1, &[2]),
        ] {
            let records = PrecomputedRecords::new(&HEAD, &[9, 1, 2, 3, 9], 0, 1..4, true, max_count).unwrap();
            for owner in [OWNER, Owner::Full(b"\x01a\x00")] {
                let mut out = Vec::new();
                let mut response = Response::begin(&mut out, &[0; 12], 100);
                assert_eq!(
                    response.require_precomputed(owner, records.rotated(rotation)),
                    Some(12)
                );
                let whole: Vec<u8> = expected
                    .iter()
                    .flat_map(|&last| [owner.as_bytes(), &HEAD, &[last]].concat())
                    .collect();
                assert_eq!(response.bytes()[12..], whole);
                assert_eq!(usize::from(response.counts[1]), expected.len());
            }
        }
    }

    #[test]
    fn precomputed_records_can_have_data_of_any_length() {
        for (length, count) in [(1, 1), (1, 4), (2, 2), (4, 1), (4, 3), (16, 1), (16, 2)] {
            let head = [0, 1, 0, 1, 0, 0, 0, 60, 0, length as u8];
            let data: Vec<u8> = (0..length * count).map(|byte| byte as u8).collect();
            let records = PrecomputedRecords::new(&head, &data, 0, 0..count, false, 9).unwrap();
            let mut out = vec![0; records.length(QUESTION_POINTER.len())];
            assert!(records.write(&QUESTION_POINTER, &mut out).is_empty());
            let expected = data
                .chunks(length)
                .map(|rdata| [&QUESTION_POINTER[..], &head, rdata].concat());
            assert_eq!(
                out,
                expected.collect::<Vec<_>>().concat(),
                "{count} of {length} bytes"
            );
        }
    }

    #[test]
    fn precomputed_records_that_do_not_fit_set_tc() {
        let records = PrecomputedRecords::new(&HEAD, &[1, 2], 0, 0..2, false, 9).unwrap();
        for (limit, expected) in [(12 + 26, Some(12)), (12 + 25, None)] {
            let mut out = Vec::new();
            let mut response = Response::begin(&mut out, &[0; 12], limit);
            assert_eq!(response.require_precomputed(OWNER, records), expected);
            assert_eq!(response.truncated(), expected.is_none());
        }
    }

    #[test]
    fn a_pointer_has_fourteen_bits() {
        assert!(matches!(Owner::at(0x3FFF, b"\x00"), Owner::Pointer([0xFF, 0xFF])));
        assert!(matches!(Owner::at(0x4000, b"\x00"), Owner::Full(b"\x00")));
    }
}
