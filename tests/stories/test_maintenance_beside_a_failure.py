"""Planned maintenance begins while nobody watches, and the other server has died since it was planned."""

from datetime import UTC, datetime, timedelta

import pytest

from tests.stories.live_setup import ONE, TWO, pool, set_up
from tests.support.waiting import eventually

SORRY = "127.9.9.1"


def soon():
    start = datetime.now(UTC) + timedelta(seconds=4)
    return "--reason", "patch", "--at", start.isoformat(timespec="seconds"), "--for", "10m"


@pytest.fixture
def setup(tmp_path):
    with set_up(tmp_path) as setup:
        yield setup


def wait_for_start(setup, *names):
    eventually(lambda: {body["name"] for body in setup.node.client().list("override").body}, set(names).__eq__)


def test_the_server_in_maintenance_keeps_the_users_only_while_no_other_works(setup):
    setup.apply(pool("Web", "one", "two", policy="sequence"))
    assert setup.node.run("drain", "one", *soon()).returncode == 0
    setup.fail("two")
    wait_for_start(setup, "one")
    status = eventually(lambda: setup.node.run("status").stdout, lambda text: "critical" in text)
    assert setup.node.ask("8.8.8.8", "www.example.com") == {ONE}, status
    assert (
        "among the servers in maintenance" in setup.node.run("explain", "www.example.com", "--from", "8.8.8.8").stdout
    )

    setup.restore("two")
    setup.get(TWO)
    setup.fail("two")
    setup.get(ONE)
    setup.fail("one")
    setup.get(TWO)


def test_maintenance_whose_harm_was_confirmed_takes_all_users_away(setup):
    setup.apply(pool("Web", "one", "two", policy="sequence"), all_down="records", all_down_records=[SORRY])
    assert setup.node.run("drain", "one", *soon()).returncode == 0
    assert setup.node.run("drain", "two", *soon()).returncode != 0
    assert setup.node.run("drain", "two", *soon(), "--yes").returncode == 0
    wait_for_start(setup, "one", "two")
    setup.get(SORRY)
