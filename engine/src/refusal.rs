//! Queries that get an error whatever the snapshot contains: the response code and the extended error (RFC 8914).

use crate::wire::opt::ExtendedError;
use crate::wire::query::Question;
use crate::wire::{CLASS_CH, CLASS_IN, kind, rcode};

/// No zone contains the name.
pub const NOT_AUTHORITATIVE: ExtendedError = ExtendedError { code: 20, text: "" };
/// The server does not support the operation.
pub const NOT_SUPPORTED: ExtendedError = ExtendedError { code: 21, text: "" };
/// No record can have this type.
pub const INVALID_TYPE: ExtendedError = ExtendedError { code: 30, text: "" };
/// No address is available for the client. It uses code 0 ("Other"), because no registered code fits: code 22 ("No
/// Reachable Authority") is for resolvers that cannot reach the name servers of a zone.
pub const NOTHING_AVAILABLE: ExtendedError = ExtendedError {
    code: 0,
    text: "nothing is available for this client",
};

/// A response code with its reason.
pub struct Refusal {
    /// The response code, including extended ones.
    pub code: u8,
    /// The extended error, which is sent to clients that support EDNS.
    pub reason: Option<ExtendedError>,
}

impl Refusal {
    /// A refusal with an extended error.
    pub fn with_reason(code: u8, reason: ExtendedError) -> Self {
        Self {
            code,
            reason: Some(reason),
        }
    }

    /// The error for a question with an unsupported class, for a zone transfer, or for a type that is not a
    /// data type.
    pub fn of_question(question: &Question) -> Option<Self> {
        match question.class {
            CLASS_IN => Self::of_kind(question.kind),
            CLASS_CH => None,
            _ => Some(Self::with_reason(rcode::REFUSED, NOT_AUTHORITATIVE)),
        }
    }

    /// The error for a question of class IN with this type; `None` if the type can be queried.
    pub fn of_kind(kind: u16) -> Option<Self> {
        match kind {
            kind::AXFR | kind::IXFR => Some(Self::with_reason(rcode::REFUSED, NOT_SUPPORTED)),
            0 | kind::OPT | kind::NXNAME => Some(Self::with_reason(rcode::FORMERR, INVALID_TYPE)),
            // The remaining meta types and query types (RFC 6895 section 3.1), except ANY.
            129..=254 => Some(Self::with_reason(rcode::NOTIMP, NOT_SUPPORTED)),
            _ => None,
        }
    }
}

impl From<u8> for Refusal {
    fn from(code: u8) -> Self {
        Self { code, reason: None }
    }
}
