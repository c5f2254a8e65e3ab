"""How the documents of each kind are listed."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from operator import attrgetter
from typing import Any

from rich.console import Group, RenderableType
from rich.text import Text

from trunkline.cli import output
from trunkline.cli.hints import hint
from trunkline.cli.titles import location_title, name_of, sentence
from trunkline.client import Json
from trunkline.reasons.shell import shell_arguments
lazy from trunkline.cli.commands.export import to_yaml
lazy from trunkline.documents.contact_group import Channel
lazy from trunkline.documents.line_summary import merge_regions
lazy from trunkline.documents.maintenance import Maintenance
lazy from trunkline.documents.reading.newer import read_known_fields
lazy from trunkline.results.checks import LocationStatus
lazy from trunkline.results.status import AddressStatus, DomainStatus, OtherDrain, OverrideStatus, PoolStatus

URGENT_HEALTH = ("no page", "exceptional", "partly down", "ok_alert", "unchecked", "overloaded", "flapping")
"""The kinds of health with which an address is listed first, the worst first."""

MAX_DOMAINS_WITH_LINES = 20
"""A longer list of access domains has one row for each, and not one for each of its lines."""


def _with_team(name: str, team: str | None) -> str:
    """The name of an object, followed by its team if it has one."""
    return f"{name} (team {team})" if team else name


def _many_access_domains(rows: Iterable[DomainStatus]) -> RenderableType:
    """One row for each access domain, with the answers of all its lines."""
    result = output.table("access domain", "state", "answers", "reason")
    for row in rows:
        records = sorted({*line.answer for line in row.answers})
        answers = Text(output.first_names(records, limit=3)) if records else Text("records of the zone", "dim")
        reason = "" if row.health == "ok" and row.available else sentence(row.reason)
        result.add_row(_with_team(f"{row.name}/{row.type}", row.team), output.state_text(row.state), answers, reason)
    return Group(result, Text(f"  the answer for each line: {hint('trunkline show NAME')}", "dim"))


def _access_domains(rows: Sequence[DomainStatus]) -> RenderableType:
    if len(rows) > MAX_DOMAINS_WITH_LINES:
        return _many_access_domains(rows)
    result = output.table("access domain", "state", "line", "answer", "reason")
    for row in rows:
        name = _with_team(f"{row.name}/{row.type}", row.team)
        state = output.state_text(row.state)
        if not row.answers:
            result.add_row(name, state, "", Text("records of the zone", "dim"), row.because)
        reason_above = ""
        for answer, regions in merge_regions(row.answers, attrgetter("line"), attrgetter("answer", "because")):
            clients = str(regions or answer.line)
            reason = sentence(answer.reason)
            result.add_row(name, state, clients, ", ".join(answer.answer), output.ditto(reason, reason_above))
            name = ""  # only the first row of an access domain shows its name and state
            state = Text()
            reason_above = reason
    return result


def _pools(rows: Iterable[PoolStatus]) -> RenderableType:
    result = output.table("pool", "state", "health", "policy", "addresses", "reason")
    for row in rows:
        addresses = [name_of("address", name, in_pool=True) for name in row.addresses]
        active_address = name_of("address", row.on_duty or "", in_pool=True)
        policy = f"{row.policy}, {active_address} is active" if active_address else row.policy
        if row.sticky:
            policy += ", sticky"
        reason = "" if row.health == "ok" else sentence(row.reason)
        health = output.health_text("standby" if row.is_standby else row.health)
        name = _with_team(f"{row.name} ({row.site})" if row.site else row.name, row.team)
        result.add_row(name, _state(row), health, policy, ", ".join(addresses), reason)
    return result


def _addresses(rows: Iterable[AddressStatus]) -> RenderableType:
    result = output.table("address", "endpoint", "state", "health", output.time_column("since"), "reason")
    for row in sorted(rows, key=_urgency):
        since = max((task.since for task in row.tasks if task.since), default=None)
        time = output.time_cell(since) if since else ""
        health = _address_health(row)
        name = _with_team(name_of("address", row.name), row.team)
        address_state = output.state_text("held") if row.held else _state(row)
        result.add_row(name, row.endpoint, address_state, output.health_text(health), time, _address_reason(row))
        for line_status in row.lines:
            label = f"for {line_status.line}"
            state = output.state_text("available" if line_status.available else "unavailable")
            reason = output.reason_beside(line_status.health, line_status.because)
            reason = reason.removeprefix(f"{label}: ")  # the first column names the line already
            line_health = "unsteady" if line_status.unsteady else line_status.health
            result.add_row(f"  {label}", "", state, output.health_text(line_health), "", reason)
    return result


def _address_health(address: AddressStatus) -> str:
    """The health of an address, or else a state that matters more, such as "flapping" or "unchecked"."""
    if address.unsteady:
        return "unsteady"
    if address.reason.code == "page_fails":
        return "no page"
    if address.flapping:
        return "flapping"
    if address.lines:
        return "partly down"
    if address.overload and address.health in ("ok", "ok_no_monitor"):
        return "overloaded"
    if address.unchecked and address.health == "ok":
        return "unchecked"
    return "standby" if address.is_standby else address.health


def _urgency(address: AddressStatus) -> int:
    """The sort key that puts addresses with problems first, then those that an operator took out."""
    taken_out = len(URGENT_HEALTH)
    unremarkable = taken_out + 1
    if not address.enabled:
        return unremarkable
    health = "exceptional" if address.held or address.unsteady else _address_health(address)
    if health in URGENT_HEALTH:
        return URGENT_HEALTH.index(health)
    return unremarkable if address.available or address.is_standby else taken_out


def _address_reason(address: AddressStatus) -> str:
    differs_by_line = bool(address.lines)
    is_held_by_brake = address.held
    if differs_by_line and not is_held_by_brake:
        reasons = ["differs by line"]
    else:
        reasons = [output.reason_beside(address.health, address.because)]
    reasons = [*(str(note) for note in (address.flapping, address.overload) if note), *reasons]
    if address.check_warning:
        reasons.append("warning: passes with an unexpected response")
    if address.unsteady or any(line.unsteady for line in address.lines):
        end_now = f"trunkline override {shell_arguments(address.name)} up --for 3m --reason repaired"
        reasons.append(f"it returns two minutes after its last failures, or with `{end_now}`")
    if address.override:
        reasons += _override_details(address.override)
    return "; ".join(reason for reason in reasons if reason)


def _override_details(override: OverrideStatus) -> Iterator[str]:
    """Details of an override: when the address expires from caches, where it is still answered, and the end time."""
    if override.drained_at:
        yield f"expires from caches at {output.format_time(override.drained_at)}, later in browsers and some routers"
    if override.still_answered:
        yield f"still answered for {', '.join(override.still_answered)}"
    yield from (gap.because for gap in override.gaps)
    if override.expires:
        yield f"until {output.format_time(override.expires)}"
    if override.tag:
        yield f"tag {override.tag}"
    yield from map(describe_other_drain, override.others)


def describe_other_drain(drain: OtherDrain | OverrideStatus) -> str:
    """One of several drains of an address."""
    tag = f" with the tag {drain.tag}" if drain.tag else ""
    end = f" until {output.format_time(drain.expires)}" if drain.expires else ""
    return f"also drained by {drain.by}{tag}{end}: {drain.reason}"


def _state(row: AddressStatus | PoolStatus) -> Text:
    return output.availability_text(enabled=row.enabled, available=row.available)


def _locations(rows: Sequence[LocationStatus]) -> RenderableType:
    result = output.table(
        "location", "city", "carrier", "lines", "state", "address", "tasks", output.time_column("last report"), "remark"
    )
    for row in rows:
        state = output.state_text(_location_state(row))
        lines = ", ".join(row.lines)
        last_report = output.time_cell(row.heard)
        tasks = f"{row.tasks:,}"
        name = location_title(row.name, rows)
        result.add_row(name, row.city, row.carrier, lines, state, row.address, tasks, last_report, row.remark)
    return result


def _location_state(location: LocationStatus) -> str:
    if location.silent:
        return "silent"
    return "reporting" if location.tasks else "idle"


def resolved_hosts(address: AddressStatus) -> RenderableType:
    """The IP addresses of a flattened address for each type and line."""
    result = output.table("type", "line", "addresses", "ttl", "resolved at", output.time_column("time"))
    for host in address.hosts:
        ips = [f"{ip} (down)" if ip in host.left_out else ip for ip in host.ips]
        location = f"{host.location}, by client subnet {host.subnet}".rstrip() if host.by_subnet else host.location
        time = output.time_cell(host.resolved) if host.resolved else ""
        ttl = output.format_seconds(host.ttl)
        if host.stale:
            time += " (stale)"
        result.add_row(host.type, host.line, ", ".join(ips) or "none", ttl, location, time)
    return result


def results_by_location(address: AddressStatus) -> RenderableType:
    """The last result of each check of an address at each location."""
    result = output.table("monitor", "port", "location", "state", output.time_column("since"), "result")
    for task in address.tasks:
        monitor = f"{task.monitor} at {task.endpoint}" if task.endpoint else task.monitor
        port = str(task.port or "")
        if not task.places:
            result.add_row(monitor, port, "", output.health_text(task.state), "", task.detail)
        for report in task.places:
            since = output.time_cell(report.since) if report.since else ""
            detail = report.detail if report.result is report.reason else str(report.result)
            state = "unsteady" if report.unsteady and report.state == "ok" else report.state
            if not report.counts:
                detail += "; does not count now"
            location = location_title(report.place, task.places)
            result.add_row(monitor, port, location, output.health_text(state), since, detail)
            monitor = ""  # only the first row of a task shows its monitor and port
            port = ""
    return result


def health_filter(text: str) -> str:
    """The API's health value for a word that tables show: `down` is `exceptional`. Other texts stay as they are."""
    for api_value, word in output.HEALTH.items():
        if word == text.lower():
            return api_value
    return text


def _settings(rows: Iterable[Json]) -> RenderableType:
    rows = list(rows)
    if not rows:
        return Text("all settings have their defaults: see docs/reference/documents.md")
    return Text(to_yaml(rows).rstrip())


def _channel_titles(bodies: Iterable[Json]) -> str:
    titles = []
    for body in bodies:
        channel = Channel.model_construct(**body)  # not validated, because a newer node may have further fields
        scheme = channel.url.partition(":")[0]
        titles.append(channel.title or channel.url_env or scheme)
    return ", ".join(titles)


def _maintenance(rows: Iterable[Json]) -> RenderableType:
    """Planned maintenance. A series has the times of its next occurrence."""
    result = output.table(
        "address", output.time_column("starts"), output.time_column("ends"), "repeats", "by", "reason"
    )
    for row in rows:
        planned = read_known_fields(Maintenance, row)
        starts, ends = map(output.time_cell, planned.upcoming)
        repeats = f"{planned.repeat}, {planned.time_zone}" if planned.repeat else ""
        result.add_row(name_of("address", planned.name), starts, ends, repeats, planned.by, planned.reason)
    return result


def _text(value: Json) -> str:
    if isinstance(value, list):
        return ", ".join(map(str, value))
    return "" if value is None else str(value)


FORMATS: Mapping[str, Callable[[Any], str | Text]] = {
    "ttl": output.format_seconds,
    "interval": output.format_seconds,
    "timeout": output.format_seconds,
    "retry_interval": output.format_seconds,
    "records": lambda records: f"{len(records):,}",
    "state": output.state_text,
    "since": output.time_cell,
    "expires": lambda at: output.time_cell(at) if at else "",
    "channels": _channel_titles,
}
"""Formatting functions by the name of a field. Other fields are shown as plain text."""

TIME_FIELDS = ("since", "expires")

COLUMNS: Mapping[str, Mapping[str, str]] = {
    "zone": {"zone": "name", "ttl": "ttl", "record sets": "records", "remark": "remark"},
    "monitor": {
        "monitor": "name",
        "protocol": "protocol",
        "port": "port",
        "interval": "interval",
        "timeout": "timeout",
        "failures until down": "evaluation_count",
        "retry after": "retry_interval",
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
    "silence": {"address": "name", "since": "since", "until": "expires", "by": "by", "reason": "reason"},
    "contact_group": {"contact group": "name", "channels": "channels", "remark": "remark"},
    "team": {"team": "name", "names": "names", "variables": "variables", "remark": "remark"},
}
"""For each kind without a status: the title of each column, and the field that it shows."""


def _documents(kind: str, columns: Mapping[str, str], rows: Iterable[Json]) -> RenderableType:
    titles = [output.time_column(title) if field in TIME_FIELDS else title for title, field in columns.items()]
    result = output.table(*titles)
    for row in rows:
        values = {**row, "name": _with_team(name_of(kind, row["name"]), row.get("team"))}
        result.add_row(*(_cell(field, values.get(field)) for field in columns.values()))
    return result


def _cell(field: str, value: Json) -> str | Text:
    format_value = FORMATS.get(field, _text)
    return format_value(value)


TABLES: Mapping[str, Callable[[Any], RenderableType]] = {
    "access_domain": _access_domains,
    "pool": _pools,
    "address": _addresses,
    "maintenance": _maintenance,
    "place": _locations,
    "settings": _settings,
    **{kind: partial(_documents, kind, columns) for kind, columns in COLUMNS.items()},
}
"""The function that makes the table of each kind. It takes statuses if the kind has them, and otherwise documents."""
