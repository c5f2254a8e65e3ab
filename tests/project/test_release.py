"""The versions of builds, their order for package managers, and `make release` in a small copy of the repository."""

import os
import shutil
import subprocess
import sys
import tarfile
import zipfile
from collections.abc import Callable
from itertools import pairwise
from pathlib import Path

import pytest
import yaml
from packaging.version import Version

from trunkline import __version__

pytestmark = pytest.mark.slow


ROOT = Path(__file__).parents[2]
CHART = "packaging/helm/trunkline/Chart.yaml"
FILES = [".gitattributes", "pyproject.toml", "src/trunkline/__init__.py", CHART]
FILES += ["packaging/commit.txt", "packaging/release.py", "packaging/versions.py"]
MANIFEST = "src/trunkline/lines/data/manifest.json"
CHANGELOG = "# Changelog\n\n## Unreleased\n\n- Something new.\n\n## 0.1.0 (2026-01-01)\n\n- Something old.\n"
ENVIRONMENT = {
    "PATH": os.environ["PATH"],
    "PYTHONDONTWRITEBYTECODE": "1",
    "TZ": "Asia/Shanghai",
    "GIT_COMMITTER_DATE": "2026-03-04T05:06:07Z",
    **{f"GIT_{who}_NAME": "Operator" for who in ("AUTHOR", "COMMITTER")},
    **{f"GIT_{who}_EMAIL": "operator@example.com" for who in ("AUTHOR", "COMMITTER")},
}


def run(folder: Path, *command: str | Path, **variables: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=folder, env=ENVIRONMENT | variables, capture_output=True, text=True)


def output(folder: Path, *command: str | Path, **variables: str) -> str:
    done = run(folder, *command, **variables)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def versions(folder: Path, *arguments: str | Path) -> str:
    return output(folder, sys.executable, "packaging/versions.py", *arguments)


def release(folder: Path, version: str) -> subprocess.CompletedProcess[str]:
    return run(folder, sys.executable, "packaging/release.py", version, MAKE="true")


def make_clone(folder: Path) -> Path:
    """A repository with the files that have the version, which is 0.2.0.dev0."""
    for name in FILES:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, folder / name)
    for name in ("pyproject.toml", "src/trunkline/__init__.py"):
        (folder / name).write_text((folder / name).read_text().replace(f'"{__version__}"', '"0.2.0.dev0"', 1))
    (folder / "packaging" / "commit.txt").write_text("$Format:%ct %H$\n")
    (folder / "CHANGELOG.md").write_text(CHANGELOG)
    (folder / MANIFEST).parent.mkdir(parents=True)
    (folder / MANIFEST).write_text('{"date": "2999-01-01"}')
    output(folder, "sh", "-c", "git init && git add . && git commit --message Begin")
    return folder


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    return make_clone(tmp_path / "clone")


def test_package_and_chart_have_the_version_of_the_project() -> None:
    assert f'\nversion = "{__version__}"' in (ROOT / "pyproject.toml").read_text()
    chart = yaml.safe_load((ROOT / CHART).read_text())
    assert chart["version"] == chart["appVersion"] == __version__.replace(".dev", "-dev.")


def test_a_build_has_time_and_commit_in_a_clone_and_in_an_archive(clone: Path) -> None:
    expected = f"0.2.0.dev20260304050607+g{output(clone, 'git', 'rev-parse', 'HEAD')[:8]}"
    assert versions(clone) == expected
    output(clone, "sh", "-c", "git archive --prefix=archive/ HEAD | tar --extract")
    assert versions(clone / "archive") == expected
    (clone / "CHANGELOG.md").write_text("")
    assert versions(clone) == f"{expected}.modified"


def test_a_copy_without_history_has_the_time_of_its_newest_module(clone: Path) -> None:
    shutil.rmtree(clone / ".git")
    os.utime(clone / "src/trunkline/__init__.py", (0, 1_800_000_000))
    assert versions(clone) == "0.2.0.dev20270115080000+unknown"


def test_pip_installs_a_wheel_with_the_version_of_the_build(clone: Path, tmp_path: Path) -> None:
    file = tmp_path / "trunkline-0.2.0.dev0-py3-none-any.whl"
    info = "trunkline-0.2.0.dev0.dist-info"
    with zipfile.ZipFile(file, "w") as wheel:
        wheel.writestr(f"{info}/RECORD", "")
        wheel.writestr(f"{info}/METADATA", "Metadata-Version: 2.4\nName: trunkline\nVersion: 0.2.0.dev0\n")
        wheel.writestr(f"{info}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        wheel.write(clone / "src/trunkline/__init__.py", "trunkline/__init__.py")
        wheel.writestr(f"{info}/sboms/crates.json", '"path+file:///home/builder/engine/xdp#trunkline-xdp"')
    stamped = versions(clone, "stamp", file)
    assert versions(clone, "stamp", stamped) == stamped  # a release has its version already
    output(tmp_path, sys.executable, "-m", "pip", "install", "--no-index", "--target", "site", stamped)
    show = "import importlib.metadata as m, trunkline; print(m.version('trunkline'), trunkline.__version__)"
    assert output(tmp_path / "site", sys.executable, "-c", show).split() == [versions(clone)] * 2
    (crates,) = tmp_path.glob("site/*/sboms/crates.json")
    assert crates.read_text() == '"path+file:///engine/xdp#trunkline-xdp"'


def test_a_source_distribution_keeps_the_version_of_its_build(clone: Path, tmp_path: Path) -> None:
    file = tmp_path / "trunkline-0.2.0.dev0.tar.gz"
    with tarfile.open(file, "w:gz") as archive:
        for name in FILES:
            archive.add(clone / name, f"trunkline-0.2.0.dev0/{name}")
    output(tmp_path, "tar", "--extract", "--file", versions(clone, "stamp", file))
    assert versions(tmp_path / f"trunkline-{versions(clone)}") == versions(clone)


@pytest.fixture(scope="module")
def history(tmp_path_factory: pytest.TempPathFactory) -> dict[str, list[str]]:
    """In each format: 0.1.0, two builds that are a second apart, the release, and the next build."""
    clone = make_clone(tmp_path_factory.mktemp("clone"))
    output(clone, "git", "commit", "--allow-empty", "--message=Next", GIT_COMMITTER_DATE="2026-03-04T05:06:08Z")
    assert release(clone, "0.2.0").returncode == 0
    expected = {form: ["0.1.0"] for form in ("python", "native", "helm")}
    for commit in output(clone, "git", "rev-list", "--reverse", "HEAD").split():
        output(clone, "git", "checkout", commit)
        for form, earlier in expected.items():
            earlier.append(versions(clone, form))
    return expected


def pip_upgrades(old: str, new: str, folder: Path) -> bool:
    return Version(old) < Version(new)


def dpkg_upgrades(old: str, new: str, folder: Path) -> bool:
    return run(folder, "dpkg", "--compare-versions", f"{old}-1", "lt", f"{new}-1").returncode == 0


def rpm_upgrades(old: str, new: str, folder: Path) -> bool:
    return output(folder, "rpm", "--eval", f'%{{lua: print(rpm.vercmp("{old}-1", "{new}-1"))}}') == "-1"


def helm_upgrades(old: str, new: str, folder: Path) -> bool:
    (folder / "templates").mkdir(exist_ok=True)
    (folder / "Chart.yaml").write_text(f"apiVersion: v2\nname: order\nversion: {new}\n")
    (folder / "templates" / "order.yaml").write_text(f'order: {{{{ (semver "{old}").Compare (semver "{new}") }}}}')
    return output(folder, "helm", "template", ".", HOME=str(folder)).endswith("order: -1")


@pytest.mark.parametrize(
    ("program", "form", "upgrades"),
    [
        (sys.executable, "python", pip_upgrades),
        ("dpkg", "native", dpkg_upgrades),
        ("rpm", "native", rpm_upgrades),
        ("helm", "helm", helm_upgrades),
    ],
    ids=["pip", "dpkg", "rpm", "helm"],
)
def test_each_version_is_an_upgrade_of_the_one_before(
    history: dict[str, list[str]], tmp_path: Path, program: str, form: str, upgrades: Callable[[str, str, Path], bool]
) -> None:
    if not shutil.which(program):
        pytest.skip(f"{program} is not installed")
    assert len(history[form]) == 5
    assert [pair for pair in pairwise(history[form]) if not upgrades(*pair, tmp_path)] == []
    assert not upgrades(history[form][1], "0.1.0", tmp_path)


def test_a_release_is_tagged_with_its_notes_and_followed_by_the_next_version(clone: Path) -> None:
    assert release(clone, "0.3.0").returncode == 0
    assert output(clone, "git", "tag", "--list", "--format=%(contents)") == "trunkline 0.3.0\n\n- Something new."
    assert versions(clone).startswith("0.3.1.dev2026")
    assert "## Unreleased\n\n## 0.3.0 (" in (clone / "CHANGELOG.md").read_text()
    output(clone, "git", "checkout", "v0.3.0")
    assert versions(clone) == yaml.safe_load((clone / CHART).read_text())["appVersion"] == "0.3.0"
    assert '__version__ = "0.3.0"' in (clone / "src/trunkline/__init__.py").read_text()
    assert output(clone, sys.executable, "packaging/release.py", "--notes") == "- Something new."


def test_long_notes_are_released_with_their_subheadings(clone: Path) -> None:
    notes = "### Before you upgrade\n\n" + "\n".join(f"- Step {number}." for number in range(50))
    (clone / "CHANGELOG.md").write_text(CHANGELOG.replace("- Something new.", notes))
    output(clone, "git", "commit", "--all", "--message=Write the notes")
    assert release(clone, "0.2.0").returncode == 0
    assert output(clone, "git", "tag", "--list", "--format=%(contents)") == f"trunkline 0.2.0\n\n{notes}"


@pytest.mark.parametrize(
    ("version", "preparation", "message"),
    [
        ("", "", "three numbers"),
        ("0.1.9", "", "choose 0.2.0 or higher"),
        ("0.2.0", "git tag v0.2.0", "the tag v0.2.0 exists"),
        ("0.2.0", "echo >> CHANGELOG.md", "not committed"),
        ("0.2.0", "sed -i /new/d CHANGELOG.md && git commit -am Empty", "has no notes"),
        ("0.2.0", f"sed -i s/2999/2020/ {MANIFEST} && git commit -am Old", "run make line-table"),
        ("0.2.0", "echo dist: > ../Makefile", "the audit failed"),
        ("0.2.0", "echo audit: > ../Makefile", "the build failed"),
    ],
)
def test_a_release_that_fails_changes_nothing(clone: Path, version: str, preparation: str, message: str) -> None:
    output(clone, "sh", "-c", preparation)
    state = "sh", "-c", "git show-ref --head && git diff HEAD"
    before = output(clone, *state)
    done = run(clone, sys.executable, "packaging/release.py", version, MAKEFILES="../Makefile")
    assert (done.returncode, output(clone, *state)) == (1, before)
    assert message in done.stderr
