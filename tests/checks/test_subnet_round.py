"""Which responses to queries with client subnets count for their lines, behind each kind of resolver."""

from itertools import count

import pytest

from trunkline.checks.host_query import HostResponse, LookupFailed, Question
from trunkline.checks.lookup_queue import BURST_SECONDS, MAX_LOOKUPS_PER_SECOND, RateLimit
from trunkline.checks.subnet_round import SubnetEffect, ask_by_subnet
from trunkline.documents.host import Host
from trunkline.reasons.reason import text

pytestmark = pytest.mark.anyio

HOST = Host("cdn.example.net", "A")
SUBNETS = {"mobile": "192.0.2.0/24", "cn_mobile_huazhong": "192.0.2.0/24", "unicom": "198.51.100.0/24"}
QUESTIONS = [Question(HOST, line, subnet) for line, subnet in SUBNETS.items()]
BY_LINE = {line: (subnet,) for line, subnet in SUBNETS.items()}


def with_scope(question):
    """The response of a CDN whose only IP address says for which subnet it is."""
    return HostResponse((question.subnet or "node",), 20)


def with_scope_zero(question):
    return HostResponse(("all",), 20, ignores_subnet=bool(question.subnet))


def without_subnet(question, response):
    return response._replace(ignores_subnet=bool(question.subnet), lacks_subnet=bool(question.subnet))


def silently_by_line(question):
    return without_subnet(question, with_scope(question))


def dropping(question):
    return without_subnet(question, with_scope(Question(HOST)))


def dropping_before_rotating_host():
    numbers = count()
    return lambda question: without_subnet(question, HostResponse((str(next(numbers)),), 20))


def caching_by_name(caches=1):
    """Queries reach the caches in turn."""
    cached = {}
    numbers = count()

    def respond(question):
        cache = next(numbers) % caches
        if cache in cached:
            return without_subnet(question, cached[cache])
        cached[cache] = with_scope(question)
        return cached[cache]

    return respond


async def round_with(respond, earlier=None):
    """The round, and the questions that it has asked."""
    asked = []

    async def resolve(question):
        asked.append(question)
        return respond(question)

    return await ask_by_subnet(resolve, QUESTIONS, earlier), asked


@pytest.mark.parametrize(
    ("respond", "effect", "results"),
    [
        (with_scope, SubnetEffect.SCOPED, BY_LINE),
        (silently_by_line, SubnetEffect.UNSCOPED, BY_LINE),
        (with_scope_zero, SubnetEffect.ALIKE, {}),
        (dropping, SubnetEffect.DROPPED, {}),
        (dropping_before_rotating_host(), SubnetEffect.DROPPED, {}),
        (caching_by_name(), SubnetEffect.DROPPED, {}),
        (caching_by_name(caches=2), SubnetEffect.DROPPED, {}),
    ],
)
async def test_only_responses_that_depend_on_the_subnet_count(respond, effect, results):
    outcome, _ = await round_with(respond)
    counted = {question.line: found.ips for question, found in outcome.responses.items() if not found.ignores_subnet}
    assert (outcome.effect, counted) == (effect, results)


async def test_the_query_without_a_subnet_comes_first_and_each_subnet_is_sent_once():
    _, asked = await round_with(with_scope)
    assert [question.subnet for question in asked] == ["", "192.0.2.0/24", "198.51.100.0/24"]


async def test_no_subnet_is_sent_if_the_query_without_one_fails():
    def fail(question):
        raise LookupFailed(text("SERVFAIL"))

    outcome, asked = await round_with(fail)
    assert (outcome.responses, asked) == (dict.fromkeys(QUESTIONS, text("SERVFAIL")), [Question(HOST)])


async def test_lines_keep_their_results_if_the_host_changes_during_a_round_without_scopes():
    outcome, _ = await round_with(dropping_before_rotating_host(), earlier=SubnetEffect.UNSCOPED)
    assert (outcome.responses, outcome.effect) == ({}, None)


def test_a_pause_saves_up_only_a_short_burst_of_lookups():
    limit = RateLimit()
    for now in (0.0, 1000.0):
        waits = [limit.reserve(MAX_LOOKUPS_PER_SECOND, now) for _ in range(3)]
        assert waits == pytest.approx([0, 1 - BURST_SECONDS, 2 - BURST_SECONDS])
