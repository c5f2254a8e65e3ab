"""The process that serves the console."""

import asyncio
import errno
import os
import secrets
import signal
import socket
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

import uvicorn

from trunkline.client import plain_http_warning
from trunkline.console.pacing import Pacing
from trunkline.documents.values.ip_text import join_host_port
from trunkline.errors import AddressInUse
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import ProblemType
from trunkline.runtime.logs import log, set_up_logs
from trunkline.runtime.memory import CONSOLE_GC_THRESHOLDS, tune_gc
from trunkline.runtime.tls import Certificate
from trunkline.runtime.tls_files import TlsFiles
from trunkline.runtime.trusted_proxies import ProxyNetworks, trusted_peers
lazy from trunkline.console.app import create_console  # NiceGUI must not be imported before `run_console`
lazy from trunkline.console.browser_login import remove_former_logins

MAX_REQUESTS = 32
"""The maximum number of simultaneous requests to the node. Further requests wait."""

NICE = 15
"""Nice value (see nice(2)). DNS and health checks take precedence: on a busy core the console gets about one thirtieth
of the time."""

TIMER_SLACK = 50_000_000
"""Nanoseconds by which timers may be late, so that one wake-up serves several of them: prctl(2), PR_SET_TIMERSLACK."""

START_TIMEOUT = 60.0
"""Seconds that a console in a child process waits for its port to become free."""


@dataclass(frozen=True, slots=True)
class Settings:
    """How the console runs."""

    listen: tuple[str, int]
    """The console's address and port."""
    url: str
    """The URL of the node's API."""
    folder: Path
    """The folder in which logins and drafts are stored."""
    log_format: str = "text"
    child: bool = False
    """Whether the console is a child process. It then ends when its standard input closes, and at the start it waits
    for its port, which an earlier console may still be using."""
    tls: TlsFiles | None = None
    """The certificate and key for HTTPS. Without them, the console serves plain HTTP."""
    insecure: bool = False
    """Suppresses the warning that is logged if `url` is plain HTTP to another machine."""
    pacing: Pacing = field(default_factory=Pacing)
    trusted_proxies: ProxyNetworks = ()
    """The proxies that may name the browser's address."""


def run_console(settings: Settings) -> None:
    """Serves the console until SIGTERM or SIGINT. Raises AddressInUse."""
    set_up_logs(settings.log_format)
    if not settings.insecure and (warning := plain_http_warning([settings.url])):
        log.warning(warning)
    os.umask(0o077)  # the folder contains logins
    settings.folder.mkdir(parents=True, exist_ok=True)
    os.environ["NICEGUI_STORAGE_PATH"] = str(settings.folder)  # NiceGUI reads it when it is imported
    os.nice(NICE)
    if os.sched_getscheduler(0) != os.SCHED_IDLE:  # which is even lower, and which only root may leave
        os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))  # never preempts the processes that answer queries
    Path("/proc/self/timerslack_ns").write_text(str(TIMER_SLACK))
    if settings.child:
        threading.Thread(target=_terminate_when_stdin_closes, daemon=True).start()
    certificate = Certificate(settings.tls) if settings.tls else None
    port_timeout = START_TIMEOUT if settings.child else 0.0
    with _open_port(settings.listen, port_timeout) as listener:
        remove_former_logins(settings.folder)  # the port is ours, so no earlier console still uses these files
        cookie_secret = _cookie_secret(settings.folder / "cookie_secret")
        app = create_console(settings.url, cookie_secret, settings.pacing)
        tune_gc(CONSOLE_GC_THRESHOLDS)
        config = uvicorn.Config(
            app,
            log_config=None,
            log_level="warning",
            access_log=False,
            server_header=False,
            forwarded_allow_ips=trusted_peers(settings.trusted_proxies),
            timeout_graceful_shutdown=1,
        )
        config.load()
        config.ssl = certificate.context if certificate else None

        async def serve() -> None:
            asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(MAX_REQUESTS))
            certificate_watch = asyncio.create_task(certificate.follow(_problem_logger())) if certificate else None
            scheme = "https" if certificate else "http"
            host, port, *_ = listener.getsockname()
            log.info(f"console on {scheme}://{join_host_port(host, port)}; node at {settings.url}")
            await uvicorn.Server(config).serve(sockets=[listener])
            if certificate_watch:
                certificate_watch.cancel()

        asyncio.run(serve())


def _problem_logger() -> Callable[[ProblemType, Reason | None], None]:
    """Returns a callback that logs each certificate problem once, although the problem is reported every second."""
    last_problem: Reason | None = None

    def report(_: ProblemType, problem: Reason | None) -> None:
        nonlocal last_problem
        if problem and problem != last_problem:
            log.error(str(problem))
        last_problem = problem

    return report


def _terminate_when_stdin_closes() -> None:
    """Waits until standard input closes, and then terminates the process."""
    while os.read(0, 4096):
        pass
    os.kill(os.getpid(), signal.SIGTERM)


def _open_port(address: tuple[str, int], timeout: float) -> socket.socket:
    """Opens the listening socket. If that fails, tries again for `timeout` seconds, and then raises AddressInUse.

    The socket is opened before the server starts, so that clients can connect as soon as the address is logged.
    """
    host, _ = address
    is_ipv6 = ":" in host
    deadline = time.monotonic() + timeout
    while True:
        try:
            family = socket.AF_INET6 if is_ipv6 else socket.AF_INET
            listener = socket.create_server(address, family=family, dualstack_ipv6=is_ipv6)
        except OSError as error:
            if time.monotonic() < deadline:
                time.sleep(0.2)
                continue
            reason = "another process listens on it" if error.errno == errno.EADDRINUSE else str(error)
            raise AddressInUse(
                f"the console cannot listen on {join_host_port(*address)}: {reason}; choose another address or port"
            ) from None
        listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # connections inherit it
        return listener


def _cookie_secret(path: Path) -> str:
    """The key that signs the session cookies; created at the first start."""
    if not path.exists():
        path.write_text(secrets.token_urlsafe(32))
    return path.read_text()
