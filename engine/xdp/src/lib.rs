//! UDP datagrams through AF_XDP, without the kernel's network stack. Nothing here looks up or writes DNS messages.
//!
//! ```text
//! interface ──► filter ──► all other frames: the kernel's network stack
//!                 │  program     its instructions
//!                 ▼
//!               queue            a socket for each queue of the interface; rings of frames in shared memory
//!                 │
//!                 ▼
//!               envelope         Ethernet, VLAN, IP and UDP headers, and their checksums
//! ```
//!
//! `kernel` has the system calls and the shared memory, and all unsafe code.
//!
//! Only attaching a filter and opening a queue need privileges. Afterwards, a filter or a queue is just a few file
//! descriptors. So a process without privileges can inherit a filter or a queue. Each exists until the last
//! process that has its descriptors ends.

mod envelope;
mod filter;
mod kernel;
mod program;
mod queue;

use std::io;

pub use envelope::Envelope;
pub use filter::{Destination, Filter};
pub use queue::{FRAME_COUNT, Frame, MAX_WAITING_FRAMES, Queue, Rings};

/// The version of what processes share: the filter's maps, the sizes of rings and frames, and the locks. A process must
/// not take over descriptors of another version.
pub const LAYOUT: u32 = 1;

/// Returns a function that puts "cannot `action`: " before the message of an error.
fn cannot(action: &str) -> impl FnOnce(io::Error) -> io::Error + '_ {
    move |error| io::Error::new(error.kind(), format!("cannot {action}: {error}"))
}
