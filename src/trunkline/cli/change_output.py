"""How plans and changes are printed: documents, answers, and whether all nodes use them."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.errors import print_error
from trunkline.cli.harm import print_harm, print_undo
from trunkline.cli.hints import with_hints
from trunkline.cli.moves import move_lines
from trunkline.cli.output import MAX_ROWS, STYLES, Output, count, document_title, first_names, more, table, with_count
from trunkline.cli.session import Session
from trunkline.cli.titles import name_of, sentence
from trunkline.cli.traffic import render_loads
from trunkline.client.answer_groups import AnswerGroup, answer_text, group_answers
from trunkline.documents.validation.repeats import JOINED, count_of, kind_of
from trunkline.errors import Problem, TrunklineError
lazy from trunkline.documents.editing.differences import difference_lines
lazy from trunkline.results.answers import AnswerChange
lazy from trunkline.results.diagnostics import Fallback, LostLine
lazy from trunkline.results.documents import ApplyResult, DocumentChange, HistoryEntry, Plan, RecordedChange
lazy from trunkline.results.harm import Harm
lazy from trunkline.results.logs import LoggedSwitch
lazy from trunkline.results.nodes import Member, RolloutState

SIGNS = {"created": "+", "changed": "~", "deleted": "-"}

MAX_FIELDS = 20
"""The most fields that are printed for one changed document. `--json` has all of them."""

MAX_SIMILAR = 2
"""Of more warnings of one kind, a drain prints only the first."""

ANSWER_TITLES = ("now", "then")

WHEN_UP = "If the next checks of the changed servers succeed:"

AFTER_ROLLOUT = "When the staged rollout continues:"

AFTER_ROLLOUT_TITLES = ("without this change", "with it")
"""Both answers include the stalled revision, so neither is the present one."""

NODES_TIMEOUT = 30.0
"""Seconds to wait for all nodes."""

OVERRIDE_TIMEOUT = 3.0
"""Without --wait, seconds that the other nodes have to confirm an override."""

ListAll = Annotated[
    bool, typer.Option("--all", help="List every access domain, not only one of those that change in the same way.")
]

Locate = Callable[[Sequence[Problem]], Iterable[Problem]]
"""Adds file and line to problems of documents that were read from files."""


def print_change(
    session: Session,
    result: ApplyResult,
    wait: bool,
    render: Callable[[ApplyResult], Output] | None = None,
    confirmed: Harm | None = None,
) -> None:
    """Prints what a write changed, and how to undo it. With `wait`, first waits until all reachable nodes use the
    change. `confirmed` is the harm that the user has already seen."""
    print_harm(result.harm, confirmed)
    if wait:
        is_override = {change.kind for change in result.documents} == {"override"}
        is_in_effect_everywhere = _wait_for_nodes(session, result.revision, is_override=is_override)
        result = session.client.replace(result, published=result.published or is_in_effect_everywhere)
    render = render or render_applied
    session.print(result, render(result))
    if not wait and _is_stored_override(result):
        _warn_of_nodes_without(session, result.revision)
    print_undo(result)


def render_applied(result: ApplyResult, locate: Locate = list, *, lists_objects: bool = True) -> Output:
    """What a write changed, and its warnings."""
    yield from _document_changes(result.documents if lists_objects else ())
    yield from _warnings(result.further_warnings, locate)
    if not result.documents:
        yield Text(f"no changes; revision {result.revision}")
        return
    yield Text(f"revision {result.revision}: {_summary(result.documents)}; {effect_of(result)}")


def print_warnings(result: ApplyResult, shown: Sequence[Problem] = ()) -> None:
    """Prints the warnings of a write to standard error, except those that its preview has `shown`."""
    warnings = [warning for warning in result.further_warnings if warning not in shown]
    for line in brief_warnings(warnings):
        print_error(with_hints(str(line)))


def effect_of(result: ApplyResult) -> str:
    """The words that say whether the node already answers from a write."""
    return "in effect" if result.published else "saved, not in effect on this node yet"


def print_plan(session: Session, plan: Plan) -> None:
    """Prints the result of a dry run."""
    print_harm(plan.harm)
    session.print(plan, render_plan(plan))


def render_plan(plan: Plan, locate: Locate = list, *, list_all: bool = False) -> Output:
    """The documents and answers that a write would change, and its warnings.

    With `list_all`, each access domain has its own row, even if others change in the same way.
    """
    yield from _document_changes(plan.documents)
    yield from _warnings(plan.further_warnings, locate)
    yield from (Text(f"note: {sentence(note)}") for note in plan.notes[:MAX_ROWS])
    yield from more(len(plan.notes) - MAX_ROWS, "notes")
    yield from render_price(plan)
    yield from changed_answers(plan.answers, list_all=list_all)
    yield from render_loads(plan.traffic)
    if plan.answers_when_up:
        yield ""
        yield WHEN_UP
        yield from changed_answers(plan.answers_when_up, list_all=list_all)
    if plan.answers_after_rollout:
        yield from ("", AFTER_ROLLOUT)
        yield from changed_answers(plan.answers_after_rollout, list_all=list_all, titles=AFTER_ROLLOUT_TITLES)
    if plan.answers or plan.answers_when_up or plan.answers_after_rollout:
        yield ""
    objects = "the same objects" if plan.answers and not plan.documents else _summary(plan.documents)
    summary = f"compared with revision {plan.revision}: {objects}"
    if plan.documents or plan.answers:
        summary += f"; {count(len(plan.answers), 'steered answer')} would change"
    if plan.answers_when_up or plan.answers_after_rollout:
        summary += " at once"
    if plan.answers_when_up:
        summary += f", {len(plan.answers_when_up):,} after the next checks"
    if plan.answers_after_rollout:
        summary += f", {len(plan.answers_after_rollout):,} when the rollout continues"
    yield Text(summary)


def render_price(plan: Plan) -> Output:
    """What checks cost the servers after a change, if its plan says so."""
    yield from (Text(f"note: {note}") for note in plan.price.reasons)


def render_moves(plan: Plan, *, is_large: bool = False) -> Output:
    """The preview of taking servers out or putting them back: where clients go, the traffic, and the warnings.
    For a large change, it has no table of the traffic, and one line for each kind of warning."""
    if plan.answers:
        yield from move_lines(plan.answers, plan)
    else:
        yield "no DNS answers change at once" if plan.answers_when_up else "no DNS answers change"
    if plan.answers_when_up:
        yield WHEN_UP
        yield from move_lines(plan.answers_when_up, plan)
    loads = sorted(
        (*plan.traffic.servers, *plan.traffic.distinct_addresses), key=lambda load: not load.is_over_capacity
    )
    if not is_large:
        yield from render_loads(plan.traffic)
    elif overloads := [load.warning for load in (*loads, *plan.traffic.distinct_pools) if load.warning]:
        yield Text(f"warning: {with_count(overloads)}", "yellow")
    yield from brief_warnings(plan.further_warnings, is_large=is_large)
    if plan.answers_after_rollout:
        yield from ("", f"{AFTER_ROLLOUT} {' → '.join(AFTER_ROLLOUT_TITLES)}")
        yield from move_lines(plan.answers_after_rollout, plan)
    if not is_large:
        yield ""


def brief_warnings(warnings: Iterable[Problem], *, is_large: bool = False) -> Iterator[Text]:
    """The warnings, without those that only repeat another for a further name or address."""
    by_kind: dict[str, list[Problem]] = {}
    kind = ""
    for warning in warnings:
        if warning.reason.code != JOINED:
            kind = kind_of(warning)
        by_kind.setdefault(kind, []).append(warning)
    for similar in by_kind.values():
        total = count_of(similar)
        if is_large:
            yield Text(f"warning: {with_count(similar, total)}", "yellow")
            continue
        shown = similar[:1] if total > MAX_SIMILAR else similar
        yield from _warnings(shown, list)
        yield from more(total - count_of(shown), "warnings of this kind")


def changed_answers(
    answers: Sequence[AnswerChange], *, list_all: bool, titles: Sequence[str] = ANSWER_TITLES
) -> Output:
    """The answers that a plan or a simulation changes.

    Access domains that change in the same way share a row. With `list_all`, each has its own row.
    """
    if not answers:
        return
    groups = groups_of(answers, list_all=list_all)
    shown_groups = groups if list_all else groups[:MAX_ROWS]
    rows = table("access domain", "line", *titles, "reason")
    for group in shown_groups:
        change = group.row
        before = _answer_cell(answer_text(change, after=False))
        after = _answer_cell(answer_text(change, after=True))
        clients = change.line if list_all else str(change.regions or change.line)
        rows.add_row(first_names(group.access_domains), clients, before, after, sentence(change.reason))
    yield ""
    yield rows
    if not list_all:
        yield from more(len(groups) - MAX_ROWS, "rows")
        if len(groups) < len(answers):
            lines = " and line" if any(group.row.regions for group in groups) else ""
            yield Text(f"  --all lists every access domain{lines}", "dim")


def _answer_cell(answer: str) -> Text:
    return Text(answer) if answer else Text("no record", "dim")


def groups_of[R: (AnswerChange, Fallback, LostLine, LoggedSwitch)](
    answers: Iterable[R], *, list_all: bool
) -> Sequence[AnswerGroup[R]]:
    """Groups the access domains whose answers are alike. With `list_all`, each answer is a group of its own."""
    if list_all:
        return [group for answer in answers for group in group_answers([answer]).groups]
    return group_answers(answers).groups


def _document_changes(changes: Iterable[DocumentChange]) -> Iterator[Text]:
    """Each changed document, with the values of its fields before and after."""
    changed = [change for change in changes if change.what in SIGNS]
    for change in changed[:MAX_ROWS]:
        is_own_name = change.kind == "address" and change.what != "changed"  # a file or a rename has given it
        key = change.key if is_own_name else name_of(change.kind, change.key)
        title = f"{SIGNS[change.what]} {document_title(change.kind, key)}"
        timing = f": {change.timing}" if change.timing else ""
        yield Text.assemble((title, STYLES[change.what]), timing)
        fields = difference_lines(change.differences, change.fields)
        yield from (Text(f"    {line}") for line in fields[:MAX_FIELDS])
        yield from (Text(f"  {line}", "dim") for line in more(len(fields) - MAX_FIELDS))
    yield from more(len(changed) - MAX_ROWS)


def changed_objects(write: HistoryEntry) -> str:
    """What a write of the history did, in one line: "changed pool Mobile, deleted address old and 3 more"."""
    if write.renamed:
        return f"renamed {write.renamed.kind} {write.renamed.before} to {write.renamed.after}"
    titles = [f"{action_of(row)} {document_title(row.kind, row.title or row.key)}" for row in write.changes]
    return ", ".join(titles) + (f" and {write.left_out:,} more" if write.left_out else "")


def action_of(change: RecordedChange) -> str:
    """One of "created", "changed" and "deleted"."""
    if change.before is None:
        return "created"
    return "deleted" if change.after is None else "changed"


def _summary(changes: Sequence[DocumentChange]) -> str:
    """The numbers of changes, such as "2 created, 1 changed"."""
    counts: Counter[str] = Counter(change.what for change in changes)
    parts = [f"{counts[action]:,} {action}" for action in SIGNS if counts[action]]
    return ", ".join(parts) or "no changes"


def _warnings(warnings: Sequence[Problem], locate: Locate) -> Iterator[Text]:
    for warning in locate(warnings[:MAX_ROWS]):
        kind, space, key = warning.place.partition(" ")
        titled = replace(warning, place=kind + space + name_of(kind, key))
        yield Text(f"warning: {titled}", "yellow")
    yield from more(count_of(warnings[MAX_ROWS:]), "warnings")


def _wait_for_nodes(session: Session, revision: int, *, is_override: bool) -> bool:
    """Waits until all reachable nodes answer from `revision`, and prints the names of the nodes that do not.

    Returns whether all reachable nodes do. An override takes effect on a node as soon as the node has received it.
    The wait ends after NODES_TIMEOUT, unless a staged rollout is still due to reach a node.
    """

    def is_behind(node: Member) -> bool:
        revision_in_effect = node.followed if is_override else node.published
        return node.reachable and revision_in_effect < revision

    while True:
        nodes = session.client.nodes(revision, NODES_TIMEOUT)
        lagging_nodes = [node for node in nodes if is_behind(node)]
        if not any(node.rollout is RolloutState.WAITING for node in lagging_nodes):
            break
    for node in nodes:
        if not node.reachable:
            print_error(f"node {node.name} cannot be reached: it gets the change when it is back")
    for node in lagging_nodes:
        print_error(f"node {node.name} still uses revision {node.published}")
    for reason in reasons_of(lagging_nodes):
        print_error(reason)
    return not lagging_nodes


def _is_stored_override(result: ApplyResult) -> bool:
    """Whether a write has set or ended overrides in the store, from which alone the other nodes get them."""
    kinds = {change.kind for change in result.documents} - {"maintenance"}
    is_passed_on = any(warning.reason.code == "override_not_stored" for warning in result.warnings)
    return kinds == {"override"} and not is_passed_on


def _warn_of_nodes_without(session: Session, revision: int) -> None:
    """Names the nodes that do not confirm the overrides of a revision in time."""
    try:
        nodes = session.client.nodes(revision, OVERRIDE_TIMEOUT)
    except TrunklineError as error:
        print_error(f"warning: it is not known whether other nodes have the change: {error}")
        return
    for node in nodes if len(nodes) > 1 else ():
        if node.followed < revision:
            remedy = "if it runs without the store, repeat the command on that node"
            print_error(f"warning: node {node.name} has not confirmed the change; {remedy}")


def reasons_of(nodes: Iterable[Member]) -> list[str]:
    """Why nodes do not answer from the newest documents: one text for each reason, with the names of its nodes."""
    names_by_reason: dict[str, list[str]] = {}
    for node in nodes:
        if node.because:
            names_by_reason.setdefault(node.because, []).append(node.name)
    return [f"{', '.join(names)}: {reason}" for reason, names in names_by_reason.items()]
