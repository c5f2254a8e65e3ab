"""The command drill: takes a server out of service for a while, and shows what clients get instead."""

import time
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from operator import attrgetter
from typing import Annotated

import typer
from rich.console import RenderableType
from rich.text import Text

from trunkline.cli.addresses import Address, put_overrides, select_addresses
from trunkline.cli.change_output import print_warnings
from trunkline.cli.consent import Consent
from trunkline.cli.errors import TEST_FAILED, print_error
from trunkline.cli.harm import guarded
from trunkline.cli.hints import hint
from trunkline.cli.options import DURATION_EXAMPLES, read_duration
from trunkline.cli.output import MAX_ROWS, Output, count, first_names, format_time, grid, table
from trunkline.cli.session import Session
from trunkline.cli.titles import name_of
from trunkline.cli.watch import LONG_POLL_TIMEOUT
from trunkline.client import Client, accepting_harm
from trunkline.errors import Conflict, NotFound, Unreachable
from trunkline.reasons.drills import DRILL, drill_reason
from trunkline.reasons.reason import Reason, reason_of
from trunkline.reasons.shell import shell_arguments
from trunkline.results.status import AddressStatus, DomainStatus, PoolStatus
lazy from trunkline.documents.line_summary import merge_regions

RECOVERY_TIMEOUT = 30.0
"""Seconds to wait for the server after the drill. If it is still not available then, that is reported."""

CLOCK_TOLERANCE = 2.0
"""Seconds by which the override may expire early, because the node's clock differs from this machine's."""

INTERRUPTED = 130
"""The exit code after Ctrl-C."""

MAX_NAMES = 10
"""The most names that a message lists."""

STYLES = {"completed": "green", "aborted": "red", "interrupted": "yellow"}

Answers = Mapping[tuple[str, str], tuple[str, ...]]
"""The endpoints in each answer, by access domain and line."""


@dataclass(frozen=True, slots=True)
class Moved:
    """An answer that changed for the clients on a line. `before` is the answer at the start of the drill."""

    access_domain: str
    line: str
    before: tuple[str, ...]
    after: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Report:
    """The result of a drill, as it is printed with `--json`. Durations are in seconds."""

    address: str
    started: float
    """In seconds since the epoch."""
    outcome: str
    """One of "completed", "aborted" and "interrupted"."""
    because: str
    """Why the drill was aborted or interrupted."""
    seconds: float
    """How long the server was out of service."""
    moved: tuple[Moved, ...]
    """The answers that differed from the original ones just before the server returned."""
    published_after: float
    caches_expired_after: float
    recovered_after: float | None
    """How long the server took to become available after the drill; None if it stayed unavailable."""
    not_restored: tuple[Moved, ...]
    """The answers that still differ after the recovery."""


@dataclass(frozen=True, slots=True)
class Situation:
    """The state of the affected access domains at one moment. Affected are those that can answer with the server."""

    available: frozenset[str]
    """The names of all available addresses."""
    addresses: Mapping[str, frozenset[str]]
    """For each affected access domain, the names of all addresses that it can answer with."""
    answers: Answers
    ttl: int
    """The largest TTL of the affected access domains."""
    endpoints: Mapping[str, str]
    """The IP address or domain name of each address of the server."""
    overridden: tuple[str, ...] = ()
    """The server's addresses that have an override."""


def drill(
    session: Session,
    consent: Consent,
    address: Address,
    duration: Annotated[str, typer.Option("--for", help=f"How long: {DURATION_EXAMPLES}.")] = "2m",
    min_remaining: Annotated[
        int,
        typer.Option("--min-remaining", min=0, help="How many other available addresses each access domain must have."),
    ] = 1,
    reason: Annotated[str, typer.Option("--reason", help="Shown wherever the address is shown.")] = DRILL,
) -> None:
    """Test a failover: take a server out of service for a while, and show who moves where, and how fast.

    The server returns to service at the end or with Ctrl-C, and even if this command is killed. If another server of
    the same access domains fails meanwhile, the drill ends at once with exit code 11. A non-preemptive name, such as
    that of a database, stays on its standby until you fail back.

    For example: trunkline drill server-mobile --for 2m
    """
    seconds = read_duration(duration)
    names = select_addresses(session.client, [address], pools=None, must_exist=False).names
    session.client.get("address", names[0])  # raises NotFound
    server = name_of("address", names[0]) if len(names) == 1 else address
    before = _read_situation(session.client, names)
    if objection := refusal(server, before, min_remaining, typed=address):
        raise Conflict(Reason("drill_not_started", cause=objection))
    if before.ttl > seconds:
        print_error(f"the largest TTL is {before.ttl} s: clients with a cached answer may not move within {duration}")
    started = time.time()
    try:
        with guarded(consent):
            report = _run(session.client, server, before, drill_reason(reason), duration)
    except Unreachable as error:
        end = format_time(started + seconds)
        raise Unreachable(Reason("drill_contact_lost", cause=reason_of(error), name=server, end=end)) from None
    report = replace(report, address=names[0] if len(names) == 1 else address)
    session.print(report, _render(report, before.answers, server, address))
    if report.outcome != "completed":
        raise typer.Exit(INTERRUPTED if report.outcome == "interrupted" else TEST_FAILED)


def _run(client: Client, server: str, before: Situation, reason: str, duration: str) -> Report:
    """Takes the server out of service and puts it back, even if an error occurs in between."""
    started = time.time()
    monotonic_start = time.monotonic()
    revision = None
    moved: tuple[Moved, ...] = ()
    try:
        result = put_overrides(client, [*before.endpoints], "down", reason, duration)
        revision = result.revision
        print_warnings(result)
        published_after = time.monotonic() - monotonic_start
        print_error(f"{server} is out of service for {duration}; Ctrl-C ends the drill")
        caches_expire = format_time(time.time() + before.ttl)
        print_error(f"new answers after {published_after:.2f} s, the TTL of the old ones ends at {caches_expire}")
        deadline = monotonic_start + read_duration(duration)
        outcome, cause, moved = _follow(client, before, deadline)
    except KeyboardInterrupt:
        outcome = "interrupted"
        cause = "Ctrl-C"
        published_after = time.monotonic() - monotonic_start
    finally:
        seconds_out = time.monotonic() - monotonic_start
        why = str(Reason("change_drill_ended"))
        for name in before.endpoints:
            # The override may have expired, or another user may have replaced it.
            with suppress(NotFound, Conflict), accepting_harm():
                print_warnings(client.delete("override", name, why=why, expected=revision))
    recovered_after, not_restored = _recovery(client, before)
    return Report(
        address=server,
        started=started,
        outcome=outcome,
        because=cause,
        seconds=seconds_out,
        moved=moved,
        published_after=published_after,
        caches_expired_after=published_after + before.ttl,
        recovered_after=recovered_after,
        not_restored=not_restored,
    )


def _follow(client: Client, before: Situation, end: float) -> tuple[str, str, tuple[Moved, ...]]:
    """Shows changed answers until the end, or until the drill must be aborted.

    Returns the outcome, its cause, and the changed answers.
    """
    moved: tuple[Moved, ...] = ()
    try:
        for situation in _situations(client, before.endpoints, end):
            if failed_addresses := failed_since(before, situation):
                titles = (name_of("address", name) for name in failed_addresses)
                return "aborted", f"{', '.join(titles)} failed meanwhile", moved
            has_ended = len(situation.overridden) < len(before.endpoints)
            if has_ended and end - time.monotonic() > CLOCK_TOLERANCE:
                return "aborted", "the override was cleared", moved
            if has_ended:
                break  # the override has expired on time
            now_moved = changed_answers(before.answers, situation.answers)
            if now_moved != moved:
                moved = now_moved
                for (line, old_answer, new_answer), names in _grouped(moved, before.answers).items():
                    clients = f"on {line}" if isinstance(line, str) else f"in {line}"
                    print_error(f"  clients {clients}: {old_answer} → {new_answer} ({count(len(names), 'name')})")
    except KeyboardInterrupt:
        return "interrupted", "Ctrl-C", moved
    return "completed", "", moved


def _recovery(client: Client, before: Situation) -> tuple[float | None, tuple[Moved, ...]]:
    """Waits until the server is available again. Returns how long that took, and the answers that are not as before."""
    start = time.monotonic()
    for situation in _situations(client, before.endpoints, start + RECOVERY_TIMEOUT):
        if situation.available.issuperset(before.available.intersection(before.endpoints)):
            return time.monotonic() - start, changed_answers(before.answers, situation.answers)
    return None, ()


def _situations(client: Client, server: Collection[str], end: float) -> Iterator[Situation]:
    """Yields the current situation, and a new one after each change, until `end` on the monotonic clock."""
    etag = ""
    while not etag or time.monotonic() < end:
        remaining = max(0.0, end - time.monotonic())
        wait = min(remaining, LONG_POLL_TIMEOUT) if etag else 0.0
        if change := client.changes(known=etag, wait=wait):
            _, etag = change  # taken before the statuses are read, so that no later change is missed
            yield _read_situation(client, server)


def _read_situation(client: Client, server: Collection[str]) -> Situation:
    """Fetches the situation. Addresses are read first, so the answers are at least as new as the addresses' states."""
    addresses = client.statuses(AddressStatus)
    pools = client.statuses(PoolStatus)
    pools_with_server = [pool.name for pool in pools if any(name in server for name in pool.addresses)]
    domains = [row for pool in pools_with_server for row in client.statuses(DomainStatus, pool=pool)]
    return situation_of(server, addresses, pools, domains)


def situation_of(
    server: Collection[str],
    addresses: Iterable[AddressStatus],
    pools: Iterable[PoolStatus],
    domains: Iterable[DomainStatus],
) -> Situation:
    """The situation from the statuses of all addresses and pools. `server` has the addresses of the drill, and
    `domains` must include all that use them."""
    addresses_by_pool = {pool.name: frozenset(pool.addresses) for pool in pools if pool.enabled}
    status_by_address = {address.name: address for address in addresses}
    enabled_domains = {f"{domain.name}/{domain.type}": domain for domain in domains if domain.enabled}
    addresses_by_domain = {
        key: frozenset(name for pool in domain.pools for name in addresses_by_pool.get(pool, ()))
        for key, domain in enabled_domains.items()
    }
    affected_domains = {key: enabled_domains[key] for key, names in addresses_by_domain.items() if names & {*server}}
    return Situation(
        available=frozenset(name for name, address in status_by_address.items() if address.available),
        addresses={key: addresses_by_domain[key] for key in affected_domains},
        answers={(key, row.line): row.answer for key, domain in affected_domains.items() for row in domain.answers},
        ttl=max((domain.ttl for domain in affected_domains.values()), default=0),
        endpoints={name: status_by_address[name].endpoint for name in server},
        overridden=tuple(name for name in server if status_by_address[name].override),
    )


def refusal(server: str, situation: Situation, minimum: int, typed: str = "") -> Reason | None:
    """Why the drill must not start; None if it may.

    `minimum` is the number of other available addresses that each access domain must keep. `typed` is the argument
    with which the user has selected the addresses.
    """
    if situation.overridden:
        is_whole = typed and len(situation.overridden) == len(situation.endpoints)
        arguments = shell_arguments(typed) if is_whole else shell_arguments(*situation.overridden)
        return Reason("drill_has_override", name=server, arguments=arguments)
    if situation.available.isdisjoint(situation.endpoints):
        return Reason("drill_unavailable", name=server)
    if all(map(set(situation.endpoints.values()).isdisjoint, situation.answers.values())):
        return Reason("drill_without_effect", name=server)
    remaining_addresses = situation.available.difference(situation.endpoints)
    endangered_domains = [
        key for key, addresses in situation.addresses.items() if len(addresses & remaining_addresses) < minimum
    ]
    if endangered_domains:
        domains = first_names(sorted(endangered_domains), MAX_NAMES)
        if minimum == 1:
            return Reason("drill_leaves_none", name=server, domains=domains)
        return Reason("drill_leaves_too_few", name=server, count=minimum, domains=domains)
    return None


def failed_since(before: Situation, now: Situation) -> list[str]:
    """The other addresses of the affected access domains that have failed since `before`.

    The drill is aborted if there is any such address.
    """
    other_addresses = {name for addresses in before.addresses.values() for name in addresses} - {*before.endpoints}
    return sorted((other_addresses & before.available) - now.available)


def changed_answers(before: Answers, now: Answers) -> tuple[Moved, ...]:
    """The answers that differ between two times, sorted by access domain and line."""
    moves = []
    for key in sorted(before.keys() | now.keys()):
        access_domain, line = key
        moves.append(Moved(access_domain, line, before=before.get(key, ()), after=now.get(key, ())))
    return tuple(move for move in moves if move.before != move.after)


def _render(report: Report, answers: Answers, server: str, argument: str) -> Output:
    """The report as text: which clients got other answers, how quickly, and whether the server has recovered.

    `argument` is the server as the user has typed it.
    """
    if report.moved:
        yield _table(report.moved, answers)
        yield ""
    outcome = Text(report.outcome, STYLES[report.outcome])
    if report.because:
        outcome.append(f": {report.because}", "default")
    new_answers = f"published after {report.published_after:.2f} s"
    expired_after = report.caches_expired_after
    if expired_after > report.seconds:
        new_answers += f"; the drill ended before the TTL had passed (after {expired_after:.0f} s)"
    else:
        new_answers += f", the TTL of the old ones ended after {expired_after:.0f} s"
    if report.recovered_after is None:
        command = hint(f"trunkline show {shell_arguments(argument)}")
        recovery = Text(f"{server} is not available again: {command}", "red")
    else:
        recovery = Text(f"{server} is available again after {report.recovered_after:.2f} s")
    yield grid(
        [
            ("drill", outcome),
            ("out of service", f"{report.seconds:.1f} s"),
            ("new answers", new_answers),
            ("recovery", recovery),
        ]
    )
    if report.not_restored:
        yield ""
        yield Text("These answers are not as before the drill:", "yellow")
        yield _table(report.not_restored, answers)
        yield f"To move a name back from its standby: {hint('trunkline fail-back NAME')}"


def _table(moved: Sequence[Moved], answers: Answers) -> RenderableType:
    groups = _grouped(moved, answers)
    rows = [(str(line), old, new, first_names(names, limit=3)) for (line, old, new), names in groups.items()]
    return table("line", "before", "after", "access domains", rows=rows[:MAX_ROWS])


def _grouped(moved: Sequence[Moved], answers: Answers) -> Mapping[tuple[str | Reason, str, str], list[str]]:
    """The access domains, grouped by line or summary of regions, old answer and new answer. `answers` has all lines."""
    by_domain: dict[str, dict[str, Moved]] = {}
    unmoved = (Moved(access_domain, line, before=(), after=()) for access_domain, line in sorted(answers))
    for move in (*unmoved, *moved):
        by_domain.setdefault(move.access_domain, {})[move.line] = move
    groups: dict[tuple[str | Reason, str, str], list[str]] = {}
    for moves in by_domain.values():
        for move, regions in merge_regions([*moves.values()], attrgetter("line"), attrgetter("before", "after")):
            if move.before != move.after:
                before = ", ".join(move.before) or "not steered"
                after = ", ".join(move.after) or "not steered"
                groups.setdefault((regions or move.line, before, after), []).append(move.access_domain)
    return groups
