"""What the failed checks of an address prove about the names that use it."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from tests.support import given
from trunkline.health.verdict import Verdict
from trunkline.impact.history.exposure import Audience
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.news import IncidentNews
from trunkline.impact.history.summary import described
from trunkline.impact.problems.effects import ANY
from trunkline.impact.problems.grid import GridMaker
from trunkline.impact.problems.proof import foreign_check, is_unproven, proofs_of, proves_more
from trunkline.impact.typed_names import Naming
from trunkline.node.alerting.incident_entries import failure_entry, failure_of
from trunkline.node.status.problem_list import ProblemLister, ProblemSources
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState
from trunkline.results.incidents import Bounds
from trunkline.snapshot.advance import advance
from trunkline.snapshot.step import Inputs

WWW = "www.example.com"
PAY = "pay.example.com"
WILDCARD = "*.shops.example.com"
FOREIGN = "www.example.net"
ALL = {WWW, PAY, WILDCARD}

FORBIDDEN = Reason("http_status", status=403, threshold=400)
BAD_GATEWAY = Reason("http_status", status=502, threshold=400)
SILENCE = Reason("no_answer", seconds=2)
EXPIRED = Reason("certificate_expired")


def config_with(*hosts):
    """Three names share two servers, which have a monitor for each of these hosts."""
    monitors = [given.monitor(f"check {number}", protocol="https", host=host) for number, host in enumerate(hosts)]
    return given.config(
        given.zone("gtm.example.com"),
        monitors,
        given.addresses("left", "right", monitors=[monitor.name for monitor in monitors], judgement="all_ok"),
        given.pool("all", ["left", "right"]),
        [given.domain(domain_of(name), ["all"], public_names=[name]) for name in sorted(ALL)],
    )


def domain_of(name):
    return name.removeprefix("*.").replace(".example.com", ".gtm.example.com")


def state_with(results, config=None):
    """`results` has what the check of each host gets from both servers; None if it passes."""
    config = config or config_with(*results)
    verdicts = dict(given.verdicts(config))
    for task in verdicts:
        if result := results[config.monitors[task.monitor].host]:
            verdicts[task] = Verdict(TaskState.ALERT, Reason("at_locations", failing=3, count=3, cause=result))
    return advance(given.state(given.config()), Inputs(config=config, verdicts=verdicts)).state


def proven_names(results, corrected=()):
    state = state_with(results)
    status = state.current.addresses["left"]
    assert not status.available
    proofs = proofs_of({"left": status}, state.config, corrected)
    return {name for name in ALL if not is_unproven(f"{domain_of(name)}/A", ["left"], proofs)}


RESULTS = {
    "403": (FORBIDDEN, set()),
    "404": (Reason("http_status_unlisted", status=404, codes=(200,)), set()),
    "a rate limit": (Reason("http_rate_limited"), set()),
    "a challenge": (Reason("http_challenged", status=503), set()),
    "502": (BAD_GATEWAY, {WWW}),
    "a page without its text": (Reason("http_without_text", status=200, wanted="'ok'"), {WWW}),
    "a gRPC error": (Reason("grpc_status", status="14"), ALL),
    "a reset": (Reason("connection_reset"), {WWW}),
    "silence": (SILENCE, ALL),
    "a closed port": (Reason("refused"), ALL),
    "a result of another release": (text("no luck"), ALL),
    "a port without TLS": (Reason("port_without_tls"), ALL),
    "a refused host name": (Reason("tls_name_refused"), {WWW}),
    "silence after the handshake": (Reason("no_answer", seconds=2, handshake="TLS"), {WWW}),
    "an expired certificate": (Reason("certificate_untrusted", error=EXPIRED), {WWW}),
    "a page behind a refused certificate": (Reason("certificate_untrusted", error=EXPIRED, passes_with=200), set()),
    "a certificate that others accept": (Reason("certificate_untrusted", error=EXPIRED, location="mobile"), set()),
    "a server that passes again": (Reason("recovering", good=1, count=3), set()),
}


@pytest.mark.parametrize(("result", "names"), RESULTS.values(), ids=RESULTS)
def test_a_response_proves_at_most_the_failure_of_the_asked_name(result, names) -> None:
    assert proven_names({WWW: result}) == names


@pytest.mark.parametrize(
    ("host", "result", "names"),
    [
        (None, BAD_GATEWAY, ALL),
        (None, SILENCE, ALL),
        (None, FORBIDDEN, set()),
        (f"{WWW}:8443", BAD_GATEWAY, {WWW}),
        (FOREIGN, BAD_GATEWAY, set()),
        (FOREIGN, SILENCE, ALL),
        ("any.shops.example.com", BAD_GATEWAY, {WILDCARD}),
        ("shoes.shops.example.com", BAD_GATEWAY, set()),
    ],
)
def test_the_host_of_a_check_says_which_names_were_asked_for(host, result, names) -> None:
    assert proven_names({host: result}) == names


@pytest.mark.parametrize(
    ("results", "names"),
    [
        ({WWW: BAD_GATEWAY, PAY: BAD_GATEWAY}, {WWW, PAY}),
        ({WWW: None, PAY: BAD_GATEWAY}, {PAY}),
        ({WWW: FORBIDDEN, PAY: BAD_GATEWAY}, {PAY}),
        ({WWW: FORBIDDEN, PAY: FORBIDDEN}, set()),
        ({WWW: FORBIDDEN, PAY: SILENCE}, ALL),
        ({WWW: BAD_GATEWAY, None: BAD_GATEWAY}, ALL),
    ],
)
def test_the_proofs_of_several_monitors_add_up(results, names) -> None:
    assert proven_names(results) == names


def test_the_result_from_before_the_correction_of_a_check_proves_nothing() -> None:
    assert proven_names({WWW: BAD_GATEWAY}, corrected={"left"}) == set()


def test_a_name_is_unproven_if_one_of_its_failing_servers_may_serve_it() -> None:
    assert is_unproven(f"{WWW}/A", ["silent", "refusing"], {"refusing": frozenset()})


@pytest.mark.parametrize(
    ("before", "now", "is_more"),
    [
        (set(), {WWW}, True),
        ({PAY}, {WWW}, True),
        ({WWW}, None, True),
        ({WWW}, {WWW}, False),
        ({WWW}, set(), False),
        (None, {WWW}, False),
        (None, None, False),
    ],
)
def test_only_a_further_name_makes_a_failure_worse(before, now, is_more) -> None:
    assert proves_more(before, now) == is_more


@pytest.mark.parametrize(
    ("hosts", "is_foreign"), [([FOREIGN], True), ([WWW], False), ([FOREIGN, WWW], False), ([FOREIGN, None], False)]
)
def test_checks_are_foreign_if_none_asks_for_a_name_of_the_installation(hosts, is_foreign) -> None:
    hint = Reason("check_of_foreign_name", revision=7, host=FOREIGN)
    assert foreign_check(["left"], 7, config_with(*hosts)) == (hint if is_foreign else None)


@pytest.mark.parametrize(
    ("result", "headline", "name_count"),
    [
        (SILENCE, "3 names are down", 3),
        (BAD_GATEWAY, f"{WWW} is down", 1),
        (FORBIDDEN, f"{WWW} and 2 more names: the check fails on all servers, but users may be unaffected", 3),
    ],
)
def test_the_list_of_problems_calls_only_proven_names_down(result, headline, name_count) -> None:
    state = state_with({WWW: result})
    listed = ProblemLister().list(ProblemSources(state, state.config, None, (), (), {}))
    (problem,) = listed.problems
    assert listed.headline == headline
    assert (problem.name_count, problem.is_unproven) == (name_count, result is FORBIDDEN)
    assert ("2 more names may be affected" in problem.summary) == (result is BAD_GATEWAY)


def failure_with(*unproven):
    began = Bounds(10, 20)
    audiences = (Audience("down", ANY, is_unproven=flag) for flag in unproven)
    periods = tuple(Interruption(audience, frozenset({WWW}), 30, began) for audience in audiences)
    return Failure("1", ("address", "left"), FORBIDDEN, began, 25, interruptions=periods)


def test_the_log_keeps_the_proof_of_each_interruption() -> None:
    failure = failure_with(True, False)
    assert failure_of(failure_entry(30, failure, lambda names: "key"), {"key": frozenset({WWW})}) == failure


@pytest.mark.parametrize(
    ("of_failure", "flag"), [({"is_unproven": True}, True), ({"is_unproven": False}, False), ({}, False)]
)
def test_the_flag_of_an_earlier_release_holds_for_all_interruptions_of_its_failure(of_failure, flag) -> None:
    entry = failure_entry(30, failure_with(False, False), lambda names: "key")
    for period in entry.body["interruptions"]:
        del period["is_unproven"]
    earlier = replace(entry, body={**entry.body, **of_failure})
    assert failure_of(earlier, {"key": frozenset({WWW})}) == failure_with(flag, flag)


BARE = "example.com"


def state_of_two_names(names, results):
    """One access domain has these public names. See `state_with` for the `results`."""
    domain = given.domain(domain_of(WWW), ["all"], public_names=names)
    shared = config_with(*results)
    others = (kind.values() for kind in (shared.zones, shared.monitors, shared.addresses, shared.pools))
    return state_with(results, given.config(*others, domain))


@pytest.mark.parametrize("names", [[WWW, BARE], [BARE, WWW]])
@pytest.mark.parametrize(
    "results",
    [
        {WWW: BAD_GATEWAY},
        {WWW: SILENCE},
        {WWW: BAD_GATEWAY, BARE: None},
        {BARE: FORBIDDEN, WWW: BAD_GATEWAY},
    ],
)
def test_the_public_name_whose_check_fails_is_down_in_any_order(names, results) -> None:
    state = state_of_two_names(names, results)
    listed = ProblemLister().list(ProblemSources(state, state.config, None, (), (), {}))
    (problem,) = listed.problems
    assert (listed.headline, problem.is_unproven) == (f"{WWW} is down", False)
    assert problem.summary.startswith(f"no working server for {WWW}")
    assert GridMaker(state, {}, lambda address: []).grid(problem, lambda address: True).typed_name == WWW
    assert foreign_check(["left"], 7, state.config) is None


@pytest.mark.parametrize("names", [[WWW, BARE], [BARE, WWW]])
def test_incidents_and_alerts_show_the_checked_public_name(names) -> None:
    config = state_of_two_names(names, {WWW: BAD_GATEWAY}).config
    assert Naming(config).typed(domain_of(WWW)) == WWW


def test_alerts_and_incidents_name_the_checked_public_name_that_has_failed() -> None:
    name = domain_of(WWW)
    config = config_with(PAY, WWW).changed([given.domain(name, ["all"], public_names=[PAY, WWW])], (), 2)
    reason = state_with({PAY: None, WWW: BAD_GATEWAY}, config).current.addresses["left"].reason
    period = Interruption(Audience("down", ANY), frozenset({name}), 5, Bounds(96, 100))
    failure = Failure("id", ("address", "left"), reason, period.began, 101, (period,))
    incident = Incident([failure])
    logged = described(incident, (), 200, Naming(config))
    assert (logged.summary, logged.typed_names) == (f"{WWW} is down for all users", (WWW,))
    tracker = SimpleNamespace(incidents=SimpleNamespace(find={"id": incident}.get))
    assert str(IncidentNews(tracker, 200, Naming(config)).headline_of("id", is_in_doubt=False)) == logged.summary
