"""Looks up a host with the client subnets of all its lines, and finds out whether the responses are really by line.

A resolver should repeat the subnet in its response, with a scope: the clients for which the response is valid. Not all
do, so one response alone says little:

    Unbound, set to pass subnets on   a scope, which is 0 if the host answers all alike; no subnet if it ignores them
    PowerDNS Recursor, set likewise   no subnet in the responses that are by line
    systemd-resolved                  no subnet, because it drops subnets
    CoreDNS with a cache              passes the subnet on, and then gives that response to everybody, without a subnet

So each round begins with a query without a subnet. It fills a cache that goes by the name alone before a subnet can,
and the other responses are compared with it.
"""

import asyncio
from collections.abc import Mapping, Sequence
from enum import Enum, auto
from typing import NamedTuple

from trunkline.checks.host_query import HostResponse, LookupFailed, Question, Resolve
from trunkline.documents.field_problem import internal_error
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.logs import log

EXPIRY_MARGIN = 1.0
"""Seconds after the end of a TTL until a response has left the cache. Resolvers round the remaining TTL down, so they
still answer from their cache during its last second."""

Responses = Mapping[Question, HostResponse | Reason]
"""The response to each question, or why there is none."""


class SubnetEffect(Enum):
    """What client subnets do to the responses for a host."""

    SCOPED = auto()
    """The responses differ by subnet, and have a scope."""
    UNSCOPED = auto()
    """The responses steadily differ by subnet, although the resolver does not say so."""
    ALIKE = auto()
    """The resolver understands subnets, and all get the same response."""
    DROPPED = auto()
    """The resolver drops or refuses subnets, or does not keep their responses apart. A host that ignores subnets can
    look the same."""

    @property
    def is_by_line(self) -> bool:
        """Whether the responses are results for their lines."""
        return self in (SubnetEffect.SCOPED, SubnetEffect.UNSCOPED)


class Round(NamedTuple):
    """The outcome of a round. `effect` is None if the round does not show it."""

    responses: Responses
    effect: SubnetEffect | None = None


async def attempt(resolve: Resolve, question: Question) -> HostResponse | Reason:
    """The response to a question, or why there is none."""
    try:
        return await resolve(question)
    except LookupFailed as error:
        return reason_of(error)
    except Exception as error:  # must not stop the other lookups
        log.exception(f"internal error in a lookup of {question.host}")
        return internal_error(error)


async def ask_by_subnet(resolve: Resolve, questions: Sequence[Question], earlier: SubnetEffect | None) -> Round:
    """Asks these questions, which are about one host. `earlier` is the effect that the last round has found.

    In the returned responses, `ignores_subnet` is set for just those that say nothing about their line.
    """
    without_subnet = Question(questions[0].host)
    plain = await attempt(resolve, without_subnet)
    if earlier is not SubnetEffect.SCOPED and isinstance(plain, HostResponse) and plain.ips and plain.ttl <= 1:
        await asyncio.sleep(plain.ttl + EXPIRY_MARGIN)  # or it would leave the cache during the round
        plain = await attempt(resolve, without_subnet)
    if isinstance(plain, Reason):
        return Round(dict.fromkeys(questions, plain))

    responses = await _ask_all(resolve, questions)
    received = [response for response in responses.values() if isinstance(response, HostResponse)]
    effect = _apparent_effect(plain, received)
    if effect is SubnetEffect.UNSCOPED:
        was_proven = earlier is SubnetEffect.UNSCOPED
        repeated = await _ask_all(resolve, [] if was_proven else questions)
        repeated |= await _ask_all(resolve, [without_subnet])
        if not _are_repeated({**responses, without_subnet: plain}, repeated):
            if was_proven:  # the host has probably just changed its addresses
                return Round({})
            effect = SubnetEffect.DROPPED
    return Round({question: _judged(response, effect) for question, response in responses.items()}, effect)


async def _ask_all(resolve: Resolve, questions: Sequence[Question]) -> dict[Question, HostResponse | Reason]:
    """Lines with the same subnet share one query."""
    by_subnet = {question.subnet: question for question in questions}
    responses = await asyncio.gather(*(attempt(resolve, question) for question in by_subnet.values()))
    response_for = dict(zip(by_subnet, responses, strict=True))
    return {question: response_for[question.subnet] for question in questions}


def _apparent_effect(plain: HostResponse, responses: Sequence[HostResponse]) -> SubnetEffect | None:
    """The effect that the responses suggest. `plain` is the response to the query without a subnet."""
    if not responses:
        return None
    with_scope = [response for response in responses if not response.ignores_subnet]
    without_subnet = [response for response in responses if response.ips and response.lacks_subnet]
    if with_scope and without_subnet:  # some are from a cache that goes by the name alone
        return SubnetEffect.DROPPED
    if any(response.ips != plain.ips for response in with_scope):
        return SubnetEffect.SCOPED
    if any(response.ips != plain.ips for response in without_subnet):
        return SubnetEffect.UNSCOPED
    if plain.ips and all(response.lacks_subnet for response in responses):
        return SubnetEffect.DROPPED
    return SubnetEffect.ALIKE


def _are_repeated(first: Responses, second: Responses) -> bool:
    """Whether the second responses have the same IP addresses as the first. Failures are not compared."""
    pairs = [(first[question], response) for question, response in second.items()]
    return all(
        before.ips == after.ips
        for before, after in pairs
        if isinstance(before, HostResponse) and isinstance(after, HostResponse)
    )


def _judged(response: HostResponse | Reason, effect: SubnetEffect | None) -> HostResponse | Reason:
    if isinstance(response, Reason) or effect is SubnetEffect.SCOPED:
        return response
    is_for_line = effect is SubnetEffect.UNSCOPED and response.lacks_subnet and bool(response.ips)
    return response._replace(ignores_subnet=not is_for_line)
