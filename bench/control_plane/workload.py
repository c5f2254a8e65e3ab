"""Two configurations: in one, each hundred access domains share three servers, one for each carrier. In the other, each
access domain has its own pool and servers, as after an import from another provider."""

from __future__ import annotations

import json
from collections.abc import Iterator
from ipaddress import IPv4Address
from pathlib import Path

from documents import CARRIERS, CLIENTS, ZONE, name_of

NAMES_PER_GROUP = 100
"""Access domains with the same servers: so many are answered differently when one fails."""

NAMES_PER_FILE = 1000

OFTEN_CHECKED_GROUPS = 4
"""The servers of so many groups are checked often. More checks would only load the machine."""


def endpoint(carrier: str, group: int) -> str:
    """The server of a group on a carrier: a loopback address."""
    return f"127.{CARRIERS.index(carrier) + 1}.{group % 250}.{group // 250 + 1}"


def names_of(group: int) -> list[str]:
    """The access domains of a group."""
    return [name_of(number) for number in range(group * NAMES_PER_GROUP, (group + 1) * NAMES_PER_GROUP)]


def expected(group: int, line: str, down: str = "") -> str:
    """The correct answer for clients on a line while the server `down` fails."""
    carriers = [line, *CARRIERS] if line in CARRIERS else CARRIERS
    servers = [endpoint(carrier, group) for carrier in carriers]
    return next(server for server in servers if server != down)


def answers(groups: int) -> dict[tuple[str, str], str]:
    """What is answered for each name to a client on each line, while all servers work."""
    by_question = {}
    for group in range(groups):
        for name in names_of(group):
            for line, client in CLIENTS.items():
                by_question[name, client] = expected(group, line)
    return by_question


def write_workload(folder: Path, names: int, port: int) -> None:
    """Writes the documents for so many access domains, a multiple of 100, in files with 1,000 each."""
    folder.mkdir()
    (folder / "shared.yaml").write_text(ZONE + SHARED.format(port=port))
    groups = names // NAMES_PER_GROUP
    groups_per_file = NAMES_PER_FILE // NAMES_PER_GROUP
    sections = {"addresses": _addresses, "pools": _pools, "access_domains": _access_domains}
    for first in range(0, groups, groups_per_file):
        lines = []
        for section, lines_of in sections.items():
            lines.append(f"{section}:")
            for group in range(first, min(first + groups_per_file, groups)):
                lines += lines_of(group)
        (folder / f"groups-{first:05}.yaml").write_text("\n".join(lines) + "\n")


def own_endpoint(line: str, number: int) -> str:
    """The server that only this access domain has for a line: a loopback address."""
    first_address = IPv4Address("127.16.0.0") + (list(CLIENTS).index(line) << 20)
    return str(first_address + number)


def write_own_pools(folder: Path, names: int) -> None:
    """Writes so many access domains, each with its own pool of four servers, one for each line."""
    addresses = []
    pools = []
    domains = []
    for number in range(names):
        addresses += [{"name": f"{line}-{number}", "endpoint": own_endpoint(line, number)} for line in CLIENTS]
        members = [{"address": f"{line}-{number}", "lines": [line]} for line in CLIENTS]
        pools.append({"name": f"pool-{number}", "policy": "source_nearest", "addresses": members})
        domains.append({"name": name_of(number), "enabled": True, "pools": [f"pool-{number}"]})
    folder.mkdir()
    (folder / "zone.yaml").write_text(ZONE)
    sections = {"addresses": addresses, "pools": pools, "access_domains": domains}
    (folder / "names.json").write_text(json.dumps(sections, separators=(",", ":")))


SHARED = """\
settings:
  - {{limits: {{references_per_monitor: 65535, references_per_pool: 100}}}}
monitors:
  - {{name: often, protocol: http, port: {port}, interval: 1, timeout: 1, evaluation_count: 1}}
  - {{name: seldom, protocol: http, port: {port}, interval: 600, timeout: 10, evaluation_count: 1}}
"""


def _addresses(group: int) -> Iterator[str]:
    monitor = "often" if group < OFTEN_CHECKED_GROUPS else "seldom"
    for carrier in CARRIERS:
        yield f"  - {{name: {carrier}-{group}, endpoint: {endpoint(carrier, group)}, monitors: [{monitor}]}}"


def _pools(group: int) -> Iterator[str]:
    for carrier in CARRIERS:
        yield f"  - {{name: {carrier.title()}-{group}, addresses: [{carrier}-{group}]}}"
    servers = ", ".join(f"{carrier}-{group}" for carrier in CARRIERS)
    yield f"  - {{name: Global-{group}, policy: sequence, addresses: [{servers}]}}"


def _access_domains(group: int) -> Iterator[str]:
    for name in names_of(group):
        yield f"  - name: {name}"
        yield "    type: A"
        yield "    ttl: 60"
        yield "    enabled: true"
        yield "    policy: source_nearest"
        yield "    pools:"
        for carrier in CARRIERS:
            yield f"      - {{pool: {carrier.title()}-{group}, lines: [{carrier}]}}"
        yield f"      - {{pool: Global-{group}, lines: [default]}}"
