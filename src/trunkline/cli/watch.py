"""The option --watch: prints the output of a command again after each change."""

import time
from collections.abc import Callable, Iterator
from contextlib import nullcontext, redirect_stdout, suppress
from io import StringIO
from typing import Annotated

import typer
from rich.text import Text
lazy from rich.live import Live

from trunkline.cli.errors import print_error
from trunkline.cli.output_encoding import print_data
from trunkline.cli.session import Session, terminal
from trunkline.client import Client
from trunkline.errors import NotReady, Unreachable

Watch = Annotated[bool, typer.Option("--watch", "-w", help="Print it again after each change, until Ctrl-C.")]

LONG_POLL_TIMEOUT = 50.0
"""Seconds that one request waits for a change."""

MIN_INTERVAL = 0.5
"""The minimum number of seconds between two outputs, so that frequent changes do not put load on the node."""

RETRY_DELAY = 2.0
"""Seconds until the next attempt while the node is restarting."""


def watch(session: Session, show: Callable[[], None], *, is_repeated: bool) -> None:
    """Runs `show`, a function that prints with `session.print`. If `is_repeated`, runs it again after each change on
    the node, until Ctrl-C.

    On a terminal, the new output replaces the old one. In a file or pipe, each changed output is appended.
    """
    if not is_repeated:
        show()
        return
    in_place = session.terminal.is_terminal and not session.as_json
    # Rich's Live changes what its console prints, so it gets a console of its own.
    live = Live(console=terminal(), auto_refresh=False) if in_place else None
    with suppress(KeyboardInterrupt), live or nullcontext():
        for output in _outputs(session.client, show):
            if live:
                live.update(Text.from_ansi(output.rstrip("\n")), refresh=True)
            elif session.as_json:
                print_data(output)
            else:
                print(output, end="", flush=True)


def _outputs(client: Client, show: Callable[[], None]) -> Iterator[str]:
    """Yields what `show` prints: once at the start, and again whenever the output differs from the previous one."""
    etag = ""
    last_output = ""
    while True:
        try:
            change = client.changes(known=etag, wait=LONG_POLL_TIMEOUT if etag else 0.0)
            if not change:
                continue
            _, etag = change  # taken before the output is read, so that no later change is missed
            with redirect_stdout(StringIO()) as printed:
                show()
            if printed.getvalue() != last_output:
                last_output = printed.getvalue()
                yield last_output
            time.sleep(MIN_INTERVAL)
        except (Unreachable, NotReady) as error:
            if not last_output:
                raise
            print_error(f"{error}; trying again")
            etag = ""
            time.sleep(RETRY_DELAY)
