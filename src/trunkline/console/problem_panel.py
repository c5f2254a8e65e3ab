"""The node's ranked list of problems, as Home shows it: a banner for outages, and one card for each cause."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterator
from functools import partial
from urllib.parse import quote

from nicegui import ui

from trunkline.console.forms.dialog import open_form
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.formatting import object_path
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, icon, item, join_markup, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import duration
from trunkline.console.parts.state import (
    DOWN,
    DRAINING,
    FAILED_OVER,
    FAILING,
    FLAPPING,
    SILENCED,
    SPILLING,
    State,
    chip,
)
from trunkline.console.parts.widgets import Text, on_page
from trunkline.console.problem_grid import grid_markup, grid_title
from trunkline.console.take_out.actions import SHORT_OVERRIDE, end_silence, force_up, put_back, silence_address
from trunkline.console.take_out.drain import drain_address, drain_servers
from trunkline.console.take_out.whole_servers import servers_of
from trunkline.console.teams import if_addresses_are_owned
from trunkline.reasons.reason import Reason
from trunkline.results.problems import ListedProblem, ProblemList
from trunkline.results.servers import ServerStatus

MAX_COLLAPSED_ROWS = 6
"""How many problems are shown at first. Critical problems are shown even beyond this number."""

MAX_CAUSES = 3
"""How many drains, and how many failovers, are shown beyond that number while a server is too busy."""

MAX_FIRST_ROWS = 100
"""How many problems are read at first."""

MAX_GRIDS = 12
"""How many cards have a grid. The others have a sentence."""

UPDATE_INTERVAL = 3.0
"""Seconds between two reads while a card has a grid: the share of failed checks changes without any event."""

MAX_ROWS = 1000
"""How many problems are read after "Show more"."""

NODE_PROBLEM = State("down", "dns", "Node")
"""The label of the kind `node`, and of kinds that only a newer node knows."""

LABELS = {
    "outage": DOWN,
    "broken_delegation": State("down", "cancel", "Delegation broken"),
    "disabled_names": State("down", "cancel", "Not resolving"),
    "answering": State("down", "dns", "Answers affected"),
    "failing_server": FAILING,
    "unchecked": State("down", "visibility_off", "Not checked"),
    "overload": State("down", "speed", "Overloaded"),
    "alerts": State("partly", "error", "Alerts missed"),
    "dnstap": State("partly", "error", "Log incomplete"),
    "delegation": State("partly", "error", "Delegation"),
    "unexpected_status": State("partly", "error", "Unexpected status"),
    "flapping": FLAPPING,
    "failover": FAILED_OVER,
    "spill_over": SPILLING,
    "spare": State("partly", "error", "No effect"),
    "load_ignored": State("partly", "speed", "Load unknown"),
    "sign_in": State("partly", "login", "Sign-in"),
    "notice": State("partly", "error", "Warning"),
    "silenced": SILENCED,
    "drain": DRAINING,
    "maintenance": State("drained", "schedule", "Maintenance"),
}
"""Kind of problem → its label."""

KINDS_TO_SILENCE = ("flapping", "failover", "spare")
KINDS_TO_DRAIN = ("failing_server", "notice", *KINDS_TO_SILENCE)
KINDS_TO_EDIT = ("failing_server", "overload", "spill_over")


class ProblemPanel(RefreshTask):
    """The panel draws itself into the current element, and is hidden until the node's first response."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self.affects_users = False
        """Whether a failure of servers changes answers, or is in them."""
        self._has_grids = False
        self._shows_all = False
        all_up = ctx.t("No problems: everything in use is available.")
        with ui.element("section").classes("problems").set_visibility(False) as self._section:
            self._title = MarkupElement("h2")
            self._no_problems_note = MarkupElement("p", icon("check_circle"), span(all_up), classes="all-up state-ok")
            self._list = ui.element("ul").classes("problem-list")
            self._more = ui.button(on_click=self._show_all).props("flat dense")
            self._unknown_note = Text("p", "", "quiet")
        self._rows = Rows[str, ListedProblem](self._list, lambda id: _draw_card(ctx))
        ctx.run_every(UPDATE_INTERVAL, self._update_grids)

    async def _update_grids(self) -> None:
        if self._has_grids:
            self.request()

    async def _read(self) -> None:
        ctx = self._ctx
        limit = MAX_ROWS if self._shows_all else MAX_FIRST_ROWS
        listed = await ctx.call(ctx.feed.recent.problems, ctx.state.read_at, limit, MAX_GRIDS)
        problems = listed.problems if self._shows_all else unfolded_problems(listed)
        self._has_grids = any(problem.grid for problem in problems)
        self.affects_users = any(problem.cause and problem.access_domains for problem in listed.problems)
        self._section.set_visibility(ctx.state.has_domains or bool(problems or listed.unknown))
        for element in (self._title, self._list):
            element.set_visibility(bool(problems))
        self._no_problems_note.set_visibility(not (problems or listed.unknown))
        self._unknown_note.set_text(ctx.t.reason(listed.unknown_reason) if listed.unknown_reason else "")
        self._unknown_note.set_visibility(bool(listed.unknown))
        self._show_title(listed)
        hidden_count = listed.count - len(problems)
        self._more.set_text(ctx.t("Show {count} more", count=hidden_count))
        self._more.set_visibility(hidden_count > 0 and not self._shows_all)
        self._rows.show({problem.id: problem for problem in problems})

    def _show_title(self, listed: ProblemList) -> None:
        t = self._ctx.t
        if listed.headline_reason:
            self._title.show(icon("cancel"), span(t.reason(listed.headline_reason)))
            self._title.classes(replace="outage")
        else:
            self._title.show(t("Problems"))
            self._title.classes(replace="visually-hidden")

    def _show_all(self) -> None:
        self._shows_all = True
        self.request()


def unfolded_problems(listed: ProblemList) -> tuple[ListedProblem, ...]:
    """The problems that are shown at first: the worst ones, and those that may have moved users to a busy server."""
    limit = max(MAX_COLLAPSED_ROWS, listed.critical_count)
    shown = listed.problems[:limit]
    if "overload" in listed.kinds or "spill_over" in listed.kinds:
        for kind in ("failover", "drain"):
            causes = [problem for problem in listed.problems[limit:] if problem.kind == kind and problem.access_domains]
            shown += tuple(causes[:MAX_CAUSES])
    return shown


def _draw_card(ctx: PageContext) -> Callable[[ListedProblem], None]:
    t = ctx.t
    with ui.element("li") as card:
        label = MarkupElement("span", classes="problem-label")
        heading = MarkupElement("div", classes="problem-summary")
        grid = MarkupElement("div", classes="problem-grid")
        actions = ui.element("div").classes("row problem-actions")
        # Only the content is replaced, so that open details stay open.
        with ui.element("details").classes("problem-details") as details:
            Text("summary", t("Details"))
            sentences = MarkupElement("ul")
    shown_target: tuple[object, ...] | None = None

    def show(problem: ListedProblem) -> None:
        nonlocal shown_target
        state = LABELS.get(problem.kind, NODE_PROBLEM)
        card.classes(replace=f"panel problem-{state.code}")
        label.show(chip(t, state))
        heading.show(_heading(t, problem))
        grid.show(grid_markup(t, problem.grid) if problem.grid else "")
        sentences.show(*_details(t, problem))
        details.set_visibility(bool(sentences.markup))
        target = [label for label, _ in _actions(ctx, problem)], problem.addresses, _incident_path(problem)
        if shown_target != target:
            shown_target = target
            with actions.clear():
                _draw_actions(ctx, problem)

    return show


def _heading(t: Translator, problem: ListedProblem) -> Markup:
    """Above a grid: who is hurt, the names, and the cause. Otherwise the whole summary."""
    age = html_tag("span", {"class": "quiet age"}, duration(t, problem.since)) if problem.since else Markup()
    if not (problem.grid and problem.cause_reason):
        return join_markup(t.reason(problem.summary_reason), " ", age)
    key = problem.grid.access_domain
    names = Reason("first_names", names=(problem.grid.typed_name,), more=max(problem.name_count - 1, 0) or None)
    link = html_tag("a", {"href": object_path("access_domain", key)}, t.reason(names))
    notes = (
        [t("{count} more with a milder effect", count=f"{problem.further_names:,}")] if problem.further_names else []
    )
    others = (join_markup(span(note, "quiet age"), " ") for note in notes)
    title = grid_title(t, problem.grid)
    cause = t.reason(problem.cause_reason)
    explanation = html_tag("p", {"class": "cause"}, t("Cause: {text}", text=cause)) if title else ""
    if problem.fault_reason and title:
        explanation = join_markup(html_tag("p", {}, title), explanation)
        title = t.reason(problem.fault_reason)
    return join_markup(html_tag("h3", {}, title or cause), link, " ", *others, age, explanation)


def _may_drain_all(problem: ListedProblem) -> bool:
    """Whether one drain is offered for several servers. Not if some users still get one that works for them."""
    if not problem.grid:
        return True
    cells = (pair for row in problem.grid.rows for pair in zip(problem.grid.servers, row.cells, strict=True))
    return not any(name in problem.addresses and cell.state == "up" for name, cell in cells)


def _is_out_as_unsteady(problem: ListedProblem) -> bool:
    return problem.kind in ("failover", "flapping") and bool(problem.reason and "unsteady" in problem.reason.codes)


def _draw_actions(ctx: PageContext, problem: ListedProblem) -> None:
    if problem.addresses and ctx.may_change("override"):
        with if_addresses_are_owned(ctx, problem.addresses):
            for label, action in _actions(ctx, problem):
                ui.button(label, on_click=on_page(action)).props("outline dense")
    if path := _incident_path(problem):
        ui.link(ctx.t("Incident"), path)


def _incident_path(problem: ListedProblem) -> str:
    """Empty if the problem has no incident with a page, which only those have that reached users."""
    return f"/incidents/{quote(problem.incident, safe='')}" if problem.incident and problem.access_domains else ""


def _actions(ctx: PageContext, problem: ListedProblem) -> Iterator[tuple[str, Callable[[], Awaitable[object]]]]:
    """The buttons. Several addresses are drained, put back and silenced together."""
    if not problem.addresses:
        return
    t = ctx.t
    name, *others = problem.addresses
    has_recovered = problem.kind == "flapping" and not problem.cause  # it may have taken over from another server
    may_drain = problem.kind in KINDS_TO_DRAIN and not (problem.overridden or has_recovered)
    if may_drain and (not others or _may_drain_all(problem)):
        yield t("Drain …"), partial(_drain, ctx, problem)
    if problem.overridden:
        yield t("Put back …"), partial(put_back, ctx, name, *others)
    if not (others or problem.overridden) and _is_out_as_unsteady(problem):
        yield t("Use it now …"), partial(force_up, ctx, name, SHORT_OVERRIDE)
    if problem.kind == "silenced":
        yield t("End silence"), partial(end_silence, ctx, name, *others)
    elif problem.kind in KINDS_TO_SILENCE:
        yield t("Silence …"), partial(_silence, ctx, problem)
    if not others and problem.kind in KINDS_TO_EDIT and ctx.may_change("address"):
        yield t("Edit …"), partial(open_form, ctx, "address", name)


async def _failed_servers(ctx: PageContext, problem: ListedProblem) -> list[ServerStatus]:
    """The servers of a problem, if it is about whole machines, or lists only the first of very many addresses."""
    servers = await servers_of(ctx, problem.addresses)
    is_shortened = problem.address_count > len(problem.addresses)
    are_whole = all(server.state == "down" or set(server.addresses) <= set(problem.addresses) for server in servers)
    are_groups = any(len(server.addresses) > 1 for server in servers)
    return servers if are_groups and (is_shortened or are_whole) else []


async def _drain(ctx: PageContext, problem: ListedProblem) -> None:
    if servers := await _failed_servers(ctx, problem):
        await drain_servers(ctx, servers)
    else:
        await drain_address(ctx, *problem.addresses, whole_servers=False)


async def _silence(ctx: PageContext, problem: ListedProblem) -> None:
    await silence_address(ctx, *problem.addresses, whole_servers=bool(await _failed_servers(ctx, problem)))


def _details(t: Translator, problem: ListedProblem) -> list[Markup]:
    """The causes and effects in sentences, with links to the addresses, their events, and the access domains."""
    sentences = t.reason(problem.reason).split("\n") if problem.reason else []
    if problem.grid:
        sentences.insert(0, t.reason(problem.summary_reason))
    rows = [*map(item, sentences)]
    for name in problem.addresses:
        events = html_tag("a", {"href": f"/events?sought={quote(name, safe='')}"}, t("Events"))
        rows.append(item(html_tag("a", {"href": object_path("address", name)}, name), " · ", events))
    rows += [item(html_tag("a", {"href": object_path("access_domain", key)}, key)) for key in problem.examples]
    if left_out := problem.access_domains - len(problem.examples):
        rows.append(item(t("… and {count} more", count=left_out), classes="quiet"))
    return rows
