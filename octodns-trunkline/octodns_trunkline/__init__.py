"""The octoDNS provider for trunkline."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from typing import Any
from urllib.parse import quote

from octodns.provider import ProviderException
from octodns.provider.base import BaseProvider
from octodns.provider.plan import Plan
from octodns.record import Record, Update
from octodns.record.rr import Rrset
from octodns.zone import Zone
from requests import Session

from octodns_trunkline.steering import Documents, documents_of, dynamic_data, kept_data

__version__ = "0.2.0"

DEFAULT_TTL = 600
"""Seconds; the default TTL of zones in trunkline."""

REQUEST_TIMEOUT = 300
"""Seconds for one request: a large zone takes a while."""

SECTIONS = ("access_domains", "pools", "addresses", "monitors", "lines")
"""The sections with the objects of dynamic records; each refers only to later ones."""


class TrunklineProvider(BaseProvider):
    """Keeps zones in trunkline through its HTTP API."""

    SUPPORTS_GEO = False
    SUPPORTS_DYNAMIC = True
    SUPPORTS_DYNAMIC_SUBNETS = True
    SUPPORTS_POOL_VALUE_STATUS = True
    SUPPORTS_ROOT_NS = True
    SUPPORTS_MULTIVALUE_PTR = True
    SUPPORTS = frozenset(
        [
            *["A", "AAAA", "ALIAS", "CAA", "CNAME", "DNAME", "DS", "HTTPS", "LOC", "MX", "NAPTR", "NS", "PTR"],
            *["SPF", "SRV", "SSHFP", "SVCB", "TLSA", "TXT"],
        ]
    )

    def __init__(self, id: str, url: str, token: str, *args: Any, **kwargs: Any) -> None:
        self.log = logging.getLogger(f"TrunklineProvider[{id}]")
        super().__init__(id, *args, **kwargs)
        self._url = url.rstrip("/")
        self._http = Session()
        self._http.headers["Authorization"] = f"Bearer {token}"
        self._stored: dict[str, Documents] = {}

    def list_zones(self) -> list[str]:
        """All zones of the node."""
        return sorted(f"{zone['name']}." for zone in self._read_configuration()["zones"])

    def populate(self, zone: Zone, target: bool = False, lenient: bool = False) -> bool:
        """Adds the records of the zone. Returns whether the node has it."""
        stored = self._read_configuration()
        stored_zone = _find_zone(stored, zone.name.removesuffix("."))
        if stored_zone is None:
            return False
        steered = {(domain["name"], domain["type"]): domain for domain in stored["access_domains"]}
        record_sets = list(_rrsets(stored_zone))
        for record_set in record_sets:
            # octoDNS refuses an ALIAS below the apex or beside addresses, but it must be able to read and delete one.
            is_lenient = lenient or record_set._type == "ALIAS"
            (record,) = Record.from_rrsets(zone, [record_set], lenient=is_lenient, source=self)
            zone.add_record(self._with_dynamic(record, steered, stored, lenient), lenient=is_lenient)
        known = {(record_set.name, record_set._type) for record_set in record_sets}
        for (name, type), domain in steered.items():  # a CNAME has no record beside the access domain
            is_missing = (f"{name}.", type) not in known and f"{name}.".endswith(f".{zone.name}")
            data = kept_data(domain, stored) if is_missing else None
            if data:
                relative = zone.hostname_from_fqdn(f"{name}.")
                zone.add_record(Record.new(zone, relative, data, source=self, lenient=lenient), lenient=lenient)
        return True

    def _with_dynamic(self, record: Any, steered: dict[Any, Any], stored: Documents, lenient: bool) -> Any:
        """The dynamic record, if octoDNS has made the access domain of this name."""
        domain = steered.get((record.fqdn.rstrip("."), record._type))
        data = kept_data(domain, stored) if domain else None
        if not data:
            return record
        return Record.new(record.zone, record.name, data, source=self, lenient=lenient)

    def _extra_changes(self, existing: Zone, desired: Zone, changes: list[Any]) -> list[Any]:
        """Changed health checks and lines, which octoDNS does not compare."""
        changed = {change.record for change in changes}
        before = {record: record for record in existing.records if getattr(record, "dynamic", None)}
        return [
            Update(before[record], record)
            for record in desired.records
            if record in before and record not in changed and dynamic_data(record) != dynamic_data(before[record])
        ]

    def _apply(self, plan: Plan) -> None:
        """Makes all changes of the zone in one write, and then deletes what is no longer used."""
        name = plan.desired.name.rstrip(".")
        stored = self._read_configuration()
        zone = _find_zone(stored, name) or {"name": name}
        records = {_key_of(body, name): body for body in zone.get("records", ())}
        documents: Documents = {section: [] for section in SECTIONS}
        changed: list[tuple[str, str]] = []
        for change in plan.changes:
            owner = change.record.name or "@"
            type = change.record._type
            key = _absolute_name(owner, name), type
            records.pop(key, None)
            changed.append((change.record.fqdn.rstrip("."), type))
            new = change.new
            if not new:
                continue
            is_dynamic = bool(getattr(new, "dynamic", None))
            if is_dynamic:
                for section, bodies in documents_of(new).items():
                    documents[section] += bodies
            if not (is_dynamic and type == "CNAME"):
                records[key] = {"name": owner, "type": type, "ttl": new.ttl, "data": new.to_rrset().rdatas}
        zone = {**zone, "records": list(records.values())}
        self._request("POST", "/v1/apply", json={"zones": [zone], **documents})
        for section, object_key in _unused(changed, stored, documents):
            quoted_key = quote(object_key, safe="/")
            self._request("DELETE", f"/v1/{section}/{quoted_key}")

    def _read_configuration(self) -> Documents:
        configuration = self._request("GET", "/v1/documents")
        return {section: configuration.get(section, []) for section in ("zones", *SECTIONS)}

    def _request(self, method: str, path: str, **content: Any) -> Any:
        parameters = {"why": f"octoDNS {self.id}"} if method != "GET" else {}
        response = self._http.request(
            method, f"{self._url}{path}", params=parameters, timeout=REQUEST_TIMEOUT, **content
        )
        if not response.ok:
            raise ProviderException(f"{self._url}{path}: {response.text}")
        return response.json()


def _find_zone(stored: Documents, name: str) -> dict[str, Any] | None:
    return next((zone for zone in stored["zones"] if zone["name"] == name), None)


def _rrsets(zone: dict[str, Any]) -> Iterator[Rrset]:
    """The record sets of a stored zone, with absolute names."""
    for record_set in zone.get("records", ()):
        name = record_set.get("name", "@")
        type = _type_of(record_set)
        if name and type in TrunklineProvider.SUPPORTS:
            ttl = record_set.get("ttl") or zone.get("ttl", DEFAULT_TTL)
            data = record_set["data"]
            if type == "ALIAS":
                data = [_absolute_name(target, zone["name"]) for target in data]
            yield Rrset(_absolute_name(name, zone["name"]), type, ttl, data)


def _type_of(record_set: dict[str, Any]) -> str:
    """The type as octoDNS calls it. trunkline also reads ANAME as ALIAS."""
    type = str(record_set["type"]).upper()
    return "ALIAS" if type == "ANAME" else type


def _key_of(record_set: dict[str, Any], zone_name: str) -> tuple[str, str]:
    """The absolute name and the type of a stored record set."""
    return _absolute_name(record_set.get("name", "@"), zone_name), _type_of(record_set)


def _absolute_name(name: str, zone_name: str) -> str:
    if name == "@":
        return f"{zone_name}."
    return name if name.endswith(".") else f"{name}.{zone_name}."


def _unused(changed: list[tuple[str, str]], stored: Documents, written: Documents) -> Iterator[tuple[str, str]]:
    """The objects of changed records that were not written again, in the order in which they can be deleted."""
    prefixes = {f"{name} {type}" for name, type in changed}
    for section in ("access_domains", "pools", "addresses", "monitors"):
        written_keys = {_key(section, body) for body in written[section]}
        for body in stored[section]:
            if section == "access_domains":
                is_ours = (body["name"], body["type"]) in changed and kept_data(body, stored) is not None
            else:
                first_words = body["name"].split(" ")[:2]
                is_ours = " ".join(first_words) in prefixes
            if is_ours and _key(section, body) not in written_keys:
                yield section, _key(section, body)


def _key(section: str, body: dict[str, Any]) -> str:
    return f"{body['name']}/{body['type']}" if section == "access_domains" else str(body["name"])
