"""Which clients have moved within the brake's window, and which answers a failure would change in addition.

Access domains with the same settings share their choices and their history, so each combination is examined once.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from trunkline.health.availability import Availability
from trunkline.snapshot.compile import Choices, Compiled, Compiler
from trunkline.snapshot.views import View, values_for, view_of, views_by_objects
from trunkline.steering.brake import HeldAnswers, History, Move, answer_count, examples_of, still_held, with_hold
from trunkline.steering.choice import Choice
from trunkline.steering.failing_pages import failing_addresses

NO_HISTORY: History = {}


@dataclass(frozen=True, slots=True)
class Moves:
    """The history of each access domain whose answers have changed lately."""

    by_key: Mapping[str, History] = frozendict()

    def since(self, start: float) -> Moves:
        """Without the moves up to that time."""
        distinct = {id(history): history for history in self.by_key.values()}
        recent = {identity: _since(history, start) for identity, history in distinct.items()}
        by_key = {key: recent[id(history)] for key, history in self.by_key.items() if recent[id(history)]}
        return Moves(by_key)

    def merged_until(self, start: float) -> Moves:
        """With one move for each view in place of its moves up to that time, so that a long hold needs no more room."""
        distinct = {id(history): history for history in self.by_key.values()}
        merged = {
            identity: _converted(history, lambda moves: _merged_until(moves, start))
            for identity, history in distinct.items()
        }
        return Moves({key: merged[id(history)] for key, history in self.by_key.items()})

    def failover_count(self, compiled: Compiled) -> int:
        """The number of answers in `compiled` that failures have changed, and that are not back where they began."""
        counts: Counter[tuple[int, int]] = Counter()
        examples: dict[tuple[int, int], tuple[History, str]] = {}
        for key, history in self.by_key.items():
            if choices := compiled.choices.get(key):
                counts[id(history), id(choices)] += 1
                examples[id(history), id(choices)] = history, key
        return sum(counts[identity] * _failover_count(*example, compiled) for identity, example in examples.items())


class MovesAfterStep(NamedTuple):
    """The moves after a step, and the former answers of the clients that a failure would move for the first time."""

    moves: Moves
    holdable: HeldAnswers
    holdable_count: int


class _DomainChange(NamedTuple):
    history: History
    former: Choices
    holdable_count: int


@dataclass(frozen=True)
class MoveFinder:
    """Compares the answers before and after a step. A move counts as a failover only in a step `by_health`, or if a
    name leaves a server alone."""

    compiler: Compiler
    before: Compiled
    availability_before: Availability
    after: Compiled
    availability_after: Availability
    monotonic: float
    by_health: bool

    def change(self, moves: Moves, keys: Iterable[str]) -> MovesAfterStep:
        """Adds the moves of these access domains."""
        by_key = dict(moves.by_key)
        holdable = {}
        holdable_count = 0
        examined: dict[tuple[int, int, int], _DomainChange] = {}
        for key in keys:
            old = self.before.choices.get(key)
            new = self.after.choices.get(key)
            if not new:
                by_key.pop(key, None)
            if not (old and new):  # after a restart there are no old answers, but there may be saved moves
                continue
            history = moves.by_key.get(key, NO_HISTORY)
            identity = id(old), id(new), id(history)
            if identity not in examined:
                examined[identity] = self._domain_change(key, old, new, history)
            change = examined[identity]
            if any(change.history.values()):
                by_key[key] = change.history
            if change.holdable_count:
                holdable[key] = change.former
                holdable_count += change.holdable_count
        return MovesAfterStep(Moves(by_key), holdable, holdable_count)

    def _domain_change(self, key: str, old: Choices, new: Choices, history: History) -> _DomainChange:
        config = self.after.config
        domain = config.access_domains[key]
        new_lines = frozenset[str]().union(*new)
        views = self.compiler.transient_views(new_lines.union(*old, *history)).distinct
        old_choices = values_for(views, old)
        new_choices = values_for(views, new)
        earlier_moves = values_for(views, history)
        examples = examples_of(views, domain, config, old.values(), self.availability_before, self.availability_after)
        new_history: dict[View, tuple[Move, ...]] = dict.fromkeys(views, ())
        former: dict[View, Choice] = {}
        holdable_views: set[View] = set()
        leaves_alone = not failing_addresses(domain, config) <= self._failing_before(key)
        for first, alike in views_by_objects(views, examples, old_choices, new_choices, earlier_moves).items():
            old_choice = old_choices[first]
            new_choice = new_choices[first]
            moves = earlier_moves[first] or ()
            if old_choice and new_choice:
                former |= dict.fromkeys(alike, new_choice)
                if old_choice.answers != new_choice.answers:
                    held = self._held(key, views[first], old_choice, new_choice) if self.by_health else None
                    if held and (old_choice.hold or not _has_moved(moves)):
                        former |= dict.fromkeys(alike, held)
                        holdable_views.update(view_of(view, new_lines) for view in alike)
                    is_failover = held is not None or leaves_alone
                    moves += (Move(self.monotonic, old_choice.answers, new_choice.answers, is_failover),)
            new_history |= dict.fromkeys(alike, moves)
        return _DomainChange(new_history, former, answer_count(domain, config, holdable_views))

    def _failing_before(self, key: str) -> set[str]:
        config = self.before.config
        return failing_addresses(config.access_domains[key], config)

    def _held(self, key: str, view: View, old: Choice, new: Choice) -> Choice | None:
        config = self.after.config
        domain = config.access_domains[key]
        former = with_hold(old, domain, config, self.availability_before)
        return still_held(former, new, domain, view, config, self.availability_after)


def _since(history: History, start: float) -> History:
    recent = _converted(history, lambda moves: tuple(move for move in moves if move.at > start))
    return recent if any(recent.values()) else NO_HISTORY


def _converted(history: History, convert: Callable[[tuple[Move, ...]], tuple[Move, ...]]) -> History:
    """Clients who shared their moves still share them."""
    converted = {moves: convert(moves) for moves in set(history.values())}
    return {view: converted[moves] for view, moves in history.items()}


def _merged_until(moves: tuple[Move, ...], start: float) -> tuple[Move, ...]:
    old = [move for move in moves if move.at <= start]
    if not old:
        return moves
    merged = Move(old[-1].at, old[0].before, old[-1].after, any(move.is_failover for move in old))
    return (merged, *moves[len(old) :])


def _has_moved(moves: tuple[Move, ...]) -> bool:
    return bool(moves) and moves[0].before != moves[-1].after


def _failover_count(history: History, key: str, compiled: Compiled) -> int:
    config = compiled.config
    lines = frozenset[str]().union(*compiled.choices[key])
    moved = (view for view, moves in history.items() if _has_moved(moves) and any(move.is_failover for move in moves))
    return answer_count(config.access_domains[key], config, {view_of(view, lines) for view in moved})
