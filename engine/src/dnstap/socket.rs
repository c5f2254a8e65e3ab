//! A connection to a receiver, over a Unix socket or TCP.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::os::fd::AsRawFd;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::Duration;

use crate::dnstap::frames::{
    ACCEPT, CONTENT_TYPE, READY_FRAME, START_FRAME, STOP_FRAME, not_dnstap, read_control_frame,
};
use crate::serve::syscalls::is_readable;

/// If the receiver takes no data or does not respond for this long, the connection is closed and reopened.
const RECEIVER_TIMEOUT: Duration = Duration::from_secs(5);
/// A write returns after this time, or after `MAX_WRITE_LENGTH` bytes. So the counts are updated and space in
/// the rings is freed regularly, even if the receiver is slow.
const WRITE_TIMEOUT: Duration = Duration::from_millis(100);
const MAX_WRITE_LENGTH: usize = 256 << 10;

trait Stream: Read + Write + AsRawFd {}

impl<S: Read + Write + AsRawFd> Stream for S {}

/// A connection whose receiver has accepted dnstap.
pub struct Connection(Box<dyn Stream>);

impl Connection {
    pub fn to_unix(path: &Path) -> io::Result<Self> {
        let stream = UnixStream::connect(path)?;
        stream.set_read_timeout(Some(RECEIVER_TIMEOUT))?;
        stream.set_write_timeout(Some(WRITE_TIMEOUT))?;
        Self::start(Box::new(stream))
    }

    pub fn to_tcp(address: SocketAddr) -> io::Result<Self> {
        let stream = TcpStream::connect_timeout(&address, RECEIVER_TIMEOUT)?;
        stream.set_read_timeout(Some(RECEIVER_TIMEOUT))?;
        stream.set_write_timeout(Some(WRITE_TIMEOUT))?;
        stream.set_nodelay(true)?;
        Self::start(Box::new(stream))
    }

    fn start(mut stream: Box<dyn Stream>) -> io::Result<Self> {
        stream.write_all(READY_FRAME)?;
        let (kind, fields) = read_control_frame(&mut stream)?;
        let accepts_dnstap = fields
            .windows(CONTENT_TYPE.len())
            .any(|text| text == CONTENT_TYPE);
        if kind != ACCEPT || !accepts_dnstap {
            return Err(not_dnstap());
        }
        stream.write_all(START_FRAME)?;
        Ok(Self(stream))
    }

    /// Fails if the receiver has closed the connection. TCP would accept one more write, and lose it.
    pub fn check(&self) -> io::Result<()> {
        // A receiver sends nothing during the stream, so a readable socket means that the stream has ended.
        if is_readable(self.0.as_raw_fd())? {
            return Err(ErrorKind::UnexpectedEof.into());
        }
        Ok(())
    }

    /// Sends some of the bytes, and returns their number.
    pub fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let bytes = &bytes[..bytes.len().min(MAX_WRITE_LENGTH)];
        for _ in 0..RECEIVER_TIMEOUT.as_millis() / WRITE_TIMEOUT.as_millis() {
            match self.0.write(bytes) {
                Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::Interrupted) => {}
                result => return result,
            }
        }
        Err(ErrorKind::TimedOut.into())
    }

    /// Ends the stream, and waits until the receiver confirms that it has read everything.
    pub fn finish(mut self) -> io::Result<()> {
        let mut sent = 0;
        while sent < STOP_FRAME.len() {
            sent += self.write(&STOP_FRAME[sent..])?;
        }
        read_control_frame(&mut self.0).map(drop)
    }
}
