//! Reads the queries, the expected answers and the source addresses from files.

use std::fs;
use std::net::Ipv4Addr;
use std::ops::Range;
use std::path::{Path, PathBuf};

use anyhow::{Context, bail, ensure};

use crate::addresses::AllowedAddresses;
use crate::response::{Content, content};

const HEADER_LENGTH: usize = 12;
const ANY_SCOPE: u8 = 255;

/// The paths of the files.
#[derive(clap::Args)]
pub struct Files {
    /// The queries: for each its length (2 bytes, big endian) and the message; its ID is ignored
    #[arg(long, value_name = "FILE")]
    queries: PathBuf,
    /// The expected answer to each query: the first A record (4 bytes), the ECS scope (1 byte, 255: any), 3 zero bytes
    #[arg(long, value_name = "FILE")]
    expected: Option<PathBuf>,
    /// The IPv4 source address of each query (4 bytes)
    #[arg(long, value_name = "FILE")]
    sources: Option<PathBuf>,
}

/// The queries in order, with expected answers and sources.
pub struct Questions {
    bytes: Vec<u8>,
    messages: Vec<Range<usize>>,
    expected: Vec<Expected>,
    sources: Vec<Ipv4Addr>,
}

/// The expected answer to a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Expected {
    address: Ipv4Addr,
    scope: Option<u8>,
}

/// The differences between an answer and the expected one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mismatches {
    /// The address is different or missing.
    pub address: bool,
    /// The scope is different or missing.
    pub scope: bool,
}

impl Expected {
    /// Compares an answer with the expected one.
    pub fn mismatches(self, answer: &[u8]) -> Mismatches {
        let Content { address, scope } = content(answer).unwrap_or_default();
        Mismatches {
            address: address != Some(self.address),
            scope: self.scope.is_some() && scope != self.scope,
        }
    }
}

impl Questions {
    /// Reads the files; an error if their sizes do not match, or if a source address is not allowed.
    pub fn read(files: &Files, allowed: AllowedAddresses) -> anyhow::Result<Self> {
        let bytes = read(&files.queries)?;
        let messages = framed(&bytes).with_context(|| format!("in {}", files.queries.display()))?;
        let expected = records(files.expected.as_deref(), messages.len(), expectation)?;
        let sources = records::<4, _>(files.sources.as_deref(), messages.len(), Ipv4Addr::from)?;
        for &source in &sources {
            allowed.check(source.into())?;
        }
        Ok(Self {
            bytes,
            messages,
            expected,
            sources,
        })
    }

    /// The number of queries, at least one.
    pub fn count(&self) -> usize {
        self.messages.len()
    }

    /// The query with this index.
    pub fn message(&self, index: usize) -> &[u8] {
        &self.bytes[self.messages[index].clone()]
    }

    /// The source address of the query with this index, if the files have one.
    pub fn source(&self, index: usize) -> Option<Ipv4Addr> {
        self.sources.get(index).copied()
    }

    /// Whether source addresses are given.
    pub fn has_sources(&self) -> bool {
        !self.sources.is_empty()
    }

    /// The expected answer to the query with this index, if the files have one.
    pub fn expected(&self, index: usize) -> Option<Expected> {
        self.expected.get(index).copied()
    }
}

fn read(path: &Path) -> anyhow::Result<Vec<u8>> {
    fs::read(path).with_context(|| format!("cannot read {}", path.display()))
}

/// The ranges of the messages in a file of queries.
fn framed(bytes: &[u8]) -> anyhow::Result<Vec<Range<usize>>> {
    let mut messages = Vec::new();
    let mut at = 0;
    while at < bytes.len() {
        let &[high, low, ..] = &bytes[at..] else {
            bail!("half a length at byte {at}")
        };
        let length = usize::from(u16::from_be_bytes([high, low]));
        let message = at + 2..at + 2 + length;
        ensure!(
            length >= HEADER_LENGTH,
            "a message of {length} bytes at byte {at}: a header has {HEADER_LENGTH}"
        );
        ensure!(
            message.end <= bytes.len(),
            "the message at byte {at} is longer than the file"
        );
        at = message.end;
        messages.push(message);
    }
    ensure!(!messages.is_empty(), "no queries");
    Ok(messages)
}

/// Reads a record of `SIZE` bytes for each query; empty if there is no file.
fn records<const SIZE: usize, T>(
    path: Option<&Path>,
    count: usize,
    parse: impl Fn([u8; SIZE]) -> T,
) -> anyhow::Result<Vec<T>> {
    let Some(path) = path else { return Ok(Vec::new()) };
    let bytes = read(path)?;
    let size = bytes.len();
    let wanted = count * SIZE;
    ensure!(
        size == wanted,
        "{} has {size} bytes: {count} queries need {wanted}",
        path.display()
    );
    let (chunks, _) = bytes.as_chunks::<SIZE>();
    Ok(chunks.iter().copied().map(parse).collect())
}

fn expectation([a, b, c, d, scope, ..]: [u8; 8]) -> Expected {
    Expected {
        address: Ipv4Addr::new(a, b, c, d),
        scope: (scope != ANY_SCOPE).then_some(scope),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_are_found_between_their_lengths() -> anyhow::Result<()> {
        let file = [&[0, 12][..], &[7; 12], &[0, 13], &[8; 13]].concat();
        assert_eq!(framed(&file)?, [2..14, 16..29]);
        Ok(())
    }

    #[test]
    fn files_that_are_cut_short_or_empty_are_refused() {
        let whole = [&[0, 12][..], &[7; 12]].concat();
        for length in 0..whole.len() {
            assert!(framed(&whole[..length]).is_err(), "{length}");
        }
        assert!(
            framed(&[&[0, 11][..], &[7; 11]].concat()).is_err(),
            "less than a header"
        );
    }

    #[test]
    fn an_answer_is_compared_with_what_was_expected() {
        let answer = b"\x00\x00\x84\x00\x00\x00\x00\x01\x00\x00\x00\x01\
            \x00\x00\x01\x00\x01\x00\x00\x00\x3c\x00\x04\xc0\x00\x02\x01\
            \x00\x00\x29\x04\xd0\x00\x00\x00\x00\x00\x0b\x00\x08\x00\x07\x00\x01\x18\x13\x0a\x01\x02";
        for (record, address, scope) in [
            ([192, 0, 2, 1, 19, 0, 0, 0], false, false),
            ([192, 0, 2, 1, 255, 0, 0, 0], false, false),
            ([192, 0, 2, 1, 24, 0, 0, 0], false, true),
            ([192, 0, 2, 2, 19, 0, 0, 0], true, false),
        ] {
            assert_eq!(
                expectation(record).mismatches(answer),
                Mismatches { address, scope },
                "{record:?}"
            );
        }
        let nothing = expectation([192, 0, 2, 1, 19, 0, 0, 0]).mismatches(&answer[..12]);
        assert_eq!(
            nothing,
            Mismatches {
                address: true,
                scope: true
            }
        );
    }
}
