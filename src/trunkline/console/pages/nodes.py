"""The page Nodes and agents: whether the nodes work and answer alike, the locations, and how their results count."""

from collections import Counter
from collections.abc import Callable, Sequence
from functools import partial
from urllib.parse import urlsplit

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.invitations import draw_open_invitations, invite_button
from trunkline.console.locations import draw_locations
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import Cell, DataTable
from trunkline.console.parts.markup import span, with_note
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import ago
from trunkline.console.parts.state import UP, State, chip, urgency
from trunkline.console.parts.widgets import Text, row_button, title_row
from trunkline.console.previews.confirm import confirm_by_name
from trunkline.console.settings_form import draw_location_settings
from trunkline.documents.role import MemberRole
from trunkline.reasons.reason import read_reason, several
from trunkline.results.checks import LocationStatus
from trunkline.results.nodes import Member

UPDATE_INTERVAL = 2.0
"""Seconds between two reads. The page polls, because the times of the last contacts change without any event."""

UNREACHABLE = State("down", "cancel", "Unreachable")
HELD_BACK = State("down", "cancel", "Held back")
DIFFERS = State("down", "cancel", "Answers differ")
BEHIND = State("partly", "error", "Behind")
WITH_PROBLEMS = State("partly", "error", "Has problems")

ROLES = {"primary": "Primary", "replica": "Replica", "equal": "Equal"}


async def build(ctx: PageContext) -> None:
    """Builds the page, on which admins can add a node or an agent, promote a replica and remove a node that is gone."""
    nodes = _Nodes(ctx)
    show_locations = draw_locations(ctx)
    draw_open_invitations(ctx)

    async def read() -> None:
        show_locations(await ctx.call(lambda: ctx.client.statuses(LocationStatus)))
        await nodes.read()

    refresh = RefreshTask(read)
    await draw_location_settings(ctx)
    await refresh.follow(ctx)
    ctx.run_every(UPDATE_INTERVAL, refresh.run_once)


class _Nodes:
    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        self._states: dict[str, State] = {}
        with ui.element("section").classes("panel nodes"):
            with title_row(t("Nodes")):
                invite_button(ctx, MemberRole.NODE)
            Text("p", t("All nodes have the same configuration and give the same answers."), "quiet")
            titles = t("Name"), t("State"), t("IP address"), t("Role"), t("Revision in use"), t("DNS answers")
            self._table = DataTable(
                (*titles, t("Software version"), t("Last contact"), ""),
                self._cells,
                t("No nodes yet."),
                self._draw_actions,
            )

    async def read(self) -> None:
        """Reads the nodes and shows their state."""
        nodes = await self._ctx.call(self._ctx.client.nodes)
        self._states = node_states(nodes)
        by_urgency = sorted(nodes, key=lambda node: (urgency(self._states[node.name]), node.name))
        self._table.show({node.name: node for node in by_urgency})

    def _cells(self, node: Member) -> tuple[str | Cell, ...]:
        t = self._t
        state = self._states[node.name]
        newest_revision = max(other.published for other in self._table.current.values())
        return (
            Cell(t.location(node.name), "name"),
            with_note(chip(t, state), explain(t, node, state, newest_revision)),
            span(address_of(node) or "–", "mono"),
            t(ROLES[node.role]),
            str(node.published),
            _answers_text(t, node, state),
            node.version or "–",
            t("none yet") if node.heard is None else ago(t, node.heard),
        )

    def _draw_actions(self, name: str) -> Callable[[Member], None]:
        t = self._t
        title = t.location(name)
        with ui.element("td").classes("number"):
            promote = row_button(t("Promote {name}", name=title), partial(self._promote, name), t("Promote"))
            remove = row_button(t("Remove {name}", name=title), partial(self._remove, name), t("Remove"))

        def show(node: Member) -> None:
            can_be_promoted = node.reachable and node.role == "replica"
            promote.set_visibility(can_be_promoted and self._ctx.may_use("POST /nodes/promote"))
            remove.set_visibility(not node.reachable and self._ctx.may_use("DELETE /nodes/{name}"))

        return show

    async def _promote(self, name: str) -> None:
        t = self._t
        nodes = self._table.current.values()
        primary = next((node for node in nodes if node.role == "primary" and node.reachable), None)
        if primary:
            warning = t("It takes over from {primary}, which then follows it. No change is lost.", primary=primary.name)
        else:
            warning = t("The primary cannot be reached. Changes that only it has will not take effect.")
        if await confirm_by_name(t, t("Promote {name}", name=name), warning, name, t("Promote")):
            await self._ctx.try_call(self._ctx.client.promote_node, name)

    async def _remove(self, name: str) -> None:
        t = self._t
        warning = t("Its health checks no longer count. Its disk has all secrets: erase it, or replace the CA.")
        if await confirm_by_name(t, t("Remove {name}", name=name), warning, name, t("Remove")):
            await self._ctx.try_call(self._ctx.client.remove_node, name)


def node_states(rows: Sequence[Member]) -> dict[str, State]:
    """The state of each node.

    A node at the newest revision has the state DIFFERS if its answers differ from those of most nodes at that revision.
    In a tie, the answers of the primary count as the usual ones.
    """
    newest_revision = max((node.published for node in rows), default=0)
    reachable = [node for node in rows if node.reachable]  # the others' digests are out of date
    primary_first = sorted(reachable, key=lambda node: node.role != "primary")  # in a tie, Counter prefers the first
    digests = Counter(node.digest for node in primary_first if node.published == newest_revision and node.digest)
    usual_digest = ""
    if digests:
        [(usual_digest, _)] = digests.most_common(1)

    def state(row: Member) -> State:
        if not row.reachable:
            return UNREACHABLE
        if row.rollout == "held":
            return HELD_BACK
        if row.published < newest_revision:
            return BEHIND
        if row.digest and row.digest != usual_digest:
            return DIFFERS
        return WITH_PROBLEMS if row.own_problems else UP

    return {node.name: state(node) for node in rows}


def address_of(node: Member) -> str:
    """Where the other nodes reach a node, or else where it answers DNS queries. Empty if neither is known."""
    return urlsplit(node.url).hostname or ", ".join(dict.fromkeys(listener.host for listener in node.dns))


def _answers_text(t: Translator, node: Member, state: State) -> str:
    if state is DIFFERS:
        return t("Different")
    return t("Same") if state in (UP, WITH_PROBLEMS) and node.digest else "–"


def explain(t: Translator, node: Member, state: State, newest_revision: int) -> str:
    """The sentence that is shown below a node's state; empty if there is nothing to add."""
    if state is DIFFERS:
        return t("This node answers differently from the others at the same revision. See its log.")
    if state is BEHIND and not node.because:
        return t("{count} revisions behind", count=newest_revision - node.published)
    if state is WITH_PROBLEMS:
        return t.reason(
            several([read_reason(problem.summary_reason, problem.summary) for problem in node.own_problems])
        )
    if state is UP and node.problems is None and not node.because:
        return t("Its problems are unknown.")
    return node.because


PAGE = Page(
    "/nodes",
    "Nodes and agents",
    "hub",
    build,
    position=40,
    group=Group.ADMINISTRATION,
    parts={"Locations": "/nodes", "Detection nodes": "/nodes", "Health by line": "/nodes"},
)
