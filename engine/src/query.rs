//! Reads a whole query: header, question and EDNS options.

use crate::wire::QUESTION_AT;
use crate::wire::edns::{Edns, Subnet};
use crate::wire::name::Name;
use crate::wire::query::{Additional, Header, Question, read_additional};

/// A query, as far as it can be parsed.
pub struct Query<'m> {
    /// The whole message.
    pub message: &'m [u8],
    /// The name in the question; the root if it cannot be read.
    pub name: Name,
    /// Its header.
    pub header: Header,
    /// The question, if there is exactly one and it can be read.
    pub question: Option<Question>,
    /// The OPT record.
    pub edns: Option<Edns<'m>>,
    /// The length of the signature (TSIG); 0 if there is none.
    pub signature_length: usize,
    /// The records after the question or the EDNS options are malformed.
    pub malformed: bool,
}

impl<'m> Query<'m> {
    /// Returns `None` if the message must not be answered.
    #[inline(always)]
    pub fn read(message: &'m [u8]) -> Option<Self> {
        let header = Header::read(message).filter(|header| !header.response)?;
        let name = Name::read(message, QUESTION_AT);
        let [question_count, ..] = header.counts;
        let question = match (question_count, &name) {
            (1, Ok((_, name_end))) => Question::read(message, *name_end).ok(),
            _ => None,
        };
        let question_end = match (&question, question_count) {
            (Some(question), _) => Some(question.end),
            // A query without a question may ask for a cookie (RFC 7873 section 5.4).
            (None, 0) => Some(QUESTION_AT),
            (None, _) => None,
        };
        let parsed_records = question_end.map(|end| read_additional(message, header.counts, end));
        let (additional, is_readable) = match parsed_records {
            Some(Ok(additional)) => (additional, true),
            Some(Err(_)) | None => (Additional::default(), false),
        };
        let Additional {
            edns,
            signature_length,
        } = additional;
        Some(Self {
            message,
            name: name.map_or(Name::ROOT, |(name, _)| name),
            header,
            question,
            malformed: !is_readable || edns.as_ref().is_some_and(|edns| edns.malformed),
            edns,
            signature_length,
        })
    }

    /// The name and the type in the question, if they can be read.
    pub fn name_and_kind(&self) -> Option<(&Name, u16)> {
        self.question.as_ref().map(|question| (&self.name, question.kind))
    }

    /// The client subnet, even if its prefix length is 0.
    pub fn subnet(&self) -> Option<Subnet> {
        self.edns.as_ref().and_then(|edns| edns.subnet)
    }
}
