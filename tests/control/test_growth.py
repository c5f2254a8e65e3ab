"""The work for one name with many servers grows no faster than their number. It is counted in calls, not in time."""

from collections.abc import Callable
from cProfile import Profile
from pstats import Stats
from types import SimpleNamespace

import pytest

from tests.support import given
from trunkline.control.server_status import server_statuses
from trunkline.control.writes.server_comparison import compare_servers
from trunkline.documents.config import Config
from trunkline.impact.history.exposure import caught_users

Work = Callable[[], object]


def wide_name(count: int) -> Config:
    numbers = range(count)
    return given.config(
        given.zone("gtm.example.com"),
        given.monitor("web"),
        [given.address(f"a{n}", f"192.0.2.{n + 1}", monitors=["web"], server=f"server-{n}") for n in numbers],
        [given.pool(f"p{n}", [f"a{n}"]) for n in numbers],
        given.domain("www.gtm.example.com", [f"p{n}" for n in numbers], policy="weight"),
    )


def warnings_of_undo(config: Config) -> Work:
    return lambda: list(compare_servers(config, config, [("address", "a0")], is_for_all_names=True))


def list_of_servers(config: Config) -> Work:
    state = given.state(config)
    return lambda: server_statuses(config.servers.grouped(config.addresses), state, SimpleNamespace(addresses=()))


def record_of_failures(config: Config) -> Work:
    dead = list(config.addresses)[::2]
    before = given.state(config)
    after = given.state(config, dead)
    return lambda: caught_users(before, {name: after.current.addresses[name] for name in dead}, after)


def calls_in(work: Work) -> int:
    work()  # fills the caches
    with Profile() as profile:
        work()
    return Stats(profile).total_calls


@pytest.mark.parametrize("prepare", [warnings_of_undo, list_of_servers, record_of_failures])
def test_ten_times_the_servers_are_about_ten_times_the_work(prepare: Callable[[Config], Work]) -> None:
    assert calls_in(prepare(wide_name(200))) < 12 * calls_in(prepare(wide_name(20)))
