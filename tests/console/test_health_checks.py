"""The cells, filters and latencies of the health grid."""

from dataclasses import replace
from datetime import UTC

import pytest

from trunkline.console.health import (
    latencies,
    location_names,
    milliseconds,
    periods,
    unsteady_note,
    worst_result,
)
from trunkline.console.i18n import Translator
from trunkline.console.parts.state import state_of
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import Check, CheckedTask, LocationStatus, TaskState
from trunkline.results.logs import LoggedStatus
from trunkline.results.status import AddressStatus, LocationReport, TaskStatus


def report(location: str, state: str, since: float | None = 1.0) -> LocationReport:
    return LocationReport(location, state, "", text(""), since, counts=True)


def row(name: str, *reports: LocationReport) -> AddressStatus:
    tasks = tuple(
        TaskStatus("web", None, report.state, "", text(""), report.since, stale=False, places=(report,))
        for report in reports
    )
    return AddressStatus(name, "192.0.2.1", True, "ok", True, "", text(""), tasks)


@pytest.mark.parametrize(
    ("reports", "shown"),
    [
        ([report("a", "ok", 5.0)], ("ok", 5.0)),
        ([report("a", "ok", 9.0), report("a", "alert", 5.0)], ("down", 5.0)),
        ([report("a", "no_data", None), report("a", "ok", 5.0)], ("unknown", None)),
        ([replace(report("a", "ok", 5.0), counts=False)], ("unknown", 5.0)),
        ([replace(report("a", "alert", 5.0), counts=False)], ("down", 5.0)),
        ([replace(report("a", "ok", 5.0), last_failed=True), report("a", "ok", 5.0)], ("partly", None)),
        ([replace(report("a", "ok", 5.0), unsteady=True), report("a", "alert", 7.0)], ("down", 7.0)),
        ([report("b", "alert")], None),
    ],
)
def test_a_cell_shows_the_worst_state_at_a_location_and_its_start(
    reports: list[LocationReport], shown: tuple[str, float | None] | None
) -> None:
    cell = worst_result(row("one", *reports), "a")
    assert (cell and (cell.state.code, cell.since)) == shown


def test_an_unsteady_address_has_its_share_of_failed_checks_and_the_time_of_its_return() -> None:
    half_dead = replace(report("a", "ok", 5.0), checks=40, failed=18, unsteady=True, returns_at=3600.0)
    address = replace(row("one", half_dead), health="exceptional", available=False, unsteady=True)
    cell = worst_result(address, "a")
    assert cell
    assert (state_of(address).label, cell.state.label, cell.failed_share) == ("Unsteady", "Unsteady", 0.45)
    assert unsteady_note(Translator("en", UTC), address) == "Users return at 01:00:00 at the earliest."
    assert unsteady_note(Translator(), row("one", report("a", "alert", 5.0))) == ""


def test_locations_with_tasks_or_reports_are_shown() -> None:
    locations = [
        LocationStatus(name, "", "", "", here=False, tasks=tasks, heard=None, silent=False)
        for name, tasks in (("idle", 0), ("here", 0), ("paris", 1))
    ]
    assert location_names(locations, [row("one", report("here", "ok")), row("two", report("deleted", "ok"))]) == (
        "here",
        "paris",
    )


def test_the_latency_of_a_cell_is_that_of_its_slowest_answered_check() -> None:
    def task(address: str, *latencies: float | None) -> CheckedTask:
        return CheckedTask(
            address, "web", None, "here", tuple(Check(0.0, latency, TaskState.OK) for latency in latencies)
        )

    assert latencies([task("a", 0.1), task("a", 0.3), task("a"), task("b", None)]) == {("a", "here"): 0.3}


def test_each_status_lasts_until_the_next_one_and_the_latest_until_now() -> None:
    log = [
        LoggedStatus(1, at, "address", "a", health, available=True, enabled=True, because="", reason=text(""))
        for at, health in ((30.0, "ok"), (10.0, "exceptional"))
    ]
    assert [(period.state.code, period.start, period.end) for period in periods(Translator(), log, 40.0)] == [
        ("ok", 30.0, 40.0),
        ("down", 10.0, 30.0),
    ]


@pytest.mark.parametrize(("seconds", "shown"), [(None, ""), (0.0034, "3.4 ms"), (0.12, "120 ms"), (1.5, "1,500 ms")])
def test_latency_is_shown_in_milliseconds(seconds: float | None, shown: str) -> None:
    assert milliseconds(seconds) == shown


def test_a_period_in_which_an_address_could_not_be_checked_is_not_shown_as_up() -> None:
    reason = Reason("cannot_check", cause=Reason("may_not_ping"))
    entry = LoggedStatus(1, 10.0, "address", "a", "ok", available=True, enabled=True, because="", reason=reason)
    assert [period.state.label for period in periods(Translator(), [entry], 40.0)] == ["Unchecked"]
