//! Writes snapshots in the format that `engine/src/snapshot/format/mod.rs` describes.

use crate::name::{Labels, wire};

const VERSION: u8 = 2;
/// The answer for version.bind.
pub const VERSION_TEXT: &[u8] = b"a version";
/// The answer for hostname.bind.
pub const HOSTNAME: &[u8] = b"a host";
/// The name server identifier.
pub const NSID: &[u8] = b"an id";
/// The idle timeout of TCP connections in tenths of a second.
pub const TCP_IDLE: u16 = 100;

/// A message with these steps.
pub fn message(steps: &[u8]) -> Vec<u8> {
    let mut message = b"TKLN".to_vec();
    message.extend([VERSION, 0, 0, 0]);
    message.extend((steps.len() as u64).to_le_bytes());
    message.extend(steps);
    message
}

/// A step that turns on all optional features.
pub fn server_options() -> Vec<u8> {
    let mut step = vec![7, 1];
    step.extend(TCP_IDLE.to_le_bytes());
    step.extend(0u32.to_le_bytes());
    step.push(2);
    step.extend(b"sixteen bytes ..and sixteen more");
    for text in [NSID, VERSION_TEXT, HOSTNAME] {
        step.push(text.len() as u8);
        step.extend(text);
    }
    step
}

/// A name after its length.
pub fn name(labels: &Labels) -> Vec<u8> {
    let wire = wire(labels);
    [&[wire.len() as u8], wire.as_slice()].concat()
}

/// Data after its length.
pub fn rdata(data: &[u8]) -> Vec<u8> {
    [&(data.len() as u16).to_le_bytes(), data].concat()
}
