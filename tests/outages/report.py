"""Prints the outcomes, and saves their figures for the page Performance."""

from collections import Counter, defaultdict
from dataclasses import replace
from statistics import median

from compare.servers.debian import version_of
from performance import runs

from tests.outages.judge import Outcome
from tests.outages.rows import ROWS

COLUMNS = "{:17}{:54}{:>8}{:>9}{:>8}{:>8}{:>10}{:>8}  {}"
PACKAGES = {"unbound": "unbound", "powerdns": "pdns-server"}


def progress_line(run, outcome):
    alerts = "".join(f"\n      alert: {title} ({count})" for title, count in Counter(outcome.alerts).items())
    return f"{run.row}, {run.within} s, seed {run.seed}: {_longest(outcome)}, {_verdict(outcome)}{alerts}"


def print_table(results):
    """A line for each row and promise. Times are over all seeds; needless moves and alerts are their sums."""
    print("\n" + COLUMNS.format("row", "failure", "promise", "longest", "median", "lookup", "needless", "alerts", ""))
    for (row, within), outcome in _by_row(results).items():
        middle = f"{median(outcome.seconds):.1f} s" if outcome.seconds else "-"
        lookup = f"{outcome.slowest_lookup:.1f} s"
        figures = (f"{within} s", _longest(outcome), middle, lookup, outcome.needless, len(outcome.alerts))
        print(COLUMNS.format(row, ROWS[row].description, *figures, _verdict(outcome)))


def save_figures(server, results):
    """Replaces this name server's saved figures of these rows, also with those of broken promises."""
    if any(outcome.is_too_slow for outcome in results.values()):
        print("The figures are not saved, because some runs were not judged.")
        return
    figures = {
        f"{row} {within}": {
            "longest": round(max(outcome.seconds, default=0), 1),
            "median": round(median(outcome.seconds or [0]), 1),
            "is_unfinished": int(outcome.is_unfinished),
            "needless": outcome.needless,
        }
        for (row, within), outcome in _by_row(results).items()
    }
    seeds = " ".join(dict.fromkeys(str(run.seed) for run in results))
    program = "" if server == "trunkline" else f" PROGRAM={server}"
    saved = runs.load_runs(runs.OUTAGES_FILE)
    run = runs.run_of(f'make outages SEEDS="{seeds}"{program}', figures)
    run.versions.update({name: version_of(package).partition("-")[0] for name, package in PACKAGES.items()})
    saved[server] = _with_other_rows(run, saved.get(server))
    runs.save_runs(saved, runs.OUTAGES_FILE)
    print("The figures are saved: `make performance ONLY=none` writes them into the manual.")


def _with_other_rows(run, earlier):
    """Keeps the rows that were not repeated, if they were measured in the same way. Their commit is named too."""
    is_comparable = earlier and (earlier.command, earlier.machine) == (run.command, run.machine)
    if not is_comparable or earlier.figures.keys() <= run.figures.keys():
        return run
    commits = dict.fromkeys([*earlier.versions["commit"].split(", "), run.versions["commit"]])
    return replace(run, figures=earlier.figures | run.figures, versions=run.versions | {"commit": ", ".join(commits)})


def _by_row(results):
    rows = defaultdict(Outcome)
    for run, outcome in results.items():
        rows[run.row, run.within].add(outcome)
    return rows


def _longest(outcome):
    return f"{'>' if outcome.is_unfinished else ''}{max(outcome.seconds, default=0):.1f} s"


def _verdict(outcome):
    problems = "; ".join(outcome.problems)
    if outcome.is_too_slow:
        return f"SLOW MACHINE, requests began {outcome.delay:.1f} s late: {problems}"
    return f"FAILED: {problems}" if problems else "ok"
