"""Dialogs that show what a change does before it is made: changed documents, changed answers and warnings."""

import re
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from nicegui import ui

from trunkline.client.answer_groups import AnswerGroup, answer_text, group_answers
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, draw_row, draw_table
from trunkline.console.parts.formatting import document_title, domain_list, shorten_list
from trunkline.console.parts.markup import Markup, MarkupElement, icon, join_markup, span
from trunkline.console.parts.widgets import Text, dialog_buttons, dialog_result, titled_dialog
from trunkline.console.previews.changes import draw_documents, draw_records
from trunkline.console.previews.harm import as_previewed, confirmation_of, draw_harm, guard_by_typing
from trunkline.console.traffic import draw_changed_loads
from trunkline.console.unsaved_input import SHOWN_WARNINGS
from trunkline.documents.access_domain import AccessDomain
from trunkline.errors import Conflict, HarmRefused, Problem
from trunkline.reasons.reason import several
from trunkline.results.answers import AnswerChange
from trunkline.results.documents import ApplyResult, ChangeKind, Plan

REFUSED = "refused_reason"
"""A key in a page's storage. Its value describes the last refused write: the IDs of the documents, and the reason that
the user typed."""

MAX_UNUSED = 30
"""How many of the objects that a deletion leaves unused are listed."""

MAX_ANSWERS = 50
"""How many groups of changed answers are listed. The others are only counted."""


@dataclass(frozen=True, slots=True)
class Proposal:
    """A change that can be shown and then made. `send` makes it, and takes the reason for the history."""

    plan: Plan
    send: Callable[[str], Awaitable[ApplyResult]]

    @classmethod
    def of_call(cls, ctx: PageContext, plan: Plan, call: Callable[..., ApplyResult]) -> Proposal:
        """The proposal to call a method of the client, which takes the reason as `why`."""
        return cls(plan, lambda reason: ctx.write(call, why=reason))

    async def write(self, reason: str) -> ApplyResult:
        """Makes the change. Raises Conflict or HarmRefused if it would not be as planned."""
        with as_previewed(self.plan):
            return await self.send(reason)


async def confirm_proposals(
    ctx: PageContext, propose: Callable[[], Awaitable[Proposal]], reason: str = ""
) -> ApplyResult | None:
    """Like `confirm_proposal`, but if a preview is outdated when the user agrees, shows a new one."""
    notice = ""
    while True:
        proposal = await propose()
        try:
            return await confirm_proposal(ctx, proposal, reason, notice=notice)
        except (Conflict, HarmRefused) as error:
            notice = ctx.t.refusal_with_advice(error)


async def confirm_proposal(
    ctx: PageContext, proposal: Proposal, reason: str = "", subject: str = "", notice: str = ""
) -> ApplyResult | None:
    """Shows the plan and asks for a reason, with `reason` as the default. If the plan does harm, the user must also
    type a confirmation: the number of harmed names, or the name itself if there is only one.

    Returns the result of the write, or None if the user goes back. If the write raises, the next preview of these
    documents offers the typed reason again.
    """
    t = ctx.t
    plan = proposal.plan
    changes = [change for change in plan.documents if change.what != ChangeKind.UNCHANGED]
    if forbidden := [change for change in changes if not ctx.may_change(change.kind)]:
        names = shorten_list([document_title(t, change.kind, change.key) for change in forbidden])
        ctx.show_error_text(t("This also changes {names}, which only admins may do. Ask an admin.", names=names))
        return None
    storage = ui.context.client.storage
    ids = {(change.kind, change.key) for change in plan.documents}
    refused_ids, refused_reason = storage.get(REFUSED, ((), ""))
    suggested = reason if ids.isdisjoint(refused_ids) else refused_reason
    with titled_dialog(t("Preview changes"), "plan") as dialog:
        if notice:
            Text("p", notice, "refused").props("role=alert")
        if subject:
            Text("h3", subject)
        draw_plan(t, plan)
        reason_input = ui.input(t("Reason (saved in the history)"), value=suggested)
        reason_input.props("autocomplete=off").classes("why")
        _, apply_button = dialog_buttons(dialog, t("Back"), t("Apply"))

        def apply() -> None:
            dialog.submit(reason_input.value)

        if plan.harm:
            typed_input = guard_by_typing(t, confirmation_of(plan.harm), apply_button, apply)
            typed_input.props(remove="autofocus")
            reason_input.on("keydown.enter", lambda: typed_input.run_method("focus"))
        else:
            apply_button.on_click(apply)
            reason_input.on("keydown.enter", apply)
        button_row = next(apply_button.ancestors())
        reason_input.props("autofocus").move(button_row, target_index=0)  # so that it stays in view with the buttons
    typed = await dialog_result(dialog)
    if typed is None:
        return None
    # The reason is stored before the write, so it remains if the write raises. A default reason is not remembered.
    remembered_ids = ids if typed != reason else set()
    storage[REFUSED] = remembered_ids, typed
    result = await proposal.write(typed)
    storage.pop(REFUSED, None)
    return result


async def confirm_write(
    ctx: PageContext,
    plan: Plan,
    write: Callable[..., ApplyResult],
    *args: object,
    reason: str = "",
    subject: str = "",
    **kwargs: object,
) -> bool:
    """Shows a plan and, if the user agrees, calls `write` with the arguments and with the typed reason as `why`.

    `subject` says what a change of many objects is for. Returns whether the write was made. Raises TrunklineError.
    """
    proposal = Proposal.of_call(ctx, plan, partial(write, *args, **kwargs))
    return await confirm_proposal(ctx, proposal, reason, subject) is not None


async def confirm_action(t: Translator, title: str, warning: str, action: str) -> bool:
    """Shows the warning, and returns whether the user then pressed the button labelled `action`."""
    with titled_dialog(title, role="alertdialog") as dialog:
        ui.label(warning)
        cancel, confirm = dialog_buttons(dialog, t("Cancel"), action, lambda: dialog.submit(True))
        cancel.props("autofocus")
        confirm.props("color=negative")
    return bool(await dialog_result(dialog))


async def confirm_by_name(
    t: Translator, title: str, warning: str, name: str, action: str, plan: Plan | None = None
) -> bool:
    """Asks for confirmation of a dangerous action, and shows its plan if there is one.

    Returns whether the user typed `name` and pressed the button labelled `action`. If the plan does harm, the user
    must type the confirmation text of that harm instead of `name`.
    """
    harm = plan.harm if plan else None
    with titled_dialog(title, "plan", role="alertdialog") as dialog:
        draw_harm(t, harm)
        ui.label(warning)
        if plan is not None:
            _draw_changes(t, plan)
        _, button = dialog_buttons(dialog, t("Cancel"), action)
        guard_by_typing(t, confirmation_of(harm) if harm else name, button, lambda: dialog.submit(True))
    return bool(await dialog_result(dialog))


async def confirm_deletion(
    t: Translator, name: str, plan: Plan, with_unused: Plan | None = None, synonyms: Sequence[str] = ()
) -> Plan | None:
    """Like `confirm_by_name`, and returns the confirmed plan. `with_unused` is offered if it deletes more. `synonyms`
    are accepted in place of `name`."""
    deleted = {(change.kind, change.key) for change in plan.documents}
    unused = [change for change in (with_unused or plan).documents if (change.kind, change.key) not in deleted]
    with titled_dialog(t("Delete {name}", name=name), "plan", role="alertdialog") as dialog:
        draw_harm(t, plan.harm)
        ui.label(t("It is deleted immediately. You can restore it from the history."))
        offer = None
        if unused:
            offer = ui.checkbox(t("Also delete what nothing else uses ({count})", count=len(unused)), value=True)
            titles = [document_title(t, change.kind, change.key) for change in unused[:MAX_UNUSED]]
            Text("p", t("; ").join(titles), "quiet")
            draw_left_out_count(t, len(unused) - MAX_UNUSED)
        _draw_changes(t, plan)
        _, button = dialog_buttons(dialog, t("Cancel"), t("Delete"))
        expected = confirmation_of(plan.harm) if plan.harm else name
        guard_by_typing(t, expected, button, lambda: dialog.submit(True), synonyms if expected == name else ())
    if not await dialog_result(dialog):
        return None
    return with_unused if offer and offer.value else plan


def draw_plan(t: Translator, plan: Plan) -> None:
    """Draws a plan of the API, its harm first."""
    draw_harm(t, plan.harm)
    _draw_changes(t, plan)


def _draw_changes(t: Translator, plan: Plan) -> None:
    present = t.titles()
    titles = replace(present, alone={**plan.server_of, **present.alone})  # with the servers that the plan adds
    t = replace(t, titles=lambda: titles)
    _draw_warnings(t, plan)  # first, because the button that applies the plan is always in view
    draw_records(t, plan.zones)
    draw_documents(t, plan)
    if plan.price.reasons:
        Text("p", t.sentence(several(plan.price.reasons)), "price")
    if plan.answers or not plan.zones:
        draw_answers(t, plan.answers, servers=plan.server_titles)
    draw_changed_loads(t, plan.traffic)
    draw_later_answers(t, plan)


def draw_consequences(t: Translator, plan: Plan) -> None:
    """Draws the warnings of a plan, and the traffic that it moves."""
    _draw_warnings(t, plan)
    draw_changed_loads(t, plan.traffic)


def _draw_warnings(t: Translator, plan: Plan) -> None:
    ui.context.client.storage[SHOWN_WARNINGS] = [str(warning) for warning in plan.warnings]
    repeated_code = "left_without_address" if plan.harm else None  # `draw_harm` says more about it
    _draw_problems(t, [warning for warning in plan.further_warnings if warning.reason.code != repeated_code])


def draw_later_answers(t: Translator, plan: Plan) -> None:
    """Draws the answers that do not change at once. Call it after drawing those that do."""
    if later_answers := plan.answers_when_up:
        title = t("Answers that change if the next checks of the changed servers succeed")
        draw_answers(t, later_answers, title, plan.server_titles)
    if later_answers := plan.answers_after_rollout:
        draw_answers(t, later_answers, t("Answers that change when the staged rollout continues"), plan.server_titles)


def _draw_problems(t: Translator, problems: Sequence[Problem]) -> None:
    """Draws the problems. A problem that several access domains have is one entry."""
    domains_by_text: dict[str, list[str]] = {}
    for problem in problems:
        # The place of a problem is the kind and the key of its document, such as "access_domain www.example.com/A".
        kind, _, key = problem.place.partition(" ")
        if kind == AccessDomain.kind:
            domains_by_text.setdefault(t.problem(problem), []).append(key)
        else:
            domains_by_text.setdefault(t.located_problem(problem), [])  # an entry without access domains
    for text, keys in domains_by_text.items():
        if keys:
            MarkupElement("div", icon("warning"), domain_list(t, keys, t(": ") + text), classes="warned")
        else:
            draw_warning(text)


def draw_warning(text: str, classes: str = "") -> None:
    """Draws a sentence with a warning sign."""
    MarkupElement("p", icon("warning"), span(text), classes=f"warned {classes}")


def draw_left_out_count(t: Translator, count: int) -> None:
    """Says how many entries of a list were left out, if any were."""
    if count > 0:
        Text("p", t("… and {count} more", count=count), "quiet")


def draw_answers(
    t: Translator, answers: Sequence[AnswerChange], title: str = "", servers: Mapping[str, str] | None = None
) -> None:
    """Draws the changed answers of a plan. `servers` maps each record to the name of its server."""
    if not answers:
        Text("p", t("No DNS answers change."), "quiet")
        return
    groups = group_answers(answers).groups
    Text("h3", title or t("Answers that change"))
    with draw_answer_table(t, title or t("Answers that change")):
        draw_answer_rows(t, groups[:MAX_ANSWERS], servers)
    draw_left_out_count(t, len(groups) - MAX_ANSWERS)


def draw_answer_table(t: Translator, name: str = "") -> ui.element:
    """Draws a table for changed answers. Returns the element for `draw_answer_rows`."""
    titles = t("Access domain"), t("Line"), t("Before"), t("After"), t("Reason")
    return draw_table(titles, "changed-answers", name=name)


def draw_answer_rows(
    t: Translator, groups: Sequence[AnswerGroup[AnswerChange]], servers: Mapping[str, str] | None = None
) -> None:
    """Draws a row for each group of changed answers."""
    for group in groups:
        before = answer_text(group.row, after=False, servers=servers, language=t.reason) or t("no records")
        after = answer_text(group.row, after=True, servers=servers, language=t.reason) or t("no records")
        domains = domain_list(t, group.access_domains)
        line = t.clients(group.row.line, group.row.regions)
        draw_row(domains, line, _answer_cell(before), _answer_cell(after), _whole_names(t.sentence(group.row.reason)))


def _answer_cell(answer: str) -> Cell:
    """Lines break between the entries, if these fit."""
    parts = re.split(r"((?<=,) |(?<=、))", answer)
    return Cell(join_markup(*(span(_whole_names(part), "whole") if part.strip() else part for part in parts)), "answer")


def _whole_names(text: str) -> Markup:
    """Browsers would break lines at the hyphens in names."""
    parts = re.split(r"(\w+-[\w.-]+)", text, flags=re.ASCII)
    return join_markup(*(span(part, "whole") if index % 2 else part for index, part in enumerate(parts)))
