"""Scripts have the same effects with the commands of the previous release as with today's, at today's node."""

import json
from contextlib import ExitStack
from pathlib import Path

import dns.edns
import dns.message
import dns.query
import pytest

from tests.support.processes import CLIENTS, GTM
from tests.support.releases import ROOT, command_line_of, node_of, source_of
from trunkline.replication.schema import PREVIOUS_RELEASE

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("tutorial", "files")]

TODAY = "today"
WITHOUT_SERVERS = "3b085823"
"""A release that has no routes for servers."""

SHOP = "shop.example.com"
FILES = {
    "shop.yaml": f"access_domains: [{{name: {SHOP}, enabled: true, pools: [Mobile, Telecom]}}]",
    "a.test.zone": "$TTL 60\n@ SOA ns.example.org. hostmaster 1 3600 600 86400 60\n@ NS ns.example.org.\n",
}

SCRIPT = f"""
apply shop.yaml a.test.zone
set domain {GTM} ttl=17
undo LAST
drain server-mobile --reason disks
drain server-mobile --reason deployment --tag ci --for 1h
undrain server-mobile --tag ci
undrain server-mobile
drain server-mobile --reason backup --at 2099-01-01T03:00:00Z --for 1h --repeat weekly
undrain server-mobile --series
override server-unicom down --reason fans
override server-unicom clear
silence server-unicom --reason noise --for 1h
disable pool Telecom
enable pool Telecom
server add second 127.4.4.4 --beside server-mobile
set settings global rate_limit.responses_per_second=100
rename address server-telecom beijing
delete domain {SHOP}
apply start.yaml --prune --yes
scenario active-standby pay.example.com --primary 127.5.5.1 --standby 127.5.5.2
rollback FIRST --yes
""".strip().splitlines()
"""Each line changes something. FIRST is the revision before the script, and LAST the present one."""


@pytest.fixture(scope="module")
def commands(tmp_path_factory, shared_node):
    node = shared_node()
    with ExitStack() as stack:
        sources = {
            PREVIOUS_RELEASE: source_of(PREVIOUS_RELEASE, tmp_path_factory.mktemp("previous")),
            TODAY: ROOT / "src",
        }
        yield {release: stack.enter_context(command_line_of(source, node)) for release, source in sources.items()}


@pytest.fixture
def files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name, content in FILES.items():
        Path(name).write_text(content)


def answers(node, name):
    """The addresses and the TTL that each carrier gets."""
    host, _, port = node.dns.partition(":")
    by_line = {}
    for line, client in CLIENTS.items():
        query = dns.message.make_query(name, "A", use_edns=0, options=[dns.edns.ECSOption(client, 32)])
        response = dns.query.tcp(query, host, port=int(port), timeout=60)
        by_line[line] = {record.address: records.ttl for records in response.answer for record in records}
    return by_line


def stored(gtm):
    """All objects. Of the times that depend on the clock, it says only whether they are set."""

    def comparable(body):
        times = {field: bool(body[field]) for field in ("since", "expires") if field in body}
        return body | times

    return json.loads(json.dumps(gtm.documents().body), object_hook=comparable)


def effects_of_script(commands, release, node, gtm):
    trunkline = commands[release]
    Path("start.yaml").write_text(trunkline("export"))
    first = gtm.documents().revision
    for line in SCRIPT:
        before = stored(gtm)
        last = gtm.documents().revision
        command = line.replace("FIRST", str(first)).replace("LAST", str(last))
        outcome = trunkline.attempt(command)
        assert outcome.code == 0, (line, outcome)
        assert stored(gtm) != before, line
        yield stored(gtm), answers(node, GTM), answers(node, SHOP)


def test_each_step_of_a_script_leaves_the_same_objects_and_answers(commands, node, gtm, first_documents):
    expected = list(effects_of_script(commands, TODAY, node, gtm))
    node.reset(gtm, first_documents)
    effects = effects_of_script(commands, PREVIOUS_RELEASE, node, gtm)
    for line, effect, effect_today in zip(SCRIPT, effects, expected, strict=True):
        assert effect == effect_today, line


@pytest.mark.parametrize("release", [PREVIOUS_RELEASE, TODAY])
def test_a_drained_server_that_an_export_creates_again_gets_no_users(commands, node, gtm, release):
    trunkline = commands[release]
    trunkline("drain server-mobile --reason disks")
    trunkline("drain server-mobile --reason deployment --tag ci")
    before = answers(node, GTM), stored(gtm)
    Path("gtm.yaml").write_text(trunkline("export"))
    gtm.remove_server("server-mobile")
    gtm.apply(gtm.documents().body, prune=True)  # or the export would undo a change by hand
    trunkline("apply gtm.yaml")
    assert (answers(node, GTM), stored(gtm)) == before


def test_a_command_that_an_older_node_lacks_says_to_upgrade_the_node(commands, tmp_path):
    with node_of(source_of(WITHOUT_SERVERS, tmp_path), tmp_path / "state") as older:
        options = f"--url {older.url} --token={older.token}"
        for command in ("server add second 127.4.4.4 --beside a", "server list", "server remove a", f"unshare {GTM}"):
            outcome = commands[TODAY].attempt(f"{command} {options}")
            assert (outcome.code, "upgrade the node" in outcome.stderr) == (4, True), outcome
        Path("new.yaml").write_text(f"access_domains: [{{name: {SHOP}, all_down: responding}}]")
        assert "the node is too old" in commands[TODAY].attempt(f"apply new.yaml {options}").stderr
