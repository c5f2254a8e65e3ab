"""The node's ranked list of problems, as Home shows it: a headline for outages, and one line for each problem."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from urllib.parse import quote

from nicegui import ui

from trunkline.client import Client
from trunkline.console.forms.dialog import open_form
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.formatting import object_path
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, icon, item, span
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
from trunkline.console.take_out.actions import end_silence, put_back, silence_address
from trunkline.console.take_out.drain import drain_address
from trunkline.console.teams import if_addresses_are_owned
from trunkline.results.problems import ListedProblem, ProblemList

MAX_COLLAPSED_ROWS = 6
"""How many problems are shown at first. Critical problems are shown even beyond this number."""

MAX_CAUSES = 3
"""How many drains, and how many failovers, are shown beyond that number while a server is too busy."""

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
    "unexpected_status": State("partly", "error", "Doubtful check"),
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
KINDS_TO_DRAIN = ("failing_server", *KINDS_TO_SILENCE)
KINDS_TO_EDIT = ("failing_server", "overload", "spill_over")


class ProblemPanel(RefreshTask):
    """The panel draws itself into the current element, and is hidden until the node's first response."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._shows_all = False
        with ui.element("section").classes("panel problems").set_visibility(False) as self._section:
            self._title = MarkupElement("h2")
            self._no_problems_note = Text("p", ctx.t("No problems: everything in use is available."), "all-up")
            self._list = ui.element("ul").classes("problem-list")
            self._more = ui.button(on_click=self._show_all).props("flat dense")
            self._unknown_note = Text("p", "", "quiet")
        self._rows = Rows[str, ListedProblem](self._list, lambda id: _draw_row(ctx))

    async def _read(self) -> None:
        ctx = self._ctx
        read = _read_all if self._shows_all else Client.problems
        listed = await ctx.call(ctx.feed.reader.result, ctx.state.read_at, read)
        problems = listed.problems if self._shows_all else unfolded_problems(listed)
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
            self._title.classes(add="outage")
        else:
            self._title.show(t("Problems"))
            self._title.classes(remove="outage")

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


def _read_all(client: Client) -> ProblemList:
    return client.problems(limit=MAX_ROWS)


def _draw_row(ctx: PageContext) -> Callable[[ListedProblem], None]:
    t = ctx.t
    with ui.element("li"):
        label = MarkupElement("span", classes="problem-label")
        with ui.element("div").classes("problem-text"):
            summary = MarkupElement("span", classes="problem-summary")
            details = MarkupElement("div", classes="problem-details")
        actions = ui.element("div").classes("row problem-actions")
    shown_target: tuple[tuple[str, ...], bool] | None = None

    def show(problem: ListedProblem) -> None:
        nonlocal shown_target
        label.show(chip(t, LABELS.get(problem.kind, NODE_PROBLEM)))
        age = html_tag("span", {"class": "quiet age"}, "· ", duration(t, problem.since)) if problem.since else ""
        summary.show(t.reason(problem.summary_reason), " ", age)
        details.show(_details(t, problem))
        if shown_target != (problem.addresses, problem.overridden):
            shown_target = problem.addresses, problem.overridden
            with actions.clear():
                _draw_actions(ctx, problem)

    return show


def _draw_actions(ctx: PageContext, problem: ListedProblem) -> None:
    """Draws the buttons if the problem concerns exactly one address. For several addresses, the details have links."""
    if len(problem.addresses) == 1 and ctx.may_change("override"):
        with if_addresses_are_owned(ctx, problem.addresses):
            _draw_buttons(ctx, problem)


def _draw_buttons(ctx: PageContext, problem: ListedProblem) -> None:
    t = ctx.t
    (name,) = problem.addresses
    if problem.overridden:
        ui.button(t("Put back …"), on_click=on_page(partial(put_back, ctx, name))).props("outline dense")
    elif problem.kind in KINDS_TO_DRAIN:
        ui.button(t("Drain …"), on_click=on_page(partial(drain_address, ctx, name))).props("outline dense")
    if problem.kind == "silenced":
        ui.button(t("End silence"), on_click=on_page(partial(end_silence, ctx, name))).props("outline dense")
    elif problem.kind in KINDS_TO_SILENCE:
        ui.button(t("Silence …"), on_click=on_page(partial(silence_address, ctx, name))).props("outline dense")
    if problem.kind in KINDS_TO_EDIT and ctx.may_change("address"):
        ui.button(t("Edit …"), on_click=on_page(partial(open_form, ctx, "address", name))).props("outline dense")


def _details(t: Translator, problem: ListedProblem) -> Markup:
    """The expandable causes and effects, with links to the addresses, their events, and the access domains."""
    if not (problem.reason or problem.addresses):
        return Markup()
    sentences = t.reason(problem.reason).split("\n") if problem.reason else []
    rows = [*map(item, sentences)]
    for name in problem.addresses:
        events = html_tag("a", {"href": f"/events?sought={quote(name, safe='')}"}, t("Events"))
        rows.append(item(html_tag("a", {"href": object_path("address", name)}, name), " · ", events))
    rows += [item(html_tag("a", {"href": object_path("access_domain", key)}, key)) for key in problem.examples]
    if left_out := problem.access_domains - len(problem.examples):
        rows.append(item(t("and {count} more access domains", count=left_out), classes="quiet"))
    return html_tag("details", {}, html_tag("summary", {}, t("Details")), html_tag("ul", {}, *rows))
