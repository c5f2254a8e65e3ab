"""`undrain --when-up` ends a drain only after new checks, and otherwise leaves it."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from tests.support import given
from tests.support.virtual_hosts import virtual_hosts
from tests.support.waiting import eventually
from trunkline.cli import when_up
from trunkline.reasons.reason import Reason, text
from trunkline.results.status import AddressStatus, LineHealth, LocationReport, TaskStatus

WWW = "www.example.com"
PAY = "pay.example.com"
PASSED = LocationReport("ns1", "ok", "HTTP 200", text("HTTP 200"), 1.0, counts=True)


@pytest.fixture
def responses(gtm):
    """The statuses of two names on the drained server `a`. Only www is checked."""
    statuses = {WWW: 200, PAY: 200}
    with virtual_hosts(statuses) as port, virtual_hosts(dict(statuses), "127.0.0.2", port):
        monitor = given.monitor("web", protocol="http", host=WWW, port=port, interval=1, timeout=1, evaluation_count=5)
        drained = given.address("a", "127.0.0.1", monitors=["web"])
        other = given.address("b", "127.0.0.2", monitors=["web"])
        pool = given.pool("P", ["a", "b"], policy="sequence")
        names = [given.domain(name, ["P"], public_names=[name]) for name in statuses]
        gtm.apply([given.zone("example.com"), monitor, drained, other, pool, *names, given.override("a", "drain")])
        eventually(lambda: gtm.checks(["a"]), lambda tasks: tasks and len(tasks[0].checks) >= 2)
        yield statuses


def drained(gtm):
    return [override["name"] for override in gtm.list("override").body]


def while_waiting(monkeypatch, for_text, action):
    """Calls `action` when the command says that it waits for this."""
    monkeypatch.setattr(when_up, "NOTICE_INTERVAL", 0.0)
    monkeypatch.setattr(when_up, "print_error", lambda notice: for_text in notice and action())


@pytest.mark.slow
def test_the_checks_of_the_former_release_end_no_drain(run, gtm, responses):
    gtm.apply([given.address("unchecked", "127.0.0.3"), given.override("unchecked", "drain")])
    responses[WWW] = 502
    result = run("undrain", "a", "unchecked", "--when-up", "--timeout", "3s")
    assert (result.exit_code, drained(gtm)) == (11, ["a", "unchecked"])
    assert "cannot wait for unchecked: no monitor" in result.output
    assert "the drain continues" in result.output


@pytest.mark.slow
def test_only_the_drain_with_the_tag_ends_and_what_stays_out_is_not_waited_for(run, gtm, responses):
    responses[WWW] = 502
    run("drain", "a", "--tag", "ci", "--reason", "deployment")
    result = run("undrain", "a", "--tag", "ci", "--when-up")
    assert (result.exit_code, drained(gtm)) == (0, ["a"])
    assert "still not available" in result.output


@pytest.mark.slow
def test_a_shared_name_that_starts_late_is_waited_for(run, gtm, responses, monkeypatch):
    responses[PAY] = 502
    while_waiting(monkeypatch, PAY, lambda: responses.update({PAY: 200}))
    result = run("undrain", "a", "--when-up", "--refuse-harm")
    assert (result.exit_code, drained(gtm), responses[PAY]) == (0, [], 200)


@pytest.mark.slow
def test_a_shared_name_that_keeps_failing_leaves_the_drain(run, gtm, responses, monkeypatch):
    responses[PAY] = 502
    too_late = SimpleNamespace(monotonic=lambda: float("inf"), sleep=lambda seconds: None)
    while_waiting(monkeypatch, PAY, lambda: monkeypatch.setattr(when_up, "time", too_late))
    result = run("undrain", "a", "--when-up", "--refuse-harm")
    assert (result.exit_code, drained(gtm)) == (14, ["a"])


@pytest.mark.slow
def test_a_drain_that_ends_during_the_wait_is_an_error(run, gtm, responses, monkeypatch):
    responses[WWW] = 502
    while_waiting(monkeypatch, "waiting for a", lambda: gtm.undrain(["a"]))
    assert run("undrain", "a", "--when-up").exit_code == 5


@pytest.mark.parametrize(
    ("options", "code", "message"),
    [
        ("--when-up", 2, "no monitor"),
        ("--when-up --tag other", 4, "other"),
        ("--when-up --planned", 2, "leave out --planned"),
        ("--when-up --timeout soon", 2, "soon"),
        ("--timeout 1m", 2, "time limit of --when-up"),
    ],
)
def test_what_cannot_be_waited_for_is_refused(run, gtm, options, code, message):
    gtm.apply([given.address("a", "127.0.0.1"), given.override("a", "drain")])
    result = run("undrain", "a", *options.split())
    assert (result.exit_code, drained(gtm)) == (code, ["a"])
    assert message in result.output


def status_with(*reports):
    task = TaskStatus("web", 80, "ok", PASSED.detail, PASSED.reason, 1.0, stale=False, places=reports)
    return AddressStatus("a", "192.0.2.1", True, "ok", False, "drained", text("drained"), (task,))


@pytest.mark.parametrize(
    ("agent", "has_new_checks", "is_up"),
    [
        pytest.param({}, True, True, id="passes"),
        pytest.param({}, False, False, id="has only old checks"),
        pytest.param({"last_failed": True}, True, False, id="begins to fail"),
        pytest.param({"unsteady": True}, True, True, id="alone finds it unsteady"),
        pytest.param({"last_failed": True, "state": "alert"}, True, True, id="is outvoted"),
        pytest.param({"counts": False}, False, True, id="is silent"),
        pytest.param({"reason": Reason("cannot_check", cause=text("no route"))}, False, True, id="cannot check"),
    ],
)
def test_each_reporting_location_is_heard(agent, has_new_checks, is_up):
    status = status_with(PASSED, replace(PASSED, place="agent", **agent))
    renewed = {("a", "web", 80, place) for place in (["ns1", "agent"] if has_new_checks else ["ns1"])}
    voted = set(when_up.new_votes(status, renewed))
    assert (when_up.why_not_up(status, voted) is None) == is_up


def test_an_address_is_not_up_without_reports_or_while_it_is_down_for_a_line():
    renewed = {("a", "web", 80, "ns1")}
    line = LineHealth("mobile", "exceptional", False, "refused", text("refused"))
    assert when_up.why_not_up(status_with(replace(PASSED, counts=False)), renewed)
    assert when_up.why_not_up(replace(status_with(PASSED), lines=(line,)), renewed)
