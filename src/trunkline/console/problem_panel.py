"""The node's ranked list of problems, as Home shows it: a banner for outages, and one card for each cause."""

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from urllib.parse import quote

from nicegui import ui

from trunkline.console.drafts.summary import past_fields
from trunkline.console.forms.dialog import open_form
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.formatting import document_title, object_path, server_path
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, icon, item, join_markup, span, unbroken
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import ago
from trunkline.console.parts.state import (
    DOWN,
    DRAINED,
    FAILED_OVER,
    FAILING,
    FLAPPING,
    NO_PAGE,
    SILENCED,
    SPILLING,
    State,
    chip,
)
from trunkline.console.parts.widgets import Text, on_page
from trunkline.console.previews.undo import undo_revision
from trunkline.console.problem_grid import grid_markup, grid_title
from trunkline.console.problem_title import titled_failure, titled_summary
from trunkline.console.readers import MAX_CHANGES
from trunkline.console.servers.actions import Action
from trunkline.console.take_out.actions import (
    SHORT_OVERRIDE,
    end_silence,
    fail_back,
    force_up,
    put_back,
    put_site_back,
    silence_address,
)
from trunkline.console.take_out.drain import drain_address, drain_servers, drain_site
from trunkline.console.take_out.planned import cancel_next
from trunkline.console.take_out.whole_servers import own_addresses, servers_of
from trunkline.console.teams import if_addresses_are_owned
from trunkline.documents.drains.drain_tags import SITE_TAG
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.silence import Silence
from trunkline.reasons.reason import Reason
from trunkline.results.problem_kinds import MAX_LISTED_ADDRESSES
from trunkline.results.problem_types import PAGE_TYPES, STANDBY_TYPES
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
    "database": State("down", "dns", "Database"),
    "unchecked": State("down", "visibility_off", "Unchecked"),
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
    "drain": DRAINED,
    "maintenance": State("drained", "schedule", "Maintenance"),
}
"""Kind of problem → its label."""

HARMLESS_KINDS = frozenset(
    {"failover", "spare", "spill_over", "silenced", "drain", "maintenance", "alerts", "dnstap", "sign_in"}
)
"""The kinds of problems with which all users still get an available server."""

KINDS_TO_SILENCE = ("flapping", "failover", "spare")
KINDS_TO_DRAIN = ("failing_server", "notice", *KINDS_TO_SILENCE)
KINDS_TO_EDIT = ("failing_server", "overload", "spill_over")


class ProblemPanel(RefreshTask):
    """The panel draws itself into the current element, and is hidden until the node's first response."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._has_grids = False
        self._shows_all = False
        with ui.element("section").classes("problems").set_visibility(False) as self._section:
            self._title = MarkupElement("h2")
            self._list = ui.element("ul").classes("problem-list")
            self._good_news = MarkupElement("p", classes="all-up state-ok")
            self._more = ui.button(on_click=self._show_all).props("flat dense")
            self._unknown_note = Text("p", "", "quiet")
        self._rows = Rows[object, ListedProblem](self._list, lambda id: _Card(ctx).show)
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
        self._section.set_visibility(ctx.state.has_domains or bool(problems or listed.unknown))
        for element in (self._title, self._list):
            element.set_visibility(bool(problems))
        all_up = ctx.t("No problems: everything in use is available.")
        served = ctx.t("Users are served: every name has an available server.")
        self._good_news.show(icon("check_circle"), span(served if problems else all_up))
        self._good_news.set_visibility(HARMLESS_KINDS.issuperset(listed.kinds) and not listed.unknown)
        self._unknown_note.set_text(ctx.t.sentence(listed.unknown_reason) if listed.unknown_reason else "")
        self._unknown_note.set_visibility(bool(listed.unknown))
        self._show_title(listed)
        hidden_count = listed.count - len(problems)
        self._more.set_text(ctx.t("Show {count} more", count=hidden_count))
        self._more.set_visibility(hidden_count > 0 and not self._shows_all)
        self._rows.show(by_card(problems, self._rows.current))

    def _show_title(self, listed: ProblemList) -> None:
        t = self._ctx.t
        if listed.headline_reason:
            self._title.show(icon("cancel"), span(t.sentence(listed.headline_reason)))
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


def by_card(problems: Sequence[ListedProblem], shown: Mapping[object, ListedProblem]) -> dict[object, ListedProblem]:
    """The problems by the keys of their cards. The ID of a problem changes while a server's checks fail one by one. It
    then keeps its card, or a click on that would be lost."""
    keys = {problem.id: key for key, problem in shown.items()}
    ids = {problem.id for problem in problems}
    vacant = {name: key for key, problem in shown.items() if problem.id not in ids for name in problem.addresses}
    cards: dict[object, ListedProblem] = {}
    for problem in problems:
        former = (key for key in (keys.get(problem.id), *map(vacant.get, problem.addresses)) if key not in cards)
        cards[next(filter(None, former), object())] = problem
    return cards


class _Card:
    """The card of a problem. Its elements stay while their content changes, so that no click is lost."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._owned: object = None
        self._edits: dict[int | None, list[Markup]] = {}
        """The edited fields of the revision just before the failure, by that revision."""
        self._edit_reader = RefreshTask(self._read_edits)
        with ui.element("li") as self._card:
            self._label = MarkupElement("span", classes="problem-label")
            self._heading = MarkupElement("div", classes="problem-summary")
            self._actions = ui.element("div").classes("row problem-actions")
            with ui.element("details").classes("problem-details") as self._details:
                Text("summary", ctx.t("Details"))
                self._grid = MarkupElement("div", classes="problem-grid")
                self._sentences = MarkupElement("ul")

    def show(self, problem: ListedProblem) -> None:
        ctx = self._ctx
        t = ctx.t
        self._problem = problem
        self._edit_reader.request_for(problem.revision)
        edits = self._edits.get(problem.revision, ())
        state = NO_PAGE if _lost_page(problem) else LABELS.get(problem.kind, NODE_PROBLEM)
        self._card.classes(replace=f"panel problem-{state.code}")
        self._label.show(chip(t, state))
        self._heading.show(_heading(t, problem), *edits)
        self._grid.show(grid_markup(t, problem.grid) if problem.grid else "")
        self._sentences.show(*_details(t, problem))
        self._details.set_visibility(bool(self._sentences.markup))
        owned = problem.addresses if ctx.user.teams else ()
        if owned != self._owned:
            self._owned = owned
            with self._actions.clear(), if_addresses_are_owned(ctx, owned):
                self._buttons = Rows[str, Action](ui.element("div").classes("row"), self._draw_button)
        actions = dict(_actions(ctx, problem))
        if problem.revision and edits and ctx.may_change("monitor"):
            actions = {t("Undo"): partial(undo_revision, ctx, problem.revision), **actions}
        self._buttons.show(actions)

    async def _read_edits(self) -> None:
        ctx = self._ctx
        t = ctx.t
        if revision := self._problem.revision:
            writes = await ctx.call(ctx.client.history, before=revision + 1, limit=1, changes=MAX_CHANGES)
            self._edits[revision] = []
            for change in writes[0].changes if writes else ():
                if change.before and change.after:
                    fields = past_fields(t, change.kind, change.before, change.after)
                    title = document_title(t, change.kind, change.key)
                    self._edits[revision].append(html_tag("p", {"class": "quiet"}, title, t(": "), fields))
            if not self._card.is_deleted:
                self.show(self._problem)

    def _draw_button(self, label: str) -> None:
        ui.button(label, on_click=on_page(lambda: self._buttons.current[label]())).props("outline dense")


def _lost_page(problem: ListedProblem) -> Mapping[str, Reason]:
    """The names, the cause and the way out if users get no page; otherwise empty."""
    summary = problem.summary_reason
    return dict(summary.parameters) if summary.code == "users_without_page" else {}


def _heading(t: Translator, problem: ListedProblem) -> Markup:
    """For failing servers: what is broken, the names, and who is hurt. Otherwise the parts of the summary."""
    age = html_tag("span", {"class": "quiet age"}, ago(t, problem.since)) if problem.since else Markup()
    if path := _incident_path(problem):
        age = join_markup(age, " ", span(html_tag("a", {"href": path}, t("Incident")), "quiet age"))
    if lost := _lost_page(problem):
        names_text = t.reason(lost["names"])
        title = t("Users of {names} get no page", names=names_text)
        return join_markup(_title(title), age, *_paragraphs(t, "", t.without_remedy(lost["cause"])))
    if not (problem.grid and problem.cause_reason):
        summary = titled_summary(t, problem.summary_reason)
        paragraphs = _paragraphs(t, summary.outcome, summary.cause, summary.remedy)
        return join_markup(_title(summary.title), age, *paragraphs)
    key = problem.grid.access_domain
    names = Reason("first_names", names=(problem.grid.typed_name,), more=max(problem.name_count - 1, 0) or None)
    link = html_tag("a", {"href": object_path("access_domain", key)}, t.reason(names))
    notes = (
        [t("{count} more with a milder effect", count=f"{problem.further_names:,}")] if problem.further_names else []
    )
    others = (join_markup(span(note, "quiet age"), " ") for note in notes)
    title_reason = problem.fault_reason or problem.cause_reason
    failure = titled_failure(t, title_reason)
    names_sites = title_reason.code in ("site_is_down", "sites_are_down")
    outcome = ""
    if problem.is_unproven:
        outcome = _doubt(t, problem.summary_reason)
    elif not (names_sites and problem.kind == "failover"):  # that title says where the users are
        outcome = grid_title(t, problem.grid)
    cause = t.reason(problem.cause_reason) if problem.fault_reason else failure.cause
    return join_markup(_title(failure.title), link, " ", *others, age, *_paragraphs(t, outcome, cause))


def _doubt(t: Translator, summary: Reason) -> str:
    """What is known about the users of an unproven outage. The rest of the summary repeats the title and the cause."""
    doubt = dict(summary.parameters)["reasons"][0] if summary.code == "several" else summary
    return t.capitalized_in(doubt, t.without_remedy(doubt))


def _title(text: str) -> Markup:
    return html_tag("h3", {}, unbroken(text))


def _paragraphs(t: Translator, outcome: str, cause: str, remedy: str = "") -> Iterator[Markup]:
    if outcome:
        yield html_tag("p", {"class": "outcome"}, outcome)
    if cause:
        yield html_tag("p", {"class": "cause"}, unbroken(t("Cause: {text}", text=cause)))
    if remedy:
        yield html_tag("p", {"class": "quiet remedy"}, t("Fix: {text}", text=remedy))


def is_lost_site(problem: ListedProblem) -> bool:
    """Whether a whole site is down. The failure of one of its servers has the same code, with another subject."""
    fault = problem.fault_reason
    return fault is not None and fault.code == "site_is_down" and "site" in dict(fault.parameters)["name"].codes


def _may_drain_all(problem: ListedProblem) -> bool:
    """Whether one drain is offered for several servers. Not if some users still get one that works for them."""
    if not problem.grid:
        return True
    cells = (pair for row in problem.grid.rows for pair in zip(problem.grid.servers, row.cells, strict=True))
    return not any(name in problem.addresses and cell.state == "up" for name, cell in cells)


def _is_out_as_unsteady(problem: ListedProblem) -> bool:
    return problem.kind in ("failover", "flapping") and bool(problem.reason and "unsteady" in problem.reason.codes)


_CODES_OF_PAGES = frozenset(problem_type.code for problem_type in PAGE_TYPES)


def _incident_path(problem: ListedProblem) -> str:
    """Empty if the problem has no incident with a page, which only those have that reached users."""
    has_users = problem.access_domains or problem.id.partition(":")[2] in _CODES_OF_PAGES
    return f"/incidents/{quote(problem.incident, safe='')}" if problem.incident and has_users else ""


def _actions(ctx: PageContext, problem: ListedProblem) -> Iterator[tuple[str, Action]]:
    """The buttons. Several addresses are drained, put back and silenced together."""
    t = ctx.t
    is_on_standby = any(problem.id == standby.kind.id_of(standby.code) for standby in STANDBY_TYPES)
    if is_on_standby and ctx.may_change("access_domain"):
        domain_names = dict.fromkeys(key.rpartition("/")[0] for key in problem.examples)
        for domain_name in filter(ctx.owns_name, domain_names):
            yield t("Fail back {name} …", name=domain_name), partial(fail_back, ctx, domain_name)
    if not (problem.addresses and ctx.may_change("override")):
        return
    if problem.kind == "maintenance" and ctx.may_change(Maintenance.kind):
        yield t("Cancel the maintenance …"), partial(_cancel_maintenance, ctx, problem)
    name, *others = problem.addresses
    has_recovered = problem.kind == "flapping" and not problem.cause  # it may have taken over from another server
    may_drain = problem.kind in KINDS_TO_DRAIN and not (problem.overridden or has_recovered)
    if lost := _lost_page(problem):
        may_drain = may_drain and "way_out" in lost
    if may_drain and (not others or _may_drain_all(problem)):
        yield t("Drain …"), partial(_drain, ctx, problem)
    if problem.overridden:
        yield t("Put back …"), partial(_put_back, ctx, problem)
    if not (others or problem.overridden) and _is_out_as_unsteady(problem):
        yield t("Use it now …"), partial(force_up, ctx, name, SHORT_OVERRIDE)
    if problem.kind == "silenced" and name in ctx.state.of_kind(Silence):
        yield t("End silence"), partial(_end_silence, ctx, problem)
    elif problem.kind in KINDS_TO_SILENCE:
        yield t("Silence …"), partial(_silence, ctx, problem)
    if not others and problem.kind in KINDS_TO_EDIT and ctx.may_change("address"):
        yield t("Edit …"), partial(open_form, ctx, "address", name)


async def _addresses_of(ctx: PageContext, problem: ListedProblem) -> list[str]:
    """All addresses of a card that the user may change. The card has only the first, and its ID may have changed."""
    if problem.address_count > len(problem.addresses):
        listed = await ctx.call(ctx.client.problems, limit=MAX_ROWS, all_addresses=True)
        problem = by_card(listed.problems, {problem.id: problem}).get(problem.id, problem)
    return await own_addresses(ctx, problem.addresses)


async def _failed_servers(ctx: PageContext, addresses: Sequence[str]) -> list[ServerStatus]:
    """The servers of these addresses, if they are whole machines."""
    servers = await servers_of(ctx, addresses)
    failed = set(addresses)
    are_whole = all(server.state == "down" or failed.issuperset(server.addresses) for server in servers)
    are_groups = len(servers) > MAX_LISTED_ADDRESSES or any(len(server.addresses) > 1 for server in servers)
    return servers if are_groups and are_whole else []


async def _site_of(ctx: PageContext, addresses: Sequence[str]) -> str | None:
    """The site that all these addresses share."""
    sites = {server.site for server in await servers_of(ctx, addresses)}
    return sites.pop() if len(sites) == 1 else None


async def _cancel_maintenance(ctx: PageContext, problem: ListedProblem) -> None:
    await cancel_next(ctx, await _addresses_of(ctx, problem))


async def _put_back(ctx: PageContext, problem: ListedProblem) -> None:
    addresses = await _addresses_of(ctx, problem)
    override = await ctx.call(ctx.client.get, "override", addresses[0])
    tag = override.body.get("tag")
    if (tag == SITE_TAG or override.body.get("for_site")) and (site := await _site_of(ctx, addresses)):
        await put_site_back(ctx, site, tag)
    else:
        await put_back(ctx, *addresses)


async def _drain(ctx: PageContext, problem: ListedProblem) -> None:
    addresses = await _addresses_of(ctx, problem)
    if is_lost_site(problem) and (site := await _site_of(ctx, addresses)):
        await drain_site(ctx, site)
    elif servers := await _failed_servers(ctx, addresses):
        await drain_servers(ctx, servers)
    else:
        await drain_address(ctx, *addresses, whole_servers=False)


async def _silence(ctx: PageContext, problem: ListedProblem) -> None:
    addresses = await _addresses_of(ctx, problem)
    await silence_address(ctx, *addresses, whole_servers=bool(await _failed_servers(ctx, addresses)))


async def _end_silence(ctx: PageContext, problem: ListedProblem) -> None:
    await end_silence(ctx, *await _addresses_of(ctx, problem))


def _details(t: Translator, problem: ListedProblem) -> list[Markup]:
    """The causes and effects in sentences, with links to the servers, their events, and the access domains."""
    sentences = t.reason(problem.reason).split("\n") if problem.reason else []
    if problem.grid or _lost_page(problem):
        sentences.insert(0, t.sentence(problem.summary_reason))
    rows = [*map(item, sentences)]
    for title, name in dict(zip(problem.titles or problem.addresses, problem.addresses, strict=True)).items():
        events = html_tag("a", {"href": f"/events?sought={quote(title, safe='')}"}, t("Events"))
        rows.append(item(html_tag("a", {"href": server_path(name)}, title), " · ", events))
    rows += [item(html_tag("a", {"href": object_path("access_domain", key)}, key)) for key in problem.examples]
    if left_out := problem.access_domains - len(problem.examples):
        rows.append(item(t("… and {count} more", count=left_out), classes="quiet"))
    return rows
