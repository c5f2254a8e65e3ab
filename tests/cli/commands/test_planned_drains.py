"""`drain --at` plans maintenance, `--alert` asks for alerts, and `undo` takes either back."""

import json
import time
from datetime import datetime

import pytest

from tests.cli.conftest import Run
from trunkline.client import Client

pytestmark = pytest.mark.usefixtures("tutorial")

DRAIN = ("drain", "server-mobile", "--reason", "new disks")


def test_maintenance_is_planned_shown_exported_and_cancelled(run: Run, gtm: Client) -> None:
    assert "will be drained from" in run(*DRAIN, "--at", "3h", "--for", "2h").stdout
    body = gtm.get("maintenance", "server-mobile").body
    times = [datetime.fromisoformat(body[field]).timestamp() - time.time() for field in ("starts", "ends")]
    assert times == pytest.approx([3 * 3600, 5 * 3600], abs=300)
    assert (body["by"], gtm.list("override").body) == ("local", [])
    assert "new disks" in run("show", "maintenance").stdout
    assert "maintenance:" in run("export").stdout
    assert run("delete", "maintenance", "server-mobile").exit_code == 0
    assert gtm.documents().body["maintenance"] == []


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (("--at", "3h"), "needs --for"),
        (("--at", "2001-01-01", "--for", "1h"), "has passed"),
        (("--at", "25:00", "--for", "1h"), "is not a time"),
    ],
)
def test_a_wrong_time_is_refused(run: Run, options: tuple[str, ...], message: str) -> None:
    assert message in run(*DRAIN, *options).stderr


def test_a_drain_with_alerts_is_undone(run: Run, gtm: Client) -> None:
    run(*DRAIN, "--alert")
    stored = gtm.get("override", "server-mobile")
    assert stored.body["alert"] is True
    assert run("undo", str(stored.revision)).exit_code == 0
    assert gtm.list("override").body == []


def test_a_drain_says_whose_it_replaces(run: Run, gtm: Client) -> None:
    assert [run(*DRAIN).stderr, run(*DRAIN).stderr] == ["", ""]
    second = run("drain", "server-mobile", "--reason", "nearly done", "--for", "1h")
    assert "this replaces the drain of server-mobile by local, which had no end: new disks" in second.stderr
    third = run(*DRAIN, "--json")
    assert "by local, which was to end at" in third.stderr
    assert json.loads(third.stdout)["expires"] is None
