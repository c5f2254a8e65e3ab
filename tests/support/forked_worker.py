"""Runs line table jobs in processes forked from the node's.

A real worker needs a second to load the program and compose the embedded table. That start is
covered by tests/line_tables/test_worker.py and by stories whose nodes start like those of users.
"""

import asyncio
import gc
import os
import resource
import signal
import sys
import traceback
from collections.abc import Callable
from contextlib import suppress
from typing import IO, Any, NoReturn

from trunkline.line_tables import tables
from trunkline.lines import embedded
lazy from trunkline.line_tables.worker import main


def fork_workers() -> None:
    """Makes the nodes in this process fork their workers."""
    tables.create_subprocess_exec = _start_worker


class _ForkedWorker:
    """What a node uses of `asyncio.subprocess.Process`."""

    def __init__(self, pid: int, stdin: int, stdout: asyncio.StreamReader, close: Callable[[], None]) -> None:
        self.stdout = stdout
        self.returncode = None
        self._pid = pid
        self._stdin = stdin
        self._close = close

    async def wait(self) -> int:
        _, status = await asyncio.to_thread(os.waitpid, self._pid, 0)
        self.returncode = os.waitstatus_to_exitcode(status)
        os.close(self._stdin)
        self._close()
        return self.returncode

    def kill(self) -> None:
        os.kill(self._pid, signal.SIGKILL)


async def _start_worker(*command: str, stderr: IO[bytes], **_: Any) -> _ForkedWorker:
    embedded.embedded_base()  # all workers inherit it
    stdin, our_stdin = os.pipe()
    our_stdout, stdout = os.pipe()
    pid = os.fork()
    if pid == 0:
        _work(command, stdin, stdout, stderr.fileno())
    os.close(stdin)
    os.close(stdout)
    reader = asyncio.StreamReader()
    pipe = os.fdopen(our_stdout, "rb")
    transport, _ = await asyncio.get_running_loop().connect_read_pipe(
        lambda: asyncio.StreamReaderProtocol(reader), pipe
    )
    return _ForkedWorker(pid, our_stdin, reader, transport.close)


def _keep_limit(*_: object) -> None:
    """A fork has the address space of pytest, which late in a run exceeds the limit of a worker."""


def _work(command: tuple[str, ...], *streams: int) -> NoReturn:
    """Runs in the new process, which shares nothing with the node but these streams."""
    code = 1
    try:
        gc.disable()
        resource.setrlimit = _keep_limit
        signal.set_wakeup_fd(-1)
        for number in (signal.SIGTERM, signal.SIGINT, signal.SIGIO):
            signal.signal(number, signal.SIG_DFL)
        for descriptor, stream in enumerate(streams):
            os.dup2(stream, descriptor)
        os.closerange(3, os.sysconf("SC_OPEN_MAX"))
        sys.stdin = open(0)  # noqa: SIM115
        sys.stdout = open(1, "w")  # noqa: SIM115
        sys.stderr = open(2, "w")  # noqa: SIM115
        sys.argv = ["worker", *command[-2:]]
        main()
        code = 0
    except SystemExit as end:
        code = end.code if isinstance(end.code, int) else 1
    except BaseException:
        traceback.print_exc()
    finally:
        with suppress(OSError):
            sys.stdout.flush()
        os._exit(code)
