"""The policy fastest: from measured times to the stored ranking, and from that to the answer."""

from dataclasses import replace
from math import inf

import pytest

from tests.support import given
from trunkline.documents.editing.rename import renamed
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.documents.staged import delayed
from trunkline.lines.catalogue import chain
from trunkline.steering.choose import choose, configured_lines
from trunkline.steering.ranking import MIN_GAIN_DURATION, Ranker, ranked_lists

KEY = "gtm.example.com/A"
PLACES = {"m": "cn_mobile_beijing", "t": "telecom"}


class Network:
    """Servers a, b and c, in one pool or each in its own, and locations on Mobile and Telecom."""

    def __init__(self, level):
        if level == "addresses":
            lists = given.pool("P", "abc", policy="fastest"), given.domain(pools=["P"])
        else:
            lists = *(given.pool(name, [name]) for name in "abc"), given.domain(pools="abc", policy="fastest")
        places = (Location(name=name, lines=(line,)) for name, line in PLACES.items())
        self.config = given.config(given.monitor(port=80), given.addresses(*"abc", monitors=["web"]), places, lists)
        self.milliseconds = {}
        self.down = ""
        self.gains = {}
        self.now = 0.0
        self.writes = 0

    def look(self, after=1.0, **milliseconds):
        """Each server has the times at the two locations."""
        self.milliseconds |= milliseconds
        self.now += after

        def times(name):
            return {place: ms / 1000 for place, ms in zip(PLACES, self.milliseconds.get(name, ()), strict=False) if ms}

        ranker = Ranker(self.config, given.availability(self.config, self.down), times, self.now, self.gains)
        put, deleted = ranker.documents_to_store(ranked_lists(self.config))
        self.config = self.config.changed(put, deleted, self.config.revision + 1)
        self.gains = ranker.gains
        self.writes += len(put)

    def gets(self, line="cn_mobile_beijing"):
        domain = self.config.access_domains[KEY]
        view = [*filter(configured_lines(domain, self.config).__contains__, chain(line))]
        return choose(domain, view, self.config, given.availability(self.config, self.down)).pools[0].addresses[0].name


@pytest.fixture(params=["addresses", "pools"])
def network(request):
    return Network(request.param)


def test_each_line_gets_its_fastest_and_others_that_of_all_locations(network):
    assert network.gets() == "a"
    network.look(a=(90, 10), b=(20, 90), c=(40, 40))
    assert [*map(network.gets, ["cn_mobile_beijing", "cn_mobile_hebei", "telecom", "unicom"])] == [*"bbac"]


@pytest.mark.parametrize(
    ("present", "other", "changes"), [(100, 79, True), (100, 81, False), (20, 9, True), (20, 11, False)]
)
def test_only_a_clear_gain_changes_the_answer(network, present, other, changes):
    network.look(a=(present, 1), b=(200, 200), c=(300, 300))
    network.look(b=(other, 200))
    network.look(MIN_GAIN_DURATION - 1)
    assert network.gets() == "a"
    network.look()
    assert network.gets() == ("b" if changes else "a")


def test_a_gain_that_is_interrupted_begins_again(network):
    network.look(a=(50, 50), b=(90, 90), c=(99, 99))
    for milliseconds in (10, 60, 10, 10, 60):
        network.look(MIN_GAIN_DURATION * 0.9, b=(milliseconds, milliseconds))
        assert network.gets() == "a"
    assert network.writes == 1


def test_a_failure_is_followed_at_once_and_the_way_back_takes_a_lasting_gain(network):
    network.look(a=(10, 10), b=(90, 90), c=(50, 50))
    network.down = "a"
    assert network.gets() == "c"
    network.look()
    network.look(2 * MIN_GAIN_DURATION)
    network.down = ""
    network.look()
    assert network.gets() == "c"
    network.look(MIN_GAIN_DURATION)
    assert network.gets() == "a"


def test_the_first_order_waits_for_the_first_time_of_each_server(network):
    network.look(c=(50, 50))
    assert (network.writes, network.gets()) == (0, "a")
    network.look(a=(None, 70), b=(30, 60))
    assert network.gets("telecom") == "c"
    network.look(a=(10, 70))
    assert network.gets() == "a"


def test_a_server_that_never_gets_a_time_does_not_prevent_the_first_order(network):
    network.look(b=(90, 90), c=(50, 50))
    network.look(MIN_GAIN_DURATION - 1)
    assert network.gets() == "a"
    network.look()
    assert network.gets() == "c"


def test_a_region_like_all_others_has_no_order_of_its_own_and_noise_gives_it_none(network):
    places = Location(name="m", lines=("cn_region_beijing",)), Location(name="t", lines=("oversea",))
    network.config = network.config.changed(places, (), 2)
    network.look(a=(10, 10), b=(12, 12), c=(50, 50))
    network.look(b=(9, 15))
    (ranking,) = network.config.rankings.values()
    assert (network.writes, [order.line for order in ranking.orders]) == (1, ["default"])


@pytest.mark.parametrize(
    ("staged", "waits"),
    [
        (Location(name="m", lines=("edu",)), True),
        (Settings(by_line=True), True),
        (given.address("z", "192.0.2.9"), False),
    ],
)
def test_a_node_that_waits_for_other_lines_of_locations_writes_no_ranking(network, staged, waits):
    network.look(a=(90, 90), b=(20, 20), c=(50, 50))
    keys = {("ranking", name) for name in network.config.rankings}
    assert delayed(keys, network.config, network.config.changed([staged], (), 9)) == (keys if waits else set())


def test_members_without_a_time_come_last_in_their_order(network):
    network.config = network.config.changed(given.addresses("a", "b"), (), 2)
    network.look(c=(500, 500))
    assert network.gets() == "c"
    network.down = "c"
    assert network.gets() == "a"


def test_a_server_that_the_line_does_not_reach_has_no_time_there(network):
    network.look(a=(inf, 10), b=(90, 90), c=(50, 50))
    assert (network.gets(), network.gets("telecom")) == ("c", "a")


def test_a_restarted_node_without_times_keeps_the_order(network):
    network.look(a=(90, 90), b=(20, 20), c=(50, 50))
    network.milliseconds = {}
    network.gains = {}
    network.look()
    network.look(2 * MIN_GAIN_DURATION)
    assert (network.writes, network.gets()) == (1, "b")


def test_the_ranking_follows_a_rename_and_goes_with_the_policy():
    network = Network("addresses")
    network.look(a=(90, 90), b=(20, 20), c=(50, 50))
    for key, new in ((("address", "b"), "d"), (("pool", "P"), "Q")):
        _, changed = renamed(network.config, key, new)
        network.config = network.config.changed(changed.values(), changed, 5)
    assert network.gets() == "d"
    network.config = network.config.changed([given.pool("Q", "adc")], (), 6)
    network.look()
    assert not network.config.rankings


def test_a_flattened_address_that_is_down_only_for_ipv6_is_not_active_in_an_ipv6_pool():
    config = given.config(
        given.address("cdn", "shop.cdn.example.net", flatten=True),
        given.address("origin", "2001:db8::10"),
        given.pool("P", ["cdn", "origin"], type="IPv6", policy="fastest"),
        given.domain(pools=["P"], type="AAAA"),
    )
    all_up = given.availability(config, "")
    up = all_up.addresses["cdn"]
    only_ipv4 = replace(up, types=(("A", up), ("AAAA", replace(up, available=False))))
    seconds = {"cdn": {"m": 0.01}, "origin": {"m": 0.09}}
    ranker = Ranker(config, all_up.with_statuses(config, {"cdn": only_ipv4}), seconds.__getitem__, now=0.0)
    (ranking,), _ = ranker.documents_to_store(ranked_lists(config))
    assert [order.active for order in ranking.orders] == ["origin"]


def test_the_order_outlasts_a_failure_of_all_servers(network):
    network.look(a=(90, 90), b=(20, 20), c=(50, 50))
    network.down = "abc"
    network.look(2 * MIN_GAIN_DURATION)
    network.down = ""
    assert (network.writes, network.gets()) == (1, "b")


def test_there_is_no_order_before_the_first_time(network):
    network.look()
    network.look(2 * MIN_GAIN_DURATION)
    assert (network.writes, network.gets()) == (0, "a")


def test_access_domains_with_equal_settings_get_equal_orders():
    network = Network("pools")
    network.config = network.config.changed([given.domain("www.example.com", "abc", policy="fastest")], (), 2)
    network.look(a=(90, 90), b=(20, 20), c=(50, 50))
    first, second = network.config.rankings.values()
    assert first.orders == second.orders
