"""The preview of planned maintenance, which the command line and the console share."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import islice
from typing import TYPE_CHECKING, NamedTuple

from trunkline.client.documents import DocumentClient
from trunkline.documents.drains.drain_tags import SITE_TAG, given_tag

if TYPE_CHECKING:
    from trunkline.client import Client
    from trunkline.documents.maintenance import Maintenance, Occurrence
    from trunkline.results.documents import Plan


COMPARED_OCCURRENCES = 370
"""How many occurrences of a series are checked for an overlap with other maintenance: a year, for a daily series."""


class DrainPreview(NamedTuple):
    """What a drain would change with the present health and traffic."""

    plan: Plan
    overlapping: tuple[str, ...] = ()
    """Other addresses that count as drained in the plan, because their maintenance is at the same time."""


def preview_drain(client: DocumentClient, names: Collection[str], schedule: Maintenance | None = None) -> DrainPreview:
    """The preview of a drain of these addresses: now, or at the times of `schedule`."""
    from trunkline.documents.pool import Override  # slow to import

    overlapping: list[Maintenance] = []
    if schedule:
        occurrences = list(islice(schedule.occurrences(client.node_time()), COMPARED_OCCURRENCES))
        others = [planned for planned in planned_maintenance(client) if planned.name not in names]
        overlapping = [planned for planned in others if _overlaps(planned, occurrences)]
    drains = [Override(name=name, state="drain", reason="…") for name in names]
    # By its reason the node recognises a drain that is only assumed, and so may be another team's.
    assumed = [Override(name=planned.name, state="drain", reason=planned.reason) for planned in overlapping]
    plan = client.plan([*drains, *assumed])
    if plan.harm and assumed and _harmed(plan) == _harmed(client.plan(assumed)):
        plan = replace(plan, harm=None)  # the other work does that harm alone
    return DrainPreview(plan, tuple(planned.name for planned in overlapping))


def _harmed(plan: Plan) -> list[tuple[object, ...]]:
    if plan.harm is None:
        return []
    return [(plan.harm.digest, group.effect, group.count, group.partly, group.lines) for group in plan.harm.groups]


def drain_of_site(client: Client, names: Sequence[str]) -> tuple[list[str], str | None]:
    """The addresses and tag of what putting a site back ends: its own drain, or else the newest if all are out."""
    overrides = {row.name: row.override for row in client.address_statuses(names) if row.override}
    tags = {tag for drain in overrides.values() for tag in (drain.tag, *(other.tag for other in drain.others))}
    if SITE_TAG in tags or len(overrides) < len(names):
        return list(names), SITE_TAG
    newest = max(overrides.values(), key=lambda override: override.since)
    return [name for name in names if overrides[name].reason == newest.reason], given_tag(newest.tag)


def planned_maintenance(client: DocumentClient) -> list[Maintenance]:
    """All planned maintenance. Fields that only a newer node knows are ignored."""
    from trunkline.documents.maintenance import Maintenance  # slow to import
    from trunkline.documents.reading.newer import read_known_fields

    return [read_known_fields(Maintenance, body) for body in client.list(Maintenance.kind).body]


def _overlaps(planned: Maintenance, occurrences: Sequence[Occurrence]) -> bool:
    for occurrence in occurrences:
        nearest = next(planned.occurrences(occurrence.starts), None)
        if nearest is None:
            return False
        if nearest.starts < occurrence.ends:
            return True
    return False
