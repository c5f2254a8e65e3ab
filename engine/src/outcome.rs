//! The result of a query, without the response itself.

use crate::wire::{QUESTION_AT, rcode};

/// What counters, rate limits and the query log need to know about an answered query.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Outcome {
    /// The response code, including extended ones.
    pub code: u8,
    /// TC is set.
    pub truncated: bool,
    /// The response has steered records.
    pub steered: bool,
    /// The query had a valid server cookie, so its source address is not forged (RFC 7873 section 5.2.4).
    pub has_valid_cookie: bool,
    /// The query has a TSIG signature. Python verifies it, and signs the response.
    pub signed: bool,
    /// The offset of the name under which the response is counted for rate limits; see `Resolution`. The name
    /// is in the question, so the offset is the same in query and response.
    pub counts_as: u16,
    /// The queried name exists without a wildcard, so it is not a random name of a flood; see `Resolution`.
    pub is_listed: bool,
}

impl Outcome {
    /// The outcome of a plain response with this code: not truncated, steered or signed, and without a valid cookie.
    #[inline(always)]
    pub fn new(code: u8) -> Self {
        Self {
            code,
            truncated: false,
            steered: false,
            has_valid_cookie: false,
            signed: false,
            counts_as: QUESTION_AT as u16,
            is_listed: true,
        }
    }

    /// Whether the response may be dropped under overload. That applies to what a flood of random names from forged
    /// addresses produces: errors, and answers for names that no zone lists, such as names below a wildcard.
    pub fn is_expendable(&self) -> bool {
        !self.has_valid_cookie && (self.code != rcode::NOERROR || !self.is_listed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_and_unlisted_names_are_expendable_unless_the_client_has_a_valid_cookie() {
        for (code, is_listed, expected) in [
            (rcode::NOERROR, true, false),
            (rcode::NOERROR, false, true),
            (rcode::NXDOMAIN, false, true),
            (rcode::REFUSED, true, true),
        ] {
            let mut outcome = Outcome::new(code);
            outcome.is_listed = is_listed;
            assert_eq!(outcome.is_expendable(), expected, "{code} {is_listed}");
            outcome.has_valid_cookie = true;
            assert!(!outcome.is_expendable());
        }
    }
}
