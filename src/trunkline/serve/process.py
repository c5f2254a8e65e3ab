"""Starts a node as a process: first its ports, then DNS answers, then everything else."""

import gc
import json
import os
import signal
import socket
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path

lazy from pydantic import BaseModel

from trunkline.checks.local_cause import raise_descriptor_limit
from trunkline.engine import DnstapDestination, Engine
from trunkline.node.storage.journal import Journal
from trunkline.runtime.lean_imports import import_lean
from trunkline.runtime.memory import return_large_blocks
from trunkline.serve.listening import (
    BACKLOG,
    InheritedSockets,
    bind_dns,
    bind_http,
    bind_new_addresses,
    bind_unix_socket,
    open_proxy_addresses,
    remove_unused_socket,
    take_over_dns,
)
from trunkline.serve.privileges import drop_privileges, drop_xdp_capabilities, make_folder, require_writable
from trunkline.serve.settings import Settings
from trunkline.serve.systemd import Systemd, has_terminal
from trunkline.serve.xdp import XdpInterfaces
from trunkline.snapshot.format import intact_length
from trunkline.store.sqlite import history as sqlite_history
lazy from trunkline.node.backups.restore import finish_restore
lazy from trunkline.serve.assembly import run


def serve_forever(settings: Settings) -> None:
    """Runs a node until SIGTERM or SIGINT, or until a hot upgrade (SIGHUP) has replaced this process.

    Raises AddressInUse or StoreUnreadable if it cannot start.
    """
    return_large_blocks()
    os.umask(0o077)  # the store and the snapshot hold secrets: only the owner of the state folder may read them
    raise_descriptor_limit()
    systemd = Systemd.of(os.environ)
    inherited = InheritedSockets.of(os.environ)
    make_folder(settings.state, settings.identity)
    engine = Engine()
    if settings.dnstap:
        engine.enable_dnstap(DnstapDestination(*settings.dnstap), settings.hostname or socket.gethostname())
    try:
        with (
            _open_ports(engine, settings, inherited) as (dns, http),
            _open_optional(settings.https, inherited.https if inherited else None, "--https") as https,
            _open_optional(settings.metrics, inherited.metrics if inherited else None, "--metrics") as metrics,
        ):
            open_proxy_addresses(engine, settings.dns_proxy, settings.threads, inherited.dns_proxy if inherited else ())
            xdp = XdpInterfaces(engine, settings.dns_xdp, dns)
            xdp.open(inherited.xdp if inherited else ())
            _change_user(settings)
            answering = False
            if inherited is None:
                _handle_early_signals(engine)
                _finish_restore(settings.state)
                answering = serve_saved_snapshot(engine, settings.state)
            run = load_node()
            run(settings, engine, dns, xdp, http, https, metrics, systemd, inherited, answering=answering)
    finally:
        engine.stop()
        if isinstance(settings.http, Path):
            # After a hot upgrade, the socket file stays, because the new process listens on it.
            remove_unused_socket(settings.http)


def _handle_early_signals(engine: Engine) -> None:
    """Handles signals until the node does so itself. SIGTERM ends the process. SIGHUP is ignored, because a process
    that has just started need not be replaced.

    The handler for SIGTERM exits directly, because a SystemExit could be lost: Python ignores exceptions in the
    callbacks for deleted objects, and each import runs such a callback.
    """

    def end(*_: object) -> None:
        engine.stop()
        os._exit(0)

    signal.signal(signal.SIGTERM, end)
    if signal.getsignal(signal.SIGHUP) is signal.SIG_DFL and not has_terminal():
        signal.signal(signal.SIGHUP, lambda *_: None)


@contextmanager
def _open_ports(
    engine: Engine, settings: Settings, inherited: InheritedSockets | None
) -> Iterator[tuple[tuple[tuple[str, int], ...], socket.socket]]:
    """The DNS addresses that the engine listens on, and the HTTP socket."""
    if inherited:
        with socket.socket(fileno=inherited.http) as http:
            dns = take_over_dns(engine, inherited.dns)
            yield dns + bind_new_addresses(engine, settings.dns, settings.threads, dns), http
        return
    dns = bind_dns(engine, settings.dns, settings.threads)
    if isinstance(settings.http, Path):
        listening = bind_unix_socket(settings.http, settings.identity, BACKLOG)
    else:
        listening = bind_http(settings.http)
    with listening as http:
        yield dns, http


@contextmanager
def _open_optional(
    address: tuple[str, int] | None, inherited: int | None, option: str
) -> Iterator[socket.socket | None]:
    """The inherited or newly opened socket for --https or --metrics. None if that option is not set."""
    if address is None:
        yield None
    elif inherited is not None:
        with socket.socket(fileno=inherited) as listening:
            yield listening
    else:
        with bind_http(address, option) as listening:
            yield listening


def _change_user(settings: Settings) -> None:
    if settings.identity:
        drop_privileges(settings.identity)
        require_writable(settings.state, settings.identity)
    if settings.dns_xdp:
        drop_xdp_capabilities()


def _finish_restore(state: Path) -> None:
    """Completes an interrupted restore, because the folder may have parts of two states, or no store."""
    if (state / "restoring").exists():
        finish_restore(state)


def serve_saved_snapshot(engine: Engine, state: Path) -> bool:
    """Starts the engine with the saved snapshot, if the snapshot was compiled from the current documents, line table
    and health. Returns whether the engine was started.

    A missing or damaged file is not an error here: the node reads the file again and reports the damage.
    """
    try:
        *lines, last_line, _after_last_line_feed = (state / "state.jsonl").read_bytes().split(b"\n")
        newest_row = next(line for line in reversed(lines) if line.startswith(b'["answers",'))
        _kind, _key, _revision_of_row, saved_versions = json.loads(newest_row)
        if saved_versions["revision"] != _revision(state) or saved_versions["table"] != _line_table(state / "lines"):
            return False
        if saved_versions.get("asks_first"):  # other nodes may have changed an active member
            return False
        if last_line != b"true":  # the snapshot lacks the last changes of health
            return False
        snapshot = (state / "snapshot.bin").read_bytes()
        if intact_length(snapshot) < saved_versions.get("length", 0):  # a power failure has torn an appended change
            return False
        engine.publish_bytes(snapshot)
    except Exception:  # whatever a damaged file contains, it must not keep the node from starting
        return False
    engine.start()
    return True


def load_node() -> Callable[..., None]:
    """Imports and returns `trunkline.serve.assembly.run`. This takes a second, during which the engine may answer.

    The garbage collector is off until `run` calls `tune_gc`. Otherwise it would scan the new modules again and again.
    """
    gc.disable()
    import_lean("structlog", "uvicorn")
    BaseModel.model_config["defer_build"] = True  # each model gets its validator when it is first used
    return run  # this first use imports all the rest


def _revision(state: Path) -> int:
    """The revision of the documents in the store, or of the saved documents if the store cannot be read."""
    store = state / "store.sqlite"
    uri = f"{store.absolute().as_uri()}?mode=rw"
    try:
        with closing(sqlite3.connect(uri, uri=True, timeout=0.2)) as connection:
            return sqlite_history.last_revision(connection)
    except sqlite3.Error:
        return int(Journal(state / "documents.jsonl").last() or 0)


def _line_table(lines: Path) -> int:
    """The number of the line table in use. Without a file it is 0, the built-in table."""
    try:
        return int(json.loads((lines / "in_use.json").read_bytes())["current"])
    except FileNotFoundError:
        return 0
