"""Zones that BIND signs move in and out by the steps of `trunkline zone dnssec`, while Unbound and BIND validate."""

import json
import shutil
import subprocess
import sys
from itertools import groupby
from pathlib import Path
from typing import Any

import pytest

from tests.stories.signing_bind import NAMED, UNSHARE
from tests.support.unbound_process import UNBOUND

STEPS = ["move_add_keys", "move_give_key", "move_add_ds", "move_wait_for_keys", "move_change_ns", "move_wait_for_old"]
VALIDATED = {"provider", "node", "missing"}


@pytest.fixture(scope="module")
def report(tmp_path_factory: pytest.TempPathFactory) -> Any:
    if not (NAMED and UNBOUND and all(map(shutil.which, ("dnssec-signzone", "unshare", "ip")))):
        pytest.skip("needs BIND and Unbound: `make tools` installs them")
    if subprocess.run([*UNSHARE, "true"], capture_output=True).returncode:
        pytest.skip("a network namespace takes a privilege")
    folder = tmp_path_factory.mktemp("moves")
    command = [*UNSHARE, sys.executable, "-m", "tests.stories.signed_moves", str(folder)]
    subprocess.run(command, cwd=Path(__file__).parents[2], check=True, timeout=600)
    return json.loads((folder / "report.json").read_text())


@pytest.mark.parametrize(
    ("zone", "last_step", "resolvers"),
    [
        ("in.example", "move_finish_in", ["Unbound", "strict Unbound", "BIND"]),
        ("out.example", "move_finish_out", ["Unbound", "strict Unbound", "BIND"]),
        ("rsa.example", "move_finish_in", ["Unbound", "BIND"]),
    ],
)
@pytest.mark.long_form
def test_every_answer_is_validated_during_a_move(report: Any, zone: str, last_step: str, resolvers: list[str]) -> None:
    move = report[zone]
    assert [step for step, _ in groupby(move["steps"])] == [*STEPS, "move_delete_ds", last_step]
    assert move["is_accepted"]
    for resolver in resolvers:
        assert move["outcomes"][resolver].keys() == VALIDATED, move["outcomes"]


def test_a_resolver_that_requires_all_algorithms_rejects_a_move_from_rsa(report: Any) -> None:
    assert "SERVFAIL" in report["rsa.example"]["outcomes"]["strict Unbound"]


def test_a_move_without_the_exchange_of_keys_gives_servfail_and_the_check_reports_it(report: Any) -> None:
    move = report["hasty.example"]
    assert "SERVFAIL" in move["outcomes"]["Unbound"]
    assert (move["is_accepted"], move["steps"]) == (False, ["move_add_keys"])
