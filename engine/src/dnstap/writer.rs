//! The thread that moves frames from the rings to the destination. After a failure, it opens the destination
//! again.
//!
//! The thread polls the rings at intervals, because waking it would cost the serving threads a system call.

use std::io::{self, ErrorKind};
use std::path::Path;
use std::sync::atomic::Ordering;
use std::thread::park_timeout;
use std::time::Duration;

use crate::dnstap::frames::whole_frames;
use crate::dnstap::ring::Consumer;
use crate::dnstap::socket::Connection;
use crate::dnstap::{Destination, Dnstap, RING_SIZE, file, locked};

/// The pause after a round in which the rings were nearly empty. Even at a million queries a second, a ring
/// takes longer than this to fill.
const QUIET_INTERVAL: Duration = Duration::from_millis(100);
/// The pause after a round with more than `BUSY_LENGTH` bytes.
const BUSY_INTERVAL: Duration = Duration::from_millis(5);
const BUSY_LENGTH: usize = RING_SIZE / 128;
const RETRY_INTERVAL: Duration = Duration::from_millis(250);

/// An open destination.
enum Output<'d> {
    Socket(Connection),
    File(&'d Path),
}

impl<'d> Output<'d> {
    fn open(destination: &'d Destination) -> io::Result<Self> {
        match destination {
            Destination::Unix(path) => Connection::to_unix(path).map(Self::Socket),
            Destination::Tcp(address) => Connection::to_tcp(*address).map(Self::Socket),
            Destination::File(path) => file::append(path, &[]).map(|()| Self::File(path)),
        }
    }

    /// Returns the number of bytes that were written. Only a socket can take a part of them.
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Self::Socket(connection) => connection.write(bytes),
            Self::File(path) => file::append(path, bytes).map(|()| bytes.len()),
        }
    }
}

/// Runs until the stop. After that it tries once more to write the waiting frames.
pub fn run(dnstap: &Dnstap) {
    let mut rings = Vec::new();
    loop {
        let is_last_attempt = dnstap.is_stopping.load(Ordering::Acquire);
        let Err(error) = write_stream(dnstap, &mut rings) else {
            return;
        };
        dnstap.error.store(error_number(&error), Ordering::Relaxed);
        if is_last_attempt {
            return;
        }
        park_timeout(RETRY_INTERVAL);
    }
}

/// Opens the destination, and writes to it until the stop or a failure.
fn write_stream(dnstap: &Dnstap, rings: &mut Vec<Consumer>) -> io::Result<()> {
    let mut output = Output::open(&dnstap.destination)?;
    loop {
        // The flag is read before the rings, so that every frame from before the stop is found.
        let is_stopping = dnstap.is_stopping.load(Ordering::Acquire);
        rings.append(&mut locked(&dnstap.new_rings));
        if let Output::Socket(connection) = &output {
            connection.check()?;
        }
        let round_length = write_round(rings, &mut output, dnstap)?;
        dnstap.error.store(0, Ordering::Relaxed);
        if !is_stopping {
            park_timeout(if round_length > BUSY_LENGTH {
                BUSY_INTERVAL
            } else {
                QUIET_INTERVAL
            });
        } else if round_length == 0 {
            break;
        }
    }
    if let Output::Socket(connection) = output {
        // All frames are written, so a failure here is no reason to connect again.
        let _ = connection.finish();
    }
    Ok(())
}

/// Writes one lap of each ring. Returns the length of the frames that were written or still wait.
///
/// Waiting frames are included because the rest of a lap can be short even at a high query rate. Such a
/// round must count as busy, or the ring would fill up during the long pause after it.
fn write_round(rings: &mut [Consumer], output: &mut Output<'_>, dnstap: &Dnstap) -> io::Result<usize> {
    let mut round_length = 0;
    for ring in rings {
        round_length += write_lap(ring, output, dnstap)?;
        round_length += ring.pending().len();
    }
    Ok(round_length)
}

/// Writes the frames that wait in a ring now, up to the end of its lap, and returns their length.
///
/// A frame leaves the ring only when all of it is written. So after a failure, the next stream begins with that frame.
fn write_lap(ring: &mut Consumer, output: &mut Output<'_>, dnstap: &Dnstap) -> io::Result<usize> {
    let lap_length = ring.pending().len();
    let mut remaining = lap_length;
    let mut sent = 0;
    while remaining > 0 {
        let frames = &ring.pending()[..remaining];
        sent += output.write(&frames[sent..])?;
        let (length, count) = whole_frames(&frames[..sent]);
        ring.release(length);
        dnstap.written.fetch_add(count, Ordering::Release);
        remaining -= length;
        sent -= length;
    }
    Ok(lap_length)
}

fn error_number(error: &io::Error) -> i32 {
    match error.kind() {
        ErrorKind::WouldBlock | ErrorKind::TimedOut => libc::ETIMEDOUT,
        ErrorKind::UnexpectedEof | ErrorKind::BrokenPipe => libc::ECONNRESET,
        _ => error.raw_os_error().unwrap_or(libc::EIO),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dnstap::ring::{self, Producer};

    const FRAME: &[u8; 10] = b"\0\0\0\x06dnstap";

    fn add_frames(producer: &mut Producer, count: usize) {
        for _ in 0..count {
            producer.add(FRAME.len(), |room| {
                room.copy_from_slice(FRAME);
                FRAME.len()
            });
        }
    }

    #[test]
    fn a_round_at_the_end_of_a_lap_is_as_busy_as_the_others() {
        let path = std::env::temp_dir().join(format!("dnstap-lap-{}", std::process::id()));
        let dnstap = Dnstap::new(Destination::File(path.clone()), "ns1");
        let mut output = Output::File(&path);
        let (mut producer, consumer) = ring::new(10 * FRAME.len());
        let mut rings = [consumer];
        let round_lengths = [9, 8].map(|frame_count| {
            add_frames(&mut producer, frame_count);
            write_round(&mut rings, &mut output, &dnstap).unwrap()
        });
        std::fs::remove_file(&path).unwrap();
        assert_eq!(round_lengths, [9 * FRAME.len(), 8 * FRAME.len()]);
    }
}
