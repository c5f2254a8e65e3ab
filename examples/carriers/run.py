"""Shows who gets which server while you cut paths between three carriers and their servers."""

import os
import select
import signal
import sys
import termios
import tty
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from itertools import product

from namespaces import NoNamespacesError
from network import NAME, SERVERS, USERS, Network, running
from rich.console import Console, Group
from rich.live import Live
from rich.table import Table
from rich.text import Text

from trunkline.documents.settings import Settings
from trunkline.results.status import AddressStatus

KEYS = {str(number): path for number, path in enumerate(product(USERS, SERVERS), start=1)}
HELP = "Keys: 1 to 9 cut or repair a path, 0 repairs all, b switches by_line, s spill_over, q ends."


def screen(network: Network, *, by_line: bool, spill_over: bool) -> Group:
    """The answers are those of real queries from each carrier's network, and each is tried with a connection."""
    table = Table("users on", *(f"server-{server}" for server in SERVERS), "get", box=None, padding=(0, 1))
    for carrier in USERS:
        paths = [
            Text(f"{key} cut", "bold red") if path in network.broken else Text(f"{key} ok", "green")
            for key, path in KEYS.items()
            if path[0] == carrier
        ]
        servers = sorted(network.answer(carrier))
        works = any(network.connects(carrier, server) for server in servers)
        gets = f"server-{servers[0]}" if len(servers) == 1 else "all three"
        if spill_over and len(shares := network.traffic.percentages(carrier)) > 1:
            gets = ", ".join(f"{percent} % server-{server}" for server, percent in shares.items())
        table.add_row(carrier, *paths, Text(gets, "green") if works else Text(f"{gets}: unreachable", "bold red"))
    health = (
        f"{server.name}: {server.because}" for server in network.client.statuses(AddressStatus) if server.health != "ok"
    )
    problems = (Text(problem.message, "yellow") for problem in network.client.status().problems)
    title = Text(f"{NAME}, by_line: {str(by_line).lower()}, spill_over: {str(spill_over).lower()}", "bold")
    return Group(title, "", table, "", *map(Text, health), *problems, Text(HELP, "dim"))


@contextmanager
def single_keys() -> Iterator[None]:
    """Keys arrive without Enter."""
    before = termios.tcgetattr(sys.stdin) if sys.stdin.isatty() else None
    try:
        if before:
            tty.setcbreak(sys.stdin)
        yield
    finally:
        if before:
            termios.tcsetattr(sys.stdin, termios.TCSADRAIN, before)


def play(network: Network) -> None:
    """Until q, or the end of the input. Without a terminal, only the last table is printed."""
    by_line = True
    spill_over = False
    with single_keys(), Live(console=Console(highlight=False), auto_refresh=False) as live:
        while True:
            live.update(screen(network, by_line=by_line, spill_over=spill_over), refresh=True)
            key = os.read(0, 1).decode(errors="replace") if select.select([0], [], [], 0.2)[0] else None
            if key in ("", "q"):
                return
            if key == "b":
                by_line = not by_line
                network.client.put(Settings(by_line=by_line))
            elif key == "s":
                spill_over = not spill_over
                network.set_spill_over(is_on=spill_over)
            elif key == "0":
                network.set_broken(())
            elif key in KEYS:
                network.set_broken(network.broken ^ {KEYS[key]})


if __name__ == "__main__":
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    print("Starting three carriers, each with users, an agent and a server …", flush=True)
    try:
        with suppress(KeyboardInterrupt), running() as started:
            play(started)
    except NoNamespacesError as error:
        sys.exit(str(error))
