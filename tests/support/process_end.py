"""Waiting for the end of a process with `select`."""

import ctypes
import os

PIDFD_OPEN = 434
"""The number of the system call on all processors. conda-forge's Python lacks `os.pidfd_open`."""


def end_of(pid: int) -> int:
    """A descriptor that becomes readable when the process ends. Raises ProcessLookupError if there is none."""
    descriptor = ctypes.CDLL(None, use_errno=True).syscall(PIDFD_OPEN, pid, 0)
    if descriptor < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return descriptor
