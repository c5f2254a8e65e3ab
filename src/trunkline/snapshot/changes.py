"""Determines which clients get other answers after a change, for the log, `plan` and the console."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property
from itertools import chain
from typing import NamedTuple

from dns.rdatatype import RdataType

from trunkline.documents.config import Config
from trunkline.documents.dns_name import normalize_name, parse_name
from trunkline.documents.large_sort import sorted_in_steps
from trunkline.documents.zones.targets import Targets
from trunkline.health.availability import DISABLED, NO_ENABLED_ADDRESS
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.ranges import Labels
from trunkline.reasons.reason import Reason, steps
from trunkline.results.answers import AnswerChange
from trunkline.snapshot.compile import AnswerKey, Compiled, Compiler, answer_key
from trunkline.snapshot.views import View
from trunkline.steering.choice import Choice
from trunkline.steering.choose import configured_lines


class FirstChanges(NamedTuple):
    """Changed answers of the first access domains by name, and the number of all."""

    changes: tuple[AnswerChange, ...]
    total: int


def answer_changes(
    before: tuple[Compiler, Compiled], after: tuple[Compiler, Compiled], keys: Iterable[str], *, with_ttl: bool = False
) -> tuple[AnswerChange, ...]:
    """The lines of these access domains whose clients get other addresses, sorted by name, default last. `with_ttl`
    includes those whose clients get the same addresses with another TTL."""
    sides = _Sides(before, after, with_ttl)
    return tuple(chain.from_iterable(_sorted_changes(key, sides) for key in sorted_in_steps({*keys})))


def first_answer_changes(
    before: tuple[Compiler, Compiled], after: tuple[Compiler, Compiled], keys: Iterable[str], most: int
) -> FirstChanges:
    """The first `most` of `answer_changes`. The others are only counted, which is much faster."""
    sides = _Sides(before, after)
    found: list[AnswerChange] = []
    rest = iter(sorted_in_steps({*keys}))
    for key in rest:
        found += _sorted_changes(key, sides)
        if len(found) >= most:
            break
    counts: dict[object, int] = {}
    others = 0
    for key in rest:
        alike = sides.alike(key)
        if alike not in counts:
            counts[alike] = len({*_changes_of(key, sides)})
        others += counts[alike]
    return FirstChanges(tuple(found[:most]), len(found) + others)


def _sorted_changes(key: str, sides: _Sides) -> list[AnswerChange]:
    return sorted({*_changes_of(key, sides)}, key=lambda change: (change.line == DEFAULT, change.line))


def _changes_of(key: str, sides: _Sides) -> Iterator[AnswerChange]:
    ttl, new_ttl = (_ttl(key, compiled) for _, compiled in (sides.before, sides.after))
    other_ttl = ttl is not None and new_ttl is not None and ttl != new_ttl
    for line, old, new, explained in sides.differing(key, every_line=sides.with_ttl and other_ttl):
        reason, because = explained or _explained(_why_none(key, sides.after[1]))
        before, after = sides.answers(key, old, new)
        if before != after or (old and new):  # the zone may have the same records as the access domain
            ttls = ttl if old else None, new_ttl if new else None
            yield AnswerChange(key, line, before, after, because, reason, *ttls)


def _explained(reason: Reason) -> Explained:
    return reason, str(reason)


def _ttl(key: str, compiled: Compiled) -> int | None:
    """None if it is not steered."""
    return compiled.config.access_domains[key].ttl if key in compiled.choices else None


ViewChoice = tuple[View, Choice | None]

Explained = tuple[Reason, str]
"""The reason of a choice, and its sentence."""

Differing = list[tuple[str, Choice | None, Choice | None, Explained | None]]
"""Lines with the choices before and after, and the reason of the latter."""


@dataclass(frozen=True)
class _Sides:
    """The state before and after. Differences are determined once for all access domains with the same settings."""

    before: tuple[Compiler, Compiled]
    after: tuple[Compiler, Compiled]
    with_ttl: bool = False
    _known: dict[object, Differing] = field(default_factory=dict)
    _pairs: dict[object, Iterable[tuple[View, View]]] = field(default_factory=dict)

    def differing(self, key: str, *, every_line: bool) -> Differing:
        """The lines whose choices give other addresses, or every line."""
        known = self._settings(key), every_line
        if known not in self._known:
            self._known[known] = [
                (line, old, new, _explained(new.reason) if new else None)
                for line, old, new in _by_line(self._choice_pairs(key))
                if every_line or _addresses(old) != _addresses(new)
            ]
        return self._known[known]

    def alike(self, key: str) -> object:
        """Equal for access domains with the same number of changes."""
        compiled = (one for _, one in (self.before, self.after))
        return self._settings(key), *(
            () if one.choices.get(key) else answers.of(key)
            for one, answers in zip(compiled, self._zone_answers, strict=True)
        )

    def answers(self, key: str, old: Choice | None, new: Choice | None) -> tuple[tuple[str, ...], tuple[str, ...]]:
        """The addresses of these choices; the zone's own records if one is missing."""
        before, after = self._zone_answers
        return _addresses(old) if old else before.of(key), _addresses(new) if new else after.of(key)

    def _settings(self, key: str) -> tuple[AnswerKey | None, ...]:
        """The settings before and after; None if it is not steered."""
        return tuple(
            answer_key(one.config.access_domains[key], one.config) if key in one.choices else None
            for _, one in (self.before, self.after)
        )

    @cached_property
    def _zone_answers(self) -> tuple[ZoneAnswers, ZoneAnswers]:
        return ZoneAnswers(self.before[1].config), ZoneAnswers(self.after[1].config)

    def _choice_pairs(self, key: str) -> list[tuple[ViewChoice, ViewChoice]]:
        """If the views changed, the client classes show which old view belongs to which new one."""
        old, new = (compiled.choices.get(key, {}) for _, compiled in (self.before, self.after))
        if old and new and (old.keys() != new.keys() or self.before[0] is not self.after[0]):
            pairs = self._views_of_classes(key)
            return [((one, old[one]), (other, new[other])) for one, other in pairs if one in old and other in new]
        return [((view, old.get(view)), (view, new.get(view))) for view in dict.fromkeys([*old, *new])]

    def _views_of_classes(self, key: str) -> Iterable[tuple[View, View]]:
        """The view of each client class of both line tables before and after.

        A line that only one table has is in no view of the other one: its clients match their remaining lines there.
        """
        old, new = (
            configured_lines(one.config.access_domains[key], one.config).union(*one.choices[key])
            for _, one in (self.before, self.after)
        )
        if old == new:  # for example, only the line table changed: the views are known
            known = (compiler.views(old).distinct for compiler, _ in (self.before, self.after))
            return [(view, view) for view in dict.fromkeys(chain.from_iterable(known))]
        if (old, new) not in self._pairs:
            pairs = (
                (tuple(filter(old.__contains__, one)), tuple(filter(new.__contains__, one))) for one in self._classes
            )
            self._pairs[old, new] = dict.fromkeys(pairs)
        return self._pairs[old, new]

    @cached_property
    def _classes(self) -> Iterable[Labels]:
        return dict.fromkeys(lines for compiler, _ in (self.before, self.after) for lines in compiler.table.classes)


def _by_line(pairs: Iterable[tuple[ViewChoice, ViewChoice]]) -> Iterable[tuple[str, Choice | None, Choice | None]]:
    """Each line once for the same two choices, which several views may share."""
    found: dict[tuple[str, int, int], tuple[str, Choice | None, Choice | None]] = {}
    for (view, old), (later, new) in pairs:
        line = next(iter(later if len(later) >= len(view) else view), "any")
        found.setdefault((line, id(old), id(new)), (line, old, new))
    return found.values()


def _addresses(choice: Choice | None) -> tuple[str, ...]:
    return choice.answers if choice else ()


def _why_none(key: str, compiled: Compiled) -> Reason:
    domain = compiled.config.access_domains.get(key)
    if domain is None:
        return Reason("deleted")
    return steps(NO_ENABLED_ADDRESS if domain.enabled else DISABLED, Reason("zone_records"))


class ZoneAnswers:
    """The zone's own records for the names of access domains, which are returned while these are not steered.

    For the documents of one configuration. Results are cached by zone."""

    def __init__(self, config: Config) -> None:
        self._config = config
        self._zones = dict[str, Targets]()

    def of(self, key: str) -> tuple[str, ...]:
        """The records for the name and type of the access domain. A CNAME applies to every type."""
        name, _, type_ = key.rpartition("/")
        zone = self._config.zone_of(name)
        if zone is None:
            return ()
        if zone.name not in self._zones:
            self._zones[zone.name] = Targets(zone.contents)
        records = self._zones[zone.name].records(parse_name(name))
        if found := records.get(RdataType.CNAME):
            return tuple(normalize_name(rdata.to_text()) for rdata in found.rdatas)
        found = records.get(RdataType[type_])
        return tuple(rdata.to_text() for rdata in found.rdatas) if found else ()
