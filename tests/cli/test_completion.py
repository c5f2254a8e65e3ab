"""Completion in the shell, with names from the running node."""

import os
from pathlib import Path

import pytest

from tests.support import forked
from tests.support.given import address, domain, zone
from tests.support.node_process import NodeProcess
from tests.support.patience import patient_main
from trunkline.client import Client

COMPLETED = {
    "dra": "drain",
    "show gt": "gtm.example.com",
    "show po": "pool",
    "show pool M": "Mobile",
    "enable pool Tel": "Telecom",
    "override server-m": "server-mobile",
    "log an": "answers",
}


def complete(shell: str, typed: str, folder: Path, **environment: str) -> list[str]:
    """What the shell gets if the user presses Tab at the end of `typed`."""
    line = f"trunkline {typed}"
    asked = {"_TRUNKLINE_COMPLETE": f"complete_{shell}", "_TYPER_COMPLETE_ARGS": line}
    asked |= {"COMP_WORDS": "\n".join(line.split(" ")), "COMP_CWORD": str(line.count(" "))}
    asked |= {"_TYPER_COMPLETE_FISH_ACTION": "get-args"}
    ended = forked.run((), os.environ | asked | environment, 60, folder, patient_main)
    assert ended.stderr == ""
    return ended.stdout.split()


@pytest.mark.usefixtures("tutorial")
@pytest.mark.parametrize(("typed", "expected"), COMPLETED.items(), ids=COMPLETED)
@pytest.mark.slow
def test_a_word_is_completed(node: NodeProcess, tmp_path: Path, typed: str, expected: str) -> None:
    assert complete("bash", typed, tmp_path, TRUNKLINE_STATE=str(node.state)) == [expected]


def test_a_name_that_users_type_is_completed(node: NodeProcess, gtm: Client, tmp_path: Path) -> None:
    gtm.apply([zone(), domain("a.example.com", public_names=["shop.example.org"])])
    assert complete("bash", "disable shop.e", tmp_path, TRUNKLINE_STATE=str(node.state)) == ["shop.example.org"]


def test_without_a_node_nothing_is_completed(tmp_path: Path) -> None:
    assert complete("bash", "drain server-m", tmp_path) == []
    assert complete("bash", "drain server-m", tmp_path, TRUNKLINE_URL="http://127.0.0.1:1", TRUNKLINE_TOKEN="x") == []


def test_a_name_that_would_be_an_option_is_not_offered(node: NodeProcess, gtm: Client, tmp_path: Path) -> None:
    gtm.apply([address("--url=elsewhere"), address("server")])
    assert complete("bash", "drain ", tmp_path, TRUNKLINE_STATE=str(node.state)) == ["server"]
