"""Finds the names that a change makes worse off, by comparing what each of their clients gets before and after.

| before | after | loss |
|---|---|---|
| an answer | none, or a CNAME that leads to none | NO_ANSWER |
| an available server | the fallback | NO_SERVER |
| an answer | a further server that is down, or only such servers | DEAD_SERVER |
| anything | a flattened host without IP addresses | NO_HOST |

Names and their record types are written as the keys of access domains, such as www.example.com/A.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import NamedTuple

from dns.rdatatype import RdataType

from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.config import Config
from trunkline.documents.line_summary import (
    summarise_clients,
)
from trunkline.impact.changes.affected_queries import (
    CHALLENGE_PREFIX,
    IndirectChange,
    Uses,
    changed_cuts,
    is_host,
    names_below,
    queries_of_records,
    uses_of,
)
from trunkline.impact.changes.services import UNANSWERED, WORKING, Outcome, Outcomes, Service, Services
from trunkline.impact.changes.unresolved_hosts import may_change_hosts, new_uses, unresolved_hosts
from trunkline.impact.name_counts import names_of
from trunkline.impact.problems.effects import widest_lines
from trunkline.reasons.reason import Reason
from trunkline.snapshot.sources import IP_TYPES
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import View, view_of


class Loss(NamedTuple):
    """What clients get after the change. If only some clients are worse off, `views` has their views before the
    change, and `lines` has their lines. `regions` sums those up if the name has many."""

    service: Service
    views: frozenset[View] = frozenset()
    lines: frozenset[str] = frozenset()
    regions: frozenset[Reason] = frozenset()

    def of_some(self, views: Collection[View], among: Collection[View], old_lines: frozenset[str]) -> Loss:
        """This loss for only these clients. `old_lines` are the lines of the name before the change."""
        return _loss_of_some(self.service, frozenset(views), frozenset(among), old_lines)


@lru_cache(256)
def _loss_of_some(service: Service, views: frozenset[View], among: frozenset[View], old_lines: frozenset[str]) -> Loss:
    old_views = frozenset(view_of(view, old_lines) for view in views)
    lines = frozenset(view[0] if view else "default" for view in views)
    summary = summarise_clients(views, among)
    return Loss(service, old_views, lines, frozenset([summary] if summary else ()))


def lines_to_name(losses: Collection[Loss]) -> tuple[str | Reason, ...]:
    """Who has these losses, for a sentence: summaries of regions, and the codes of other lines."""
    summaries = {*loss.regions for loss in losses}
    codes = widest_lines(line for loss in losses if not loss.regions for line in loss.lines)
    return *codes, *sorted(summaries, key=str)


TOTAL_LOSS = Loss(Service.NO_ANSWER)

_UNDERSCORE_TYPES = ("TXT", "SRV", "TLSA")
"""What clients ask for at names such as s1._domainkey.example.com."""


@dataclass
class Losses:
    """The loss of each key. `keep_other_types` says that each name that stops resolving still has another address."""

    by_key: dict[str, Loss] = field(default_factory=dict)
    keep_other_types: bool = False


def find_losses(
    before: EngineState,
    after: EngineState,
    keys: Iterable[str],
    zone_names: Collection[str] = (),
    indirect: Sequence[IndirectChange] = (),
) -> Losses:
    """The losses of a change. `keys` are the affected access domains, and `zone_names` are the affected zones."""
    search = _Search(before, after)
    search.compare(key for key in keys if key in before.compiled.choices or key in after.compiled.choices)
    search.compare(queries_of_records(zone_names, before.config, after.config))
    unmatched = (change.query for change in indirect if change.old.wildcard)
    search.compare(query for query in unmatched if query in before.config.access_domains)
    cuts = [cut for name in zone_names for cut in changed_cuts(name, before.config, after.config)]
    if search.by_key or indirect or cuts:
        former_uses = uses_of(before.config)
        lasting_uses = {name: aliases for name, aliases in uses_of(after.config).items() if name in former_uses}
        search.compare_names_in_use(lasting_uses, names_of(change.query for change in indirect), cuts)
    search.add_losses_of_hosts()
    unanswered = names_of(key for key, loss in search.by_key.items() if loss.service is Service.NO_ANSWER)
    return Losses(search.by_key, bool(unanswered) and all(map(search.keeps_address, unanswered)))


class _Search:
    """Collects the losses between two states."""

    def __init__(self, before: EngineState, after: EngineState) -> None:
        self._before = before
        self._after = after
        self._old = Services(before, known=before)
        self._new = Services(after, known=before)
        self._compared: dict[tuple[Outcomes, Outcomes, int], Loss | None] = {}
        self._views: dict[frozenset[str], Sequence[View]] = {}
        self._renamed_lines = _renamed_lines(before.config, after.config)
        self.by_key: dict[str, Loss] = {}

    def compare(self, queries: Iterable[str]) -> None:
        """Adds the losses of these queries."""
        for query in queries:
            if query.endswith("/CNAME"):
                self._compare_addresses(query)
                self._compare_hidden_mail(query)
            else:
                self._compare(query)

    def _compare_addresses(self, query: str) -> None:
        """Compares each IP version that the name is known to have had. A steered CNAME is named by its own key."""
        versions = [query.removesuffix("CNAME") + type_ for type_ in IP_TYPES]
        is_unknown = any(outcome.ends_elsewhere for outcome in self._old.of(query).by_view.values())
        is_listed = any(version in self.by_key for version in versions)
        if (is_unknown and not is_listed) or query in self._before.compiled.choices:
            self._compare(query)
        if not is_unknown and query not in self.by_key:
            self.compare(versions)
        source = self._old.sources.of(query)
        if source.records and not source.wildcard and self._old.of(query) is UNANSWERED:
            self._compare_other_types(query)

    def _compare_other_types(self, alias: str) -> None:
        """For a CNAME record whose target has no address. That of a challenge has records only now and then."""
        name, _, _ = alias.rpartition("/")
        if name.startswith(CHALLENGE_PREFIX) and not self._new.sources.of(f"{name}/TXT").answers:
            self.by_key[alias] = TOTAL_LOSS
        types = ("MX", "PTR") if is_host(name) else _UNDERSCORE_TYPES
        self.compare(f"{name}/{type_}" for type_ in types)

    def _compare_hidden_mail(self, key: str) -> None:
        """A steered CNAME that begins to answer takes the place of its name's own MX records."""
        if self._after.compiled.choices.get(key) and not self._before.compiled.choices.get(key):
            query = key.removesuffix("CNAME") + "MX"
            old = self._old.sources.of(query)
            if old.records and old.records[0].rdtype == RdataType.MX and not old.wildcard:
                self._compare(query)

    def _compare(self, query: str) -> None:
        new = self._new.of(query)
        if new is WORKING:
            return
        old = self._old.of(query)
        if old is UNANSWERED:
            return
        name, _, type_ = query.rpartition("/")
        if new is UNANSWERED and type_ not in (*ANSWERS_WITH, "MX"):  # as when an address replaces a delegation
            if not is_host(name) or self._new.of(f"{name}/CNAME") is UNANSWERED:
                self.by_key[query] = TOTAL_LOSS
        elif old is not new:
            choices = self._before.compiled.choices.get(query)
            identity = old, new, id(choices)
            if identity not in self._compared:
                self._compared[identity] = self._loss_between(old, new, frozenset[str]().union(*choices or ()))
            if loss := self._compared[identity]:
                self.by_key[query] = loss

    def _loss_between(self, old: Outcomes, new: Outcomes, old_lines: frozenset[str]) -> Loss | None:
        """The worst loss that any clients suffer; None if no client is worse off."""
        views = self._common_views(old_lines | old.lines | new.lines)
        views = [view for view in views if view_of(view, new.lines) in new.by_view]
        losses = {view: _loss_of_client(old.on(view), new.on(view)) for view in views}
        worst = max(losses.values(), default=Service.WORKS)
        if worst is Service.WORKS:
            return None
        if all(_loss_of_client(Outcome(), outcome) is worst for outcome in new.by_view.values()):
            return Loss(worst)
        worse_off = [view for view, loss in losses.items() if loss is worst]
        return Loss(worst).of_some(worse_off, views, old_lines)

    def _common_views(self, lines: frozenset[str]) -> Sequence[View]:
        """The views of both line tables, which differ if custom lines change."""
        if lines not in self._views:
            sides = (state.compiler.transient_views(lines).distinct for state in (self._before, self._after))
            self._views[lines] = list({self._with_both_names(view) for views in sides for view in views})
        return self._views[lines]

    def _with_both_names(self, view: View) -> View:
        return tuple(name for line in view for name in self._renamed_lines.get(line, (line,)))

    def compare_names_in_use(self, uses: Uses, indirect: Collection[str], cuts: Collection[str]) -> None:
        """Compares the names with an `indirect` change if they are in use, and those that lead to a loss."""
        self._compare_if_used(indirect, uses)
        self.compare(query for name in names_below(cuts, uses) for query in uses[name])
        followed: set[str] = set()
        while names := names_of(self.by_key) - followed:
            followed |= names
            aliases = [query for name in names for query in uses.get(name, ())]
            self.compare(aliases)
            self._compare_if_used(names | names_of(aliases), uses)

    def _compare_if_used(self, names: Collection[str], uses: Uses) -> None:
        """A wildcard stands for the names below it."""
        below = names_below([name[2:] for name in names if name.startswith("*.")], uses)
        self.compare(f"{name}/CNAME" for name in (*names, *below) if name in uses)

    def add_losses_of_hosts(self) -> None:
        """Adds the names that begin to use a host without IP addresses, and those that CNAME records lead to them."""
        hosts = list(self._losses_of_hosts())
        uses = uses_of(self._after.config) if hosts else {}
        for key, loss in hosts:  # grows during the loop
            if key not in self.by_key or loss.service > self.by_key[key].service:
                self.by_key[key] = loss
                name, _, type_ = key.rpartition("/")
                aliases = (f"{alias}/{type_}" for alias in names_of(uses.get(name, ())))
                hosts += ((alias, loss) for alias in aliases if self._new.sources.of(alias).records)

    def _losses_of_hosts(self) -> Iterator[tuple[str, Loss]]:
        """An ALIAS record has nothing else to answer with."""
        before = self._before.config
        after = self._after.config
        causes = unresolved_hosts(after, self._after.current.resolutions) if may_change_hosts(before, after) else {}
        for use, key in new_uses(before, after, causes) if causes else ():
            stops_resolving = use.alias and self._old.sources.of(f"{use.alias}/CNAME").answers
            yield key, TOTAL_LOSS if stops_resolving else Loss(Service.NO_HOST)

    def keeps_address(self, name: str) -> bool:
        """Whether the name has an IP version without a loss."""
        others = (f"{name}/{type_}" for type_ in IP_TYPES if f"{name}/{type_}" not in self.by_key)
        outcomes = (outcome for query in others for outcome in self._new.of(query).by_view.values())
        return f"{name}/CNAME" not in self.by_key and any(outcome.service < Service.NO_ANSWER for outcome in outcomes)


def _renamed_lines(before: Config, after: Config) -> dict[str, tuple[str, str]]:
    """The new and the old name of each custom line that keeps its clients under another name, by either of them."""
    removed = {(line.networks, line.asns): name for name, line in before.lines.items() if name not in after.lines}
    added = {(line.networks, line.asns): name for name, line in after.lines.items() if name not in before.lines}
    pairs = ((added[clients], removed[clients]) for clients in added.keys() & removed.keys())
    return {name: pair for pair in pairs for name in pair}


def _loss_of_client(old: Outcome, new: Outcome) -> Service:
    """WORKS if the client loses nothing."""
    if new.service > old.service:
        return new.service
    if old.service is Service.NO_ANSWER or old.has_only_dead:
        return Service.WORKS
    return Service.DEAD_SERVER if new.has_only_dead or len(new.dead) > len(old.dead) else Service.WORKS
