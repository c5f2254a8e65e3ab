"""Reads the incidents that this node has recorded, and the availability that follows from them."""

import asyncio
import math
import time
from collections.abc import Iterator
from contextlib import suppress
from datetime import UTC, datetime
from functools import reduce
from itertools import islice

from trunkline.control.lookup import find_keys
from trunkline.documents.access_domain import AccessDomain
from trunkline.errors import BadRequest, NotFound, StoreUnreadable
from trunkline.impact.history.availability import WINDOW, UnknownTime, availability_of
from trunkline.impact.history.grouping import ID_FORMAT
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.planned import with_planned_time
from trunkline.impact.history.summary import described
from trunkline.impact.history.timelines import common_spans
from trunkline.impact.problems.effects import ANY
from trunkline.node.alerting.gaps import watched_lines
from trunkline.node.alerting.incidents import IncidentRecord
from trunkline.node.loops.disabled_times import Past, past_of
from trunkline.node.node import Node
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import LoggedIncident, NameAvailability, RecordExtent
from trunkline.steering.choose import configured_lines

MAX_SPREAD = 60.0
"""Seconds by which two nodes may differ in when they detect the same incident."""


def list_incidents(
    record: IncidentRecord, *, name: str | None, since: float | None, until: float | None, limit: int
) -> tuple[LoggedIncident, ...]:
    """The incidents that lasted into the period; the one with the newest failure comes first. Call it in a thread."""
    now = time.time()
    gaps = record.gaps
    naming = record.naming()
    planned = record.planned_times()

    def matching() -> Iterator[LoggedIncident]:
        for incident in sorted(record.tracker.incidents.all(), key=lambda incident: -incident.failures[-1].detected):
            is_wanted = _overlaps(incident, since or 0.0, math.inf if until is None else until)
            if is_wanted and (name is None or any(name in period.names for period in incident.interruptions)):
                logged = described(incident, gaps, now, naming)
                yield from [with_planned_time(logged, incident, planned, now)] if logged else ()

    return tuple(islice(matching(), limit))


def find_incident(record: IncidentRecord, id: str) -> LoggedIncident:
    """The incident with this ID, which may be that of another node. Raises NotFound. Call it in a thread."""
    incident = record.find(id)
    if incident is None or not incident.interruptions:
        incident = _detected_nearest(record, id)
    if incident and (logged := record.describe(incident)):
        return logged
    raise NotFound(Reason("no_such_incident", id=id))


async def name_availability(
    node: Node, text: str, since: float | None = None, until: float | None = None
) -> NameAvailability:
    """The availability of an access domain, by its name or the one that users type. Raises NotFound.

    Without `since`, the period begins no earlier than the node's record. A chosen one can, and that time is unknown.
    """
    now = time.time()
    record = node.alerting.incidents
    config = node.stored
    keys = find_keys(config, AccessDomain.kind, text)
    domains = [config.access_domains[key] for key in keys if key in config.access_domains]
    if not domains:
        raise NotFound(Reason("not_found", kind="access domain", name=text))
    end = now if until is None else min(until, now)
    if since is not None and since >= end:
        raise BadRequest(Reason("period_is_empty"))
    if since is None:
        recorded = record.complete_since(now)
        since = max(end - WINDOW, recorded) if recorded <= end else end - WINDOW
    pasts = [await _past(node, domain, since) for domain in domains]
    created = min(past.created or since for past in pasts)
    disabled = reduce(common_spans, ([(created, past.created or since), *past.disabled] for past in pasts))
    period = (created if created <= end else since), end
    pools = [config.pools[pool] for domain in domains for pool in domain.settings.pool_names]
    addresses = {member.address for pool in pools for member in pool.addresses}
    unknown = [*record.unknown_times(now, addresses), UnknownTime(ANY, -math.inf, created if created <= now else since)]
    lines = {line for domain in domains for line in configured_lines(domain, config)}
    lines -= node.line_tables.current.table.unknown_states - config.lines.keys()
    incidents = record.tracker.incidents.all()
    silences = record.planned_times().get(domains[0].name, ())
    return await asyncio.to_thread(
        lambda: availability_of(
            domains[0].name, lines, incidents, unknown, period, now, watched_lines(config), disabled, silences
        )
    )


def record_extent(node: Node) -> RecordExtent:
    """Since when this node has recorded incidents, and which nodes may have earlier ones."""
    now = time.time()
    config = node.stored
    since = node.alerting.incidents.complete_since(now)
    has_expired = since <= now - (config.settings.retention.switch_days - 1) * DAY
    others = (other for other in config.nodes.values() if other.name != node.place)
    joined = config.nodes[node.place].joined if node.place in config.nodes else since + MAX_SPREAD
    latest = min(max(since, joined), since + MAX_SPREAD)
    older = sorted(other.name for other in others if other.joined <= latest)
    return RecordExtent(since, () if has_expired else tuple(older))


async def _past(node: Node, domain: AccessDomain, since: float) -> Past:
    with suppress(StoreUnreadable):
        return await past_of(domain, node.store, since)
    return Past(None, [])


def _overlaps(incident: Incident, since: float, until: float) -> bool:
    return any(
        failure.began.low <= until and (not failure.ended or failure.ended.high >= since)
        for failure in incident.failures
    )


def _detected_nearest(record: IncidentRecord, id: str) -> Incident | None:
    """The incident that this node detected at about the time in the ID."""
    try:
        detected = datetime.strptime(id, ID_FORMAT).replace(tzinfo=UTC).timestamp()
    except ValueError:
        return None

    def distance(incident: Incident) -> float:
        return abs(incident.detected - detected)

    near = [other for other in record.tracker.incidents.all() if distance(other) <= MAX_SPREAD and other.interruptions]
    return min(near, key=distance, default=None)
