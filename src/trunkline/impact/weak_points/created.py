"""Warns of the weak points that a change creates.

For each access domain, the number of weak points before and after the change is compared. So replacing the only server
of a name does not count as a new weak point.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import replace
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.pool import Address
from trunkline.errors import Problem
from trunkline.impact.changes.forecast import Transition
from trunkline.impact.load.counted import NO_QUERIES
from trunkline.impact.name_counts import names_of
from trunkline.impact.present import Present
from trunkline.impact.weak_points.layouts import Group
from trunkline.impact.weak_points.overloads import percent_before
from trunkline.impact.weak_points.report import effect_of
from trunkline.impact.weak_points.search import Finding, Search, Steps, take_steps
from trunkline.reasons.reason import Reason
from trunkline.results.weak_points import FailureKind

MAX_WARNINGS = 3

BASE_SECONDS = 0.5
"""The processor time that the search may add to any plan."""

SECONDS_PER_DOMAIN = 0.0001
"""The further processor time that the search may take for each access domain. It is multiplied by the number of
affected access domains or by the number of access domains with queries, whichever is larger."""

MAX_DISTINCT_DOMAINS = 2500
"""If a change affects more access domains with different settings, the search is not begun: its time would run out."""

WEAK_POINT_CODES = ("new_weak_point", "more_weak_points", "weak_points_unchecked")

_Tally = Counter[tuple[str, str]]
"""The number of weak points of an access domain, by effect and kind of failure."""


class _Created(NamedTuple):
    """A new weak point, and the access domains for which it is new. For an overload, `keys` is empty."""

    finding: Finding
    keys: Collection[str] = ()


def warn_of_weak_points(transition: Transition, cpu_time: Callable[[], float]) -> list[Problem]:
    """Warnings about the weak points that are new after a change. `cpu_time` is the clock that limits the search."""
    before = transition.before
    after = transition.after
    keys = transition.keys
    domains = map(after.state.config.access_domains.get, keys)
    if len({domain.settings for domain in domains if domain and domain.enabled}) > MAX_DISTINCT_DOMAINS:
        return [Problem("", "", Reason("weak_points_unchecked"))]
    created: list[_Created] = []
    steps = _find_created(before, after, keys, created)
    seconds = BASE_SECONDS + SECONDS_PER_DOMAIN * max(len(keys), len(before.counted.counts))
    is_complete = take_steps(steps, seconds, cpu_time)
    reasons = [_warning(*weak_point, after.state.config) for weak_point in created[:MAX_WARNINGS]]
    if not is_complete:
        reasons.append(Reason("weak_points_unchecked"))
    elif len(created) > MAX_WARNINGS:
        reasons.append(Reason("more_weak_points", count=len(created) - MAX_WARNINGS))
    return [Problem("", "", reason) for reason in reasons]


def _warning(finding: Finding, keys: Collection[str], config: Config) -> Reason:
    (failure,) = finding.failures
    names = names_of(keys)
    shown = names if len(names) < len(keys) else keys  # A and AAAA of a name count once
    return Reason(
        "new_weak_point",
        name=min(shown, default=None),
        more=len(shown) - 1 if len(shown) > 1 else None,
        failure=failure.reason,
        effect=config.servers.retitled(effect_of(finding)),
    )


def _find_created(before: Present, after: Present, keys: Collection[str], created: list[_Created]) -> Steps:
    """Adds the new weak points to `created`. The answers before the change are searched only as far as necessary."""
    # Without health by line, every further line or server adds a path that nothing watches. That is not worth a
    # warning.
    config = before.state.compiled.config
    has_paths = config.settings.by_line and config.has_agent_on_carrier
    kinds: list[FailureKind] = ["server", "path", "pool"] if has_paths else ["server", "pool"]
    # That a name has only one pool is evident, but a change that removes its last standby pool is worth a warning.
    new = Search(replace(after, counted=NO_QUERIES), lists_evident=True)
    yield from new.steps(keys, kinds)
    new_tallies = _tallies(new)
    old = Search(replace(before, counted=NO_QUERIES), lists_evident=True)
    yield from old.steps((key for group in new_tallies for key in group.keys), kinds)
    created += _created_for_domains(old, new)

    queried_groups = {new.groups.by_key[key] for key, _ in after.counted.counts if key in new.groups.by_key}
    addresses = {*group.addresses for group in queried_groups}
    if any(new.config.addresses[name].capacity or name in after.learned for name in addresses):
        yield from _find_overloads(before, after, addresses, created)


def _tallies(search: Search) -> dict[Group, _Tally]:
    tallies: defaultdict[Group, _Tally] = defaultdict(Counter)
    for finding in search.findings:
        for group in finding.groups:
            tallies[group][finding.effect, finding.failures[0].kind] += 1
    return dict(tallies)


def _created_for_domains(old: Search, new: Search) -> Iterator[_Created]:
    old_tallies = _tallies(old)
    new_tallies = _tallies(new)
    known = {(finding.effect, _subject(finding), group) for finding in old.findings for group in finding.groups}

    def is_new(finding: Finding, old_group: Group | None, group: Group) -> bool:
        if old_group is None or old_group.layout.healthy.lacks_servers:
            return _is_surprising(finding, group)
        if (finding.effect, _subject(finding), old_group) in known:
            return False
        return _is_weaker(finding, old_tallies.get(old_group, Counter()), new_tallies[group])

    old_group_of = old.groups.by_key.get
    for finding in new.findings:
        if finding.cause and finding.cause.code == "unnoticed_forced_up":  # that is the purpose of the override
            continue
        keys = [key for group in finding.groups for key in group.keys if is_new(finding, old_group_of(key), group)]
        if keys:
            yield _Created(finding, keys)


def _subject(finding: Finding) -> object:
    """A line that no location watches is one weak point, however many servers it has."""
    line = finding.failures[0].line
    return line if line and finding.effect == "unnoticed" else finding.failures


def _is_surprising(finding: Finding, group: Group) -> bool:
    """Whether a weak point of a new access domain is worth a warning: the access domain has several servers, but
    depends on a single one."""
    servers = frozenset[str]().union(*group.pools)
    return finding.effect == "no_server" and finding.failures[0].kind == "server" and len(servers) > 1


def _is_weaker(finding: Finding, old: _Tally, new: _Tally) -> bool:
    """Whether an access domain has more weak points with this effect and kind of failure than before. They do not count
    if they only replace other weak points that were at least as serious."""
    kind = finding.failures[0].kind
    if new[finding.effect, kind] <= old[finding.effect, kind]:
        return False
    if finding.effect == "unnoticed" and kind == "server":
        return True
    if kind == "server":
        return _weak_servers(new) > _weak_servers(old)
    return _weak_servers(old) == 0  # a weak path or pool is less serious than an earlier weak server


def _weak_servers(tally: _Tally) -> int:
    return tally["no_server", "server"] + tally["unnoticed", "server"]


def _find_overloads(before: Present, after: Present, addresses: Collection[str], created: list[_Created]) -> Steps:
    """Adds the new overloads among these addresses to `created`.

    An overload is new if the failure of another server overloads the address after the change, but no failure did so
    before the change. Addresses that the change overloads without any failure are left out, because they already have a
    warning.
    """
    new = Search(after, addresses)
    yield from new.steps(_queried_users(after, addresses), ["server"])
    if not any(_overloads(new.findings)):
        return
    old = Search(before)
    yield from old.steps(_queried_users(before, addresses), ["server"])
    known = {load.name for finding in _overloads(old.findings) for load in finding.loads}
    for finding in sorted(_overloads(new.findings), key=lambda finding: -finding.loads[0].used):
        loads = tuple(load for load in finding.loads if load.name not in known and percent_before(load) <= 100)
        if loads:
            created.append(_Created(replace(finding, loads=loads)))
            known.update(load.name for load in loads)


def _queried_users(present: Present, addresses: Collection[str]) -> Iterable[str]:
    """The keys of the access domains that have queries, and use these addresses or compete for them."""
    config = present.state.config
    competitions = present.state.compiled.spill.competitions.of(config).all
    connected = (competition.addresses for competition in competitions)
    names = set(addresses).union(*(names for names in connected if any(name in addresses for name in names)))
    users = config.dependent_names([(Address.kind, name) for name in names]).get(AccessDomain.kind, ())
    return dict.fromkeys(key for key, _ in present.counted.counts if key in users)


def _overloads(findings: Iterable[Finding]) -> Iterator[Finding]:
    return (finding for finding in findings if finding.effect == "overload")
