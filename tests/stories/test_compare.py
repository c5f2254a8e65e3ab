"""`trunkline compare` with a real node, against servers that have more than the node, or have trouble."""

import itertools
import json
import random

import dns.edns
import pytest

from tests.support import given
from tests.support.name_server import name_server, response
from tests.support.processes import running_node
from tests.support.waiting import eventually

SAME = {
    ("example.com.", "TXT"): ["TXT hello"],
    ("www.example.com.", "A"): ["A 192.0.2.1"],
    ("app.example.com.", "A"): ["A 192.0.2.1"] * 99 + ["A 192.0.2.2"],
}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with running_node(tmp_path_factory.mktemp("compare") / "state", "--resolver", "127.0.0.1:9") as node:
        eventually(node.is_ready)
        records = given.records("@", "TXT", "hello", ttl=600), given.records("www", "A", "192.0.2.1", ttl=300)
        pool = given.pool("Both", [{"address": "a", "weight": 99}, "b"], policy="weight")
        steered = [*given.addresses("a", "b", "c"), pool, given.domain("app.example.com", ["Both"], ttl=600)]
        with node.client() as client:
            client.apply([given.zone("example.com", *records), *steered])
        yield node


def provider(records):
    """Draws one of the records of a name and type. It ignores client subnets, and does not set the flag AA."""

    def respond(query):
        (question,) = query.question
        choices = records.get((str(question.name), question.rdtype.name)) or records.get((str(question.name), "*"))
        return response(query, *([random.choice(choices)] if choices else []), flags="")

    return respond


def result_of(done):
    assert not done.stderr
    return json.loads(done.stdout)


def compare(node, respond, *options):
    with name_server(respond) as address:
        return node.run("compare", "example.com", "--with", address, "--rate", "1000", *options)


def test_what_only_the_other_server_has_is_found(node):
    more = {
        ("example.com.", "A"): ["A 192.0.2.1"],
        ("www.example.com.", "AAAA"): ["AAAA 2001:db8::1"],
        ("app.example.com.", "A"): ["A 192.0.2.1"] * 3 + ["A 192.0.2.9"],
    }
    done = compare(node, provider(SAME | more), "--json")
    result = result_of(done)
    differences = {(row["name"], row["type"]): (row["theirs"], row["ours"]) for row in result["differences"]}
    assert differences == {
        ("example.com", "A"): (["192.0.2.1"], ["NOERROR"]),
        ("www.example.com", "AAAA"): (["2001:db8::1"], ["NOERROR"]),
        ("app.example.com", "A"): (["192.0.2.1", "192.0.2.9"], ["192.0.2.1", "192.0.2.2"]),
    }
    assert (done.returncode, result["by_client"], result["subnets"]) == (11, False, "not_returned")


def test_refused_queries_are_repeated_and_ttls_do_not_change_the_exit_code(node):
    refusals = itertools.cycle([True] + [False] * 19)
    answer = provider(SAME)
    done = compare(node, lambda query: response(query, rcode="REFUSED") if next(refusals) else answer(query))
    assert done.returncode == 0, done.stdout + done.stderr
    for text in ("0 differ\n", "× REFUSED; they were repeated", "600 s, this node 300 s: www.example.com A", "99.99 %"):
        assert text in done.stdout


def test_unanswered_questions_are_neither_equal_nor_different(node):
    answer = provider(SAME)

    def respond(query):
        (question,) = query.question
        is_broken = (str(question.name), question.rdtype.name) == ("example.com.", "TXT")
        message = response(query, rcode="SERVFAIL") if is_broken else answer(query)
        message.use_edns(options=[dns.edns.ECSOption(query.options[0].address, 32, 0)])
        return message

    done = compare(node, respond, "--line", "mobile", "--draws", "1")
    assert done.returncode == 13
    assert "27 equal, 0 differ, 1 unanswered" in done.stdout
    assert "not compared (SERVFAIL): example.com TXT" in done.stdout


def test_a_server_that_returns_the_scope_0_for_all_is_reported(node):
    def respond(query):
        message = provider(SAME)(query)
        message.use_edns(options=[dns.edns.ECSOption(query.options[0].address, 32, 0)])
        return message

    assert "ignores client subnets, or has no lines" in compare(node, respond, "--draws", "1").stdout


def test_an_export_shows_lost_names_once_each_and_lines_without_clients(node, tmp_path):
    rows = [("alias", "CNAME", "a.example.net", "default"), ("empty", "A", "192.0.2.1", "baidu")]
    records = [dict(zip(("RR", "Type", "Value", "Line"), row, strict=True)) for row in rows]
    records = [{"RecordId": row["RR"], "DomainName": "example.com", "TTL": 600, **row} for row in records]
    export = tmp_path / "records.json"
    export.write_text(json.dumps({"TotalCount": 2, "DomainRecords": {"Record": records}}))
    respond = provider(SAME | {("alias.example.com.", "*"): ["CNAME a.example.net."]})
    result = result_of(compare(node, respond, "--export", str(export), "--draws", "2", "--json"))
    assert [(row["name"], row["kind"], row["theirs"], row["ours"]) for row in result["differences"]] == [
        ("alias.example.com", "records", ["a.example.net"], ["NXDOMAIN"]),
        ("empty.example.com", "existence", ["NOERROR"], ["NXDOMAIN"]),
    ]
    assert result["lines_without_clients"] == ["baidu"]


def test_a_name_that_the_node_cannot_explain_does_not_stop_the_others(node, tmp_path):
    export = tmp_path / "example.com.zone"
    export.write_text("$TTL 60\n@ NS ns.example.net.\nhttp:shop A 192.0.2.1\n")
    done = compare(node, provider(SAME), "--export", str(export), "--line", "default", "--draws", "1")
    assert done.returncode == 13
    assert "28 equal, 0 differ, 1 unanswered" in done.stdout


def test_a_node_equals_itself_with_every_kind_of_answer(node):
    records = [
        given.records("to-weights", "CNAME", "weights", ttl=77),
        given.records("*.wild", "CNAME", "Names", ttl=78),
        given.records("dangling", "CNAME", "nowhere"),
        given.records("text", "TXT", '"中文 \\"quoted\\"" "more."', f'"{"long" * 200}"', f'"{"ab" * 300}"'),
        given.records("@", "MX", "0 ."),
        given.records("@", "HTTPS", '1 . alpn="h2,h3"'),
        given.records("@", "TYPE65280", "\\# 2 abcd"),
        given.records("sub", "NS", "ns.sub"),
        given.records("ns.sub", "A", "192.0.2.53"),
    ]
    down = {"mode": "manual", "manual_status": "unavailable"}
    by_line = [{"pool": "Sticky", "lines": ["mobile"]}, {"pool": "Names", "lines": ["edu"]}, "All"]
    steered = [
        *(given.address(name, f"{name}.example.net") for name in ("cdn1", "cdn2")),
        *(given.address(f"down{number}", f"192.0.2.10{number}", **down) for number in (1, 2)),
        given.pool("All", ["b", "c"]),
        given.pool("Sticky", ["a", "b"], policy="weight", sticky=True),
        given.pool("Names", [{"address": "cdn1", "weight": 9}, "cdn2"], type="domain"),
        given.pool("Down", ["down1", "down2"], policy="weight"),
        given.domain("weights.self.test", [{"pool": "All", "weight": 3}, "Both", "Names"], policy="weight"),
        given.domain("together.self.test", ["All", "Both"], policy="round_robin"),
        given.pool("Name", ["cdn1"], type="domain"),
        given.domain("turns.self.test", ["Names", "Name"], policy="round_robin"),
        given.domain("names.self.test", ["Names"], type="CNAME"),
        given.domain("*.lines.self.test", by_line, policy="source_nearest"),
        given.domain("down.self.test", ["Down"]),
        given.domain("spare.self.test", ["Down"], all_down="records", all_down_records=["192.0.2.7", "192.0.2.8"]),
    ]
    with node.client() as client:
        client.apply([given.zone("self.test", *records), *steered])
    done = node.run("compare", "self.test", "--with", f"127.0.0.1:{node.dns}", "--rate", "1000", "--json")
    result = result_of(done)
    assert (result["differences"], result["ttl_differences"], result["trouble"]) == ([], [], {})
    assert result["equal"] > 300


def test_a_comparison_with_the_node_itself_says_so(node):
    options = "--line", "default", "--draws", "1"
    itself = node.run("compare", "example.com", "--with", f"127.0.0.1:{node.dns}", "--rate", "1000", *options)
    assert "has this node's SOA record" in itself.stdout
    own_soa = {("example.com.", "SOA"): ["SOA ns.example.org. root.example.org. 1 7200 900 1209600 300"]}
    assert "SOA" not in compare(node, provider(SAME | own_soa), *options).stdout
