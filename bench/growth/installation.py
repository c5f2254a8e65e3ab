"""A node with many names on three servers, on which the operations are measured."""

import json
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from functools import cached_property
from pathlib import Path
from typing import Any

from playwright.sync_api import Browser, Page
from scale.incidents import add_month
from scale.sizing import new_node
from support.documents import CARRIERS, name_of
from support.node import set_down, wait_for, web_server, worked
from support.open_console import log_in, start_console

from trunkline.client import accepting_harm

Sections = dict[str, list[dict[str, Any]]]

SETUPS = {
    "shared": "all names share three addresses, four pools and a monitor",
    "own": "each name has its own three addresses, four pools and monitor, as after an import",
    "incidents": "as own, with a past incident and a failing server for every ten names",
    "large": "as shared, with 15 records for each name, and a team, a contact and a server of an API for every ten",
}
RECORDS_PER_NAME = 15
NAMES_PER_API_SERVER = 10
NAMES_PER_TEAM = 10
NAMES_PER_INCIDENT = 10

ENDPOINTS = {"mobile": "127.16.0.1", "telecom": "127.16.0.2", "unicom": "127.16.0.3"}
SPARE_ENDPOINT = "127.16.0.4"
INTERVAL = 3600
"""Seconds between checks, so that hardly any check is counted for an operation that did not cause it."""

IDLE_SECONDS = 0.15
IDLE_SHARE = 0.1
"""Processes that use less than this share of a core for `IDLE_SECONDS` have finished their work."""


class Installation:
    """The node runs until `stack` is closed. So does the console, which starts at its first use."""

    def __init__(self, setup: str, names: int, stack: ExitStack, browser: Callable[[], Browser]) -> None:
        self.names = names
        self._stack = stack
        self._browser = browser
        self._console: subprocess.Popen[str] | None = None
        self._web, self.port = stack.enter_context(web_server())
        self.node = stack.enter_context(new_node())
        self.sections = _sections(names, self.port, is_shared=setup in ("shared", "large"))
        self.file = self.node.state.parent / "names.json"
        if setup == "incidents":
            self._add_incidents(names // NAMES_PER_INCIDENT)
        if setup == "large":
            self._add_records(names * RECORDS_PER_NAME)
            self._add_teams(names // NAMES_PER_TEAM)
            self._add_api(names // NAMES_PER_API_SERVER)
        self.file.write_text(json.dumps(self.sections))
        self.client = stack.enter_context(self.node.client(accepts_harm=False))
        with accepting_harm():
            self.client.apply(self.sections)
        wait_for(self._is_checked, "first checks", pause=1)

    def _is_checked(self) -> bool:
        return not self.client.status_page("address", limit=1, health="ok_no_monitor").rows

    def _add_records(self, count: int) -> None:
        """Every fifth is a CNAME record that leads to a steered name."""
        (zone,) = self.sections["zones"]
        for number in range(count):
            record_type, data = ("A", "192.0.2.1") if number % 5 else ("CNAME", f"{name_of(0)}.")
            zone["records"].append({"name": f"h{number}", "type": record_type, "data": data})

    def _add_teams(self, count: int) -> None:
        """Each owns the name of a record, and has a contact."""
        (zone,) = self.sections["zones"]
        teams = {f"team{number}": f"h{number}.{zone['name']}" for number in range(count)}
        channels = [{"url": f"json://127.0.0.1:{self.port}/"}]
        self.sections["teams"] = [{"name": team, "names": [name]} for team, name in teams.items()]
        self.sections["contact_groups"] = [{"name": team, "team": team, "channels": channels} for team in teams]

    def _add_api(self, servers: int) -> None:
        """Its home page has the status 404 on all servers. Without the first, its users go to all others."""
        (zone,) = self.sections["zones"]
        host = f"api.{zone['name']}"
        check = {"protocol": "http", "port": self.port, "host": host, "path": "/health", "interval": INTERVAL}
        endpoints = {f"api-{number}": f"127.18.{number // 250}.{number % 250 + 1}" for number in range(servers)}
        self.sections["monitors"].append({"name": "api", **check})
        for name, endpoint in endpoints.items():
            self.sections["addresses"].append({"name": name, "endpoint": endpoint, "monitors": ["api"]})
        first, *others = endpoints
        pools = {"api first": [first], "api others": others}
        self.sections["pools"] += ({"name": name, "addresses": members} for name, members in pools.items())
        self.sections["access_domains"].append({"name": host, "enabled": True, "policy": "sequence", "pools": [*pools]})

    def _add_incidents(self, count: int) -> None:
        """Each past incident is a failure of a server that all names use. Each present one is that of a fourth server
        of one name."""
        quick = {"name": "quick", "protocol": "http", "port": self.port, "interval": 1, "timeout": 1}
        names = _sections(self.names, self.port, is_shared=True)
        with self.node.client() as client:
            client.apply(names)
            client.apply({"monitors": [quick]})
            client.patch("address", "app0 mobile", {"monitors": ["quick"]})
            wait_for(lambda: client.server("mobile-1").reason.code != "not_checked", "first check")
            set_down(self._web, frozenset({ENDPOINTS["mobile"]}))
            wait_for(lambda: client.server("mobile-1").state == "down", "failure")
            set_down(self._web, frozenset())
        add_month(self.node, count)
        failing = {f"failing-{number}": f"127.17.{number // 250}.{number % 250 + 1}" for number in range(count)}
        set_down(self._web, frozenset(failing.values()))
        pools = {pool["name"]: pool for pool in self.sections["pools"]}
        for number, (name, endpoint) in enumerate(failing.items(), start=self.names - count):
            self.sections["addresses"].append({"name": name, "endpoint": endpoint, "monitors": [f"app{number}"]})
            pools[f"app{number} unicom"]["addresses"] = [name]

    @cached_property
    def page(self) -> Page:
        """A browser's tab that is logged in to the console."""
        self._console, url = start_console(self._stack, self.node)
        context = log_in(self._browser(), url, self.node)
        self._stack.callback(context.close)
        context.set_default_timeout(120_000)
        return context.new_page()

    @property
    def revision(self) -> int:
        """That of the last change by a user."""
        return self.client.history(limit=1)[0].revision

    def node_seconds(self) -> float:
        """The CPU time of the node so far, with its workers."""
        assert self.node.process
        pid = self.node.process.pid
        seconds = worked(pid)
        for thread in Path(f"/proc/{pid}/task").iterdir():
            with suppress(OSError):  # a thread or worker has ended
                seconds += sum(worked(int(child)) for child in (thread / "children").read_text().split())
        return seconds

    def console_seconds(self) -> float:
        """The CPU time of the console so far."""
        return worked(self._console.pid) if self._console else 0.0

    def await_idle(self) -> None:
        """Waits until the node and the console have finished their work."""

        def is_idle() -> bool:
            before = self.node_seconds() + self.console_seconds()
            time.sleep(IDLE_SECONDS)
            return self.node_seconds() + self.console_seconds() - before < IDLE_SHARE * IDLE_SECONDS

        wait_for(is_idle, "idle node", pause=0)


def _sections(names: int, port: int, *, is_shared: bool) -> Sections:
    records = [{"name": "@", "type": "NS", "data": "ns1.example.net."}]
    zone = {"name": name_of(0).partition(".")[2], "records": records}
    sections: Sections = {"zones": [zone], "monitors": [], "addresses": [], "pools": [], "access_domains": []}
    for number in range(1 if is_shared else names):
        app = f"app{number}"
        check = {"protocol": "http", "port": port, "host": name_of(number), "interval": INTERVAL}
        sections["monitors"].append({"name": app, **check})
        for carrier, endpoint in ENDPOINTS.items():
            name = f"{app} {carrier}"
            address = {"name": name, "endpoint": endpoint, "server": f"{carrier}-1", "monitors": [app]}
            sections["addresses"].append(address)
            sections["pools"].append({"name": name, "addresses": [name]})
        sections["pools"].append({"name": f"{app} default", "addresses": [f"{app} {carrier}" for carrier in CARRIERS]})
    for number in range(names):
        app = "app0" if is_shared else f"app{number}"
        pools = [{"pool": f"{app} {line}", "lines": [line]} for line in (*CARRIERS, "default")]
        domain = {"name": name_of(number), "enabled": True, "policy": "source_nearest", "pools": pools}
        sections["access_domains"].append(domain)
    return sections
