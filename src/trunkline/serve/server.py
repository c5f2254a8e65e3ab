"""Runs a node and its HTTP server until a signal, a failure or a hot upgrade ends them.

SIGHUP begins a hot upgrade: a new process, perhaps of a newer version, takes over without a lost query.
"""

import asyncio
import os
import signal
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress

from trunkline.errors import Conflict, NotReady, WriteTimeout
from trunkline.node.node import Node
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import restart_on_error
from trunkline.serve.http import HttpServer, HttpSockets
from trunkline.serve.systemd import Systemd, has_terminal
from trunkline.serve.upgrade import LOADED, SERVING, ProcessChannel, UpgradeFailed, start_new_process
from trunkline.serve.url_file import UrlFile

DRAIN_TIMEOUT = 0.3
"""Seconds that running HTTP requests get to finish after a hot upgrade. A request that takes longer is a write that
waits for the store, and its client will send it again to the new process."""


Jobs = Mapping[str, Callable[[], Awaitable[None]]]
"""Functions that run until they are cancelled, by the names under which their errors are logged."""

INIT_PID = 1
"""The process id of a container's first process: when it exits, the kernel ends all processes in the container."""


class Server:
    """One node with its HTTP server. The `jobs` run for as long as the HTTP server does."""

    def __init__(
        self, node: Node, http_server: HttpServer, sockets: HttpSockets, jobs: Jobs, systemd: Systemd, url_file: UrlFile
    ) -> None:
        self._node = node
        self._http_server = http_server
        self._sockets = sockets
        self._jobs = jobs
        self._systemd = systemd
        self._url_file = url_file
        self._upgrading: asyncio.Task[None] | None = None

    async def run(self, old_process: ProcessChannel | None) -> None:
        """Runs until the process is stopped. The running HTTP requests then finish before the node stops.

        In a hot upgrade, `old_process` is the channel to the process that this process replaces.
        """
        if old_process:
            old_process.send(LOADED)
            await old_process.receive()  # waits for TAKE_OVER
        self._handle_signals()
        self._node_task = asyncio.create_task(self._node.run())
        if old_process:
            should_serve = await self._take_over(old_process)
        else:
            should_serve = True
        if should_serve:
            await self._serve()
        await _stop(self._node_task)
        log.info("stopped")

    async def _serve(self) -> None:
        coroutines = [self._report_status(), self._systemd.run_watchdog()]
        coroutines += [restart_on_error(run, name) for name, run in self._jobs.items()]
        if certificate := self._sockets.certificate:
            coroutines.append(certificate.follow(self._node.problems.note))
        background_tasks = [asyncio.create_task(coroutine) for coroutine in coroutines]
        serving = asyncio.create_task(self._http_server.serve(self._sockets.all))
        await asyncio.wait({self._node_task, serving}, return_when=asyncio.FIRST_COMPLETED)
        self._http_server.stop()
        await serving
        if self._upgrading:
            background_tasks.append(self._upgrading)
        for task in background_tasks:
            await _stop(task)

    async def _take_over(self, old_process: ProcessChannel) -> bool:
        """Waits until this process can serve in place of the old one, and completes the handshake with it.

        Returns False if this process is stopped, or its node fails, before that.
        """
        stopping = asyncio.create_task(self._http_server.stopping.wait())
        while not (self._has_published() or self._node_task.done() or stopping.done()):
            changed = asyncio.create_task(self._node.answers.publishing.status_changed.wait())
            await asyncio.wait({changed, self._node_task, stopping}, return_when=asyncio.FIRST_COMPLETED)
            changed.cancel()
            self._node.answers.publishing.status_changed.clear()
        stopping.cancel()
        if not self._has_published():
            return False
        old_process.send(SERVING)
        await old_process.receive()  # waits for OWNER
        self._node.answers.publishing.status_changed.set()
        return True

    def _has_published(self) -> bool:
        """Whether the engine answers from documents that this process has read from the store."""
        with suppress(NotReady):
            return bool(self._node.published)
        return False

    async def _report_status(self) -> None:
        """Reports the node's status to systemd whenever it changes, and READY=1 when the node becomes ready."""
        was_ready = False
        while True:
            await self._node.answers.publishing.status_changed.wait()
            self._node.answers.publishing.status_changed.clear()
            if self._node.ready and not was_ready:
                self._systemd.notify(READY=1, STATUS=self._node.because)
            else:
                self._systemd.notify(STATUS=self._node.because)
            was_ready = self._node.ready

    def _handle_signals(self) -> None:
        loop = asyncio.get_running_loop()
        for number in (signal.SIGTERM, signal.SIGINT):
            loop.add_signal_handler(number, self._stop)
        if signal.getsignal(signal.SIGHUP) is signal.SIG_IGN:
            return  # the process was started with nohup, so closing the terminal must not end it
        loop.add_signal_handler(signal.SIGHUP, self._stop if has_terminal() else self._begin_upgrade)

    def _stop(self) -> None:
        self._systemd.notify(STOPPING=1)
        self._http_server.stop()

    def _begin_upgrade(self) -> None:
        if os.getpid() == INIT_PID:
            log.error("SIGHUP: process 1 cannot be replaced, because all others end with it; restart it instead")
        elif self._http_server.should_exit or (self._upgrading and not self._upgrading.done()):
            log.info("SIGHUP: this process is being replaced already, or ends")
        else:
            self._upgrading = asyncio.create_task(self._upgrade())

    async def _upgrade(self) -> None:
        """Starts a new process that replaces this one. If that fails, this process continues as before."""
        log.info("SIGHUP: starting a new process in place of this one")
        self._systemd.notify_reloading()
        try:
            with self._node.line_tables.locked():  # the new process loads the line table that is in use now
                listeners = self._sockets.plain, self._sockets.secure, self._sockets.metrics
                async with start_new_process(self._node.engine, self._url_file.lock, *listeners) as new_process:
                    await new_process.wait_until_loaded()
                    await self._node.storage.writing.acquire()  # from now on, only the new process may write
                    try:
                        async with self._node.storage.documents.released():
                            await new_process.take_over()
                            self._node_task.cancel()
                    except BaseException:
                        self._node.storage.writing.release()
                        raise
        except (UpgradeFailed, Conflict, WriteTimeout) as failure:
            log.error(f"{failure}; this process keeps running")
            self._systemd.notify(READY=1, STATUS=f"not replaced: {failure}")
            return
        log.info(f"process {new_process.pid} answers; this one ends")
        self._systemd.notify(MAINPID=new_process.pid, READY=1)
        new_process.make_owner()
        self._http_server.stop()
        asyncio.get_running_loop().call_later(DRAIN_TIMEOUT, self._close_connections)

    def _close_connections(self) -> None:
        """Closes the remaining connections. A client whose write was waiting sends it again, to the new process."""
        self._http_server.close_connections()
        self._node.storage.writing.release()


async def _stop(task: asyncio.Task[None]) -> None:
    """Cancels the task and waits for it. If the task had already failed, raises its error."""
    task.cancel()
    with suppress(asyncio.CancelledError):
        await task
