"""Reads the incidents that this node has recorded, and the availability that follows from them."""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from itertools import islice

from trunkline.control.lookup import find_keys
from trunkline.documents.access_domain import AccessDomain
from trunkline.errors import NotFound, StoreUnreadable
from trunkline.impact.history.availability import WINDOW, availability_of
from trunkline.impact.history.failures import Failure
from trunkline.impact.history.summary import incident_of
from trunkline.impact.history.tracker import ID_FORMAT
from trunkline.node.events.incidents import IncidentRecord
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import LoggedIncident, NameAvailability
from trunkline.steering.choose import configured_lines

MAX_SPREAD = 60.0
"""Seconds by which two nodes may differ in when they detect the same incident."""

MAX_WRITES = 1000
"""The number of recent writes in which the creation of an access domain is searched."""


def list_incidents(
    record: IncidentRecord, *, name: str | None, since: float | None, until: float | None, limit: int
) -> tuple[LoggedIncident, ...]:
    """The incidents that lasted into the period; the one with the newest failure comes first. Call it in a thread."""
    now = time.time()
    gaps = record.gaps

    def matching() -> Iterator[LoggedIncident]:
        for failures in sorted(record.tracker.incidents(), key=lambda failures: -failures[-1].detected):
            is_wanted = _overlaps(failures, since or 0.0, math.inf if until is None else until)
            if is_wanted and (name is None or _concerns(failures, name)):
                yield from filter(None, [incident_of(failures, gaps, now)])

    return tuple(islice(matching(), limit))


def find_incident(record: IncidentRecord, id: str) -> LoggedIncident:
    """The incident with this ID, which may be that of another node. Raises NotFound. Call it in a thread."""
    failures = record.tracker.failures_of(id) or _detected_nearest(record, id)
    incident = incident_of(failures, record.gaps, time.time())
    if incident is None:
        raise NotFound(Reason("no_such_incident", id=id))
    return incident


async def name_availability(node: Node, text: str) -> NameAvailability:
    """The availability of the name of an access domain. Raises NotFound."""
    now = time.time()
    record = node.incidents
    config = node.stored
    keys = [key for key in find_keys(config, AccessDomain.kind, text) if key in config.access_domains]
    domains = [config.access_domains[key] for key in keys]
    if not domains:
        raise NotFound(Reason("not_found", kind="access domain", name=text))
    since = max(now - WINDOW, record.complete_since)
    since = min([await _created_after(node, domain, since) for domain in domains])
    lines = {line for domain in domains for line in configured_lines(domain, config)}
    name = domains[0].name
    return await asyncio.to_thread(
        lambda: availability_of(name, lines, record.tracker.incidents(), record.gaps, since, now)
    )


async def _created_after(node: Node, domain: AccessDomain, since: float) -> float:
    """When the access domain was created; `since` if it existed by then, or if the history cannot be read."""
    with suppress(StoreUnreadable):
        writes = await node.store.history(kind=domain.kind, key=domain.key, since=since, limit=MAX_WRITES)
        if writes and writes[-1].changes[0].before is None:
            return writes[-1].at
    return since


def _overlaps(failures: Sequence[Failure], since: float, until: float) -> bool:
    return any(
        failure.began.low <= until and (not failure.ended or failure.ended.high >= since) for failure in failures
    )


def _concerns(failures: Sequence[Failure], name: str) -> bool:
    return any(name in period.names for failure in failures for period in failure.interruptions)


def _detected_nearest(record: IncidentRecord, id: str) -> Sequence[Failure]:
    """The failures of the incident that this node detected at about the time in the ID; empty if there is none."""
    try:
        detected = datetime.strptime(id, ID_FORMAT).replace(tzinfo=UTC).timestamp()
    except ValueError:
        return ()

    def distance(failures: Sequence[Failure]) -> float:
        return abs(failures[0].detected - detected)

    near = [failures for failures in record.tracker.incidents() if distance(failures) <= MAX_SPREAD]
    return min(near, key=distance, default=())
