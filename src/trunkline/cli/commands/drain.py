"""The command drain: takes addresses out of the answers, now or at planned times."""

import math
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.addresses import (
    Addresses,
    Duration,
    OverrideReason,
    Pools,
    Selection,
    Sites,
    override_document,
    read_tag,
    select_addresses,
    statuses_of,
)
from trunkline.cli.change_output import print_warnings
from trunkline.cli.consent import Consent
from trunkline.cli.errors import DRAIN_UNCERTAIN, print_error
from trunkline.cli.harm import confirm_harm, guard_of, previewing, print_harm
from trunkline.cli.hints import hint
from trunkline.cli.node_client import NodeClient
from trunkline.cli.options import DryRun, read_duration
from trunkline.cli.output import Output, first_names, format_time, more, with_count
from trunkline.cli.progress import progress_bar
from trunkline.cli.schedule import At, Repeats, TimeZone, describe_schedule, read_schedule
from trunkline.cli.session import Session
from trunkline.cli.tables import describe_other_drain
from trunkline.client import Client, accepting_harm
from trunkline.client.drains import DrainPreview, apply_orders, for_each, preview_drain
from trunkline.documents.drains.drain_tags import SITE_TAG, given_tag
from trunkline.errors import Conflict, HarmRefused, NotReady, Problem
from trunkline.reasons.reason import Reason, several
from trunkline.reasons.shell import shell_word
lazy from trunkline.documents.maintenance import Maintenance
lazy from trunkline.results.documents import ApplyResult, Plan
lazy from trunkline.results.harm import Harm
lazy from trunkline.results.status import OtherDrain, OverrideStatus

COUNTDOWN_INTERVAL = 10.0
"""Seconds between two updates of the countdown."""

CONFIRM_INTERVAL = 0.2
"""Seconds between two requests while other nodes have not confirmed the drain."""

CONFIRM_TIMEOUT = 4.0
"""Without --wait, the command waits this many seconds for the other nodes."""

MAX_CONFIRM_TIMEOUT = 60.0
"""With --wait, it waits this many seconds. The node itself gives up on the others much earlier."""

CACHE_MARGIN = 1.0
"""Seconds for which a resolver may use a record beyond its TTL, because it counts in whole seconds."""

MAX_SIMILAR_GAPS = 3

MAX_PREVIEWED_FIRST = 100
"""A drain of more addresses is written before its plan is made, because that would double the time until users leave.
If the node refuses it for harm, the plan comes first after all."""

MAX_RETRIES = 10
"""How often maintenance is previewed again, because other writes came between its preview and its write."""

Tag = Annotated[
    str | None,
    typer.Option(
        "--tag",
        metavar="NAME",
        parser=read_tag,
        help="For pipelines: other drains continue, and undrain --tag ends only this one.",
    ),
]
BrowserCache = Annotated[
    str,
    typer.Option(metavar="DURATION", help="How long browsers keep an answer after resolvers do; 0s for no such wait."),
]


def drain(
    session: Session,
    consent: Consent,
    addresses: Addresses = None,
    *,
    reason: OverrideReason = "",
    pools: Pools = None,
    sites: Sites = None,
    duration: Duration = None,
    tag: Tag = None,
    at: At = None,
    repeat: Repeats = None,
    time_zone: TimeZone = None,
    dry_run: DryRun = False,
    wait: Annotated[bool, typer.Option("--wait", help="Wait for the TTL, and then for --browser-cache.")] = False,
    browser_cache: BrowserCache = "60s",
    alert: Annotated[bool, typer.Option("--alert", help="Send alerts about the addresses while drained.")] = False,
) -> None:
    """Take addresses out of the answers, now or later. Shows where their clients go, and when work can begin.

    It needs a --reason, and causes no alert unless access domains are left without a working server.
    `trunkline undrain` puts the addresses back.

    A drained pool keeps its lines: with source_nearest, its clients get the pool on the line default.
    If a pool is disabled instead, they get the pool on their next wider line. `trunkline explain` shows both cases.

    For example: trunkline drain server-mobile --reason 'new disks' --for 2h --wait
    """
    if not (reason.strip() or dry_run):
        raise typer.BadParameter("a reason is required, so that others know when it may end: add --reason '…'")
    if at is not None and (wait or duration is None):
        raise typer.BadParameter("--at needs --for, and cannot wait: write --at 02:00 --for 2h")
    if at is not None and tag:
        raise typer.BadParameter("planned maintenance has no tag: leave out --tag or --at")
    if at is None and (repeat or time_zone):
        raise typer.BadParameter("--repeat and --time-zone need a start: add --at 02:00 --for 2h")
    seconds = read_duration(duration) if duration is not None else 0
    browser_seconds = 0 if browser_cache in ("0", "0s") else read_duration(browser_cache)
    selection = select_addresses(session.client, addresses, pools, sites)
    names = selection.names
    tag = tag or (SITE_TAG if sites else None)
    why = reason if reason.strip() else "dry run"
    schedule = None
    if at is not None:
        fields = {"name": names[0], "reason": why.strip(), "alert": alert, "for_site": bool(sites)}
        schedule = read_schedule(fields, at, seconds, repeat, time_zone)
    order = schedule or override_document(names[0], "drain", why, duration, session.client.node_time(), tag)
    make_preview = partial(preview_drain, session.client, names, order)
    if dry_run:
        _print_dry_run(session, selection, schedule, make_preview())
        return
    previewed = partial(_previewed, session, selection, schedule, make_preview, consent=consent, is_brief=wait)
    if schedule:
        with previewed() as (_, preview):
            confirmed = preview.confirmed(schedule) if preview else schedule
            _plan_maintenance(session, selection, confirmed, _warnings_of(preview), consent)
        return

    def write[R](apply: Callable[..., R]) -> tuple[Mapping[str, OverrideStatus], R]:
        """Also returns the overrides before the write."""
        earlier = _overrides(session.client, _with_override(session.client, names))
        override = override_document(names[0], "drain", reason, duration, session.client.node_time(), tag)
        override = override.model_copy(update={"alert": alert, "for_site": bool(sites) and tag != SITE_TAG})
        return earlier, apply(for_each(names, override), why=reason)

    result: ApplyResult | None = None
    if len(names) > MAX_PREVIEWED_FIRST:
        with suppress(HarmRefused, NotReady), guard_of(consent):
            earlier_overrides, planned = write(session.client.apply_with_plan)
            result = planned
            shown_harm = None
            shown_warnings = planned.plan.warnings if planned.plan else ()
            if planned.plan:
                _print_preview(session, selection, None, DrainPreview(planned.plan), is_brief=wait)
    if result is None:
        with previewed() as (shown_harm, preview):
            shown_warnings = _warnings_of(preview)
            earlier_overrides, result = write(session.client.apply)
    print_harm(result.harm, shown_harm)
    print_warnings(result, shown_warnings)
    is_told = result.harm and any(group.effect == "no_order" for group in result.harm.groups)
    changed = () if is_told else (change.key for change in result.documents)
    replaced = {name: earlier_overrides[name] for name in changed if name in earlier_overrides}
    present = _overrides(session.client, names) if replaced else {}
    drains = selection.grouped(_replaced_drains(replaced, present, tag))
    for line in selection.first_lines(f"this replaces the {noun} of {title} {text}" for title, (noun, text) in drains):
        print_error(line)
    is_single_address = len(names) == 1 and not (pools or sites)
    _print_drains(session, selection, result, tag, browser_seconds, wait=wait, is_single_address=is_single_address)


def _print_dry_run(session: Session, selection: Selection, schedule: Maintenance | None, preview: DrainPreview) -> None:
    names = selection.names
    times = f" {describe_schedule(schedule)}" if schedule else ""
    summary = f"dry run: {selection.title(names)} would be drained{times}; nothing was changed"
    print_harm(preview.plan.harm)
    session.print(preview.plan, [*_render_preview(preview, selection, schedule), summary])


@contextmanager
def _previewed(
    session: Session,
    selection: Selection,
    schedule: Maintenance | None,
    make_preview: Callable[[], DrainPreview],
    *,
    consent: Consent,
    is_brief: bool,
) -> Iterator[tuple[Harm | None, DrainPreview | None]]:
    """Prints what the drain changes; with --json, only its warnings. A harmful drain must be confirmed.

    Yields the harm and the preview that were printed, to a block that writes as in `confirm_harm`. If the node cannot
    make a preview, only --yes lets the drain go ahead.
    """
    try:
        with previewing(consent):
            preview = make_preview()
    except NotReady as error:
        if not consent.accepts_all:
            print_error("the node cannot judge the harm of this drain yet: try again, or add --yes")
            raise
        print_error(f"no preview: {error}")
        with accepting_harm():
            yield None, None
        return
    _print_preview(session, selection, schedule, preview, is_brief=is_brief)
    with confirm_harm(lambda: make_preview().plan, consent, first=preview.plan) as confirmed:
        if not confirmed:
            print_harm(preview.plan.harm)
        yield confirmed or preview.plan.harm, preview


def _warnings_of(preview: DrainPreview | None) -> tuple[Problem, ...]:
    return preview.plan.warnings if preview else ()


def _print_preview(
    session: Session, selection: Selection, schedule: Maintenance | None, preview: DrainPreview, *, is_brief: bool
) -> None:
    if session.as_json:
        overloads = [load.warning for load in preview.plan.traffic.addresses if load.warning]
        for warning in (*preview.plan.further_warnings, *overloads):
            print_error(f"warning: {warning}")
    else:
        session.print(None, _render_preview(preview, selection, schedule, is_brief=is_brief))


def _render_preview(
    preview: DrainPreview, selection: Selection, schedule: Maintenance | None, *, is_brief: bool = False
) -> Output:
    if servers := dict.fromkeys(preview.plan.server_of.get(name, name) for name in preview.overlapping):
        yield Text(f"also drained at that time: {first_names(list(servers), limit=3)}", "yellow")
    if schedule:
        yield "with the present health and traffic:"
    yield from selection.render_moves(preview.plan, is_brief=is_brief)


def _print_drains(
    session: Session,
    selection: Selection,
    result: ApplyResult,
    tag: str | None,
    browser_seconds: float,
    *,
    wait: bool,
    is_single_address: bool,
) -> None:
    """Prints when the addresses expire from caches, and how to put them back. With `wait`, first awaits the expiry."""
    names = selection.names
    if wait:  # printed first, because the wait may fail or be interrupted
        print_error(_way_back(selection, result, tag, _overrides(session.client, names)))
    drains = _confirmed_drains(session.client, names, MAX_CONFIRM_TIMEOUT if wait else CONFIRM_TIMEOUT)
    clock_offset = session.client.node_time() - time.time()
    if wait and (why_longer := _why_longer(drains)):
        print_error(
            f"{selection.title(names)}: waiting until {format_time(_drained_at(drains) + browser_seconds)}{why_longer}"
        )
    with progress_bar(is_needed=wait) as show:
        while wait:
            remaining = _drained_at(drains) + browser_seconds + CACHE_MARGIN - time.time() - clock_offset
            if remaining <= 0:
                break
            show(_countdown(math.ceil(remaining), browser_seconds), 0, 0)
            time.sleep(min(remaining, COUNTDOWN_INTERVAL))
            drains = _confirmed_drains(session.client, names, MAX_CONFIRM_TIMEOUT)
    bodies = [{"address": name, **session.client.json_of(override)} for name, override in drains.items()]
    lines = [*_render_caches(selection, drains, time.time() + clock_offset, browser_seconds)]
    if expires := next((drain.expires for drain in _all_of(drains[names[0]]) if drain.tag == tag), None):
        lines.append(f"the drain ends at {format_time(expires)}")
    others = ((name, drain) for name, override in drains.items() for drain in _all_of(override) if drain.tag != tag)
    described = selection.grouped((name, describe_other_drain(drain)) for name, drain in others)
    lines += selection.first_lines(f"{title} {selection.verb(title)} {description}" for title, description in described)
    if not wait:
        lines.append(_way_back(selection, result, tag, drains))
    session.print(bodies[0] if is_single_address else bodies, lines)
    if wait and any(gap.kind == "uncertain" for override in drains.values() for gap in override.gaps):
        raise typer.Exit(DRAIN_UNCERTAIN)


def _countdown(seconds: int, browser_seconds: float) -> str:
    if seconds <= browser_seconds:
        return f"expires from the caches of browsers in {seconds} s (--browser-cache)"
    included = f", including {browser_seconds:g} s for browsers (--browser-cache)" if browser_seconds else ""
    return f"expires from caches in {seconds} s{included}"


def _why_longer(drains: Mapping[str, OverrideStatus]) -> str:
    ttl = max(override.former_ttl or 0 for override in drains.values())
    return f"; earlier answers had a TTL of {ttl} s" if ttl else ""


def _way_back(selection: Selection, result: ApplyResult, tag: str | None, drains: Mapping[str, OverrideStatus]) -> str:
    """The hint for ending this drain, and no other."""
    if selection.has_long_arguments and result.undoable and result.documents:
        return "to undo it: " + hint(f"trunkline undo {result.revision}")
    option = f" --tag {shell_word(tag)}" if tag and not (tag == SITE_TAG and selection.sites) else ""
    present = [drain for override in drains.values() for drain in _all_of(override)]
    if not tag and (any(given_tag(drain.tag) for drain in present) or len({drain.by for drain in present}) > 1):
        option = " --untagged"
    return selection.hint("to end the drain", f"trunkline undrain{option}")


def _confirmed_drains(client: Client, names: Sequence[str], within: float) -> Mapping[str, OverrideStatus]:
    """Like `_drains`, but waits for at most `within` seconds until the node knows how the other nodes answer."""
    deadline = time.monotonic() + within
    while True:
        drains = _drains(client, names)
        is_waiting = any(gap.kind == "waiting" for override in drains.values() for gap in override.gaps)
        if not is_waiting or time.monotonic() >= deadline:
            return drains
        time.sleep(CONFIRM_INTERVAL)


def _all_of(override: OverrideStatus) -> Sequence[OverrideStatus | OtherDrain]:
    return override, *override.others


def _replaced_drains(
    overrides: Mapping[str, OverrideStatus], present: Mapping[str, OverrideStatus], tag: str | None
) -> Iterator[tuple[str, tuple[str, str]]]:
    """For each address: what a drain with this tag replaces, and its details, because its author may rely on it."""
    for name, override in overrides.items():
        others = [drain for drain in _all_of(present.get(name, override)) if drain.tag != tag]
        continuing = {(drain.reason, drain.expires) for drain in others if given_tag(drain.tag) == tag}
        alike = (drain for drain in _all_of(override) if given_tag(drain.tag) == tag or override.state == "up")
        earlier = next((drain for drain in alike if (drain.reason, drain.expires) not in continuing), None)
        if earlier is None:
            continue
        noun = "drain" if override.state == "drain" else f"override ({override.state})"
        author = earlier.by or "an unknown user"
        end = f"was to end at {format_time(earlier.expires)}" if earlier.expires else "had no end"
        yield name, (noun, f"by {author}, which {end}: {earlier.reason}")


def _write_maintenance(
    client: NodeClient, names: Sequence[str], schedule: Maintenance, consent: Consent
) -> ApplyResult:
    """Plans the same maintenance for all these addresses, in one revision.

    Its write changes no answer, so only a preview shows the harm to names. To refuse harm, the write therefore
    requires the revision that was previewed.
    """
    series = schedule.starting_with(schedule.upcoming)  # or the node would keep what an equal series has skipped
    maintenances = for_each(names, series)
    if not consent.refuses:
        return apply_orders(client, maintenances, why=schedule.reason)

    def make_plan() -> Plan:
        return preview_drain(client, names, schedule).plan

    def attempt() -> ApplyResult:
        revision = client.list(schedule.kind).revision
        with confirm_harm(make_plan, consent, first=make_plan()):
            return apply_orders(client, maintenances, why=schedule.reason, expected=revision)

    for _ in range(MAX_RETRIES):
        with suppress(Conflict):
            return attempt()
    return attempt()


def _plan_maintenance(
    session: Session, selection: Selection, schedule: Maintenance, shown: Sequence[Problem], consent: Consent
) -> None:
    names = selection.names
    result = _write_maintenance(session.client, names, schedule, consent)
    print_warnings(result, shown)
    lines: list[Text | str] = [f"{selection.title(names)} will be drained {describe_schedule(schedule)}"]
    for title, _ in selection.grouped((change.key, None) for change in result.documents if change.what == "changed"):
        lines.append(Text(f"this replaces the maintenance that was planned for {title}", "yellow"))
    if schedule.repeat:
        lines.append(selection.hint("to skip the next occurrence", "trunkline undrain --planned"))
        lines.append(selection.hint("to end the series", "trunkline undrain --series"))
    else:
        lines.append(selection.hint("to cancel it", "trunkline undrain --planned"))
    session.print(result, lines)


def _with_override(client: Client, names: Sequence[str]) -> list[str]:
    """Those of the addresses that have an override. The statuses of thousands of others would delay a drain."""
    overridden = {body["name"] for body in client.list("override").body}
    return [name for name in names if name in overridden]


def _overrides(client: Client, names: Sequence[str]) -> Mapping[str, OverrideStatus]:
    """The overrides of these addresses, by the address's name."""
    return {name: status.override for name, status in statuses_of(client, names).items() if status.override}


def _drains(client: Client, names: Sequence[str]) -> Mapping[str, OverrideStatus]:
    """The override of each address; raises Conflict if an address no longer has one."""
    overrides = _overrides(client, names)
    for name in names:
        if name not in overrides:
            raise Conflict(Reason("drain_ended_early", name=name))
    return {name: overrides[name] for name in names}


def _drained_at(drains: Mapping[str, OverrideStatus]) -> float:
    """The time at which all these addresses have expired from caches, in seconds since the epoch.

    Raises Conflict if an address is no longer being drained, or is still in answers.
    """
    for name, override in drains.items():
        if override.state != "drain":
            raise Conflict(Reason("drain_overridden", name=name, state=override.state))
        if causes := [gap.reason for gap in override.gaps if gap.kind in ("answered", "waiting")]:
            raise Conflict(Reason("drain_incomplete", name=name, cause=several(causes)))
        if override.drained_at is None:
            domains = ", ".join(override.still_answered)
            raise Conflict(Reason("drain_still_answered", name=name, domains=domains))
    return max(override.drained_at or 0.0 for override in drains.values())


def _render_exceptions(selection: Selection, drains: Mapping[str, OverrideStatus]) -> Output:
    """How users can still get the drained addresses."""
    if answered := [name for name, override in drains.items() if override.still_answered]:
        title = selection.title(answered)
        domains = first_names(sorted({*drains[name].still_answered for name in answered}), limit=3)
        state = f"{title} {selection.verb(title)} being drained"
        yield Text(f"{state}, but still answered for {domains}: nothing else is available", "yellow")
    gaps_by_code: dict[str, dict[str, list[str]]] = {}
    for name, override in drains.items():
        for gap in override.gaps:
            gaps_by_code.setdefault(gap.reason.code, {}).setdefault(gap.because, []).append(name)
    for similar in gaps_by_code.values():
        if selection.is_large:
            names = next(iter(similar.values()))
            yield Text(f"{selection.title(names)}: {with_count(list(similar))}", "yellow")
            continue
        for because, names in list(similar.items())[:MAX_SIMILAR_GAPS]:
            yield Text(f"{selection.title(names)}: {because}", "yellow")
        yield from more(len(similar) - MAX_SIMILAR_GAPS, "of this kind; --json lists all")


def _render_caches(
    selection: Selection, drains: Mapping[str, OverrideStatus], now: float, browser_seconds: float
) -> Output:
    yield from _render_exceptions(selection, drains)
    drained = {name: override for name, override in drains.items() if override.drained_at is not None}
    if not drained:
        return
    names = list(drained)
    drained_at = max(override.drained_at or 0.0 for override in drained.values())
    verb = selection.verb(selection.title(names))
    expire_phrase = "it expires" if verb == "is" else "they expire"
    if drained_at > now:
        cache_state = f"{expire_phrase} from caches in {math.ceil(drained_at - now)} s, at {format_time(drained_at)}"
        cache_state += _why_longer(drained)
    else:
        cache_state = "the TTL has passed"
    if browser_seconds and drained_at + browser_seconds > now:
        cache_state += f"; browsers may need {browser_seconds:g} s more"
    elif browser_seconds:
        cache_state += ", and so has the time for browsers"
    cache_state += "; some routers keep answers for 10 minutes or more"
    if all(override.is_complete for override in drained.values()):
        yield Text(f"{selection.title(names)} {verb} no longer in any answer; {cache_state}")
    else:
        yield Text(f"{selection.title(names)} {verb} drained except as stated above; apart from that, {cache_state}")
