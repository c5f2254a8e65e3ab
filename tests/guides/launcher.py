"""`python -m tests.guides.launcher SOCKET` forks a `trunkline` process for each connection, until its input closes.

Loading the modules takes most of a command's time, so they are loaded once. `forward.py` is the other end.
"""

import ctypes
import gc
import json
import os
import selectors
import signal
import socket
import sys
import time
from contextlib import suppress
from functools import cache
from importlib import import_module
from pathlib import Path
from typing import NoReturn

from tests.support.forked_worker import fork_workers
from tests.support.normal_priority import keep_priority
from tests.support.process_end import end_of
from trunkline.__main__ import main
from trunkline.control.writes import submit, trial
from trunkline.lines import embedded

TRIAL_SECONDS = 20.0
"""On a crowded machine, the TLS handshakes of a trial outlast its usual bound, and commands would warn of that."""

STORE_SECONDS = 20.0
"""A drain outlasts its usual wait for the store there too, and would say that it is written later."""


def load() -> None:
    import_module("tests.support.preloaded")
    embedded.unpack_table = cache(embedded.unpack_table)  # each node would unpack its table again
    embedded.embedded()
    embedded.with_provinces()
    trial.MAX_SECONDS = trial.URGENT_SECONDS = TRIAL_SECONDS
    submit.URGENT_TIMEOUT = submit.ORDERED_TIMEOUT = STORE_SECONDS
    keep_priority()
    fork_workers()
    gc.freeze()


def serve(path: str) -> None:
    """Sends each connection the ID of its process, and later the exit code."""
    listener = socket.create_server(path, family=socket.AF_UNIX)
    selector = selectors.DefaultSelector()
    selector.register(listener, selectors.EVENT_READ)
    selector.register(sys.stdin, selectors.EVENT_READ)
    print("ready", flush=True)
    while True:
        for key, _ in selector.select():
            if key.fileobj is sys.stdin:
                return
            if key.fileobj is listener:
                connection, _ = listener.accept()
                if (pid := os.fork()) == 0:
                    _become(connection)
                selector.register(end_of(pid), selectors.EVENT_READ, (pid, connection))
            else:
                selector.unregister(key.fd)
                os.close(key.fd)
                _report_end(*key.data)


def _report_end(pid: int, connection: socket.socket) -> None:
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    with connection, suppress(OSError):
        connection.sendall(b"%d\n" % code)


def _become(connection: socket.socket) -> NoReturn:
    """Runs the command in the new process, with the streams, folder and environment of the other end.

    The variable SECONDS_AGO sets its clock back, and NETWORK_NAMESPACE puts it on one of `hosts.py`."""
    code = 1
    try:
        _, streams, _, _ = socket.recv_fds(connection, 1, 3)
        arguments, environment, folder = json.loads(connection.makefile().readline())
        signal.signal(signal.SIGINT, signal.default_int_handler)
        connection.sendall(b"%d\n" % os.getpid())
        for descriptor, stream in enumerate(streams):
            os.dup2(stream, descriptor)
            os.close(stream)
        os.chdir(folder)
        os.environ.clear()
        os.environ.update(environment)
        if seconds := int(environment.get("SECONDS_AGO", 0)):
            time.time = lambda now=time.time: now() - seconds
        if namespace := environment.get("NETWORK_NAMESPACE"):
            with Path("/run/netns", namespace).open() as file:
                assert ctypes.CDLL(None).setns(file.fileno(), 0) == 0
        sys.argv = arguments
        sys.executable = str(Path(arguments[0]).with_name("python"))
        main()
        code = 0
    except SystemExit as end:
        if isinstance(end.code, str):
            print(end.code, file=sys.stderr)
        else:
            code = end.code or 0
    finally:
        os._exit(code)


if __name__ == "__main__":
    load()
    serve(sys.argv[1])
