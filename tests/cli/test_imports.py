"""Everyday commands and a Tab load no slow library that they do not need. `make measure BENCH=commands` times them."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.node_process import NodeProcess
from tests.support.patience import PATIENT_COMPLETION
from trunkline import client, results
from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES

LIST_MODULES = """
import atexit, sys
atexit.register(lambda: print(*(name for name, module in sys.modules.items() if module), file=sys.stderr))
sys.argv[0] = "trunkline"
from trunkline.__main__ import main
main()
"""

SLOW_MODULES = {"pydantic", "dns", "yaml", "typer.rich_utils", "trunkline.results.line_table"}


def run_python(code: str, *arguments: str, **environment: str) -> tuple[str, set[str]]:
    """What a new process prints, and the words on its standard error."""
    command = [sys.executable, "-c", code, *arguments]
    ended = subprocess.run(command, env=os.environ | environment, capture_output=True, text=True, timeout=120)
    assert ended.returncode == 0, ended.stderr
    return ended.stdout, set(ended.stderr.split())


def press_tab(typed: str, state: Path, prepare: str = "") -> tuple[str, set[str]]:
    request = {"_TRUNKLINE_COMPLETE": "complete_zsh", "_TYPER_COMPLETE_ARGS": f"trunkline {typed}"}
    return run_python(prepare + LIST_MODULES, TRUNKLINE_STATE=str(state), **request)


@pytest.mark.slow
@pytest.mark.usefixtures("tutorial")
@pytest.mark.parametrize("typed", ["status", "show addresses", "explain gtm.example.com --from 192.0.2.1", "log"])
def test_an_everyday_command_loads_no_slow_module(node: NodeProcess, typed: str) -> None:
    output, modules = run_python(LIST_MODULES, *typed.split(), TRUNKLINE_STATE=str(node.state))
    assert output
    assert "trunkline.client" in modules
    assert not modules & SLOW_MODULES
    assert ("trunkline.results.status" in modules) == (typed == "show addresses")


@pytest.mark.slow
@pytest.mark.usefixtures("tutorial")
@pytest.mark.parametrize(
    ("typed", "expected"),
    [("drain server-m", "server-mobile"), ("disable pool M", "Mobile"), ("apply --pr", "--prune")],
)
def test_a_tab_loads_no_slow_module(node: NodeProcess, typed: str, expected: str) -> None:
    output, modules = press_tab(typed, node.state, PATIENT_COMPLETION)
    assert expected in output
    assert not modules & {*SLOW_MODULES, "trunkline.results.status"}


def test_the_name_of_a_command_is_completed_without_any_library(tmp_path: Path) -> None:
    output, modules = press_tab("sta", tmp_path)
    assert "status" in output
    assert "trunkline.cli.command_table" in modules
    assert not modules & {"typer", "rich", "httpx"}


def test_what_is_imported_on_first_use_behaves_like_any_attribute() -> None:
    assert client.STATUS_TYPES["pool"] is results.status.PoolStatus
    assert not hasattr(client, "nothing")
    assert not hasattr(results, "nothing")


def test_the_types_in_keys_are_those_of_access_domains() -> None:
    assert tuple(ANSWERS_WITH) == ACCESS_DOMAIN_TYPES
