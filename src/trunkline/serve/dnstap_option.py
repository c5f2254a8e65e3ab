"""Reads the start option --dnstap."""

import os
from pathlib import Path

import typer

from trunkline.serve.options import read_address_port

MAX_SOCKET_PATH_BYTES = 107


def read_dnstap(text: str | None) -> tuple[str, str] | None:
    """The kind and the target of the destination, as in `trunkline.engine.DnstapDestination`; None without the option.

    Raises a usage error for a text that can never work. The destination need not exist yet.
    """
    if not text:
        return None
    kind, _, target = text.partition(":")
    if kind not in ("unix", "tcp", "file") or not target:
        raise typer.BadParameter(f"--dnstap {text!r} is not valid: write unix:PATH, tcp:ADDRESS:PORT or file:PATH")
    if kind == "tcp":
        host, port = read_address_port(target)
        if port == 0:
            raise typer.BadParameter(f"--dnstap {text} needs a port from 1 to 65535")
        return kind, f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
    path = str(Path(target).absolute())
    if target.endswith("/") or os.path.isdir(path):  # noqa: PTH112 - Path.is_dir raises if access is denied
        raise typer.BadParameter(f"--dnstap {text} is a folder: add the name of the socket or file")
    if kind == "unix" and len(os.fsencode(path)) > MAX_SOCKET_PATH_BYTES:
        raise typer.BadParameter(f"--dnstap {text} is too long for a socket: use at most {MAX_SOCKET_PATH_BYTES} bytes")
    return kind, path
