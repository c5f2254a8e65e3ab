"""A real Unbound on the loopback interface.

It sends nothing to other machines: it may query only 127.0.0.0/8, never uses its root hints, and does not signal its
trust anchors. Unbound follows referrals at port 53 only, so a test with delegations needs a network namespace.
"""

import shutil
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from ipaddress import ip_network
from pathlib import Path

import dns.edns
import dns.exception
import dns.message
import dns.query
import pytest

from tests.support.ports import free_port
from tests.support.waiting import TIMEOUT, eventually

UNBOUND = shutil.which("unbound") or shutil.which("unbound", path="/usr/sbin")

Servers = Mapping[str, tuple[str, int]]
"""For each zone, the address and port of the server that Unbound queries."""

_BEYOND_LOOPBACK = [*ip_network("0.0.0.0/0").address_exclude(ip_network("127.0.0.0/8")), "::/0"]

_SERVER = """\
server:
  interface: {address}@{port}
  outgoing-interface: {outgoing}
  access-control: 127.0.0.0/8 allow
  directory: "{folder}"
  chroot: ""
  username: ""
  pidfile: ""
  use-syslog: no
  num-threads: 1
  do-ip6: no
  do-not-query-localhost: no
  trust-anchor-signaling: no
  root-key-sentinel: no
  val-log-level: 2
"""


@dataclass(frozen=True, slots=True)
class Unbound:
    """Where the resolver listens, and the file with its log, which says why it answered SERVFAIL."""

    address: str
    port: int
    log: Path
    pid: int = 0

    def resolve(self, name: str, type_: str = "A", options: Sequence[dns.edns.Option] = ()) -> dns.message.Message:
        """The response to a query with the flag DO. It has the flag AD if Unbound has validated it."""
        query = dns.message.make_query(name, type_, want_dnssec=True, options=list(options))
        response, _ = dns.query.udp_with_fallback(query, self.address, TIMEOUT, self.port)
        return response

    def is_ready(self) -> bool:
        """Whether it answers for localhost, for which it queries no server."""
        try:
            dns.query.tcp(dns.message.make_query("localhost", "A"), self.address, TIMEOUT, self.port)
        except OSError, EOFError, dns.exception.DNSException:
            return False
        return True


@contextmanager
def running_unbound(
    folder: Path,
    *,
    stubs: Servers | None = None,
    forwards: Servers | None = None,
    trust_anchor: str = "",
    outgoing: str = "127.0.0.1",
    listen: tuple[str, int] | None = None,
    settings: Sequence[str] = (),
) -> Iterator[Unbound]:
    """Runs a resolver in a new `folder`. Skips the test if Unbound is missing.

    `stubs` has authoritative servers, and `forwards` other resolvers. Names outside their zones get REFUSED.
    `trust_anchor` is a whole DS or DNSKEY record; without it nothing is validated. `outgoing` is the address that its
    queries come from. `settings` are further lines of the section `server`, such as "send-client-subnet: 127.0.0.0/8".
    """
    if not UNBOUND:
        pytest.skip("needs Unbound: `make tools` installs it")
    folder.mkdir(parents=True)
    address, port = listen or ("127.0.0.1", free_port())
    server = _SERVER.format(address=address, port=port, outgoing=outgoing, folder=folder)
    lines = [*_limits([*(stubs or {}), *(forwards or {})]), *settings]
    if trust_anchor:
        lines.append(f'trust-anchor: "{trust_anchor}"')
    server += "".join(f"  {line}\n" for line in lines)
    configuration = folder / "unbound.conf"
    configuration.write_text(server + _zones("stub", stubs or {}) + _zones("forward", forwards or {}))
    unbound = Unbound(address, port, folder / "log")
    command = [UNBOUND, "-d", "-c", str(configuration)]
    with unbound.log.open("w") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
        try:
            eventually(lambda: process.poll() is not None or unbound.is_ready())
            assert process.poll() is None, unbound.log.read_text()
            yield replace(unbound, pid=process.pid)
        finally:
            process.kill()


def _limits(zones: Sequence[str]) -> Iterator[str]:
    """The settings that keep Unbound to loopback addresses and to these zones."""
    for network in _BEYOND_LOOPBACK:
        yield f"do-not-query-address: {network}"
    if "." not in zones:
        yield 'local-zone: "." refuse'
    for zone in zones:
        yield f'local-zone: "{zone}" transparent'


def _zones(kind: str, servers: Servers) -> str:
    """The sections `stub-zone` or `forward-zone`."""
    sections = [
        f'{kind}-zone:\n  name: "{zone}"\n  {kind}-addr: {address}@{port}\n'
        for zone, (address, port) in servers.items()
    ]
    return "".join(sections)
