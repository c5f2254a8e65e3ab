//! Builds queries: RFC 1035 section 4.1.

use anyhow::ensure;

const A: u16 = 1;
const IN: u16 = 1;

/// The labels of a name in wire format without the root label; the text must not contain escapes.
pub fn labels(name: &str) -> anyhow::Result<Vec<u8>> {
    let mut wire = Vec::new();
    if name == "." {
        return Ok(wire);
    }
    for label in name.trim_end_matches('.').split('.') {
        ensure!(
            (1..=63).contains(&label.len()),
            "{name:?} has a label that is empty or longer than 63 bytes"
        );
        wire.push(label.len() as u8);
        wire.extend_from_slice(label.as_bytes());
    }
    ensure!(wire.len() < 255, "{name:?} is longer than 255 bytes");
    Ok(wire)
}

/// A query of type A for a name, given as parts of its labels.
pub fn question(parts: &[&[u8]]) -> Vec<u8> {
    let mut message = vec![0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0];
    message.extend(parts.concat());
    message.push(0);
    message.extend(A.to_be_bytes());
    message.extend(IN.to_be_bytes());
    message
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_is_a_header_a_name_a_type_and_a_class() -> anyhow::Result<()> {
        let wire = question(&[b"\x01x", &labels("example.com.")?]);
        assert_eq!(wire[12..], *b"\x01x\x07example\x03com\x00\x00\x01\x00\x01");
        assert_eq!(wire[..12], [0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0]);
        Ok(())
    }

    #[test]
    fn only_valid_names_are_accepted() {
        let long = "a".repeat(63);
        let longest = ["b"; 127].join(".");
        for (name, length) in [
            (".", Some(0)),
            ("a.b", Some(4)),
            (&*long, Some(64)),
            (&*longest, Some(254)),
        ] {
            assert_eq!(labels(name).ok().map(|wire| wire.len()), length, "{name}");
        }
        for name in ["", "a..b", ".a", &format!("{long}a"), &format!("{longest}.b")] {
            assert!(labels(name).is_err(), "{name}");
        }
    }
}
