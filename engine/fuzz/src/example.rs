//! The engine's example snapshot, with and without optional features.

use std::sync::{Arc, LazyLock};

use _engine::example::example;
use _engine::publish::Published;
use _engine::snapshot::Snapshot;

use crate::steps::{message, server_options};

/// One without cookies, identity and extended errors, and one with all of them.
pub static EXAMPLES: LazyLock<[Snapshot; 2]> = LazyLock::new(|| {
    let with_options = published(16);
    with_options
        .publish(&message(&server_options()), false)
        .expect("a valid change");
    [&published(16), &with_options].map(|published| Snapshot::clone(&published.current()))
});

/// The example with this number of address ranges.
pub fn published(ranges: u32) -> Arc<Published> {
    example(ranges).expect("the example can be read")
}
