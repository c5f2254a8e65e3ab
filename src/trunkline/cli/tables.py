"""How the documents of each kind are listed."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import datetime
from functools import partial
from typing import Any

from rich.console import RenderableType
from rich.text import Text

from trunkline.cli import output
from trunkline.cli.export import to_yaml
from trunkline.client import Json
from trunkline.documents.contact_group import Channel
from trunkline.results.checks import LocationStatus
from trunkline.results.status import AddressStatus, DomainStatus, OverrideStatus, PoolStatus


def _access_domains(rows: Iterable[DomainStatus]) -> RenderableType:
    result = output.table("access domain", "state", "line", "answer", "reason")
    for row in rows:
        name = f"{row.name}/{row.type}"
        state = _state(row, otherwise="fallback")
        if not row.answers:
            result.add_row(name, state, "", Text("records of the zone", "dim"), row.because)
        above = ""
        for answer in row.answers:
            result.add_row(name, state, answer.line, ", ".join(answer.answer), output.ditto(answer.because, above))
            name = ""
            state = Text()
            above = answer.because
    return result


def _pools(rows: Iterable[PoolStatus]) -> RenderableType:
    result = output.table("pool", "state", "health", "policy", "addresses", "reason")
    for row in rows:
        policy = f"{row.policy}, {row.on_duty} is active" if row.on_duty else row.policy
        reason = "" if row.health == "ok" else row.because
        result.add_row(row.name, _state(row), output.health_text(row.health), policy, ", ".join(row.addresses), reason)
    return result


def _addresses(rows: Iterable[AddressStatus]) -> RenderableType:
    result = output.table("address", "endpoint", "state", "health", "since", "reason")
    for row in rows:
        since = max((task.since for task in row.tasks if task.since), default=None)
        reasons = [
            "differs by line" if row.lines and not row.held else output.reason_beside(row.health, row.because),
            *(_override_details(row.override) if row.override else ()),
        ]
        time = output.format_time(since) if since else ""
        reason = "; ".join(filter(None, reasons))
        health = "unchecked" if row.unchecked and row.health == "ok" else row.health
        result.add_row(row.name, row.endpoint, _state(row), output.health_text(health), time, reason)
        for one in row.lines:
            state = output.state_text("available" if one.available else "unavailable")
            why = output.reason_beside(one.health, one.because).removeprefix(f"for {one.line}: ")
            result.add_row(f"  for {one.line}", "", state, output.health_text(one.health), "", why)
    return result


def _override_details(override: OverrideStatus) -> Iterator[str]:
    """When an overridden address has expired from caches, and when the override ends."""
    if override.drained_at:
        yield f"expires from caches at {output.format_time(override.drained_at)}"
    if override.still_answered:
        yield f"still answered for {', '.join(override.still_answered)}"
    if override.expires:
        yield f"until {output.format_time(override.expires)}"


def _state(row: AddressStatus | PoolStatus | DomainStatus, *, otherwise: str = "unavailable") -> Text:
    return output.state_text("disabled" if not row.enabled else "available" if row.available else otherwise)


def _locations(rows: Iterable[LocationStatus]) -> RenderableType:
    result = output.table("location", "city", "carrier", "lines", "state", "tasks", "last report", "remark")
    for row in rows:
        state = output.state_text("silent" if row.silent else "reporting" if row.tasks else "idle")
        lines = ", ".join(row.lines)
        result.add_row(
            row.name, row.city, row.carrier, lines, state, f"{row.tasks:,}", output.format_time(row.heard), row.remark
        )
    return result


def results_by_location(address: AddressStatus) -> RenderableType:
    """The last result of each check of an address at each location."""
    result = output.table("monitor", "port", "location", "state", "since", "result")
    for task in address.tasks:
        monitor = task.monitor
        port = str(task.port or "")
        if not task.places:
            result.add_row(monitor, port, "", output.health_text(task.state), "", task.detail)
        for report in task.places:
            since = output.format_time(report.since) if report.since else ""
            detail = report.detail if report.counts else f"{report.detail}; does not count now"
            result.add_row(monitor, port, report.place, output.health_text(report.state), since, detail)
            monitor = ""
            port = ""
    return result


def health_filter(text: str) -> str:
    """Health as the API names it, also if it is given in the word that tables show: `down` is `exceptional`."""
    return next((value for value, name in output.HEALTH.items() if name == text.lower()), text)


def _settings(rows: Iterable[Json]) -> RenderableType:
    rows = [*rows]
    return Text(to_yaml(rows).rstrip() if rows else "all settings have their defaults: see docs/reference/documents.md")


def _channel_titles(bodies: Iterable[Json]) -> str:
    channels = (Channel.model_construct(**body) for body in bodies)  # a newer node may have further fields
    return ", ".join(one.title or one.url_env or one.url.partition(":")[0] for one in channels)


def _text(value: Json) -> str:
    if isinstance(value, list):
        return ", ".join(map(str, value))
    return "" if value is None else str(value)


FORMATS: Mapping[str, Callable[[Any], str | Text]] = {
    "ttl": output.format_seconds,
    "interval": output.format_seconds,
    "timeout": output.format_seconds,
    "records": lambda records: f"{len(records):,}",
    "state": output.state_text,
    "since": output.format_time,
    "expires": lambda at: output.format_time(at) if at else "",
    **dict.fromkeys(("starts", "ends"), lambda at: output.format_time(datetime.fromisoformat(at).timestamp())),
    "channels": _channel_titles,
}
"""How fields of documents are formatted, if not as text."""

COLUMNS: Mapping[str, Mapping[str, str]] = {
    "zone": {"zone": "name", "ttl": "ttl", "record sets": "records", "remark": "remark"},
    "monitor": {
        "monitor": "name",
        "protocol": "protocol",
        "port": "port",
        "interval": "interval",
        "timeout": "timeout",
        "failures until down": "evaluation_count",
        "remark": "remark",
    },
    "line": {"line": "name", "title": "title", "networks": "networks", "AS numbers": "asns"},
    "override": {
        "address": "name",
        "state": "state",
        "since": "since",
        "until": "expires",
        "by": "by",
        "reason": "reason",
    },
    "maintenance": {"address": "name", "starts": "starts", "ends": "ends", "by": "by", "reason": "reason"},
    "contact_group": {"contact group": "name", "channels": "channels", "remark": "remark"},
}
"""The titles of a table of documents, each with a field."""


def _documents(columns: Mapping[str, str], rows: Iterable[Json]) -> RenderableType:
    cells = ([FORMATS.get(field, _text)(row.get(field)) for field in columns.values()] for row in rows)
    return output.table(*columns, rows=cells)


TABLES: Mapping[str, Callable[[Any], RenderableType]] = {
    "access_domain": _access_domains,
    "pool": _pools,
    "address": _addresses,
    "place": _locations,
    "settings": _settings,
    **{kind: partial(_documents, columns) for kind, columns in COLUMNS.items()},
}
"""How the statuses of a kind are listed, or its documents if it has none."""
