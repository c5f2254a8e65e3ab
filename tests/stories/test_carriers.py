"""The tutorial: every client is answered with its own carrier's server."""

import json
import random
import shutil
import subprocess
from ipaddress import IPv4Address, ip_network

import dns.edns
import dns.message
import dns.query
import dns.rdatatype
import pytest

from tests.support.processes import CLIENTS, GTM, addresses_of
from tests.support.tutorial import OWN, Tutorial

CARRIERS = pytest.mark.parametrize("line", CLIENTS)


@CARRIERS
@pytest.mark.parametrize("tcp", [False, True], ids=["udp", "tcp"])
def test_each_client_gets_its_own_carriers_server(tutorial: Tutorial, line: str, tcp: bool) -> None:
    assert tutorial.node.ask(CLIENTS[line], tcp=tcp) == OWN[line]


@CARRIERS
def test_cname_to_the_access_domain_leads_to_the_same_address(tutorial: Tutorial, line: str) -> None:
    response = tutorial.node.response(CLIENTS[line], "www.example.com")
    assert response.answer[0].rdtype == dns.rdatatype.CNAME
    assert response.answer[0][0].target.to_text() == f"{GTM}."
    assert addresses_of(response) == OWN[line]


@pytest.mark.skipif(shutil.which("dig") is None, reason="dig is not installed")
@CARRIERS
@pytest.mark.parametrize("name", [GTM, "www.example.com"])
def test_dig_shows_the_same_answers(tutorial: Tutorial, line: str, name: str) -> None:
    command = ["dig", "@127.0.0.1", "-p", f"{tutorial.node.dns}", name, "+short", f"+subnet={CLIENTS[line]}/32"]
    printed = subprocess.run(command, capture_output=True, text=True, check=True).stdout.split()
    assert {line for line in printed if not line.endswith(".")} == OWN[line]


@CARRIERS
def test_explain_has_the_same_answer_as_dns(tutorial: Tutorial, line: str) -> None:
    done = tutorial.node.run("explain", "www.example.com", "--from", CLIENTS[line], "--json")
    explained = json.loads(done.stdout)
    assert set(explained["answer"]) == OWN[line]
    assert (explained["line"], explained["access_domain"], explained["policy"]) == (line, f"{GTM}/A", "source_nearest")
    assert [pool["name"] for pool in explained["pools"] if pool["chosen"]] == [
        line.title() if line != "default" else "Global"
    ]


def test_probe_command_shows_the_address_of_each_carrier(tutorial: Tutorial) -> None:
    rows = json.loads(tutorial.node.run("probe", GTM, "--json").stdout)
    answers = {row["line"]: set(row["answer"]) for row in rows}
    assert {line: answers[line] for line in OWN} == OWN


def test_scope_of_an_answer_covers_no_address_with_a_different_answer(tutorial: Tutorial) -> None:
    chance = random.Random(20260)
    clients = [*CLIENTS.values(), *(str(IPv4Address(chance.getrandbits(32))) for _ in range(150))]
    for client in clients:
        response = tutorial.node.response(client)
        (option,) = (option for option in response.options if isinstance(option, dns.edns.ECSOption))
        covered = ip_network(f"{client}/{option.scopelen}", strict=False)
        for _ in range(6):
            other = covered[chance.randrange(covered.num_addresses)]
            assert tutorial.node.ask(str(other)) == addresses_of(response), f"{other} is in {covered} of {client}"


def test_without_client_subnet_the_resolver_address_decides(tutorial: Tutorial) -> None:
    response = dns.query.udp(dns.message.make_query(GTM, "A"), "127.0.0.1", timeout=60, port=tutorial.node.dns)
    assert addresses_of(response) == OWN["default"]
