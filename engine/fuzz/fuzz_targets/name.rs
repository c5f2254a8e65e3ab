//! Parses any bytes as names, and compares the results with those of a second parser.

#![no_main]

use _engine::wire::name::{Name, down_from, is_within, self_and_ancestors, skip};
use libfuzzer_sys::fuzz_target;
use model::name::{Labels, skip_name, uncompressed, wire};

fuzz_target!(|bytes: &[u8]| {
    let Some((&start, bytes)) = bytes.split_first() else {
        return;
    };
    let start = usize::from(start) % 20;
    assert_eq!(skip(bytes, start).ok(), skip_name(bytes, start));
    let read = Name::read(bytes, start).ok();
    let expected = uncompressed(bytes, start);
    assert_eq!(
        read.map(|(name, end)| (name.as_wire().to_vec(), end)),
        expected.as_ref().map(|(labels, end)| (wire(labels), *end))
    );
    if let Some((labels, end)) = expected {
        walks_up_and_down(&labels);
        if let Some((other, _)) = uncompressed(bytes, end) {
            let within = lower_case(&labels).ends_with(&lower_case(&other));
            assert_eq!(is_within(&wire(&labels), &wire(&other)), within);
            let joined = Name::joined(&wire(&labels)[..wire(&labels).len() - 1], &wire(&other));
            let whole = [labels, other].concat();
            let fits = model::name::length(&whole) <= 255;
            assert_eq!(
                joined.map(|name| name.as_wire().to_vec()),
                fits.then(|| wire(&whole))
            );
        }
    }
});

fn lower_case(labels: &Labels) -> Labels {
    labels.iter().map(|label| label.to_ascii_lowercase()).collect()
}

fn walks_up_and_down(labels: &Labels) {
    let name = wire(labels);
    let ancestors: Vec<Vec<u8>> = (0..=labels.len())
        .map(|skipped| wire(&labels[skipped..].to_vec()))
        .collect();
    assert!(self_and_ancestors(&name).eq(ancestors.iter().map(Vec::as_slice)));
    for ancestor in &ancestors {
        let on_the_way = ancestors.iter().rev().filter(|name| name.len() >= ancestor.len());
        assert!(down_from(ancestor, &name).eq(on_the_way.map(Vec::as_slice)));
    }
}
