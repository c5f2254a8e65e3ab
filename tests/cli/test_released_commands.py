"""Scripts have the same effects with the commands of earlier releases as with today's, at today's node."""

import json
import shlex
from contextlib import ExitStack
from pathlib import Path

import dns.edns
import dns.message
import dns.query
import pytest
import yaml

from tests.support.middleboxes import name_filter
from tests.support.processes import CLIENTS, GTM, MOBILE
from tests.support.releases import ROOT, command_line_of, node_of, source_of

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("tutorial", "files")]

RELEASES = OLDER, PRECEDING = "3b085823", "c06590c5"
TODAY = "today"

SHOP = "shop.example.com"
FILES = {
    "shop.yaml": f"access_domains: [{{name: {SHOP}, enabled: true, pools: [Mobile]}}]",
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
add-server second 127.4.4.4 --beside server-mobile
rename address server-telecom beijing
delete domain {SHOP}
apply start.yaml --prune
scenario active-standby pay.example.com --primary 127.5.5.1 --standby 127.5.5.2
rollback FIRST
""".strip().splitlines()
"""Each line changes something. FIRST is the revision before the script, and LAST the present one."""


@pytest.fixture(scope="module")
def sources(tmp_path_factory):
    return {release: source_of(release, tmp_path_factory.mktemp(release)) for release in RELEASES}


@pytest.fixture(scope="module")
def commands(sources, shared_node):
    node = shared_node()
    with ExitStack() as stack:
        all_sources = sources | {TODAY: ROOT / "src"}
        yield {release: stack.enter_context(command_line_of(source, node)) for release, source in all_sources.items()}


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

    def without_times(body):
        return body | {field: bool(body[field]) for field in ("since", "expires") if field in body}

    return json.loads(json.dumps(gtm.documents().body), object_hook=without_times)


def effects_of_script(trunkline, node, gtm):
    Path("start.yaml").write_text(trunkline("export"))
    first = gtm.documents().revision
    for line in SCRIPT:
        before = stored(gtm)
        last = gtm.documents().revision
        trunkline(line.replace("FIRST", str(first)).replace("LAST", str(last)))
        assert stored(gtm) != before, line
        yield stored(gtm), answers(node, GTM), answers(node, SHOP)


def test_each_step_of_a_script_leaves_the_same_objects_and_answers(commands, node, gtm, first_documents):
    expected = list(effects_of_script(commands[TODAY], node, gtm))
    for release in RELEASES:
        node.reset(gtm, first_documents)
        effects = effects_of_script(commands[release], node, gtm)
        for line, effect, effect_today in zip(SCRIPT, effects, expected, strict=True):
            assert effect == effect_today, (release, line)


@pytest.mark.parametrize(("release", "code", "stays"), [(OLDER, 0, True), (PRECEDING, 0, False), (TODAY, 3, True)])
def test_only_the_preceding_release_prunes_the_name_in_a_hidden_file(commands, node, release, code, stays):
    trunkline = commands[release]
    Path("repo/.generated").mkdir(parents=True)
    Path("repo/gtm.yaml").write_text(trunkline("export"))
    Path("shop.yaml").rename("repo/.generated/shop.yaml")
    trunkline("apply --prune repo repo/.generated")
    codes = [trunkline.attempt(f"{command} --prune repo").code for command in ("plan", "apply")]
    assert (MOBILE in answers(node, SHOP)["mobile"]) == stays
    assert codes == [code, code]


@pytest.mark.parametrize("release", [*RELEASES, TODAY])
def test_a_drained_server_that_an_export_creates_again_gets_no_users(commands, node, gtm, release):
    trunkline = commands[release]
    trunkline("drain server-mobile --reason disks")
    trunkline("drain server-mobile --reason deployment --tag ci")
    before = answers(node, GTM), stored(gtm)
    Path("gtm.yaml").write_text(trunkline("export"))
    gtm.remove_server("server-mobile")
    trunkline("apply gtm.yaml")
    assert (answers(node, GTM), stored(gtm)) == before


@pytest.mark.parametrize(("release", "policy"), [(OLDER, "round_robin"), (PRECEDING, "weight"), (TODAY, "weight")])
def test_a_weight_in_a_pool_without_weights_acts_as_the_upgrade_notes_say(commands, gtm, release, policy):
    gtm.patch("pool", "Mobile", {"policy": "round_robin"})
    commands[release]("add-server second 127.4.4.4 --beside server-mobile --weight 100")
    assert gtm.get("pool", "Mobile").body["policy"] == policy


@pytest.mark.parametrize(
    ("field", "value", "too_old"),
    [("public_names", ["www.example.org"], [OLDER]), ("all_down", "responding", RELEASES)],
)
@pytest.mark.parametrize("release", [*RELEASES, TODAY])
def test_no_command_loses_what_it_does_not_know(commands, gtm, release, field, value, too_old):
    trunkline = commands[release]
    trunkline(f"set domain {GTM} {field}={shlex.quote(json.dumps(value))}")
    before = stored(gtm)
    for command in (
        "show",
        f"show {GTM}",
        f"explain {GTM} --from 221.130.33.52",
        "status",
        "log history",
        f"disable {GTM}",
        f"enable {GTM}",
    ):
        trunkline(command)
    code, export, errors = trunkline.attempt("export")
    if release in too_old:
        assert (code, export, field in errors) == (3, "", True)
        export = trunkline("export --json")
    assert yaml.safe_load(export)["access_domains"][0][field] == value
    Path("gtm.yaml").write_text(export)
    trunkline(f"delete domain {GTM}")
    commands[TODAY if release in too_old else release]("apply gtm.yaml")
    assert stored(gtm) == before


def test_a_node_cannot_tell_the_exports_of_the_releases_apart(commands, node):
    """So whatever it hid from the older command would be missing from the backups of the other."""
    with name_filter(int(node.url.rpartition(":")[2])) as relay:
        for release in RELEASES:
            commands[release](f"export --url http://127.0.0.1:{relay.port}")
    older, preceding = relay.seen
    assert older.endswith(b"\r\n\r\n")
    assert older == preceding


def test_a_command_that_an_older_node_lacks_says_to_upgrade_the_node(commands, sources, tmp_path):
    with node_of(sources[OLDER], tmp_path / "state") as older:
        options = f"--url {older.url} --token={older.token}"
        for command in ("add-server second 127.4.4.4 --beside a", "server list", "server remove a", f"unshare {GTM}"):
            outcome = commands[TODAY].attempt(f"{command} {options}")
            assert (outcome.code, "upgrade the node" in outcome.stderr) == (4, True), outcome
        Path("new.yaml").write_text(f"access_domains: [{{name: {SHOP}, all_down: responding}}]")
        assert "the node is too old" in commands[TODAY].attempt(f"apply new.yaml {options}").stderr
