"""Runs the web console as a child process of the node, and restarts it when it exits."""

import asyncio
import signal
import sys
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager, suppress
from pathlib import Path

from trunkline.documents.values.ip_text import join_host_port
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import restart_on_error
from trunkline.runtime.tls_files import TlsFiles
from trunkline.runtime.trusted_proxies import ProxyNetworks

RETRY_DELAY = 5.0
"""Seconds until a console that exited is started again."""

STOP_TIMEOUT = 5.0
"""Seconds that the console has to exit after SIGTERM."""

STOPPED = (0, -signal.SIGTERM, -signal.SIGINT)
"""The exit codes of a console that was told to stop."""


@asynccontextmanager
async def console_running(
    listen: tuple[str, int] | None,
    url: str,
    state: Path,
    log_format: str,
    tls: TlsFiles | None = None,
    proxies: ProxyNetworks = (),
) -> AsyncIterator[None]:
    """Runs a console at the address `listen` until the block ends. Does nothing if `listen` is None.

    `url` is the URL of the node's API.
    """
    if listen is None:
        yield
        return
    options = ["--listen", join_host_port(*listen), "--url", url, "--state", str(state), "--log-format", log_format]
    if tls:
        options += ["--tls-cert", str(tls.certificate), "--tls-key", str(tls.key)]
        if tls.client_ca:
            options += ["--tls-client-ca", str(tls.client_ca)]
    for network in proxies:
        options += ["--trusted-proxy", str(network)]
    command = [sys.executable, "-m", "trunkline", "console", "--child", *options]
    console_task = asyncio.create_task(restart_on_error(lambda: _run(command), "the process of the console"))
    try:
        yield
    finally:
        console_task.cancel()
        with suppress(asyncio.CancelledError):
            await console_task


async def _run(command: Sequence[str]) -> None:
    while True:
        process = await asyncio.create_subprocess_exec(*command, stdin=asyncio.subprocess.PIPE)
        try:
            code = await process.wait()
        except asyncio.CancelledError:
            await _stop(process)
            raise
        if code in STOPPED:  # the signal may be for the node too, which then cancels this task
            await asyncio.sleep(STOP_TIMEOUT)
        log.error(f"the console ended with exit code {code}; it starts again in {RETRY_DELAY:g} s")
        await asyncio.sleep(RETRY_DELAY)


async def _stop(process: asyncio.subprocess.Process) -> None:
    with suppress(ProcessLookupError):
        process.terminate()
    try:
        async with asyncio.timeout(STOP_TIMEOUT):
            await process.wait()
    except TimeoutError:
        process.kill()
        await process.wait()
