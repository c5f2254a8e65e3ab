"""F5 BIG-IP DNS (GTM): `bigip_gtm.conf`, or the output of `tmsh list gtm all-properties`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from trunkline.documents.dns_name import normalize_name
from trunkline.documents.ip_text import read_network
from trunkline.lines.catalogue import country_line
from trunkline.providers.conversion import DEFAULT, Body, Conversion, Group, Server, usable_name, with_endpoint
from trunkline.providers.export import ExportFile, Provider, refused
from trunkline.providers.route53 import CONTINENTS

TTL = 30
"""Seconds; the default of pools."""

CARRIERS = {"chinatelecom": "telecom", "chinaunicom": "unicom", "chinamobile": "mobile", "cernet": "edu"}

BY_ORDER = ("global-availability",)
"""Modes that use the first available member."""

ORDINARY = ("round-robin", "ratio", "topology", *BY_ORDER)
"""Modes with an equivalent. Others depend on measurements of BIG-IP."""

MONITORS = {"http": "http", "https": "https", "tcp": "tcp", "tcp-half-open": "tcp", "gateway-icmp": "ping"}

_WORD = re.compile(r'"(?:[^"\\]|\\.)*"|[{}]|[^\s{}"]+|\n')
_DESTINATION = re.compile(r"(?P<v4>[0-9.]+):(?P<port>[\w-]+)|(?P<v6>[0-9a-fA-F:]+)\.(?P<port6>[\w-]+)")
_PATH = re.compile(r"(?:GET|HEAD) (\S+)")
_HOST = re.compile(r"host:\s*([\w.-]+)", re.IGNORECASE)

Block = dict[str, Any]


@dataclass(slots=True)
class _Config:
    """The objects of a configuration by kind and name."""

    conversion: Conversion
    objects: dict[str, dict[str, Block]] = field(default_factory=dict)
    topology: list[tuple[str, str]] = field(default_factory=list)
    """Clients, and the pool that they get, in order."""

    def add_wide_ip(self, type: str, name: str, block: Block) -> None:
        """Adds the names of a wide IP."""
        full = normalize_name(_short(name))
        for setting, what in (("rules", "iRules"), ("persistence", "persistence")):
            if block.get(setting) and block[setting] not in ("disabled", "none"):
                self.conversion.decide(full, f"uses {what}, which have no equivalent")
        mode = str(block.get("pool-lb-mode", "round-robin"))
        if mode not in ORDINARY:
            self.conversion.decide(
                full, f"chooses pools by {mode}, which depends on measurements: trunkline uses them in order"
            )
        members = sorted((block.get("pools") or {}).items(), key=lambda one: int(_setting(one[1], "order", 0)))
        pools = [(pool, _setting(given, "ratio", 1)) for pool, given in members]
        groups = [group for pool, weight in pools for group in self._groups(type, full, pool, int(weight), mode)]
        policy = {"round-robin": "weight", "ratio": "weight", "topology": "source_nearest"}.get(mode, "sequence")
        ttls = [int(self._pool(type, pool).get("ttl", TTL)) for pool, _ in pools]
        for one in (full, *(normalize_name(_short(alias)) for alias in block.get("aliases") or {})):
            if "disabled" in block:
                self.conversion.decide(one, "is disabled in the export: left out")
            elif groups:
                self.conversion.add_access_domain(one, type.upper(), min(ttls), groups, policy)
            else:
                self.conversion.decide(one, "has no pool with a member: left out")

    def _pool(self, type: str, name: str) -> Block:
        return self.objects.get(f"pool {type}", {}).get(name, {})

    def _groups(self, type: str, full: str, name: str, weight: int, mode: str) -> Iterator[Group]:
        pool = self._pool(type, name)
        chosen = str(pool.get("load-balancing-mode", "round-robin"))
        if chosen not in ORDINARY or chosen == "topology":
            self.conversion.decide(full, f"{_short(name)} chooses by {chosen}: trunkline uses its members in order")
        members = sorted((pool.get("members") or {}).items(), key=lambda one: int(_setting(one[1], "member-order", 0)))
        servers = []
        for member, given in members:
            if "disabled" in (given or {}) or "disabled" in pool:
                self.conversion.decide(full, f"{_short(member)} is disabled in the export: left out")
            elif endpoint := self._endpoint(full, type, member):
                ratio = int(_setting(given, "ratio", 1)) if chosen == "ratio" else 1
                servers.append(with_endpoint(Server(endpoint, ratio, self._monitors(full, pool, member))))
        if servers:
            lines = self._lines(full, name) if mode == "topology" else (DEFAULT,)
            policy = "weight" if chosen in ("round-robin", "ratio") and len(servers) > 1 else "sequence"
            yield Group(tuple(servers), lines, policy, max(weight, 1), _short(name))

    def _endpoint(self, full: str, type: str, member: str) -> str:
        """The address of a virtual server; members of CNAME pools are names."""
        if type == "cname":
            return _short(member)
        server, _, virtual = member.partition(":")
        found = self._virtual_server(server, virtual).get("destination", "")
        if not (match := _DESTINATION.fullmatch(_short(str(found)))):
            self.conversion.decide(full, f"the address of {_short(member)} is not in the export: left out")
            return ""
        return str(match["v4"] or match["v6"])

    def _virtual_server(self, server: str, virtual: str) -> Block:
        known = self.objects.get("server", {}).get(server, {}).get("virtual-servers") or {}
        return known.get(virtual) or known.get(_short(virtual)) or {}

    def _monitors(self, full: str, pool: Block, member: str) -> tuple[str, ...]:
        names = [
            one for one in str(pool.get("monitor", "")).split() if one not in ("and", "none", "min", "of", "default")
        ]
        server, _, virtual = member.partition(":")
        destination = _DESTINATION.fullmatch(_short(str(self._virtual_server(server, virtual).get("destination", ""))))
        port = (destination["port"] or destination["port6"]) if destination else ""
        return tuple(self._monitor(full, one, port) for one in names if not one.isdecimal())

    def _monitor(self, full: str, name: str, port: str) -> str:
        found = next(
            ((kind, one[name]) for kind, one in self.objects.items() if kind.startswith("monitor ") and name in one),
            (f"monitor {_short(name).replace('_', '-')}", {}),
        )
        kind = found[0].removeprefix("monitor ")
        given = found[1]
        if kind not in MONITORS:
            self.conversion.decide(
                full, f"the monitor {_short(name)} ({kind}) has no equivalent: replaced with a TCP check"
            )
        protocol = MONITORS.get(kind, "tcp")
        body: Body = {"name": _short(name), "protocol": protocol}
        interval = int(given.get("interval", 30))
        body |= {"interval": interval, "evaluation_count": max(1, int(given.get("timeout", 120)) // interval)}
        if protocol != "ping" and port.isdecimal() and int(port):
            body |= {"name": f"{body['name']} {port}", "port": int(port)}
        if protocol in ("http", "https"):
            sent = str(given.get("send", ""))
            body |= {"path": path[1]} if (path := _PATH.match(sent)) else {}
            body |= {"host": host[1]} if (host := _HOST.search(sent)) else {}
            body |= {"body_text": given["recv"]} if given.get("recv") not in (None, "none", "") else {}
        return self.conversion.add_monitor(body)

    def _lines(self, full: str, pool: str) -> tuple[str, ...]:
        """The lines of the topology records that lead to this pool."""
        lines = [
            line for clients, server in self.topology if server == f"pool {pool}" for line in self._line(full, clients)
        ]
        return tuple(dict.fromkeys(lines)) or (DEFAULT,)

    def _line(self, full: str, clients: str) -> Iterator[str]:
        kind, _, value = clients.partition(" ")
        value = value.strip('"')
        if kind == "country":
            yield country_line(value)
        elif kind == "continent" and value in CONTINENTS:
            yield CONTINENTS[value]
        elif kind == "isp" and value.lower() in CARRIERS:
            yield CARRIERS[value.lower()]
        elif kind == "subnet" and read_network(value).prefixlen == 0:
            yield DEFAULT
        elif kind == "subnet":
            code = f"subnet-{re.sub('[^a-z0-9]', '-', value.lower())}"
            self.conversion.documents["lines"][code] = {"name": code, "networks": [value]}
            yield code
        elif kind == "region":
            for member in self.objects.get("region", {}).get(value, {}).get("region-members") or {}:
                yield from self._line(full, member)
        else:
            self.conversion.decide(full, f"has an answer for {clients}, which is not a line in trunkline: left out")


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    config = _Config(conversion)
    for file in files:
        for key, block in _blocks(file).items():
            kind, _, name = key.removeprefix("gtm ").rpartition(" ")
            if key.startswith("gtm topology "):
                clients, _, server = key.removeprefix("gtm topology ldns: ").partition(" server: ")
                config.topology.append((clients, server))
            elif key.startswith("gtm "):
                config.objects.setdefault(kind, {})[name] = block if isinstance(block, dict) else {}
    wide_ips = [kind for kind in config.objects if kind.startswith("wideip")]
    if not wide_ips:
        raise refused(files[-1], "it has no wide IPs", "see trunkline import --help")
    for kind in wide_ips:
        for name, block in config.objects[kind].items():
            if (type := kind.removeprefix("wideip").strip() or "a") in ("a", "aaaa", "cname"):
                config.add_wide_ip(type, name, block)
            else:
                conversion.decide(normalize_name(_short(name)), f"is a wide IP for {type.upper()} records: left out")


def _blocks(file: ExportFile) -> Block:
    """The configuration as nested dictionaries. A line is a setting with its value, or begins a block."""
    lines = (line for line in file.text.splitlines(keepends=True) if not line.lstrip().startswith("#"))
    words = iter([match[0] for match in _WORD.finditer("".join(lines))])
    return _block(words, file)


def _block(words: Iterator[str], file: ExportFile, *, inside: bool = False) -> Block:
    found: Block = {}
    line: list[str] = []
    for word in words:
        if word == "{":
            found[" ".join(line)] = _block(words, file, inside=True)
            line = []
        elif word in ("}", "\n"):
            if line:
                found[line[0]] = " ".join(line[1:])
            line = []
            if word == "}":
                if not inside:
                    raise refused(file, "a closing brace without an opening one", "export it again")
                return found
        else:
            line.append(word[1:-1].replace('\\"', '"') if word.startswith('"') else word)
    if inside:
        raise refused(file, "it ends within a block", "export it again")
    return found


def _setting(block: Any, name: str, default: int) -> Any:
    return block.get(name, default) if isinstance(block, dict) else default


def _short(name: str) -> str:
    """The name without its folder: /Common/www."""
    return usable_name(name.rpartition("/")[2])


PROVIDER = Provider("f5", "F5 BIG-IP DNS", "the file /config/bigip_gtm.conf, or tmsh list gtm all-properties", _read)
