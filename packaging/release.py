"""Makes a release in this clone, and uploads nothing: `python release.py VERSION`.

Audits the dependencies, commits the version, builds dist/, tags the commit with the notes from the changelog, and
commits the version of the builds that follow. `python release.py --notes` prints the notes of the version in the
source.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from datetime import UTC, date, datetime

from versions import ROOT, UNRELEASED, source_version, spelled, with_version

VERSION_FILES = {
    "pyproject.toml": "python",
    "src/trunkline/__init__.py": "python",
    "packaging/helm/trunkline/Chart.yaml": "helm",
}
"""The files that have the version, with its format."""

CHANGELOG = ROOT / "CHANGELOG.md"
NEXT = "Unreleased"

LINE_MANIFEST = ROOT / "src/trunkline/lines/data/manifest.json"
MAX_LINE_DATA_DAYS = 180
"""`trunkline doctor` calls line data old after a year, and a release is installed for many months."""


def git(*arguments: str) -> str:
    """The output of a command; exits if it fails."""
    done = subprocess.run(["git", *arguments], cwd=ROOT, stdout=subprocess.PIPE, text=True)
    if done.returncode:
        raise SystemExit(f"git {arguments[0]} failed")
    return done.stdout.strip()


def make(target: str, step: str) -> None:
    """Exits if the target fails."""
    if subprocess.run([os.environ.get("MAKE", "make"), target], cwd=ROOT).returncode:
        raise SystemExit(f"{step} failed: nothing is committed or tagged")


def notes(title: str) -> str:
    """The text of the section of the changelog whose heading begins with this word; empty if there is none."""
    section = re.search(rf"^## {re.escape(title)}(?: [^\n]*)?\n(.*?)(?=^## |\Z)", CHANGELOG.read_text(), re.M | re.S)
    return section[1].strip() if section else ""


def check(version: str) -> None:
    """Exits with the reason if this release cannot be made."""
    if not re.fullmatch(r"(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}", version):
        raise SystemExit("name the version with three numbers: make release VERSION=1.2.3")
    lowest = source_version().removesuffix(UNRELEASED)
    if _numbers(version) < _numbers(lowest):
        raise SystemExit(f"{version} would not be an upgrade of the present builds: choose {lowest} or higher")
    if git("tag", "--list", f"v{version}"):
        raise SystemExit(f"the tag v{version} exists: choose a higher version")
    if git("status", "--porcelain"):
        raise SystemExit("there are changes that are not committed: see git status")
    if not notes(NEXT):
        raise SystemExit(f"CHANGELOG.md has no notes under '## {NEXT}'")
    oldest = date.fromisoformat(json.loads(LINE_MANIFEST.read_text())["date"])
    if (date.today() - oldest).days > MAX_LINE_DATA_DAYS:
        raise SystemExit(f"the line table has data of {oldest}: run make line-table and the tests, and commit it")


def _numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


def commit(version: str, heading: tuple[str, str], message: str) -> None:
    """Commits a version, and the replacement of a heading in the changelog."""
    for name, form in VERSION_FILES.items():
        (ROOT / name).write_text(with_version((ROOT / name).read_text(), spelled(version, form)))
    CHANGELOG.write_text(re.sub(*heading, CHANGELOG.read_text(), count=1, flags=re.M))
    git("commit", "--quiet", "--message", message, CHANGELOG.name, *VERSION_FILES)


def release(version: str) -> None:
    """If a step fails, the clone is as before, without dist/."""
    check(version)
    make("audit", "the audit")
    start = git("rev-parse", "HEAD")
    tag = f"v{version}"
    (major, minor, patch) = _numbers(version)
    following = f"{major}.{minor}.{patch + 1}{UNRELEASED}"
    shutil.rmtree(ROOT / "dist", ignore_errors=True)
    try:
        commit(version, (rf"^## {NEXT}.*", f"## {version} ({datetime.now(UTC):%F})"), f"Release {version}")
        make("dist", "the build")
        commit(following, ("^## ", f"## {NEXT}\n\n## "), f"Begin the work after {version}")
        git(
            "tag", "--annotate", "--cleanup=whitespace", f"--message=trunkline {version}\n\n{notes(version)}", tag, "@~"
        )
    except BaseException:
        git("reset", "--quiet", "--soft", start)
        git("checkout", "--quiet", start, "--", CHANGELOG.name, *VERSION_FILES)
        shutil.rmtree(ROOT / "dist", ignore_errors=True)
        raise
    print(f"\n{tag} is tagged, and its files are in dist/. Publish it with: git push --atomic origin HEAD {tag}")


if __name__ == "__main__":
    if sys.argv[1:] == ["--notes"]:
        print(notes(source_version()) or notes(NEXT))
    else:
        release("".join(sys.argv[1:2]))
