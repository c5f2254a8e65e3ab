"""The command drill: takes a server out of service for a while, and shows what clients get instead."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Annotated

import typer
from rich.console import RenderableType
from rich.text import Text

from trunkline.cli.drain import Address, put_overrides
from trunkline.cli.errors import TEST_FAILED, print_error
from trunkline.cli.kinds import full_key
from trunkline.cli.options import DURATION_EXAMPLES, read_duration
from trunkline.cli.output import MAX_ROWS, Output, count, first_names, format_time, grid, table
from trunkline.cli.session import Session
from trunkline.cli.watch import LONGEST_WAIT
from trunkline.client import Client
from trunkline.documents.pool import Override
from trunkline.errors import Conflict, NotFound, Unreachable
from trunkline.reasons.shell import shell_arguments
from trunkline.results.status import AddressStatus, DomainStatus, OverrideStatus, PoolStatus

RECOVERY_TIMEOUT = 30.0
"""Seconds until a server that is not available again is reported."""

EARLY = 2.0
"""Seconds before the end in which the override may end by itself, because clocks differ."""

INTERRUPTED = 130
"""The exit code after Ctrl-C."""

MAX_NAMES = 10
"""Names in a message."""

STYLES = {"completed": "green", "aborted": "red", "interrupted": "yellow"}

Answers = Mapping[tuple[str, str], tuple[str, ...]]
"""Endpoints by access domain and line."""


@dataclass(frozen=True, slots=True)
class Moved:
    """The answers for clients on a line at the start, and what they became."""

    access_domain: str
    line: str
    before: tuple[str, ...]
    after: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Report:
    """The result of a drill, as it is printed with `--json`. Durations are in seconds.

    `outcome` is "completed", "aborted" or "interrupted", and `because` says why. `moved` has the last changed answers,
    `not_restored` those that are not as before. `recovered_after` is None if the server is not available again.
    """

    address: str
    started: float
    outcome: str
    because: str
    seconds: float
    moved: tuple[Moved, ...]
    published_after: float
    caches_expired_after: float
    recovered_after: float | None
    not_restored: tuple[Moved, ...]


@dataclass(frozen=True, slots=True)
class Situation:
    """The access domains that can answer with one server, at one time.

    `addresses` are all that each of them can answer with, `ttl` is the largest of their TTLs. `override` is that of the
    server.
    """

    available: frozenset[str]
    addresses: Mapping[str, frozenset[str]]
    answers: Answers
    ttl: int
    endpoint: str
    override: OverrideStatus | None = None


def drill(
    session: Session,
    address: Address,
    duration: Annotated[str, typer.Option("--for", help=f"How long: {DURATION_EXAMPLES}.")] = "2m",
    min_remaining: Annotated[
        int,
        typer.Option(
            "--min-remaining", min=0, help="Other available addresses that each access domain must have; else refused."
        ),
    ] = 1,
    reason: Annotated[str, typer.Option("--reason", help="Shown wherever the address is shown.")] = "failover drill",
) -> None:
    """Test a failover: take a server out of service for a while, and show who moves where, and how fast.

    The server returns at the end, with Ctrl-C, and even if this command is killed. If another server of the same names
    fails meanwhile, it returns at once, and the exit code is 11.

    For example: trunkline drill server-mobile --for 2m
    """
    seconds = read_duration(duration)
    server = full_key(session.client, "address", address)
    session.client.get("address", server)  # raises NotFound
    before = _read(session.client, server)
    if why := refusal(server, before, min_remaining):
        raise Conflict(f"the drill was not started: {why}")
    if before.ttl > seconds:
        print_error(f"the largest TTL is {before.ttl} s: clients with a cached answer may not move within {duration}")
    started = time.time()
    try:
        report = _run(session.client, server, before, reason, duration)
    except Unreachable as error:
        raise Unreachable(
            f"{error}; {server} returns by itself at the latest at {format_time(started + seconds)}"
        ) from None
    session.print(report, _render(report))
    if report.outcome != "completed":
        raise typer.Exit(INTERRUPTED if report.outcome == "interrupted" else TEST_FAILED)


def _run(client: Client, server: str, before: Situation, reason: str, duration: str) -> Report:
    """Takes the server out and puts it back, whatever happens in between."""
    started = time.time()
    start = time.monotonic()
    revision = None
    moved = tuple[Moved, ...]()
    try:
        revision = put_overrides(client, [server], "down", reason, duration).revision
        published = time.monotonic() - start
        print_error(f"{server} is out of service for {duration}; Ctrl-C ends the drill")
        print_error(f"new answers after {published:.2f} s, in all caches at {format_time(time.time() + before.ttl)}")
        outcome, because, moved = _follow(client, server, before, start + read_duration(duration))
    except KeyboardInterrupt:
        outcome = "interrupted"
        because = "Ctrl-C"
        published = time.monotonic() - start
    finally:
        lasted = time.monotonic() - start
        with suppress(NotFound, Conflict):  # it has ended by itself, or somebody has replaced it
            client.delete(Override.kind, server, why="the drill ended", expected=revision)
    recovery = _recovery(client, server, before)
    return Report(server, started, outcome, because, lasted, moved, published, published + before.ttl, *recovery)


def _follow(client: Client, server: str, before: Situation, end: float) -> tuple[str, str, tuple[Moved, ...]]:
    """Shows changed answers until the end, or until the drill must be aborted. Returns the outcome, why, and the
    answers."""
    moved = tuple[Moved, ...]()
    try:
        for now in _situations(client, server, end):
            if failed := failed_since(server, before, now):
                return "aborted", f"{', '.join(failed)} failed meanwhile", moved
            if now.override is None and end - time.monotonic() > EARLY:
                return "aborted", "the override was cleared", moved
            if now.override is None:
                break
            if (changed := changed_answers(before.answers, now.answers)) != moved:
                moved = changed
                lines = (
                    f"  clients on {line}: {was} → {then} ({count(len(names), 'name')})"
                    for (line, was, then), names in _grouped(moved).items()
                )
                print_error("\n".join(lines))
    except KeyboardInterrupt:
        return "interrupted", "Ctrl-C", moved
    return "completed", "", moved


def _recovery(client: Client, server: str, before: Situation) -> tuple[float | None, tuple[Moved, ...]]:
    """Waits until the server is available again. Returns how long that took, and the answers that did not return to
    those of the start."""
    start = time.monotonic()
    for now in _situations(client, server, start + RECOVERY_TIMEOUT):
        if server in now.available:
            return time.monotonic() - start, changed_answers(before.answers, now.answers)
    return None, ()


def _situations(client: Client, server: str, end: float) -> Iterator[Situation]:
    """The situation now and after each change, until that time of the monotonic clock."""
    known = ""
    while not known or time.monotonic() < end:
        wait = min(max(0.0, end - time.monotonic()), LONGEST_WAIT) if known else 0.0
        if change := client.changes(known=known, wait=wait):
            known = change[1]  # before the statuses are read, so that no change after that is missed
            yield _read(client, server)


def _read(client: Client, server: str) -> Situation:
    """The addresses are read first, so that the answers are at least as new."""
    addresses = client.statuses(AddressStatus)
    pools = client.statuses(PoolStatus)
    with_server = [pool.name for pool in pools if server in pool.addresses]
    domains = [row for pool in with_server for row in client.statuses(DomainStatus, pool=pool)]
    return situation_of(server, addresses, pools, domains)


def situation_of(
    server: str, addresses: Iterable[AddressStatus], pools: Iterable[PoolStatus], domains: Iterable[DomainStatus]
) -> Situation:
    """The situation by the status of all addresses, all pools, and at least the access domains with the server."""
    members = {row.name: frozenset(row.addresses) for row in pools if row.enabled}
    by_name = {row.name: row for row in addresses}
    used = {f"{row.name}/{row.type}": row for row in domains if row.enabled}
    reached = {key: frozenset[str]().union(*(members.get(one, ()) for one in row.pools)) for key, row in used.items()}
    used = {key: row for key, row in used.items() if server in reached[key]}
    return Situation(
        available=frozenset(name for name, row in by_name.items() if row.available),
        addresses={key: reached[key] for key in used},
        answers={(key, one.line): one.answer for key, row in used.items() for one in row.answers},
        ttl=max((row.ttl for row in used.values()), default=0),
        endpoint=by_name[server].endpoint,
        override=by_name[server].override,
    )


def refusal(server: str, now: Situation, minimum: int) -> str | None:
    """Why the drill must not start; None if it may. `minimum` is the number of other available addresses that each
    access domain must keep."""
    if now.override:
        return f"{server} has an override already: trunkline override {shell_arguments(server)} clear"
    if server not in now.available:
        return f"{server} is not available now"
    if not any(now.endpoint in answer for answer in now.answers.values()):
        return f"no answer contains {server} now, so that a drill would change nothing"
    short = [key for key, others in now.addresses.items() if len((others & now.available) - {server}) < minimum]
    if short:
        rest = "no available address" if minimum == 1 else f"fewer than {minimum} available addresses"
        return f"without {server} there would be {rest} for {first_names(sorted(short), MAX_NAMES)}"
    return None


def failed_since(server: str, before: Situation, now: Situation) -> list[str]:
    """Other addresses of the same access domains that were available before: the drill must end."""
    others = frozenset[str]().union(*before.addresses.values()) - {server}
    return sorted((others & before.available) - now.available)


def changed_answers(before: Answers, now: Answers) -> tuple[Moved, ...]:
    """The answers that differ."""
    keys = sorted(before.keys() | now.keys())
    moved = (Moved(*key, before.get(key, ()), now.get(key, ())) for key in keys)
    return tuple(one for one in moved if one.before != one.after)


def _render(report: Report) -> Output:
    """Who moved, how fast, and the recovery."""
    if report.moved:
        yield _table(report.moved)
        yield ""
    outcome = Text(report.outcome, STYLES[report.outcome])
    if report.because:
        outcome.append(f": {report.because}", "default")
    new_answers = f"published after {report.published_after:.2f} s"
    expired = report.caches_expired_after
    if expired > report.seconds:
        new_answers += f"; the drill ended before all caches expired (after {expired:.0f} s)"
    else:
        new_answers += f", in all caches after {expired:.0f} s"
    recovery = Text(f"{report.address} is not available again: trunkline show {shell_arguments(report.address)}", "red")
    if report.recovered_after is not None:
        recovery = Text(f"{report.address} is available again after {report.recovered_after:.2f} s")
    rows = ("drill", outcome), ("out of service", f"{report.seconds:.1f} s"), ("new answers", new_answers)
    yield grid([*rows, ("recovery", recovery)])
    if report.not_restored:
        yield ""
        yield Text("These answers are not as before the drill:", "yellow")
        yield _table(report.not_restored)


def _table(moved: Sequence[Moved]) -> RenderableType:
    rows = [(*change, first_names(names, 3)) for change, names in _grouped(moved).items()]
    return table("line", "before", "after", "access domains", rows=rows[:MAX_ROWS])


def _grouped(moved: Sequence[Moved]) -> Mapping[tuple[str, str, str], list[str]]:
    """The access domains by line, and answer before and after."""
    groups: dict[tuple[str, str, str], list[str]] = {}
    for one in moved:
        before, after = (", ".join(answer) or "not steered" for answer in (one.before, one.after))
        groups.setdefault((one.line, before, after), []).append(one.access_domain)
    return groups
