//! DNS over UDP sockets: receives and sends datagrams in batches.

use std::io;
use std::os::fd::{AsRawFd, OwnedFd};
use std::sync::Arc;
use std::thread::sleep;
use std::time::Duration;

use crate::datagram::MAX_QUERY_LENGTH;
use crate::serve::batch::answer_batch;
use crate::serve::overflow::Overflow;
use crate::serve::proxy::datagrams::answer_proxied_batch;
use crate::serve::syscalls::{Batch, set_receive_timeout, wait_for_any};
use crate::serve::{MAX_DRAIN_ROUNDS, ServeContext};

/// The number of datagrams per system call.
const BATCH_SIZE: usize = 256;
const DELAY_AFTER_ERROR: Duration = Duration::from_millis(1);
/// After a batch, the receiving system call blocks for up to this long until the next query arrives. That
/// saves a call of `poll`. The waker cannot interrupt this wait, so the timeout has to be short.
const RECEIVE_TIMEOUT: Duration = Duration::from_millis(10);

/// Answers queries that arrive at `socket`. When stopped, answers the queries that still wait in the socket.
///
/// With `is_proxied`, each datagram must begin with a PROXY header.
pub fn serve(
    socket: &Arc<OwnedFd>,
    is_proxied: bool,
    mut overflow: Overflow,
    context: &ServeContext,
) -> io::Result<()> {
    set_receive_timeout(socket, RECEIVE_TIMEOUT)?;
    let mut batch = Batch::of(Arc::clone(socket), BATCH_SIZE);
    // The buffer for responses that the fast path cannot write.
    let mut response = Vec::with_capacity(MAX_QUERY_LENGTH);
    let mut worker = context.worker();
    let mut drain_rounds = 0..MAX_DRAIN_ROUNDS;
    // Whether the last call received something.
    let mut is_busy = false;
    loop {
        // The flag is read before receiving, so that every query from before the stop is found.
        let is_stopping = context.is_stopping();
        // After the stop, each call of `next` uses up one of the remaining rounds.
        if is_stopping && drain_rounds.next().is_none() {
            break;
        }
        let should_wait = is_busy && !is_stopping;
        match batch.receive(should_wait) {
            Ok(received) => {
                let overload = overflow.check(socket, received, &context.counts);
                if is_proxied {
                    answer_proxied_batch(&mut batch, overload, context, &mut worker, &mut response);
                } else {
                    answer_batch(&mut batch, overload, context, &mut worker, &mut response);
                }
                batch.send();
                is_busy = true;
            }
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                if is_stopping {
                    break;
                }
                if !is_busy {
                    wait_for_any([socket.as_raw_fd(), context.waker().as_raw_fd()])?;
                }
                is_busy = false;
            }
            // An error caused by an earlier response, such as an unreachable client. It is reported once.
            Err(_) => sleep(DELAY_AFTER_ERROR),
        }
    }
    Ok(())
}
