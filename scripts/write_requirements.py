"""Writes the lists of Python packages in packaging/, with hashes, from pyproject.toml. `make requirements` runs it.

They are valid for every processor and every version of Python that trunkline supports. They name no index, so they work
behind any mirror. A version that a list has stays while pyproject.toml permits it; with `--upgrade` all are the newest.
"""

import re
import subprocess
import sys
import tomllib
from pathlib import Path

ROOT = Path(__file__).parent.parent
COMPLETE = ROOT / "packaging" / "requirements.txt"
NODE = ROOT / "packaging" / "requirements-node.txt"

CONSOLE_AND_ALERTS = {"apprise", "nicegui", "requests"}
"""The dependencies that a node without console and alerts never imports."""


def name_of(requirement: str) -> str:
    """The package of a requirement such as `httpx>=0.28,<1`."""
    return re.split(r"[^\w.-]", requirement, maxsplit=1)[0]


def write(path: Path, subject: str, requirements: list[str], options: list[str]) -> None:
    """Writes one version of each package that the requirements need, with the hashes of all its files."""
    command = [sys.executable, "-m", "uv", "pip", "compile", "-", "--universal", "--generate-hashes"]
    command += ["--no-header", "--no-annotate", "--quiet", "--output-file", str(path), *options]
    subprocess.run(command, input="\n".join(requirements), text=True, check=True)
    path.write_text(f"# {subject}, written by `make requirements` from pyproject.toml.\n{path.read_text()}")


def main(options: list[str]) -> None:
    """The options are passed to `uv pip compile`."""
    pyproject = tomllib.loads((ROOT / "pyproject.toml").read_text())
    python = pyproject["project"]["requires-python"].removeprefix(">=")
    options = [*options, "--python-version", python]
    needed: list[str] = pyproject["project"]["dependencies"]
    write(COMPLETE, "All packages that trunkline needs", needed, options)

    same_versions = [*options, "--constraints", str(COMPLETE)]
    node = [requirement for requirement in needed if name_of(requirement) not in CONSOLE_AND_ALERTS]
    write(NODE, "The packages that a node without console and alerts needs", node, same_versions)

    for group, tools in pyproject["dependency-groups"].items():
        shares_environment = group == "dev"
        path = ROOT / "packaging" / f"{group}-tools.txt"
        write(path, f"The tools of the group {group}", tools, same_versions if shares_environment else options)


if __name__ == "__main__":
    main(sys.argv[1:])
