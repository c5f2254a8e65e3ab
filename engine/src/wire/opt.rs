//! Writes the OPT record of a response. Optional parts are left out if they do not fit (RFC 6891 section 6.1.2).

use crate::cookie::COOKIE_LENGTH;
use crate::wire::edns::{Edns, MAX_UDP_PAYLOAD, Subnet};
use crate::wire::{kind, option};

/// The length of root, type, payload size, TTL and data length in an OPT record.
const OPT_HEAD_LENGTH: usize = 11;
/// The length of code and data length in an option.
const OPTION_HEAD_LENGTH: usize = 4;

/// An extended error: a code, and a text for users (RFC 8914).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExtendedError {
    /// A code from the registry of RFC 8914 section 5.2.
    pub code: u16,
    /// The text, which may be empty.
    pub text: &'static str,
}

/// The values of the EDNS options that the query asks for.
#[derive(Clone, Copy, Debug, Default)]
pub struct OptionValues<'a> {
    /// The cookie, with its client part and its server part.
    pub cookie: Option<[u8; COOKIE_LENGTH]>,
    /// The idle timeout of the connection in tenths of a second.
    pub keepalive: Option<u16>,
    /// The name server identifier; empty if it is not sent. Left out if it does not fit.
    pub nsid: &'a [u8],
}

/// The content of an OPT record.
#[derive(Clone, Copy, Debug)]
pub struct Opt<'a> {
    /// The OPT record of the query.
    pub edns: &'a Edns<'a>,
    /// The scope for the client subnet.
    pub scope: u8,
    /// Sets the flag CO: the response code may be NXDOMAIN with a compact proof (RFC 9824 section 5.1).
    pub compact_ok: bool,
    /// The values of the other options.
    pub values: &'a OptionValues<'a>,
    /// The extended error. If it does not fit, first the text is left out, then the code.
    pub reason: Option<ExtendedError>,
}

/// The size of the OPT record with all parts that must not be left out.
pub fn reserved_size(edns: &Edns<'_>, values: &OptionValues<'_>) -> usize {
    let subnet = edns.subnet.as_ref().map_or(0, |subnet| subnet.length());
    let cookie = values
        .cookie
        .map_or(0, |cookie| OPTION_HEAD_LENGTH + cookie.len());
    let keepalive = values.keepalive.map_or(0, |_| OPTION_HEAD_LENGTH + 2);
    OPT_HEAD_LENGTH + subnet + cookie + keepalive
}

impl Opt<'_> {
    /// Appends the record. `spare` is the number of bytes that are available for optional parts.
    #[inline(always)]
    pub fn write(&self, out: &mut Vec<u8>, response_code: u8, mut spare: usize) {
        // DO is the highest bit of the flags, and CO the next one.
        let flags = u8::from(self.edns.dnssec_ok) << 7 | u8::from(self.compact_ok) << 6;
        let [kind_high, kind_low] = kind::OPT.to_be_bytes();
        let [payload_high, payload_low] = MAX_UDP_PAYLOAD.to_be_bytes();
        // Most OPT records consist of only the head and a client subnet, so these are written in one piece.
        let mut head_and_subnet = [0; OPT_HEAD_LENGTH + Subnet::MAX_LENGTH];
        let mut subnet_length = 0;
        if let Some(subnet) = &self.edns.subnet {
            subnet_length = subnet.length();
            head_and_subnet[OPT_HEAD_LENGTH..].copy_from_slice(&subnet.option(self.scope));
        }
        // The root as owner, type, payload size, upper bits of the response code, version, flags, and data
        // length.
        head_and_subnet[..OPT_HEAD_LENGTH].copy_from_slice(&[
            0,
            kind_high,
            kind_low,
            payload_high,
            payload_low,
            response_code >> 4,
            0,
            flags,
            0,
            0,
            subnet_length as u8,
        ]);
        out.extend_from_slice(&head_and_subnet[..OPT_HEAD_LENGTH + subnet_length]);
        if !self.has_other_options() {
            return;
        }
        let options_at = out.len() - subnet_length;
        if let Some(cookie) = &self.values.cookie {
            add_option(out, option::COOKIE, &[cookie]);
        }
        if let Some(tenths) = self.values.keepalive {
            add_option(out, option::KEEPALIVE, &[&tenths.to_be_bytes()]);
        }
        // Space is reserved first for the error's code, then for the identifier, and last for the error's text.
        let error = self
            .reason
            .filter(|_| reserve(&mut spare, OPTION_HEAD_LENGTH + 2));
        if !self.values.nsid.is_empty() && reserve(&mut spare, OPTION_HEAD_LENGTH + self.values.nsid.len()) {
            add_option(out, option::NSID, &[self.values.nsid]);
        }
        if let Some(ExtendedError { code, text }) = error {
            let text = if reserve(&mut spare, text.len()) { text } else { "" };
            add_option(
                out,
                option::EXTENDED_ERROR,
                &[&code.to_be_bytes(), text.as_bytes()],
            );
        }
        // Corrects the data length, which is in the two bytes before the options.
        let options_length = (out.len() - options_at) as u16;
        out[options_at - 2..options_at].copy_from_slice(&options_length.to_be_bytes());
    }

    /// Whether there are options besides the client subnet.
    fn has_other_options(&self) -> bool {
        let values = self.values;
        self.reason.is_some()
            || values.cookie.is_some()
            || values.keepalive.is_some()
            || !values.nsid.is_empty()
    }
}

/// Takes `length` bytes from `spare`. Returns false, and takes nothing, if there are too few.
fn reserve(spare: &mut usize, length: usize) -> bool {
    if length > *spare {
        return false;
    }
    *spare -= length;
    true
}

fn add_option(out: &mut Vec<u8>, code: u16, data: &[&[u8]]) {
    let length: usize = data.iter().map(|part| part.len()).sum();
    out.extend(code.to_be_bytes());
    out.extend((length as u16).to_be_bytes());
    for part in data {
        out.extend_from_slice(part);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const REASON: ExtendedError = ExtendedError {
        code: 20,
        text: "four",
    };

    fn written(values: &OptionValues<'_>, reason: Option<ExtendedError>, spare: usize) -> Vec<u8> {
        let edns = Edns::read(1232, [0; 4], b"\x00\x08\x00\x07\x00\x01\x18\x00\xC6\x33\x64");
        let mut out = Vec::new();
        let opt = Opt {
            edns: &edns,
            scope: 24,
            compact_ok: false,
            values,
            reason,
        };
        opt.write(&mut out, 0, spare);
        assert!(out.len() <= reserved_size(&edns, values) + spare);
        assert_eq!(
            usize::from(u16::from_be_bytes([out[9], out[10]])),
            out.len() - OPT_HEAD_LENGTH
        );
        out
    }

    #[test]
    fn the_reserved_size_is_the_written_size() {
        let values = OptionValues {
            cookie: Some([7; COOKIE_LENGTH]),
            keepalive: Some(100),
            nsid: b"",
        };
        for values in [OptionValues::default(), values] {
            let out = written(&values, None, 0);
            assert_eq!(out[15..22], *b"\x00\x01\x18\x18\xC6\x33\x64");
            let edns = Edns::read(1232, [0; 4], b"\x00\x08\x00\x07\x00\x01\x18\x00\xC6\x33\x64");
            assert_eq!(out.len(), reserved_size(&edns, &values));
        }
    }

    #[test]
    fn optional_parts_that_do_not_fit_are_left_out_in_order() {
        let values = OptionValues {
            nsid: b"here",
            ..OptionValues::default()
        };
        let nsid = b"\x00\x03\x00\x04here";
        let code = b"\x00\x0f\x00\x02\x00\x14";
        let words = b"\x00\x0f\x00\x06\x00\x14four";
        let table: [(usize, &[&[u8]]); 6] = [
            (100, &[nsid, words]),
            (18, &[nsid, words]),
            (17, &[nsid, code]),
            (14, &[nsid, code]),
            (13, &[words]),
            (5, &[]),
        ];
        for (spare, options) in table {
            let out = written(&values, Some(REASON), spare);
            assert_eq!(out[OPT_HEAD_LENGTH + 11..], options.concat(), "{spare}");
        }
    }
}
