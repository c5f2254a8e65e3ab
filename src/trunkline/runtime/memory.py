"""Memory use of long-running processes: settings of the garbage collector and the allocator, and a one-entry cache."""

import atexit
import gc
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from operator import is_
lazy import ctypes

GC_THRESHOLDS = (10_000, 4, 250)
"""The thresholds of gc.set_threshold(). A collection stops all threads, also health checks. With these values almost
all collections take 1 to 5 ms, because they search only new objects. With the defaults (700, 10, 10), applying many
documents would spend a third of its time on garbage collection."""

CONSOLE_GC_THRESHOLDS = (700, 10, 10)
"""Each page of the console is a reference cycle that lives for a minute or more, so only a full collection frees it.
With GC_THRESHOLDS, that would come after a gigabyte of pages."""

M_MMAP_THRESHOLD = -3
"""The number of this `mallopt` option in glibc's malloc.h."""


LARGE_BLOCK_BYTES = 256 * 1024
"""Allocated blocks of at least this size get memory pages of their own."""


def collect_rarely() -> None:
    """Makes garbage collection rare, and skips it at exit. Call this at the start of any command.

    A command keeps what it loads until it exits, so searching these objects for garbage would only waste time.
    """
    gc.set_threshold(*GC_THRESHOLDS)
    atexit.register(gc.freeze)


def tune_gc(thresholds: tuple[int, int, int] = GC_THRESHOLDS) -> None:
    """Sets up the garbage collector for a long-running process, and switches it on. Call this after all imports.

    The collector then ignores the objects of the loaded modules. Otherwise a full collection would delay health checks
    by 0.1 s.
    """
    gc.freeze()
    gc.set_threshold(*thresholds)
    gc.enable()


def ignore_present_objects() -> None:
    """Lets the garbage collector ignore all objects that exist now.

    Call this after creating very many long-lived objects, such as 100,000 documents. They are still freed when nothing
    refers to them, unless they are part of a reference cycle.
    """
    gc.freeze()


@contextmanager
def gc_paused() -> Iterator[None]:
    """Switches the garbage collector off while a command creates very many objects that it keeps.

    The collector would search them again and again. Can be used as a decorator.
    """
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


def return_large_blocks() -> None:
    """Makes glibc return the memory of each large block to the system when the block is freed.

    By default, glibc raises its threshold for large blocks up to 32 MiB. It would then keep the memory of one line
    table for each thread that ever wrote a table. Call this before large blocks are allocated. With other C libraries
    it has no effect.
    """
    with suppress(AttributeError):
        ctypes.CDLL(None).mallopt(M_MMAP_THRESHOLD, LARGE_BLOCK_BYTES)


class Latest[T]:
    """Caches the last result for as long as its inputs are the same objects.

    Inputs are compared by identity, because comparing their contents would take longer. The class is thread-safe.
    """

    def __init__(self) -> None:
        self._cached: tuple[tuple[object, ...], T] | None = None

    def of(self, basis: tuple[object, ...], find: Callable[[], T]) -> T:
        """The result of `find`. `basis` has the objects that the result depends on. If they are the same objects as in
        the last call, the cached result is returned."""
        cached = self._cached
        if cached is not None:
            cached_basis, result = cached
            if all(map(is_, cached_basis, basis, strict=False)):
                return result
        result = find()
        self._cached = basis, result
        return result
