"""`simulate --each` with a real node."""

import json
import subprocess

import pytest

from tests.cli.conftest import Run
from tests.support.given import address, domain, pool, zone
from trunkline.cli.errors import TEST_FAILED
from trunkline.client import Client


@pytest.mark.parametrize("name", ["it's $(a) `b`, \\ 北京", "--json"])
def test_the_command_of_a_row_works_in_a_shell(run: Run, gtm: Client, name: str) -> None:
    assert run("simulate", "--each", "--check").exit_code == 0
    gtm.apply([zone(), address(name), pool("P", [name]), domain(pools=["P"])])
    listed = run("simulate", "--each", "--check")
    assert listed.exit_code == TEST_FAILED
    assert run("simulate", "--each", "--check", "--only", "path").exit_code == 0
    assert "1 weak point in 1 failure" in listed.stdout

    (command,) = [line for line in listed.stdout.splitlines() if line.startswith("  trunkline simulate")]
    assert command.strip() == gtm.weak_points().points[0].command
    script = 'trunkline() { printf "%s\\n" "$@"; }\n' + command
    words = subprocess.run(["bash", "-c", script], capture_output=True, text=True, check=True).stdout.splitlines()
    assert json.loads(run(*words, "--json").stdout)["unnoticed"] == [name]


@pytest.mark.parametrize(
    ("typed", "message"),
    [("--each --pool P", "leave out"), ("--pool P --check", "need --each"), ("--each --only line", "server")],
)
def test_options_that_do_not_fit_are_refused(run: Run, typed: str, message: str) -> None:
    ended = run("simulate", *typed.split())
    assert (ended.exit_code, message in ended.output) == (2, True)
