"""Commands that take names off the air: on a real terminal they ask, in scripts they need a confirmation."""

import json
import os
import pty
import select
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from tests.support.given import domain, zone
from tests.support.node_process import NodeProcess
from tests.support.processes import environment
from tests.support.waiting import TIMEOUT
from trunkline.cli.commands import drain
from trunkline.client import Client
from trunkline.errors import NotReady

pytestmark = pytest.mark.usefixtures("tutorial")

NAME = "shop.example.com"
SERVERS = ("server-mobile", "server-telecom", "server-unicom")
PROMPT = b"To continue, type"


def on_terminal(
    node: NodeProcess, *arguments: str, answer: bytes, meanwhile: Callable[[], object] = lambda: None
) -> tuple[int, str]:
    """Runs the command on a pseudo-terminal. If it asks, calls `meanwhile` and types the answer. Returns the exit code
    and the screen."""
    user_side, command_side = pty.openpty()
    command = [sys.executable, "-m", "trunkline", *arguments, "--url", node.url, "--state", str(node.state)]
    streams = {"stdin": command_side, "stdout": command_side, "stderr": command_side}
    screen = b""
    with subprocess.Popen(command, env=environment(), **streams) as process:  # type: ignore[call-overload]
        os.close(command_side)
        with suppress(OSError):  # reading fails once the command has ended
            while select.select([user_side], [], [], TIMEOUT)[0]:
                screen += os.read(user_side, 4096)
                if PROMPT in screen and answer:
                    meanwhile()
                    os.write(user_side, answer)
                    answer = b""
        os.close(user_side)
    return process.returncode, screen.decode()


@pytest.mark.slow
def test_on_a_terminal_enter_alone_does_no_harm(node: NodeProcess, gtm: Client, tmp_path: Path) -> None:
    gtm.put(domain("blog.example.com", ["Unicom"]))
    revision = gtm.put(domain(NAME, ["Unicom"])).revision
    file = tmp_path / "only.json"
    file.write_text(json.dumps({"zones": [gtm.get("zone", "example.com").body]}))
    for arguments, answer in (
        (("disable", NAME), b"\n"),
        (("delete", "domain", NAME), b"y\n"),
        (("apply", "--prune", str(file)), b"\x04"),
        (("drain", "server-unicom", "--reason", "disks"), b"\n"),
        (("override", *SERVERS, "down", "--reason", "racks"), b"\n"),
        (("undo", str(revision)), b"\n"),
        (("rollback", str(revision - 1)), b"\n"),
    ):
        code, screen = on_terminal(node, *arguments, answer=answer)
        assert (code, gtm.documents().revision) == (14, revision), screen
        assert "not confirmed: nothing was changed" in screen

    code, screen = on_terminal(node, "apply", "--prune", str(file), answer=b"2\n")
    assert (code, screen.count("warning: 2 names will stop resolving")) == (0, 1), screen
    assert gtm.list("access_domain").body == []
    undo = screen.partition("to undo it: trunkline ")[2].split()
    for arguments in (undo, ("disable", NAME, "--yes")):
        code, screen = on_terminal(node, *arguments, answer=b"\n")
        assert (code, PROMPT.decode() in screen) == (0, False), screen
    assert f"warning: {NAME} will stop resolving" in screen


@pytest.mark.slow
@pytest.mark.parametrize("command", ["disable Unicom", "drain server-unicom --reason disks"])
def test_harm_that_grows_during_the_question_needs_a_new_answer(node: NodeProcess, gtm: Client, command: str) -> None:
    revision = gtm.put(domain(NAME, ["Unicom"])).revision

    def add_name() -> None:
        gtm.put(domain("blog.example.com", ["Unicom"]))

    code, screen = on_terminal(node, *command.split(), answer=f"{NAME}\n\n".encode(), meanwhile=add_name)
    assert (code, gtm.documents().revision) == (14, revision + 1), screen
    assert "type the number of names (2)" in screen


@pytest.mark.slow
def test_on_a_terminal_a_lost_setting_needs_a_word(node: NodeProcess, gtm: Client) -> None:
    gtm.apply({"places": [{"name": "agent", "lines": ["mobile"]}], "settings": [{"by_line": True}]})
    code, screen = on_terminal(node, "set", "settings", "global", "by_line=false", answer=b"settings\n")
    assert (code, screen.count("by_line becomes false")) == (0, 1), screen
    assert "To continue, type this word (settings)" in screen


@pytest.mark.parametrize("command", ["disable Unicom", "drain server-unicom --reason disks"])
def test_a_script_can_refuse_harm(run: Run, gtm: Client, command: str) -> None:
    revision = gtm.put(domain(NAME, ["Unicom"])).revision
    assert (run(*command.split(), "--refuse-harm").exit_code, gtm.documents().revision) == (14, revision)


def test_a_drain_without_a_preview_reports_its_harm(run: Run, gtm: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_arguments: object) -> None:
        raise NotReady("the node is starting")

    gtm.put(domain(NAME, ["Unicom"]))
    command = "drain", "server-unicom", "--reason", "disks", "--yes"
    warning = f"warning: {NAME} will have no working server"
    assert run(*command).stderr.count(warning) == 1
    gtm.delete("override", "server-unicom")
    monkeypatch.setattr(drain, "preview_drain", refuse)
    assert (run(*command[:-1]).exit_code, gtm.list("override").body) == (7, [])
    assert run(*command).stderr.count(warning) == 1


@pytest.mark.slow
def test_in_a_script_the_warning_and_the_undo_go_to_standard_error(run: Run, gtm: Client) -> None:
    revision = gtm.put(domain(NAME, ["Unicom"])).revision + 1
    disabled = run("disable", NAME)
    assert (disabled.exit_code, disabled.stdout) == (
        0,
        f"access domain {NAME}/A is disabled; revision {revision}: in effect\n",
    )
    warning, undo = disabled.stderr.splitlines()
    assert warning.startswith(f"warning: {NAME} will stop resolving; the name gets ")
    assert undo == f"to undo it: trunkline undo {revision}"
    assert run("disable", NAME).stderr == ""  # nothing has changed, and the revision may be another user's
    assert run("undo", str(revision)).stderr == f"to undo it: trunkline undo {revision + 1}\n"
    assert "will stop resolving" in run("undo", str(revision + 1), "--dry-run").stderr
    forced = run("override", *SERVERS, "down", "--reason", "racks", "--json", "--yes")
    assert json.loads(forced.stdout)["harm"]["confirmation"] == "3"  # with gtm.example.com, and its CNAME www
    assert "will have no working server" in forced.stderr
    assert run("override", *SERVERS, "clear").stderr.count("to undo it") == 1


def test_the_history_sums_up_a_bulk_change(run: Run, gtm: Client) -> None:
    domains = [domain(f"n{number}.example.net", ["Unicom"], ttl=60 + number % 3) for number in range(120)]
    keys = [document.key for document in domains]
    gtm.apply([zone("example.net"), *domains])
    gtm.edit_many({"keys": keys, "ttl": 30})
    gtm.edit_many({"keys": keys[:7], "enabled": False})
    gtm.edit_many({"keys": keys[:9], "pool": {"old": "Unicom", "new": "Mobile"}})
    history = " ".join(run("log", "history", "-n", "4").stdout.split())
    assert "120 access domains created" in history
    assert "TTL → 30 on 120 access domains" in history
    assert "enabled → false on 7 access domains" in history
    assert "- pools.Unicom" in history
    assert " on 9 access domains" in history
