"""Messages that are not queries reach the part that answers them, over real sockets."""

import asyncio
import socket
from pathlib import Path

import dns.asyncquery
import dns.flags
import dns.message
import dns.tsig
import dns.tsigkeyring
import pytest
from dns.opcode import Opcode
from dns.rcode import Rcode

from tests.control.served_node import served
from tests.support import given
from tests.support.knot_process import KEY
from tests.support.waiting import TIMEOUT
from trunkline.control.dns_requests import receive as connections
from trunkline.control.dns_requests.message import error_response, kind_of, zone_of
from trunkline.snapshot.snapshot import RequestKinds

pytestmark = pytest.mark.anyio

SECONDARY = given.zone("secondary.example", primaries=("127.0.0.1:5399",))
OTHERS = given.zone("others.example", primaries=("192.0.2.1",))
PRIMARY = given.zone("primary.example")


def message(name: str, opcode: Opcode = Opcode.NOTIFY, type_: str = "SOA") -> dns.message.Message:
    query = dns.message.make_query(name, type_, flags=dns.flags.AA)
    query.set_opcode(opcode)
    return query


@pytest.mark.parametrize("transport", ["udp", "tcp"])
async def test_notify_is_accepted_from_primary_servers_only(tmp_path: Path, transport: str) -> None:
    async with served(tmp_path, SECONDARY, OTHERS, PRIMARY) as server:
        for name, rcode in (
            ("Secondary.Example", Rcode.NOERROR),
            ("others.example", Rcode.REFUSED),
            ("primary.example", Rcode.NOTAUTH),
            ("www.secondary.example", Rcode.NOTAUTH),
            ("unknown.example", Rcode.NOTAUTH),
        ):
            assert await server.ask(message(name), transport) == rcode, name
        assert server.notified == ["secondary.example"]
        assert (server.counted(transport, "NOTAUTH"), server.counted(transport, "NOERROR")) == (3, 1)


async def test_notify_is_accepted_from_anywhere_with_the_key_of_the_zone(tmp_path: Path) -> None:
    signed = given.zone("others.example", primaries=("192.0.2.1",), tsig=KEY)
    async with served(tmp_path, signed) as server:
        assert await server.ask(message("others.example"), "udp") == Rcode.REFUSED
        query = message("others.example")
        query.use_tsig(dns.tsigkeyring.from_text({KEY["name"]: KEY["secret"]}))
        assert await server.ask(query, "udp") == Rcode.NOERROR  # dnspython verifies the signature of the response
        unknown = message("others.example")
        unknown.use_tsig(dns.tsigkeyring.from_text({"unknown": KEY["secret"]}))
        with pytest.raises(dns.tsig.PeerBadKey):
            await server.ask(unknown, "udp")
        assert server.notified == ["others.example"]


async def test_without_zones_that_use_it_notify_is_not_implemented(tmp_path: Path) -> None:
    async with served(tmp_path, PRIMARY) as server:
        for transport in ("udp", "tcp"):
            assert await server.ask(message("primary.example"), transport) == Rcode.NOTIMP


async def test_response_comes_from_the_address_that_was_asked(tmp_path: Path) -> None:
    async with served(tmp_path, SECONDARY, host="0.0.0.0") as server:
        for address in ("127.0.0.1", "127.0.0.7"):  # the client accepts no response from another one
            assert await server.ask(message("secondary.example"), "udp", to=address) == Rcode.NOERROR


async def test_connection_answers_queries_before_and_after_a_notify(tmp_path: Path) -> None:
    async with served(tmp_path, SECONDARY) as server:
        reader, writer = await asyncio.open_connection("127.0.0.1", server.port)
        query = message("secondary.example", Opcode.QUERY)
        notify = message("secondary.example")
        sent = [query, query, notify, query, notify]
        writer.write(b"".join(message.to_wire(prepend_length=True) for message in sent))
        async with asyncio.timeout(TIMEOUT):
            for one in sent:
                data = await reader.readexactly(int.from_bytes(await reader.readexactly(2)))
                response = dns.message.from_wire(data)
                assert (response.opcode(), response.rcode()) == (one.opcode(), Rcode.NOERROR)
                assert bool(response.answer) == (one is query)
            writer.write(b"\0\x0c" + b"\0\0\x80" + bytes(9))  # a response, which must not be answered
            assert await reader.read() == b""
        writer.close()


async def test_idle_connections_make_room_for_new_ones(tmp_path: Path) -> None:
    async with served(tmp_path, SECONDARY) as server:
        notify = message("secondary.example")
        opened = []
        async with asyncio.timeout(TIMEOUT):
            for _ in range(connections.MAX_CONNECTIONS_PER_CLIENT + 2):
                reader, writer = await asyncio.open_connection("127.0.0.1", server.port)
                writer.write(notify.to_wire(prepend_length=True))
                assert await reader.readexactly(2)
                opened.append((reader, writer))
            for reader, _ in opened[:2]:
                await reader.read()  # until it is closed
        for _, writer in opened:
            writer.close()


async def test_too_long_and_invalid_messages_harm_nobody(tmp_path: Path) -> None:
    async with served(tmp_path, SECONDARY) as server:
        good = message("secondary.example")
        wire = good.to_wire()
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
            for end in range(len(wire)):
                sender.sendto(wire[:end], ("127.0.0.1", server.port))
            sender.sendto(wire + bytes(2000), ("127.0.0.1", server.port))
        assert await server.ask(good, "udp") == Rcode.NOERROR


def test_only_other_messages_than_queries_are_requests() -> None:
    for opcode, type_, kind in (
        (Opcode.NOTIFY, "SOA", RequestKinds.NOTIFY),
        (Opcode.UPDATE, "SOA", RequestKinds.UPDATE),
        (Opcode.QUERY, "AXFR", RequestKinds.TRANSFER),
        (Opcode.QUERY, "IXFR", RequestKinds.TRANSFER),
        (Opcode.QUERY, "SOA", RequestKinds.NONE),
        (Opcode.STATUS, "SOA", RequestKinds.NONE),
        (6, "SOA", RequestKinds.NONE),
    ):
        wire = message("a.example", Opcode.QUERY, type_).to_wire()
        wire = wire[:2] + bytes([opcode << 3]) + wire[3:]
        assert kind_of(wire) == kind, (opcode, type_)
        assert kind_of(wire[:2] + b"\x80" + wire[3:]) == RequestKinds.NONE


def test_error_repeats_the_question_if_it_can_be_read() -> None:
    wire = message("A.example").to_wire()
    response = dns.message.from_wire(error_response(wire, Rcode.REFUSED))
    assert (response.rcode(), response.opcode(), zone_of(wire)) == (Rcode.REFUSED, Opcode.NOTIFY, "a.example")
    assert message("A.example").question == response.question
    cut = wire[:-1]
    assert zone_of(cut) is None
    assert dns.message.from_wire(error_response(cut, Rcode.FORMERR)).question == []
