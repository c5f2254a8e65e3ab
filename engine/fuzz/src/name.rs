//! A second parser for domain names (RFC 1035 sections 3.1 and 4.1.4).

/// The labels of a name in order; empty for the root.
pub type Labels = Vec<Vec<u8>>;

/// A name up to its end or its first compression pointer.
struct ParsedName {
    labels: Labels,
    end: usize,
    pointer: Option<usize>,
}

fn parse(bytes: &[u8], start: usize) -> Option<ParsedName> {
    let mut labels = Labels::new();
    let mut at = start;
    loop {
        let first = usize::from(*bytes.get(at)?);
        if first >= 0xC0 {
            let target = (first - 0xC0) * 256 + usize::from(*bytes.get(at + 1)?);
            return (target < start).then_some(ParsedName {
                labels,
                end: at + 2,
                pointer: Some(target),
            });
        }
        if first > 63 {
            return None;
        }
        at += 1;
        if first == 0 {
            return Some(ParsedName {
                labels,
                end: at,
                pointer: None,
            });
        }
        labels.push(bytes.get(at..at + first)?.to_vec());
        at += first;
        if length(&labels) > 255 {
            return None;
        }
    }
}

/// The length in bytes without compression.
pub fn length(labels: &Labels) -> usize {
    labels.iter().map(|label| label.len() + 1).sum::<usize>() + 1
}

/// An uncompressed name at `start`, and the offset after it.
pub fn uncompressed(bytes: &[u8], start: usize) -> Option<(Labels, usize)> {
    let parsed = parse(bytes, start)?;
    parsed.pointer.is_none().then_some((parsed.labels, parsed.end))
}

/// The offset after a name. A compression pointer must point to an earlier offset, and is not followed.
pub fn skip_name(bytes: &[u8], start: usize) -> Option<usize> {
    parse(bytes, start).map(|parsed| parsed.end)
}

/// A name that may be compressed, and the offset after it. Each pointer must point to an earlier offset than the one
/// before.
pub fn decompress(bytes: &[u8], start: usize) -> Option<(Labels, usize)> {
    let parsed = parse(bytes, start)?;
    let mut labels = parsed.labels;
    if let Some(target) = parsed.pointer {
        labels.extend(decompress(bytes, target)?.0);
    }
    (length(&labels) <= 255).then_some((labels, parsed.end))
}

/// The name in uncompressed wire format and lower case.
pub fn wire(labels: &Labels) -> Vec<u8> {
    let mut bytes = Vec::new();
    for label in labels {
        bytes.push(label.len() as u8);
        bytes.extend(label.to_ascii_lowercase());
    }
    bytes.push(0);
    bytes
}
