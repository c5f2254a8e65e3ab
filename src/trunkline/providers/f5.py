"""F5 BIG-IP DNS (GTM): `bigip_gtm.conf`, or the output of `tmsh list gtm all-properties`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from trunkline.documents.dns_name import normalize_name
from trunkline.documents.ip_text import read_network
from trunkline.lines.catalogue import DEFAULT, country_line
from trunkline.providers.answers import Body, Check, Group, Server, Steering, normalize_server
from trunkline.providers.conversion import Conversion
from trunkline.providers.export import ExportFile, Provider, refused
from trunkline.providers.naming import usable_name
from trunkline.providers.route53 import CONTINENTS

DEFAULT_TTL = 30
"""Seconds; the default TTL of pools."""

CARRIERS = {"chinatelecom": "telecom", "chinaunicom": "unicom", "chinamobile": "mobile", "cernet": "edu"}

CONVERTIBLE_MODES = ("round-robin", "ratio", "topology", "global-availability")
"""Modes with an equivalent. Others depend on measurements of BIG-IP."""

POLICIES = {"round-robin": "weight", "ratio": "weight", "topology": "source_nearest"}
"""The policy for the pools of a wide IP, by its mode. With any other mode, the pools are used in order."""

PERSISTENCE_MASKS = {"persist-cidr-ipv4": "24", "persist-cidr-ipv6": "48"}
"""The settings for the size of a client network, with the prefix lengths that sticky answers have."""

MONITOR_RULE_WORDS = ("and", "none", "min", "of", "default")
"""Words in the setting `monitor` that are not the names of monitors."""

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
    """The topology records in order, each as (clients, the pool that they get)."""

    def add_wide_ip(self, type: str, name: str, block: Block) -> None:
        """Adds the names of a wide IP."""
        domain = normalize_name(_short(name))
        if _is_on(block, "rules"):
            self.conversion.note(domain, "uses iRules, which have no equivalent")
        mode = str(block.get("pool-lb-mode", "round-robin"))
        if mode not in CONVERTIBLE_MODES:
            self.conversion.note(
                domain, f"chooses pools by {mode}, which depends on measurements: trunkline uses them in order"
            )
        pools = _in_order(block.get("pools"), "order")
        groups: list[Group] = []
        for pool, settings in pools:
            groups += self._groups(type, domain, pool, int(_setting(settings, "ratio", 1)), mode)
        policy = POLICIES.get(mode, "sequence")
        is_persistent = _is_on(block, "persistence")
        sticky = is_persistent and policy == "weight" and len(groups) > 1
        if is_persistent:
            groups = [replace(group, sticky=group.policy == "weight") for group in groups]
            self._explain_persistence(domain, block, is_converted=sticky or any(group.sticky for group in groups))
        ttls = [int(self._pool(type, pool).get("ttl", DEFAULT_TTL)) for pool, _ in pools]
        aliases = [normalize_name(_short(alias)) for alias in block.get("aliases") or {}]
        for served_name in (domain, *aliases):
            if "disabled" in block:
                self.conversion.note(served_name, "is disabled in the export: left out")
            elif groups:
                self.conversion.steer(served_name, type.upper(), min(ttls), Steering(groups, policy, sticky))
            else:
                self.conversion.note(served_name, "has no pool with a member: left out")

    def _explain_persistence(self, domain: str, block: Block, *, is_converted: bool) -> None:
        """Notes how sticky answers differ from the persistence of a wide IP."""
        no_state = "no state is kept, so clients return to their first server after it recovers"
        if not is_converted:
            self.conversion.note(domain, f"uses persistence, but has no choice by weight to make sticky: {no_state}")
            return
        self.conversion.note(domain, f"uses persistence, which became sticky answers for each /24 or /48: {no_state}")
        for setting, length in PERSISTENCE_MASKS.items():
            if str(block.get(setting, length)) != length:
                self.conversion.note(domain, f"has {setting} {block[setting]}: sticky answers always use {length}")

    def _pool(self, type: str, name: str) -> Block:
        return self.objects.get(f"pool {type}", {}).get(name, {})

    def _groups(self, type: str, domain: str, name: str, weight: int, mode: str) -> Iterator[Group]:
        pool = self._pool(type, name)
        member_mode = str(pool.get("load-balancing-mode", "round-robin"))
        if member_mode not in CONVERTIBLE_MODES or member_mode == "topology":
            self.conversion.note(
                domain, f"{_short(name)} chooses by {member_mode}: trunkline uses its members in order"
            )
        members = _in_order(pool.get("members"), "member-order")
        servers = []
        for member, settings in members:
            if "disabled" in (settings or {}) or "disabled" in pool:
                self.conversion.note(domain, f"{_short(member)} is disabled in the export: left out")
            elif endpoint := self._endpoint(domain, type, member):
                ratio = int(_setting(settings, "ratio", 1)) if member_mode == "ratio" else 1
                servers.append(normalize_server(Server(endpoint, ratio, self._monitors(domain, pool, member))))
        if servers:
            lines = self._lines(domain, name) if mode == "topology" else (DEFAULT,)
            policy = "weight" if member_mode in ("round-robin", "ratio") and len(servers) > 1 else "sequence"
            yield Group(tuple(servers), lines, policy, max(weight, 1), _short(name))

    def _endpoint(self, domain: str, type: str, member: str) -> str:
        """The address of a virtual server; members of CNAME pools are names."""
        if type == "cname":
            return _short(member)
        destination = self._destination(member)
        if destination is None:
            self.conversion.note(domain, f"the address of {_short(member)} is not in the export: left out")
            return ""
        return str(destination["v4"] or destination["v6"])

    def _destination(self, member: str) -> re.Match[str] | None:
        """The address and port of a member, which is written as `server:virtual-server`."""
        server, _, name = member.partition(":")
        virtual_servers = self.objects.get("server", {}).get(server, {}).get("virtual-servers") or {}
        virtual_server = virtual_servers.get(name) or virtual_servers.get(_short(name)) or {}
        return _DESTINATION.fullmatch(_short(str(virtual_server.get("destination", ""))))

    def _monitors(self, domain: str, pool: Block, member: str) -> tuple[Check, ...]:
        words = str(pool.get("monitor", "")).split()
        names = [word for word in words if word not in MONITOR_RULE_WORDS and not word.isdecimal()]
        destination = self._destination(member)
        port = (destination["port"] or destination["port6"]) if destination else ""
        return tuple(self._monitor(domain, name, port) for name in names)

    def _find_monitor(self, name: str) -> tuple[str, Block]:
        """The type and the settings of a monitor. Built-in ones are not in the export, and are named for their type."""
        for kind, blocks in self.objects.items():
            if kind.startswith("monitor ") and name in blocks:
                return kind.removeprefix("monitor "), blocks[name]
        return _short(name).replace("_", "-"), {}

    def _monitor(self, domain: str, name: str, port: str) -> Check:
        kind, settings = self._find_monitor(name)
        if kind not in MONITORS:
            self.conversion.note(
                domain, f"the monitor {_short(name)} ({kind}) has no equivalent: replaced with a TCP check"
            )
        protocol = MONITORS.get(kind, "tcp")
        interval = int(settings.get("interval", 30))
        timeout = int(settings.get("timeout", 120))
        body: Body = {"name": _short(name), "protocol": protocol, "interval": interval}
        body["evaluation_count"] = max(1, timeout // interval)
        if protocol != "ping" and port.isdecimal() and int(port):
            body |= {"name": f"{body['name']} {port}", "port": int(port)}
        if protocol in ("http", "https"):
            body |= _http_fields(settings)
        return self.conversion.check(body)

    def _lines(self, domain: str, pool: str) -> tuple[str, ...]:
        """The lines of the topology records that lead to this pool."""
        lines: list[str] = []
        for clients, target in self.topology:
            if target == f"pool {pool}":
                lines += self._line(domain, clients)
        return tuple(dict.fromkeys(lines)) or (DEFAULT,)

    def _line(self, domain: str, clients: str) -> Iterator[str]:
        """The lines for the clients of a topology record, such as `country CN`. A region can have several."""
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
            self.conversion.lines[code] = {"name": code, "networks": [value]}
            yield code
        elif kind == "region":
            for member in self.objects.get("region", {}).get(value, {}).get("region-members") or {}:
                yield from self._line(domain, member)
        else:
            self.conversion.note(domain, f"has an answer for {clients}, which is not a line in trunkline: left out")


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    conversion.has_whole_zones = False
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
            type = kind.removeprefix("wideip").strip() or "a"
            if type in ("a", "aaaa", "cname"):
                config.add_wide_ip(type, name, block)
            else:
                conversion.note(normalize_name(_short(name)), f"is a wide IP for {type.upper()} records: left out")


def _blocks(file: ExportFile) -> Block:
    """The configuration as nested dictionaries. A line is a setting with its value, or begins a block."""
    lines = (line for line in file.text.splitlines(keepends=True) if not line.lstrip().startswith("#"))
    words = iter([match[0] for match in _WORD.finditer("".join(lines))])
    return _block(words, file)


def _block(words: Iterator[str], file: ExportFile, *, inside: bool = False) -> Block:
    block: Block = {}
    line: list[str] = []
    for word in words:
        if word == "{":
            block[" ".join(line)] = _block(words, file, inside=True)
            line = []
        elif word in ("}", "\n"):
            if line:
                block[line[0]] = " ".join(line[1:])
            line = []
            if word == "}":
                if not inside:
                    raise refused(file, "a closing brace without an opening one", "export it again")
                return block
        else:
            line.append(word[1:-1].replace('\\"', '"') if word.startswith('"') else word)
    if inside:
        raise refused(file, "it ends within a block", "export it again")
    return block


def _in_order(members: Block | None, order_setting: str) -> list[tuple[str, Any]]:
    """The names and settings of the pools of a wide IP, or of the members of a pool."""
    if not members:
        return []
    names = sorted(members, key=lambda name: int(_setting(members[name], order_setting, 0)))
    return [(name, members[name]) for name in names]


def _http_fields(monitor: Block) -> Body:
    request = str(monitor.get("send", ""))
    body: Body = {}
    if path := _PATH.match(request):
        body["path"] = path[1]
    if host := _HOST.search(request):
        body["host"] = host[1]
    if monitor.get("recv") not in (None, "none", ""):
        body["body_text"] = monitor["recv"]
    return body


def _is_on(block: Block, setting: str) -> bool:
    return bool(block.get(setting)) and block[setting] not in ("disabled", "none")


def _setting(block: Any, name: str, default: int) -> Any:
    return block.get(name, default) if isinstance(block, dict) else default


def _short(name: str) -> str:
    """The name without its folder: /Common/www."""
    return usable_name(name.rpartition("/")[2])


PROVIDER = Provider("f5", "F5 BIG-IP DNS", "the file /config/bigip_gtm.conf, or tmsh list gtm all-properties", _read)
