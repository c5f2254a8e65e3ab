"""Turns outages, the problems of objects and flapping into rows of the list of problems. Each cause gets one row."""

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import AbstractContextManager, nullcontext
from dataclasses import replace
from functools import cached_property, lru_cache, partial
from heapq import nsmallest
from itertools import chain, islice
from operator import attrgetter
from typing import NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.documents.servers import Title
from trunkline.health.by_line import main_lines
from trunkline.impact.name_counts import is_ipv6, names_of
from trunkline.impact.problems.effects import MAX_EXAMPLES, MAX_IN_SENTENCE
from trunkline.impact.problems.faults import Faults
from trunkline.impact.problems.lost_sites import as_sites, site_failure
from trunkline.impact.problems.object_problems import ObjectProblem
from trunkline.impact.problems.outages import Outage, only_version
from trunkline.impact.problems.proof import failing_name, foreign_check
from trunkline.impact.typed_names import checked_names, leading_name, with_subject
from trunkline.reasons.causes import DEAD_ENDS, causes_in, doubted_refusal, spares_users
from trunkline.reasons.flapping import Flaps
from trunkline.reasons.reason import Reason, several
from trunkline.results import problem_kinds as kinds
from trunkline.results.problem_kinds import Kind
from trunkline.results.problems import ListedProblem

Guard = Callable[[], AbstractContextManager[None]]
"""Makes a block whose internal error is reported, and ends only that block."""

MAX_DETAILED = 10
"""The maximum number of objects that the details of one row describe."""

_STATES_BEFORE_SITE = ("site_is_down", "sites_are_down", "server_flaps")
"""A summary with one of these is not preceded by its site: a joined row has it, and flapping is a second state."""


class OpenIncident(NamedTuple):
    """The recorded incident of a failure. `cause` says what its failures share, if that is more than their time.
    `revision` has changed a failed object just before."""

    id: str
    cause: Reason | None = None
    revision: int | None = None


NO_OPEN_INCIDENTS: Mapping[Key, OpenIncident] = {}


class _Extent(NamedTuple):
    """How many access domains and names a problem affects, and the first keys."""

    access_domains: int
    name_count: int
    examples: Sequence[str]


class _Part(NamedTuple):
    """A row, and the failures that it is about."""

    row: ListedProblem
    problems: Sequence[ObjectProblem]


def server_problems(
    outages: Sequence[Outage],
    problems: Sequence[ObjectProblem],
    flapping: Mapping[str, Flaps],
    config: Config,
    recorded: Mapping[Key, OpenIncident] = NO_OPEN_INCIDENTS,
    unproven: Set[str] = frozenset(),
    guard: Guard = nullcontext,
) -> list[ListedProblem]:
    """The problems of servers, pools and access domains. `flapping` has the flapping addresses by name.

    Each problem and each flapping address appears only in the row of its worst effect. What is `recorded` as one
    incident has one row, unless an operator has drained or silenced a part of it. The failure of a leftover is no
    problem: see `Servers.is_leftover`. The users of the `unproven` access domains may be well despite their outage.
    """
    problems = [problem for problem in problems if not _is_failed_leftover(problem, config)]
    flapping = {name: flaps for name, flaps in flapping.items() if not config.servers.is_leftover(name)}
    rows = _Rows(config, flapping, problems, recorded)
    unlisted: dict[Key, ObjectProblem] = {(problem.kind, problem.name): problem for problem in problems}
    parts = []
    for outage in _joined_outages(outages, recorded):
        causes = [unlisted.pop(cause) for cause in sorted(outage.causes) if cause in unlisted]
        key = next(chain(outage.keys, outage.partial_keys))
        row = described(guard, partial(rows.of_outage, outage, causes, unproven), kinds.OUTAGE, key)
        parts.append(_Part(row, causes))
    for related in _grouped(unlisted.values(), rows.cause_of):
        row = described(guard, partial(rows.of_problems, related), rows.kind_of(related[0]), related[0].name)
        parts.append(_Part(row, related))
    listed = []
    for joinable in _grouped(parts, lambda part: part.row.incident or id(part)):
        of_incident = [part.row for part in joinable]
        with guard():
            of_incident = [rows.joined(joinable)]
        listed += of_incident
    with_problem = {problem.name for problem in problems if problem.kind == "address"}
    recovered = sorted(flapping.keys() - with_problem)
    for names in _grouped(recovered, lambda name: (config.servers.of(name), bool(config.silence_of(name)))):
        listed.append(described(guard, partial(rows.of_flapping, names), kinds.FLAPPING, names[0]))
    return listed


def described(guard: Guard, describe: Callable[[], ListedProblem], kind: Kind, subject: str) -> ListedProblem:
    """The row that `describe` makes. After an internal error, the problem keeps its kind and its subject."""
    with guard():
        return describe()
    return undescribed(kind, subject)


def undescribed(kind: Kind, subject: str) -> ListedProblem:
    """The row of a problem whose description has failed."""
    return kind.problem(subject, Reason("problem_undescribed", name=subject))


def _is_failed_leftover(problem: ObjectProblem, config: Config) -> bool:
    is_failure = problem.kind == "address" and problem.state in ("down", "degraded")
    return is_failure and config.servers.is_leftover(problem.name)


def headline(
    outages: Sequence[Outage], config: Config, without_page: Collection[str] = (), unproven: Set[str] = frozenset()
) -> tuple[int, Reason | None]:
    """The number of names that are down for all or some clients, and the sentence that says so. `without_page` has the
    access domains that are down although their checks pass. The `unproven` ones count only if there are no others."""
    keys = [key for outage in outages for key in outage.keys if key not in unproven]
    keys += [key for key in without_page if key in config.access_domains]
    partial_keys = [key for outage in outages for key in outage.partial_keys if key not in unproven]
    down = names_of(keys) - config.silenced_names.keys()
    partly_down = names_of(partial_keys) - down - config.silenced_names.keys()
    unproven = {key for key in unproven if key.rpartition("/")[0] not in config.silenced_names}
    names = down | partly_down
    if not names:
        return len(names_of(unproven)), _doubt(unproven, outages, config) if unproven else None
    lines = None if down else _first_lines(line for outage in outages for line in outage.lines)
    version = only_version([*keys, *partial_keys], config)
    if len(names) == 1:
        name = _leading_name(min(names), names, outages, config)
        return 1, Reason("name_is_down", name=name, version=version, lines=lines)
    partly = len(partly_down) if down else 0
    return len(names), Reason("names_are_down", count=len(names), version=version, lines=lines, partly=partly or None)


def _doubt(keys: Set[str], outages: Sequence[Outage], config: Config) -> Reason:
    """What is known of access domains whose outage is unproven."""
    names = names_of(keys)
    name = _leading_name(min(names), names, outages, config)
    if only_version(keys, config):
        return with_subject("users_may_be_affected", name, len(names), users=Reason("some_users"))
    if total := [outage for outage in outages if not keys.isdisjoint(outage.keys)]:
        if any(outage.has_failed_check for outage in total):
            return with_subject("check_fails_everywhere", name, len(names))
        return with_subject("users_may_be_affected", name, len(names), users=Reason("all_users"))
    users = Reason("users_on", lines=_first_lines(line for outage in outages for line in outage.lines))
    return with_subject("users_may_be_affected", name, len(names), users=users)


def _leading_name(first: str, names: Set[str], outages: Sequence[Outage], config: Config) -> str:
    name = leading_name(first, checked_names(first, config), names)
    return failing_name(name, (failure for outage in outages for failure in outage.failures), config)


def critical_addresses(outages: Sequence[Outage], problems: Sequence[ObjectProblem]) -> set[str]:
    """The names of the addresses that cause an outage, or that users get although they fail."""
    real = (outage for outage in outages if not outage.is_served)
    causes = {name for outage in real for kind, name in outage.causes if kind == "address"}
    return causes | {problem.name for problem in problems if _is_answered(problem)}


class _Rows:
    """Makes the rows for one configuration."""

    def __init__(
        self,
        config: Config,
        flapping: Mapping[str, Flaps],
        problems: Sequence[ObjectProblem],
        recorded: Mapping[Key, OpenIncident],
    ) -> None:
        self._recorded = recorded
        self._config = config
        self._flapping = flapping
        self._failed_by_pool = _failed_by_pool(problems, config)
        self._first_failures: dict[Hashable, ObjectProblem] = {}
        self._troubled = {problem.name: problem.reason for problem in problems if problem.kind == "address"}

    @cached_property
    def _faults(self) -> Faults:
        addresses = self._config.addresses

        def works(name: str) -> bool:
            return name not in self._troubled and bool(addresses[name].monitors)

        return Faults(self._config, works, self._troubled.get)

    def of_outage(self, outage: Outage, problems: Sequence[ObjectProblem], unproven: Set[str]) -> ListedProblem:
        """The row that says which names are down, and because of which problems. It counts the proven ones, if any."""
        all_keys = {*outage.keys, *outage.partial_keys}
        proven = all_keys - unproven
        keys = proven or all_keys
        examples = nsmallest(MAX_EXAMPLES, keys.intersection(outage.keys) or keys)
        names = names_of(keys)
        extent = _Extent(len(keys), len(names), examples)
        (first_name,) = names_of(examples[:1])
        causes = *self._states(problems), *self._flaps(_addresses(problems))
        if outage.is_served:
            name = _leading_name(first_name, names, [outage], self._config)
            summary = several([with_subject("users_get_drained_servers", name, len(names)), *causes])
        elif proven:
            summary = Reason(
                "no_working_server",
                name=_leading_name(first_name, names, [outage], self._config),
                more=extent.name_count - 1 or None,
                version=only_version(keys, self._config),
                lines=None if keys.intersection(outage.keys) else _first_lines(outage.lines),
                causes=causes or None,
            )
            if doubted := names_of(all_keys) - names:
                summary = several([summary, Reason("others_may_be_down", count=len(doubted))])
        else:
            summary = several([_doubt(keys, [outage], self._config), *causes])
            recorded = newest_incident(outage.causes, self._recorded)
            if recorded and recorded.revision:
                summary = foreign_check(_addresses(problems), recorded.revision, self._config) or summary
        if advice := self._advice_to_undrain(outage, problems):
            summary = several([summary, advice])
        subject = problems[0].name if problems else examples[0]
        if silence := self._config.silence_of_all(sorted(all_keys)):
            return self._row(kinds.SILENCED, subject, silence.added_to(summary), problems, extent, names_sites=False)
        if outage.is_served:
            return self._row(kinds.SPARE, subject, summary, problems, extent, names_sites=False)
        row = self._row(kinds.OUTAGE, subject, summary, problems, extent, names_sites=proven == all_keys)
        return replace(row, is_unproven=not proven)

    def _advice_to_undrain(self, outage: Outage, problems: Sequence[ObjectProblem]) -> Reason | None:
        """The drained server whose return would help the most names of an outage, with those names."""
        config = self._config
        idle = config.servers.grouped(_addresses([*filter(self._works_while_drained, problems)]))
        helped = {
            server.name: names_of(outage.helped_by(addresses, config))
            for server, addresses in islice(idle.items(), MAX_DETAILED)
        }
        best = max(helped, key=lambda server: len(helped[server]), default=None)
        if best is None or not helped[best]:
            return None
        typed = tuple(failing_name(name, outage.failures, config) for name in nsmallest(MAX_IN_SENTENCE, helped[best]))
        names = Reason("first_names", names=typed, more=len(helped[best]) - len(typed) or None)
        return Reason("drained_would_help", name=best, names=names)

    def _works_while_drained(self, problem: ObjectProblem) -> bool:
        reason = problem.reason
        is_drained_without_failure = reason.code == "set_by_hand" and "cause" not in dict(reason.parameters)
        return is_drained_without_failure and bool(self._config.addresses[problem.name].monitors)

    def of_flapping(self, names: Sequence[str]) -> ListedProblem:
        """The row for the flapping addresses of a server that are up at the moment. It has no cause, and so no grid."""
        name = names[0]
        summary = several(self._flaps(names))
        kind = kinds.FLAPPING
        if silence := self._config.silence_of(name):
            kind = kinds.SILENCED
            summary = silence.added_to(summary)
        is_overridden = all(address in self._config.overrides for address in names)
        return kind.problem(name, summary, since=self._flapping[name].first, addresses=names, overridden=is_overridden)

    def joined(self, parts: Sequence[_Part]) -> ListedProblem:
        """One row for the different effects of an incident. The worst effect gives its kind and its access domains."""
        if len(parts) == 1:
            return parts[0].row
        parts = sorted(parts, key=lambda part: kinds.rank(part.row))
        worst = parts[0].row
        problems = [*part.problems for part in parts]
        effects = [part.row.summary_reason for part in parts if part.row.access_domains] or [worst.summary_reason]
        subject = worst.id.partition(":")[2]
        kind = kinds.BY_NAME[worst.kind]
        extent = _Extent(worst.access_domains, worst.name_count, worst.examples)
        row = self._row(kind, subject, several(effects), problems, extent, names_sites=not worst.is_unproven)
        return replace(row, is_unproven=worst.is_unproven)

    def cause_of(self, problem: ObjectProblem) -> Hashable:
        """A value that is equal for problems that probably have one cause.

        It groups the addresses that the brake holds, the addresses that an operator took out for the same reason, and
        the addresses of one recorded incident. Other addresses must be in the same pools and fail in the same way.
        """
        kind = self.kind_of(problem)
        if problem.state == "held":
            return kind, problem.state
        recorded = self._recorded.get((problem.kind, problem.name))
        if recorded and kind.severity != "planned":
            return kind, recorded.id
        if problem.kind != "address":
            return problem.kind, problem.name
        if problem.name in self._flapping:
            return kind, self._config.servers.of(problem.name)
        if kind is kinds.SILENCED and (silence := self._config.silence_of(problem.name)):
            return kind, self._state_key(problem), silence.reason, silence.expires
        if kind is kinds.DRAIN:
            return kind, self._state_key(problem)
        return kind, self._state_key(problem), tuple(self._config.pools_of_address.get(problem.name, ()))

    def of_problems(self, problems: Sequence[ObjectProblem]) -> ListedProblem:
        """The row for problems with one cause and one kind of effect."""
        widest = max(problems, key=lambda problem: problem.access_domains)
        kind = self.kind_of(widest)
        extent = self._extent_of(problems)
        count = extent.name_count
        state = several(self._states(problems))
        if kind is not kinds.DRAIN and _is_answered(widest):
            code = "brake_keeps_failing" if widest.state == "held" else "users_get_failing"
            summary = Reason(code, count=count, cause=state)
        elif _is_avoided(widest):
            summary = Reason("users_get_working", cause=state)
        elif count:
            replacements = self._config.servers.names(_replacements(problems))
            summary = Reason("failed_over", cause=state, count=count, servers=first_names(replacements))
        elif widest.state not in ("degraded", "held") and (failed := self._failed_beside(problems)):
            summary = Reason("cannot_replace", cause=state, servers=first_names(self._config.servers.names(failed)))
        else:
            summary = Reason("without_effect", cause=state)
        summary = several([summary, *self._flaps(_addresses(problems))])
        if kind is kinds.SILENCED and (silence := self._config.silence_of(widest.name)):
            summary = silence.added_to(summary)
        subject = min(problem.name for problem in problems)
        return self._row(kind, subject, summary, problems, extent)

    def _extent_of(self, problems: Sequence[ObjectProblem]) -> _Extent:
        """A problem lists only its first access domains. Beyond those, the IP version with more names counts."""
        keys = {*problem.examples for problem in problems}
        examples = nsmallest(MAX_EXAMPLES, keys)
        if all(problem.access_domains == len(problem.examples) for problem in problems):
            return _Extent(len(keys), len(names_of(keys)), examples)
        by_version = _grouped(problems, lambda problem: all(map(is_ipv6, problem.examples)))
        name_count = max(self._estimate(related, attrgetter("name_count"), names_of) for related in by_version)
        return _Extent(self._estimate(problems, attrgetter("access_domains"), set), name_count, examples)

    def _estimate(
        self,
        problems: Sequence[ObjectProblem],
        count_of: Callable[[ObjectProblem], int],
        distinct: Callable[[Iterable[str]], set[str]],
    ) -> int:
        """About how many access domains or names are affected. Addresses of the same pools count once, and the sum is
        limited to the `distinct` users of those pools."""
        counts: dict[tuple[str, ...], int] = {}
        for problem in filter(lambda problem: problem.access_domains, problems):
            is_address = problem.kind == "address"
            pools = tuple(self._config.pools_of_address.get(problem.name, ())) if is_address else (problem.name,)
            counts[pools] = max(counts.get(pools, 0), count_of(problem))
        if len(counts) == 1:
            return sum(counts.values())
        all_pools = {pool for pools in counts for pool in pools}
        users = distinct(key for pool in all_pools for key in self._config.domains_of_pool.get(pool, ()))
        return min(sum(counts.values()), len(users))

    def _failed_beside(self, problems: Sequence[ObjectProblem]) -> list[str]:
        """The servers that have failed over in access domains which also have these addresses."""
        pools = {pool for name in _addresses(problems) for pool in self._config.pools_of_address.get(name, ())}
        return sorted({name for pool in pools for name in self._failed_by_pool.get(pool, ())})

    def kind_of(self, problem: ObjectProblem) -> Kind:
        """The kind of a problem that causes no outage."""
        if problem.state in ("drain", "forced_down"):
            return kinds.DRAIN
        if problem.kind == "address" and problem.name in self._config.silenced_by_names and problem.state != "held":
            return kinds.SILENCED
        if _is_answered(problem):
            return kinds.FAILING_SERVER
        is_silenced = problem.kind == "address" and problem.name in self._config.silences
        if is_silenced and problem.state != "held":  # only an operator can release the brake
            return kinds.SILENCED
        if problem.kind == "address" and problem.name in self._flapping:
            return kinds.FLAPPING
        return kinds.FAILOVER if problem.access_domains else kinds.SPARE

    def _flaps(self, addresses: Iterable[str]) -> list[Reason]:
        groups = self._config.servers.grouped(filter(self._flapping.__contains__, addresses))
        return [
            Reason("server_flaps", name=first_names(server.titles(names)), cause=self._flapping[names[0]].reason)
            for server, names in islice(groups.items(), MAX_IN_SENTENCE)
        ]

    def _state_key(self, problem: ObjectProblem) -> Hashable:
        """The checks of a dead machine fail in different ways, so its first address speaks for the others."""
        if problem.state == "down":
            failure = self._config.servers.of(problem.name), problem.lines
            problem = self._first_failures.setdefault(failure, problem)
        return problem.kind, problem.state, problem.lines, _short_cause(problem)

    def _states(self, problems: Sequence[ObjectProblem]) -> list[Reason]:
        """The first few states that these objects are in."""
        is_one_fault = _are_down(problems) and self._faults.of_names(_addresses(problems))
        groups = [problems] if is_one_fault else islice(_grouped(problems, self._state_key), MAX_IN_SENTENCE)
        return [_state(alike, self._config, self._faults) for alike in groups]

    def _site_failure(self, kind: Kind, problems: Sequence[ObjectProblem]) -> Reason | None:
        """None unless a site is down, or several of its servers."""
        dead = [problem for problem in problems if problem.kind == "address" and _are_down([problem])]
        if kind.severity == "planned" or not as_sites(_addresses(dead), self._config):
            return None
        effects = [problem.effect_reason for problem in dead] if kind is kinds.FAILOVER else []
        return site_failure(_addresses(dead), effects, self._config)

    def _row(
        self,
        kind: Kind,
        subject: str,
        summary: Reason,
        problems: Sequence[ObjectProblem],
        extent: _Extent,
        *,
        names_sites: bool = True,
    ) -> ListedProblem:
        addresses = _addresses(problems)
        details = tuple(_details(problem, self._config) for problem in problems[:MAX_DETAILED])
        is_failure = kind.severity != "planned"
        keys = ((problem.kind, problem.name) for problem in problems)
        recorded = newest_incident(keys, self._recorded) if is_failure else None
        causes = (*self._states(problems), *self._flaps(addresses)) if is_failure and addresses else ()
        if causes and recorded and recorded.cause:
            causes = recorded.cause, *_result_of_check(problems[0])
        cause = several(causes) if causes else None
        site = self._site_failure(kind, problems) if names_sites else None
        if site and kind is kinds.FAILOVER and _are_down(problems):
            summary = Reason("with_name_count", title=site, count=extent.name_count)
        elif site and summary.codes.isdisjoint(_STATES_BEFORE_SITE):
            summary = several([site, summary])
        row = kind.problem(
            subject,
            summary,
            Reason("message", sentences=details) if details else None,
            addresses=addresses,
            overridden=bool(addresses) and all(name in self._config.overrides for name in addresses),
            access_domains=extent.access_domains,
            examples=extent.examples,
            cause=cause,
        )
        whole = self._extent_of(problems)
        fault = site or (self._faults.title(addresses) if _are_down(problems) else None)
        return replace(
            row,
            incident=recorded.id if recorded else "",
            also_affected=max(whole.access_domains - extent.access_domains, 0),
            fault=str(fault or ""),
            fault_reason=fault,
            name_count=extent.name_count,
            further_names=max(whole.name_count - extent.name_count, 0),
        )


def _joined_outages(outages: Iterable[Outage], recorded: Mapping[Key, OpenIncident]) -> Iterator[Outage]:
    """Joins the outages that one recorded incident has caused."""
    for related in _grouped(outages, lambda outage: newest_incident(outage.causes, recorded) or id(outage)):
        joined = Outage(set())
        for outage in related:
            joined.absorb(outage)
        yield joined


def newest_incident(causes: Iterable[Key], recorded: Mapping[Key, OpenIncident]) -> OpenIncident | None:
    """The last incident among these causes. If a standby fails long after its primary, that has caused the outage."""
    incidents = (recorded[cause] for cause in causes if cause in recorded)
    return max(incidents, key=lambda incident: incident.id, default=None)


def _failed_by_pool(problems: Sequence[ObjectProblem], config: Config) -> Mapping[str, Sequence[str]]:
    """For each pool: a few servers that have failed over in the access domains that use the pool.

    Only the examples of each problem are examined, so that the time does not grow with the number of access domains.
    """
    failed: dict[str, list[str]] = {}
    moved = [problem for problem in problems if problem.kind == "address" and problem.access_domains]
    for problem in [problem for problem in moved if not _is_answered(problem)][:MAX_DETAILED]:
        for pool in {ref.pool for key in problem.examples for ref in config.access_domains[key].pools}:
            failed.setdefault(pool, []).append(problem.name)
    return failed


def _is_answered(problem: ObjectProblem) -> bool:
    """Whether users get the failing server. A name that leads nowhere for only some queries stays in answers."""
    is_answered_dead_end = not problem.changes and _is_dead_end(problem.reason)
    is_kept = any(problem.name in change.servers for change in problem.changes) and "unsteady" in problem.reason.codes
    stays_in_answers = problem.state in ("degraded", "held") or is_answered_dead_end or is_kept
    return stays_in_answers and problem.access_domains > 0 and not _is_avoided(problem)


@lru_cache(maxsize=64)
def _is_dead_end(reason: Reason) -> bool:
    return not reason.codes.isdisjoint(DEAD_ENDS)


def _is_avoided(problem: ObjectProblem) -> bool:
    """Whether a flattened address is degraded, but users get only its working IP addresses."""
    return problem.state == "degraded" and spares_users(problem.reason)


def _grouped[T](members: Iterable[T], key: Callable[[T], Hashable]) -> Iterable[list[T]]:
    groups: dict[Hashable, list[T]] = {}
    for member in members:
        groups.setdefault(key(member), []).append(member)
    return groups.values()


def _addresses(problems: Sequence[ObjectProblem]) -> list[str]:
    return sorted(problem.name for problem in problems if problem.kind == "address")


def _are_down(problems: Sequence[ObjectProblem]) -> bool:
    """Whether these are addresses that fail all their checks, for all lines."""
    return bool(problems) and all(
        problem.state == "down" and not problem.lines and not _is_unsteady(problem.reason) for problem in problems
    )


@lru_cache(maxsize=64)
def _is_unsteady(reason: Reason) -> bool:
    return "unsteady" in reason.codes


def _state(problems: Sequence[ObjectProblem], config: Config, faults: Faults) -> Reason:
    """What is the matter with objects that are in the same state, such as "a, b down (refused)"."""
    first = problems[0]
    addresses = _addresses(problems)
    titles = faults.subjects(addresses) if len(addresses) > 1 else config.servers.titles(addresses)
    names = first_names(titles or sorted(pool.name for pool in problems))
    cause = _short_cause(first)
    fault = faults.of_names(addresses)
    if fault and _are_down(problems):
        return Reason("fault_with_cause", title=fault.sentence, cause=cause)
    if first.state == "empty":
        return Reason("pools_empty", pools=names, cause=cause) if first.kind == "pool" else first.reason
    if first.state == "drain":
        sites = as_sites(addresses, config) if len(titles) > 1 else None
        is_whole = sites is not None and "servers_at_site" not in sites.codes
        return Reason("servers_drained", cause=cause, servers=sites if is_whole else names)
    if first.state == "forced_down":
        return Reason("servers_forced_down", cause=cause, servers=names)
    if first.state == "degraded":
        return Reason("servers_failing", cause=cause, servers=names)
    if first.state == "down" and cause and cause.code == "unsteady":
        return Reason("servers_unsteady", cause=dict(cause.parameters)["cause"], servers=names)
    code = "servers_held" if first.state == "held" else "servers_down"
    return Reason(code, lines=_first_lines(first.lines) or None, cause=cause, servers=names)


def _short_cause(problem: ObjectProblem) -> Reason | None:
    """The bare cause of a problem, without the author of an override, a note on a silence, or the judgement rule.

    None if the cause differs by line, because it is then too long, unless a location may be at fault.
    """
    if problem.lines:
        return doubted_refusal(problem.reason)
    reason = problem.reason
    if reason.code == "silenced":
        reason = dict(reason.parameters)["cause"]
    if reason.code == "set_by_hand":
        parameters = dict(reason.parameters)
        return Reason("set_by_hand", why=parameters["why"], cause=parameters.get("cause"))
    if reason.code in ("judgement_met", "held_failing"):
        cause: Reason = dict(reason.parameters)["cause"]
        return cause
    return reason


def _result_of_check(problem: ObjectProblem) -> Iterator[Reason]:
    """The first innermost cause, such as "no answer within 2 s", if there is one."""
    return islice((cause for cause in causes_in(problem.reason, is_cause=True) if isinstance(cause, Reason)), 1)


def _details(problem: ObjectProblem, config: Config) -> Reason:
    return Reason(
        "incident",
        name=config.servers.titles([problem.name])[0] if problem.kind == "address" else problem.name,
        endpoint=problem.endpoint,
        cause=problem.reason,
        effect=config.servers.retitled(problem.effect_reason),
    )


def _replacements(problems: Sequence[ObjectProblem]) -> list[str]:
    """The names of the servers that clients get instead: those that all affected names have, if there are any."""
    replacements: list[str] = []
    for problem in problems:
        counts: Counter[str] = Counter()
        for change in problem.changes:
            counts.update(dict.fromkeys(change.servers, change.access_domains))
        replacements += [name for name, count in counts.items() if count >= problem.access_domains] or counts
    return list(dict.fromkeys(replacements))


def first_names(names: Sequence[Title]) -> Reason | None:
    """The first few names, and how many more there are; None if there are no names."""
    if not names:
        return None
    return Reason("first_names", names=tuple(names[:MAX_IN_SENTENCE]), more=len(names[MAX_IN_SENTENCE:]) or None)


def _first_lines(lines: Iterable[str]) -> tuple[str, ...]:
    distinct = sorted(set(lines))
    return tuple(main_lines(distinct)[:MAX_DETAILED]) if distinct else ()
