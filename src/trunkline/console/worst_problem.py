"""The banner with the node's worst problem, which every page except Home has."""

from trunkline.client import Client
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, icon
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import ago
from trunkline.results.problems import ProblemList


class WorstProblem(RefreshTask):
    """The banner draws itself into the current element. `follow` fills it."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._banner = MarkupElement("div", classes="worst-problem").props("aria-live=polite")

    async def _read(self) -> None:
        ctx = self._ctx
        state = ctx.state
        if state.error or not (state.status and state.status.ready):  # a notice says so
            self._banner.show()
            return
        listed = await ctx.call(ctx.feed.reader.result, state.read_at, Client.problems)
        self._banner.show(banner(ctx.t, listed))


def banner(t: Translator, listed: ProblemList) -> Markup:
    """The first problem of the list, and a link to all of them. Empty if there is only planned work, or nothing."""
    if not listed.problems or listed.problems[0].severity == "planned":
        return Markup()
    worst = listed.problems[0]
    is_critical = worst.severity == "critical"
    parts = [t.sentence(worst.summary_reason)]
    if listed.headline_reason:  # it states the effect already
        headline = html_tag("strong", {}, t.sentence(listed.headline_reason), " · ")
        parts = [headline, t.sentence(worst.cause_reason or worst.summary_reason)]
    if worst.since:  # screen readers must not announce the age every second
        parts.append(html_tag("span", {"aria-live": "off"}, " · ", ago(t, worst.since)))
    label = t("All {count} problems", count=listed.count) if listed.count > 1 else t("Show on Home")
    return html_tag(
        "p",
        {"class": "state-down" if is_critical else "state-partly"},
        icon("cancel" if is_critical else "error"),
        html_tag("span", {}, *parts, " ", html_tag("a", {"href": "/"}, label)),
    )
