//! Errors of parsers.

use std::fmt;

/// A message that violates the format. The hot path needs no details.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Malformed;

/// Data that is not a valid snapshot or change of this version, with the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unreadable(pub String);

impl Unreadable {
    /// `reason` is a sentence without a full stop.
    pub fn new(reason: impl Into<String>) -> Self {
        Self(reason.into())
    }
}

impl From<Malformed> for Unreadable {
    fn from(_: Malformed) -> Self {
        Self::new("it has a name that is not a DNS name in lower case")
    }
}

impl fmt::Display for Unreadable {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl std::error::Error for Unreadable {}
