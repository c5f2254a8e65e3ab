"""`doctor` follows the names that users type through the name servers of their provider, for each carrier."""

import dns.edns
import dns.rdatatype
import pytest

from tests.support import given
from tests.support.name_server import name_server, response
from trunkline.control.delegation.aliases import AliasTraces
from trunkline.control.dns_client import DnsClient
from trunkline.documents.config import Config
from trunkline.impact.gaps.aliases import find_aliases
from trunkline.impact.gaps.installation import Alias
from trunkline.lines.lookup_subnets import lookup_subnets
from trunkline.node.network import Network
from trunkline.runtime.destinations import DEFAULT

ZONE = "gtm.example.com"
WWW = "www.example.com"
STEERED = f"CNAME www.{ZONE}."


def config_with(host: str | None, *names: str, parent: str | None = None) -> Config:
    return given.config(
        given.zone(ZONE, **{"parent_server": parent} if parent else {}),
        given.monitor("web", protocol="http", host=host),
        given.address("a", monitors=["web"]),
        given.pool("P", ["a"]),
        [given.domain(f"{name}.{ZONE}", ["P"]) for name in names],
    )


@pytest.mark.parametrize(
    ("host", "names", "expected"),
    [
        ("www.example.net:8080", ["www"], [("www.example.net", "www", False)]),
        (WWW, ["www", "shop"], [("shop.example.com", "shop", True), (WWW, "www", False)]),
        (None, ["www"], [(WWW, "www", True)]),
        (f"www.{ZONE}", ["www"], [(WWW, "www", True)]),
        ("[2001:db8::1]", ["*"], [("any.example.com", "*", True)]),
        ("example.com", ["www"], []),
    ],
)
def test_the_names_that_users_type_come_from_the_checks(host, names, expected):
    aliases = [Alias(name, (f"{label}.{ZONE}",), is_guessed) for name, label, is_guessed in expected]
    assert find_aliases(config_with(host, *names)) == aliases


def provider(records, *, knows_subnets=True):
    """`records` has a record for a name, or for a name and a line."""

    def respond(query):
        name = query.question[0].name.to_text(omit_final_dot=True)
        (subnet,) = query.options
        lines = [line for line, text in lookup_subnets().items() if dns.edns.ECSOption.from_text(text) == subnet]
        record = next((records[name, line] for line in lines if (name, line) in records), records.get(name))
        if record and record.startswith("AAAA") and query.question[0].rdtype != dns.rdatatype.AAAA:
            record = records.get(name)
        message = response(query, record) if record else response(query, rcode="NXDOMAIN")
        message.use_edns(options=[subnet] if knows_subnets else [])
        return message

    return respond


@pytest.mark.slow_cases
@pytest.mark.anyio
@pytest.mark.parametrize(
    ("respond", "host", "detours", "obstacle"),
    [
        (provider({WWW: STEERED}), WWW, [], ""),
        (provider({WWW: "CNAME Web.example.com.", "web.example.com": STEERED}), WWW, [], ""),
        (provider({WWW: STEERED, (WWW, "mobile"): "A 192.0.2.9"}), WWW, ["users on mobile get 192.0.2.9"], ""),
        (provider({WWW: STEERED, (WWW, "mobile"): "AAAA 2001:db8::9"}), WWW, ["users on mobile get 2001:db8::9"], ""),
        (provider({WWW: "A 192.0.2.9"}), None, ["users on telecom, unicom, mobile, oversea get 192.0.2.9"], ""),
        (
            provider({WWW: STEERED, (WWW, "unicom"): "CNAME old.example.com."}),
            WWW,
            ["users on unicom get no IPv4 address from old.example.com"],
            "",
        ),
        (provider({WWW: STEERED, (WWW, "unicom"): f"CNAME {WWW}."}), WWW, ["users on unicom get no IPv4 address"], ""),
        (provider({}), WWW, ["users on telecom, unicom, mobile, oversea get no IPv4 address"], ""),
        (provider({}), None, [], "alias_not_in_use"),
        (provider({WWW: STEERED}, knows_subnets=False), WWW, [], "provider_ignores_subnets"),
        (lambda query: response(query, rcode="REFUSED"), WWW, [], "alias_servers_silent"),
    ],
    ids=["good", "chain", "old A", "old AAAA", "proxied", "typo", "loop", "missing", "unused", "no subnets", "refused"],
)
async def test_each_line_is_followed_to_its_end(respond, host, detours, obstacle):
    traces = AliasTraces(DnsClient(Network(destinations=DEFAULT)))
    with name_server(respond) as address:
        config = config_with(host, "www", parent=address)
        aliases = find_aliases(config)
        assert list(traces.last_traces(aliases).values()) == [None]
        await traces.trace_all(aliases, config, 60)
    (trace,) = traces.last_traces(aliases).values()
    assert (list(map(str, trace.detours)), trace.obstacle.code if trace.obstacle else "") == (detours, obstacle)
