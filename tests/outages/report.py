"""Prints the outcomes, and records their figures for the page Performance."""

from collections import Counter, defaultdict
from statistics import fmean, median

from support.figures import record

from tests.outages.judge import SETTLING_TIME, Outcome
from tests.outages.rows import ROWS

COLUMNS = "{:17}{:54}{:>8}{:>9}{:>8}{:>8}{:>10}{:>10}{:>11}  {}"
SHARE_COLUMNS = "{:17}{:54}{:>16}{:>13}"


def progress_line(run, outcome):
    alerts = "".join(f"\n      alert: {title} ({count})" for title, count in Counter(outcome.alerts).items())
    details = f", {_share(outcome.failed)} failed, then {_share(outcome.failed_late)}" if outcome.failed else ""
    details += f", {_share(outcome.moved)} went to another carrier" if outcome.moved else ""
    details += f", critical after {max(outcome.alerted):.1f} s" if outcome.alerted else ""
    return f"{run.row}, {run.within} s, seed {run.seed}: {_longest(outcome)}{details}, {_verdict(outcome)}{alerts}"


def print_table(results):
    """A line for each row and promise. Times are over all seeds; the counts are their sums."""
    headings = "promise", "longest", "median", "lookup", "needless", "messages", "incidents"
    print("\n" + COLUMNS.format("row", "failure", *headings, ""))
    for (row, within), outcome in _by_row(results).items():
        middle = f"{median(outcome.seconds):.1f} s" if outcome.seconds else "-"
        lookup = f"{outcome.slowest_lookup:.1f} s"
        counts = outcome.needless, len(outcome.alerts), outcome.incidents
        figures = f"{within} s", _longest(outcome), middle, lookup, *counts
        print(COLUMNS.format(row, ROWS[row].description, *figures, _verdict(outcome)))
    if half_dead := [(row, outcome) for (row, _), outcome in _by_row(results).items() if outcome.failed]:
        _print_shares(half_dead)


def _print_shares(rows):
    print("\n" + SHARE_COLUMNS.format("row", "failure", "failed requests", f"after {SETTLING_TIME} s"))
    for row, outcome in rows:
        print(SHARE_COLUMNS.format(row, ROWS[row].description, _share(outcome.failed), _share(outcome.failed_late)))


def record_figures(results):
    """Also those of broken promises."""
    for run, outcome in results.items():
        if outcome.is_measured:
            record(f"{run.row} {run.within} {run.seed}", **_figures(outcome))


def _figures(outcome):
    figures = {"longest": round(max(outcome.seconds, default=0), 1), "is_unfinished": int(outcome.is_unfinished)}
    if outcome.seconds:
        figures["seconds"] = " ".join(f"{seconds:.1f}" for seconds in outcome.seconds)
    if outcome.failed:
        figures["failed"] = round(fmean(outcome.failed), 4)
        figures["failed_late"] = round(fmean(outcome.failed_late), 4)
    if outcome.moved:
        figures["moved"] = round(fmean(outcome.moved), 4)
    return figures


def _by_row(results):
    rows = defaultdict(Outcome)
    for run, outcome in results.items():
        rows[run.row, run.within].add(outcome)
    return rows


def _longest(outcome):
    return f"{'>' if outcome.is_unfinished else ''}{max(outcome.seconds, default=0):.1f} s"


def _share(failed):
    return f"{100 * fmean(failed):.1f} %"


def _verdict(outcome):
    problems = "; ".join(outcome.problems)
    if outcome.is_too_slow:
        return f"SLOW MACHINE, requests began {outcome.delay:.1f} s late: {problems}"
    return f"FAILED: {problems}" if problems else "ok"
