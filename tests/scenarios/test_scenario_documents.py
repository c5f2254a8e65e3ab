"""Each preset creates the documents that its page describes, and they are valid together."""

from typing import Any

import pytest

from tests.support.given import KNOWN_LINES, choice, zone
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.validation.check import check
from trunkline.scenarios.presets import SCENARIOS, read_scenario

KEY = "gtm.example.com/A"
SERVED = [code for code in SCENARIOS if code != "custom"]


def set_up(code: str, **parameters: Any) -> Config:
    """The documents of the preset; without parameters those of its example."""
    return Config.of(read_scenario(code, parameters).documents())


def pools_of(config: Config) -> list[tuple[str, str, list[str], tuple[str, ...]]]:
    """Of the one access domain: each pool with its policy, endpoints and lines, in order of serials."""
    (domain,) = config.access_domains.values()
    return [
        (ref.pool, config.pools[ref.pool].policy, endpoints_of(config, ref.pool), ref.lines)
        for ref in sorted(domain.pools, key=lambda ref: ref.serial)
    ]


def endpoints_of(config: Config, pool: str) -> list[str]:
    return [config.addresses[ref.address].endpoint for ref in config.pools[pool].addresses]


def domain_of(config: Config) -> AccessDomain:
    (domain,) = config.access_domains.values()
    return domain


@pytest.mark.parametrize("code", SCENARIOS)
def test_defaults_give_a_complete_valid_example(code: str) -> None:
    config = set_up(code)
    assert check(config, KNOWN_LINES) == []
    assert config.zones.keys() == {"example.com"}
    assert not config.access_domains[KEY].enabled


@pytest.mark.parametrize("code", SERVED)
def test_all_addresses_are_checked_and_all_pools_used(code: str) -> None:
    config = set_up(code, protocol="https", port=8443, path="/up", host="www.example.com", judgement="p50_ok")
    assert [
        monitor.model_dump(include={"protocol", "port", "path", "host"}) for monitor in config.monitors.values()
    ] == [{"protocol": "https", "port": 8443, "path": "/up", "host": "www.example.com"}]
    assert all(address.monitors[0].monitor == "gtm check" for address in config.addresses.values())
    assert config.pools.keys() == config.domains_of_pool.keys()
    assert {pool.judgement for pool in config.pools.values()} == {"p50_ok"}


@pytest.mark.parametrize(("given", "interval"), [({}, 10), ({"timeout": 20.0}, 20), ({"interval": 60.0}, 60)])
def test_checks_are_frequent_unless_their_timeout_is_long(given: dict[str, float], interval: float) -> None:
    (monitor,) = set_up("multi_isp", **given).monitors.values()
    assert monitor.interval == interval


def test_health_check_only_keeps_all_addresses_in_answers() -> None:
    config = set_up("health_check_only")
    assert domain_of(config).policy == "round_robin"
    assert pools_of(config) == [("gtm Servers", "round_robin", ["127.1.1.1", "127.2.2.2"], ())]
    assert {(address.mode, address.manual_status) for address in config.addresses.values()} == {("manual", "available")}


@pytest.mark.parametrize("mode", ["preemptive", "non_preemptive"])
def test_active_standby_has_two_pools_in_sequence(mode: str) -> None:
    config = set_up("active_standby", sequence_mode=mode)
    assert (domain_of(config).policy, domain_of(config).sequence_mode) == ("sequence", mode)
    assert [row[0::2] for row in pools_of(config)] == [
        ("gtm Primary-DC", ["127.1.1.1"]),
        ("gtm Backup-DC", ["127.2.2.2"]),
    ]


def test_active_active_has_a_weighted_pool_per_data_centre() -> None:
    config = set_up("active_active", name=KEY[:-2], centres=[["127.1.1.1", "127.1.1.2"], ["127.2.2.2"]], weights=[3, 1])
    assert domain_of(config).policy == "weight"
    assert [(ref.pool, ref.weight) for ref in domain_of(config).pools] == [("gtm DC-1", 3), ("gtm DC-2", 1)]
    assert endpoints_of(config, "gtm DC-1") == ["127.1.1.1", "127.1.1.2"]


ALL_THREE = ["127.1.1.1", "127.2.2.2", "127.3.3.3"]


def test_multi_isp_is_the_tutorial() -> None:
    config = set_up("multi_isp")
    assert domain_of(config).policy == "source_nearest"
    assert pools_of(config) == [
        ("gtm Mobile", "round_robin", ["127.1.1.1"], ("mobile",)),
        ("gtm Telecom", "round_robin", ["127.2.2.2"], ("telecom",)),
        ("gtm Unicom", "round_robin", ["127.3.3.3"], ("unicom",)),
        ("gtm Global", "sequence", ALL_THREE, ("default",)),
    ]
    assert len(config.addresses) == 3, "Global selects the addresses that are there"


def test_active_standby_multi_isp_has_two_pools_per_line() -> None:
    config = set_up("active_standby_multi_isp")
    assert domain_of(config).policy == "source_nearest"
    by_line = {
        line: [endpoints for _, _, endpoints, lines in pools_of(config) if lines == (line,)]
        for line in ("mobile", "telecom", "unicom", "default")
    }
    assert by_line == {
        "mobile": [["127.1.1.1"], ["127.4.4.4"]],
        "telecom": [["127.2.2.2"], ["127.5.5.5"]],
        "unicom": [["127.3.3.3"], ["127.6.6.6"]],
        "default": [ALL_THREE, ["127.4.4.4", "127.5.5.5", "127.6.6.6"]],
    }


def test_active_active_multi_isp_has_a_weighted_pool_per_line() -> None:
    config = set_up("active_active_multi_isp", weights=[3, 1])
    assert [row[1:] for row in pools_of(config)[:1]] == [("weight", ["127.1.1.1", "127.4.4.4"], ("mobile",))]
    assert {len(pool.addresses) for pool in config.pools.values()} == {2, 6}
    heavy = {"127.1.1.1", "127.2.2.2", "127.3.3.3"}
    for pool in config.pools.values():
        shares = {config.addresses[ref.address].endpoint: ref.weight for ref in pool.addresses}
        assert shares == {endpoint: 3 if endpoint in heavy else 1 for endpoint in shares}


def test_custom_has_only_an_access_domain() -> None:
    config = set_up("custom", type="CNAME")
    assert {kind for kind, _ in config.documents} == {"zone", "access_domain"}
    assert config.access_domains["gtm.example.com/CNAME"].pools == ()


STEPS = [
    ("health_check_only", "mobile", "1", "1 2"),
    ("active_standby", "mobile", "", "1"),
    ("active_standby", "mobile", "1", "2"),
    ("active_standby", "mobile", "1 2", "1"),
    ("active_active", "mobile", "", "1 2"),
    ("active_active", "mobile", "1", "2"),
    ("multi_isp", "mobile", "", "1"),
    ("multi_isp", "mobile", "1", "2"),
    ("multi_isp", "telecom", "1 2", "3"),
    ("multi_isp", "unicom", "1 2 3", "1 2 3"),
    ("active_standby_multi_isp", "mobile", "", "1"),
    ("active_standby_multi_isp", "mobile", "1", "4"),
    ("active_standby_multi_isp", "mobile", "1 4", "2"),
    ("active_standby_multi_isp", "default", "1 2 3", "4"),
    ("active_active_multi_isp", "telecom", "", "2 5"),
    ("active_active_multi_isp", "telecom", "2", "5"),
    ("active_active_multi_isp", "telecom", "2 5", "1 3 4 6"),
]


@pytest.mark.parametrize(("code", "line", "down", "answered"), STEPS)
def test_clients_get_the_answers_of_the_scenario(code: str, line: str, down: str, answered: str) -> None:
    """Servers by their numbers: 1 is 127.1.1.1."""
    config = set_up(code, enable=True)
    endpoints = {address.endpoint: name for name, address in config.addresses.items()}
    chosen = choice(
        config, *dict.fromkeys([line, "default"]), down=[endpoints[server(number)] for number in down.split()]
    )
    assert chosen
    assert set(chosen.endpoints) == {server(number) for number in answered.split()}


def server(number: str) -> str:
    return ".".join(["127", *[number] * 3])


def test_a_repeated_endpoint_is_one_address() -> None:
    config = set_up("multi_isp", name="www.example.com", mobile=["127.1.1.1"], telecom=["127.1.1.1"])
    assert config.addresses.keys() == {"www Mobile 1"}
    assert {row[0]: row[2] for row in pools_of(config)}["www Global"] == ["127.1.1.1"]


def test_domain_names_are_answered_as_cname() -> None:
    names = {"primary": ["a.cdn.example"], "standby": ["b.cdn.example"]}
    config = set_up("active_standby", name="www.example.com", type="CNAME", zone="example.com", **names)
    assert check(config, KNOWN_LINES) == []
    assert {pool.type for pool in config.pools.values()} == {"domain"}


@pytest.mark.parametrize(
    ("name", "type_", "primary", "expected"),
    [
        ("example.com", "A", ["cdn.example.net"], ("ALIAS cdn.example.net",)),
        ("example.com", "AAAA", ["cdn.example.net"], ("ALIAS cdn.example.net",)),
        ("www.example.com", "A", ["cdn.example.net", "192.0.2.1"], ("ALIAS cdn.example.net", "192.0.2.1")),
        ("www.example.com", "A", ["cdn.example.net"], ("cdn.example.net",)),
    ],
)
def test_host_names_are_flattened_where_a_cname_cannot_answer(
    name: str, type_: str, primary: list[str], expected: tuple[str, ...]
) -> None:
    parameters = {"name": name, "type": type_, "primary": primary, "standby": ["spare.example.net"], "enable": True}
    documents = read_scenario("active_standby", parameters).documents(hosted_zones=["example.com"])
    config = Config.of([zone("example.com"), *documents])
    assert check(config, KNOWN_LINES) == []
    chosen = choice(config, key=f"{name}/{type_}")
    assert chosen is not None
    assert chosen.answers == expected
