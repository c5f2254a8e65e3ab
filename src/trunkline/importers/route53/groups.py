"""Turns the rules of each line into the two levels of an access domain: pools, and the addresses in them."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from fractions import Fraction

from trunkline.importers.answers import Group, Server, Steering, by_line, whole_weights
from trunkline.importers.conversion import Conversion
from trunkline.importers.route53.conditions import UP
from trunkline.importers.route53.rules import (
    Answer,
    Draw,
    First,
    Outcome,
    Rule,
    Together,
    answers_in,
    as_if_up,
    chain_of,
    first,
)
from trunkline.lines.catalogue import DEFAULT

Chain = tuple[Rule, ...]
"""Rules in the order of failover."""


def steering_of(name: str, type: str, outcomes: Mapping[str, Outcome], conversion: Conversion) -> Steering:
    """The steering for the outcomes of all lines. The name is listed if two levels are not enough."""
    chains = _chains(outcomes)
    rules = [rule for chain in chains.values() for rule in chain]
    can_fail = any(answer.condition != UP for rule in rules for answer in answers_in(rule))
    if len(rules) == 1 and isinstance(rules[0], Draw) and not _fits_a_pool(rules[0]):
        policy = "weight"
        weighted = zip(whole_weights(rules[0].shares), rules[0].members, strict=True)
        groups = tuple(replace(_group(member, type), weight=weight) for weight, member in weighted)
        is_exact = all(map(_fits_a_pool, rules[0].members))
    else:
        policy = "source_nearest" if len(chains) > 1 else "sequence"
        groups = by_line({line: list(_groups(chain, type)) for line, chain in chains.items()})
        is_exact = all(map(_fits_a_pool, rules))
    if not is_exact:
        difference = "its aliases choose in more steps than pools can, so shares or standbys differ"
        conversion.differs(name, difference, "look at its pools, and try failures with `trunkline simulate`")
    return Steering(groups, policy, all_down="as_if_up" if can_fail else "all_addresses")


def fits_a_site(outcome: Outcome) -> bool:
    """Whether one pool answers like a latency record, also while everything is down."""
    healthy = outcome.healthy
    return healthy is not None and _fits_a_pool(healthy) and as_if_up(healthy) == outcome.last_resort


def steering_by_site(type: str, outcomes: Mapping[str, Outcome]) -> Steering:
    """The policy proximity, with a pool for the outcome of each site."""
    groups = [replace(_group(rule, type), name=site, site=site) for site, (rule, _) in outcomes.items() if rule]
    return Steering(groups, "proximity", all_down="as_if_up")


def _chains(outcomes: Mapping[str, Outcome]) -> dict[str, Chain]:
    """The chain of each line, without the steps that trunkline takes by itself.

    After a client's own line, trunkline tries the line default, and then answers as if everything were up.
    """
    if len({outcome.rule for outcome in outcomes.values()}) == 1:
        return {DEFAULT: _without_last_resort(chain_of(outcomes[DEFAULT].rule))}
    full_chains = {line: chain_of(first(outcome)) for line, outcome in outcomes.items()}
    default = _without_last_resort(full_chains[DEFAULT])
    chains = {}
    for line, full_chain in full_chains.items():
        chain = _without_last_resort(full_chain)
        if not set(default).issubset(chain):
            chain = full_chain
        ends_with_default = len(chain) > len(default) and chain[-len(default) :] == default
        chains[line] = chain[: -len(default)] if ends_with_default else chain
    return chains


def _without_last_resort(chain: Chain) -> Chain:
    is_as_if_up = len(chain) > 1 and chain[-1] == as_if_up(chain[0])
    return chain[:-1] if is_as_if_up else chain


def _fits_a_pool(rule: Rule) -> bool:
    """Whether one pool answers exactly like the rule. A pool that selects an address returns only that one."""
    if isinstance(rule, Answer | Together):
        return True
    if not all(isinstance(member, Answer) and len(member.values) == 1 for member in rule.members):
        return False
    values = [answer.values for answer in answers_in(rule)]
    return len(set(values)) == len(values)


def _groups(chain: Chain, type: str) -> Iterator[Group]:
    """The pools of a chain.

    A draw among failover rules becomes several pools: one with the first choice of every rule, one with the second
    choice of every rule, and so on.
    """
    for rule in chain:
        if not isinstance(rule, Draw):
            yield _group(rule, type)
            continue
        steps: dict[int, list[tuple[Fraction, Answer]]] = defaultdict(list)
        for step, share, answer in _steps(rule, 0, Fraction(1)):
            steps[step].append((share, answer))
        for step in sorted(steps):
            yield _weighted_group(steps[step], type)


def _group(rule: Rule, type: str) -> Group:
    """One pool for a rule. If no pool answers exactly like the rule, returns the closest approximation."""
    if isinstance(rule, Draw):
        answers = [(share, answer) for _, share, answer in _steps(rule, 0, Fraction(1))]
        return _weighted_group(answers, type)
    servers = [server for answer in answers_in(rule) for server in _servers(answer, type)]
    if not isinstance(rule, First):
        return Group(tuple(servers))
    first_by_endpoint: dict[str, Server] = {}
    for server in servers:
        first_by_endpoint.setdefault(server.endpoint, server)
    if isinstance(rule.members[0], Draw):
        return _group(rule.members[0], type)
    return Group(tuple(first_by_endpoint.values()), policy="sequence")


def _steps(rule: Rule, step: int, share: Fraction) -> Iterator[tuple[int, Fraction, Answer]]:
    """For each answer in a rule: the number of failovers that lead to it, its share of the queries, and the answer."""
    match rule:
        case Answer():
            yield step, share, rule
        case First():
            for position, member in enumerate(rule.members):
                yield from _steps(member, step + position, share)
        case Draw():
            for own_share, member in rule.weighted():
                yield from _steps(member, step, share * own_share)
        case Together():
            for answer in rule.members:
                yield step, share / len(rule.members), answer


def _weighted_group(answers: Sequence[tuple[Fraction, Answer]], type: str) -> Group:
    shares = [(share / len(answer.values), server) for share, answer in answers for server in _servers(answer, type)]
    weights = whole_weights([share for share, _ in shares])
    servers = [replace(server, weight=weight) for weight, (_, server) in zip(weights, shares, strict=True)]
    return Group(tuple(servers), policy="weight")


def _servers(answer: Answer, type: str) -> Iterator[Server]:
    condition = answer.condition
    judgement = condition.judgement.value if len(condition.checks) > 1 else "any_ok"
    for value in answer.values:
        server = Server(value, checks=condition.checks, judgement=judgement, is_last_standby=condition.is_last_standby)
        yield server.flattened(type) if answer.is_flattened else server
