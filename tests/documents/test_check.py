"""Rules between documents."""

from typing import Any

import pytest

from tests.support.given import (
    TUTORIAL,
    address,
    addresses,
    config,
    domain,
    limits,
    monitor,
    override,
    pool,
    problems,
    records,
    tutorial_config,
    zone,
)
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.line import CustomLine
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.reading.read import read_texts
from trunkline.documents.reference import PoolReference
from trunkline.documents.settings import Settings
from trunkline.documents.silence import Silence
from trunkline.documents.team import Team
from trunkline.documents.validation.check import check

AB = addresses("a", "b")
P = pool("P", ["a"])
V6 = address("six", "2001:db8::1")
HOME = zone("example.com")


def test_the_tutorial_has_no_problems() -> None:
    config = tutorial_config()
    assert problems(config.documents.values()) == []


def maintenance(name: str, **fields: Any) -> Maintenance:
    times = {"starts": "2030-01-01T02:00Z", "ends": "2030-01-01T04:00Z"}
    return Maintenance.model_validate({"name": name, "reason": "backup", **times, **fields})


def sign_in(**fields: Any) -> Settings:
    complete = {"issuer": "https://id.example.com", "client_id": "gtm", "console_urls": ["https://gtm.example.com"]}
    return Settings.model_validate({"sign_in": {**complete, "groups": [{"group": "noc", "role": "viewer"}], **fields}})


CASES: list[tuple[list[Document], str]] = [
    ([pool("P", ["a", "q"]), *AB], "pool P: addresses.1.address: there is no address q (declare the address first, or"),
    ([pool("P", ["server-telcom"]), address("server-telecom")], "there is no address server-telcom (did you mean serv"),
    ([address("a", monitors=["web"])], "address a: monitors.0.monitor: there is no monitor web (declare"),
    ([HOME, domain(pools=["P"])], "access_domain gtm.example.com/A: pools.0.pool: there is no pool P (declare"),
    ([override("a", "down")], "there is no address a (declare the address first, or in the same apply; or clear the o"
     "verride: `trunkline undrain a`)"),
    ([override("server-telcom", "down"), address("server-telecom")],
     "(did you mean server-telecom? or clear the override: `trunkline undrain server-telcom`)"),
    ([pool("P", ["a", "b", "a"]), *AB], "pool P: addresses.2: address a is listed twice (keep one)"),
    ([HOME, domain(pools=["P", "P"]), P, *AB], "gtm.example.com/A: pools.1: pool P is listed twice"),
    ([pool("P", ["a", "b"]), address("a"), address("b")], "addresses.1.address: b and a have the same endpoint"),
    ([pool("P", ["six"]), V6], "is IPv6, the pool is IPv4 (a pool holds one type: IPv4 unless you set `type: IPv6`)"),
    ([pool("P", ["a"], type="IPv6"), *AB], "a is IPv4, the pool is IPv6 (a pool holds one type)"),
    ([HOME, domain(pools=["P"], type="AAAA"), P, *AB], "pools.0.pool: P holds IPv4, type AAAA answers with IPv6 or "),
    ([pool("P", [{"address": "a", "lines": ["moon"]}]), *AB], "addresses.0.lines.0: there is no line moon (`trunkline"),
    ([HOME, domain(pools=[{"pool": "P", "lines": ["default", "moon"]}]), P, *AB], "pools.0.lines.1: there is no line"),
    ([CustomLine(name="telecom", networks=("10.0.0.0/8",))], "line telecom: name: telecom is a built-in line (give"),
    ([domain("gtm.example.org"), HOME], "name: gtm.example.org is not in a hosted zone (add a zone, for example ex"),
    ([domain("a.sub.example.com"), zone("example.com", records("sub", "NS", "ns.sub"))],
     "a.sub.example.com is delegated: sub.example.com has NS records in the zone example.com (host sub.example.com as"),
    ([domain("sub.example.com"), zone("example.com", records("sub", "NS", "ns.sub"))], "sub.example.com is delegated"),
    ([domain(), zone("example.com", records("gtm", "CNAME", "www"))], "name: gtm.example.com is a CNAME in the zone e"),
    ([zone("example.com", records("a", "A", "x"))], "zone example.com: records.1.data.0: 'x' is not valid A data"),
    ([monitor("p", protocol="ping"), address("a", monitors=[{"monitor": "p", "port": 7}])],
     "address a: monitors.0.port: p is a ping monitor and has no port (leave the port out)"),
    ([monitor("web"), address("a", monitors=["web", {"monitor": "web", "port": 80}])],
     "address a: monitors.1: monitor web at port 80 is listed twice (keep one)"),
    ([maintenance("a")], "maintenance a: name: there is no address a"),
    ([maintenance("a", repeat="daily", time_zone="Mars/Olympus"), *AB], "maintenance a: time_zone: "),
    ([Silence.model_validate({"name": "a", "reason": "known", "expires": 1})], "silence a: name: there is no address"),
    ([Settings.model_validate({"alerts": {"time_zone": "Mars/Olympus"}})], "settings global: alerts.time_zone: "),
    ([sign_in(client_id="")], "settings global: sign_in.client_id: "),
    ([sign_in(console_urls=[])], "settings global: sign_in.console_urls: "),
    ([sign_in(groups=[])], "settings global: sign_in.groups: "),
    ([sign_in(ca_certificate="/etc/ca.pem")], "sign_in.ca_certificate: is not a certificate in PEM"),
    ([sign_in(groups=[{"group": "noc", "role": "viewer", "team": "shop"}])], "groups.0.team: there is no team shop"),
    ([Team(name="mail"), address("a", team="shop"), override("a", "down")], "address a: team: there is no team shop"),
    ([HOME, domain(pools=["N"]), pool("N", ["cdn"], type="domain")], "pool N: addresses.0.address: there is no addre"),
    ([HOME, domain(pools=["Q"]), address("cdn", "cdn.example.net", flatten=True)], "pools.0.pool: there is no pool Q"),
]  # fmt: skip


@pytest.mark.parametrize(("documents", "message"), CASES, ids=[case[1][:60] for case in CASES])
def test_problems_between_documents(documents: list[Document], message: str) -> None:
    (problem,) = problems(documents)
    assert message in problem


ALLOWED: list[list[Document]] = [
    [zone("example.com", records("gtm", "TXT", "x"), records("gtm", "A", "192.0.2.9")), domain()],
    [zone("example.com", records("sub", "NS", "ns.sub")), zone("sub.example.com"), domain("a.sub.example.com")],
    [HOME, domain("example.com"), domain("example.com", type="AAAA")],
    [CustomLine(name="office", networks=("10.0.0.0/8",)), *AB, pool("P", [{"address": "a", "lines": ["office"]}])],
    [pool("P", [{"address": "a", "lines": ["cn_region_shannxi"]}]), *AB],
    [monitor("web"), address("a", monitors=["web", {"monitor": "web", "port": 81}])],
    [pool("P", ["a"]), pool("Q", ["a"]), *AB, address("again")],
    [sign_in()],
    [pool("P")],
]


@pytest.mark.parametrize("documents", ALLOWED, ids=str)
def test_valid_documents_have_no_problems(documents: list[Document]) -> None:
    assert problems(documents) == []


def test_an_access_domain_belongs_to_the_closest_zone() -> None:
    configuration = config(HOME, zone("sub.example.com"), zone("com"))
    expected = {"a.sub.example.com": "sub.example.com", "xsub.example.com": "example.com", "example.com": "example.com"}
    assert {name: one.name for name in expected if (one := configuration.zone_of(name))} == expected
    assert configuration.zone_of("example.org") is None


@pytest.mark.slow
def test_ten_thousand_missing_names_are_reported_quickly() -> None:
    ghosts = [address(f"server-{number:05}-a", f"10.0.{number // 250}.{number % 250 + 1}") for number in range(10_000)]
    pools = [pool(f"P{number}", [f"server-{number:05}-b"]) for number in range(10_000)]
    messages = problems(ghosts, pools)
    assert len(messages) == 10_000
    assert "(did you mean server-00000-a?)" in messages[0]
    assert "(declare the address first, or in the same apply)" in messages[-1]


@pytest.mark.slow
def test_thousands_of_duplicates_are_all_reported() -> None:
    crowd = [address(f"a{number}", f"10.0.{number // 250}.{number % 250 + 1}") for number in range(5_000)]
    assert (
        len(problems(crowd, pool("P", [document.name for document in crowd] * 2), limits(addresses_per_pool=10_000)))
        == 5_000
    )


def test_the_default_serial_is_the_position_in_the_list() -> None:
    access_domain = AccessDomain.model_validate({"name": "a.b", "pools": ["P", {"pool": "Q", "serial": 9}, "R"]})
    assert [(ref.pool, ref.serial, ref.weight) for ref in access_domain.pools] == [
        ("P", 1, 1),
        ("Q", 9, 1),
        ("R", 3, 1),
    ]


def test_documents_survive_serialization() -> None:
    for written in read_texts([("gtm.yaml", TUTORIAL.read_text(encoding="utf-8"))]):
        one = written.document
        assert type(one).model_validate(one.model_dump(mode="json")) == one
        assert type(one).model_validate(one.model_dump(mode="json", exclude_defaults=True)) == one


def test_check_uses_only_the_given_lines() -> None:
    configuration = config(pool("P", [{"address": "a", "lines": ["moon"]}]), AB)
    assert check(configuration, {"moon"}) == []


def test_a_reference_that_two_documents_share_gets_its_position_in_each() -> None:
    shared = PoolReference(pool="P")
    first = domain(pools=[shared])
    second = domain(pools=["Q", shared])
    assert (first.pools[0].serial, second.pools[1].serial) == (1, 2)
