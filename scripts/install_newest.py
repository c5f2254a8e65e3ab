"""Installs the newest versions of trunkline's dependencies, whatever the bounds in pyproject.toml.

It changes the environment of the Python that runs it. pip reports the bounds that are exceeded, but succeeds.
"""

import subprocess
import sys
import tomllib

from write_requirements import ROOT, name_of


def main() -> None:
    """Upgrades the dependencies, and all that they need."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    names = map(name_of, project["dependencies"])
    upgrade = [sys.executable, "-m", "pip", "install", "--upgrade", "--upgrade-strategy", "eager"]
    sys.exit(subprocess.call([*upgrade, *names]))


if __name__ == "__main__":
    main()
