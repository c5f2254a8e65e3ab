"""Records with `dynamic` or the older `geo`: reads their settings, and adds what they mean to the conversion."""

from collections.abc import Iterator, Sequence
from typing import Any

from trunkline.importers.answers import Check, Group, Server, Steering, by_line
from trunkline.importers.conversion import Conversion
from trunkline.importers.octodns.dynamic import LAST_RESORT, DynamicRecord, Subnets, convert
from trunkline.importers.octodns.values import host_name
from trunkline.importers.settings import Settings, Unusable
from trunkline.lines.catalogue import find_line

STEERED_TYPES = ("A", "AAAA", "ALIAS", "CNAME")

ROUTE53_TIMING = {"request_interval": "interval", "failure_threshold": "evaluation_count"}
"""Options of the provider for Route 53, with the fields of a monitor that mean the same."""


def is_steered(record: Settings, type: str) -> bool:
    """Whether the answers of the record depend on the client's location or on health."""
    return type in STEERED_TYPES and bool(record.peek("dynamic") or record.peek("geo"))


def read_steering(name: str, record: Settings, values: Sequence[str], conversion: Conversion) -> Steering:
    """How a record chooses its answers. Raises ValueError if its pools and rules are invalid."""
    meaning = convert(name, _data(record, values))
    for loss in meaning.losses:
        conversion.differs(name, f"{loss.setting}: {loss.effect}", loss.remedy)
    if meaning.unreachable:
        conversion.note(name, f"left out, because an earlier rule matches first: {', '.join(meaning.unreachable)}")
    checks = _checks(name, record, meaning, conversion)
    chains = {}
    for line, pool_names in meaning.chains.items():
        if isinstance(line, Subnets):
            code = conversion.line(f"subnets of {pool_names[0]}", line.networks)
        elif find_line(line):
            code = line
        else:
            conversion.differs(name, f"left out: the answer for {line}, which is no built-in line", "add it by hand")
            continue
        chains[code] = list(_groups(name, pool_names, meaning, checks, conversion))
    return Steering(by_line(chains), "source_nearest")


def _data(record: Settings, values: Sequence[str]) -> dict[str, Any]:
    """The settings that steer, with the types that they must have."""
    if not values:
        raise Unusable("it has no value")
    options = record.child("octodns")
    lines = options.child("trunkline").child("lines")
    pool_by_line = {line: lines.text(line) for line in lines.keys()}  # noqa: SIM118  # Settings is no mapping
    healthcheck = _healthcheck(options.child("healthcheck"))
    data = {"values": values, "octodns": {"healthcheck": healthcheck, "trunkline": {"lines": pool_by_line}}}
    if not record.peek("dynamic"):
        geo = record.child("geo")
        return data | {"geo": {code: geo.texts(code) for code in geo.keys()}}  # noqa: SIM118
    dynamic = record.child("dynamic")
    pools = {name: _pool(pool) for name, pool in dynamic.named_children("pools").items()}
    rules = [_rule(rule) for rule in dynamic.children("rules")]
    if not rules:
        raise Unusable("`dynamic` has no rules")
    return data | {"dynamic": {"pools": pools, "rules": rules}}


def _pool(pool: Settings) -> dict[str, Any]:
    values: list[dict[str, Any]] = [
        {
            "value": host_name(value.text("value")),
            "weight": value.number("weight", 1),
            "status": value.choice("status", ("obey", "up", "down"), "obey"),
        }
        for value in pool.children("values")
    ]
    if any(value["weight"] < 1 for value in values):
        raise Unusable("a weight is below 1")
    return {"values": values, "fallback": pool.text("fallback", None)}


def _rule(rule: Settings) -> dict[str, Any]:
    return {"pool": rule.text("pool"), "geos": rule.texts("geos"), "subnets": rule.texts("subnets")}


def _healthcheck(healthcheck: Settings) -> dict[str, Any]:
    """The settings that a health check sets explicitly. `host: null` is kept, because it differs from no `host`."""
    data: dict[str, Any] = {key: healthcheck.text(key, None) for key in ("host", "path", "protocol")}
    data["port"] = healthcheck.number("port", None)
    has_host = "host" in healthcheck.keys()  # noqa: SIM118
    return {key: value for key, value in data.items() if value is not None or (key == "host" and has_host)}


def _checks(name: str, record: Settings, meaning: DynamicRecord, conversion: Conversion) -> tuple[Check, ...]:
    options = record.child("octodns").child("route53").child("healthcheck")
    timing = {field: options.number(key) for key, field in ROUTE53_TIMING.items() if key in options}
    monitor = meaning.monitor
    if monitor is None:
        return ()
    host_or_port = monitor.get("host") or monitor.get("port", "")
    label = f"{monitor['protocol']} {host_or_port}".strip()
    try:
        return (conversion.check({"name": label, **monitor, **timing}),)
    except ValueError as error:
        conversion.differs(name, f"its servers are not checked, because {error}", "give them a monitor")
        return ()


def _groups(
    name: str, pool_names: Sequence[str], meaning: DynamicRecord, checks: tuple[Check, ...], conversion: Conversion
) -> Iterator[Group]:
    """The pools of a line, up to the first that is always available."""
    for pool_name in pool_names:
        pool = meaning.pools[pool_name]
        is_last = pool_name == LAST_RESORT
        servers = []
        for member in pool.members:
            if member.status == "down":
                conversion.note(name, f"{member.endpoint} has `status: down`: left out")
            else:
                member_checks = checks if member.status == "obey" else ()
                servers.append(Server(member.endpoint, member.weight, member_checks, is_last_standby=is_last))
        if servers:
            yield Group(tuple(servers), policy=pool.policy)
        if any(member.status == "up" for member in pool.members) and not conversion.default_check:
            return
