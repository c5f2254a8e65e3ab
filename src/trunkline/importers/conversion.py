"""Collects what a reader finds in an export: records, steered names, lines, and what must be listed."""

import json
import re
from collections.abc import Container, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import lru_cache
from ipaddress import ip_address
from typing import Any, NamedTuple

from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.tls import must_verify
from trunkline.documents.reading.read import read_data
from trunkline.documents.values.dns_name import normalize_hosted_name, with_parents
from trunkline.documents.values.endpoint import is_one_host, normalize_endpoint
from trunkline.documents.values.ip_text import read_network
from trunkline.errors import DocumentError, TrunklineError
from trunkline.importers.answers import POOL_TYPE_OF, Body, Check, Server, Steering, normalize_server
from trunkline.importers.listing import Listing
from trunkline.importers.naming import line_code, usable_name
from trunkline.importers.settings import Ledger, NoEffect, Settings, Unusable
from trunkline.lines.catalogue import DEFAULT

MONITOR_RANGES = {"interval": (1, 86_400), "timeout": (0.05, 60), "evaluation_count": (1, 100)}
"""The permitted ranges of a monitor's timing. These fields only decide how soon a failure is noticed."""

DEFAULT_TIMEOUT = Monitor.model_fields["timeout"].default
MAX_PORT = 65_535

NAME_POSITIONS = {
    **dict.fromkeys(("ALIAS", "CNAME", "DNAME", "NS", "PTR"), (0,)),
    **dict.fromkeys(("AFSDB", "HTTPS", "KX", "MX", "RT", "SVCB"), (1,)),
    "RP": (0, 1),
    "SRV": (3,),
    "NAPTR": (5,),
}
"""By record type, the positions of the fields that are domain names."""

_FIELD = re.compile(r'(?:"(?:[^"\\]|\\.)*"|\S)+')
"""A field in the data of a record. Spaces within quotes belong to it."""

BY_HAND = "correct the export, or configure it by hand"


class Seen(NamedTuple):
    """Something that the provider answers, whether or not it could be converted. `type` is empty if it is unknown."""

    name: str
    type: str = ""
    line: str = DEFAULT


class RecordSet(NamedTuple):
    """The records of one name and type, as in a zone file."""

    ttl: int | None
    data: dict[str, None]


class Steered(NamedTuple):
    """The answers for one name and type that may depend on the client or on health."""

    ttl: int | None
    steering: Steering


@dataclass(slots=True)
class Conversion(Listing):
    """What was read so far. `zones` are the names of the zones, as far as the export or the operator names them.

    If the provider does not check a server of an access domain, that server gets the `default_check`.
    """

    zones: set[str] = field(default_factory=set)
    default_check: Check | None = None
    has_whole_zones: bool = True
    """False for an export without the zones' ordinary records. All its names then become access domains, so that they
    can be added to a zone that the node already has."""
    seen: set[Seen] = field(default_factory=set)
    records: dict[tuple[str, str], RecordSet] = field(default_factory=dict)
    """By name and type."""
    steered: dict[tuple[str, str], Steered] = field(default_factory=dict)
    """By name and type."""
    lines: dict[str, Body] = field(default_factory=dict)
    """The custom lines by their codes."""
    objects: dict[str, list[Body]] = field(default_factory=dict)
    """By section, the objects that keep the names that their owner gave them."""
    _ledger: Ledger = field(default_factory=Ledger)

    def settings(self, data: object, label: str) -> Settings:
        """Wraps an object of the export so that its settings can be read. Raises Unusable if it is not a mapping."""
        if not isinstance(data, Mapping):
            raise Unusable(f"{label} is a single value or a list, but must be a group of settings")
        return self._ledger.add(data, label)

    @contextmanager
    def reading(self, name: str, part: str = "") -> Iterator[None]:
        """Reads a DNS name, or a `part` of it, such as "the A record".

        The name is recorded as depending on all objects that the block reads. An error is listed for the name, and
        ends only this block.
        """
        self.saw(name)
        with self._block(name, part, is_name=True):
            yield

    @contextmanager
    def reading_object(self, label: str) -> Iterator[None]:
        """Reads something that belongs to no name, or whose name is not known yet. An error ends only this block."""
        with self._block(label, "", is_name=False):
            yield

    def saw(self, name: str, type: str = "", line: str = DEFAULT) -> None:
        """Records that the provider has this name, so that it is counted and compared."""
        self.seen.add(Seen(name, type, line))

    def record(self, name: str, type: str, ttl: int | None, data: Iterable[str]) -> None:
        """Adds records in the notation of zone files. The SOA record is left out: a zone gets its own.

        Names in the data are taken as absolute even without the final dot, as the providers take them.
        """
        self.saw(name, type)
        if type == "SOA":
            return
        values = dict.fromkeys(_with_absolute_names(type, value) for value in data)
        if not values:
            raise Unusable("it has no value")
        earlier = self.records.get((name, type), RecordSet(ttl, {}))
        ttls = {seconds for seconds in (earlier.ttl, ttl) if seconds is not None}
        if len(ttls) > 1:
            self.note(name, f"its {type} records have different TTLs: all get the lowest")
        self.records[name, type] = RecordSet(min(ttls, default=None), earlier.data | values)

    def steer(self, name: str, type: str, ttl: int | None, steering: Steering) -> None:
        """Adds a name whose answers may depend on the client or on health. With a fixed answer, it becomes a record.

        The type ALIAS stands for A and AAAA with flattened host names. Raises ValueError for an invalid endpoint.
        """
        groups = [replace(group, servers=tuple(self._usable(name, group.servers))) for group in steering.groups]
        steering = replace(steering, groups=tuple(group for group in groups if group.servers))
        if not steering.groups:
            return
        if type == "ALIAS":
            for address_type in POOL_TYPE_OF:
                self.steer(name, address_type, ttl, steering.flattened(address_type))
            return
        for group in steering.groups:
            member_lines = [*server.lines for server in group.servers]
            self.seen.update(Seen(name, type, line) for line in (*group.lines, *member_lines))
        steered = Steered(ttl, steering)
        first_definition = self.steered.setdefault((name, type), steered)
        if first_definition != steered:
            self.differs(name, f"its {type} records are defined twice: only the first are converted", BY_HAND)

    def check(self, monitor: Body, *, port: int | None = None, endpoint: str = "") -> Check:
        """A check by a monitor with these fields. Raises ValueError if trunkline cannot make such a check.

        Times and counts are moved into the permitted ranges.
        """
        label = str(monitor.get("name") or monitor["protocol"])
        body = {**monitor, "name": usable_name(label)}
        for field_name, (lowest, highest) in MONITOR_RANGES.items():
            if field_name in body:
                body[field_name] = min(max(body[field_name], lowest), highest)
        if "interval" in body and body.get("timeout", DEFAULT_TIMEOUT) > body["interval"]:
            body["timeout"] = body["interval"]
        if port is not None and not 1 <= port <= MAX_PORT:
            raise Unusable(f"the port {port} of the check {body['name']} is not between 1 and {MAX_PORT}")
        monitor_json = json.dumps(body)
        if problem := _problem_of_monitor(monitor_json):
            raise Unusable(f"the check {body['name']} has no equivalent ({problem})")
        if endpoint:
            endpoint = normalize_endpoint(endpoint.rstrip("."))
        return Check(monitor_json, port, endpoint)

    def line(self, label: str, networks: Iterable[str]) -> str:
        """The code of a custom line with these networks. Raises ValueError for an invalid network."""
        prefixes = sorted({str(read_network(network)) for network in networks})
        if not prefixes:
            raise Unusable(f"the line {label} has no networks")
        code = line_code(label, prefixes)
        self.lines.setdefault(code, {"name": code, "title": usable_name(label), "networks": prefixes})
        return code

    def add_object(self, section: str, body: Body) -> None:
        """Adds an object under the name that its owner gave it."""
        self.objects.setdefault(section, []).append(body)
        if section == "access_domains":
            self.saw(body["name"], body.get("type", "A"))

    def list_unread(self, no_effect: NoEffect) -> None:
        """Lists the settings that were not read, for each name that uses their object."""
        for owner, settings in self._ledger.settings.items():
            if owner.is_interrupted and not owner.users:
                continue
            unread = ", ".join(dict.fromkeys(settings.unread(no_effect)))
            if not unread:
                continue
            for subject in owner.users or (owner.label,):
                place = "" if subject == owner.label else f" of {owner.label}"
                self.differs(subject, f"not converted: {unread}{place}", "if that changes answers, set it by hand")

    def _usable(self, name: str, servers: Iterable[Server]) -> Iterator[Server]:
        """The normalized servers. Those that only turn clients away, such as 0.0.0.0, are listed and left out."""
        for server in servers:
            if _is_placeholder(server.endpoint):
                difference = f"{server.endpoint} is left out, because no server can have it: its clients get the others"
                self.differs(name, difference, "to keep them away, give them a pool with 127.0.0.1 or ::1")
            else:
                yield normalize_server(server)

    @contextmanager
    def _block(self, subject: str, part: str, *, is_name: bool) -> Iterator[None]:
        """Lists the subject if the block fails, and records which objects the block has read."""
        outer_touched = self._ledger.touched
        self._ledger.touched = set()
        try:
            yield
        except TrunklineError:  # the whole export is refused
            raise
        except Exception as error:
            self._list_failure(subject, part, error)
            for owner in self._ledger.touched:
                owner.is_interrupted = True
        else:
            if is_name:
                for owner in self._ledger.touched:
                    owner.users[subject] = None
        finally:
            outer_touched |= self._ledger.touched
            self._ledger.touched = outer_touched

    def _list_failure(self, subject: str, part: str, error: Exception) -> None:
        left_out = f"left out: {part}" if part else "left out"
        if isinstance(error, Unusable):
            self.differs(subject, f"{left_out}, because {error}", error.remedy or BY_HAND)
        elif isinstance(error, ValueError):
            self.differs(subject, f"{left_out}, because {error}", BY_HAND)
        else:
            self.differs(subject, f"{left_out}, because of an internal error ({error!r})", "please report it")


def full_name(host: str, zone: str) -> str:
    """The normalized name for `www` in a zone. `@` is the zone itself, and a name with a final dot is absolute."""
    if not host.endswith("."):
        return normalize_hosted_name(zone if host in ("@", "") else f"{host}.{zone}")
    name = normalize_hosted_name(host)
    if not zone_of(name, [zone]):
        remedy = "remove its final dot if it is in this zone, or else import it with its own zone"
        raise Unusable(f"{host} is outside the zone {zone}", remedy)
    return name


def zone_of(name: str, zones: Container[str]) -> str:
    """The longest of the zones that contains a name; empty if none does."""
    return next((parent for parent in with_parents(name) if parent in zones), "")


def _is_placeholder(endpoint: str) -> bool:
    """Whether it is an IP address that records can have, but servers cannot."""
    try:
        return not is_one_host(str(ip_address(endpoint)))
    except ValueError:
        return False


def _with_absolute_names(type: str, data: str) -> str:
    """The data of a record with a final dot after each domain name."""
    if type not in NAME_POSITIONS or data.startswith("\\#"):  # \# begins the generic notation of RFC 3597
        return data
    fields: list[str] = _FIELD.findall(data)
    for position in NAME_POSITIONS[type]:
        if position < len(fields) and not fields[position].endswith("."):
            fields[position] += "."
    return " ".join(fields)


def as_at_providers(monitor: Body) -> Body:
    """The fields with which a provider's check needs no other choice: it sends credentials to any certificate."""
    return {"verify": False} if "verify" not in monitor and must_verify(monitor) else {}


@lru_cache(1024)
def _problem_of_monitor(monitor_json: str) -> str:
    """Why a monitor with these fields would be refused; empty if it is valid."""
    body: Any = json.loads(monitor_json)
    try:
        (parsed,) = read_data({"monitors": [body | as_at_providers(body)]})
    except DocumentError as error:
        return f"{error.problems[0].field}: {error.problems[0].message}"
    assert isinstance(parsed.document, Monitor)
    messages = (f"{problem.field}: {problem.reason.parts[0]}" for problem in parsed.document.problems())
    return next(messages, "")
