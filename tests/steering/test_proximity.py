"""The policy proximity: how sites are written, who gets which, and what operators are warned of."""

from hashlib import sha256

import pytest

from tests.support import given
from tests.support.line_table import table
from trunkline.documents.line_names import is_state
from trunkline.documents.reading.read import read_data
from trunkline.documents.settings import Brake, Settings
from trunkline.documents.sites import _sites_by_key, find_site, how_understood, known_sites, population_centres
from trunkline.errors import DocumentError
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.impact.present import Present
from trunkline.impact.simulation import simulate_failures
from trunkline.lines.catalogue import catalogue, chain, country_line, read_rows, states
from trunkline.snapshot.advance import advance, advance_health
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs
from trunkline.steering.choose import configured_lines
from trunkline.steering.client_groups import LineUse
from trunkline.steering.site_orders import orders_by_line, orders_of_centres
from trunkline.steering.site_warnings import warn_of_sites
from trunkline.steering.spill_order import SpillOrder

WORLD = ("Frankfurt", "Virginia", "Singapore")
SEVEN = (*WORLD, "San Jose", "Tokyo", "Sao Paulo", "Sydney")
CHINA = ("Beijing", "Shanghai", "Guangzhou")
KEY = "gtm.example.com/A"


def at_sites(sites, lines=None, **fields):
    """Each site has a pool and an address of its name."""
    pools = [{"pool": site, "lines": (lines or {}).get(site, [])} for site in sites]
    return given.config(
        given.zone("example.com"),
        given.monitor("web"),
        given.addresses(*sites, monitors=["web"]),
        [given.pool(site, [site], site=site) for site in sites],
        given.domain(pools=pools, policy="proximity", **fields),
    )


def with_only_site(site):
    return given.config(given.zone(), given.pool("P", site=site), given.domain(pools="P", policy="proximity"))


def failovers(config, client):
    """The pools that a client gets while they fail one after another. It is a country, or its narrowest lines."""
    lines = chain(country_line(client)) if client.isupper() else chain(*client.split())
    configured = configured_lines(config.access_domains[KEY], config)
    down = []
    for _ in config.pools:
        [pool] = given.choice(config, *[line for line in lines if line in configured], down=down).pools
        down.append(pool.name)
    return ", ".join(down)


@pytest.mark.parametrize(
    ("text", "name"),
    [
        (" FRANKFURT ", "Frankfurt, Germany"),
        ("us-east-1", "Virginia, United States"),
        ("us-west1", "Oregon, United States"),
        ("us-west-1", "San Jose, United States"),
        ("West Europe", "Amsterdam, Netherlands"),
        ("sao-paulo", "São Paulo, Brazil"),
        ("hongkong", "Hong Kong, China"),
        ("新加坡", "Singapore"),
        ("上海市", "Shanghai, China"),
        ("广东省", "Guangdong"),
        ("南非", "South Africa"),
        ("uk", "United Kingdom"),
        ("-33.9,151.2,au", "-33.9, 151.2, Australia"),
        ("31.2，121.5，中国", "31.2, 121.5, China"),
        ("18, 102.6, LA", "18, 102.6, Laos"),
    ],
)
def test_ways_to_write_a_site(text, name):
    assert find_site(text).name == name
    assert find_site(name) == find_site(text)


@pytest.mark.parametrize(
    ("text", "stored"),
    [
        ("sao-paulo", "sao-paulo"),
        ("Frankfurt, DE", "Frankfurt"),
        ("London, UK", "London"),
        ("Germany (Frankfurt)", "Frankfurt"),
        ("US East (N. Virginia)", "N. Virginia"),
        ("华东1（杭州）", "杭州"),
        ("广西壮族自治区", "广西"),
        ("香港特别行政区", "香港"),
        ("East US 2", "Virginia"),
        ("美国东部", "Virginia"),
        ("Texas", "Dallas"),
        ("Georgia, US", "Atlanta"),
        ("Montana", "45.78, -108.50, US"),
    ],
)
def test_a_site_is_stored_as_all_builds_read_it(text, stored):
    assert given.pool("P", site=text).site == stored


def test_the_names_that_can_be_stored_are_fixed():
    """An older node would refuse another one. Further names belong in site_aliases.csv."""
    assert sha256(repr(sorted(_sites_by_key().items())).encode()).hexdigest()[:16] == "827c9cb4a9e01ac2"


def test_each_alias_leads_to_a_site_with_a_readable_name():
    for row in read_rows("site_aliases.csv", "trunkline.documents"):
        site = find_site(row["stored"])
        assert given.pool("P", site=row["stored"]).site == row["stored"]
        assert site.name[0].isalpha()
        assert {find_site(name) for name in (site.name, site.zh, *row["other_names"].split(";"))} == {site}


@pytest.mark.parametrize(
    ("text", "note"),
    [
        ("ap-southeast-1", "is Singapore; for Huawei Cloud's region with this code, write Hong Kong"),
        ("eu-west-2", "for Alibaba Cloud's region with this code, write Paris"),
        ("Georgia", "is Georgia; for the US state, write Atlanta"),
        ("Washington DC", "is Washington DC, United States"),
    ],
)
def test_a_doubtful_name_gets_a_note(text, note):
    assert str(how_understood(text)).endswith(note)


@pytest.mark.parametrize(
    "text", ["华南", "徐州", "me-west-1", "na-south-1", "Austin", "Paris (Texas)", "London, Canada", "CA"]
)
def test_no_distant_site_is_taken_or_suggested(text):
    with pytest.raises(ValueError, match="not a known site") as refusal:
        find_site(text)
    assert "did you mean" not in str(refusal.value)


def test_a_mistake_in_many_pools_is_printed_once():
    pools = [{"name": f"p{number}", "site": "Frankfort"} for number in range(30)]
    with pytest.raises(DocumentError) as refusal:
        read_data({"pools": [*pools, {"name": "other", "site": "Tokio"}]}, "body")
    repeated, other = str(refusal.value).splitlines()
    assert repeated.endswith("(and in 29 more places)")
    assert "Tokyo" in other
    assert len(refusal.value.problems) == 31


def test_the_names_that_output_shows_can_be_typed():
    assert [site for site in known_sites() if {find_site(site.name), find_site(site.zh)} != {site}] == []


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"site": "Frankfort"}, r"did you mean Frankfurt, Germany\?"),
        ({"site": "法兰克服"}, "did you mean Frankfurt, Germany"),
        ({"site": ""}, "not a known site"),
        ({"site": "eu-west-1"}, "London, United Kingdom or Dublin, Ireland, depending on the cloud"),
        ({"site": "ap-southeast-5"}, "or Manila, Philippines, depending on the cloud"),
        ({"site": "121.5, 31.2, CN"}, "write the latitude first"),
        ({"site": "50.1, 8.7"}, "need a known country"),
        ({"policy": "proximity"}, "make a pool for each site"),
    ],
)
def test_mistakes_in_a_pool(fields, message):
    with pytest.raises(ValueError, match=message):
        given.pool("P", **fields)


def test_each_pool_needs_a_site():
    [problem] = given.problems(given.zone("example.com"), given.pool("P"), given.domain(pools="P", policy="proximity"))
    assert "the pool P has no site" in problem


@pytest.mark.parametrize(
    ("sites", "client", "order"),
    [
        (WORLD, "FR", "Frankfurt, Virginia, Singapore"),
        (WORLD, "NZ", "Singapore, Virginia, Frankfurt"),
        (WORLD, "ZA", "Frankfurt, Virginia, Singapore"),
        (WORLD, "BR", "Virginia, Frankfurt, Singapore"),
        (WORLD, "KZ", "Frankfurt, Virginia, Singapore"),
        (WORLD, "JP", "Singapore, Virginia, Frankfurt"),
        (WORLD[::-1], "default", "Singapore, Virginia, Frankfurt"),
        (("San Jose", "Virginia"), "US", "Virginia, San Jose"),
        (("Virginia", "San Jose"), "os_namerica_us_west", "San Jose, Virginia"),
        (("Toronto", "Seattle"), "US", "Seattle, Toronto"),
        (("Hong Kong", "Beijing"), "cn_region_guangdong", "Beijing, Hong Kong"),
        (CHINA, "cn_mobile_hainan cn_region_hainan", "Guangzhou, Shanghai, Beijing"),
        (("Guangzhou", "Hong Kong", "Virginia"), "IN", "Hong Kong, Virginia, Guangzhou"),
        (("Guangzhou", "Virginia", "Hong Kong"), "oversea", "Virginia, Hong Kong, Guangzhou"),
        (CHINA, "JP", "Shanghai, Beijing, Guangzhou"),
        (CHINA, "cn_region_jilin", "Beijing, Shanghai, Guangzhou"),
        (CHINA, "mobile internal", "Shanghai, Beijing, Guangzhou"),
        (("Tokyo", "eu-central-1", "Frankfurt"), "DE", "eu-central-1, Frankfurt, Tokyo"),
    ],
)
def test_clients_get_the_nearest_site_and_then_the_next(sites, client, order):
    assert failovers(at_sites(sites), client) == order


@pytest.mark.parametrize("abroad", ["Hong Kong", "Sao Paulo"])
def test_only_the_mainland_gets_a_mainland_site_first(abroad):
    orders = orders_of_centres((*CHINA, abroad))
    assert {population_centres()[line].country for line, order in orders.items() if order[0] < len(CHINA)} == {"CN"}


def test_clients_without_a_country_are_at_the_site_of_their_line():
    config = at_sites(("Virginia", "Frankfurt", "Amsterdam"), {"Frankfurt": ["mobile"]})
    assert failovers(config, "mobile") == "Frankfurt, Amsterdam, Virginia"


@pytest.mark.parametrize(
    ("lines", "parent_lines", "order"),
    [
        ({"Beijing": ["mobile"]}, False, "Beijing, Guangzhou, Shanghai"),
        ({"Beijing": ["internal"]}, False, "Beijing, Guangzhou, Shanghai"),
        ({"Beijing": ["mobile"], "Shanghai": ["mobile"]}, False, "Shanghai, Beijing, Guangzhou"),
        ({"Beijing": ["telecom", "default"]}, True, "Guangzhou, Shanghai, Beijing"),
        ({"Beijing": ["cn_mobile_hainan"], "Shanghai": ["mobile"]}, False, "Beijing, Guangzhou, Shanghai"),
        ({"Beijing": ["cn_mobile_hainan"], "Shanghai": ["mobile"]}, True, "Beijing, Shanghai, Guangzhou"),
    ],
)
def test_lines_outrank_distance(lines, parent_lines, order):
    assert failovers(at_sites(CHINA, lines, parent_lines=parent_lines), "cn_mobile_hainan cn_region_hainan") == order


def test_clients_spill_over_to_the_next_site():
    config = at_sites(WORLD)
    order = SpillOrder(config.access_domains[KEY], config)
    tiers = order.after(chain("os_asia_jp"), "Singapore", "Singapore", given.availability(config))
    assert [target.pool for [target] in tiers] == ["Virginia", "Frankfurt"]


def test_lines_are_left_out_grouped_and_counted_together_only_if_they_have_one_order():
    sites = (*SEVEN, *CHINA)
    kept = orders_by_line(sites)
    use = LineUse(sites=sites)
    orders_of_groups = {}
    for line, order in orders_of_centres(sites).items():
        assert line in catalogue()
        assert kept[use.counted_under(chain(line))] == order
        assert orders_of_groups.setdefault(use.group_of(chain(line)), order) == order
    assert len(kept) < len(population_centres())


def test_a_left_over_default_line_joins_no_groups():
    config = at_sites(WORLD, {"Virginia": ["default", "os_euro_de"]})
    use = LineUse.of(config.access_domains[KEY], config, ())
    assert use.group_of(chain("os_euro_de")) != use.group_of(chain("os_euro_fr"))


def state_of_the_world(config):
    """The answers with a client in each country."""
    lines = table({f"10.{n // 256}.{n % 256}.0/24": [line] for n, line in enumerate(population_centres())})
    return advance(EngineState.empty(lines), Inputs(config=config, verdicts=given.verdicts(config, []))).state


@pytest.mark.parametrize("first", ["Frankfurt", "Virginia"])
def test_the_brake_counts_each_site_as_one_answer(first):
    config = at_sites(WORLD).changed([Settings(brake=Brake(per_cent=34))], (), 2)
    state = state_of_the_world(config)
    assert state.compiled.count == 3
    state = advance_health(state, given.verdicts(config, [first]), [first], now=0, monotonic=0).state
    assert state.held is None
    state = advance_health(state, given.verdicts(config, [first, "Singapore"]), ["Singapore"], now=1, monotonic=1).state
    assert [*state.held.statuses] == ["Singapore"]


@pytest.mark.parametrize(
    ("failing", "lost"), [(["Singapore"], []), (["Frankfurt"], ["os_asia_in"]), (WORLD, ["os_asia_in"])]
)
def test_only_the_lines_of_pools_can_be_lost(failing, lost):
    state = state_of_the_world(at_sites(WORLD, {"Frankfurt": ["India"]}))
    health = HealthState()
    health.expect(expected_of(state.config, "here"), 0)
    simulation = simulate_failures(Present(state, health, "here"), failing)
    assert [row.line for row in simulation.own_lines_lost] == lost


def test_a_preview_of_another_policy_keeps_the_continents_apart():
    before = state_of_the_world(at_sites(WORLD))
    by_line = given.domain(pools=[{"pool": "Virginia", "lines": ["default"]}], policy="source_nearest")
    after = advance(before, Inputs(config=before.config.changed([by_line], (), 2))).state
    lines = [change.line for change in answer_changes(before.compilation, after.compilation, [KEY])]
    assert [lines.count(line) for line in ("os_asia", "os_euro", "default")] == [1, 1, 1]


def test_all_builds_compute_the_same_orders():
    """Nodes of several builds answer for one name. Only an added site or line may change this digest."""
    orders = orders_by_line(tuple(site.name for site in known_sites()[::8]))
    assert sha256(repr((known_sites(), sorted(orders.items()))).encode()).hexdigest()[:16] == "331a729e809d15d5"
    undivided = sorted((line, order) for line, order in orders.items() if not is_state(line))
    assert sha256(repr((known_sites(), undivided)).encode()).hexdigest()[:16] == "ea729f93da5fc734"


@pytest.mark.parametrize(
    ("site", "meant"),
    [
        ("39,77,US", "39,-77,US"),
        ("8.7,50.1,DE", "50.1,8.7,DE"),
        ("46.6,23.5,BR", "-23.5,-46.6,BR"),
        ("32.7,-117.2,CA", "32.7,-117.2,US"),
        ("33.7,-84.4,GA", "33.7,-84.4,US"),
        ("48.2,16.4,AU", "48.2,16.4,AT"),
    ],
)
def test_mistaken_coordinates_get_a_suggestion(site, meant):
    [warning] = warn_of_sites(with_only_site(site), {})
    assert f"did you mean {meant}?" in str(warning.reason)


@pytest.mark.parametrize(
    "site",
    ["21.3,-157.9,US", "43.1,131.9,RU", "3.6,98.7,ID", "-20.9,55.5,FR", "52.2,0.1,GB"],
    ids=["Honolulu", "Vladivostok", "Medan", "Reunion", "Cambridge"],
)
def test_correct_coordinates_get_no_warning(site):
    assert warn_of_sites(with_only_site(site), {}) == []


NO_STATES = dict.fromkeys(state.line for state in states().values())
NO_PROVINCES_OF_MOBILE = dict.fromkeys(code for code in catalogue() if code.startswith("cn_mobile"))


@pytest.mark.parametrize(
    ("sites", "lines", "unmatched", "codes"),
    [
        (SEVEN, {}, NO_PROVINCES_OF_MOBILE, []),
        (WORLD, {}, {"os_namerica_us_west": None}, []),
        (SEVEN, {}, {"os_namerica_us_west": None}, ["table_without_western_us"]),
        (CHINA, {}, {"cn_mobile_hainan": 2}, []),
        (CHINA, {}, NO_PROVINCES_OF_MOBILE, ["table_without_provinces"]),
        (("Frankfurt", "Berlin"), {}, {}, ["site_only_for_abroad"]),
        (("Frankfurt", "Berlin"), {"Berlin": ["os_euro_de"]}, {}, []),
        (("Frankfurt", "eu-central-1"), {}, {}, []),
        ((*SEVEN, "Brisbane", "Perth", "Melbourne"), {}, {}, []),
        (("Sydney", "Melbourne"), {}, NO_STATES, ["table_without_states"]),
        (("Sydney", "Melbourne"), {"Sydney": ["os_oceanica_au"], "Melbourne": ["os_asia"]}, NO_STATES, []),
        (WORLD, {}, NO_STATES, []),
        (("Shanghai", "Frankfurt"), {}, {}, ["neighbours_sent_far"]),
        (("Shanghai", "Frankfurt"), {"Shanghai": ["os_asia"]}, {}, []),
        (("Shanghai", "Frankfurt", "Singapore"), {}, {}, []),
        (("Hong Kong", "Beijing", "Osaka"), {"Hong Kong": ["oversea"]}, {}, ["site_outranked"]),
        (("Hong Kong", "Beijing", "Osaka"), {"Hong Kong": ["oversea"], "Osaka": ["oversea"]}, {}, []),
        (WORLD, {"Virginia": ["default"]}, {}, ["default_line_ignored"]),
    ],
)
def test_warnings(sites, lines, unmatched, codes):
    warnings = warn_of_sites(at_sites(sites, lines), unmatched, [("pool", sites[0])])
    assert [warning.reason.code for warning in warnings] == codes
    assert all(warning.remedy for warning in warnings)


def test_a_second_site_in_a_large_country_is_told_who_would_gain():
    (warning,) = warn_of_sites(at_sites(("Virginia", "Ohio", "Oregon")), NO_STATES)
    assert "Virginia, United States is nearer to parts of the US (such as New York and" in str(warning)
    assert "`trunkline lines divide us ca`" in str(warning)
