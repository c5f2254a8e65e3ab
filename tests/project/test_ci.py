"""`.ci/run` runs its stages and reports each failure, and the public workflows run all of them."""

import os
import re
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import pytest
import yaml

ROOT = Path(__file__).parents[2]
SCRIPT = ROOT / ".ci" / "run"
STAGES = set(re.findall(r"^stage_([a-z-]+)\(\)", SCRIPT.read_text(), re.MULTILINE)) - {"install"}
FULL_RUN = {"check", "demo", "cluster-faults", "quick-tests", "slow-tests", "carriers", "outages", "faults", "packages"}
SCHEDULED = {"audit", "coverage"}

STAND_INS = {
    "make": 'echo "make $*"; for target; do [ "$target" != "$FAILING" ] || { echo broken >&2; exit 2; }; done',
    "id": "echo 1000",  # an ordinary user, for whom nothing is installed
    "cargo": "true",
    "mmdebstrap": "true",
}


class Result(NamedTuple):
    exit_code: int
    stages: dict[str, str]
    """The result of each stage that the summary has a time for."""
    targets: set[str]
    """The arguments of all calls of make."""
    repeated: str = ""
    """The output of failed stages that precedes the summary."""


Run = Callable[..., Result]


@pytest.fixture
def run(tmp_path: Path) -> Run:
    """Runs the script with a `make` that does nothing, and fails for the target `failing`."""
    for name, commands in STAND_INS.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{commands}\n")
        (tmp_path / name).chmod(0o755)

    def run_stages(*stages: str, failing: str = "", osv: str = "http://127.0.0.1:9", script: Path = SCRIPT) -> Result:
        environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "FAILING": failing, "OSV": osv}
        done = subprocess.run([script, *stages], env=environment, capture_output=True, text=True)
        log, _, summary = done.stdout.partition("==== times")
        results = dict(re.findall(r"^(\S+) +\d+:\d\d +\d+:\d\d  (\w+)$", summary, re.MULTILINE))
        targets = " ".join(re.findall(r"^make (.*)", log, re.MULTILINE)).split()
        repeated = log.partition("==== end of the failed stage ")[2]
        return Result(done.returncode, results, set(targets), repeated)

    return run_stages


def test_a_full_run_has_all_tests_and_all_runs_with_faults(run: Run) -> None:
    result = run()
    assert result.exit_code == 0
    assert result.stages == dict.fromkeys({"install", *FULL_RUN}, "passed")
    assert result.targets >= {"check", "demo", "cluster-faults", "test-all", "test-carriers", "faults", "test-packages"}


@pytest.mark.slow_cases
@pytest.mark.parametrize("stage", sorted(STAGES))
def test_a_stage_runs_alone_with_targets_that_exist(run: Run, stage: str) -> None:
    result = run(stage)
    assert (result.exit_code, result.stages) == (0, {"install": "passed", stage: "passed"})
    targets = {target for target in result.targets if re.fullmatch(r"[a-z][a-z-]*", target)}
    assert targets <= set(re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text(), re.MULTILINE))


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("target", "stage"),
    [("check", "check"), ("demo", "demo"), ("test", "quick-tests"), ("test-packages", "packages")],
)
def test_a_failed_stage_fails_the_run_and_the_others_still_run(run: Run, target: str, stage: str) -> None:
    result = run(failing=target)
    assert result.exit_code == 1
    assert result.stages == dict.fromkeys({"install", *FULL_RUN}, "passed") | {stage: "FAILED"}


@pytest.mark.slow
def test_the_last_lines_of_a_failed_stage_are_repeated_at_the_end(run: Run) -> None:
    assert run(failing="demo").repeated == "demo\nmake demo\nbroken\n"
    assert run().repeated == ""


@pytest.mark.parametrize("was_installed", [False, True])
def test_only_an_engine_that_the_run_has_built_is_built_again_later(run, tmp_path, was_installed):
    script = tmp_path / ".ci" / "run"
    script.parent.mkdir()
    script.symlink_to(SCRIPT)
    stamp = tmp_path / ".venv" / ".installed"
    stamp.parent.mkdir()
    if was_installed:
        stamp.touch()
    (tmp_path / "make").write_text("#!/bin/sh\ntest -e .venv/.installed || touch .venv/.installed\n")
    assert run("demo", script=script).exit_code == 0
    assert stamp.exists() == was_installed


def test_no_stage_runs_after_a_failed_installation(run: Run) -> None:
    result = run(failing="install")
    assert (result.exit_code, result.stages) == (1, {"install": "FAILED"})


def test_a_stage_that_cannot_run_is_reported_as_skipped(run: Run) -> None:
    result = run("audit", osv="")
    assert (result.exit_code, result.stages["audit"]) == (0, "skipped")


def test_an_unknown_stage_is_refused_before_any_other_runs(run: Run) -> None:
    assert run("demo", "dmeo") == Result(2, {}, set())


def test_both_workflows_run_every_stage() -> None:
    github = yaml.safe_load((ROOT / ".github" / "workflows" / "test.yml").read_text())["jobs"]
    gitlab = yaml.safe_load((ROOT / ".gitlab-ci.yml").read_text())
    assert set(github["stage"]["strategy"]["matrix"]["stage"]) == STAGES - SCHEDULED
    assert {*gitlab["ci"]["parallel"]["matrix"][0]["STAGE"], "site"} == STAGES - SCHEDULED
    assert gitlab["site"]["script"] == [".ci/run site"]
    assert gitlab[".tests"]["image"] == github["stage"]["container"]["image"]
    weekly = yaml.safe_load((ROOT / ".github" / "workflows" / "newest.yml").read_text())["jobs"]
    assert set(weekly["stage"]["strategy"]["matrix"]["stage"]) == SCHEDULED
    assert set(gitlab["scheduled"]["parallel"]["matrix"][0]["STAGE"]) == SCHEDULED


@pytest.mark.parametrize("workflow", [".github/workflows/release.yml", ".gitlab-ci.yml"])
def test_a_release_is_built_with_the_tested_rust_and_no_new_advisory_stops_it(workflow: str) -> None:
    text = (ROOT / workflow).read_text()
    tested = re.findall(r"image: (\S+)", (ROOT / ".github/workflows/test.yml").read_text())
    assert set(re.findall(r"image: (\S+)", text)) == set(tested)
    assert re.findall(r"make (audit|dist)", text) == ["dist"]


def test_make_lists_each_described_target_in_one_short_line() -> None:
    listing = subprocess.check_output(["make", "--no-print-directory", "help"], cwd=ROOT, text=True)
    described = re.findall(r"^([\w-]+):.* ## ", (ROOT / "Makefile").read_text(), re.MULTILINE)
    assert re.findall(r"^  (\S+)", listing, re.MULTILINE) == described
    assert [line for line in listing.splitlines() if len(line) > 100] == []
