"""If a provider delegates only parts of a hosted zone, `doctor` advises zones with those names, which BIND accepts."""

import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from tests.stories.signing_bind import NAMED, UNSHARE


@pytest.fixture(scope="module")
def report(tmp_path_factory: pytest.TempPathFactory) -> Any:
    if not (NAMED and all(map(shutil.which, ("unshare", "ip")))):
        pytest.skip("needs BIND: `make tools` installs it")
    if subprocess.run([*UNSHARE, "true"], capture_output=True).returncode:
        pytest.skip("a network namespace takes a privilege")
    folder = tmp_path_factory.mktemp("parts")
    command = [*UNSHARE, sys.executable, "-m", "tests.stories.partial_delegation", str(folder)]
    subprocess.run(command, cwd=Path(__file__).parents[2], check=True, timeout=300)
    return json.loads((folder / "report.json").read_text())


@pytest.mark.parametrize("stage", ["before", "beside"])
def test_doctor_names_the_delegated_parts_and_does_not_ask_for_the_whole_domain(report: Any, stage: str) -> None:
    gaps = report[stage]["gaps"]
    assert (
        "a zone for each delegated name (apps.example.com, www.example.com)" in gaps["partial_delegation:example.com"]
    )
    assert "a zone for each delegated name (www.gtm.example.org)" in gaps["partial_delegation:gtm.example.org"]
    assert [gap for gap in gaps if gap.startswith("no_delegation")] == ["no_delegation:none.example.org"]


def test_the_advice_ends_the_failures_and_keeps_the_mail(report: Any) -> None:
    answered = {"A": ["NOERROR", 1], "MX": ["NOERROR", 1]}
    assert report["before"]["answers"] == answered | {"AAAA": ["SERVFAIL", 0], "HTTPS": ["SERVFAIL", 0]}
    assert report["after"]["answers"] == answered | {"AAAA": ["NOERROR", 0], "HTTPS": ["NOERROR", 0]}
    assert [gap for gap in report["after"]["gaps"] if gap.endswith((":example.com", ":www.example.com"))] == []
