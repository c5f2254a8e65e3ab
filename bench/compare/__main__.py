"""`python -m compare`: compares trunkline with other servers, and prints tables."""

import argparse
import signal
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from compare.load import LOAD
from compare.report import record_figures, report
from compare.run import Comparison, Scale
from compare.servers.echo import Echo
from compare.servers.gdnsd import Gdnsd, GdnsdStatic
from compare.servers.knot import Knot, KnotStatic
from compare.servers.server import NotServing, Server
from compare.servers.trunkline import Trunkline

KINDS: tuple[type[Server], ...] = (Echo, Trunkline, Gdnsd, GdnsdStatic, Knot, KnotStatic)
"""In the order in which they are measured in each round."""


def main() -> None:
    """Runs the comparison."""
    arguments = _arguments()
    if not LOAD.exists():
        sys.exit("the load generator is missing: run `cargo build --release` in bench/load")
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit(128 + number))  # so that the servers end too
    scale = Scale(arguments.names, arguments.rounds, arguments.seconds)
    kinds = [kind for kind in KINDS if kind in (Echo, Trunkline) or not arguments.alone]
    with tempfile.TemporaryDirectory(prefix="compare-") as folder:
        comparison = Comparison(scale, Path(folder), _logger(time.monotonic()))
        try:
            results = comparison.run(kinds, count=not arguments.no_count)
        except NotServing as error:
            sys.exit(str(error))
    print(f"\n{report(results)}")
    record_figures(results)
    (trunkline,) = (figures for figures in results.servers if figures.server == Trunkline.name)
    if any(truth.wrong or truth.silent or truth.unsafe for truth in trunkline.truth.values()):
        sys.exit("trunkline has wrong or missing answers, or unsafe scopes")
    if any(window.wrong for windows in trunkline.rounds.values() for window in windows):
        sys.exit("trunkline has wrong answers under load")


def _arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="compare", description=__doc__)
    parser.add_argument("--names", type=int, default=1_000, help="how many names each server serves")
    parser.add_argument("--rounds", type=int, default=5, help="how often every server is measured")
    parser.add_argument("--seconds", type=float, default=2.0, help="duration of a measurement")
    parser.add_argument("--alone", action="store_true", help="only trunkline and the echo")
    parser.add_argument("--no-count", action="store_true", help="do not count instructions, which takes minutes")
    return parser.parse_args()


def _logger(began: float) -> Callable[[str], None]:
    return lambda message: print(f"{time.monotonic() - began:7.1f} s  {message}", flush=True)


if __name__ == "__main__":
    main()
