"""The answers of the last minute by access domain and address, from the engine's counts of records."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from trunkline.engine import NameCounts
from trunkline.health.given import Answers, Given
from trunkline.health.resolution import Resolutions
from trunkline.node.traffic.record_owners import Owners, divide_alike, record_owners
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.state import EngineState

MAX_SETTLING_TIME = 10.0
"""After a change, answers are current when they have been counted for one TTL, or for this many seconds."""

ByAddress = dict[str, float]


class Mark(NamedTuple):
    """A moment between two samples."""

    samples: int
    """The number of samples before it."""
    seconds: float
    """The counted time before it."""


START = Mark(0, 0.0)


@dataclass(slots=True)
class _Domain:
    """What is known of an access domain with queries in the window."""

    choices: Choices
    changed: Mark = START
    """When the last change of its choices was noticed."""
    known: Mark = START
    """Before this moment it had no choices, so its answers cannot be told apart."""
    last_query: Mark = START
    parts: list[tuple[Mark, ByAddress]] = field(default_factory=list)
    """The answers from each mark on. No part spans a change, or two steps of the window."""
    unknown: Sequence[tuple[bytes, int]] = ()
    """The records of the last sample that belonged to no address. The engine has new answers a moment before the node
    notes them, so these records get a second look."""


class AnswerCounts:
    """Keeps the answers of each access domain apart from those before its last change. Not thread-safe."""

    def __init__(self) -> None:
        self._domains: dict[str, _Domain] = {}
        self._untaken: dict[str, ByAddress] = {}

    def has_changed(self, state: EngineState) -> bool:
        """Whether an access domain with queries has got new choices since the last sample."""
        choices = state.compiled.choices
        return any(choices.get(key, _NO_CHOICES) is not domain.choices for key, domain in self._domains.items())

    def add(
        self,
        counts: Mapping[str, Sequence[NameCounts]],
        state: EngineState,
        resolutions: Sequence[Resolutions],
        *,
        step: Mark,
        begin: Mark,
        end: Mark,
    ) -> None:
        """Adds the sample from `begin` to `end`. `step` is the beginning of the window's step that it belongs to.
        `resolutions` are all that were in use meanwhile."""
        all_choices = state.compiled.choices
        for key in counts:
            if key not in self._domains:
                self._domains[key] = _Domain(all_choices.get(key, _NO_CHOICES))
            self._domains[key].last_query = begin
        finder = _AddressFinder(state, resolutions)
        for key, domain in self._domains.items():
            choices = all_choices.get(key, _NO_CHOICES)
            if key in counts or domain.unknown:
                answers = finder.count(domain, choices, counts.get(key, ()))
                if not domain.parts or domain.parts[-1][0] < max(step, domain.changed):
                    domain.parts.append((begin, {}))
                _add_to(domain.parts[-1][1], answers)
                _add_to(self._untaken.setdefault(key, {}), answers)
            if not domain.choices:
                domain.known = domain.changed = end
            elif choices is not domain.choices and not finder.divide_alike(domain.choices, choices):
                domain.changed = end
            domain.choices = choices

    def forget_before(self, window: Mark) -> None:
        """Drops what has left the window."""
        self._domains = {key: domain for key, domain in self._domains.items() if domain.last_query >= window}
        for domain in self._domains.values():
            domain.parts = [part for part in domain.parts if part[0] >= window]

    def read(self, state: EngineState, *, window: Mark, recent: Mark, end: Mark, now: float) -> Answers:
        """The answers up to `end`, which is the monotonic time `now`. They begin at `window`, or at a later change. If
        that change is too new, they begin at `recent`."""
        access_domains = state.config.access_domains
        answers = {}
        for key, domain in self._domains.items():
            if not domain.choices or key not in access_domains:
                continue
            is_restarted = domain.changed > window
            settling_time = min(max(access_domains[key].ttl, 1), MAX_SETTLING_TIME)
            is_current = not is_restarted or end.seconds - domain.changed.seconds >= settling_time
            begin = max(window, domain.changed) if is_current else max(recent, domain.known)
            seconds = end.seconds - begin.seconds
            counts: ByAddress = {}
            for mark, part in domain.parts:
                if mark >= begin:
                    _add_to(counts, part)
            answers[key] = Given(_rates(counts, seconds), now - seconds, seconds, is_current, 0.0, is_restarted)
        return answers

    def take(self, seconds: float, now: float) -> Answers:
        """All answers since the last call, which was `seconds` ago, also those before a change."""
        untaken = self._untaken
        self._untaken = {}
        return {key: Given(_rates(counts, seconds), now - seconds, seconds, True) for key, counts in untaken.items()}


class _AddressFinder:
    """Turns the counts of records into those of addresses, for one sample. Many access domains share their choices, so
    results are cached by the identity of the choices."""

    def __init__(self, state: EngineState, resolutions: Sequence[Resolutions]) -> None:
        self._state = state
        self._resolutions = resolutions
        self._owners: dict[int, tuple[Choices, Owners]] = {}
        self._alike: dict[tuple[int, int], tuple[Choices, bool]] = {}

    def divide_alike(self, former: Choices, present: Choices) -> bool:
        pair = id(former), id(present)
        if pair not in self._alike:
            self._alike[pair] = former, divide_alike(former, present)
        return self._alike[pair][1]

    def count(self, domain: _Domain, choices: Choices, versions: Sequence[NameCounts]) -> ByAddress:
        """The new answers of an access domain by address. Updates its `unknown` records."""
        owners = self._owners_in(choices)
        if domain.choices is not choices:
            owners = {**self._owners_in(domain.choices), **owners}
        records = [*version.answers for version in versions]
        answers: ByAddress = defaultdict(float)
        for data, count in (*domain.unknown, *records):
            names = owners.get(data, ())
            if len(names) == 1:
                answers[names[0]] += count
            elif names:
                for name, part in self._parts(names, choices, versions).items():
                    answers[name] += count * part
        answers.pop("", None)  # `all_down_records`
        domain.unknown = [(data, count) for data, count in records if data not in owners]
        return answers

    def _owners_in(self, choices: Choices) -> Owners:
        if id(choices) not in self._owners:
            self._owners[id(choices)] = choices, record_owners(choices, self._resolutions)
        return self._owners[id(choices)][1]

    def _parts(self, names: Sequence[str], choices: Choices, versions: Iterable[NameCounts]) -> Mapping[str, float]:
        """Divides a record that several addresses have, in proportion to their computed queries."""
        queries = dict.fromkeys(names, 0.0)
        for version in versions if choices else ():
            for (_, name), count in self._state.compiler.clients.divide(
                choices, version.lines, version.queries
            ).items():
                if name in queries:
                    queries[name] += count
        total = sum(queries.values())
        if not total:
            return dict.fromkeys(names, 1 / len(names))
        return {name: count / total for name, count in queries.items() if count}


_NO_CHOICES: Choices = {}


def _add_to(sums: ByAddress, counts: Mapping[str, float]) -> None:
    for name, count in counts.items():
        sums[name] = sums.get(name, 0.0) + count


def _rates(counts: ByAddress, seconds: float) -> ByAddress:
    return {name: count / seconds for name, count in counts.items()} if seconds else {}
