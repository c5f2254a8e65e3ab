//! Determines which kind of response a message must get, apart from the records.

use crate::edns::Opt;
use crate::message::{OPT, Question, Record, TSIG, number, question, sections};
use crate::name::wire;
use crate::steps::{HOSTNAME, VERSION_TEXT};

/// The kind of response.
pub enum Kind {
    /// No response: the message may be a response itself, or has no complete header.
    NoResponse,
    /// An error with this response code, without records.
    Error(u16),
    /// A response to a query without a question: a cookie, and a code that says whether the query's cookie is valid.
    Cookie,
    /// A text for a query of class CHAOS.
    ServerText(&'static [u8]),
    /// An answer.
    Answer,
}

/// The expected response, and the parsed query.
pub struct Expected {
    pub kind: Kind,
    /// The question, if it can be read.
    pub question: Option<Question>,
    /// If the message is valid and has an OPT record: the largest response that it accepts, in bytes.
    pub payload: Option<usize>,
    /// The OPT record, if its version is 0 and its options are valid.
    pub opt: Option<Opt>,
}

/// Applies the rules of RFC 1035 section 4.1.1, RFC 6891 section 6.1, RFC 7871 section 6 and RFC 7873 section 5 in
/// order.
///
/// `all_options`: the server has the optional features of `steps::server_options`.
pub fn expected(message: &[u8], all_options: bool) -> Expected {
    let mut expected = Expected {
        kind: Kind::NoResponse,
        question: None,
        payload: None,
        opt: None,
    };
    if message.len() < 12 || message[2] >= 0x80 {
        return expected;
    }
    let read = read(message);
    let mut version = 0;
    let mut valid = read.is_some();
    if let Some((question, record)) = read {
        expected.question = question;
        if let Some(record) = record {
            expected.payload = Some(usize::from(record.class));
            version = record.ttl / 0x1_0000 % 256;
            // Options of other versions may have another format.
            expected.opt = Opt::of(&record).filter(|opt| version == 0 && opt.subnet().is_some());
            valid = version > 0 || expected.opt.is_some();
        }
    } else if number(message, 4) == Some(1) {
        expected.question = question(message).map(|(question, _)| question);
    }
    let cookie = expected
        .opt
        .as_ref()
        .filter(|_| all_options && version == 0)
        .and_then(Opt::cookie);
    let invalid_cookie = cookie.is_some_and(|cookie| cookie.len() != 8 && !(16..=40).contains(&cookie.len()));
    let opcode = message[2] / 8 % 16;
    expected.kind = if opcode != 0 {
        Kind::Error(4)
    } else if !valid || invalid_cookie {
        Kind::Error(1)
    } else if version > 0 {
        Kind::Error(16)
    } else {
        match &expected.question {
            Some(question) => kind_for(question, all_options),
            None if cookie.is_some() => Kind::Cookie,
            None => Kind::Error(1),
        }
    };
    expected
}

fn kind_for(question: &Question, all_options: bool) -> Kind {
    let name = wire(&question.name);
    let text = match &name[..] {
        b"\x07version\x04bind\0" | b"\x07version\x06server\0" => Some(VERSION_TEXT),
        b"\x08hostname\x04bind\0" | b"\x02id\x06server\0" => Some(HOSTNAME),
        _ => None,
    };
    match (question.class, question.kind, text) {
        (3, 16 | 255, Some(text)) if all_options => Kind::ServerText(text),
        (1, 251 | 252, _) => Kind::Error(5),
        (1, 0 | 41 | 128, _) => Kind::Error(1),
        (1, 129..=254, _) => Kind::Error(4),
        (1, ..) => Kind::Answer,
        _ => Kind::Error(5),
    }
}

/// The question and the OPT record. There may be one of each, and the OPT record must be at the root in the
/// additional section. A signature must be the last record.
fn read(message: &[u8]) -> Option<(Option<Question>, Option<Record>)> {
    let (question, at) = match number(message, 4)? {
        0 => (None, 12),
        1 => question(message).map(|(question, at)| (Some(question), at))?,
        _ => return None,
    };
    let [answers, authorities, additionals] = sections(message, at, false)?;
    let is_signature = |record: &&Record| record.kind == TSIG;
    let records = answers.iter().chain(&authorities).chain(&additionals);
    let signature_count = records.filter(is_signature).count();
    let ends_with_signature = additionals.last().is_some_and(|last| last.kind == TSIG);
    let allowed_signatures = if ends_with_signature { 1 } else { 0 };
    if signature_count != allowed_signatures {
        return None;
    }
    let misplaced = answers
        .iter()
        .chain(&authorities)
        .any(|record| record.kind == OPT);
    let mut opts = additionals.into_iter().filter(|record| record.kind == OPT);
    let first = opts.next();
    let second = opts.next();
    let not_at_root = first.as_ref().is_some_and(|opt| opt.owner.is_none());
    (!misplaced && !not_at_root && second.is_none()).then_some((question, first))
}
