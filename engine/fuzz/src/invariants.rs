//! Checks what must be true for every response.

use _engine::client::Transport;

use crate::edns::Opt;
use crate::expected::{Expected, Kind, expected};
use crate::expected_options;
use crate::message::{OPT, Record, question, sections};
use crate::name::uncompressed;

/// A parsed response.
pub struct Parsed {
    /// The response code, including extended ones.
    pub code: u16,
    /// TC.
    pub truncated: bool,
    /// AA.
    pub authoritative: bool,
    /// Answer, authority and additional section, without the OPT record.
    pub sections: [Vec<Record>; 3],
    /// The OPT record.
    pub opt: Option<Opt>,
}

/// Parses the response to `message`, and panics if it is not a valid one. For `all_options` see `expected`.
pub fn check(
    message: &[u8],
    transport: Transport,
    response: Option<&[u8]>,
    all_options: bool,
) -> Option<Parsed> {
    let expected = expected(message, all_options);
    let Some(response) = response else {
        assert!(
            matches!(expected.kind, Kind::NoResponse),
            "a query was not answered"
        );
        return None;
    };
    let parsed = read(message, response);
    assert!(response.len() <= max_size(&expected, transport), "too long");
    assert!(
        transport == Transport::Udp || !parsed.truncated,
        "truncated over TCP"
    );
    if let Some(question_sent) = &expected.question {
        assert!(
            response[12..].starts_with(&question_sent.bytes),
            "another question"
        );
    }
    check_kind(&expected, &parsed);
    expected_options::check(
        &expected,
        parsed.opt.as_ref(),
        parsed.code,
        transport,
        all_options,
    );
    for section in &parsed.sections {
        section.iter().for_each(|record| check_data(record, response));
    }
    Some(parsed)
}

fn check_kind(expected: &Expected, parsed: &Parsed) {
    let is_bare = parsed.sections.iter().all(Vec::is_empty) && !parsed.authoritative;
    match &expected.kind {
        Kind::NoResponse => panic!("a message that must be ignored was answered"),
        Kind::Error(code) => assert!(parsed.code == *code && is_bare, "code {} for {code}", parsed.code),
        Kind::Cookie => assert!(matches!(parsed.code, 0 | 23) && is_bare),
        Kind::ServerText(text) => {
            let data: Vec<&[u8]> = parsed.sections[0]
                .iter()
                .map(|record| &record.rdata[..])
                .collect();
            let whole = [&[text.len() as u8], *text].concat();
            assert!(
                parsed.code == 0 && (parsed.truncated || data == [whole]),
                "a wrong answer in class CHAOS"
            );
        }
        Kind::Answer => assert!(
            matches!(parsed.code, 0 | 2 | 3 | 5 | 6),
            "code {} for a valid question",
            parsed.code
        ),
    }
}

/// Id, opcode and RD must be copied, QR must be set, and RA, Z, AD and CD must not.
pub fn read(message: &[u8], response: &[u8]) -> Parsed {
    assert_eq!(response[..2], message[..2], "another id");
    assert_eq!(response[2] & 0xF9, message[2] & 0x79 | 0x80, "other flags");
    assert_eq!(response[3] & 0xF0, 0, "RA, Z, AD or CD is set");
    let end = match (response[4], response[5]) {
        (0, 0) => 12,
        (0, 1) => question(response).expect("the question can be read").1,
        _ => panic!("more than one question"),
    };
    let mut sections = sections(response, end, true).expect("the counts are true and every name can be read");
    let opt = sections[2].pop_if(|last| last.kind == OPT);
    assert!(
        sections.iter().flatten().all(|record| record.kind != OPT),
        "an OPT that is not the last, or two"
    );
    let extended_code = opt.as_ref().map_or(0, |opt| opt.ttl / 0x100_0000);
    assert!(
        opt.as_ref().is_none_or(|opt| opt.ttl / 0x1_0000 % 256 == 0),
        "another EDNS version"
    );
    Parsed {
        code: (extended_code * 16) as u16 + u16::from(response[3] & 0x0F),
        truncated: response[2] & 2 != 0,
        authoritative: response[2] & 4 != 0,
        sections,
        opt: opt.map(|opt| Opt::of(&opt).expect("the options can be read")),
    }
}

/// The size that the client accepts, within 512 and 1232 bytes (RFC 1035 section 4.2.1, RFC 6891 section 6.2.5).
fn max_size(expected: &Expected, transport: Transport) -> usize {
    match (transport, expected.payload) {
        (Transport::Tcp, _) => 65_535,
        (Transport::Udp, Some(payload)) => payload.clamp(512, 1232),
        (Transport::Udp, None) => 512,
    }
}

/// Checks the data of well-known types.
fn check_data(record: &Record, response: &[u8]) {
    assert!(record.ttl <= i32::MAX as u32);
    let before_name = match record.kind {
        1 => return assert_eq!(record.rdata.len(), 4),
        28 => return assert_eq!(record.rdata.len(), 16),
        2 | 5 | 39 => 0,
        15 => 2,
        33 => 6,
        _ => return,
    };
    let name = uncompressed(response, record.at + before_name);
    assert_eq!(name.map(|(_, end)| end), Some(record.at + record.rdata.len()));
}

/// A record must not be in a section twice (RFC 2181 section 5), provided that the snapshot has no duplicates.
pub fn check_duplicates(section: &[Record]) {
    let mut seen = std::collections::HashSet::new();
    for record in section {
        let key = (&record.owner, record.kind, &record.rdata);
        assert!(seen.insert(key), "a duplicate record: {key:02x?}");
    }
}
