"""Work grows no faster than the number of addresses of a server. It is counted, and `bench/growth` times it."""

import cProfile

import pytest

from tests.support import given
from trunkline.control import object_status
from trunkline.control.other_ways import OtherWays
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.impact.problems.faults import Faults
from trunkline.impact.weak_points import search

SERVERS = {"a": "192.0.2.1", "b": "192.0.2.2"}


def imported(names, *drained_servers, every=1):
    """Each name has its own addresses on the same two servers. Of these servers, each `every`th address is drained."""
    documents = [given.zone(), given.monitor(port=80)]
    for number in range(names):
        for server, endpoint in SERVERS.items():
            documents.append(given.address(f"{server}{number}", endpoint, server=server, monitors=["web"]))
        documents.append(given.pool(f"p{number}", [f"{server}{number}" for server in SERVERS]))
        documents.append(given.domain(f"n{number}.example.com", [f"p{number}"]))
    drained = [f"{server}{number}" for server in drained_servers for number in range(0, names, every)]
    return given.config(documents, [given.override(name, "drain") for name in drained])


def warnings(config):
    return [gap for _, gap in OtherWays(config, NOTHING_RESOLVED).gaps_of_all(config.overrides)]


def statuses(config):
    ways = OtherWays(config, NOTHING_RESOLVED)
    return [gap for name in config.overrides for gap in ways.gaps(name)]


def needed(config):
    state = given.state(config)
    return [gap for name in config.overrides for gap in object_status._gaps_of_needed_addresses(state, name)]


@pytest.mark.parametrize(
    ("find_gaps", "servers", "every"),
    [(warnings, "a", 1), (warnings, "a", 2), (statuses, "a", 1), (statuses, "a", 2), (needed, "ab", 1)],
)
def test_the_gaps_of_a_drain_grow_with_its_addresses(find_gaps, servers, every):
    def calls_and_characters(names):
        config = imported(names, *servers, every=every)
        with cProfile.Profile() as profile:
            gaps = find_gaps(config)
        return sum(entry.callcount for entry in profile.getstats()), sum(len(gap.because) for gap in gaps)

    for few, many in zip(calls_and_characters(20), calls_and_characters(100), strict=True):
        assert many <= 6 * few


def test_a_warning_names_the_whole_rest_of_a_server_and_a_status_counts_it():
    config = imported(20, "a", every=2)
    (warning,) = warnings(config)
    assert dict(warning.reason.parameters)["names"] == tuple(sorted(f"a{number}" for number in range(1, 20, 2)))
    assert "a (a17) and 5 more" in statuses(config)[0].because


def test_the_failure_of_a_server_looks_only_at_the_own_addresses_of_each_name(monkeypatch):
    lookups = []

    class Positions(dict):
        def get(self, name):
            lookups.append(name)
            return super().get(name)

        def __contains__(self, name):
            return self.get(name) is not None

    def positions(group):
        return Positions({name: position for position, name in enumerate(group.addresses)})

    monkeypatch.setattr(search.Group, "positions", property(positions))
    config = imported(50)
    list(search.Search(given.present(config)).steps(config.access_domains, ["server"]))
    assert 0 < len(lookups) <= 10 * 50


def test_the_past_failure_of_one_name_is_described_without_the_other_names_of_its_server():
    def calls(names):
        config = imported(names)
        Faults.in_past(config).subjects(["a0"])
        with cProfile.Profile() as profile:
            (subject,) = Faults.in_past(config).subjects(["a1"])
            config.servers.titles(["a1"])
        assert str(subject) == "n1.example.com on a"
        return sum(entry.callcount for entry in profile.getstats())

    assert calls(100) <= calls(20)
