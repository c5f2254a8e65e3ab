"""Tries failures one after another, and collects those that leave clients without a server, overload a server, or go
unnoticed. The search is a generator of short steps, so that its caller can pause and end it."""

from collections import defaultdict
from collections.abc import Callable, Collection, Container, Hashable, Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass
from functools import cached_property
from itertools import combinations
from math import comb
from typing import NamedTuple

from trunkline.errors import DocumentError, Problem
from trunkline.health.address_status import Verdicts, address_status
from trunkline.health.by_line import main_lines
from trunkline.health.status import Status
from trunkline.health.takeover import Takeovers
from trunkline.impact.present import Present
from trunkline.impact.weak_points.layouts import Group, Groups, Layout, Trial, steering_of
from trunkline.impact.weak_points.overloads import Gains, Overloads
from trunkline.reasons.reason import Reason
from trunkline.results.traffic import Load
from trunkline.results.weak_points import Failure, FailureKind, WeakEffect
from trunkline.snapshot.views import View
from trunkline.steering.client_groups import location_lines

MAX_PAIRS = 10_000
"""The most pairs of failures that are tried. This is enough for all pairs of 141 single failures."""

MAX_CACHED_TRIALS = 5000

Steps = Iterator[None]

Buckets = Mapping[tuple[Layout, tuple[tuple[int, str], ...]], Sequence[Group]]
"""Groups by their layout, and by the position and name of each failing address that they have."""


@dataclass(frozen=True)
class Finding:
    """A weak point; see `WeakPoint`. `cause` says why a failure goes unnoticed."""

    effect: WeakEffect
    failures: tuple[Failure, ...]
    groups: Sequence[Group]
    rate: float
    lines: frozenset[str] = frozenset()
    loads: tuple[Load, ...] = ()
    cause: Reason | None = None


class _Loss(NamedTuple):
    """A failure of these addresses leaves a group without a server on these lines. Empty `lines` means all lines."""

    addresses: frozenset[str]
    lines: frozenset[str]

    def includes(self, other: _Loss) -> bool:
        """Whether `other` says nothing new: it needs these addresses too, and affects no further clients."""
        if not self.addresses <= other.addresses:
            return False
        affects_all_lines = not self.lines
        return affects_all_lines or (bool(other.lines) and other.lines <= self.lines)


class Search:
    """One search in the answers of `present`. `findings`, `tried` and `planned` are valid after each step.

    If `addresses` is given, only failures of these servers are tried, and only their loads are checked. With
    `lists_evident`, the failure of a pool is a weak point also for the names that have no other server.
    """

    def __init__(
        self, present: Present, addresses: Container[str] | None = None, *, lists_evident: bool = False
    ) -> None:
        self._lists_evident = lists_evident
        state = present.state
        counted = present.counted
        self.config = state.compiled.config
        self._addresses = self.config.addresses if addresses is None else addresses
        self.counted = counted
        self.findings: list[Finding] = []
        self.tried = 0
        self.planned = 0
        """The number of failures to try; 0 until the access domains are sorted into groups."""
        checked_lines = [line for line, _ in location_lines(self.config)] if self.config.settings.by_line else []
        path_lines = frozenset(main_lines(checked_lines))
        self.groups = Groups(self.config, state.availability, state.compiler.table, path_lines, present.page_failures)
        self.overloads = Overloads(present, self._addresses)
        self._state = state
        self._checks = present.checks
        self._groups_of: defaultdict[str, list[Group]] = defaultdict(list)
        """For each address, the groups that use it."""
        self._pool_users: defaultdict[frozenset[str], list[Group]] = defaultdict(list)
        """For each set of addresses, the groups that use a pool with these addresses."""
        self._pool_members: dict[str, frozenset[str]] = {}
        self._server_members: dict[str, Sequence[str]] = {}
        """The addresses of each server that has several."""
        self._losses: defaultdict[Group, list[_Loss]] = defaultdict(list)
        self._overloaded_by: dict[Failure, set[str]] = {}
        """The addresses that each single failure overloads. They are not reported again for a pair."""
        self._statuses: dict[tuple[str, tuple[str, ...]], Status] = {}
        self._buckets_of_address: dict[str, Buckets] = {}
        self._trials: dict[Hashable, Trial] = {}
        self._tried_servers: set[str] = set()

    def steps(self, keys: Iterable[str], kinds: Collection[FailureKind], *, pairs: bool = False) -> Steps:
        """Tries the failures of these kinds for these access domains. Raises DocumentError for too many pairs."""
        yield from self._sort_into_groups(keys)
        singles = list(self._single_failures(kinds))
        parts = {Failure("server", name) for names in self._server_members.values() for name in names}
        in_pairs = [failure for failure in singles if failure not in parts]
        pair_count = comb(len(in_pairs), 2) if pairs else 0
        if pair_count > MAX_PAIRS:
            reason = Reason("too_many_pairs", failures=len(in_pairs), count=pair_count, limit=MAX_PAIRS)
            raise DocumentError([Problem("query", "pairs", reason)])
        self.planned = len(singles) + pair_count
        for group in self.groups.by_content.values():
            self.overloads.add(group)
            yield
        for failure in singles:
            yield from self._try((failure,))
            if failure.kind == "server":
                self._tried_servers.add(failure.name)
            self.tried += 1
        if pairs:
            for pair in sorted(combinations(in_pairs, 2), key=_simplest_first):
                yield from self._try(pair)
                self.tried += 1

    def _sort_into_groups(self, keys: Iterable[str]) -> Steps:
        choices = self._state.compiled.choices
        for key in keys:
            if choices.get(key):
                self.groups.add(self.config.access_domains[key])
                yield
        local_counts = self.counted.local.counts if self.counted.sources else {}
        for is_local, counts in ((False, self.counted.counts), (True, local_counts)):
            for (key, lines), queries in counts.items():
                if group := self.groups.by_key.get(key):
                    group.count(lines, queries, is_local=is_local)
                    yield
        for group in self.groups.by_content.values():
            for name in frozenset[str]().union(*group.pools):
                self._groups_of[name].append(group)
            for members in group.pools:
                self._pool_users[members].append(group)
            yield

    def _single_failures(self, kinds: Collection[FailureKind]) -> Iterator[Failure]:
        """The failures of these kinds: first those of whole servers, then of their addresses, of paths, and of pools.
        A later failure is reported only if it shows something new."""
        servers = sorted(name for name in self._groups_of if name in self._addresses and not self._has_standby(name))
        if "server" in kinds:
            title = self.config.servers.title
            for server, names in self.config.servers.grouped(servers).items():
                if len(names) > 1 and server.name not in self.config.addresses:
                    self._server_members[server.name] = names
            yield from (Failure("server", name, title=title(name)) for name in (*self._server_members, *servers))
        if "path" in kinds:
            yield from self._path_failures(servers)
        if "pool" in kinds:
            yield from self._pool_failures(are_servers_tried="server" in kinds)

    def _has_standby(self, name: str) -> bool:
        """Whether a database that is well only waits for its promotion to replace this one."""
        statuses = self._state.availability.addresses
        standbys = (*takeover.standbys for takeover in self._takeovers.of(name) if name in takeover.active)
        return any(statuses[standby].is_standby for standby in standbys)

    @cached_property
    def _takeovers(self) -> Takeovers:
        return Takeovers(self.config)

    def _path_failures(self, servers: Iterable[str]) -> Iterator[Failure]:
        """The failures of the paths to these servers. A server is skipped if even its own failure goes unnoticed."""
        for name in servers:
            status_if_failed = self._status(name)
            if status_if_failed.available:
                continue
            layouts = {group.layout for group in self._groups_of[name]}
            lines = frozenset[str]().union(*(layout.path_lines for layout in layouts))
            yield from (Failure("path", name, line, self.config.servers.title(name)) for line in sorted(lines))

    def _pool_failures(self, *, are_servers_tried: bool) -> Iterator[Failure]:
        """The failures of pools. Pools with the same addresses count once, and a pool with one address counts as that
        server."""
        min_members = 2 if are_servers_tried else 1
        for members in sorted(self._pool_users, key=len):
            if len(members) >= min_members:
                first_user = self._pool_users[members][0]
                name = first_user.pools[members]
                self._pool_members[name] = members
                yield Failure("pool", name)

    def _status(self, name: str, cut_lines: tuple[str, ...] = ()) -> Status:
        """The status of an address if these lines cannot reach it. Without `cut_lines`, the server itself fails."""
        if (name, cut_lines) not in self._statuses:
            verdicts = self._verdicts(name, cut_lines)
            address = self.config.addresses[name]
            self._statuses[name, cut_lines] = address_status(address, self.config, verdicts, self._checks.resolutions)
        return self._statuses[name, cut_lines]

    def _verdicts(self, name: str, cut_lines: tuple[str, ...]) -> Verdicts:
        return self._checks.cut(name, cut_lines).verdicts if cut_lines else self._checks.failed(name)

    def _cut_lines(self, failures: Sequence[Failure]) -> dict[str, tuple[str, ...]]:
        """For each address that these failures affect, the lines that cannot reach it; none if the server fails."""
        cut_lines: dict[str, tuple[str, ...]] = {}
        for failure in failures:
            if failure.line:
                cut_lines[failure.name] = (*cut_lines.get(failure.name, ()), failure.line)
        for failure in failures:
            if not failure.line:  # the failure of a whole server replaces those of the paths to it
                cut_lines |= dict.fromkeys(sorted(self._addresses_of(failure)), ())
        return cut_lines

    def _addresses_of(self, failure: Failure) -> Collection[str]:
        if failure.kind == "pool":
            return self._pool_members[failure.name]
        return self._server_members.get(failure.name, [failure.name])

    def _changed_statuses(self, failures: Sequence[Failure]) -> dict[str, Status]:
        """The addresses that these failures make unavailable to some clients, with their new statuses."""
        statuses = {name: self._status(name, lines) for name, lines in self._cut_lines(failures).items()}
        present = self._state.availability.addresses
        return {name: status for name, status in statuses.items() if not status.steers_as(present[name])}

    def _try(self, failures: tuple[Failure, ...]) -> Steps:
        """Simulates one failure or a pair of failures, and notes the findings."""
        failure = failures[0]
        is_single = len(failures) == 1
        # When a path fails, the clients that are cut off see the same as if the server had failed. So if the server's
        # failure has been tried, the path's failure cannot reveal a further loss.
        is_known_path = is_single and failure.kind == "path" and failure.name in self._tried_servers
        if (
            is_known_path
            and not self.overloads.is_possible
            and self._checks.is_judged_on(failure.name, failure.line or "")
        ):
            return
        statuses = self._changed_statuses(failures)
        yield
        if not statuses:
            if is_single and failure.kind != "pool" and failure.name not in self._server_members:
                self._note_unnoticed(failure)
            return
        addresses = statuses.keys()
        is_split = is_known_path and statuses[failure.name].is_split
        known_gains = self.overloads.path_gains(failure.name, statuses[failure.name]) if is_split else None
        if known_gains:
            gains, undecided_groups = known_gains
            buckets = _into_buckets((group for group in undecided_groups if group.counts), addresses)
        else:
            gains = Gains()
            buckets = self._buckets(failures, addresses)
        trials = []
        for (layout, failing), groups in buckets.items():
            trial = self._trial(layout, {position: statuses[name] for position, name in failing})
            trials.append((trial, groups))
            if self.overloads.is_possible:
                gains.add(trial, groups)
                if is_single and failure.kind == "server" and failure.name not in self._server_members:
                    self.overloads.add_server_trial(failure.name, trial, groups)
            yield
        self._note_losses(failures, frozenset(addresses), trials)
        if self.overloads.is_possible:
            self._note_overloads(failures, statuses, gains)

    def _trial(self, layout: Layout, statuses: Mapping[int, Status]) -> Trial:
        key = layout, frozenset((position, steering_of(status)) for position, status in statuses.items())
        if key not in self._trials:
            if len(self._trials) >= MAX_CACHED_TRIALS:
                self._trials.clear()
            self._trials[key] = layout.trial(statuses)
        return self._trials[key]

    def _buckets(self, failures: Sequence[Failure], addresses: Set[str]) -> Buckets:
        """The groups that must be decided again if these addresses fail."""
        if len(addresses) == 1:
            (name,) = addresses
            if name not in self._buckets_of_address:
                self._buckets_of_address[name] = _into_buckets(self._groups_of[name], addresses)
            return self._buckets_of_address[name]
        groups = self._judged_groups(failures)
        if self.overloads.is_possible:
            groups |= dict.fromkeys(group for name in addresses for group in self._groups_of[name] if group.counts)
        return _into_buckets(groups, addresses)

    def _judged_groups(self, failures: Sequence[Failure]) -> dict[Group, None]:
        """The groups that use a failing server or pool.

        A group that only shares addresses with a failing pool is left out: for it, several unrelated servers fail.
        """
        groups: dict[Group, None] = {}
        for failure in failures:
            if failure.kind == "pool":
                groups |= dict.fromkeys(self._pool_users[self._pool_members[failure.name]])
            else:
                groups |= {group: None for name in self._addresses_of(failure) for group in self._groups_of[name]}
        return groups

    def _note_losses(
        self, failures: tuple[Failure, ...], addresses: frozenset[str], trials: Iterable[tuple[Trial, Sequence[Group]]]
    ) -> None:
        losing_trials = [(trial, groups) for trial, groups in trials if trial.lost_views]
        if not losing_trials:
            return
        judged_groups = self._judged_groups(failures)
        losses: dict[Group, _Loss] = {}
        queries = 0.0
        for trial, groups in losing_trials:
            for group in groups:
                loss = _Loss(addresses.intersection(group.positions), trial.lost_lines)
                if group in judged_groups and not self._is_known(group, loss):
                    self._losses[group].append(loss)
                    if not self._lists_evident and self._is_every_server(failures, group):
                        continue
                    losses[group] = loss
                    queries += _queries_from(group, trial, trial.lost_views)
        if losses:
            line_sets = {loss.lines for loss in losses.values()}
            affects_all_lines = frozenset() in line_sets
            lines = frozenset[str]() if affects_all_lines else frozenset[str]().union(*line_sets)
            self.findings.append(Finding("no_server", failures, [*losses], self.counted.rate(queries), lines))

    def _is_every_server(self, failures: Sequence[Failure], group: Group) -> bool:
        """Whether a pool fails that has all of the group's several servers. No configuration survives that."""
        failure, *others = failures
        if others or failure.kind != "pool" or len(self._pool_members[failure.name]) < 2:
            return False
        members = {reference.address for reference in self.config.pools[failure.name].addresses}
        return members.issuperset(group.addresses)

    def _is_known(self, group: Group, loss: _Loss) -> bool:
        return any(earlier.includes(loss) for earlier in self._losses.get(group, ()))

    def _note_overloads(self, failures: tuple[Failure, ...], statuses: Mapping[str, Status], gains: Gains) -> None:
        loads = self.overloads.after(statuses, gains)
        earlier = failures
        if len(failures) == 1:
            (failure,) = failures
            self._overloaded_by[failure] = {load.name for load in loads}
            server = Failure("server", self.config.servers.of(failure.name).name)
            earlier = (server,) if failure.kind == "server" and failure != server else ()
        known = set[str]().union(*(self._overloaded_by.get(failure, ()) for failure in earlier))
        loads = [load for load in loads if load.name not in known]
        if loads:
            rate = round(sum(load.summed.rate for load in loads), 3)
            self.findings.append(Finding("overload", failures, [*gains.groups], rate, loads=tuple(loads)))

    def _note_unnoticed(self, failure: Failure) -> None:
        """Notes a server or a path whose failure changes no status. A path counts only if clients use it now."""
        name = failure.name
        cause = self._why_unnoticed(failure)
        affected_groups: list[Group] = []
        queries = 0.0
        for (layout, ((position, _),)), groups in self._buckets([failure], {name}).items():
            views = layout.healthy.views_served_by(position)
            if failure.line:
                views = [view for view in views if failure.line in view]
                # A policy that ranks by response time avoids the failed path, if a location on that line measures it.
                is_reordered = layout.is_ranked and not self._checks.cut(name, [failure.line]).unchecked_lines
                if not views or is_reordered:
                    continue
                loss_on_all_lines = _Loss(addresses=frozenset([name]), lines=frozenset())
                groups = [group for group in groups if not self._is_known(group, loss_on_all_lines)]
            affected_groups += groups
            queries += sum(_queries_to(group, position, views) for group in groups)
        if affected_groups:
            rate = self.counted.rate(queries)
            self.findings.append(Finding("unnoticed", (failure,), affected_groups, rate, cause=cause))

    def _why_unnoticed(self, failure: Failure) -> Reason:
        address = self.config.addresses[failure.name]
        if failure.line:
            if not self.config.settings.by_line:
                return Reason("unnoticed_by_line_off")
            if self._checks.cut(address.name, [failure.line]).unchecked_lines:
                return Reason("no_location_on_line", line=failure.line, address=address.name)
            return Reason("unnoticed_too_few_locations", line=failure.line)
        if address.name in self.config.overrides:
            return Reason("unnoticed_forced_up", name=address.name)
        return Reason("unnoticed_manual" if address.mode == "manual" else "unnoticed_no_monitor", name=address.name)


def take_steps(steps: Steps, seconds: float, clock: Callable[[], float]) -> bool:
    """Takes steps for about `seconds`. Returns True if the steps ran out before the time did."""
    end = clock() + seconds
    return all(clock() < end for _ in steps)


def _simplest_first(pair: Sequence[Failure]) -> int:
    """A sort key that puts pairs of servers before pairs with a path or a pool."""
    return sum(failure.kind != "server" for failure in pair)


def _into_buckets(groups: Iterable[Group], addresses: Set[str]) -> Buckets:
    """A server may have thousands of addresses, and so may a group. Only the fewer of them are searched."""
    buckets: defaultdict[tuple[Layout, tuple[tuple[int, str], ...]], list[Group]] = defaultdict(list)
    for group in groups:
        positions = group.positions
        names = addresses if len(addresses) < len(positions) else positions
        failing = tuple([(positions[name], name) for name in names if name in positions and name in addresses])
        buckets[group.layout, failing].append(group)
    return buckets


def _queries_from(group: Group, trial: Trial, views: Collection[View]) -> float:
    """The queries of a group from the clients with these views. If a line has any such clients, all its
    queries count."""
    return sum(queries[index] for lines, queries in group.counts.items() for index in trial.indexes_of(lines, views))


def _queries_to(group: Group, position: int, views: Collection[View]) -> float:
    """The queries that the clients with these views send to the group's address at this position."""
    healthy = group.layout.healthy
    total = 0.0
    for lines, queries in group.counts.items():
        parts = healthy.parts(lines)
        total += sum(queries[index] * parts[index].get(position, 0) for index in healthy.indexes_of(lines, views))
    return total
