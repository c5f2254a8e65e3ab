"""`make qualify`, with small checks in a repository of their own."""

import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.qualification.run import FOLDER, qualify

pytestmark = pytest.mark.skipif(not shutil.which("git"), reason="needs git")

MAKEFILE = "first second:\n\t@echo $@ >>build/ran\n\t@$(SCRIPT)\n"
PARTS = {"first": "first", "second": "second"}


def commit():
    settings = "-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false"
    subprocess.run(f"git init -q && git add . && git {settings} commit -qm test --allow-empty", shell=True, check=True)


def part_with(script):
    return {"first": f"first SCRIPT={shlex.quote(script)}"}


def ran():
    return Path("build/ran").read_text().split()


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("Makefile").write_text(MAKEFILE)
    Path(".gitignore").write_text("build\n")
    commit()


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("script", "verdict"),
    [
        ("echo 3 passed in 1.0s", "passed"),
        ("test -z '$(SHORT)'", "passed"),
        ("false", "FAILED"),
        ("echo NOT TESTED: the image; echo done", "INCOMPLETE"),
        ("echo 3 passed, 1 skipped in 1.0s", "INCOMPLETE"),
        ("echo 1 failed, 1 skipped in 1.0s; false", "FAILED"),
        ("echo NOT JUDGED: 1 run; false", "INCOMPLETE"),
        ("echo NOT JUDGED: 1 run; echo 1 run failed; false", "FAILED"),
    ],
)
def test_a_part_passes_only_if_all_of_it_ran(script, verdict, capsys, monkeypatch):
    monkeypatch.setenv("SHORT", "1")
    assert (qualify(part_with(script), []) == 0) == (verdict == "passed")
    assert capsys.readouterr().out.splitlines()[-2].split()[:2] == ["first", verdict]


def test_it_continues_with_the_parts_that_have_no_result():
    assert qualify(PARTS, ["s*"]) == 0
    (FOLDER / "first.json").touch()
    assert qualify(PARTS, []) == 0
    assert ran() == ["second", "first"]


def test_a_failure_stops_no_other_part_and_stays_until_it_is_repeated():
    assert qualify(PARTS | part_with("false"), []) == 1
    assert qualify(PARTS, []) == 1
    assert qualify(PARTS, ["first", "--again"]) == 0
    assert ran() == ["first", "second", "first"]


def test_results_of_another_commit_do_not_count():
    assert qualify(PARTS, []) == 0
    commit()
    assert qualify(PARTS, ["--minutes", "0"]) == 1
    assert qualify(PARTS, []) == 0


def test_a_changed_checkout_gets_no_result():
    for parts in (part_with("touch new"), PARTS):
        with pytest.raises(SystemExit, match="the checkout has changed"):
            qualify(parts, [])
    assert ran() == ["first"]
    assert not (FOLDER / "first.json").exists()


def test_an_unknown_part_is_refused_with_the_known_ones():
    with pytest.raises(SystemExit, match="no part third; choose from: first second"):
        qualify(PARTS, ["third"])


@pytest.mark.slow
def test_it_refuses_to_start_under_nohup():
    root = Path(__file__).parents[2]
    command = ["nohup", sys.executable, "-m", "tests.qualification", "--minutes", "0"]
    environment = os.environ | {"PYTHONPATH": "examples/carriers:bench"}
    ended = subprocess.run(command, cwd=root, env=environment, capture_output=True, text=True, check=False)
    assert ended.returncode == 1
    assert "SIGHUP is ignored" in ended.stderr
