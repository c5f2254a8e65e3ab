"""Determines which clients get other answers after a change, for the log, `plan` and the console."""

from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass
from functools import cache, cached_property, lru_cache
from operator import add, itemgetter
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.containers.large_sort import sorted_in_steps
from trunkline.documents.line_summary import summarise_clients
from trunkline.health.availability import NO_ENABLED_ADDRESS
from trunkline.health.by_line import category_of
from trunkline.health.status import DISABLED
from trunkline.lines.catalogue import DEFAULT, Category, ancestors
from trunkline.lines.ranges import Labels
from trunkline.policies import find_policy
from trunkline.policies.policy import Draw
from trunkline.reasons.reason import Reason, steps
from trunkline.results.answers import AnswerChange
from trunkline.results.shares import ClientShare
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.snapshot.sources import Source, Sources
from trunkline.snapshot.views import View, first_alike, view_of
from trunkline.steering.alike_clients import AlikeClients, ByExample
from trunkline.steering.candidates import answer_key
from trunkline.steering.choice import Choice
from trunkline.steering.choose import configured_lines
from trunkline.steering.shares import shares as shares_of

MAX_CACHED_SETTINGS = 2000
"""The maximum number of distinct settings for which the result of the comparison is cached. The cache helps only access
domains that share their settings; for all others, a larger cache would just take memory."""

Compilation = tuple[Compiler, Compiled]


_DELETED = Reason("deleted")


class FirstChanges(NamedTuple):
    """The changed answers of the first access domains by name, and the number of all changed answers."""

    changes: tuple[AnswerChange, ...]
    total: int


def answer_changes(
    before: Compilation, after: Compilation, keys: Iterable[str], *, with_ttl: bool = False
) -> tuple[AnswerChange, ...]:
    """The changed answers of these names and types: one for each line whose clients get other addresses, or get them in
    other shares. With `with_ttl`, a different TTL counts as a change too.

    The changes are sorted by access domain and then by line, with the line `default` last.
    """
    comparison = Comparison(before, after, with_ttl=with_ttl, with_shares=True)
    changes: list[AnswerChange] = []
    for key in sorted_in_steps(set(keys)):
        changes += comparison.changes(key)
    return tuple(changes)


def first_answer_changes(before: Compilation, after: Compilation, keys: Iterable[str], limit: int) -> FirstChanges:
    """The first `limit` of `answer_changes`. The others are only counted, which is much faster.

    Changes of shares alone are left out: the small steps of spill-over would flood the log. So are the regions that
    only follow the locations of carriers. A name that steers by distance gets one change for all regions that move
    alike, because a site can have a hundred.
    """
    comparison = Comparison(before, after, for_log=True)
    changes: list[AnswerChange] = []
    unlisted_count = 0
    for key in sorted_in_steps(set(keys)):
        if len(changes) < limit:
            changes += comparison.changes(key)
        else:
            unlisted_count += comparison.count(key)
    return FirstChanges(tuple(changes[:limit]), len(changes) + unlisted_count)


class _Switch(NamedTuple):
    """The choices for the clients on a line before and after, with their addresses. A choice is None while the access
    domain is not steered."""

    line: str
    old: Choice | None
    new: Choice | None
    old_addresses: tuple[str, ...]
    new_addresses: tuple[str, ...]
    old_shares: tuple[ClientShare, ...] = ()
    new_shares: tuple[ClientShare, ...] = ()
    regions: Reason | None = None

    @property
    def content(self) -> Hashable:
        """Equal for switches that differ only in their line."""
        new_steps = self.new.steps if self.new else ()
        return self.old_addresses, self.new_addresses, self.old_shares, self.new_shares, new_steps


@dataclass(frozen=True, eq=False)
class _Clients:
    """For each class of a name's clients: its views before and after a change, joined, and the line that names it."""

    views: Sequence[View]
    lines: Sequence[str]
    mainland_regions: frozenset[str]


class _Side:
    """The state before or after a change."""

    def __init__(self, compiler: Compiler, compiled: Compiled) -> None:
        self.compiler = compiler
        self.config = compiled.config
        self.choices = compiled.choices
        self.held = compiled.held
        self.sources = Sources(compiled)
        self._answer_keys: dict[tuple[int, int | None], Hashable] = {}

    def ttl(self, key: str) -> int | None:
        """The TTL of an access domain; None if it is not steered."""
        return self.config.access_domains[key].ttl if key in self.choices else None

    def is_by_distance(self, source: Source) -> bool:
        """Whether the answers are those of the nearest site."""
        return bool(source.key) and find_policy(self.config.access_domains[source.key].policy).by_distance

    def answer_key(self, source: Source) -> Hashable:
        """Equal for sources with equal answers. An access domain may answer with only some of its choices."""
        if not source.key:
            return id(source.records)
        identity = id(source.choices), self.ttl(source.key)
        if identity not in self._answer_keys:
            settings = answer_key(self.config.access_domains[source.key], self.config)
            has_all_choices = source.choices is self.choices[source.key]
            self._answer_keys[identity] = settings, id(self.held.get(source.key)), has_all_choices
        return self._answer_keys[identity]

    def deciding_lines(self, key: str) -> frozenset[str]:
        """The lines that make a difference to a steered access domain."""
        views = self.choices[key].keys()
        return configured_lines(self.config.access_domains[key], self.config).union(*views)


class Comparison:
    """Compares the answers before and after a change, once for all access domains with the same settings."""

    def __init__(
        self,
        before: Compilation,
        after: Compilation,
        *,
        with_ttl: bool = False,
        with_shares: bool = False,
        for_log: bool = False,
    ) -> None:
        self._for_log = for_log
        self._before = _Side(*before)
        self._after = _Side(*after)
        self._with_ttl = with_ttl
        self._with_shares = with_shares
        self._switches_by_settings: dict[Hashable, list[_Switch]] = {}
        self._view_pairs_by_lines: dict[tuple[frozenset[str], frozenset[str]], Iterable[tuple[View, View]]] = {}
        self._explanations: dict[int, tuple[Reason, str]] = {}
        """The reason and its sentence, by the id() of a choice."""

    def changes(self, key: str) -> list[AnswerChange]:
        """The changed answers of an access domain, by line, default last."""
        old = self._before.sources.of(key)
        new = self._after.sources.of(key)
        old_ttl = self._before.ttl(old.key)
        new_ttl = self._after.ttl(new.key)
        changes: list[AnswerChange] = []
        for switch in self._visible_switches(key, old, new):
            reason, sentence = self._explanation(key, old, new, switch.new)
            change = AnswerChange(
                access_domain=key,
                line=switch.line,
                before=switch.old_addresses,
                after=switch.new_addresses,
                because=sentence,
                reason=reason,
                ttl_before=old_ttl if switch.old else None,
                ttl_after=new_ttl if switch.new else None,
                shares_before=switch.old_shares,
                shares_after=switch.new_shares,
                regions=switch.regions,
            )
            changes.append(change)
        if _has_repeated_line(changes):
            changes = list(dict.fromkeys(changes))
        return sorted(changes, key=lambda change: (change.line == DEFAULT, change.line))

    def count(self, key: str) -> int:
        """The number of `changes`."""
        switches = self._visible_switches(key, self._before.sources.of(key), self._after.sources.of(key))
        if _has_repeated_line(switches):  # some may give equal changes, which count once
            return len(self.changes(key))
        return len(switches)

    def _visible_switches(self, key: str, old: Source, new: Source) -> list[_Switch]:
        """The switches that clients notice. Where no access domain answers, records take the place of its choice."""
        settings = self._before.answer_key(old), self._after.answer_key(new)
        if settings not in self._switches_by_settings:
            if len(self._switches_by_settings) >= MAX_CACHED_SETTINGS:
                self._switches_by_settings.clear()
            switches = self._switches(key, old, new)
            if (old.records or new.records) and not (old.choices or new.choices):
                switches = [_Switch("any", None, None, (), ())]
            self._switches_by_settings[settings] = _with_records(switches, old, new)
        return self._switches_by_settings[settings]

    def _switches(self, key: str, before: Source, after: Source) -> list[_Switch]:
        """A switch for each line whose addresses change. With `with_ttl`, every line gets one if the TTL changes."""
        has_ttls = self._with_ttl and before.choices and after.choices
        has_new_ttl = has_ttls and self._before.ttl(before.key) != self._after.ttl(after.key)
        old_views, new_views = self._paired_views(before, after)
        if not old_views:
            return []
        if isinstance(before.choices, ByExample) and isinstance(after.choices, ByExample) and old_views is new_views:
            firsts = _first_with_same_examples(before.choices.alike, after.choices.alike)
        else:
            firsts = first_alike(map(before.choices.get, old_views), map(after.choices.get, new_views))
        switches = {}
        for first in set(firsts):
            old = before.choices.get(old_views[first])
            new = after.choices.get(new_views[first])
            if switch := self._switch(old, new, has_new_ttl=bool(has_new_ttl)):
                switches[first] = switch
        if not switches:
            return []
        other_lines = DEFAULT if any(before.choices) or any(after.choices) else "any"
        clients = _clients(old_views, new_views, other_lines)
        numbers: dict[Hashable, int] = {}
        contents = [(first, numbers.setdefault(switch.content, len(numbers))) for first, switch in switches.items()]
        left_out = self._following_regions(key, clients.mainland_regions)
        is_merged = self._for_log and (self._before.is_by_distance(before) or self._after.is_by_distance(after))
        rows = _rows(clients, firsts, tuple(contents), left_out, is_merged=is_merged)
        return [switches[first]._replace(line=line, regions=regions) for first, line, regions in rows]

    def _switch(self, old: Choice | None, new: Choice | None, *, has_new_ttl: bool) -> _Switch | None:
        """The switch between two choices, still without its line. None if clients do not notice it."""
        old_addresses = old.answers if old else ()
        new_addresses = new.answers if new else ()
        shares = old.spill_shares if old else (), new.spill_shares if new else ()
        has_new_shares = self._with_shares and _percentages(shares[0]) != _percentages(shares[1])
        if self._with_shares and old and new and old_addresses == new_addresses and _has_new_weights(old, new):
            shares = _weighted_shares(old), _weighted_shares(new)
            has_new_shares = True
        elif self._with_shares and old and new and not any(shares) and _has_new_policy(old, new):
            shares = _shares_if_weighted(old), _shares_if_weighted(new)
        is_noticed = has_new_ttl or has_new_shares or old_addresses != new_addresses
        return _Switch("", old, new, old_addresses, new_addresses, *shares) if is_noticed else None

    def _following_regions(self, key: str, regions: frozenset[str]) -> frozenset[str]:
        """Those of these regions of mainland China that an access domain for carriers does not use. Their health
        differs only because each carrier's location is in a region too."""
        if not (self._for_log and regions and key in self._before.choices and key in self._after.choices):
            return frozenset()
        configured = configured_lines(self._after.config.access_domains[key], self._after.config)
        unused = regions - configured
        return unused if unused and Category.ISP in map(category_of, configured) else frozenset()

    def _explanation(self, key: str, old: Source, new: Source, choice: Choice | None) -> tuple[Reason, str]:
        """The reason for the new answer, and its sentence."""
        if choice is None or new.key != key:
            domain = self._after.config.access_domains.get(key)
            cause = None
            if domain is None and key in self._before.config.access_domains:
                cause = _DELETED
            elif domain and not self._after.choices.get(key):
                cause = NO_ENABLED_ADDRESS if domain.enabled else DISABLED
            return _why_not_steered(cause, old.wildcard, new.wildcard, new.key)
        if id(choice) not in self._explanations:
            reason = choice.reason
            self._explanations[id(choice)] = reason, str(reason)
        return self._explanations[id(choice)]

    def _paired_views(self, before: Source, after: Source) -> tuple[tuple[View, ...], tuple[View, ...]]:
        """The views that the same clients have before and after."""
        old = before.choices
        new = after.choices
        if not (old and new) or (old.keys() == new.keys() and self._before.compiler is self._after.compiler):
            views = tuple(old or new)
            return views, views
        pairs = self._views_of_classes(self._before.deciding_lines(before.key), self._after.deciding_lines(after.key))
        pairs = [(old_view, new_view) for old_view, new_view in pairs if old_view in old and new_view in new]
        return tuple([view for view, _ in pairs]), tuple([view for _, view in pairs])

    def _views_of_classes(self, old_lines: frozenset[str], new_lines: frozenset[str]) -> Iterable[tuple[View, View]]:
        """For each client class of both line tables: its view before the change, and its view after the change.

        A line may exist in only one of the tables. In the other table, the view of that line's clients consists of
        their remaining lines.
        """
        if old_lines == new_lines:  # for example, only the line table changed: the views are known
            old_views = self._before.compiler.views(old_lines).distinct
            new_views = self._after.compiler.views(new_lines).distinct
            return [(view, view) for view in dict.fromkeys(old_views + new_views)]
        if (old_lines, new_lines) not in self._view_pairs_by_lines:
            pairs = ((view_of(lines, old_lines), view_of(lines, new_lines)) for lines in self._client_classes)
            self._view_pairs_by_lines[old_lines, new_lines] = dict.fromkeys(pairs)
        return self._view_pairs_by_lines[old_lines, new_lines]

    @cached_property
    def _client_classes(self) -> Iterable[Labels]:
        return dict.fromkeys([*self._before.compiler.table.classes, *self._after.compiler.table.classes])


@lru_cache(256)
def _first_with_same_examples(old: AlikeClients, new: AlikeClients) -> tuple[int, ...]:
    return first_alike(old.example_of_view, [new.examples[new.positions[view]] for view in old.positions])


@lru_cache(256)
def _clients(old_views: tuple[View, ...], new_views: tuple[View, ...], other_lines: str) -> _Clients:
    lines = [line or other_lines for line in map(_narrowest_line, old_views, new_views, strict=False)]
    return _Clients(
        list(map(add, old_views, new_views, strict=False)), lines, frozenset(filter(_is_mainland_region, lines))
    )


@lru_cache(256)
def _rows(
    clients: _Clients,
    switch_of_view: tuple[int, ...],
    contents: tuple[tuple[int, int], ...],
    left_out: frozenset[str],
    *,
    is_merged: bool,
) -> Sequence[tuple[int, str, Reason | None]]:
    """The switch, the line and the summary of regions for each change. Switches and their `contents` are numbers here,
    so that names with other servers share the result.

    If the name has many regions, the switches with one content get a common summary. With `is_merged`, only the first
    of them by line is kept.
    """
    content_of = dict(contents)
    groups: dict[int, list[View]] = {}
    for view, switch in zip(clients.views, switch_of_view, strict=True):
        if switch in content_of:
            groups.setdefault(content_of[switch], []).append(view)
    summaries = {content: summarise_clients(group, clients.views) for content, group in groups.items()}
    rows: dict[Hashable, tuple[int, str, Reason | None]] = {}
    for line, switch in sorted(zip(clients.lines, switch_of_view, strict=True), key=itemgetter(0)):
        if switch in content_of and line not in left_out:
            regions = summaries[content_of[switch]]
            identity = content_of[switch] if is_merged and regions else (line, switch)
            rows.setdefault(identity, (switch, line, regions))
    return list(rows.values())


def _with_records(switches: list[_Switch], old: Source, new: Source) -> list[_Switch]:
    if not (old.records or new.records):
        return switches
    if old.records:
        switches = [switch._replace(old_addresses=old.shown_records) for switch in switches]
    if new.records:
        switches = [switch._replace(new_addresses=new.shown_records) for switch in switches]
    return [switch for switch in switches if set(switch.old_addresses) != set(switch.new_addresses)]


@lru_cache(100)
def _why_not_steered(cause: Reason | None, old_wildcard: str, new_wildcard: str, new_key: str) -> tuple[Reason, str]:
    """Explains what answers in place of a name's own access domain. `cause` says why that does not, if there is one."""
    reasons = [cause] if cause else []
    if new_wildcard:
        reasons.append(Reason("wildcard_takes_over", wildcard=new_wildcard))
    elif old_wildcard:
        reasons.append(Reason("wildcard_ends", wildcard=old_wildcard))
    elif new_key:
        reasons.append(Reason("document", kind=AccessDomain.kind, name=new_key))
    elif cause != _DELETED:
        reasons.append(Reason("zone_records"))
    reason = steps(*reasons)
    return reason, str(reason)


@cache
def _is_mainland_region(line: str) -> bool:
    return "internal" in (line, *ancestors(line))


def _percentages(shares: Iterable[ClientShare]) -> set[tuple[str, float]]:
    """The addresses among which spill-over divides the clients, each with its share."""
    return {(share.address, share.percent) for share in shares}


def _has_new_weights(old: Choice, new: Choice) -> bool:
    """Whether the same endpoints get other parts of the clients, without spill-over."""
    if old.spill or new.spill or (old.draw, old.pools) == (new.draw, new.pools):
        return False
    return _parts_by_endpoint(old) != _parts_by_endpoint(new)


def _has_new_policy(old: Choice, new: Choice) -> bool:
    """Whether another rule decides among the pools, or within one of them."""
    old_rules = {pool.name: pool.rule for pool in old.pools}
    return old.rule != new.rule or any(old_rules.get(pool.name, pool.rule) != pool.rule for pool in new.pools)


def _shares_if_weighted(choice: Choice) -> tuple[ClientShare, ...]:
    """Empty unless weights divide the clients between several pools, or between several addresses of a pool."""
    draws = [(choice.draw, choice.pools), *((pool.draw, pool.addresses) for pool in choice.pools)]
    is_weighted = any(draw in (Draw.WEIGHT, Draw.STICKY) and len(members) > 1 for draw, members in draws)
    return _weighted_shares(choice) if is_weighted else ()


def _parts_by_endpoint(choice: Choice) -> dict[str, float]:
    endpoints = {address.name: address.endpoint for pool in choice.pools for address in pool.addresses}
    parts = dict.fromkeys(endpoints.values(), 0.0)
    for share in shares_of(choice):
        parts[endpoints[share.address]] += share.part
    return {endpoint: round(part, 3) for endpoint, part in parts.items()}


def _weighted_shares(choice: Choice) -> tuple[ClientShare, ...]:
    return tuple(ClientShare(name, pool, round(100 * part, 1), full=False) for pool, name, part in shares_of(choice))


def _narrowest_line(old_view: View, new_view: View) -> str:
    """The first line of the view with more lines, but `default` only if neither has another; empty without any."""
    view = max(new_view, old_view, key=lambda lines: (len(lines), lines != (DEFAULT,)))
    return view[0] if view else ""


def _has_repeated_line(changes: Sequence[AnswerChange | _Switch]) -> bool:
    return len({change.line for change in changes}) < len(changes)
