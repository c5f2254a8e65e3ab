//! DNS over UDP sockets: receives and sends datagrams in batches.

use std::io;
use std::os::fd::{AsRawFd, OwnedFd};
use std::sync::Arc;
use std::thread::sleep;
use std::time::Duration;

use crate::datagram::LONGEST_QUERY;
use crate::serve::batch::answer_batch;
use crate::serve::overflow::Overflow;
use crate::serve::syscalls::{set_receive_timeout, wait_for_any, Batch};
use crate::serve::{ServeContext, MAX_DRAIN_ROUNDS};
use crate::worker::Worker;

/// The number of datagrams per system call.
const BATCH: usize = 256;
const ERROR_DELAY: Duration = Duration::from_millis(1);
/// After a query, the thread waits this long in the receiving system call itself, where the waker cannot interrupt
/// it.
const BUSY_TIMEOUT: Duration = Duration::from_millis(10);

/// Answers queries that arrive at `socket`. When stopped, answers those that wait in it.
pub fn serve(socket: &Arc<OwnedFd>, mut overflow: Overflow, context: &ServeContext) -> io::Result<()> {
    set_receive_timeout(socket, BUSY_TIMEOUT)?;
    let mut batch = Batch::of(Arc::clone(socket), BATCH);
    // The buffer for responses that the fast path cannot write.
    let mut response = Vec::with_capacity(LONGEST_QUERY);
    let mut worker = Worker::new(Arc::clone(&context.counts));
    let mut drain_rounds = 0..MAX_DRAIN_ROUNDS;
    // The last call received something.
    let mut busy = false;
    loop {
        // Read before receiving, so that everything from before the stop is found.
        let stopping = context.is_stopping();
        if stopping && drain_rounds.next().is_none() {
            break;
        }
        match batch.receive(busy && !stopping) {
            Ok(received) => {
                let overload = overflow.check(socket, received, &context.counts);
                answer_batch(&mut batch, overload, context, &mut worker, &mut response);
                batch.send();
                busy = true;
            }
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => match (stopping, busy) {
                (true, _) => break,
                (_, true) => busy = false,
                (_, false) => wait_for_any([socket.as_raw_fd(), context.waker().as_raw_fd()])?,
            },
            // An error caused by an earlier response, such as an unreachable client. It is reported once.
            Err(_) => sleep(ERROR_DELAY),
        }
    }
    Ok(())
}
