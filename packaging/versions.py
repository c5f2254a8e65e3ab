"""The version of a build: `python versions.py [FORMAT [VERSION]]` prints it, `python versions.py stamp FILE ...` writes
it into wheels and source archives.

Between releases the source has a version such as 0.2.0.dev0. A build of it gets the time (UTC) and the name of its
commit, so that package managers take a newer build as an upgrade, and the release as newer than all of them:

    python    0.2.0.dev20261222214222+gb46a6fc3
    native    0.2.0~dev20261222214222+gb46a6fc3     Debian and RPM
    helm      0.2.0-dev.20261222214222.gb46a6fc3    also a valid label and image tag, which a plus sign is not
"""

import base64
import hashlib
import io
import re
import subprocess
import sys
import tarfile
import time
import tomllib
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
UNRELEASED = ".dev0"

VERSION_LINE = re.compile(r'^(Version: |version = "|__version__ = "|version: |appVersion: ")[^"\n]+', re.MULTILINE)
"""In the metadata of a Python package, pyproject.toml, `__init__.py` and Chart.yaml."""

BUILD_FOLDER = re.compile(rb'(?<=path\+file://)[^"#]*(?=/engine[/#])')
"""In a wheel's list of crates. It is removed, because it says only where the wheel was built."""


def source_version(root: Path = ROOT) -> str:
    """The version in pyproject.toml."""
    return str(tomllib.loads((root / "pyproject.toml").read_text(encoding="utf-8"))["project"]["version"])


def build_version(root: Path = ROOT) -> str:
    """The version of a build of this source, as Python writes it."""
    version = source_version(root)
    if not version.endswith(UNRELEASED):
        return version
    seconds, name = _commit(root)
    return f"{version.removesuffix(UNRELEASED)}.dev{time.strftime('%Y%m%d%H%M%S', time.gmtime(seconds))}+{name}"


def _commit(root: Path) -> tuple[float, str]:
    """The time and name of the commit: from git, or from the file that `git archive` fills in. A copy that has neither
    gets the time of its newest module."""
    # The folder may belong to another user, as when root installs from a user's clone; its code runs here anyway.
    git = ["git", "-c", f"safe.directory={root}", "--no-optional-locks", "-C", str(root)]
    time_and_hash = (root / "packaging" / "commit.txt").read_text()
    changes = ""
    if (root / ".git").exists():
        try:
            time_and_hash = subprocess.check_output(
                [*git, "log", "-1", "--no-show-signature", "--format=%ct %H"], text=True
            )
            changes = subprocess.check_output([*git, "status", "--porcelain", "--untracked-files=no"], text=True)
        except (OSError, subprocess.CalledProcessError) as error:
            print(f"the version has no commit: {error}", file=sys.stderr)
    if commit := re.match(r"(\d+) ([0-9a-f]{8})", time_and_hash):
        return int(commit[1]), f"g{commit[2]}{'.modified' if changes else ''}"
    return max(file.stat().st_mtime for file in (root / "src").rglob("*.py")), "unknown"


def spelled(version: str, form: str) -> str:
    """A version of Python in one of the three formats."""
    native = version.replace(".dev", "~dev")
    helm = version.replace(".dev", "-dev.").replace("+", ".")
    return {"python": version, "native": native, "helm": helm}[form]


def with_version(text: str, version: str) -> str:
    """The text of a file with another version in it."""
    return VERSION_LINE.sub(rf"\g<1>{version}", text)


def stamp(file: Path, version: str) -> Path:
    """Replaces a wheel or source archive with one of this version, and returns the new file."""
    old = file.name.removesuffix(".tar.gz").split("-")[1]
    if old == version and file.suffix != ".whl":
        return file
    target = file.with_name(file.name.replace(old, version))
    draft = file.with_name("draft")
    (_stamp_wheel if file.suffix == ".whl" else _stamp_source)(file, draft, old, version)
    file.unlink()
    return draft.replace(target)


def _stamp_wheel(file: Path, target: Path, old: str, version: str) -> None:
    info = f"trunkline-{version}.dist-info"
    record = ""
    with zipfile.ZipFile(file) as source, zipfile.ZipFile(target, "w") as wheel:
        for entry in sorted(source.infolist(), key=lambda entry: entry.filename.endswith("/RECORD")):
            data = source.read(entry)
            entry.filename = entry.filename.replace(f"trunkline-{old}.dist-info", info)
            if entry.filename in (f"{info}/METADATA", "trunkline/__init__.py"):
                data = with_version(data.decode(), version).encode()
            elif entry.filename.startswith(f"{info}/sboms/"):
                data = BUILD_FOLDER.sub(b"", data)
            elif entry.filename == f"{info}/RECORD":
                data = f"{record}{entry.filename},,\n".encode()
            digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
            record += f"{entry.filename},sha256={digest},{len(data)}\n"
            wheel.writestr(entry, data)


def _stamp_source(file: Path, target: Path, old: str, version: str) -> None:
    with tarfile.open(file) as source, tarfile.open(target, "w:gz") as archive:
        for entry in source.getmembers():
            content = source.extractfile(entry)
            data = content.read() if content else b""
            if entry.name.partition("/")[2] in ("PKG-INFO", "pyproject.toml", "src/trunkline/__init__.py"):
                data = with_version(data.decode(), version).encode()
            entry.name = entry.name.replace(old, version, 1)
            entry.size = len(data)
            entry.pax_headers = {}
            archive.addfile(entry, io.BytesIO(data))


if __name__ == "__main__":
    command, *arguments = sys.argv[1:] or ["python"]
    if command == "stamp":
        for name in arguments:
            print(stamp(Path(name), build_version()))
    else:
        print(spelled(arguments[0] if arguments else build_version(), command))
