"""Runs the tutorial on free ports and checks every answer: failures, recovery, disabling the access domain."""

import signal
import socket
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import dns.edns
import dns.message
import dns.query

from trunkline.demo.processes import CARRIERS, ExampleSetup, free_ports, running

MOBILE, TELECOM, UNICOM = CARRIERS.values()
PLAIN = "127.9.9.9"
CLIENTS = {"mobile": "221.130.33.52", "telecom": "202.96.128.86", "unicom": "123.123.123.123", "default": "8.8.8.8"}
INTERVAL = 1.0
COUNT = 2
TIMEOUT = 1.0
MARGIN = 0.2
"""Seconds, and consecutive failures, as in gtm.yaml. MARGIN is the additional time for a changed answer."""

TIME_LIMIT = 15.0

Answers = dict[str, set[str]]


class Demo:
    """Runs the steps of the tutorial, and counts wrong answers."""

    def __init__(self, setup: ExampleSetup) -> None:
        self.setup = setup
        self.wrong = 0

    def show(self, title: str, expected: Answers) -> None:
        """Prints the probe table, and checks the answer for a client of each carrier."""
        lines = [option for line in ("mobile", "telecom", "unicom", "default") for option in ("--line", line)]
        print(f"\n{title}\n\n" + self.setup.trunkline("probe", "gtm.example.com", *lines), end="")
        before = self.wrong
        for line, addresses in expected.items():
            self.check(line, addresses, self.answer(line))
        if self.wrong == before:
            print(f"  correct for {', '.join(expected)}")

    def change(self, carrier: str, action: Callable[[], None], expected: Answers, limit: float) -> None:
        """Changes a server, and waits until clients of that carrier get the expected answer.

        Meanwhile the answers for other clients are checked, which must not change.
        """
        untouched = {line: self.answer(line) for line in expected if self.answer(line) == expected[line]}
        action()
        began = time.monotonic()
        while (answered := self.answer(carrier)) != expected[carrier] and time.monotonic() < began + TIME_LIMIT:
            for line, before in untouched.items():
                if line != carrier:
                    self.check(line, before, self.answer(line))
        took = time.monotonic() - began
        late = "" if took <= limit else ": late, probably because the machine is busy"
        print(f"  {carrier} gets {_named(answered)} after {took:.2f} s, of {limit:.1f} s allowed{late}")

    def check(self, line: str, expected: set[str], answered: set[str]) -> None:
        """Counts and prints a wrong answer."""
        if expected != answered:
            self.wrong += 1
            print(f"  WRONG: {line} gets {_named(answered)}, not {_named(expected)}")

    def answer(self, line: str) -> set[str]:
        """The answer for a client of this carrier."""
        subnet = dns.edns.ECSOption(CLIENTS[line], 32)
        query = dns.message.make_query("www.example.com.", "A", use_edns=0, options=[subnet])
        response = dns.query.udp(query, "127.0.0.1", timeout=2, port=self.setup.dns_port)
        return {rdata.to_text() for rrset in response.answer if rrset.rdtype == 1 for rdata in rrset}


def run(setup: ExampleSetup, *, short: bool = False) -> int:
    """Runs the steps, and returns the number of wrong answers. `short` ends after the first failure and recovery."""
    demo = Demo(setup)
    detection = INTERVAL * COUNT + TIMEOUT + MARGIN
    recovery = INTERVAL + TIMEOUT + MARGIN
    healthy = {"mobile": {MOBILE}, "telecom": {TELECOM}, "unicom": {UNICOM}, "default": {MOBILE}}
    demo.show("All healthy: clients get the server on their own carrier.", healthy)

    print("\nScenario 1: the Mobile server hangs (SIGSTOP).")
    after = healthy | {"mobile": {TELECOM}, "default": {TELECOM}}
    demo.change("mobile", lambda: setup.signal_server("mobile", signal.SIGSTOP), after, detection)
    demo.show("Clients of China Mobile get the first available address of the default line.", after)
    if short:
        demo.change("mobile", lambda: setup.signal_server("mobile", signal.SIGCONT), healthy, recovery)
        return demo.wrong

    print("\nScenario 2: the Telecom server is killed as well (SIGKILL).")
    after = {line: {UNICOM} for line in CLIENTS}
    demo.change("telecom", lambda: setup.signal_server("telecom", signal.SIGKILL), after, detection)
    demo.show("All clients get the remaining server.", after)

    print("\nAll down: the Unicom server is killed too.")
    after = {line: {MOBILE, TELECOM, UNICOM} for line in CLIENTS}
    demo.change("unicom", lambda: setup.signal_server("unicom", signal.SIGKILL), after, detection)
    demo.show("All clients get all three addresses, because one may still work.", after)

    print("\nRecovery, one after the other.")
    after = {line: {MOBILE} for line in CLIENTS}
    demo.change("mobile", lambda: setup.signal_server("mobile", signal.SIGCONT), after, recovery)
    demo.change("telecom", lambda: setup.start_server("telecom"), after | {"telecom": {TELECOM}}, recovery)
    demo.change("unicom", lambda: setup.start_server("unicom"), healthy, recovery)
    demo.show("All clients get the server on their own carrier again.", healthy)

    setup.trunkline("disable", "gtm.example.com", "--reason", "the demo")
    demo.show("Disabled: the zone's own record answers.", {line: {PLAIN} for line in CLIENTS})
    setup.trunkline("enable", "gtm.example.com", "--reason", "the demo")
    demo.show("Enabled again.", healthy)
    return demo.wrong


def main() -> int:
    """Returns 0 if all answers were correct."""
    dns_port, http_port, server_port = free_ports()
    with tempfile.TemporaryDirectory() as folder:
        state = Path(folder)
        with running(ExampleSetup(state, dns_port, http_port, server_port, log=state / "node.log")) as setup:
            wait_until_healthy(setup)
            wrong = run(setup)
        if setup.node and setup.node.returncode:
            print(f"\nWRONG: the node ended with exit code {setup.node.returncode}")
            wrong += 1
        if wrong:
            print(f"\nThe log of the node:\n\n{(state / 'node.log').read_text()}", end="")
    print("\nAll answers were correct." if not wrong else f"\n{wrong} answers were wrong.")
    return min(wrong, 1)


def wait_until_healthy(setup: ExampleSetup) -> None:
    """Waits until every server was checked; exits if that takes too long."""
    deadline = time.monotonic() + TIME_LIMIT
    while not setup.all_healthy():
        if time.monotonic() > deadline:
            raise SystemExit(f"not every server was found healthy within {TIME_LIMIT:g} s")


def _named(addresses: set[str]) -> str:
    return ", ".join(sorted(addresses, key=socket.inet_aton)) or "nothing"


if __name__ == "__main__":
    sys.exit(main())
