"""Tells from the status of an address whether it fails, and for which lines and IP addresses."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from trunkline.documents.active_members import active_member
from trunkline.documents.config import Config
from trunkline.documents.line_names import lines_in
from trunkline.health.by_line import main_lines
from trunkline.health.status import Health, Rank, Status
from trunkline.lines.catalogue import DEFAULT, chain
from trunkline.snapshot.state import EngineState

Statuses = Mapping[str, Status]
"""The status of addresses by name."""


class Part(NamedTuple):
    """An address as the users on a line see it. With an `ip`, only that IP address of a flattened host."""

    line: str
    ip: str = ""


def is_failing(name: str, state: EngineState) -> bool:
    """Whether an address is in use, and the checks find it down at least for one line, record type or IP address."""
    status = state.current.addresses.get(name)
    return (
        status is not None and status.health is not Health.OK and has_failure(status) and is_in_use(name, state.config)
    )


def is_kept(name: str, state: EngineState) -> bool:
    """Whether a failing address may be in answers: the brake or an operator keeps it, or it is only unsteady."""
    is_held = state.held is not None and name in state.held.statuses
    return (
        is_held
        or _is_active_member(name, state)
        or state.current.addresses[name].is_unsteady_somewhere
        or _is_kept_by_operator(state.availability.addresses.get(name))
    )


def _is_active_member(name: str, state: EngineState) -> bool:
    """A non-preemptive list gives all users the same member, even if it is down for some lines."""
    if not state.current.addresses[name].is_split:
        return False
    config = state.config
    for pool in config.pools_of_address.get(name, ()):
        domains = (config.access_domains[key] for key in config.domains_of_pool.get(pool, ()))
        if active_member(config.pools[pool], config) == name:
            return True
        if any(active_member(domain, config) == pool for domain in domains):
            return True
    return False


def cut_lines(status: Status) -> tuple[str, ...]:
    """The carriers or regions that cannot reach an address which others reach."""
    return main_lines([line for line in status.down_lines if line != DEFAULT]) if status.is_split else ()


def is_worse(before: Status | None, now: Status) -> bool:
    """Whether an address that fails now has begun to fail, or fails for further lines or IP addresses."""
    return before is not now and (before is None or not has_failure(before) or bool(further_parts(before, now)))


def further_parts(before: Status | None, now: Status) -> frozenset[Part]:
    """What has begun to fail of an address that failed in part before. Empty if it did not."""
    if before is None or not has_failure(before):
        return frozenset()
    statuses = [before, now, *(of_ip for _, of_ip in (*before.down_ips, *now.down_ips))]
    lines = {DEFAULT, *(code for status in statuses for code, _ in status.lines)}
    parts = (Part(line, ip) for line in lines for ip in ("", *dict(now.down_ips)))
    return frozenset(part for part in parts if fails_in(now, part) and not fails_in(before, part))


def fails_in(status: Status, part: Part) -> bool:
    """Whether this part of an address is down."""
    of_part = dict(status.down_ips).get(part.ip) if part.ip else status
    return of_part is not None and is_down_for(of_part, chain(*lines_in(part.line)))


def has_relapsed(before: Status | None, now: Status) -> bool:
    """Whether an address that was sidelined while it passed its checks, and so may have had users, fails again."""
    if before is None or not before.tolerated:
        return False
    passing = now.tolerating(Rank.PASSING)
    return has_failure(passing) and is_worse(before.tolerating(Rank.PASSING), passing)


def has_failure(status: Status) -> bool:
    is_down_for_line = status.lines and status.down_lines  # few have lines, and this runs for every address
    return status.health is Health.EXCEPTIONAL or bool(is_down_for_line or status.down_ips or status.types)


def is_in_use(address: str, config: Config) -> bool:
    """Whether an address is enabled, and in a pool of some name."""
    pools = config.pools_of_address.get(address, ())
    return config.addresses[address].enabled and any(pool in config.domains_of_pool for pool in pools)


def is_down_for(status: Status, client: Sequence[str]) -> bool:
    return status.on(client).health is Health.EXCEPTIONAL


def _is_kept_by_operator(status: Status | None) -> bool:
    statuses = [status, *(on_line for _, on_line in status.lines)] if status else []
    return any(on_line.available and on_line.health is Health.EXCEPTIONAL for on_line in statuses)
