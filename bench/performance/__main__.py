"""Runs the benchmarks of the page Performance, saves their figures, and writes the page. Needs an idle machine."""

import argparse
import sys
import time

from benchmarks import ROOT

from performance.pages import pages
from performance.runs import PARTS, load_runs, measure, run_of, save_runs

NO_PART = "none"


def main() -> None:
    """Measures the parts, and writes the pages from all saved figures."""
    parser = argparse.ArgumentParser(prog="performance", description=__doc__)
    parser.add_argument("--only", nargs="+", choices=[*PARTS, NO_PART], help="keep the saved figures of other parts")
    options = parser.parse_args()
    names = [name for name in options.only or PARTS if name != NO_PART]
    if absent := [file for name in names for file in PARTS[name].files if not (ROOT / file).exists()]:
        sys.exit(f"a benchmark needs {' and '.join(absent)}: bench/README.md describes them")
    runs = load_runs()
    if names:
        present = run_of("", {})
        runs = {name: run for name, run in runs.items() if run.conditions == present.conditions}
    for position, name in enumerate(names):
        began = time.monotonic()
        try:
            runs[name] = measure(PARTS[name])
        except SystemExit as failure:
            remaining = " ".join(names[position:])
            sys.exit(f'the part {name} failed ({failure.code}); continue with: make performance ONLY="{remaining}"')
        save_runs(runs)
        print(f"{name}: measured in {time.monotonic() - began:.0f} s\n", flush=True)
    if missing := [name for name in PARTS if name not in runs]:
        sys.exit(
            "all figures must be from one build and one machine; "
            f'continue with: make performance ONLY="{" ".join(missing)}"'
        )
    for path, text in pages(runs).items():
        path.write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
