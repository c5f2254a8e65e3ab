"""Tools change records of a zone by signed updates: what they may change, what clients and operators learn."""

import asyncio
from collections.abc import AsyncIterator, Callable
from pathlib import Path
from typing import Any

import dns.message
import dns.name
import pytest
from dns.rcode import Rcode
from dns.update import UpdateMessage

from tests.replication.two_writers import with_primary
from tests.support import given
from tests.support.audit_lines import audit_lines, other_lines
from tests.support.changes import apply, rollback
from tests.support.in_process_node import NodeHarness
from tests.support.waiting import wait_until
from trunkline.control.diagnostics.explain import explain
from trunkline.control.dns_requests import update
from trunkline.control.dns_requests.dispatch import Dispatch
from trunkline.control.dns_requests.tsig import key_of
from trunkline.control.logs import history
from trunkline.documents.document import Document
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones.primaries import TsigKey
from trunkline.documents.zones.zone import Zone
from trunkline.node.node import Node

pytestmark = pytest.mark.anyio

KEY = TsigKey(name="certbot", secret="c2VjcmV0")
CHALLENGE = "_acme-challenge.gtm"
ANY = TsigKey(name="any", secret="YW55")
UPDATES = [
    {"key": KEY.model_dump(), "names": ["_acme-challenge.*"], "types": ["TXT"]},
    {"key": ANY.model_dump(), "names": ["@"]},
]

Edit = Callable[[UpdateMessage], Any]


class Tool:
    """A client of a node with a zone and a steered name, gtm.example.com."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self._dispatch = Dispatch(node, lambda zone: None)

    async def send(self, edit: Edit, key: TsigKey | None = KEY, zone: str = "example.com") -> str:
        """The response code. Its signature is verified."""
        update = UpdateMessage(zone)
        edit(update)
        if key:
            update.use_tsig(key_of(key))
        response = await self.response(update.to_wire())
        keyring = key_of(key) if key else None
        return Rcode(dns.message.from_wire(response, keyring=keyring, request_mac=update.mac).rcode()).name

    async def response(self, message: bytes) -> bytes:
        (response,) = [response async for response in self._dispatch.responses(message, "192.0.2.7", "udp")]
        return response

    async def apply(self, *documents: Document) -> None:
        await apply(self.node, documents, by=given.ANN, why="")

    def answers(self, name: str, type_: str = "TXT") -> set[str]:
        query = dns.message.make_query(f"{name}.example.com", type_)
        response = self.node.engine.answer(query.to_wire(), "192.0.2.99", tcp=True)
        assert response
        return {rdata.to_text() for rrset in dns.message.from_wire(response).answer for rdata in rrset}

    @property
    def records(self) -> dict[str, tuple[str, ...]]:
        """The data of the dynamic records by name and type."""
        return {
            f"{record.name} {record.type}": record.data
            for record in self.node.stored.zones["example.com"].dynamic_records
        }


def zone(*sets: dict[str, Any], **fields: Any) -> Zone:
    return given.zone("example.com", given.records("ns1", "A", "192.0.2.53"), *sets, **{"updates": UPDATES, **fields})


@pytest.fixture
async def tool(tmp_path: Path) -> AsyncIterator[Tool]:
    async with NodeHarness(tmp_path).running() as harness:
        await harness.first_checks()
        found = Tool(harness.node)
        steered = [given.address("a", "203.0.113.80"), given.pool("A", ["a"]), given.domain("gtm.example.com", ["A"])]
        await found.apply(zone(given.records("www", "A", "192.0.2.1"), given.records("www", "TXT", "static")), *steered)
        yield found


async def test_updates_are_in_the_audit_log(tool: Tool) -> None:
    with audit_lines() as lines:
        await tool.send(lambda update: update.add(CHALLENGE, 60, "TXT", '"one"'))
        await tool.send(lambda update: update.add("www", 60, "A", "192.0.2.9"))
        await tool.send(lambda update: update.add(CHALLENGE, 60, "TXT", '"two"'), key=None)
    assert [(line["outcome"], line.get("user"), line.get("objects")) for line in lines] == [
        ("accepted", "certbot", ["zone example.com"]),
        ("refused", "certbot", None),
        ("refused", None, None),
    ]
    assert {(line["client"], line["request"]) for line in lines} == {("192.0.2.7", "DNS UPDATE example.com")}


async def test_a_challenge_beside_a_steered_name_is_answered_until_it_is_deleted(tool: Tool) -> None:
    assert await tool.send(lambda update: update.add(CHALLENGE, 60, "TXT", '"one"')) == "NOERROR"
    assert await tool.send(lambda update: update.add(CHALLENGE, 60, "TXT", '"two"')) == "NOERROR"
    assert tool.answers(CHALLENGE) == {'"one"', '"two"'}
    assert tool.answers("gtm", "A") == {"203.0.113.80"}
    assert await tool.send(lambda update: update.delete(CHALLENGE, "TXT", '"one"')) == "NOERROR"
    assert tool.answers(CHALLENGE) == {'"two"'}
    assert await tool.send(lambda update: update.delete(CHALLENGE, "TXT")) == "NOERROR"
    assert tool.answers(CHALLENGE) == set()
    written = await history(tool.node.storage.documents, reader=given.ANN, kind="zone")
    assert [(write.by, write.why) for write in written[:-1]] == [("certbot", "dynamic update from 192.0.2.7")] * 4


@pytest.mark.slow
async def test_updates_for_fifty_names_at_once_all_succeed(tool: Tool) -> None:
    names = [f"_acme-challenge.n{number}" for number in range(50)]
    codes = await asyncio.gather(
        *(tool.send(lambda update, name=name: update.add(name, 60, "TXT", "x")) for name in names)
    )
    assert {*codes} == {"NOERROR"}
    assert all(tool.answers(name) == {'"x"'} for name in names)


async def test_files_and_rollbacks_keep_the_records(tool: Tool) -> None:
    before = tool.node.stored.revision
    await tool.send(lambda update: update.add(CHALLENGE, 60, "TXT", "x"))
    await tool.apply(zone(given.records("new", "A", "192.0.2.2")))
    assert (tool.answers(CHALLENGE), tool.answers("new", "A")) == ({'"x"'}, {"192.0.2.2"})
    await rollback(tool.node, before, by=given.ANN, why="")
    assert (tool.answers(CHALLENGE), tool.answers("new", "A")) == ({'"x"'}, set())


async def test_a_message_that_arrives_twice_is_executed_once(tool: Tool) -> None:
    update = UpdateMessage("example.com")
    update.absent(CHALLENGE)
    update.add(CHALLENGE, 60, "TXT", "x")
    update.use_tsig(key_of(KEY))
    wire = update.to_wire()
    responses = await asyncio.gather(tool.response(wire), tool.response(wire))
    assert [dns.message.from_wire(response, keyring=False).rcode() for response in responses] == [Rcode.NOERROR] * 2


async def test_after_servfail_nothing_is_written(tool: Tool) -> None:
    tool.node.store.full = True
    assert await tool.send(lambda update: update.add(CHALLENGE, 60, "TXT", "x")) == "SERVFAIL"
    tool.node.store.full = False
    assert tool.records == {}
    assert (
        await tool.send(lambda update: (update.absent(CHALLENGE), update.add(CHALLENGE, 60, "TXT", "x"))) == "NOERROR"
    )


async def test_what_is_written_succeeds_also_before_it_is_answered(tool: Tool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(update, "PUBLISH_TIMEOUT", 0.0)
    with other_lines() as lines:
        assert await tool.send(lambda update: update.add(CHALLENGE, 60, "TXT", "x")) == "NOERROR"
    assert "but not answered yet" in lines[0]["event"]
    await wait_until(lambda: tool.answers(CHALLENGE))


def _replace(update: UpdateMessage) -> None:
    """What lego sends: the client does not know what an earlier run has left."""
    update.delete("new", "TXT")
    update.add("new", 60, "TXT", "x")


@pytest.mark.parametrize(
    ("edit", "code", "records"),
    [
        (lambda update: update.add("new", 60, "A", "192.0.2.9"), "NOERROR", {"new.example.com. A": ("192.0.2.9",)}),
        (lambda update: update.add("NEW", 60, "A", "192.0.2.9"), "NOERROR", {"new.example.com. A": ("192.0.2.9",)}),
        (lambda update: update.add("www", 60, "A", "192.0.2.9"), "NOERROR", {"www.example.com. A": ("192.0.2.9",)}),
        (lambda update: update.add("www", 60, "A", "192.0.2.1"), "NOERROR", {}),
        (_replace, "NOERROR", {"new.example.com. TXT": ('"x"',)}),
        (lambda update: update.delete("new"), "NOERROR", {}),
        # Not permitted
        (lambda update: update.add("@", 60, "NS", "ns2"), "REFUSED", {}),
        (lambda update: update.add("new", 60, "NS", "ns2"), "REFUSED", {}),
        (lambda update: update.add("@", 60, "SOA", "ns1 admin 9 1 1 1 1"), "REFUSED", {}),
        # Records of the document
        (lambda update: update.delete("www", "A", "192.0.2.1"), "REFUSED", {}),
        (lambda update: update.delete("www", "A"), "REFUSED", {}),
        (lambda update: update.delete("www"), "REFUSED", {}),
        (lambda update: update.delete("@"), "NOERROR", {}),
        (lambda update: update.add("www.example.net.", 60, "TXT", "x"), "NOTZONE", {}),
        # Prerequisites
        (lambda update: (update.present("www"), _replace(update)), "NOERROR", {"new.example.com. TXT": ('"x"',)}),
        (lambda update: (update.present("new"), _replace(update)), "NXDOMAIN", {}),
        (lambda update: (update.present("www", "MX"), _replace(update)), "NXRRSET", {}),
        (lambda update: (update.present("www", "A", "192.0.2.9"), _replace(update)), "NXRRSET", {}),
        (
            lambda update: (update.present("www", "A", "192.0.2.1"), _replace(update)),
            "NOERROR",
            {"new.example.com. TXT": ('"x"',)},
        ),
        (lambda update: (update.absent("www"), _replace(update)), "YXDOMAIN", {}),
        (lambda update: (update.absent("gtm"), _replace(update)), "YXDOMAIN", {}),
        (lambda update: (update.absent("gtm", "A"), _replace(update)), "YXRRSET", {}),
        (lambda update: (update.absent("gtm", "TXT"), _replace(update)), "NOERROR", {"new.example.com. TXT": ('"x"',)}),
    ],
)
async def test_an_update_is_executed_or_changes_nothing(
    tool: Tool, edit: Edit, code: str, records: dict[str, tuple[str, ...]]
) -> None:
    with other_lines() as lines:
        assert await tool.send(edit, ANY) == code
    assert tool.records == records
    assert bool(lines) == (code in ("REFUSED", "NOTZONE"))


async def test_the_log_says_which_records_of_an_update_were_ignored(tool: Tool) -> None:
    def external_dns(update: UpdateMessage) -> None:
        update.add("shop", 300, "CNAME", "lb.example.net.")
        update.add("shop", 0, "TXT", '"heritage=external-dns"')
        update.add("api", 300, "A", "192.0.2.9")

    with other_lines() as lines:
        assert await tool.send(external_dns, ANY) == "NOERROR"
    assert tool.records == {"api.example.com. A": ("192.0.2.9",), "shop.example.com. CNAME": ("lb.example.net.",)}
    (line,) = (line["event"] for line in lines if line["log_level"] == "warning")
    assert "ignored the TXT record of shop.example.com" in line


async def test_the_log_says_which_name_loses_the_addresses_of_a_wildcard(tool: Tool) -> None:
    await tool.apply(given.domain("*.example.com", ["A"]))
    assert tool.answers("shop", "A") == {"203.0.113.80"}
    with other_lines() as lines:
        assert await tool.send(lambda update: update.add("mail.shop", 60, "TXT", "x"), key=ANY) == "NOERROR"
    assert tool.answers("shop", "A") == set()
    (line,) = (line["event"] for line in lines if line["log_level"] == "warning")
    assert "*.example.com/A does not match shop.example.com" in line
    assert "add an access domain or an address record for shop.example.com" in line
    (warning,) = (
        str(problem.reason) for problem in warn(tool.node.stored) if problem.place == "access_domain *.example.com/A"
    )
    assert warning in line
    for name in ("shop.example.com", "www.shop.example.com"):
        why = "*.example.com/A does not apply, because mail.shop.example.com exists"
        assert explain(tool.node, name, "192.0.2.99").because.startswith(why)
    assert explain(tool.node, "other.example.com", "192.0.2.99").answer == ("203.0.113.80",)


async def test_a_name_has_one_cname(tool: Tool) -> None:
    for target in ("one", "two"):
        assert await tool.send(lambda update, target=target: update.add("alias", 60, "CNAME", target), ANY) == "NOERROR"
    assert tool.records == {"alias.example.com. CNAME": ("two.example.com.",)}


@pytest.mark.parametrize(
    ("edit", "key", "code", "why"),
    [
        (
            lambda update: update.add("gtm", 60, "TXT", "x"),
            KEY,
            "REFUSED",
            "may not change TXT records of gtm.example.com",
        ),
        (lambda update: update.add(CHALLENGE, 60, "A", "192.0.2.1"), KEY, "REFUSED", "may not change A records"),
        (lambda update: update.delete("www", "TXT"), ANY, "REFUSED", "are in the configuration of the zone"),
        (lambda update: update.add(CHALLENGE, 60, "TXT", "x"), None, "REFUSED", "it is not signed"),
    ],
)
async def test_the_log_says_why_an_update_was_refused(
    tool: Tool, edit: Edit, key: TsigKey | None, code: str, why: str
) -> None:
    with other_lines() as lines:
        assert await tool.send(edit, key) == code
        assert await tool.send(edit, key) == code
    (line,) = lines
    assert line["event"].startswith("refused a dynamic update of example.com from 192.0.2.7")
    assert why in line["event"]


@pytest.mark.parametrize(
    ("key", "why"),
    [
        (KEY.model_copy(update={"secret": "b3RoZXI="}), "BADSIG: compare the secret"),
        (KEY.model_copy(update={"name": "unknown"}), "BADKEY: compare the name"),
    ],
)
async def test_a_wrong_key_is_logged_with_what_to_compare(tool: Tool, key: TsigKey, why: str) -> None:
    with other_lines() as lines, pytest.raises(dns.exception.DNSException):
        await tool.send(lambda update: update.add(CHALLENGE, 60, "TXT", "x"), key)
    assert why in lines[0]["event"]
    assert tool.records == {}


async def test_zones_without_keys_and_unknown_zones_take_no_updates(tool: Tool) -> None:
    await tool.apply(given.zone("example.org", given.records("ns1", "A", "192.0.2.53")))
    edit: Edit = lambda update: update.add("x", 60, "TXT", "x")  # noqa: E731
    assert await tool.send(edit, None, "example.org") == "REFUSED"
    assert await tool.send(edit, None, "example.net") == "NOTAUTH"


async def test_an_update_waits_for_one_update_of_a_busy_zone_at_most(tool: Tool) -> None:
    await tool.apply(given.zone("example.org", updates=UPDATES))
    before = tool.node.stored.revision
    async with tool.node.storage.writing:
        busy = [tool.send(lambda update, n=n: update.add(f"n{n}", 60, "A", "192.0.2.1"), ANY) for n in range(5)]
        sent = asyncio.gather(
            *busy, tool.send(lambda update: update.add("www", 60, "A", "192.0.2.1"), ANY, "example.org")
        )
        await asyncio.sleep(0)  # they have all arrived
    assert await sent == ["NOERROR"] * 6
    assert tool.node.stored.revisions["zone", "example.org"] == before + 2


async def test_an_update_that_changes_nothing_needs_no_write(tool):
    tool.node.store.full = True
    assert await tool.send(lambda update: update.delete(CHALLENGE, "TXT")) == "NOERROR"


async def test_a_replica_deletes_a_record_that_it_has_not_received_yet(tmp_path, monkeypatch):
    async with with_primary(tmp_path) as writers:
        primary, replica = Tool(writers.near), Tool(writers.far)
        await primary.apply(zone())
        await writers.agree()
        loop = asyncio.get_running_loop()
        changed = update._changed

        def changed_while_the_primary_adds(*arguments):
            monkeypatch.setattr(update, "_changed", changed)
            adding = primary.send(lambda message: message.add(CHALLENGE, 60, "TXT", "x"))
            assert asyncio.run_coroutine_threadsafe(adding, loop).result() == "NOERROR"
            return changed(*arguments)

        monkeypatch.setattr(update, "_changed", changed_while_the_primary_adds)
        assert await replica.send(lambda message: message.delete(CHALLENGE, "TXT")) == "NOERROR"
        await writers.agree()
        assert primary.records == {}


async def test_an_update_does_not_search_the_whole_zone_for_wildcards(tool, monkeypatch):
    await tool.apply(zone(*(given.records(f"host{number}", "A", "192.0.2.1") for number in range(200))))
    await tool.send(lambda update: update.add("first", 60, "TXT", "x"), ANY)
    examined = []
    is_wild = dns.name.Name.is_wild
    monkeypatch.setattr(dns.name.Name, "is_wild", lambda name: examined.append(name) or is_wild(name))
    await tool.send(lambda update: update.add("second", 60, "TXT", "x"), ANY)
    assert len(examined) < 20

    await tool.send(lambda update: update.add("*.any", 60, "TXT", "x"), ANY)
    assert tool.node.stored.zones["example.com"].contents.has_wildcards
    await tool.send(lambda update: update.delete("*.any", "TXT"), ANY)
    assert not tool.node.stored.zones["example.com"].contents.has_wildcards
