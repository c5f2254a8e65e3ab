"""What each patch of a library gains (decision 20): trunkline as it is, against a copy that lacks this patch.

Both take turns. CPU time and peak memory are medians. On a busy machine, CPU time varies by more than most patches
gain: `--instructions` then gives figures that do not depend on the load.
"""

import argparse
import compileall
import shutil
import statistics
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from changes.zone_file import apply_seconds, zone_text
from scale.sizing import Size, apply_size, new_node
from support.node import TRUNKLINE, cpu_of_ended_children

import trunkline
from startup.command_time import TUTORIAL, count_instructions

PACKAGE = Path(trunkline.__file__).parent
OWN_POOLS = Size(names=10_000, pools=10_000, interval=0)

Command = Sequence[str]
"""The words that run `trunkline`."""
Figures = dict[str, float]
"""By their unit."""


def status(command: Command) -> Figures:
    """`trunkline status` at a node with the tutorial."""
    with new_node(TRUNKLINE) as node:
        node.run("apply", str(TUTORIAL))
        node.command = command
        cpu_before = cpu_of_ended_children()
        node.run("status")
        return {"ms": (cpu_of_ended_children() - cpu_before) * 1000}


def start(command: Command) -> Figures:
    """The start of an empty node."""
    with new_node(command) as node:
        return {"ms": node.worked() * 1000, "MiB": node.memory("VmHWM")}


def own_pools(command: Command) -> Figures:
    """A node that is given 10,000 names, each with its own pool."""
    with new_node(command) as node:
        apply_size(node, OWN_POOLS, port=9)
        return {"ms": node.worked() * 1000, "MiB": node.memory("VmHWM")}


def zone_file(command: Command) -> Figures:
    """The `apply` of a zone file with 20,000 records."""
    return {"ms": apply_seconds(command, zone_text(20_000)) * 1000}


class Patch(NamedTuple):
    """Replacing `text` in `file` switches the patch off. `case` is where it matters most."""

    case: Callable[[Command], Figures]
    file: str
    text: str
    replacement: str = "pass"


PATCHES = {
    "plain-values": Patch(status, "cli/plain_values.py", "parameter.get_runtime_param = PlainValues"),
    "httpx-main": Patch(status, "__main__.py", 'sys.modules.setdefault("httpx._main", None)'),
    "rich": Patch(start, "serve/process.py", 'import_lean("structlog", "uvicorn")'),
    "defer-build": Patch(start, "serve/process.py", 'BaseModel.model_config["defer_build"] = True'),
    "late-routes": Patch(
        start, "api/router.py", 'extra.get("x-teams", False)', 'extra.get("x-teams", False); self.app'
    ),
    "compact": Patch(own_pools, "documents/document.py", "make_compact(self)", "return self"),
    "plain-records": Patch(
        zone_file,
        "documents/zones/plain.py",
        "_IPV6_GROUPS = 8",
        '_IPV6_GROUPS = 8; _IPV4 = _IPV6 = _NAME = _STRING = re.compile("(?!)")',
    ),
}


def main() -> None:
    """Prints a line for each patch and unit."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=PATCHES, default=PATCHES)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--instructions", action="store_true", help="count them once, instead of measuring CPU time")
    options = parser.parse_args()
    print(f"{'patch':14}{'case':11}{'with':>8}{'without':>9}")
    for name in options.only:
        patch = PATCHES[name]
        if options.instructions and patch.case in (own_pools, zone_file):
            continue  # under valgrind the request would time out
        with _copy(None) as patched, _copy(patch) as plain:
            commands = patched, plain
            if options.instructions:
                figures = [_instructions(patch, command) for command in commands]
            else:
                figures = _medians(patch, commands, options.rounds)
        with_patch, without_patch = figures
        for unit, figure in with_patch.items():
            print(f"{name:14}{patch.case.__name__:11}{figure:8.0f}{without_patch[unit]:9.0f}  {unit}", flush=True)


@contextmanager
def _copy(switched_off: Patch | None) -> Iterator[Command]:
    """The command that runs a temporary copy of trunkline, whose byte code is cached."""
    with tempfile.TemporaryDirectory() as folder:
        package = shutil.copytree(PACKAGE, Path(folder) / "trunkline")
        if switched_off:
            (package / switched_off.file).write_text(source_without(switched_off))
        compileall.compile_dir(package, quiet=1)
        yield ("env", f"PYTHONPATH={folder}", "PYTHONHASHSEED=0", *TRUNKLINE)


def source_without(patch: Patch) -> str:
    """The text of the patch's file, with the patch switched off."""
    source = (PACKAGE / patch.file).read_text()
    if source.count(patch.text) != 1:
        sys.exit(f"{patch.file} should contain this once: {patch.text}")
    return source.replace(patch.text, patch.replacement)


def _medians(patch: Patch, commands: Sequence[Command], rounds: int) -> list[Figures]:
    """The figures of each command."""
    results = [[patch.case(command) for command in commands] for _ in range(rounds)]
    runs_by_command = zip(*results, strict=True)
    return [{unit: statistics.median(run[unit] for run in runs) for unit in runs[0]} for runs in runs_by_command]


def _instructions(patch: Patch, command: Command) -> Figures:
    """The instructions of the whole process, until it has ended."""
    return {"million instructions": count_instructions(lambda valgrind: patch.case([*valgrind, *command]))}


if __name__ == "__main__":
    main()
