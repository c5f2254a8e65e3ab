"""Finds what alerts say about the state of a node: what clients get instead, and where the load moves."""

import time
from collections.abc import Collection, Mapping, Set

from trunkline.alerts.impacts import Situation
from trunkline.health.by_line import lines_of_location
from trunkline.health.observation import Report
from trunkline.health.web.name_faults import NameFaults
from trunkline.health.web.site_survey import fault_in_passes
from trunkline.impact.analyses import object_problems_of, outages_of
from trunkline.impact.history.partial import fails_where_up
from trunkline.impact.load.moved_load import MovedLoad, moved_load
from trunkline.impact.problems.object_problems import find_effects
from trunkline.impact.problems.server_problems import critical_addresses
from trunkline.node.answers.publisher import Publisher
from trunkline.node.loops.overload import OverloadWatch
from trunkline.node.monitoring.health_checks import HealthChecks
from trunkline.node.traffic.query_sum import QuerySum
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

VOTE_TIME = 60.0
"""Seconds for which a location that finds a server down may just be the first. After that, it has been outvoted."""


def live_situation(
    publisher: Publisher, checks: HealthChecks, queries: QuerySum, overload: OverloadWatch, faults: NameFaults
) -> Situation:
    """A Situation whose functions read the current state of these parts of the node on every call."""

    def effects(addresses: Collection[str]) -> Mapping[str, Reason]:
        published = publisher.published
        return find_effects(published.compiled, published.availability, addresses)

    def find_critical_addresses() -> Set[str]:
        published = publisher.published
        return critical_addresses(outages_of(published), object_problems_of(published))

    def find_moved_load(failed: Collection[str]) -> MovedLoad:
        published = publisher.published
        counted = queries.read()
        table = published.compiler.table
        return moved_load(counted.counts, counted.seconds, published.compiled, published.availability, table, failed)

    def is_reached(name: str, line: str) -> bool:
        """Whether a location on the line has a current, successful result for the address."""
        config = publisher.compiled.config
        if name not in config.addresses:
            return False
        successes = (report for report in checks.counted_reports(name, config) if report.state is TaskState.OK)
        return any(line in lines_of_location(report.place, config) for report in successes)

    def is_in_doubt(name: str) -> bool:
        config = publisher.compiled.config
        if name not in config.addresses:
            return False
        is_decided_by_line = publisher.current.addresses[name].is_split
        reports = checks.counted_reports(name, config)
        return any(_is_undecided(report) or (_is_new_failure(report) and not is_decided_by_line) for report in reports)

    def fails_elsewhere(name: str) -> bool:
        config = publisher.compiled.config
        return name in config.addresses and fails_where_up(checks.counted_reports(name, config))

    def site_fault(name: str) -> Reason | None:
        config = publisher.compiled.config
        reports = checks.counted_reports(name, config) if name in config.addresses else ()
        return fault_in_passes(reports, config, faults)

    return Situation(
        site_fault=site_fault,
        is_suspected=lambda keys: faults.is_suspected(keys, time.monotonic()),
        effects=effects,
        overloads=overload.overloads,
        is_reached=is_reached,
        is_in_doubt=is_in_doubt,
        fails_elsewhere=fails_elsewhere,
        moved_load=find_moved_load,
        critical_addresses=find_critical_addresses,
    )


def _is_undecided(report: Report) -> bool:
    return report.state is TaskState.OK and report.steadiness.last_failed


def _is_new_failure(report: Report) -> bool:
    return report.state is TaskState.ALERT and time.time() - report.since < VOTE_TIME
