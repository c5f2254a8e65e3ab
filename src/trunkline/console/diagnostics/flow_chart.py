"""The diagram of a simulation: the answers before, the lines whose answers change, and the answers after."""

from collections.abc import Iterable, Sequence

from trunkline.console.charts import nth_color
from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup, html_tag, join_markup, span
from trunkline.results.answers import AnswerChange


def flow_chart(t: Translator, changes: Sequence[AnswerChange]) -> Markup:
    """Three columns of labels (old answers, lines, new answers), with curves that join each line to its answers.

    `changes` may have display names in place of line codes and endpoints.
    """
    no_records = (t("no records"),)
    before = [change.before or no_records for change in changes]
    after = [change.after or no_records for change in changes]
    old_answers = _distinct(before)
    new_answers = _distinct(after)
    lines = [f"{change.access_domain} · {change.line}" for change in changes]
    colors = {answer: nth_color(index) for index, answer in enumerate(_distinct([old_answers, new_answers]))}
    left_curves = []
    right_curves = []
    for row in range(len(changes)):
        left_curves += [_curve(old_answers.index(answer), row, colors[answer]) for answer in before[row]]
        right_curves += [_curve(row, new_answers.index(answer), colors[answer]) for answer in after[row]]
    row_count = max(len(old_answers), len(lines), len(new_answers))
    return join_markup(
        _column(t("Before"), old_answers),
        _drawing(left_curves, row_count),
        _column(t("Line"), lines),
        _drawing(right_curves, row_count),
        _column(t("After"), new_answers),
    )


def _distinct(answer_lists: Iterable[Sequence[str]]) -> list[str]:
    """All answers of the lists, without duplicates, in the order of their first appearance."""
    return list(dict.fromkeys(answer for answers in answer_lists for answer in answers))


def _column(title: str, labels: Sequence[str]) -> Markup:
    return html_tag("div", {}, span(title, "quiet"), *(span(label, title=label) for label in labels))


def _drawing(curves: Sequence[Markup], row_count: int) -> Markup:
    """The drawing is one unit wide, and each row is one unit high. The style sheet sets the pixels."""
    attributes = {"viewBox": f"0 0 1 {row_count}", "preserveAspectRatio": "none", "style": f"--rows: {row_count}"}
    return html_tag("svg", attributes, *curves)


def _curve(left_row: int, right_row: int, color: str) -> Markup:
    """An S-shaped curve from the middle of a row on the left to the middle of a row on the right."""
    start = left_row + 0.5
    end = right_row + 0.5
    return html_tag("path", {"style": f"stroke: {color}", "d": f"M0 {start}C.5 {start} .5 {end} 1 {end}"})
