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

STEERED = ("A", "AAAA", "CNAME")
TIMEOUT = 300
"""Seconds for one request: a large zone takes a while."""

SECTIONS = ("access_domains", "pools", "addresses", "monitors", "lines")
"""The documents of dynamic records; each refers only to later ones."""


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
            *["A", "AAAA", "CAA", "CNAME", "DNAME", "DS", "HTTPS", "LOC", "MX", "NAPTR", "NS", "PTR"],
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
        return sorted(f"{one['name']}." for one in self._all()["zones"])

    def populate(self, zone: Zone, target: bool = False, lenient: bool = False) -> bool:
        """Adds the records of the zone; whether it exists."""
        stored = self._all()
        found = next((one for one in stored["zones"] if f"{one['name']}." == zone.name), None)
        if found is None:
            return False
        steered = {(one["name"], one["type"]): one for one in stored["access_domains"]}
        sets = [*_rrsets(found)]
        for record in Record.from_rrsets(zone, sets, lenient=lenient, source=self):
            zone.add_record(self._with_dynamic(record, steered, stored, lenient), lenient=lenient)
        known = {(one.name, one._type) for one in sets}
        for (name, type), domain in steered.items():  # a CNAME has no record beside the access domain
            is_missing = (f"{name}.", type) not in known and f"{name}.".endswith(f".{zone.name}")
            if is_missing and (data := kept_data(domain, stored)):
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
        stored = self._all()
        zone = next((one for one in stored["zones"] if one["name"] == name), {"name": name})
        records = {(one.get("name", "@"), one["type"]): one for one in zone.get("records", ())}
        documents: Documents = {section: [] for section in SECTIONS}
        gone: list[tuple[str, str]] = []
        for change in plan.changes:
            key = (change.record.name or "@", change.record._type)
            records.pop(key, None)
            gone.append((change.record.fqdn.rstrip("."), change.record._type))
            if not (new := change.new):
                continue
            if getattr(new, "dynamic", None):
                for section, bodies in documents_of(new).items():
                    documents[section] += bodies
            if not (getattr(new, "dynamic", None) and new._type == "CNAME"):
                found = new.to_rrset()
                records[key] = {"name": key[0], "type": key[1], "ttl": new.ttl, "data": found.rdatas}
        zone = {**zone, "records": [*records.values()]}
        self._request("POST", "/v1/apply", json={"zones": [zone], **documents})
        for section, id in _unused(gone, stored, documents):
            self._request("DELETE", f"/v1/{section}/{'/'.join(quote(part, safe='') for part in id.split('/'))}")

    def _all(self) -> Documents:
        found = self._request("GET", "/v1/documents")
        return {section: found.get(section, []) for section in ("zones", *SECTIONS)}

    def _request(self, method: str, path: str, **content: Any) -> Any:
        parameters = {"why": f"octoDNS {self.id}"} if method != "GET" else {}
        response = self._http.request(method, f"{self._url}{path}", params=parameters, timeout=TIMEOUT, **content)
        if not response.ok:
            raise ProviderException(f"{self._url}{path}: {response.text}")
        return response.json()


def _rrsets(zone: dict[str, Any]) -> Iterator[Rrset]:
    """The record sets of a stored zone, with absolute names."""
    for one in zone.get("records", ()):
        if (name := one.get("name", "@")) and one["type"] in TrunklineProvider.SUPPORTS:
            full = name if name.endswith(".") else f"{zone['name']}." if name == "@" else f"{name}.{zone['name']}."
            yield Rrset(full, one["type"], one.get("ttl") or zone.get("ttl", 600), one["data"])


def _unused(gone: list[tuple[str, str]], stored: Documents, kept: Documents) -> Iterator[tuple[str, str]]:
    """The documents of changed records that are not among the new ones, in the order in which they can be deleted."""
    owners = {f"{name} {type}" for name, type in gone}
    for section in ("access_domains", "pools", "addresses", "monitors"):
        names = {_key(section, one) for one in kept[section]}
        for one in stored[section]:
            if section == "access_domains":
                is_ours = (one["name"], one["type"]) in gone and kept_data(one, stored) is not None
            else:
                is_ours = " ".join(one["name"].split(" ")[:2]) in owners
            if is_ours and _key(section, one) not in names:
                yield section, _key(section, one)


def _key(section: str, body: dict[str, Any]) -> str:
    return f"{body['name']}/{body['type']}" if section == "access_domains" else str(body["name"])
