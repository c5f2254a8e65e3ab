"""Suggested commands work as printed, and names with spaces need no quotes."""

import shlex
import sys
from pathlib import Path

import pytest
import typer

from tests.cli.conftest import Run
from tests.support.node_process import NodeProcess
from trunkline.cli import hints
from trunkline.cli.spaced_names import join_words
from trunkline.client import Client

NO_VARIABLES = {"TRUNKLINE_URL": "", "TRUNKLINE_STATE": ""}
SPACED = {"addresses": [{"name": f"www Telecom {number}", "endpoint": f"192.0.2.{number}"} for number in (1, 2)]}


@pytest.mark.slow_cases
@pytest.mark.parametrize("selection", ["--state {state}", "--url {url} --token-file {state}/token"])
def test_hints_reach_the_node_of_their_command(run: Run, node: NodeProcess, gtm: Client, selection: str) -> None:
    gtm.apply(SPACED)
    options = selection.format(state=node.state, url=node.url).split()

    def follow(typed: str, label: str) -> None:
        output = run(*typed.split(), *options, **NO_VARIABLES).output
        suggested = output.partition(f"{label}: trunkline ")[2].splitlines()[0]
        result = run(*shlex.split(suggested), **NO_VARIABLES)
        assert result.exit_code == 0, result.output

    follow("disable www Telecom 1", "to undo it")
    assert gtm.get("address", "www Telecom 1").body["enabled"]
    follow("silence www Telecom 1 192.0.2.2 --reason known --for 1h", "to end the silence")
    assert gtm.list("silence").body == []
    follow("drain www Telecom 1 --reason disks", "to end the drain")
    assert gtm.list("override").body == []


def test_a_hint_never_has_the_token(run: Run, node: NodeProcess, gtm: Client) -> None:
    gtm.apply(SPACED)
    token = (node.state / "token").read_text().strip()
    output = run("disable", "www Telecom 1", "--token", token).output
    assert output.endswith(" --token …\n")
    assert token not in output


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("trunkline undrain 'a -- b'", "trunkline undrain 'a -- b' --state s"),
        ("trunkline undrain -- -a", "trunkline undrain --state s -- -a"),
        ("trunkline nodes authority > a.pem", "trunkline nodes authority --state s > a.pem"),
        ("echo 'a | trunkline b' | trunkline apply -", "echo 'a | trunkline b' | trunkline apply - --state s"),
        ("trunkline backup b --state t", "trunkline backup b --state t"),
        ("trunkline nodes promote", "trunkline nodes promote"),
        ("systemctl restart trunkline", "systemctl restart trunkline"),
    ],
)
def test_options_are_added_where_they_belong(command: str, expected: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(hints, "_typed_options", lambda context: ["--state s"])
    with hints.hints_for(None):  # type: ignore[arg-type]
        assert hints.hint(command) == expected
        assert hints.with_hints("see `trunkline status` now") == "see `trunkline status --state s` now"
    assert hints.hint(command) == command


def test_a_program_outside_the_path_is_named_as_typed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "argv", [".venv/bin/trunkline"])
    monkeypatch.setenv("PATH", str(tmp_path))
    assert hints.hint("trunkline undo 3") == ".venv/bin/trunkline undo 3"


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("web 1", ["web 1"]),
        ("web web 1 db", ["web", "web 1", "db"]),
        ("www Telecom 9", ["www Telecom 9"]),
        ("db nothing else", ["db", "nothing", "else"]),
    ],
)
def test_words_are_joined_to_names(typed: str, expected: list[str]) -> None:
    assert join_words(typed.split(), {"web", "web 1", "db", "www Telecom 1"}) == expected


def test_words_with_two_meanings_are_refused() -> None:
    with pytest.raises(typer.BadParameter, match="write a 'b c', or 'a b' c"):
        join_words(["a", "b", "c"], {"a", "c", "a b", "b c"})


def test_errors_about_names_with_spaces_have_a_remedy(run: Run, gtm: Client) -> None:
    gtm.apply(SPACED)
    assert "did you mean www Telecom" in run("drain", "www", "Telecom", "9", "--reason", "disks").stderr
    assert "put quotes around" in run("show", "www", "Telecom", "1").stderr
