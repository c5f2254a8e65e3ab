"""The command drill with a real node."""

import json
import signal
import threading
from collections.abc import Callable, Iterator

import pytest

from tests.cli.conftest import Run
from tests.support.given import override
from trunkline.cli.commands import drill
from trunkline.client import Client

pytestmark = pytest.mark.usefixtures("tutorial")


def during_a_drill(gtm: Client, act: Callable[[], object]) -> threading.Thread:
    """Acts as soon as server-mobile is out of service."""

    def wait() -> None:
        known = ""
        while not gtm.list("override").body:
            known = (gtm.changes(known=known, wait=10) or ("", known))[1]
        act()

    thread = threading.Thread(target=wait)
    thread.start()
    return thread


def test_a_server_leaves_the_answers_and_returns(run: Run, gtm: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    """The drill's time is up at once, but its override does not expire before the command has seen the answers."""
    follow = drill._follow
    monkeypatch.setattr(drill, "_follow", lambda client, before, end: follow(client, before, end - 300))
    ended = run("drill", "server-mobile", "--for", "5m", "--json")
    assert ended.exit_code == 0, ended.output
    report = json.loads(ended.stdout)
    moved = {(row["line"], *row["before"]): row["after"] for row in report["moved"]}
    assert "127.1.1.1" not in moved["mobile", "127.1.1.1"]
    assert (report["outcome"], report["not_restored"]) == ("completed", [])
    assert 0 < report["published_after"] < report["seconds"]
    assert report["recovered_after"] is not None
    assert "server-mobile is out of service for 5m" in ended.stderr
    assert gtm.list("override").body == []


def test_a_drill_with_its_own_reason_is_still_called_a_drill(
    run: Run, gtm: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    reasons = []

    def read_reasons(*_: object) -> tuple[str, str, tuple[()]]:
        reasons.extend(document["reason"] for document in gtm.list("override").body)
        return "completed", "", ()

    monkeypatch.setattr(drill, "_follow", read_reasons)
    assert run("drill", "server-mobile", "--reason", "new rack").exit_code == 0
    assert reasons == ["failover drill: new rack"]


def test_it_returns_at_once_if_another_server_fails(run: Run, gtm: Client) -> None:
    thread = during_a_drill(gtm, lambda: gtm.put(override("server-unicom", "down")))
    ended = run("drill", "server-mobile", "--for", "5m")
    thread.join()
    assert ended.exit_code == 11, ended.output
    assert "aborted: server-unicom failed meanwhile" in ended.stdout
    assert [document["name"] for document in gtm.list("override").body] == ["server-unicom"]


@pytest.fixture
def interruptible() -> Iterator[None]:
    """A process that was started in the background may ignore the signal of Ctrl-C."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield
    signal.signal(signal.SIGINT, before)


@pytest.mark.usefixtures("interruptible")
def test_it_returns_with_ctrl_c(run: Run, gtm: Client) -> None:
    main = threading.main_thread().ident
    assert main
    thread = during_a_drill(gtm, lambda: signal.pthread_kill(main, signal.SIGINT))
    ended = run("drill", "server-mobile", "--for", "1m")
    thread.join()
    assert (ended.exit_code, "interrupted" in ended.stdout) == (130, True), ended.output
    assert gtm.list("override").body == []


def test_it_is_refused_if_too_few_servers_would_remain(run: Run, gtm: Client) -> None:
    ended = run("drill", "server-mobile", "--min-remaining", "3")
    assert ended.exit_code == 5
    assert "fewer than 3 available addresses for gtm.example.com/A" in ended.stderr
    assert gtm.list("override").body == []
