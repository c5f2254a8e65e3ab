//! NSEC records, which prove that a name has no records of a type: Compact Denial of Existence (RFC 9824).
//!
//! Each NSEC record covers only the queried name. If that name does not exist, the record lists the
//! type NXNAME.

use crate::snapshot::NameData;
use crate::snapshot::Snapshot;
use crate::snapshot::records::record_head;
use crate::snapshot::zone::Zone;
use crate::wire::kind;
use crate::wire::name::Name;
use crate::wire::record::record_ttl;

/// The types for the NSEC record of an existing name that has no records of the type `queried_kind`.
pub fn types_at(snapshot: &Snapshot, zone: &Zone, name: &[u8], queried_kind: u16) -> Vec<u16> {
    let is_origin = snapshot.hosts(name);
    let has_records = |kind| zone.node(name).is_some_and(|node| node.find(kind).is_some());
    let is_delegation = name != zone.origin() && (is_origin || has_records(kind::NS));
    let mut types = Vec::new();
    if is_delegation {
        // At a delegation, other records belong to the delegated zone, even if this zone has them.
        types.push(kind::NS);
        if has_records(kind::DS) {
            types.push(kind::DS);
        }
    } else if let Some(data) = snapshot.find(zone, name) {
        types = types_of(data, queried_kind);
    }
    // Other clients of a steered name may get the queried type, or a CNAME. This client got neither, so its
    // proof must not list them.
    let may_have_cname = kind::coexists_with_cname(queried_kind) && !is_origin;
    types.retain(|&kind| kind != queried_kind && (may_have_cname || kind != kind::CNAME));
    types.extend([kind::RRSIG, kind::NSEC]);
    types
}

/// The types of the fixed and the steered records of a name.
fn types_of(data: NameData<'_>, queried_kind: u16) -> Vec<u16> {
    let mut types = Vec::new();
    if let Some(node) = data.zone_node {
        types.extend(node.kinds());
    }
    let Some(steered_node) = data.steered else {
        return types;
    };
    for steered in steered_node.iter() {
        types.push(steered.kind());
        // If some clients get a CNAME, the list must have CNAME: otherwise resolvers would use this NSEC
        // record to deny other types (RFC 8198). Queries for KEY are the exception, because validators would
        // then reject the proof.
        if steered.has_alias() && queried_kind != kind::KEY {
            types.push(kind::CNAME);
        }
    }
    types
}

/// The types for the NSEC record of a name that does not exist.
pub const NO_NAME: [u16; 3] = [kind::RRSIG, kind::NSEC, kind::NXNAME];

/// An NSEC record without its owner name. It has the same TTL as `soa`, the SOA record of the response (RFC 9077).
///
/// Returns `None` if no name follows `name`, which is possible only for names of 254 or 255 bytes.
pub fn nsec(soa: &[u8], name: &[u8], types: &[u16]) -> Option<Vec<u8>> {
    let ttl = record_ttl(soa.first_chunk()?);
    let mut rdata = next_name(name)?.as_wire().to_vec();
    rdata.extend(bitmap(types));
    let head = record_head(kind::NSEC, ttl, rdata.len() as u16);
    Some([&head[..], &rdata].concat())
}

/// The name that follows `name` in canonical order (RFC 4034 section 6.1), so that the NSEC record covers
/// only `name`.
fn next_name(name: &[u8]) -> Option<Name> {
    // The next name is the first one below `name`: it has one more label, which consists of a zero byte.
    Name::joined(b"\x01\x00", name).or_else(|| {
        // There is no space for another label, so no name can exist below `name`. The next name then differs in the
        // last byte of the first label.
        let mut next = name.to_vec();
        let first_label_length = usize::from(*name.first()?);
        let last_byte = next.get_mut(first_label_length)?;
        *last_byte = match *last_byte {
            b'@' => b'[', // skips `A` to `Z`, because names are compared in lower case
            letter => letter.checked_add(1)?,
        };
        Name::from_wire(&next).ok()
    })
}

/// One bit for each type, in blocks of 256 types (RFC 4034 section 4.1.2).
fn bitmap(types: &[u16]) -> Vec<u8> {
    let mut sorted = types.to_vec();
    sorted.sort_unstable();
    let mut bitmap = Vec::new();
    // The high byte of a type selects the block. The low byte selects the bit in the block, counted from the left.
    for block in sorted.chunk_by(|kind, next| kind >> 8 == next >> 8) {
        let mut bits = [0u8; 32];
        let mut length = 0;
        for &kind in block {
            let bit_index = kind as u8;
            bits[usize::from(bit_index / 8)] |= 0x80 >> (bit_index % 8);
            length = bit_index / 8 + 1;
        }
        // A block is written as its number, its length, and its bytes up to the last one that is not zero.
        bitmap.extend([(block[0] >> 8) as u8, length]);
        bitmap.extend(&bits[..usize::from(length)]);
    }
    bitmap
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bitmap_has_blocks_of_256_types() {
        // The example of RFC 4034 section 4.3: A, MX, RRSIG, NSEC and TYPE1234.
        let expected = [
            &b"\x00\x06\x40\x01\x00\x00\x00\x03\x04\x1b"[..],
            &[0; 26],
            &[0x20],
        ]
        .concat();
        assert_eq!(
            bitmap(&[1234, kind::NSEC, kind::A, kind::RRSIG, kind::MX, kind::A]),
            expected
        );
    }

    #[test]
    fn the_next_name_has_another_label_or_letter() {
        assert_eq!(next_name(b"\x01a\x00").unwrap().as_wire(), b"\x01\x00\x01a\x00");
        let long = |last: u8| {
            [
                &[63],
                &[b'a'; 62][..],
                &[last],
                &[&[63], &[b'b'; 63][..]].concat().repeat(2),
                &[61],
                &[b'c'; 61],
                &[0],
            ]
            .concat()
        };
        for (last, next) in [(b'a', Some(b'b')), (b'@', Some(b'[')), (255, None)] {
            let actual = next_name(&long(last)).map(|name| name.as_wire().to_vec());
            assert_eq!(actual, next.map(long), "{last}");
        }
    }
}
