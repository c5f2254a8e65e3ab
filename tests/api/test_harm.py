"""The names that a change takes off the air, in plans and in the results of writes, compared with real answers."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

import dns.edns
import dns.message
import dns.query
import pytest

from tests.support.given import address, domain, override, pool, records, zone
from tests.support.node_process import NodeProcess
from tests.support.processes import CLIENTS
from tests.support.waiting import TIMEOUT, eventually
from trunkline.client import Client, refusing_harm
from trunkline.documents.document import Document
from trunkline.errors import HarmRefused
from trunkline.results.harm import Harm, confirms

WWW = "www.example.com"
SERVERS = [address("one"), address("six", "2001:db8::1"), pool("One", ["one"]), pool("Six", ["six"], type="IPv6")]
ON = domain(WWW, ["One"])
OFF = domain(WWW, ["One"], enabled=False)
WWW_A = records("www", "A", "192.0.2.7")
WWW_TXT = records("www", "TXT", "text")
STOPS = f"{WWW} will stop resolving"


def example(*sets: dict[str, object]) -> Document:
    return zone("example.com", *sets)


def response(node: NodeProcess, key: str, client: str = "192.0.2.99") -> dns.message.Message:
    name, type_ = key.split("/")
    host, port = node.dns.rsplit(":", 1)
    query = dns.message.make_query(name, type_, use_edns=0, options=[dns.edns.ECSOption(client, 32)])
    return dns.query.udp(query, host, port=int(port), timeout=TIMEOUT)


def resolves(node: NodeProcess, key: str) -> bool:
    """Whether the response has the records, a CNAME to another server, or a referral."""
    reply = response(node, key)
    types = {rrset.rdtype.name for rrset in reply.answer}
    is_referral = any(rrset.rdtype.name == "NS" for rrset in reply.authority)
    is_negative = any(rrset.rdtype.name == "SOA" for rrset in reply.authority)
    return reply.rcode().name == "NOERROR" and not is_negative and bool(types or is_referral)


def sentences(harm: Harm | None) -> list[str]:
    return [group.because.partition(";")[0] for group in harm.groups] if harm else []


CASES: dict[str, tuple[Sequence[Document], Sequence[Document], list[str]]] = {
    "disabled": ([ON], [OFF], [STOPS]),
    "disabled, with records of the zone": ([example(WWW_A), ON], [OFF], []),
    "disabled, with other types only": ([example(WWW_TXT), ON], [OFF], [STOPS]),
    "disabled, below a wildcard record": ([example(records("*", "A", "192.0.2.7")), ON], [OFF], []),
    "disabled, below a wildcard domain": ([domain("*.example.com", ["One"]), ON], [OFF], []),
    "disabled, hidden from the wildcard": ([example(WWW_TXT), domain("*.example.com", ["One"]), ON], [OFF], [STOPS]),
    "one of two types": ([ON, domain(WWW, ["Six"], type="AAAA")], [OFF], [f"{STOPS} (only A)"]),
    "last address disabled": ([ON], [address("one", enabled=False)], [STOPS]),
    "other TTL": ([ON], [domain(WWW, ["One"], ttl=5)], []),
    "drained": ([ON], [override("one", "drain")], [f"{WWW} will have no working server"]),
    "drained, with SERVFAIL": ([domain(WWW, ["One"], all_down="servfail")], [override("one", "drain")], [STOPS]),
    "drained, with NODATA": ([domain(WWW, ["One"], all_down="empty")], [override("one", "drain")], [STOPS]),
    "already without a server": ([ON, override("one", "down")], [override("one", "drain")], []),
    "disabled while without a server": ([ON, override("one", "down")], [OFF], [STOPS]),
    "a dead server replaces records": (
        [example(WWW_A), OFF, override("one", "down")],
        [ON],
        [f"{WWW} will have no working server"],
    ),
    "record deleted": ([example(WWW_A)], [example()], [STOPS]),
    "record replaced by a CNAME": ([example(WWW_A)], [example(records("www", "CNAME", "example.org."))], []),
    "record replaced by an access domain": ([example(WWW_A)], [example(), ON], []),
    "record delegated": ([example(WWW_A)], [example(records("www", "NS", "ns.example.org."))], []),
    "minor record deleted": ([example(WWW_A, WWW_TXT)], [example(WWW_A)], []),
    "challenge deleted": ([example(WWW_A, records("_acme-challenge", "TXT", "token"))], [example(WWW_A)], []),
    "hidden by a new zone": ([example(WWW_A)], [zone(WWW)], [STOPS]),
    "target of CNAME records": (
        [example(records("a", "CNAME", "www"), records("b", "CNAME", "a")), ON],
        [OFF],
        ["3 names will stop resolving"],
    ),
    "target of an access domain": (
        [ON, address("name", WWW), pool("Name", ["name"], type="domain"), domain("cdn.example.com", ["Name"])],
        [OFF],
        ["2 names will stop resolving"],
    ),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("case", CASES)
def test_the_plan_and_the_write_name_what_stops_resolving(node: NodeProcess, gtm: Client, case: str) -> None:
    before, change, expected = CASES[case]
    gtm.apply({(document.kind, document.key): document for document in (example(), *SERVERS, *before)}.values())
    assert resolves(node, f"{WWW}/A")
    planned = gtm.plan(change).harm
    assert sentences(planned) == expected
    assert sentences(gtm.apply(change).harm) == expected
    assert resolves(node, f"{WWW}/A") == ("stop resolving" not in "".join(expected))
    unanswered = [group for group in planned.groups if group.effect == "no_answer"] if planned else []
    assert not any(resolves(node, key) for group in unanswered for key in group.examples)


@pytest.mark.slow
def test_every_kind_of_write_reports_its_harm(gtm: Client) -> None:
    empty = gtm.apply([example(), *SERVERS]).revision
    created = gtm.put(ON).revision
    edit = {"keys": [ON.key], "enabled": False}
    operations = [
        (lambda: gtm.plan_edit(edit), lambda: gtm.edit_many(edit)),
        (lambda: gtm.plan_deletion(ON.kind, ON.key), lambda: gtm.delete(ON.kind, ON.key)),
        (lambda: gtm.plan([example()], prune=True), lambda: gtm.apply([example()], prune=True)),
        (lambda: gtm.plan_undo(created), lambda: gtm.undo(created)),
        (lambda: gtm.plan_rollback(empty), lambda: gtm.rollback(empty)),
        (lambda: gtm.plan([OFF]), lambda: gtm.patch(ON.kind, ON.key, {"enabled": False})),
    ]
    for plan, write in operations:
        assert sentences(plan().harm) == [STOPS]
        result = write()
        assert (sentences(result.harm), result.undoable) == ([STOPS], True)
        assert gtm.undo(result.revision).harm is None
        gtm.put(ON)  # or a later file would also undo a change by hand
    assert gtm.plan_rename("pool", "One", "Other").harm is None
    assert not gtm.put(ON).undoable  # it changes nothing


def test_a_deleted_zone_and_dynamic_records_count_without_a_rate(gtm: Client) -> None:
    updates = [{"key": {"name": "dhcp", "secret": "c2VjcmV0"}, "names": ["@"]}]
    gtm.put(zone("example.com", WWW_A, WWW_TXT, updates=updates, dynamic_records=[records("pc", "A", "192.0.2.8")]))
    harm = gtm.plan_deletion("zone", "example.com").harm
    assert harm
    assert (harm.confirmation, harm.groups[0].because, harm.groups[0].rate) == (
        "3",
        "3 names will stop resolving",
        None,
    )
    assert sentences(gtm.plan_dynamic_deletion("pc.example.com").harm) == ["pc.example.com will stop resolving"]
    assert not gtm.delete_dynamic_records("pc.example.com").undoable


@pytest.mark.slow
def test_the_loss_of_one_line_has_only_the_traffic_of_that_line(node: NodeProcess, gtm: Client) -> None:
    pools = [{"pool": "One", "lines": ["default"]}, {"pool": "Two", "lines": ["telecom"]}]
    by_line = domain("lines.example.com", pools, policy="source_nearest", all_down="as_if_up")
    gtm.apply([example(), *SERVERS, address("two", "192.0.2.2"), pool("Two", ["two"]), by_line])
    for line, queries in (("telecom", 30), ("mobile", 10)):
        for _ in range(queries):
            response(node, by_line.key, CLIENTS[line])

    def harms() -> list[Harm | None]:
        return [gtm.plan([change]).harm for change in (by_line.model_copy(update={"enabled": False}), drain)]

    def has_a_quarter(harms: list[Harm | None]) -> bool:
        total, partial = (harm.groups[0].rate if harm else None for harm in harms)
        return bool(total and partial) and partial == pytest.approx(total / 4, rel=0.05)

    drain = override("one", "drain")
    _, of_line = eventually(harms, has_a_quarter)
    assert of_line
    because = of_line.groups[0].because
    assert because.startswith("lines.example.com will have no working server for default; the name gets ")


@pytest.mark.slow
def test_the_result_of_a_write_has_the_queries_from_before_it(node: NodeProcess, gtm: Client) -> None:
    busy = domain("busy.example.com", ["One"])
    gtm.apply([example(), *SERVERS, busy])
    response(node, busy.key)
    for change in (address("one", enabled=False), busy.model_copy(update={"enabled": False})):
        eventually(partial(gtm.plan, [change]), lambda plan: plan.harm.groups[0].rate)
        result = gtm.put(change)
        assert result.harm.groups[0].rate
        gtm.undo(result.revision)


@pytest.mark.parametrize(
    ("typed", "expected", "is_confirmed"),
    [("", "202", False), ("y", "202", False), ("20", "202", False), (" 1,202\n", "1202", True), (WWW, WWW, True)],
)
def test_only_the_number_or_the_name_confirms(typed: str, expected: str, is_confirmed: bool) -> None:
    assert confirms(typed, expected) == is_confirmed


def test_confirmed_harm_does_not_cover_worse_harm_to_the_same_name(gtm: Client) -> None:
    both = [address("two", "192.0.2.2"), pool("Two", ["two"]), domain(WWW, ["One", "Two"])]
    gtm.apply([example(), *SERVERS, *both, domain(WWW, ["Six"], type="AAAA")])
    drains = [override("one", "drain"), override("six", "drain")]
    confirmed = gtm.plan(drains).harm
    gtm.put(override("two", "drain"))
    with pytest.raises(HarmRefused), refusing_harm(confirmed):
        gtm.apply(drains)
    with refusing_harm(replace(confirmed, digest="")):  # as an older client does
        assert gtm.apply(drains).documents
