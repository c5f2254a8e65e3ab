"""From reports to verdicts, and to the addresses whose status may change."""

from dataclasses import replace

from tests.support import given
from trunkline.health.health_state import ExpectedTask, HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.steadiness import Steadiness
from trunkline.health.verdict import Verdict
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState

LEFT = Task("left", "web", 80)
RIGHT = Task("right", "web", 80)


HERE = ExpectedTask(given.voting("here"))


def report(
    task: Task,
    state: TaskState,
    detail: str = "",
    *,
    location: str = "here",
    unable: bool = False,
    checked: float = 0.0,
) -> Report:
    return Report(task, location, state, text(detail), since=1.0, expires=9.0, unable=unable, checked=checked)


def run_at(*locations: str, rate: int = 50, here: bool = True) -> ExpectedTask:
    return ExpectedTask(given.voting(*locations, failure_rate=rate), here)


def expecting(*tasks: Task) -> HealthState:
    health_state = HealthState()
    health_state.expect(dict.fromkeys(tasks, HERE), 1.0)
    return health_state


def test_an_address_changes_when_one_of_its_verdicts_does() -> None:
    health_state = expecting(LEFT, RIGHT)
    assert health_state.add_reports([report(LEFT, TaskState.ALERT), report(RIGHT, TaskState.NO_DATA)], 2.0) == {"left"}
    assert health_state.add_reports([report(LEFT, TaskState.ALERT, "again")], 3.0) == set()
    assert health_state.pending == {RIGHT}


def test_an_up_whose_last_check_failed_brings_no_server_back() -> None:
    health_state = expecting(LEFT)
    health_state.add_reports([report(LEFT, TaskState.ALERT)], 0)
    assert not health_state.add_reports([replace(report(LEFT, TaskState.OK), steadiness=Steadiness(results=0b101))], 0)
    assert health_state.add_reports([replace(report(LEFT, TaskState.OK), steadiness=Steadiness(results=0b1010))], 0)


def test_a_server_that_is_down_stays_down_until_checks_of_its_new_endpoint_have_a_result() -> None:
    health_state = expecting(LEFT)
    health_state.add_reports([report(LEFT, TaskState.ALERT, "refused")], 2.0)
    assert health_state.add_reports([report(LEFT, TaskState.NO_DATA, "expired")], 3.0) == set()
    assert health_state.verdicts[LEFT] == Verdict(TaskState.ALERT, text("refused"))
    assert health_state.add_reports([report(LEFT, TaskState.ALERT, "expired")], 4.0) == set()
    assert health_state.add_reports([report(LEFT, TaskState.OK)], 5.0) == {"left"}


def test_an_address_that_is_down_changes_when_its_checks_fail_in_another_way() -> None:
    health_state = expecting(LEFT)
    refused = Reason("refused")
    failing = report(LEFT, TaskState.ALERT)
    assert health_state.add_reports([replace(failing, reason=refused)], 2.0) == {"left"}
    assert health_state.add_reports([replace(failing, reason=Reason("no_answer", seconds=2))], 3.0) == {"left"}
    assert health_state.add_reports([replace(failing, reason=Reason("no_answer", seconds=3))], 4.0) == set()
    for status in (500, 503):
        response = Reason("http_status", status=status, threshold=500)
        assert health_state.add_reports([replace(failing, reason=response)], 5.0) == {"left"}


def test_a_report_on_an_unexpected_task_is_ignored() -> None:
    health_state = expecting(LEFT)
    assert health_state.add_reports([report(RIGHT, TaskState.ALERT)], 2.0) == set()
    assert (health_state.verdicts, health_state.reports) == ({}, {})


def test_tasks_that_are_no_longer_expected_are_removed_and_returned() -> None:
    health_state = expecting(LEFT, RIGHT)
    health_state.add_reports([report(LEFT, TaskState.OK)], 2.0)
    assert health_state.expect({RIGHT: HERE}, 3.0) == ({LEFT}, set())
    assert (health_state.verdicts, health_state.reports, health_state.pending) == ({}, {}, {RIGHT})


def test_the_verdict_is_kept_when_a_monitor_changes_its_port() -> None:
    health_state = expecting(LEFT, RIGHT)
    moved = Task("left", "web", 8080)
    health_state.add_reports([report(LEFT, TaskState.ALERT), report(RIGHT, TaskState.OK)], 2.0)
    assert health_state.expect({moved: HERE, RIGHT: HERE}, 3.0) == ({LEFT}, set())
    assert {task: verdict.state for task, verdict in health_state.verdicts.items()} == {
        moved: TaskState.ALERT,
        RIGHT: TaskState.OK,
    }
    assert [report.task for report in health_state.reports[moved].values()] == [moved]
    assert health_state.pending == {moved}


def test_a_location_that_cannot_check_changes_the_status_once_and_is_not_awaited() -> None:
    health_state = expecting(LEFT)
    unable = report(LEFT, TaskState.NO_DATA, "cannot probe: no socket", unable=True)
    assert [health_state.add_reports([unable], at) for at in (2.0, 3.0)] == [{"left"}, set()]
    assert health_state.pending == set()


def test_reports_of_an_earlier_process_give_verdicts_while_first_results_are_expected() -> None:
    health_state = expecting(LEFT, RIGHT)
    health_state.restore([report(LEFT, TaskState.ALERT, checked=1.0), report(RIGHT, TaskState.OK, checked=1.0)], 5000.0)
    assert health_state.pending == {LEFT, RIGHT}
    assert health_state.verdicts[LEFT].state is TaskState.ALERT


def test_saved_reports_from_the_future_do_not_count_for_longer() -> None:
    health_state = expecting(LEFT)
    health_state.restore([report(LEFT, TaskState.OK, checked=1.0)], -500.0)
    assert health_state.reporting_locations(-492.0) == set()


def test_a_report_of_a_location_that_does_not_run_the_task_is_ignored() -> None:
    health_state = expecting(LEFT)
    assert health_state.add_reports([report(LEFT, TaskState.ALERT, location="beijing")], 2.0) == set()
    assert (health_state.verdicts, health_state.pending, health_state.last_contact) == ({}, {LEFT}, {"beijing": 2.0})


def test_a_task_that_only_other_locations_run_is_not_awaited() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("beijing", here=False), RIGHT: run_at("here", "beijing")}, 1.0)
    assert health_state.pending == {RIGHT}


def test_reports_of_a_location_that_no_longer_runs_the_task_stop_counting_at_once() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("here", "beijing")}, 1.0)
    health_state.add_reports([report(LEFT, TaskState.OK), report(LEFT, TaskState.ALERT, location="beijing")], 2.0)
    assert health_state.expect({LEFT: run_at("here")}, 3.0) == (set(), {"left"})
    assert health_state.verdicts[LEFT].state is TaskState.OK


def test_a_changed_failure_rate_applies_at_once() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("here", "beijing", rate=80)}, 1.0)
    health_state.add_reports([report(LEFT, TaskState.OK), report(LEFT, TaskState.ALERT, location="beijing")], 2.0)
    assert health_state.verdicts[LEFT].state is TaskState.OK
    assert health_state.expect({LEFT: run_at("here", "beijing", rate=50)}, 3.0) == (set(), {"left"})


def test_reports_of_former_locations_count_until_a_new_one_reports() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("beijing", here=False)}, 1.0)
    health_state.add_reports([report(LEFT, TaskState.ALERT, "refused", location="beijing")], 2.0)
    assert health_state.expect({LEFT: run_at("shanghai", here=False)}, 3.0) == (set(), set())
    assert health_state.verdict_at(LEFT, 3.0) == Verdict(TaskState.ALERT, text("refused"), stale=True)
    assert health_state.add_reports([report(LEFT, TaskState.OK, location="shanghai")], 4.0) == {"left"}


def test_a_location_that_cannot_check_does_not_change_the_status_with_every_report() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("here", "beijing")}, 1.0)
    health_state.add_reports([report(LEFT, TaskState.OK, "in 1 ms")], 2.0)
    unable = report(LEFT, TaskState.NO_DATA, "cannot probe: no socket", location="beijing", unable=True)
    changed = []
    for number in range(3):
        changed.append(
            health_state.add_reports([unable], 2.0)
            | health_state.add_reports([report(LEFT, TaskState.OK, f"in {number} ms")], 2.0)
        )
    assert changed == [{"left"}, set(), set()]


def test_the_report_of_a_former_location_is_listed_but_does_not_count() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("here", "beijing")}, 1.0)
    health_state.add_reports([report(LEFT, TaskState.OK), report(LEFT, TaskState.ALERT, location="beijing")], 2.0)
    health_state.expect({LEFT: run_at("here")}, 3.0)
    assert [(report.place, counts) for report, counts in health_state.reports_on(LEFT, 3.0)] == [
        ("beijing", False),
        ("here", True),
    ]
    assert health_state.reports_on(RIGHT, 3.0) == ()


def test_a_location_is_reporting_until_its_reports_expire_even_if_it_cannot_check() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("here", "beijing")}, 1.0)
    health_state.add_reports([report(LEFT, TaskState.NO_DATA, location="beijing", unable=True)], 2.0)
    assert (health_state.reporting_locations(8.0), health_state.reporting_locations(9.0)) == ({"beijing"}, set())
    assert [counts for _, counts in health_state.reports_on(LEFT, 2.0)] == [False]


def test_verdicts_follow_the_endpoint_and_the_check_when_names_change() -> None:
    def asks(what: object) -> ExpectedTask:
        return ExpectedTask(given.voting("here"), request=what)

    health_state = HealthState()
    renamed = Task("dc1-beijing", "page", 80)
    copy = Task("dc1-again", "web", 80)
    health_state.expect({LEFT: asks("dead"), RIGHT: asks("well")}, 1.0)
    health_state.add_reports([report(LEFT, TaskState.ALERT), report(RIGHT, TaskState.OK)], 2.0)
    after = {renamed: asks("dead"), copy: asks("dead"), RIGHT: asks("well"), Task("new", "web", 80): asks("other")}
    health_state.expect(after, 3.0)
    assert {task.address for task, verdict in health_state.verdicts.items() if verdict.state is TaskState.ALERT} == {
        "dc1-beijing",
        "dc1-again",
    }


def test_reports_expire_at_the_same_moment_when_the_clock_is_set_back() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("here", "there", "elsewhere")}, 1.0)
    health_state.add_reports(
        [report(LEFT, TaskState.OK, location=location) for location in ("there", "elsewhere")], 2.0
    )
    health_state.follow_clock(-1000.0)
    assert health_state.reporting_locations(8.0 - 1000) == {"there", "elsewhere"}
    assert health_state.reporting_locations(10.0 - 1000) == set()


def test_reports_are_still_accepted_when_the_clock_is_set_back() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("there")}, 1000.0)
    before = replace(report(LEFT, TaskState.OK, location="there", checked=1000.0), expires=1010.0)
    health_state.add_reports([before], 1000.0)
    health_state.follow_clock(-999.0)
    assert health_state.add_reports([report(LEFT, TaskState.ALERT, location="there", checked=2.0)], 2.0) == {"left"}


def test_an_expired_report_that_another_node_passes_on_is_no_sign_of_life() -> None:
    health_state = HealthState()
    health_state.expect({LEFT: run_at("there")}, 1.0)
    health_state.add_reports([report(LEFT, TaskState.ALERT, location="there", checked=4.0)], 500.0)
    assert health_state.last_contact == {"there": 4.0}


def test_a_copy_and_its_original_do_not_affect_each_other() -> None:
    health_state = expecting(LEFT, RIGHT)
    first = report(LEFT, TaskState.OK)
    health_state.add_reports([first, report(RIGHT, TaskState.OK)], 2.0)
    copy = health_state.copy()
    health_state.add_reports([report(LEFT, TaskState.ALERT)], 2.0)
    health_state.follow_clock(100)
    copy.expect({LEFT: HERE}, 2.0)
    assert (copy.verdicts[LEFT].state, [*copy.reports[LEFT].values()]) == (TaskState.OK, [first])
    assert RIGHT in health_state.verdicts.keys() & health_state.reports.keys() & health_state.expected.keys()


def test_a_task_that_gets_another_port_before_its_first_result_has_no_verdict() -> None:
    health_state = expecting(LEFT)
    moved = LEFT._replace(port=81)
    health_state.expect({moved: HERE}, 2.0)
    assert (health_state.verdicts, health_state.pending) == ({}, {moved})
