//! The fast path for the most common kind of query: one question for a steered name, with no EDNS option but a client
//! subnet.
//!
//! Such a query and its response are nearly the same bytes, so the query is turned into the response in place: a few
//! bytes change, and the records are inserted before the OPT record. All other queries are answered by `respond`.
//! Both must give the same response: the test below and the fuzz targets compare them.
//!
//! A steered name is one whose answer depends on the client's address. The OPT record holds the options of EDNS (RFC
//! 6891). One of these is the client subnet: the network of the user for whom a resolver sends the query (RFC 7871).
//!
//! Several bytes are compared or written at once, as a number. Masks select the bits that matter.

use std::net::IpAddr;

use crate::datagram::Datagram;
use crate::ip::Ip;
use crate::name_counters::{AnswerCounters, NameCounters};
use crate::outcome::Outcome;
use crate::plan::Match;
use crate::range_index::Candidates;
use crate::snapshot::name_hash::NameHash;
use crate::snapshot::steered::Steered;
use crate::snapshot::{ProbableEntry, Snapshot};
use crate::wire::edns::{MAX_UDP_PAYLOAD, MIN_UDP_PAYLOAD, Subnet};
use crate::wire::response::QUESTION_POINTER;
use crate::wire::{CLASS_IN, QUESTION_AT, kind, option, rcode};
use crate::worker::Worker;

/// How many bytes are searched for the end of the name: the longest name, plus one byte.
const NAME_WINDOW_LENGTH: usize = 256;
/// The length of the question after its name.
const TYPE_AND_CLASS_LENGTH: usize = 4;
/// The length of an OPT record up to its options: root, type, payload, TTL, length.
const OPT_HEADER_LENGTH: usize = 11;
/// A mask for the first eight bytes of a message: the flag QR, the opcode, and the numbers of questions and answers.
const OPCODE_AND_COUNTS: u64 = 0xF800_FFFF_FFFF;
/// The value of the bits `OPCODE_AND_COUNTS` in a query with opcode QUERY and one question.
const ONE_QUESTION: u64 = 0x1_0000;
/// A mask for the first eight bytes of a message: the id and the flag RD, which are copied into the response.
const ID_AND_RD: u64 = 0xFFFF_0100_0000_0000;
/// The first eight bytes of an authoritative response with code NOERROR, one question and no answers yet.
const AUTHORITATIVE_RESPONSE: u64 = 0x8400_0001_0000;
/// The first eight bytes of an OPT record: root, type, and zeros for payload, extended code, version and flags.
const OPT_START: u64 = (kind::OPT as u64) << 40;
/// A mask for the first eight bytes of an OPT record: its owner (the root), its type and the EDNS version.
const OPT_TYPE_AND_VERSION: u64 = 0xFFFF_FF00_0000_FF00;
/// A mask for the first eight bytes of an OPT record: the flag DO, which is copied into the response.
const OPT_DO: u64 = 0x80;
/// The first eight bytes of a client subnet option for an IPv4 /24: code, length 7, family 1, prefix 24 and
/// scope 0.
const SUBNET_OF_24: u64 = (option::CLIENT_SUBNET as u64) << 48 | 7 << 32 | 1 << 16 | 24 << 8;
/// The offset of the byte with the flag DO in an OPT record.
const OPT_FLAGS_AT: usize = 7;
/// The offset of the scope in an OPT record with a client subnet: it follows code, length, family and prefix.
const SCOPE_AT: usize = OPT_HEADER_LENGTH + 7;
/// The length of the longest OPT record whose only option is a client subnet.
const MAX_OPT_LENGTH: usize = OPT_HEADER_LENGTH + Subnet::MAX_LENGTH;

/// A query that the fast path can answer.
#[derive(Debug, Clone, Copy)]
struct SimpleQuery {
    /// The address that selects the answer: the client subnet, or the source address if the subnet is missing
    /// or empty.
    address: Ip,
    /// There is a client subnet that is not empty.
    has_subnet: bool,
    kind: u16,
    /// The offset at which the question ends. Only an OPT record may follow.
    question_end: u16,
}

impl SimpleQuery {
    /// Reads the part of a message that follows the name. The name ends at `name_end`. Returns `None` if the
    /// fast path cannot answer the query.
    #[inline(always)]
    fn read(query: &Datagram, name_end: usize, sender: impl FnOnce() -> IpAddr) -> Option<Self> {
        // A slice of fixed length, whatever the length of the message: no further bounds checks are needed.
        let after_name: &[u8; TYPE_AND_CLASS_LENGTH + MAX_OPT_LENGTH] =
            query.buffer.get(name_end..)?.first_chunk()?;
        let (type_and_class, opt) = after_name.split_first_chunk()?;
        // The type in the upper half, the class in the lower one.
        let type_and_class = u32::from_be_bytes(*type_and_class);
        let (header_start, header_rest) = query.buffer.split_first_chunk()?;
        // The number of authority records in the upper half, the number of additional records in the lower
        // one.
        let other_records = u32::from_be_bytes(*header_rest.first_chunk()?);
        let has_one_question = u64::from_be_bytes(*header_start) & OPCODE_AND_COUNTS == ONE_QUESTION;
        let class = type_and_class as u16;
        if !has_one_question || class != CLASS_IN {
            return None;
        }
        let question_end = name_end + TYPE_AND_CLASS_LENGTH;
        // The question must be followed by nothing, or by one additional record: the OPT record.
        let subnet = match (other_records, query.length().checked_sub(question_end)?) {
            (0, 0) => None,
            (1, length) => read_opt(opt.first_chunk()?, length)?,
            _ => return None,
        };
        Some(Self {
            address: subnet.unwrap_or_else(|| sender().into()),
            has_subnet: subnet.is_some(),
            kind: (type_and_class >> 16) as u16,
            question_end: question_end as u16,
        })
    }
}

/// Reads an OPT record that must have version 0 and `length` bytes. Returns:
///
/// - `Some(Some(address))` if its only option is a client subnet
/// - `Some(None)` if it has no option, or only a client subnet with prefix length 0
/// - `None` if the fast path cannot answer the query
#[inline(always)]
fn read_opt(opt: &[u8; MAX_OPT_LENGTH], length: usize) -> Option<Option<Ip>> {
    let (head, options) = opt.split_first_chunk::<OPT_HEADER_LENGTH>()?;
    let [.., length_high, length_low] = *head;
    let options_length = usize::from(u16::from_be_bytes([length_high, length_low]));
    let is_opt_of_version_0 = u64::from_be_bytes(*head.first_chunk()?) & OPT_TYPE_AND_VERSION == OPT_START;
    if !is_opt_of_version_0 || OPT_HEADER_LENGTH + options_length != length {
        return None;
    }
    // The most common option, an IPv4 /24 of 11 bytes, is compared as a whole. Its last four bytes are the
    // scope, which is 0, and three bytes of the address. The shift turns these into the first address of the
    // network.
    let option_start = u64::from_be_bytes(*options.first_chunk()?);
    let scope_and_address = options[7..].first_chunk()?;
    if options_length == 11 && option_start == SUBNET_OF_24 {
        return Some(Some(Ip::v4(u32::from_be_bytes(*scope_and_address) << 8)));
    }
    let options = options.get(..options_length)?;
    let Some((head, subnet)) = options.split_first_chunk() else {
        return options.is_empty().then_some(None);
    };
    // The option's code and length: it must be a client subnet that fills the rest of the record.
    let expected_head = u32::from(option::CLIENT_SUBNET) << 16 | subnet.len() as u32;
    if u32::from_be_bytes(*head) != expected_head {
        return None;
    }
    let subnet = Subnet::read(subnet).ok()?;
    Some((subnet.prefix > 0).then_some(subnet.address))
}

/// A query on the fast path.
///
/// The steps are `read`, `look_up`, `find` and `answer`. Each prefetches the memory that the next one reads. To give
/// that memory time to arrive, the caller takes one step for all queries of a batch, and only then the next step.
#[derive(Debug)]
pub struct FastPath<'s> {
    hash: NameHash,
    query: Option<SimpleQuery>,
    entry: Option<ProbableEntry<'s>>,
    steered: Option<&'s Steered>,
    candidates: Candidates,
}

impl<'s> FastPath<'s> {
    /// Reads the query.
    #[inline(always)]
    pub fn read(snapshot: &Snapshot, query: &Datagram, sender: impl FnOnce() -> IpAddr) -> Self {
        let (hash, length) = NameHash::read(&query.buffer[QUESTION_AT..QUESTION_AT + NAME_WINDOW_LENGTH]);
        snapshot.prefetch_bucket(hash);
        Self {
            hash,
            query: SimpleQuery::read(query, QUESTION_AT + length, sender),
            entry: None,
            steered: None,
            candidates: Candidates::default(),
        }
    }

    /// Finds the entry that probably belongs to the name.
    #[inline(always)]
    pub fn look_up(&mut self, snapshot: &'s Snapshot) {
        self.entry = snapshot.probable_entry(self.hash);
    }

    /// Finds the steered data of the name, and the part of its plan that contains the client's address. Finds
    /// nothing if a CNAME at the name takes precedence.
    #[inline(always)]
    pub fn find(&mut self, snapshot: &'s Snapshot, query: &Datagram, counters: &NameCounters) {
        let (Some(entry), Some(simple_query)) = (self.entry, &self.query) else {
            return;
        };
        let name = &query.buffer[QUESTION_AT..usize::from(simple_query.question_end) - TYPE_AND_CLASS_LENGTH];
        self.steered = snapshot.steered_without_cname_from(entry, self.hash, name, simple_query.kind);
        if let Some(steered) = self.steered {
            self.candidates = steered.candidates(simple_query.address, counters);
        }
    }

    /// Turns the query into the response. Returns the outcome, the steered data of the name, the match for the
    /// client, and the counters for the answer. If the fast path cannot answer the query, returns `None` and changes
    /// nothing.
    #[inline(always)]
    pub fn answer(
        &self,
        snapshot: &Snapshot,
        datagram: &mut Datagram,
        worker: &mut Worker,
    ) -> Option<(Outcome, &'s Steered, Match, AnswerCounters)> {
        let steered = self.steered?;
        let query = self.query.as_ref()?;
        let matched = steered.find_among(query.address, self.candidates);
        // A private client subnet is ignored. The source address decides then, and the fast path has not looked it up.
        if matched.is_private && query.has_subnet {
            return None;
        }
        let scope = steered.scope(matched, query.address);
        let records = steered.precomputed(matched, query.address)?;
        let length = datagram.length() + records.length(QUESTION_POINTER.len());
        let buffer = &datagram.buffer;
        let question_end = usize::from(query.question_end);
        if length > usize::from(MIN_UDP_PAYLOAD)
            || !snapshot.is_unaffected_by_zones(steered, move || question_and_dnssec_ok(buffer, question_end))
        {
            return None;
        }
        // The header with the question, and the space for the records and the OPT record.
        let (header_and_question, rest) = datagram.buffer.split_at_mut_checked(question_end)?;
        let opt: [u8; MAX_OPT_LENGTH] = *rest.first_chunk()?;
        let line = steered.counter_of(matched);
        let records = records.rotated(worker.counts.by_name.count(line));
        let record = records.first_number();
        let rest = records.write(&QUESTION_POINTER, rest);
        let front = header_and_question.first_chunk_mut()?;
        // The first eight bytes of the header: id, flags, and the numbers of questions and answers.
        let id_and_rd = u64::from_be_bytes(*front) & ID_AND_RD;
        *front = (id_and_rd | AUTHORITATIVE_RESPONSE | records.count as u64).to_be_bytes();
        // The OPT record moves behind the answer records. If the query has no OPT record or no client subnet,
        // some of these bytes are written after the end of the message, where they are ignored.
        let do_flag = u64::from_be_bytes(*opt.first_chunk()?) & OPT_DO;
        // The payload size is in the fourth and fifth of the OPT record's first eight bytes.
        let payload_size = u64::from(MAX_UDP_PAYLOAD) << 24;
        let moved = rest.first_chunk_mut::<MAX_OPT_LENGTH>()?;
        *moved = opt;
        *moved.first_chunk_mut()? = (OPT_START | payload_size | do_flag).to_be_bytes();
        // Clears the second byte of the flags.
        moved[OPT_FLAGS_AT + 1] = 0;
        moved[SCOPE_AT] = if query.has_subnet { scope } else { 0 };
        datagram.set_response_length(length);
        let outcome = Outcome {
            steered: true,
            ..Outcome::new(rcode::NOERROR)
        };
        Some((outcome, steered, matched, AnswerCounters { line, record }))
    }
}

/// The question, which begins with the name, and whether the query has an OPT record with the flag DO.
fn question_and_dnssec_ok(buffer: &[u8], question_end: usize) -> (&[u8], bool) {
    // The last byte of the header is the low byte of the number of additional records.
    let has_opt = buffer.get(QUESTION_AT - 1) == Some(&1);
    let flags = buffer.get(question_end + OPT_FLAGS_AT);
    let question = buffer.get(QUESTION_AT..question_end).unwrap_or_default();
    // DO is the highest bit of the flags.
    (question, has_opt && flags.is_some_and(|flags| flags & 0x80 != 0))
}

/// Takes all steps of the fast path for a single query.
pub fn answer(
    snapshot: &Snapshot,
    datagram: &mut Datagram,
    sender: IpAddr,
    worker: &mut Worker,
) -> Option<Outcome> {
    let mut query = FastPath::read(snapshot, datagram, || sender);
    query.look_up(snapshot);
    query.find(snapshot, datagram, &worker.counts.by_name);
    let (outcome, ..) = query.answer(snapshot, datagram, worker)?;
    Some(outcome)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::{Client, Transport};
    use crate::example::example;
    use crate::respond::respond;
    use crate::rng::Rng;

    const HEADER: &[u8] = b"\x00\x07\x01\x00\x00\x01\x00\x00\x00\x00\x00";
    const ORIGIN: &[u8] = b"\x07eXample\x03com\x00";
    const NAMES: [&[u8]; 6] = [
        b"\x03www",
        b"\x06sticky",
        b"\x05names",
        b"\x02to",
        b"\x05fails",
        b"\x04mail",
    ];
    /// What may follow the question: nothing, or an OPT record without options, with a client subnet or with a
    /// cookie.
    const OPTS: [&[u8]; 8] = [
        b"",
        b"\x00\x00\x29\x04\xd0\x00\x00\x80\x00\x00\x00",
        b"\x00\x00\x29\x02\x00\x00\x00\x00\x00\x00\x0b\x00\x08\x00\x07\x00\x01\x18\x00\x0a\x01\x02",
        b"\x00\x00\x29\x02\x00\x00\x00\x00\x00\x00\x0b\x00\x08\x00\x07\x00\x01\x18\x00\xff\xff\x02",
        b"\x00\x00\x29\x10\x00\x00\x00\x00\x00\x00\x08\x00\x08\x00\x04\x00\x01\x00\x00",
        b"\x00\x00\x29\x04\xd0\x00\x00\x00\x00\x00\x08\x00\x08\x00\x04\x00\x00\x00\x00",
        b"\x00\x00\x29\x04\xd0\x00\x00\x00\x00\x00\x0c\x00\x08\x00\x08\x00\x02\x20\x00\x20\x01\x0d\xb8",
        b"\x00\x00\x29\x04\xd0\x00\x00\x00\x00\x00\x0c\x00\x0a\x00\x08abcdefgh",
    ];

    fn random_query(rng: &mut Rng) -> Vec<u8> {
        let mut one_of = |choices: &[&'static [u8]]| choices[rng.below(choices.len() as u64) as usize];
        let name = one_of(&NAMES);
        let opt = one_of(&OPTS);
        let additional = [u8::from(!opt.is_empty())];
        let mut message = [HEADER, &additional, name, ORIGIN, b"\x00\x01\x00\x01", opt].concat();
        // Half of the messages are changed a little.
        for _ in 0..rng.below(2) * rng.below(4) {
            let at = rng.below(message.len() as u64) as usize;
            message[at] ^= 1 << rng.below(8);
        }
        message
    }

    #[test]
    fn the_fast_path_gives_the_same_response() {
        let published = example(200).unwrap();
        let snapshot = published.current();
        let mut rng = Rng::from_seed(3);
        let mut fast_worker = Worker::from_seed(1);
        let mut slow_worker = Worker::from_seed(1);
        let mut datagram = Datagram::default();
        let mut response = Vec::new();
        let mut answered = 0;
        for _ in 0..100_000 {
            let message = random_query(&mut rng);
            let address = IpAddr::from([rng.below(256) as u8, 1, 2, 3]);
            datagram.set_query(&message);
            let Some(outcome) = answer(&snapshot, &mut datagram, address, &mut fast_worker) else {
                assert_eq!(datagram.message(), message);
                continue;
            };
            let transport = Transport::Udp;
            let expected = respond(
                &snapshot,
                &message,
                Client {
                    address,
                    port: 1024,
                    transport,
                },
                &mut slow_worker,
                &mut response,
            );
            assert_eq!(
                (datagram.message(), Some(outcome)),
                (&response[..], expected),
                "{message:02x?}"
            );
            answered += 1;
        }
        assert!(answered > 10_000, "{answered} queries took the fast path");
    }
}
