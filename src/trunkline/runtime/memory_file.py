"""Files that never reach the disk, because Python's TLS reads keys only from files."""

import ctypes
import os
from collections.abc import Iterator
from contextlib import contextmanager

MFD_CLOEXEC = 1


@contextmanager
def in_memory(content: bytes) -> Iterator[str]:
    """The path of a file with this content, until the block ends. Raises OSError."""
    with os.fdopen(_create(), "wb") as file:
        file.write(content)
        file.flush()
        yield f"/proc/self/fd/{file.fileno()}"


def _create() -> int:
    """The descriptor of a new file. A Python that was built for an old C library, as conda-forge's, lacks the call."""
    if hasattr(os, "memfd_create"):
        return os.memfd_create("trunkline")
    descriptor: int = ctypes.CDLL(None, use_errno=True).memfd_create(b"trunkline", MFD_CLOEXEC)
    if descriptor < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return descriptor
