"""The command undrain: puts addresses back, or cancels their planned maintenance."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.addresses import (
    Addresses,
    Pools,
    Selection,
    Sites,
    read_tag,
    select_addresses,
    statuses_of,
)
from trunkline.cli.change_output import brief_warnings, effect_of, print_change
from trunkline.cli.consent import Consent
from trunkline.cli.harm import confirm_harm, previewing, print_harm
from trunkline.cli.options import AllNodes, DryRun, read_duration
from trunkline.cli.options import Reason as ReasonOption
from trunkline.cli.output import Output
from trunkline.cli.schedule import describe_schedule
from trunkline.cli.session import Session
from trunkline.cli.when_up import plan_when_up
from trunkline.client import Client
from trunkline.client.drains import drain_of_site, maintenance_of_site, planned_maintenance
from trunkline.client.harm import without_trial
from trunkline.documents.drains.drain_tags import SITE_MAINTENANCE_TAG
from trunkline.errors import NotFound
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult, ChangeKind, DocumentChange, Plan
lazy from trunkline.documents.maintenance import Maintenance

DEFAULT_TIMEOUT = "5m"
"""Leaves room for the two minutes for which an unsteady server stays out."""


def undrain(
    session: Session,
    consent: Consent,
    addresses: Addresses = None,
    *,
    pools: Pools = None,
    sites: Sites = None,
    planned: Annotated[
        bool, typer.Option("--planned", help="Cancel the next planned maintenance; a present drain continues.")
    ] = False,
    series: Annotated[bool, typer.Option("--series", help="End repeated maintenance with all occurrences.")] = False,
    tag: Annotated[
        str | None, typer.Option("--tag", metavar="NAME", parser=read_tag, help="End only the drain with this tag.")
    ] = None,
    untagged: Annotated[
        bool, typer.Option("--untagged", help="End only the drain without a tag; of several, yours.")
    ] = False,
    when_up: Annotated[
        bool, typer.Option("--when-up", help="First wait until new checks find the addresses up; else exit code 11.")
    ] = False,
    timeout: Annotated[
        str | None, typer.Option(metavar="DURATION", help=f"How long --when-up waits; default: {DEFAULT_TIMEOUT}.")
    ] = None,
    dry_run: DryRun = False,
    reason: ReasonOption = "",
    wait: AllNodes = False,
) -> None:
    """Put addresses back: end their drain or forced state, so that health checks decide again.

    Planned maintenance stays, unless you add --planned or --series. A name that has stayed on its standby returns with
    `trunkline fail-back`.

    For example: trunkline undrain server-mobile
    """
    if when_up and (planned or series):
        raise typer.BadParameter("--when-up ends a present drain: leave out --planned and --series")
    if timeout is not None and not when_up:
        raise typer.BadParameter("--timeout is the time limit of --when-up: add that option")
    seconds = read_duration(DEFAULT_TIMEOUT if timeout is None else timeout)
    client = session.client
    selection = select_addresses(client, addresses, pools, sites)
    names = selection.names
    author = ""
    if sites and (planned or series):
        names = maintenance_of_site(client, names)
    elif sites and not (tag or untagged):
        names, drain = drain_of_site(client, names, selection.sites)
        tag = drain.tag
        untagged = not tag
        author = f", {Reason('drain_author', by=drain.by, why=drain.reason)}"
    elif sites and untagged:
        with suppress(NotFound):  # running maintenance has a tag that nobody has typed
            names, drain = drain_of_site(client, names, selection.sites, SITE_MAINTENANCE_TAG)
            tag = drain.tag
            untagged = False
    make_plan = partial(client.plan_undrain, names, planned=planned, series=series, tag=tag, untagged=untagged)
    if when_up:
        with without_trial():
            plan = make_plan()  # fails before the wait if there is nothing to end
    with previewing(consent, dry_run=dry_run or (when_up and consent.refuses)):
        plan = plan_when_up(client, selection, plan, make_plan, seconds, consent) if when_up else make_plan()
    if dry_run:
        print_harm(plan.harm)
        lines = [f"would end: {subject}{author}" for subject in _subjects(plan.documents, selection)]
        failing = _render_failing(client, selection)
        session.print(plan, [*_render_preview(plan, selection), *lines, *failing, "dry run: nothing was changed"])
        return

    def render(result: ApplyResult) -> Output:
        if when_up:  # the drain has shown the same users move the other way
            yield from brief_warnings(plan.further_warnings, is_large=selection.is_large)
        else:
            yield from _render_preview(plan, selection)
        yield from brief_warnings(warning for warning in result.further_warnings if warning not in plan.warnings)
        ended = [f"ended: {subject}{author}" for subject in _subjects(result.documents, selection)]
        yield from ended[:-1]
        yield "; ".join([*ended[-1:], f"revision {result.revision}: {effect_of(result)}"])
        yield from _render_remaining(client, selection, is_in_effect=result.published)

    with confirm_harm(make_plan, consent, first=plan) as confirmed:
        result = client.undrain(names, planned=planned, series=series, tag=tag, untagged=untagged, why=reason)
    print_change(session, result, wait, render, confirmed)


def _render_preview(plan: Plan, selection: Selection) -> Output:
    if any(change.kind == "override" for change in plan.documents):
        yield from selection.render_moves(plan)


def _subjects(changes: Sequence[DocumentChange], selection: Selection) -> list[str]:
    subjects = selection.grouped((change.key, _subject(change)) for change in changes)
    return [f"{subject} of {title}" for title, subject in subjects]


def _subject(change: DocumentChange) -> str:
    if change.kind == "override" and change.what != ChangeKind.DELETED:
        return "one of the drains"
    if change.kind == "override":
        return "the drain or forced state"
    if change.what == ChangeKind.DELETED:
        return "the planned maintenance"
    return "the next occurrence of the maintenance"


def _render_failing(client: Client, selection: Selection) -> Output:
    """The addresses with a failing check. The status of a drained address gives only the drain as its cause."""
    causes: dict[str, str] = {}  # the first check of a server speaks for the others
    facts = []
    for status in statuses_of(client, selection.names).values():
        if failed := next((task for task in status.tasks if task.state == "alert"), None):
            facts.append((status.name, causes.setdefault(status.endpoint, failed.detail)))
    lines = (f"{title} {selection.verb(title)} failing health checks: {why}" for title, why in selection.grouped(facts))
    yield from (Text(line, "yellow") for line in selection.first_lines(lines))


def _render_remaining(client: Client, selection: Selection, *, is_in_effect: bool) -> Output:
    """What still keeps these addresses out of the answers, now or later."""
    statuses = statuses_of(client, selection.names) if is_in_effect else {}
    causes: dict[str, str] = {}  # the checks of a server fail in different words, so the first speaks for the others
    unavailable = (status for status in statuses.values() if not status.available)
    facts = ((status.name, causes.setdefault(status.endpoint, status.because)) for status in unavailable)
    lines = (f"{title} {selection.verb(title)} still not available: {why}" for title, why in selection.grouped(facts))
    yield from (Text(line, "yellow") for line in selection.first_lines(lines))
    planned = _planned_for(client, set(selection.names)).items()
    schedules = selection.grouped((name, describe_schedule(maintenance)) for name, maintenance in planned)
    yield from selection.first_lines(f"{title} will be drained {times}" for title, times in schedules)


def _planned_for(client: Client, names: set[str]) -> Mapping[str, Maintenance]:
    return {planned.name: planned for planned in planned_maintenance(client) if planned.name in names}
