"""Which Python the packages run, and that they refuse an upgrade without one."""

import re
import subprocess
import tomllib
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
NATIVE = ROOT / "packaging" / "native"


def put(program: Path, commands: str) -> None:
    program.parent.mkdir(parents=True, exist_ok=True)
    program.write_text(f"#!/bin/sh\n{commands}\n")
    program.chmod(0o755)


@pytest.mark.parametrize(("installed", "chosen"), [(["system"], "system"), (["system", "local"], "local"), ([], "")])
def test_the_admins_python_wins_over_the_systems(installed, chosen, tmp_path):
    for name in installed:
        put(tmp_path / name / "python3.15", f"echo {name}")
    script = (NATIVE / "python.sh").read_text().replace("/usr/lib/trunkline", str(tmp_path))
    done = subprocess.run(["sh", "-c", script], capture_output=True, text=True)
    assert done.stdout.strip() == chosen
    assert ("needs Python 3.15" in done.stderr) == (done.returncode == 1) == (not chosen)


def before_install(root: Path, action: str) -> subprocess.CompletedProcess[str]:
    """Runs the script as this user, for the system in that folder."""
    script = (NATIVE / "before-install.sh").read_text().replace("chroot --userspec=65534:65534 /", "")
    script = re.sub(r" (?=/(usr|home|root|run)/)", f" {root}", script)
    return subprocess.run(["sh", "-c", script, "preinst", action], capture_output=True, text=True)


@pytest.mark.parametrize(("action", "code"), [("install", 0), ("1", 0), ("abort-upgrade", 0), ("upgrade", 1), ("2", 1)])
def test_only_an_upgrade_is_refused_without_python(action, code, tmp_path):
    done = before_install(tmp_path, action)
    assert done.returncode == code
    assert ("needs Python 3.15" in done.stderr) == bool(code)


@pytest.mark.parametrize(
    ("folder", "commands", "code"),
    [("opt", "true", 0), ("opt", "false", 1), ("home/admin", "true", 1), ("root", "true", 1)],
)
def test_an_upgrade_needs_a_python_that_the_service_can_run(folder, commands, code, tmp_path):
    put(tmp_path / folder / "python", commands)
    (tmp_path / "usr/local/bin").mkdir(parents=True)
    (tmp_path / "usr/local/bin/python3.15").symlink_to(tmp_path / folder / "python")
    assert before_install(tmp_path, "upgrade").returncode == code


def test_the_packages_the_image_and_the_workflows_name_the_required_python():
    required = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["requires-python"].removeprefix(">=")
    files = [*NATIVE.glob("*.sh"), NATIVE / "nfpm.yaml", *ROOT.glob(".github/workflows/*"), ROOT / ".gitlab-ci.yml"]
    files += [ROOT / "packaging/container" / name for name in ("Containerfile", "build.sh")]
    named = {version for file in files for version in re.findall(r"(?i)python[ :=]?(3\.\d+)", file.read_text())}
    assert named == {required}
    assert (ROOT / ".python-version").read_text().strip() == required
