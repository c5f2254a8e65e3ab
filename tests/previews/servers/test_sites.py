"""Setting up, adding and retiring sites: what the names answer, and what the commands say."""

import pytest

from tests.previews.pages.terminal import Command, Request, Terminal
from tests.previews.servers.sites import NEAREST
from tests.previews.servers.stage import running_stage

IP = "198.51.100."
IP6 = "2001:db8::"
SET_UP = "scenario nearest-site www.example.com --zone example.com --protocol tcp --enable"
SITES = f"--site frankfurt={IP}1 --site 'new york={IP}2' --site 新加坡＝{IP}3"
ADD = f"server add new {IP}4"
OTHER = "other.example.com --protocol tcp --enable"


class Company:
    def __init__(self, stage, folder, token="admin"):
        self.stage = stage
        self.terminal = Terminal(stage, folder, token)

    def do(self, line, outcome="done"):
        reply = self.terminal.make(Command(line))
        assert reply.outcome == outcome, reply.text
        return " ".join(reply.text.replace("│", " ").split())

    def answers(self, name="www", version=4):
        """The numbers of the servers for France, Mexico, Malaysia and New Zealand."""
        self.stage.settle()
        shares = (self.stage.shares(name, version, line, draws=1) for line in NEAREST)
        return " ".join("".join(sorted(ip[-1] for ip in ips)) for ips in shares)


@pytest.fixture
def company(tmp_path):
    with running_stage(tmp_path) as stage:
        company = Company(stage, tmp_path)
        company.do(f"{SET_UP} {SITES}")
        yield company


def test_a_site_comes_and_goes_for_shared_names_and_copies(company):
    company.do("scenario nearest-site pay.example.com --pools-of www.example.com --enable")
    company.do(f"scenario nearest-site {OTHER} --servers-of www.example.com")
    before = company.do("export")
    assert company.do(f"{ADD} --site -33.9,151.2,AU").count("is -33.9, 151.2, Australia") == 1
    assert {company.answers(name) for name in ("www", "pay", "other")} == {"1 2 3 4"}
    company.do("rename pool 'www AU' Oceania")
    company.do("rename server new sydney-1")
    assert company.answers() == "1 2 3 4"
    company.do("server remove sydney-1")
    assert company.answers("other") == "1 2 3 3"
    assert company.do("export").partition("zones:")[2] == before.partition("zones:")[2] != ""


def test_a_server_for_a_line_outranks_distance(company):
    company.do(f"{ADD} --site frankfurt --line os_asia_my")
    assert company.answers() == "1 2 4 3"
    assert "has a pool for" in company.do(f"server add next {IP}5 --site virginia --line os_asia_my", "invalid")


def test_a_name_without_sites_gets_the_server_through_a_shared_pool(company):
    company.do("scenario nearest-site pay.example.com --pools-of www.example.com --enable")
    company.do("set access_domain pay.example.com/A policy=round_robin 'pools=[www Frankfurt]'")
    assert "does not get" not in company.do(f"{ADD} --site frankfurt --beside frankfurt-1")
    assert company.answers("pay") == "14 14 14 14"
    assert "does not get" in company.do(f"server add next {IP}5 --site sydney --beside frankfurt-1")


def test_a_new_server_does_not_bring_a_disabled_site_back(company):
    company.do("disable pool 'www Frankfurt'")
    assert "www Frankfurt, is disabled" in company.do(f"{ADD} --site frankfurt", "invalid")
    company.do(f"{ADD} --beside frankfurt-1")
    assert company.answers() == "2 2 3 3"
    company.do("enable pool 'www Frankfurt'")
    assert company.answers() == "14 2 3 3"


@pytest.mark.slow
def test_a_standby_from_another_site_stays_last_and_does_not_keep_the_site(company):
    company.do("set pool 'www 新加坡' policy=sequence 'addresses=[www 新加坡 1, www Frankfurt 1]'")
    company.do(f"{ADD} --site singapore")
    assert company.answers() == "1 2 34 34"
    company.do("server remove new")
    company.do("drain 新加坡-1 --reason work")
    assert company.answers() == "1 2 1 1"
    company.do("server remove 新加坡-1")
    assert company.answers() == "1 2 1 2"


@pytest.mark.slow
def test_later_ipv6_is_paired_by_site_and_the_users_of_a_site_without_it_get_ipv4(company):
    command = f"{SET_UP} --type AAAA --site singapore={IP6}3 --site eu-central-1={IP6}1"
    for line in (f"{command} --dry-run", command):
        output = company.do(line)
        assert output.count("'eu-central-1' is Frankfurt, Germany") == 1
    assert company.answers(version=6).split(" ") == ["1", "", "3", "3"]
    company.do("drain new-york-1 --reason work")
    assert "over IPv4" not in company.do(f"server add new-york-1 {IP6}2 --site 纽约")
    assert company.answers(version=6) == "1 1 3 3"
    company.do("undrain new-york-1")
    assert company.answers(version=6) == "1 2 3 3"
    company.do("drain frankfurt-1 --reason work")
    assert company.answers(version=6) == "2 2 3 3"
    assert "no IPv4 server at Sydney" in company.do(f"server add new {IP6}4 --site sydney")


@pytest.mark.slow
def test_the_names_of_other_servers_and_teams_do_not_get_a_site(company, tmp_path):
    company.terminal.make(Request("PUT", "/teams/other", {"names": ["other.example.com"]}))
    team = Company(company.stage, tmp_path, company.stage.token_of("other"))
    assert "none of your names" in team.do(f"{ADD} --site sydney", "invalid")
    team.do(f"scenario nearest-site {OTHER} --site 50.1,8.7,DE={IP}5 --site 52.5,13.4,DE={IP}6 --within 30s")
    assert "have different servers" in company.do(f"{ADD} --site sydney", "invalid")
    team.do(f"{ADD} --site sydney --beside frankfurt-1", "invalid")
    team.do(f"server add own {IP}7 --site sydney")
    company.do(f"{ADD} --site sydney --beside frankfurt-1")
    assert company.answers() == "1 2 3 4"
    assert company.answers("other") == "5 5 7 7"


def test_refusals_say_what_works(company):
    company.do(f"scenario multi-isp cn.example.com --protocol tcp --mobile {IP}9")
    messages = {
        ADD: "or its site (--site)",
        f"server add frankfurt-1 {IP}4 --site frankfurt": "already exists",
        f"server add frankfurt-1 {IP6}4 --site sydney": "already exists",
        f"{ADD} --site sydny": "did you mean Sydney",
        f"{ADD} --site sydney --share 10": "only server at its site",
        f"{ADD} --site sydney --beside mobile-1": "ignores sites",
        f"{ADD} --beside frankfurt-1 --line oversea": "give the server's site too",
        "server set frankfurt-1 --share 10": "only server at its site",
        f"{SET_UP} --site frankfurt": "not one site with its addresses",
        f"{SET_UP} --site frankfurt={IP}1,tokyo={IP}2": "not one site with its addresses",
        f"{SET_UP} --site frankfrt={IP}1": "did you mean Frankfurt",
        f"{SET_UP} {SITES} --site 法兰克福={IP}4": "Frankfurt, Germany is given twice",
    }
    for line, message in messages.items():
        assert message in company.do(line, "invalid")
