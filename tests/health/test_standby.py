"""A database that accepts no writes is well, and gets no clients."""

from dataclasses import replace

import pytest

from tests.support import given
from trunkline.checks.agent_protocol import CheckReport, previous_tallies
from trunkline.documents.active_members import moved_to
from trunkline.documents.pool import Override
from trunkline.health.assignment import expected_of
from trunkline.health.availability import Availability, domain_status
from trunkline.health.observation import Observation, Report, Task
from trunkline.health.status import Health
from trunkline.health.steadiness import Steadiness
from trunkline.health.takeover import Takeover, Takeovers
from trunkline.health.tally import Rules, Tally
from trunkline.health.verdict import Verdict
from trunkline.health.voting import Voting
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

WRITES = Reason("accepts_writes", milliseconds=1)
READ_ONLY = Reason("read_only", milliseconds=1)
REFUSED = Reason("refused")

VERDICTS = {
    "w": Verdict(TaskState.OK, WRITES),
    "s": Verdict(TaskState.OK, READ_ONLY, is_standby=True),
    "d": Verdict(TaskState.ALERT, REFUSED),
}
"""Writable, standby and dead."""

TASK = Task("a", "db", 5432)


def databases(*documents, **monitor_fields):
    monitor = given.monitor("db", protocol="postgresql", user="trunkline", **monitor_fields)
    return given.config(monitor, given.zone(), *given.addresses("a", "b", "c", monitors=["db"]), *documents)


def sequence(mode, *pools):
    return given.domain("db.example.com", list(pools), policy="sequence", sequence_mode=mode)


@pytest.mark.parametrize(
    ("states", "health"), [("wss", Health.OK), ("sws", Health.OK), ("ssw", Health.OK), ("wsd", Health.OK_ALERT)]
)
def test_standbys_do_not_count_against_a_pool_or_a_name(states, health):
    domain = sequence("preemptive", "AB", "C")
    config = databases(given.pool("AB", ["a", "b"], judgement="all_ok"), given.pool("C", ["c"]), domain)
    verdicts = {Task(name, "db", 5432): VERDICTS[state] for name, state in zip("abc", states, strict=True)}
    availability = Availability.of(config, verdicts)
    assert [status.available for status in availability.addresses.values()] == [state == "w" for state in states]
    status = domain_status(domain, config, availability.pools)
    assert (status.health, status.available) == (health, True)


def test_a_name_with_only_standbys_is_down():
    domain = sequence("preemptive", "A")
    config = databases(given.pool("A", ["a"]), domain)
    availability = Availability.of(config, {TASK: VERDICTS["s"]})
    assert domain_status(domain, config, availability.pools).health is Health.EXCEPTIONAL


def test_no_other_monitor_makes_a_standby_available():
    address = given.address("d", "192.0.2.9", monitors=["db", "web"], judgement="any_ok")
    config = databases(given.monitor("web", port=80), address)
    verdicts = {Task("d", "db", 5432): VERDICTS["s"], Task("d", "web", 80): VERDICTS["w"]}
    assert not Availability.of(config, verdicts).addresses["d"].available


def report(place, checked, *, is_standby, has_failed=False):
    reason = REFUSED if has_failed else VERDICTS["s" if is_standby else "w"].reason
    steadiness = Steadiness(0b11 if has_failed else 0b10)
    fields = {"checked": checked, "is_standby": is_standby, "steadiness": steadiness}
    return Report(TASK, place, TaskState.OK, reason, since=0.0, expires=200.0, **fields)


@pytest.mark.parametrize(
    ("reports", "is_standby"),
    [
        (
            [report("x", 98, is_standby=True), report("y", 97, is_standby=True), report("z", 99, is_standby=False)],
            False,
        ),
        ([report("x", 98, is_standby=False), report("z", 99, is_standby=True)], True),
        ([report("x", 98, is_standby=True), report("z", 99, is_standby=False, has_failed=True)], True),
        ([report("x", 99, is_standby=True, has_failed=True)], True),
        ([replace(report("x", 0, is_standby=True), state=TaskState.NO_DATA, unable=True)], True),
    ],
    ids=["promoted", "demoted", "a failure tells no role", "one lost check", "never answered"],
)
def test_the_newest_answer_says_whether_it_is_a_standby(reports, is_standby):
    deadlines = expected_of(databases(), "x", ["a"])[TASK].voting.deadlines
    assert Voting(frozenset("xyz"), deadlines).verdict(reports, 100.0).is_standby == is_standby


def test_the_role_outlasts_failures_and_a_promotion_forgets_them():
    rules = Rules(3)
    tally = Tally().add(Observation(True, READ_ONLY, is_standby=True), rules, 1.0)
    tally = tally.add(Observation(False, REFUSED), rules, 2.0)
    assert tally.is_standby
    promoted = tally.add(Observation(True, WRITES), rules, 3.0)
    assert (promoted.is_standby, promoted.steadiness.strikes) == (False, 0)


def test_the_role_reaches_other_nodes_and_a_restarted_agent():
    sent = CheckReport.of(report("x", 99, is_standby=True), "192.0.2.1", 100.0)
    assert sent.report("x", 100.0, 60.0).is_standby
    assert previous_tallies({"reports": [sent.model_dump()]}, 100.0)[TASK, "192.0.2.1"].is_standby


MANUAL_POOL = given.pool("P", ["a", "b", "c"], policy="sequence", sequence_mode="manual_failback")
STAYING_POOL = given.pool("P", ["a", "b", "c"], policy="sequence", sequence_mode="non_preemptive")
POOLS = given.pool("A", ["a"]), given.pool("B", ["b"]), given.pool("C", ["c"], enabled=False)
OF_POOLS = sequence("manual_failback", "A", "B", "C")


@pytest.mark.parametrize(
    ("documents", "accepts_replicas", "active", "standbys"),
    [
        ([MANUAL_POOL, moved_to("a", MANUAL_POOL, None)], True, "a", "bc"),
        ([MANUAL_POOL, moved_to("b", MANUAL_POOL, None)], True, "b", "c"),
        ([STAYING_POOL, moved_to("b", STAYING_POOL, None)], True, "b", "ac"),
        ([MANUAL_POOL, Override(name="c", state="drain", reason="a test")], False, "a", "ab"),
        ([*POOLS, OF_POOLS, moved_to("A", OF_POOLS, None)], True, "a", "b"),
        ([*POOLS, sequence("preemptive", "A", "B")], False, "ab", "ab"),
        ([*POOLS, sequence("preemptive", "A", "B")], True, "", ""),
    ],
)
def test_who_may_take_over(documents, accepts_replicas, active, standbys):
    takeovers = Takeovers(databases(*documents, accept_replicas=accepts_replicas))
    assert takeovers.of("b") == ((Takeover(frozenset(active), frozenset(standbys)),) if active else ())
