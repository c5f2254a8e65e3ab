"""Runs the benchmarks of the page Performance, saves their figures, and writes the page. Needs an idle machine."""

import argparse
import sys
import time

from benchmarks import ROOT

from performance.outages import adopt_new_runs
from performance.pages import pages
from performance.runs import PARTS, load_runs, machine, measure, save_runs

NO_PART = "none"


def main() -> None:
    """Measures the parts, and writes the pages from all saved figures."""
    parser = argparse.ArgumentParser(prog="performance", description=__doc__)
    parser.add_argument("--only", nargs="+", choices=[*PARTS, NO_PART], help="keep the saved figures of other parts")
    options = parser.parse_args()
    names = [name for name in options.only or PARTS if name != NO_PART]
    runs = {name: run for name, run in load_runs().items() if options.only or PARTS[name].files}
    comparable = {name for name, part in PARTS.items() if not part.has_own_machine}
    kept_runs = [run for name, run in runs.items() if name in comparable and name not in names]
    if comparable.intersection(names) and any(run.machine != machine() for run in kept_runs):
        sys.exit("the saved figures are from another machine; measure all parts, without ONLY")
    for position, name in enumerate(names):
        if absent := [file for file in PARTS[name].files if not (ROOT / file).exists()]:
            print(f"NOT MEASURED: {name} keeps its saved figures, because it needs {' and '.join(absent)}")
            continue
        began = time.monotonic()
        try:
            runs[name] = measure(PARTS[name])
        except SystemExit as failure:
            remaining = " ".join(names[position:])
            sys.exit(f'the part {name} failed ({failure.code}); continue with: make performance ONLY="{remaining}"')
        save_runs(runs)
        print(f"{name}: measured in {time.monotonic() - began:.0f} s\n", flush=True)
    missing = [name for name in PARTS if name not in runs]
    if missing:
        sys.exit(f'the page needs more figures; continue with: make performance ONLY="{" ".join(missing)}"')
    adopt_new_runs()
    for path, text in pages(runs).items():
        path.write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
