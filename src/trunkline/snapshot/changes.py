"""Determines which clients get other answers after a change, for the log, `plan` and the console."""

from __future__ import annotations

from collections.abc import Iterable, Sequence, Set
from functools import cache, cached_property
from typing import NamedTuple

from dns.rdatatype import RdataType

from trunkline.documents.config import Config
from trunkline.documents.dns_name import normalize_name, parse_name
from trunkline.documents.host import shown_endpoint
from trunkline.documents.large_sort import sorted_in_steps
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.targets import Targets
from trunkline.health.availability import NO_ENABLED_ADDRESS
from trunkline.health.by_line import category_of
from trunkline.health.status import DISABLED
from trunkline.lines.catalogue import DEFAULT, Category, ancestors
from trunkline.lines.ranges import Labels
from trunkline.reasons.reason import Reason, steps
from trunkline.results.answers import AnswerChange
from trunkline.snapshot.compile import Choices, Compiled, Compiler
from trunkline.snapshot.views import View, view_of
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.choice import Choice
from trunkline.steering.choose import configured_lines

MAX_CACHED_SETTINGS = 2000
"""The maximum number of distinct settings for which the result of the comparison is cached. The cache helps only access
domains that share their settings; for all others, a larger cache would just take memory."""

Compilation = tuple[Compiler, Compiled]

_Settings = tuple[AnswerKey, int]


class FirstChanges(NamedTuple):
    """The changed answers of the first access domains by name, and the number of all changed answers."""

    changes: tuple[AnswerChange, ...]
    total: int


def answer_changes(
    before: Compilation, after: Compilation, keys: Iterable[str], *, with_ttl: bool = False
) -> tuple[AnswerChange, ...]:
    """The changed answers of these access domains: one for each line whose clients get other addresses or other shares
    of spill-over. With `with_ttl`, a different TTL counts as a change too.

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
    only follow the locations of carriers.
    """
    comparison = Comparison(before, after, with_following_regions=False)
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


class _Side:
    """The state before or after a change."""

    def __init__(self, compiler: Compiler, compiled: Compiled) -> None:
        self.compiler = compiler
        self.config = compiled.config
        self.choices = compiled.choices
        self.held = compiled.held
        self._zone_answers = ZoneAnswers(compiled.config)

    def ttl(self, key: str) -> int | None:
        """The TTL of an access domain; None if it is not steered."""
        return self.config.access_domains[key].ttl if key in self.choices else None

    def answer_key(self, key: str) -> _Settings | None:
        """The `answer_key` of an access domain, and the id() of what the brake holds; None if it is not steered."""
        if key not in self.choices:
            return None
        return answer_key(self.config.access_domains[key], self.config), id(self.held.get(key))

    def zone_records(self, key: str) -> tuple[str, ...]:
        """The zone's own records for this name and type if they answer in place of the access domain; else empty."""
        return () if self.choices.get(key) else self._zone_answers.of(key)

    def deciding_lines(self, key: str) -> frozenset[str]:
        """The lines that make a difference to a steered access domain."""
        views = self.choices[key].keys()
        return configured_lines(self.config.access_domains[key], self.config).union(*views)

    def reason_not_steered(self, key: str) -> Reason:
        domain = self.config.access_domains.get(key)
        if domain is None:
            return Reason("deleted")
        return steps(NO_ENABLED_ADDRESS if domain.enabled else DISABLED, Reason("zone_records"))


class Comparison:
    """Compares the answers before and after a change, once for all access domains with the same settings."""

    def __init__(
        self,
        before: Compilation,
        after: Compilation,
        *,
        with_ttl: bool = False,
        with_shares: bool = False,
        with_following_regions: bool = True,
    ) -> None:
        self._with_following_regions = with_following_regions
        self._before = _Side(*before)
        self._after = _Side(*after)
        self._with_ttl = with_ttl
        self._with_shares = with_shares
        self._switches_by_settings: dict[tuple[_Settings | None, _Settings | None], list[_Switch]] = {}
        self._view_pairs_by_lines: dict[tuple[frozenset[str], frozenset[str]], Iterable[tuple[View, View]]] = {}
        self._explanations: dict[int, tuple[Reason, str]] = {}
        """The reason and its sentence, by the id() of a choice."""

    def changes(self, key: str) -> list[AnswerChange]:
        """The changed answers of an access domain, by line, default last."""
        old_ttl = self._before.ttl(key)
        new_ttl = self._after.ttl(key)
        changes: list[AnswerChange] = []
        for switch in self._visible_switches(key):
            reason, sentence = self._explanation(key, switch.new)
            change = AnswerChange(
                access_domain=key,
                line=switch.line,
                before=switch.old_addresses,
                after=switch.new_addresses,
                because=sentence,
                reason=reason,
                ttl_before=old_ttl if switch.old else None,
                ttl_after=new_ttl if switch.new else None,
                shares_before=switch.old.spill_shares if switch.old else (),
                shares_after=switch.new.spill_shares if switch.new else (),
            )
            changes.append(change)
        if _has_repeated_line(changes):
            changes = list(dict.fromkeys(changes))
        return sorted(changes, key=lambda change: (change.line == DEFAULT, change.line))

    def count(self, key: str) -> int:
        """The number of `changes`."""
        switches = self._visible_switches(key)
        if _has_repeated_line(switches):  # some may give equal changes, which count once
            return len(self.changes(key))
        return len(switches)

    def _visible_switches(self, key: str) -> list[_Switch]:
        """The switches that clients notice. Where the access domain is not steered, the zone's own records take the
        place of its choice. A switch is left out if clients then get the same addresses before and after."""
        switches = self._switches(key)
        if not switches:
            return switches
        old_records = self._before.zone_records(key)
        new_records = self._after.zone_records(key)
        if old_records:
            switches = [switch._replace(old_addresses=old_records) for switch in switches]
        elif new_records:
            switches = [switch._replace(new_addresses=new_records) for switch in switches]
        else:
            return switches
        return [switch for switch in switches if switch.old_addresses != switch.new_addresses]

    def _switches(self, key: str) -> list[_Switch]:
        """A switch for each line whose addresses change. With `with_ttl`, every line gets one if the TTL changes."""
        settings = self._before.answer_key(key), self._after.answer_key(key)
        if settings in self._switches_by_settings:
            return self._switches_by_settings[settings]
        old_choices = self._before.choices.get(key, {})
        new_choices = self._after.choices.get(key, {})
        has_new_ttl = self._with_ttl and old_choices and new_choices and self._before.ttl(key) != self._after.ttl(key)
        switches: dict[tuple[str, int, int], _Switch] = {}  # several views may have the same line and choices
        for old_view, new_view in self.view_pairs(key, old_choices, new_choices):
            old = old_choices.get(old_view)
            new = new_choices.get(new_view)
            old_addresses = old.answers if old else ()
            new_addresses = new.answers if new else ()
            has_new_shares = self._with_shares and _percentages(old) != _percentages(new)
            if has_new_ttl or has_new_shares or old_addresses != new_addresses:
                line = _narrowest_line(old_view, new_view)
                switches[line, id(old), id(new)] = _Switch(line, old, new, old_addresses, new_addresses)
        if len(self._switches_by_settings) >= MAX_CACHED_SETTINGS:
            self._switches_by_settings.clear()
        left_out = self._following_regions(key, {switch.line for switch in switches.values()})
        self._switches_by_settings[settings] = [switch for switch in switches.values() if switch.line not in left_out]
        return self._switches_by_settings[settings]

    def _following_regions(self, key: str, lines: Set[str]) -> Set[str]:
        """The regions of mainland China among these lines that an access domain for carriers does not use. Their health
        differs only because each carrier's location is in a region too."""
        regions = set() if self._with_following_regions else set(filter(_is_mainland_region, lines))
        if not (regions and key in self._before.choices and key in self._after.choices):
            return frozenset()
        configured = configured_lines(self._after.config.access_domains[key], self._after.config)
        return regions - configured if Category.ISP in map(category_of, configured) else frozenset()

    def _explanation(self, key: str, choice: Choice | None) -> tuple[Reason, str]:
        """The reason for the new answer, and its sentence."""
        if choice is None:
            reason = self._after.reason_not_steered(key)
            return reason, str(reason)
        if id(choice) not in self._explanations:
            reason = choice.reason
            self._explanations[id(choice)] = reason, str(reason)
        return self._explanations[id(choice)]

    def view_pairs(self, key: str, old: Choices, new: Choices) -> Iterable[tuple[View, View]]:
        """The views that the same clients have before and after."""
        if not (old and new):
            return [(view, view) for view in old or new]
        if old.keys() == new.keys() and self._before.compiler is self._after.compiler:
            return [(view, view) for view in old]
        pairs = self._views_of_classes(self._before.deciding_lines(key), self._after.deciding_lines(key))
        return [(old_view, new_view) for old_view, new_view in pairs if old_view in old and new_view in new]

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


@cache
def _is_mainland_region(line: str) -> bool:
    return "internal" in (line, *ancestors(line))


def _percentages(choice: Choice | None) -> set[tuple[str, float]]:
    """The addresses among which spill-over divides the clients, each with its share."""
    return {(share.address, share.percent) for share in choice.spill_shares} if choice else set()


def _narrowest_line(old_view: View, new_view: View) -> str:
    """The first line of the view with more lines; "any" if lines make no difference."""
    view = new_view if len(new_view) >= len(old_view) else old_view
    return view[0] if view else "any"


def _has_repeated_line(changes: Sequence[AnswerChange | _Switch]) -> bool:
    return len({change.line for change in changes}) < len(changes)


class ZoneAnswers:
    """The zones' own records for the names of access domains. They answer while an access domain is not steered."""

    def __init__(self, config: Config) -> None:
        self._config = config

    def of(self, key: str) -> tuple[str, ...]:
        """The records for the name and type of the access domain. A CNAME applies to every type."""
        name, _, type_ = key.rpartition("/")
        zone = self._config.zone_of(name)
        if zone is None:
            return ()
        contents = zone.contents
        if contents.has_none_at(name) and not contents.has_wildcards:
            return ()
        records = Targets(contents).records(parse_name(name))
        if cname := records.get(RdataType.CNAME):
            return tuple(normalize_name(rdata.to_text()) for rdata in cname.rdatas)
        addresses = records.get(RdataType[type_])
        if addresses:
            return tuple(rdata.to_text() for rdata in addresses.rdatas)
        alias = records.get(ALIAS) if type_ != "CNAME" else None
        hosts = [normalize_name(rdata.to_text()) for rdata in alias.rdatas] if alias else []
        return tuple(shown_endpoint(host, is_flattened=True) for host in hosts)
