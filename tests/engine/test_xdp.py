"""AF_XDP: which frames the engine takes from an interface, and what it sends back."""

import fcntl
import os
import socket
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from ipaddress import ip_address

import dns.message
import dns.tsigkeyring
import pytest
from support.veth import CLIENT, SERVER, Pair

from tests.support import through_xdp
from tests.support.hosting import TIMEOUT, Host, answer, change, client_table, data, group, is_truncated, steered, zone
from tests.support.waiting import eventually
from trunkline.engine import Engine, XdpDestination, XdpSockets
from trunkline.serve.options import XdpMode
from trunkline.serve.xdp import XdpInterfaces
from trunkline.snapshot.answers import answer_of
from trunkline.snapshot.snapshot import Limits, RequestKinds, ServerOptions, SnapshotChange
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw
from trunkline.steering.sticky import client_network, winner

pytestmark = pytest.mark.needs_root

LONG_TEXT = " ".join(['"' + "x" * 230 + '"'] * 5)
ZONE = zone(
    "example.com", f"@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\nlong 60 TXT {LONG_TEXT}\n*.wild 60 A 192.0.2.9\n"
)
WWW = steered("www.example.com", answer(group("192.0.2.1")), answer(group("192.0.2.2")), plan=(0, 1))
QUERY = dns.message.make_query("www.example.com", "A").to_wire()
EVERYWHERE = [("0.0.0.0", 53), ("::", 53)]
ANYCAST = "198.18.0.53"
TAG = 100
WAITING = 4096
ETH_P_ALL = 3
SOL_PACKET = 263
PACKET_AUXDATA = 8


def published(engine: Engine, options: ServerOptions | None = None) -> Engine:
    """The client's own addresses get the second answer."""
    table = client_table({f"{CLIENT.ipv4}/32": 1, f"{CLIENT.ipv6}/128": 1})
    engine.publish(change(table, [ZONE], [WWW], options), whole=True)
    return engine


def taken(engine: Engine) -> int:
    return engine.xdp_states()[0].queries


def packed(hardware: str) -> bytes:
    return bytes.fromhex(hardware.replace(":", ""))


def checksum(data: bytes) -> int:
    words = struct.unpack(f">{(len(data) + 1) // 2}H", data + bytes(len(data) % 2))
    return 0xFFFF - sum(words) % 0xFFFF


@dataclass(frozen=True)
class Frame:
    """A query from the client to the server, or a variation of it."""

    source: str = CLIENT.ipv4
    destination: str = SERVER.ipv4
    ports: tuple[int, int] = (4053, 53)
    hardware: tuple[str, str] = (CLIENT.hardware, SERVER.hardware)
    tags: tuple[int, ...] = ()
    protocol: int = socket.IPPROTO_UDP
    fragment: int = 0
    options: bytes = b""
    id: int = 0
    message: bytes = QUERY

    def __bytes__(self) -> bytes:
        addresses = ip_address(self.source).packed + ip_address(self.destination).packed
        length = 8 + len(self.message)
        udp = struct.pack(">3H", *self.ports, length)
        udp += checksum(addresses + struct.pack(">2H", self.protocol, length) + udp + self.message).to_bytes(2)
        if ":" in self.source:
            packet = struct.pack(">HIHBB", 0x86DD, 6 << 28, length, self.protocol, 64) + addresses
        else:
            size = 20 + len(self.options)
            start = struct.pack(">BxHHHBB", 0x40 + size // 4, size + length, self.id, self.fragment, 64, self.protocol)
            rest = addresses + self.options
            packet = b"\x08\x00" + start + checksum(start + rest).to_bytes(2) + rest
        tags = b"".join(struct.pack(">2H", 0x8100, tag) for tag in self.tags)
        return packed(self.hardware[1]) + packed(self.hardware[0]) + tags + packet + udp + self.message


IPV6 = Frame(CLIENT.ipv6, SERVER.ipv6)


@dataclass(frozen=True)
class Wire:
    """The client's end, for frames. The server's engine takes the VLAN with the number TAG too."""

    engine: Engine
    raw: socket.socket

    def response(self, port: int) -> bytes:
        """The next frame from port 53 to this port, with the tag that the client's kernel removed."""
        while True:
            frame, ((_, _, about),), *_ = self.raw.recvmsg(4096, 64)
            status, tag = struct.unpack("=I12xH2x", about)
            at = 54 if frame[12:14] == b"\x86\xdd" else 34
            if frame[at : at + 4] == struct.pack(">2H", 53, port):
                return frame[:12] + (struct.pack(">2H", 0x8100, tag) if status & 0x10 else b"") + frame[12:]

    def takes(self, frame: bytes) -> int:
        """How many queries AF_XDP gets from this frame. An ordinary one follows it through the same queue."""
        before = taken(self.engine)
        self.raw.send(frame)
        self.raw.send(bytes(Frame(ports=(4054, 53))))
        self.response(4054)
        return taken(self.engine) - before - 1


@pytest.fixture(scope="class", params=["native", "generic"])
def wire(request: pytest.FixtureRequest) -> Iterator[Wire]:
    engine = published(Engine())
    with through_xdp.network() as pair, socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as raw:
        pair.server.ip(f"link set {SERVER.interface} mtu 3000")
        pair.client.ip(f"link set {CLIENT.interface} mtu 3000")
        with pair.server.entered():
            engine.bind(EVERYWHERE)
            index = socket.if_nametoindex(SERVER.interface)
            engine.attach_xdp(SERVER.interface, index, 1, native=request.param == "native")
        ways = [(vlan, host) for vlan in (0, TAG) for host in (SERVER.ipv4, SERVER.ipv6)]
        engine.select_xdp(SERVER.interface, [XdpDestination(packed(SERVER.hardware), *way, 53) for way in ways], 1500)
        engine.start()
        through_xdp.wait_until_served(engine)
        assert engine.xdp_states()[0].mode == request.param
        raw.setsockopt(SOL_PACKET, PACKET_AUXDATA, 1)
        raw.bind((CLIENT.interface, ETH_P_ALL))
        raw.settimeout(TIMEOUT)
        yield Wire(engine, raw)
        engine.stop()


NOT_TAKEN = {
    "another port": Frame(ports=(4053, 54)),
    "another address": Frame(destination="198.18.0.9"),
    "another IPv6 address": replace(IPV6, destination="2001:db8::9"),
    "the IPv4 address as IPv6": replace(IPV6, destination="c612:1::"),
    "another hardware address": Frame(hardware=(CLIENT.hardware, "02:00:00:00:00:09")),
    "another VLAN": Frame(tags=(TAG + 1,)),
    "two tags": Frame(tags=(TAG, TAG)),
    "another protocol": Frame(protocol=socket.IPPROTO_TCP),
    "a first fragment": Frame(fragment=0x2000),
    "a last fragment": Frame(fragment=1),
    "an IPv6 fragment": replace(IPV6, protocol=socket.IPPROTO_FRAGMENT),
    "IP options": Frame(options=b"\x01\x01\x01\x00"),
    "from a group": Frame(hardware=("03:00:00:00:00:02", SERVER.hardware)),
    "from port 0": Frame(ports=(0, 53)),
    **{f"from {source}": Frame(source=source) for source in ("0.0.0.0", "127.0.0.1", "224.0.0.1", "255.255.255.255")},
    **{f"from {source}": replace(IPV6, source=source) for source in ("::1", "::ffff:127.0.0.1", "fe80::2", "ff02::1")},
    "NOTIFY": Frame(message=QUERY[:2] + b"\x20" + QUERY[3:]),
    "no DNS header": Frame(message=QUERY[:11]),
    "longer than a frame of the queue": Frame(message=QUERY + bytes(1800)),
}


class TestFrames:
    @pytest.mark.parametrize("tags", [(), (TAG,), (0xA000 | TAG,)], ids=["untagged", "tagged", "with-priority"])
    @pytest.mark.parametrize("query", [Frame(fragment=0x4000), IPV6], ids=["ipv4", "ipv6"])
    def test_a_response_returns_the_way_of_its_query(self, wire: Wire, query: Frame, tags: tuple[int, ...]) -> None:
        before = taken(wire.engine)
        wire.raw.send(bytes(replace(query, tags=tags, ports=(4055, 53))) + b"padding")
        response = wire.response(4055)
        message = wire.engine.answer(QUERY, query.source) or b""
        assert data(dns.message.from_wire(message)) == ["192.0.2.2"]
        id = int.from_bytes(response[18 + 4 * len(tags) :][:2])
        back = Frame(query.destination, query.source, (53, 4055), query.hardware[::-1], tags, id=id, message=message)
        assert (response, taken(wire.engine)) == (bytes(back), before + 1)

    def test_all_other_frames_are_left_to_the_kernel(self, wire: Wire) -> None:
        assert wire.takes(bytes(Frame())) == 1
        assert [name for name, frame in NOT_TAKEN.items() if wire.takes(bytes(frame))] == []
        assert wire.engine.xdp_states()[0].damaged == 0

    def test_damaged_frames_are_dropped_and_counted(self, wire: Wire) -> None:
        frame = bytes(Frame())
        damaged = [frame[:-1], frame[:-1] + b"\x02", frame[:22] + b"\x01" + frame[23:], bytes(IPV6)[:-1] + b"\x02"]
        before = wire.engine.xdp_states()[0].damaged
        assert [wire.takes(frame) for frame in damaged] == [0] * 4
        assert wire.engine.xdp_states()[0].damaged == before + 4

    def test_frames_are_used_again_whether_they_are_answered_or_not(self, wire: Wire) -> None:
        """More of each kind than a queue has."""
        silent = bytes(Frame(message=QUERY[:2] + b"\x80" + QUERY[3:]))
        damaged = bytes(Frame())[:-1]
        before = taken(wire.engine)
        answered = bytes(Frame(ports=(4056, 53)))
        for _ in range(280):
            for frame in [silent, damaged, answered] * 30:
                wire.raw.send(frame)
            for _ in range(30):
                wire.response(4056)
        assert taken(wire.engine) == before + 2 * 280 * 30


@pytest.fixture
def pair() -> Iterator[Pair]:
    with through_xdp.network() as pair:
        yield pair


def test_each_queue_is_answered_and_tcp_reaches_the_kernel(engine: Engine) -> None:
    with through_xdp.network(queues=4) as pair:
        through_xdp.start(published(engine), pair, EVERYWHERE)
        for address in (SERVER.ipv4, SERVER.ipv6):
            host = Host(engine, (address, 53))
            for tcp in [True] + [False] * 20:  # each has another port, and so perhaps another queue
                assert data(host.ask("www.example.com", tcp=tcp)) == ["192.0.2.2"]
    assert (engine.xdp_states()[0].queues, taken(engine)) == (4, 40)
    eventually(lambda: engine.counters().queries == {"udp": 40, "tcp": 2})


def test_sticky_answers_follow_the_subnet_or_the_sender(engine: Engine, pair: Pair) -> None:
    members = [ChosenAddress(f"server-{number}", f"192.0.2.{number}", 1) for number in range(10)]
    choice = Choice(Draw.ALL, (ChosenPool("P", 1, Draw.STICKY, tuple(members), ()),), None, "", ())
    entry = steered("www.example.com", answer_of(choice, names_apart=True), plan=(0,))
    engine.publish(change(client_table({}), [ZONE], [entry]), whole=True)
    through_xdp.start(engine, pair, EVERYWHERE)
    host = Host(engine, (SERVER.ipv4, 53))
    for client in (CLIENT.ipv4, *(f"11.0.{number}.0" for number in range(20))):
        response = host.ask("www.example.com", subnet="" if client == CLIENT.ipv4 else f"{client}/24")
        assert data(response) == [winner(client_network(client), "address", members).endpoint]
    assert taken(engine) == 21


def test_an_interface_with_members_is_served_in_generic_mode(engine: Engine, pair: Pair) -> None:
    pair.server.ip(
        f"link add name bridge0 address {SERVER.hardware} up type bridge",
        f"link set {SERVER.interface} master bridge0",
        f"address add {ANYCAST}/24 dev bridge0",
    )
    through_xdp.start(published(engine), pair, [(ANYCAST, 53)], "bridge0")
    eventually(lambda: Host(engine, (ANYCAST, 53)).exchange(QUERY, wait=0.1))  # once the bridge forwards
    assert engine.xdp_states()[0].mode == "generic"
    assert taken(engine) > 0


def test_a_member_takes_the_queries_to_its_bridge_while_that_is_up(engine: Engine, pair: Pair) -> None:
    bridge = "02:00:00:00:00:03"
    pair.server.ip(
        f"link add name bridge0 address {bridge} up type bridge", f"link set {SERVER.interface} master bridge0"
    )
    xdp = through_xdp.start(published(engine), pair, EVERYWHERE)
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as raw:
        raw.bind((CLIENT.interface, 0))
        raw.send(bytes(Frame(hardware=(CLIENT.hardware, bridge))))
    eventually(lambda: taken(engine) == 1)
    pair.server.ip("link set bridge0 down")
    with pair.server.entered():
        assert xdp.update() is None
    pair.client.ip(f"neighbour replace {SERVER.ipv4} lladdr {SERVER.hardware} dev {CLIENT.interface}")
    assert (Host(engine, (SERVER.ipv4, 53)).exchange(QUERY, wait=0.1), taken(engine)) == (None, 1)


def test_addresses_of_the_machine_are_followed(engine: Engine, pair: Pair) -> None:
    xdp = through_xdp.start(published(engine), pair, EVERYWHERE)
    host = Host(engine, (ANYCAST, 53))
    pair.server.ip(f"address add {ANYCAST}/32 dev lo")
    assert (bool(host.exchange(QUERY)), taken(engine)) == (True, 0)
    with pair.server.entered():
        xdp.update()
    assert (bool(host.exchange(QUERY)), taken(engine)) == (True, 1)
    pair.server.ip(f"address delete {ANYCAST}/32 dev lo")
    with pair.server.entered():
        xdp.update()
    assert (host.exchange(QUERY, wait=0.2), taken(engine)) == (None, 1)


@pytest.mark.parametrize(("address", "mtu"), [(ANYCAST, 1000), (SERVER.ipv6, 1280)])
def test_a_response_above_the_mtu_leaves_through_a_socket(engine: Engine, pair: Pair, address: str, mtu: int) -> None:
    """The kernel fragments it. IPv6 has room for every response, so the engine is given a lower MTU."""
    pair.server.ip(f"link set {SERVER.interface} mtu {mtu}", f"address add {ANYCAST}/32 dev lo")
    pair.client.ip(f"link set {CLIENT.interface} mtu {mtu}")
    through_xdp.start(published(engine), pair, EVERYWHERE)
    if ":" in address:
        engine.select_xdp(SERVER.interface, [XdpDestination(packed(SERVER.hardware), 0, address, 53)], 1000)
    response = Host(engine, (address, 53)).ask("long.example.com", "TXT")
    assert (data(response, "TXT"), taken(engine)) == ([LONG_TEXT], 1)


def test_python_responds_to_signed_queries_from_the_queried_address(engine: Engine, pair: Pair) -> None:
    pair.server.ip(f"address add {ANYCAST}/32 dev lo")
    through_xdp.start(published(engine, ServerOptions(requests=RequestKinds.TRANSFER)), pair, EVERYWHERE)
    query = dns.message.make_query("www.example.com", "A")
    query.use_tsig(dns.tsigkeyring.from_text({"transfer": "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA=="}))
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(TIMEOUT)
        client.sendto(query.to_wire(), (ANYCAST, 53))
        (request,) = eventually(lambda: engine.take_requests()[0])
        request.respond(b"signed")
        assert (client.recvfrom(64), request.client, taken(engine)) == ((b"signed", (ANYCAST, 53)), CLIENT.ipv4, 1)


def test_rate_limits_and_the_query_log_apply(engine: Engine, pair: Pair) -> None:
    published(engine, ServerOptions(query_log=1)).publish(SnapshotChange(limits=Limits(identical=1, slip=1)))
    through_xdp.start(engine, pair, EVERYWHERE)
    truncated = [is_truncated(Host(engine, (SERVER.ipv4, 53)).ask("www.example.com")) for _ in range(10)]
    assert not truncated[0]
    assert engine.counters().limited_slipped == sum(truncated) > 0
    assert [(sample.client, sample.transport) for sample in engine.take_samples()] == [(CLIENT.ipv4, "udp")] * taken(
        engine
    )
    assert taken(engine) == 10


def test_an_overloaded_queue_drops_responses_for_random_names_first(engine: Engine, pair: Pair) -> None:
    names = ["www", "random", "random.wild"]
    frames = [bytes(Frame(message=dns.message.make_query(f"{name}.example.com", "A").to_wire())) for name in names]
    let_wait(engine, pair, frames * 1400)
    overflowed = eventually(lambda: engine.xdp_states()[0].overflowed, lambda count: count == 3 * 1400 - WAITING)
    engine.start()
    counters = eventually(engine.counters, lambda counters: counters.queries["udp"] + overflowed == 3 * 1400)
    assert counters.steered == WAITING // 3 + 1
    assert counters.shed == pytest.approx(WAITING / 2 * 2 / 3, abs=64)


def test_responses_that_cannot_leave_do_not_take_up_all_frames(engine: Engine, pair: Pair) -> None:
    let_wait(engine, pair, [bytes(Frame())] * 2000)
    pair.server.ip(f"link set {SERVER.interface} down")
    engine.start()
    eventually(lambda: taken(engine) >= WAITING // 4)
    assert "state DOWN" in pair.server.ip(f"link show {SERVER.interface}")
    assert taken(engine) == WAITING // 4
    pair.server.ip(f"link set {SERVER.interface} up")
    eventually(lambda: taken(engine) == 2000)
    assert eventually(lambda: Host(engine, (SERVER.ipv4, 53)).exchange(QUERY, wait=0.1))
    assert taken(engine) > 2000


def let_wait(engine: Engine, pair: Pair, frames: list[bytes]) -> None:
    """The frames wait in the queue until the engine starts and takes its turn, as during a hot upgrade."""
    old = published(Engine())
    through_xdp.start(old, pair, EVERYWHERE)
    published(engine).adopt(old.sockets())
    engine.adopt_xdp(old.xdp_sockets()[0])
    engine.select_xdp(SERVER.interface, [XdpDestination(packed(SERVER.hardware), 0, SERVER.ipv4, 53)], 1500)
    with waiting_successor(engine.xdp_sockets()[0]):
        old.stop()
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as raw:
        raw.bind((CLIENT.interface, 0))
        for frame in frames:
            raw.send(frame)


@contextmanager
def waiting_successor(sockets: XdpSockets) -> Iterator[None]:
    """Locks of an open file conflict with those of its own process, like those of another."""
    memory = sockets.queues[0][1]
    fcntl.fcntl(memory, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_RDLCK, 0, 1, 1, 0))
    yield
    fcntl.fcntl(memory, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_UNLCK, 0, 1, 1, 0))


def test_an_interface_of_another_version_is_left_to_the_sockets(engine: Engine, pair: Pair) -> None:
    through_xdp.start(published(engine), pair, EVERYWHERE)
    (socket,) = engine.xdp_sockets()
    other = Engine()
    later_layout = socket._replace(
        layout=socket.layout + 1, filter=[os.dup(descriptor) for descriptor in socket.filter], queues=[]
    )
    xdp = XdpInterfaces(other, {SERVER.interface: XdpMode.FASTEST}, EVERYWHERE)
    xdp.open([later_layout])
    assert "the filter of another version (restart the node" in str(xdp.update())
    assert other.xdp_states() == []
