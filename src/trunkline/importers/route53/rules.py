"""What Route 53 answers to one client in every state of health, as a small tree of rules.

A rule either answers or fails. The functions that build rules simplify them without changing any answer, so that most
trees of aliases end as a list that pools can express. None stands for a rule that always fails.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from fractions import Fraction
from typing import NamedTuple

from trunkline.importers.route53.conditions import DOWN, UP, Condition, both


@dataclass(frozen=True, slots=True)
class Answer:
    """The values of one record set. It fails unless its condition holds.

    If it `is_flattened`, the value is a host name whose IP addresses are answered.
    """

    values: tuple[str, ...]
    condition: Condition = UP
    is_flattened: bool = False


@dataclass(frozen=True, slots=True)
class First:
    """Answers with the first member that does not fail."""

    members: tuple[Rule, ...]


@dataclass(frozen=True, slots=True)
class Draw:
    """Answers with one of the members that do not fail, in proportion to their `shares`, which add up to 1."""

    members: tuple[Rule, ...]
    shares: tuple[Fraction, ...]

    def weighted(self) -> Iterator[tuple[Fraction, Rule]]:
        """Pairs of a share and its member."""
        return zip(self.shares, self.members, strict=True)


@dataclass(frozen=True, slots=True)
class Together:
    """Answers with all members that do not fail."""

    members: tuple[Answer, ...]


Rule = Answer | First | Draw | Together


class Outcome(NamedTuple):
    """The answer while something is `healthy`, and the `last_resort`, which never fails."""

    healthy: Rule | None
    last_resort: Rule

    @property
    def rule(self) -> Rule:
        """`healthy` and `last_resort` combined into one rule.

        The health of a single answer does not matter, because that answer is also the last resort.
        """
        is_single = isinstance(self.healthy, Answer) and as_if_up(self.healthy) == self.last_resort
        if is_single:
            return self.last_resort
        return first([self.healthy, self.last_resort]) or self.last_resort


def first(rules: Iterable[Rule | None]) -> Rule | None:
    """The first of the rules that does not fail. Rules after a rule that never fails are dropped."""
    members: dict[Rule, None] = {}
    candidates = (member for rule in rules for member in chain_of(rule))
    for member in candidates:
        members[member] = None
        if never_fails(member):
            break
    return First(tuple(members)) if len(members) > 1 else next(iter(members), None)


def draw(weighted: Iterable[tuple[Fraction | int, Rule | None]]) -> Rule | None:
    """One of the rules that do not fail, by weight."""
    weights: dict[Rule, Fraction] = defaultdict(Fraction)
    for weight, rule in weighted:
        if isinstance(rule, Draw) and _keeps_shares(rule):
            for share, member in rule.weighted():
                weights[member] += weight * share
        elif rule is not None:
            weights[rule] += weight
    if len(weights) <= 1:
        return next(iter(weights), None)
    total = sum(weights.values())
    return Draw(tuple(weights), tuple(weight / total for weight in weights.values()))


def together(rules: Iterable[Rule | None]) -> Rule | None:
    """All answers in the rules that do not fail."""
    members = tuple(dict.fromkeys(answer for rule in rules for answer in answers_in(rule)))
    if len(members) > 1 and all(member.condition == UP for member in members):
        values = dict.fromkeys(value for member in members for value in member.values)
        return Answer(tuple(values))
    return Together(members) if len(members) > 1 else next(iter(members), None)


def only_if(condition: Condition, rule: Rule | None) -> Rule | None:
    """A rule that also fails unless the condition holds."""
    if condition == DOWN or rule is None:
        return None
    if condition == UP:
        return rule
    if isinstance(rule, Answer):
        return replace(rule, condition=both(rule.condition, condition))
    return _with_members(rule, lambda member: only_if(condition, member))


def as_if_up(rule: Rule) -> Rule | None:
    """What the rule answers while everything is healthy."""
    if isinstance(rule, Answer):
        return replace(rule, condition=UP)
    return _with_members(rule, as_if_up)


def never_fails(rule: Rule) -> bool:
    """Whether the rule answers in every state of health."""
    return any(answer.condition == UP for answer in answers_in(rule))


def chain_of(rule: Rule | None) -> tuple[Rule, ...]:
    """The rules that are tried one after the other."""
    if rule is None:
        return ()
    return rule.members if isinstance(rule, First) else (rule,)


def answers_in(rule: Rule | None) -> Iterator[Answer]:
    """All answers in a rule, in its order."""
    if isinstance(rule, Answer):
        yield rule
    elif rule is not None:
        for member in rule.members:
            yield from answers_in(member)


def usual_values(rule: Rule) -> tuple[str, ...]:
    """The most likely answer while everything is healthy."""
    match rule:
        case First():
            return usual_values(rule.members[0])
        case Draw():
            likeliest = rule.shares.index(max(rule.shares))
            return usual_values(rule.members[likeliest])
    return tuple(value for answer in answers_in(rule) for value in answer.values)


def _with_members(rule: First | Draw | Together, change: Callable[[Rule], Rule | None]) -> Rule | None:
    members = [change(member) for member in rule.members]
    if isinstance(rule, Draw):
        return draw(zip(rule.shares, members, strict=True))
    return first(members) if isinstance(rule, First) else together(members)


def _keeps_shares(rule: Draw) -> bool:
    """Whether the members fail all at once, or never.

    Only then can they be merged into an outer draw. Otherwise the share of a failed member would be spread over the
    whole outer draw, instead of staying with the other members.
    """
    conditions = {answer.condition for answer in answers_in(rule)}
    return len(conditions) == 1 or all(map(never_fails, rule.members))
