"""A file or a request without any option protects users, and moves nobody without need."""

import httpx
import pytest
import yaml

from tests.simulation.installation import CARRIERS, on
from tests.simulation.minimal_stage import (
    BEGINS,
    ENDPOINTS,
    NAME,
    PRIMARY,
    PRIMARY_IPV6,
    STANDBY,
    THIRD,
    THIRD_ENDPOINT,
    Reply,
    Site,
    play_site,
)
from tests.support import given
from tests.support.node_process import running_node
from tests.support.ports import free_port
from tests.support.waiting import TIMEOUT
from trunkline.client.documents import read_documents

pytestmark = pytest.mark.slow

BY_NAME = {"protocol": "https", "host": NAME}
HEALTH = BY_NAME | {"path": "/health"}
OTHER_CERTIFICATE = Reply(is_for_other_name=True)
SILENCE = Reply(seconds=100)


def always(reply):
    return lambda asked: reply


def home_page(reply, others=200):
    """The default site and the health page have the status `others`."""
    return lambda asked: reply if (asked.host, asked.path) == (NAME, "/") else Reply(others)


def every_second_request(asked):
    return home_page(Reply(502 if asked.count % 2 else 200))(asked)


def health_page(reply):
    """The home page still works, so only the monitor can move users."""
    return lambda asked: reply if asked.path == "/health" else Reply()


def every_second_check(asked):
    return health_page(Reply(502 if asked.count % 2 else 200))(asked)


FAULTS = {
    "a dead server": (Site(later=always(SILENCE)), 60),
    "a dead server, with TCP": (Site({"protocol": "tcp", "port": 1883}, later=always(SILENCE)), 60),
    "502 behind a redirect": (Site(HEALTH, later=health_page(Reply(301, redirected=Reply(502)))), 60),
    "502 beside an open port": (Site(HEALTH, later=health_page(Reply(502)), has_port_check=True), 60),
    "every second check": (Site(HEALTH, later=every_second_check), 120),
    "502 behind a default host": (Site(later=home_page(Reply(502))), 60),
    "502 from the start": (Site(usual=home_page(Reply(502)), standby=always(Reply())), 60),
    "502 beside a good /health": (Site(HEALTH, later=home_page(Reply(502))), 60),
    "502 of an API": (Site(usual=always(Reply(404)), later=home_page(Reply(502), others=404)), 60),
    "404": (Site(later=home_page(Reply(404))), 60),
    "410": (Site(later=home_page(Reply(410))), 60),
    "404 of the checked page": (Site(BY_NAME, later=always(Reply(404))), 60),
    "404 of the default host too": (Site(later=always(Reply(404))), 60),
    "wrong certificate": (Site(later=always(OTHER_CERTIFICATE)), 60),
    "wrong certificate of the checked page": (Site(BY_NAME, later=always(OTHER_CERTIFICATE)), 60),
    "every second request": (Site(HEALTH, later=every_second_request), 120),
}
"""Each with the seconds after `BEGINS` within which users must get the standby."""

CALM = {
    "an API that always answers 404": Site(usual=always(Reply(404))),
    "an API that is checked by name": Site(BY_NAME, usual=always(Reply(404))),
    "origins with a certificate for another name": Site(usual=always(OTHER_CERTIFICATE)),
    "such origins that are checked by name": Site(BY_NAME, usual=always(OTHER_CERTIFICATE)),
    "a page that takes 3 s": Site(later=always(Reply(seconds=3))),
    "no web site on web servers": Site(usual=home_page(Reply(None))),
    "no web site, with TCP": Site({"protocol": "tcp", "port": 1883}),
    "no web site, with ICMP": Site({"protocol": "ping"}),
    "no web site, without a monitor": Site({}),
}

UNKNOWN_NAME = {"404": Reply(404), "503": Reply(503), "closed": Reply(None), "certificate": OTHER_CERTIFICATE}
"""How servers turn away a name that nobody types."""


@pytest.fixture(scope="module")
def documents_of(tmp_path_factory):
    """Returns what a node stores for the request of a site, which its file must leave unchanged."""

    def documents_of(site):
        in_file = read_documents(yaml.safe_dump(site.sections))
        body = site.sections | {"zones": [given.zone("example.com").without_defaults()]}
        # The servers exist only in the simulation, so this node finds them down.
        written = http.post("/v1/apply?refuse_harm=false", json=body, headers={"Prefer": "no-trial"})
        assert written.is_success, written.text
        stored = read_documents(http.get("/v1/documents").text)
        with node.client() as client:
            client.apply(in_file)
        assert read_documents(http.get("/v1/documents").text) == stored
        keys = {(document.kind, document.key) for document in in_file}
        return [document for document in stored if (document.kind, document.key) in keys]

    with running_node(tmp_path_factory.mktemp("node")) as node:
        headers = {"Authorization": f"Bearer {node.token}"}
        with httpx.Client(base_url=node.url, headers=headers, timeout=TIMEOUT) as http:
            yield documents_of


def severities(stage):
    return {alert["severity"] for message in stage.messages for alert in message.alerts}


@pytest.mark.parametrize(("site", "within"), FAULTS.values(), ids=FAULTS)
def test_users_leave_a_fault(documents_of, site, within):
    stage = play_site(site, documents_of(site), BEGINS + within + 30)
    (_, first), (moved_at, second) = stage.moves
    assert (first, second) == (PRIMARY, STANDBY)
    assert moved_at <= BEGINS + within
    assert severities(stage) == {"warning"}


@pytest.mark.parametrize("site", CALM.values(), ids=CALM)
def test_nobody_moves_or_is_paged_for_a_harmless_site(documents_of, site):
    stage = play_site(site, documents_of(site), 300)
    assert [server for _, server in stage.moves] == [PRIMARY]
    assert "critical" not in severities(stage)


@pytest.mark.parametrize("reply", UNKNOWN_NAME.values(), ids=UNKNOWN_NAME)
def test_servers_may_differ_in_how_they_treat_a_name_that_nobody_types(reply):
    site = Site(usual=home_page(reply), standby=always(Reply()))
    stage = play_site(site, read_documents(yaml.safe_dump(site.sections)), 300)
    assert stage.requests[PRIMARY] > 10
    assert [server for _, server in stage.moves] == [PRIMARY]
    assert ["have always differed" in message.body for message in stage.messages] == [True] * (reply == Reply(404))


def test_users_leave_a_dead_server_for_one_that_fails_only_its_check(documents_of):
    site = Site(HEALTH, later=always(SILENCE), standby=health_page(Reply(502)))
    *_, (moved_at, last) = play_site(site, documents_of(site), BEGINS + 90).moves
    assert last == STANDBY
    assert moved_at <= BEGINS + 60


def test_a_server_that_has_never_had_the_page_is_no_replacement():
    site = Site(later=home_page(Reply(502)), standby=home_page(Reply(404)))
    stage = play_site(site, read_documents(yaml.safe_dump(site.sections)), 300)
    assert [server for _, server in stage.moves] == [PRIMARY]
    assert "critical" in severities(stage)


def last_answers(site, documents, record_type="A"):
    """What users in Beijing get after the fault of the primary, by carrier. Those on Mobile had it before."""
    history = play_site(site, documents, BEGINS + 90).answers["ns1", 0, record_type]
    (_, first), *_ = history
    *_, (changed_at, last) = history
    assert first[0] == PRIMARY
    assert len(history) == 1 or (len(history) == 2 and BEGINS < changed_at <= BEGINS + 60)
    return dict(zip(CARRIERS, last, strict=True))


@pytest.mark.parametrize(("written", "answer"), [({}, None), ({"all_down": "all_addresses"}, PRIMARY)])
def test_a_dead_ipv6_server_leaves_the_answers_beside_ipv4(documents_of, written, answer):
    endpoints = {"A": ENDPOINTS[STANDBY], "AAAA": PRIMARY_IPV6}
    sections = {
        "monitors": [{"name": "both", "protocol": "https", "port": free_port()}],
        "addresses": [{"name": name, "endpoint": ip, "monitors": ["both"]} for name, ip in endpoints.items()],
        "pools": [{"name": "A", "addresses": ["A"]}, {"name": "AAAA", "type": "IPv6", "addresses": ["AAAA"]}],
        "access_domains": [
            {"name": NAME, "enabled": True, "pools": ["A"]},
            {"name": NAME, "type": "AAAA", "enabled": True, "pools": ["AAAA"], **written},
        ],
    }
    site = Site(later=always(SILENCE), other_sections=sections)
    assert last_answers(site, documents_of(site), "AAAA") == dict.fromkeys(CARRIERS, answer)


@pytest.mark.parametrize(("written", "answer"), [({}, STANDBY), ({"parent_lines": False}, THIRD)])
def test_users_of_a_province_get_the_server_of_their_carrier_before_the_default(documents_of, written, answer):
    endpoints = ENDPOINTS | {THIRD: THIRD_ENDPOINT}
    lines = {PRIMARY: "cn_mobile_beijing", STANDBY: "mobile", THIRD: "default"}
    pools = [{"pool": server, "lines": [line]} for server, line in lines.items()]
    sections = {
        "addresses": [{"name": server, "endpoint": ip, "monitors": ["web"]} for server, ip in endpoints.items()],
        "pools": [{"name": server, "addresses": [server]} for server in endpoints],
        "access_domains": [{"name": NAME, "enabled": True, "policy": "source_nearest", "pools": pools, **written}],
    }
    site = Site(later=always(SILENCE), other_sections=sections)
    assert last_answers(site, documents_of(site)) == {"mobile": answer, "telecom": THIRD, "unicom": THIRD}


@pytest.mark.parametrize(("written", "answer"), [({}, STANDBY), ({"settings": [{"by_line": False}]}, PRIMARY)])
def test_users_of_a_carrier_leave_a_server_that_its_agent_cannot_reach(documents_of, written, answer):
    agents = tuple(on(carrier, f"agent-{carrier}") for carrier in CARRIERS)
    site = Site(later=always(SILENCE), other_sections=written, agents=agents, met_by="agent-mobile")
    assert last_answers(site, documents_of(site)) == {"mobile": answer, "telecom": PRIMARY, "unicom": PRIMARY}
