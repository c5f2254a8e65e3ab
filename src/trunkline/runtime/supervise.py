"""Restarts a loop after an internal error, so that the error does not stop the other loops of the process."""

import asyncio
from collections.abc import Awaitable, Callable, Coroutine, Iterator
from contextlib import contextmanager
from typing import Any

from trunkline.documents.field_problem import internal_error
from trunkline.errors import EntryUnreadable, StoreNotWritable, StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import log
from trunkline.runtime.shielded import shielded

RESTART_DELAY = 30.0
"""Seconds until a loop is restarted after an internal error."""

WRITE_RETRY_DELAY = 5.0
"""Seconds until a loop is restarted after the store refused a write, for example because the disk was full."""


async def restart_on_error(loop: Callable[[], Awaitable[None]], name: str) -> None:
    """Runs a loop, and restarts it after errors.

    The only error that is passed on is StoreUnreadable, which means that the store can no longer be read.
    """
    while True:
        delay = RESTART_DELAY
        try:
            await loop()
        except StoreNotWritable:
            delay = WRITE_RETRY_DELAY  # not logged here: the periodic store check reports failed writes
        except EntryUnreadable as error:
            log.error(f"{name} cannot continue, and is tried again in {delay:g} s: {error}")
        except StoreUnreadable:
            raise
        except Exception:
            log.exception(f"internal error in {name}; it starts again in {delay:g} s")
        await asyncio.sleep(delay)


def note_internal_error(work: str, error: Exception) -> Reason:
    """Logs an internal error and returns it as a reason.

    Use it where an error in one object must not stop the processing of the others.
    """
    log.error(f"internal error in {work}; everything else continues", exc_info=error)
    return internal_error(error)


@contextmanager
def skipped_on_error(work: str) -> Iterator[None]:
    """Logs an internal error in the work on one entry of a queue, so that the entry does not block the others."""
    try:
        yield
    except Exception as error:
        note_internal_error(work, error)


async def uninterrupted[T](work: Coroutine[Any, Any, T]) -> T:
    """Awaits work that must not be interrupted: if the caller is cancelled, the work is finished first."""
    task = asyncio.ensure_future(work)
    try:
        return await shielded(task)
    except asyncio.CancelledError:
        await asyncio.wait({task})
        if not task.cancelled() and (error := task.exception()):
            log.error("internal error while finishing a task after cancellation", exc_info=error)
        raise
